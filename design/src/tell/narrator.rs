//! Follows the acts of a run, and remembers what their descriptions depend on.

use alloc::{collections::BTreeMap, format, string::String, vec, vec::Vec};
use core::mem;

use super::{
    Mark, MarkKind, Story,
    phrase::{Phrase, Tense, Weight, name, show},
};
use crate::{
    Act, ActKind, Budget, Design, Message, Role, Rule, Trigger, Value, code::OpKind, words::list,
};

/// The work that a story may spend on finding out what would have happened. A crash map tells many stories.
const MAX_OPERATIONS: usize = 50_000;

/// One run of a handler.
#[derive(Clone)]
pub(super) struct Run {
    pub(super) message: Message,
    pub(super) origin: Origin,
    pub(super) progress: Progress,
    /// The callee and the line, if its last act was a call.
    pub(super) call: Option<(u32, u32)>,
    /// Whether that call will get no reply.
    pub(super) is_unanswered: bool,
    /// Its position, from 1, among overlapping runs of one message. It is 0 if none overlaps.
    copy: usize,
    /// Whether it has written or sent something since it last only read.
    has_effect: bool,
    reads: Vec<Read>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Job,
    Event,
    /// This run waits for the reply.
    Call(u32),
    Late,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    Sent,
    Running,
    Returned,
    Failed,
}

/// A value that a run has seen, itself or through its caller or a callee.
#[derive(Clone)]
struct Read {
    /// The indices of the role and the variable.
    place: (usize, usize),
    value: Value,
    line: u32,
    run: u32,
}

pub(super) struct Narrator<'a> {
    pub(super) design: &'a Design,
    pub(super) acts: &'a [Act],
    pub(super) tense: Tense,
    /// The number of acts that have been followed.
    pub(super) at: usize,
    pub(super) values: Vec<Vec<Value>>,
    pub(super) runs: BTreeMap<u32, Run>,
    /// The last act that changed each variable of each role, and its description.
    pub(super) writes: BTreeMap<(usize, usize), (usize, String)>,
    pub(super) story: Story,
    pub(super) budget: Budget,
    /// The values for which the story's rule was last evaluated, and the result.
    judged: (Vec<Vec<Value>>, bool),
    /// The words for the current act.
    pub(super) phrase: Phrase,
    /// The run that each role's name last stood for.
    topics: Vec<Option<u32>>,
}

impl<'a> Narrator<'a> {
    pub(super) fn new(design: &'a Design, acts: &'a [Act], tense: Tense) -> Self {
        Self {
            design,
            acts,
            tense,
            at: 0,
            values: design.roles.iter().map(Role::initial).collect(),
            runs: BTreeMap::new(),
            writes: BTreeMap::new(),
            story: Story::default(),
            budget: Budget::new(MAX_OPERATIONS),
            judged: (Vec::new(), true),
            phrase: Phrase::default(),
            topics: vec![None; design.roles.len()],
        }
    }

    pub(super) fn holds(&mut self, rule: &Rule) -> bool {
        if self.judged.0 != self.values {
            self.judged = (self.values.clone(), rule.holds(&self.values) != Ok(false));
        }
        self.judged.1
    }

    pub(super) fn follow(&mut self, act: &Act) -> Phrase {
        self.phrase.line = act.line;
        match &act.kind {
            ActKind::Start(message) | ActKind::Receive(message) => self.arrive(act, message),
            ActKind::Restart(frames) => self.restart(act, frames),
            _ => self.proceed(act),
        }
        let mut phrase = mem::take(&mut self.phrase);
        phrase.subject += &self.design.roles[act.role].name;
        self.at += 1;
        Phrase { act: self.at - 1, run: act.run, is_fault: act.kind.is_fault(), ..phrase }
    }

    pub(super) fn say(&mut self, present: &'static str, past: &'static str, rest: &str) {
        let clause = format!("{} {rest}", self.tense.of(present, past));
        self.phrase.clauses.push(clause.trim_end().into());
    }

    pub(super) fn mark(&mut self, kind: MarkKind, line: u32, text: String) {
        let lines = (line, line);
        if !self.story.marks.iter().any(|it| (it.kind, it.lines) == (kind, lines)) {
            self.story.marks.push(Mark { kind, lines, text, act: self.at });
        }
    }

    pub(super) fn update(&mut self, run: u32, change: impl FnOnce(&mut Run)) {
        self.runs.entry(run).and_modify(change);
    }

    /// Names a run so that it differs from those that it overlaps.
    pub(super) fn title(&self, run: &Run, article: &str) -> String {
        let name = name(self.design, &run.message);
        match run.copy {
            _ if run.origin == Origin::Late => format!("the late request {name}"),
            0 => name,
            copy @ 1..=3 => {
                format!("{article} {} copy of {name}", ["first", "second", "third"][copy - 1])
            }
            copy => format!("copy {copy} of {name}"),
        }
    }

    fn register(&mut self, run: u32, message: &Message, origin: Origin) -> &mut Run {
        self.runs.entry(run).or_insert_with(|| Run {
            message: message.clone(),
            origin,
            progress: Progress::Sent,
            call: None,
            is_unanswered: false,
            copy: 0,
            has_effect: false,
            reads: Vec::new(),
        })
    }

    fn arrive(&mut self, act: &Act, message: &Message) {
        let (mut copy, mut again) = (0, "");
        for other in self.runs.values_mut().filter(|it| it.message == *message) {
            match other.progress {
                Progress::Sent => {}
                Progress::Running => {
                    other.copy = other.copy.max(1);
                    copy = copy.max(other.copy + 1);
                }
                Progress::Returned | Progress::Failed => again = " again",
            }
        }
        let count = |kind| self.acts.iter().take(self.at).filter(|it| it.kind == kind).count();
        let is_new = count(ActKind::Publish(message.clone())) > count(act.kind.clone());
        let is_job = self.design.handler_of(message).trigger != Trigger::On;
        let run = self.register(act.run, message, if is_job { Origin::Job } else { Origin::Event });
        (run.copy, run.progress) = (copy, Progress::Running);
        let run = run.clone();
        let mut title = self.title(&run, "a");
        match run.origin {
            Origin::Call(_) if copy == 0 => self.phrase.weight = Weight::Implied,
            Origin::Event if copy == 0 && !again.is_empty() && is_new => {
                title = format!("another {title}");
            }
            Origin::Job | Origin::Event if copy == 0 => title += again,
            _ => {}
        }
        let (present, past) = if is_job { ("runs", "ran") } else { ("receives", "received") };
        self.say(present, past, &title);
        // A story omits the arrival of a request, so it names the run unless the call was the role's last mention.
        if self.phrase.weight > Weight::Implied {
            self.topics[act.role] = Some(act.run);
        }
    }

    fn proceed(&mut self, act: &Act) {
        let Some(run) = self.runs.get(&act.run).cloned() else { return };
        self.update(act.run, |it| (it.call, it.is_unanswered) = (None, false));
        if run.is_unanswered && !act.kind.is_fault() && act.kind != ActKind::Unanswered {
            self.say("takes", "took", "the call’s else branch");
        }
        let is_topic = self.topics[act.role] == Some(act.run);
        match &act.kind {
            ActKind::Start(_) | ActKind::Receive(_) | ActKind::Restart(_) => {}
            ActKind::Choose(branch) => {
                self.say(
                    "chooses",
                    "chose",
                    &format!("branch {} at line {}", branch + 1, act.line),
                );
            }
            ActKind::Commit { values, reads, .. } => self.commit(act, values, reads),
            ActKind::Publish(event) => self.send(act, event, None),
            ActKind::Call { request, callee } => self.send(act, request, Some(*callee)),
            ActKind::Return(value) => self.finish(act, &run, value.as_ref()),
            ActKind::Fail { values, reads } => {
                let values = values.as_ref().unwrap_or(&self.values[act.role]).clone();
                if !reads.is_empty() || values != self.values[act.role] {
                    self.commit(act, &values, reads);
                }
                self.say("fails", "failed", "");
                self.abort(act.run, &run);
            }
            ActKind::Unanswered => {
                let (name, fails) =
                    (name(self.design, &run.message), self.tense.of("has failed", "had failed"));
                self.say("gives", "gave", &format!("up on {name}, because its call {fails}"));
                self.abort(act.run, &run);
            }
            ActKind::Duplicate => self.duplicate(act, &run),
            ActKind::TimeOut(fate) => self.time_out(act, &run, *fate),
            ActKind::Crash(frame) => self.crash(act, &run, frame),
        }
        if (!is_topic || self.topics[act.role].is_none()) && self.phrase.weight > Weight::Implied {
            let lead = if run.origin == Origin::Job { "Back in" } else { "Handling" };
            self.phrase.subject = format!("{lead} {}, ", self.title(&run, "the"));
            self.topics[act.role] = Some(act.run);
        }
    }

    fn send(&mut self, act: &Act, message: &Message, callee: Option<u32>) {
        let (label, to) = (self.design.label(message), &self.design.role_of(message).name);

        self.story.unsent.retain(|it| it.message != *message);
        self.take_effect(act);
        if let Some(callee) = callee {
            self.say("calls", "called", &format!("{label} on {to}"));
            let reads = self.runs[&act.run].reads.clone();
            self.register(callee, message, Origin::Call(act.run)).reads = reads;
            self.update(act.run, |it| it.call = Some((callee, act.line)));
            self.topics[self.design.handler_of(message).role] = Some(callee);
        } else {
            self.say("publishes", "published", &format!("{label} to {to}"));
        }
    }

    fn commit(&mut self, act: &Act, new: &[Value], reads: &[usize]) {
        let (variables, old) =
            (&self.design.roles[act.role].variables, self.values[act.role].clone());
        let kept = || reads.iter().copied().filter(|&index| old[index] == new[index]);
        let is = self.tense.of("is", "was");
        let seen: Vec<_> =
            kept().map(|it| format!("{} {is} {}", variables[it].name, show(&old[it]))).collect();
        let changes = self.tense.changes(variables, &old, new);
        if !changes.is_empty() {
            self.take_effect(act);
            let atomically = if changes.len() > 1 { "atomically " } else { "" };
            let mut clause = format!("{atomically}{}", list(&changes));
            if !seen.is_empty() && self.phrase.remarks.is_empty() {
                clause = format!("{clause} while {}", list(&seen));
            }
            self.phrase.clauses.push(clause);
        } else if seen.is_empty() {
            let code = &self.design.handler_of(&self.runs[&act.run].message).code;
            let target = code.iter().find_map(|op| match op.kind {
                OpKind::Store { variable, .. } if op.span.at.line == act.line => Some(variable),
                _ => None,
            });
            let target = target.map(|it| format!("{} at {}", variables[it].name, show(&old[it])));
            // Without a change, only the request's name says what the step was for.
            self.topics[act.role]
                .take_if(|_| matches!(self.runs[&act.run].origin, Origin::Call(_)));
            self.say("leaves", "left", target.as_deref().unwrap_or("its values unchanged"));
        } else {
            self.update(act.run, |it| it.has_effect = false);
            self.say("sees", "saw", &format!("that {}", list(&seen)));
        }
        for index in (0..old.len()).filter(|&index| old[index] != new[index]) {
            self.writes.insert((act.role, index), (self.at, list(&changes)));
            self.forget(act.run, (act.role, index));
        }
        for index in kept() {
            let read = Read {
                place: (act.role, index),
                value: old[index].clone(),
                line: act.line,
                run: act.run,
            };
            self.forget(act.run, read.place);
            if self.design.handler_of(&self.runs[&act.run].message).uses(act.line, Some(index)) {
                self.update(act.run, |it| it.reads.push(read));
            }
        }
        self.values[act.role] = new.to_vec();
    }

    /// Drops the earlier reads of a value by a run and its callers.
    fn forget(&mut self, mut id: u32, place: (usize, usize)) {
        while let Some(run) = self.runs.get_mut(&id) {
            run.reads.retain(|read| read.place != place);
            let Origin::Call(caller) = run.origin else { break };
            id = caller;
        }
    }

    /// Notes a write or a message, and remarks on the latest read whose value another run has since changed.
    fn take_effect(&mut self, act: &Act) {
        self.phrase.weight = Weight::Effect;
        let Some(run) = self.runs.get_mut(&act.run) else { return };
        run.has_effect = true;
        let is_stale = |read: &Read| self.values[read.place.0][read.place.1] != read.value;
        let stale = run.reads.iter().rfind(|it| is_stale(it)).cloned();
        run.reads.retain(|it| !is_stale(it));
        let Some(Read { place: (role, index), value, line, run }) = stale else { return };
        self.forget(act.run, (role, index));
        let reader = if run == act.run {
            "this handler".into()
        } else {
            name(self.design, &self.runs[&run].message)
        };
        let (old, new) = (show(&value), show(&self.values[role][index]));
        let (owner, mut name) =
            (&self.design.roles[role].name, self.design.roles[role].variables[index].name.clone());
        self.mark(MarkKind::Race, line, format!("{owner} saw here that {name} was {old}."));
        if role != act.role {
            name = format!("{owner}.{name}");
        }
        self.mark(MarkKind::Race, act.line, format!("When this ran, {name} was already {new}."));
        let has = self.tense.of("has", "had");
        self.phrase
            .remarks
            .push(format!("But {name} {has} changed from {old} to {new} since {reader} read it."));
    }

    fn finish(&mut self, act: &Act, run: &Run, value: Option<&Value>) {
        self.update(act.run, |it| it.progress = Progress::Returned);
        if let Origin::Call(caller) = run.origin {
            self.say("replies", "replied", &value.map(show).unwrap_or_default());
            if value.is_some() {
                let design = self.design;
                self.update(caller, |it| {
                    if it
                        .call
                        .is_some_and(|(_, line)| design.handler_of(&it.message).uses(line, None))
                    {
                        it.reads.clone_from(&run.reads);
                    }
                });
            } else if self.tense == Tense::Past && !run.is_unanswered {
                self.phrase.weight = Weight::Implied;
            }
        } else if run.has_effect && !run.is_unanswered {
            self.phrase.weight = Weight::Implied;
            self.say("finishes", "finished", &self.title(run, "the"));
        } else {
            self.say("does", "did", "nothing more");
        }
    }
}
