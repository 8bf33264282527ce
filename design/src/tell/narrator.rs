//! Follows the acts of a run, and remembers what their descriptions depend on.

use alloc::{collections::BTreeMap, format, string::String, vec, vec::Vec};
use core::mem;

use super::{
    Mark, MarkKind, Story,
    cause::Gap,
    phrase::{Phrase, Tense, Weight, name, show},
    replay::Replay,
};
use crate::{
    Act, ActKind, Assumption, Budget, Design, Message, Role, Rule, Trigger, Value, words::list,
};

/// The work that a story may spend on finding out what would have happened. A crash map tells many
/// stories.
const MAX_OPERATIONS: usize = 50_000;

/// One run of a handler.
#[derive(Clone)]
pub(super) struct Run {
    pub(super) message: Message,
    pub(super) origin: Origin,
    pub(super) progress: Progress,
    /// The run that called it, even if that one has stopped waiting.
    pub(super) caller: Option<u32>,
    /// The index and the description of its last act that wrote or sent something.
    pub(super) last_effect: Option<(usize, String)>,
    /// The callee and the line, if its last act was a call.
    pub(super) call: Option<(u32, u32)>,
    /// Whether that call will get no reply.
    pub(super) is_unanswered: bool,
    /// Its position, from 1, among overlapping runs of one message. It is 0 if none overlaps.
    copy: usize,
    /// Whether the runs that it overlaps handle deliveries of one event, and not separate messages.
    is_duplicate: bool,
    /// Whether it has written or sent something since it last only read.
    has_effect: bool,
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
    pub(super) replay: Replay<'a>,
    /// Whether the account is about a rule, and so remarks only on a stale read that breaks it.
    pub(super) has_rule: bool,
    /// The acts whose stale reads have had a remark.
    pub(super) remarked: Vec<usize>,
    pub(super) gaps: Vec<Gap>,
    /// The events that the broker holds, oldest first.
    pub(super) waiting: Vec<Message>,
    /// The events that merged with a waiting one, and the acts that published them.
    pub(super) merges: Vec<(usize, Message)>,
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
            replay: Replay::new(design),
            has_rule: false,
            remarked: Vec::new(),
            gaps: Vec::new(),
            waiting: Vec::new(),
            merges: Vec::new(),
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
        self.replay.follow(self.at, act, &self.values[act.role]);
        match &act.kind {
            ActKind::Start(message) | ActKind::Receive(message) => self.arrive(act, message),
            ActKind::Restart(frames) => self.restart(act, frames),
            _ => self.proceed(act),
        }
        if !self.has_rule {
            self.remark_on_stale_read();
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
        if run.origin == Origin::Late {
            return format!("the late request {name}");
        } else if run.copy == 0 {
            return name;
        } else if let Some(sender) = self.distinct_sender(run) {
            return format!("{name} from {sender}");
        }

        match (["first", "second", "third"].get(run.copy - 1), run.is_duplicate) {
            (Some(ordinal), true) => format!("{article} {ordinal} copy of {name}"),
            (Some(ordinal), false) => format!("{article} {ordinal} {name}"),
            (None, true) => format!("copy {} of {name}", run.copy),
            (None, false) => format!("{name} number {}", run.copy),
        }
    }

    /// Names the role or else the handler that sent a request, if no identical request that
    /// overlaps shares it.
    fn distinct_sender(&self, run: &Run) -> Option<String> {
        let sender = |run: &Run| Some(&self.runs.get(&run.caller?)?.message);
        let own = sender(run)?;
        let rivals = self.runs.values().filter(|other| {
            other.message == run.message && other.copy > 0 && other.copy != run.copy
        });
        let others: Vec<_> = rivals.filter_map(sender).collect();

        let role = |message| &self.design.role_of(message).name;
        if others.iter().all(|other| role(other) != role(own)) {
            Some(role(own).clone())
        } else {
            (!others.contains(&own)).then(|| name(self.design, own))
        }
    }

    fn register(&mut self, run: u32, message: &Message, origin: Origin) -> &mut Run {
        self.runs.entry(run).or_insert_with(|| Run {
            message: message.clone(),
            origin,
            progress: Progress::Sent,
            caller: None,
            last_effect: None,
            call: None,
            is_unanswered: false,
            copy: 0,
            has_effect: false,
            is_duplicate: false,
        })
    }

    fn arrive(&mut self, act: &Act, message: &Message) {
        let count = |kind| self.acts.iter().take(self.at).filter(|act| act.kind == kind).count();
        let is_new = count(ActKind::Publish(message.clone())) > count(act.kind.clone());
        let is_job = self.design.handler_of(message).trigger != Trigger::On;
        let is_duplicate = !is_new && !is_job && !self.runs.contains_key(&act.run);

        let position = self.waiting.iter().position(|event| event == message);
        if let (ActKind::Start(_), Some(position)) = (&act.kind, position) {
            self.waiting.remove(position);
        }

        let (mut copy, mut again) = (0, "");
        for other in self.runs.values_mut().filter(|it| it.message == *message) {
            match other.progress {
                Progress::Sent => {}
                Progress::Running => {
                    other.is_duplicate |= is_duplicate && other.copy == 0;
                    other.copy = other.copy.max(1);
                    copy = copy.max(other.copy + 1);
                }
                Progress::Returned | Progress::Failed => again = " again",
            }
        }

        let run = self.register(act.run, message, if is_job { Origin::Job } else { Origin::Event });
        run.copy = copy;
        run.is_duplicate = is_duplicate;
        run.progress = Progress::Running;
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

        // A story omits the arrival of a request, so it names the run unless the call was the
        // role's last mention.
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
        if let Some(callee) = callee {
            self.say("calls", "called", &format!("{label} on {to}"));
            self.take_effect(act, format!("called {label}"));
            self.register(callee, message, Origin::Call(act.run)).caller = Some(act.run);
            self.update(act.run, |it| it.call = Some((callee, act.line)));
            self.topics[self.design.handler_of(message).role] = Some(callee);
        } else {
            self.say("publishes", "published", &format!("{label} to {to}"));
            self.take_effect(act, format!("published {label}"));
            if !self.enqueue(message, false) {
                self.merges.push((self.at, message.clone()));
                self.phrase.remarks.push(format!(
                    "The event {} with an identical one that {} still waiting; an id or “no duplicates” keeps events apart.",
                    self.tense.of("merges", "merged"),
                    self.tense.of("is", "was")
                ));
            }
        }
    }

    /// Hands an event to the broker, or back to it. Returns false if it merges with one that is
    /// waiting.
    pub(super) fn enqueue(&mut self, event: &Message, at_head: bool) -> bool {
        let role = self.design.role_of(event);
        let mut queue =
            self.waiting.iter().filter(|other| self.design.role_of(other).name == role.name);
        let has_twin = match (role.assumes(Assumption::InOrder), at_head) {
            (false, _) => queue.any(|other| other == event),
            (true, true) => queue.next() == Some(event),
            (true, false) => queue.next_back() == Some(event),
        };

        let is_kept = !has_twin || role.assumes(Assumption::NoDuplicates);
        if is_kept {
            self.waiting.insert(if at_head { 0 } else { self.waiting.len() }, event.clone());
        }
        is_kept
    }

    fn commit(&mut self, act: &Act, new: &[Value], reads: &[usize]) {
        let variables = &self.design.roles[act.role].variables;
        let old = mem::replace(&mut self.values[act.role], new.to_vec());
        let changes = self.tense.changes(variables, &old, new);

        // An assignment that changes nothing, such as a second `seen += key`, must not read like a
        // test.
        let stores = match self.replay.step_of(self.at) {
            Some(step) if changes.is_empty() => self.replay.steps[step].stores.clone(),
            _ => Vec::new(),
        };
        let describe = |index: &usize, verb| {
            format!("{} {verb} {}", variables[*index].name, show(&old[*index]))
        };
        let kept =
            reads.iter().filter(|&&index| old[index] == new[index] && !stores.contains(&index));
        let seen: Vec<_> = kept.map(|index| describe(index, self.tense.of("is", "was"))).collect();
        let context =
            if seen.is_empty() { String::new() } else { format!(" while {}", list(&seen)) };

        if !changes.is_empty() {
            self.take_effect(act, list(&Tense::Past.changes(variables, &old, new)));
            let atomically = if changes.len() > 1 { "atomically " } else { "" };
            let clause = format!("{atomically}{}", list(&changes));
            self.phrase.context = Some((self.phrase.clauses.len(), clause.len()));
            self.phrase.clauses.push(clause + &context);
        } else if stores.is_empty() && !seen.is_empty() {
            self.update(act.run, |run| run.has_effect = false);
            self.say("sees", "saw", &format!("that {}", list(&seen)));
        } else {
            let targets: Vec<_> = stores.iter().map(|index| describe(index, "at")).collect();
            let targets =
                if stores.is_empty() { "its values unchanged".into() } else { list(&targets) };
            // Without a change, only the request's name says what the step was for.
            self.topics[act.role]
                .take_if(|_| matches!(self.runs[&act.run].origin, Origin::Call(_)));
            self.update(act.run, |run| run.has_effect |= !stores.is_empty());
            self.say("leaves", "left", &(targets + &context));
        }

        for index in (0..old.len()).filter(|&index| old[index] != new[index]) {
            self.writes.insert((act.role, index), (self.at, list(&changes)));
        }
    }

    /// Notes a write or a message, given its description in the past tense.
    fn take_effect(&mut self, act: &Act, description: String) {
        self.phrase.weight = Weight::Effect;
        let effect = (self.at, description);
        self.update(act.run, |run| {
            run.has_effect = true;
            run.last_effect = Some(effect);
        });
    }

    fn finish(&mut self, act: &Act, run: &Run, value: Option<&Value>) {
        self.update(act.run, |it| it.progress = Progress::Returned);
        if let Origin::Call(_) = run.origin {
            self.say("replies", "replied", &value.map_or_default(show));
            if value.is_none() && self.tense == Tense::Past && !run.is_unanswered {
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
