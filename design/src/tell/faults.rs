//! The phrases and source marks of faults.

use alloc::{format, string::String, vec::Vec};

use super::{
    Mark, MarkKind, Unsent,
    cause::Gap,
    narrator::{Narrator, Origin, Progress, Run},
    phrase::show,
};
use crate::{Act, ActKind, Advance, Frame, Stop, Timeout, code::OpKind, words::list};

impl Narrator<'_> {
    pub(super) fn duplicate(&mut self, act: &Act, run: &Run) {
        let event = self.design.label(&run.message);
        self.enqueue(&run.message, true);
        let keeps = self.tense.of("keeps", "kept");
        self.phrase.remarks.push(format!("The broker {keeps} a duplicate to deliver again."));
        self.mark(MarkKind::Duplicate, act.line, format!("The broker duplicated {event}."));
    }

    pub(super) fn time_out(&mut self, act: &Act, run: &Run, fate: Timeout) {
        let Some(callee) = run.call.and_then(|(callee, _)| self.runs.get_mut(&callee)) else {
            return self.say("times", "timed", "out");
        };
        callee.origin = Origin::Late;

        let request = self.design.label(&callee.message);
        let to = &self.design.role_of(&callee.message).name;
        let is = self.tense.of("is", "was");
        let has = self.tense.of("has", "had");
        let fate = match (fate, callee.progress) {
            (_, Progress::Failed) => format!("{to} {has} failed to handle it"),
            (Timeout::RequestLost, _) => format!("the request {is} lost"),
            (Timeout::ReplyLost, _) => format!(
                "{to} {has} handled it, but the reply {} not arrive",
                self.tense.of("does", "did")
            ),
            (Timeout::Late, Progress::Sent) => format!("the request {is} still on its way to {to}"),
            (Timeout::Late, _) => format!("{to} {is} still handling it"),
        };

        self.say("times", "timed", &format!("out waiting for {request}: {fate}"));
        self.mark(MarkKind::Timeout, act.line, format!("This call timed out: {fate}."));
        self.update(act.run, |caller| caller.is_unanswered = true);
    }

    /// Ends a run without a reply.
    pub(super) fn abort(&mut self, id: u32, run: &Run) {
        self.update(id, |run| run.progress = Progress::Failed);
        match run.origin {
            Origin::Call(caller) => self.update(caller, |caller| caller.is_unanswered = true),
            Origin::Event => _ = self.enqueue(&run.message, true),
            Origin::Job | Origin::Late => {}
        }
        if let Some((callee, _)) = run.call {
            self.update(callee, |callee| callee.origin = Origin::Late);
        }
    }

    pub(super) fn crash(&mut self, act: &Act, run: &Run, frame: &Frame) {
        let moment = self.interrupt(act.role, act.run, run, frame);
        self.say("crashes", "crashed", &moment);

        let mut running = self.runs.values().filter(|other| other.progress == Progress::Running);
        let next = self.acts.get(self.at + 1).filter(|next| next.role == act.role);
        if !next.is_some_and(|next| matches!(next.kind, ActKind::Crash(_)))
            && running.any(|other| self.design.handler_of(&other.message).role == act.role)
        {
            let dies = self.tense.of("dies", "died");
            self.phrase.remarks.push(format!("Only this handler {dies}."));
        }
    }

    pub(super) fn restart(&mut self, act: &Act, frames: &[(u32, Frame)]) {
        let mut moments = Vec::new();
        for (id, frame) in frames {
            if let Some(run) = self.runs.get(id).cloned() {
                let moment = self.interrupt(act.role, *id, &run, frame);
                moments.push(format!("in {} {moment}", self.title(&run, "the")));
            }
        }
        self.say("crashes", "crashed", &moments.join(", and "));

        let role = &self.design.roles[act.role];
        let new = role.restarted(&self.values[act.role]);
        let mut lost = Vec::new();
        for (index, old) in self.values[act.role].clone().iter().enumerate() {
            if *old == new[index] {
                continue;
            }

            let name = &role.variables[index].name;
            let reset = format!("{name} from {} to {}", show(old), show(&new[index]));
            let last_write = self.writes.remove(&(act.role, index));
            if let Some(write) = last_write.and_then(|(at, _)| self.acts.get(at)) {
                let text = format!("{} crashed later, which reset {reset}.", role.name);
                self.mark(MarkKind::Crash, write.line, text);
            }
            lost.push(reset);
        }

        if !lost.is_empty() {
            let loses = self.tense.of("loses", "lost");
            let resets = self.tense.of("resets", "reset");
            self.phrase
                .remarks
                .push(format!("It {loses} its memory, which {resets} {}.", list(&lost)));
        }

        self.values[act.role] = new;
    }

    /// Ends a run that a crash hit, marks the place, and returns the moment, as in
    /// `before it replied`.
    fn interrupt(&mut self, role: usize, id: u32, run: &Run, frame: &Frame) -> String {
        self.abort(id, run);
        let who = &self.design.roles[role].name;
        let op = self.design.next_op(frame);

        let awaited = run
            .call
            .filter(|&(_, line)| line == op.span.at.line && matches!(op.kind, OpKind::Call { .. }));
        if let Some(callee) = awaited.and_then(|(callee, _)| self.runs.get(&callee)) {
            let gets = self.tense.of("gets", "got");
            let request = self.design.label(&callee.message);
            let moment = format!("before it {gets} the reply to {request}");
            self.mark(MarkKind::Crash, op.span.at.line, format!("{who} crashed during this call."));
            return moment;
        }

        let next = self.next_effect(role, frame);
        let action = self.describe_next(role, run, next.as_ref());
        let is_effect = |next: &Advance| {
            matches!(next.stop, Stop::Commit(_) | Stop::Publish(_) | Stop::Call(_))
        };
        let mut done = self.acts.iter().filter(|act| !act.kind.is_fault());

        if let Some(Advance { line, stop, .. }) = next.filter(is_effect) {
            let has_run =
                done.any(|act| act.line == line && !matches!(act.kind, ActKind::Return(_)));
            let effect = run.last_effect.as_ref();
            let after = effect
                .map(|(act, words)| format!(", after it {words} at line {}", self.acts[*act].line));
            let text = crash_text(who, after, has_run.then_some(action.as_str()), line);
            self.note_gap(run, (action.clone(), stop.clone()), line, &text);
            self.mark(MarkKind::Crash, line, text);
            self.phrase.line = line;

            if let Stop::Publish(message) | Stop::Call(message) = stop {
                self.story.unsent.retain(|unsent| unsent.message != message);
                self.story.unsent.push(Unsent { act: self.at, role, message });
            }
        } else {
            let last = done.rfind(|act| {
                act.run == id && !matches!(act.kind, ActKind::Start(_) | ActKind::Receive(_))
            });
            let (word, line) = last.map_or(("at", op.span.at.line), |act| ("after", act.line));
            let text = format!("{who} crashed {word} line {line}, before it {action}.");
            self.mark(MarkKind::Crash, line, text);
        }

        format!("before it {action}")
    }

    /// Records that a crash separated a run's last effect, if it has one, from the step at `line`.
    fn note_gap(&mut self, run: &Run, undone: (String, Stop), line: u32, text: &str) {
        let Some((act, words)) = &run.last_effect else { return };
        let mark =
            Mark { kind: MarkKind::Crash, lines: (line, line), text: text.into(), act: self.at };
        let done = (words.clone(), self.is_saved(*act));
        self.gaps.push(Gap { message: run.message.clone(), done, undone, mark });
    }

    /// Returns whether an act changed a `saved` value.
    fn is_saved(&self, act: usize) -> bool {
        self.replay.step_of(act).map(|step| &self.replay.steps[step]).is_some_and(|step| {
            let role = &self.design.roles[step.role];
            role.restarted(&step.before) != role.restarted(&step.advance.values)
        })
    }

    /// Returns what a frame would do next other than read, unless that depends on an `either`.
    pub(super) fn next_effect(&self, role: usize, frame: &Frame) -> Option<Advance> {
        let mut frame = frame.clone();
        let values = &self.values[role];
        loop {
            let all = self.budget.advance(self.design, &frame, values, true).ok()?;
            let [next] = <[Advance; 1]>::try_from(all).ok()?;
            if !matches!(next.stop, Stop::Commit(_)) || next.values != *values {
                return Some(next);
            }
            frame = next.frame;
        }
    }

    /// Describes what a run would do next, as in `published PLACED(A)`.
    fn describe_next(&self, role: usize, run: &Run, next: Option<&Advance>) -> String {
        let with = |present, past, message| {
            format!("{} {}", self.tense.of(present, past), self.design.label(message))
        };

        match (next.map(|next| (&next.stop, &next.values)), run.origin) {
            (Some((Stop::Commit(_), new)), _) => {
                let variables = &self.design.roles[role].variables;
                list(&self.tense.changes(variables, &self.values[role], new))
            }
            (Some((Stop::Publish(event), _)), _) => with("publishes", "published", event),
            (Some((Stop::Call(request), _)), _) => with("calls", "called", request),
            (_, Origin::Event) => with("acknowledges", "acknowledged", &run.message),
            (_, Origin::Call(_)) => with("replies to", "replied to", &run.message),
            (_, Origin::Job | Origin::Late) => self.tense.of("finishes", "finished").into(),
        }
    }
}

/// Returns the mark of a crash before `line`. `action` describes that line, if it runs at another
/// time.
fn crash_text(who: &str, after: Option<String>, action: Option<&str>, line: u32) -> String {
    match (after, action) {
        (Some(after), Some(action)) => {
            format!("{who} crashed here{after}, and before it {action}.")
        }
        (None, Some(action)) => format!("{who} crashed here, before it {action}."),
        (after, None) => {
            format!("{who} crashed here{}. Line {line} never ran.", after.unwrap_or_default())
        }
    }
}
