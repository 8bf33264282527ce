//! Formats an action as the predicate that follows the name of its process.

use alloc::{
    borrow::Cow,
    collections::BTreeMap,
    format,
    string::{String, ToString},
};
use core::ops::Range;

use coordinator_engine::{
    analysis::{
        narrate::{awaited_in, starts_scan},
        verdict::key,
    },
    event::Event,
    program::SetupExt,
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Decision, Level, ProcessId, ProcessSet, Role, Setup, Work, WorkOutcome},
    vocabulary::{
        commit::Keyword,
        paxos::{PaxosMessage, Votes},
        saga::{Answer, Call, SagaMessage},
    },
};

use super::action::{Action, Basis, Change, Meaning};
use crate::story::{
    facts::{order::shop_action, saga},
    words::{agree, group, number},
};

/// The group of processes that a sentence is about, in some steps.
pub(super) struct Subject<'a> {
    pub(super) trace: &'a Trace,
    pub(super) steps: Range<u32>,
    pub(super) who: ProcessSet,
}

/// Returns the words for a message in a sentence.
pub(super) fn label<'a>(setup: &Setup, name: &'a str) -> Cow<'a, str> {
    let label = bare_label(setup, name);
    let is_noun = matches!(setup.saga_message(name), Some(SagaMessage::Receipt(..)));
    if is_noun { format!("the {label}").into() } else { label }
}

/// Like [`label`], but without an article.
fn bare_label<'a>(setup: &Setup, name: &'a str) -> Cow<'a, str> {
    let label = setup.message_label(name);
    match (setup.saga_message(name), setup.paxos_message(name)) {
        (Some(SagaMessage::Reply(..)), _) | (_, Some(_)) if setup.is_shop() => {
            format!("“{label}”").into()
        }
        _ => label,
    }
}

impl Subject<'_> {
    /// Returns the ending of a regular verb.
    const fn s(&self) -> &'static str {
        agree(self.who, "s", "")
    }

    fn is_bus(&self) -> bool {
        self.who == self.trace.setup.with_role(Role::Bus)
    }

    pub(super) fn predicate(&self, action: Action<'_>) -> String {
        let (setup, s) = (&self.trace.setup, self.s());
        let client = |transaction| setup.display_name(ProcessId(transaction));
        match action {
            Action::TimeOut(Some(timer)) => self.timeout(timer),
            Action::TimeOut(None) => format!("wait{s}"),
            Action::Work(work, outcome) => self.work(work, outcome),
            Action::Unsaved { work, is_saved_later } => self.unsaved(work, is_saved_later),
            Action::Change { saga, step, change } => self.change(saga, step, change),
            Action::SaveKey => format!("log{s} the request's key"),
            Action::Confirm(name) => format!("only confirm{s} {}", label(setup, name)),
            Action::Receive { name, is_delayed: true } => {
                format!("receive{s} {} late", label(setup, name))
            }
            Action::Receive { name, .. } => format!("receive{s} a copy of {}", label(setup, name)),
            Action::Ignore { name, is_repeat: true } => {
                format!("ignore{s} the repeated {}", bare_label(setup, name))
            }
            Action::Ignore { name, .. } => format!("ignore{s} {}", label(setup, name)),
            Action::Log { record, forced } => {
                let lazily = if forced { "" } else { " lazily" };
                format!("log{s} “{}”{lazily}", setup.record_label(record))
            }
            Action::Store => format!("store{s} the votes"),
            Action::Decide(decision, basis) => self.decision(decision, basis),
            Action::Wait { transaction, key: at } => {
                format!(
                    "make{s} {} wait for the lock on {}",
                    client(transaction),
                    key(self.trace, at)
                )
            }
            Action::End { transaction, decision } => {
                format!("{}{s} {}", decision.name(), client(transaction))
            }
            Action::Send { name, meaning, to, again } => self.send(name, meaning, to, again),
        }
    }

    fn timeout(&self, timer: u8) -> String {
        let (setup, info, s) = (&self.trace.setup, self.trace.scenario.info(), self.s());
        let awaited = awaited_in(self.trace, timer);
        if info.is_interrupt(timer) {
            format!("{} interrupted by {awaited}", agree(self.who, "is", "are"))
        } else if starts_scan(self.trace, timer) {
            format!("begin{s} a recovery scan")
        } else if setup.has_source() && setup.program.is_some() {
            // A program's timer has a name, which need not be a noun.
            format!("time{s} out on the timer “{awaited}”")
        } else {
            format!("time{s} out waiting for {awaited}")
        }
    }

    /// Returns whether the subject is a coordinator that has no part in the commit point.
    fn only_learns(&self) -> bool {
        let program = self.trace.scenario.program.as_ref();
        program.is_some_and(|program| program.commit_point().is_some())
            && self.who == self.trace.setup.leaders()
    }

    fn decision(&self, decision: Decision, basis: Basis) -> String {
        let (info, s, name) = (self.trace.scenario.info(), self.s(), decision.name());
        let ended = info.past_tense(decision);
        match (info.family.info().has_steps, basis) {
            (true, Basis::Restored) => format!("still know{s} that the saga was {ended}"),
            (true, _) if self.is_bus() => format!("records that the saga is {ended}"),
            (true, _) => format!("mark{s} the saga as {ended}"),
            (_, Basis::Restored) => {
                format!("keep{s} {} earlier decision to {name}", agree(self.who, "its", "their"))
            }
            _ if decision == Decision::Commit && self.only_learns() => {
                format!("learn{s} that the transaction has committed")
            }
            (_, Basis::Told) => format!("learn{s} of the decision to {name}"),
            (_, Basis::Logged) => format!("log{s} the decision to {name}"),
            (_, Basis::New | Basis::Chosen) => format!("decide{s} to {name}"),
        }
    }

    fn work(&self, work: Work, outcome: WorkOutcome) -> String {
        let (setup, s) = (&self.trace.setup, self.s());
        let (verb, object) = work_words(self.trace, self.who, work);
        match (work, outcome) {
            (Work::Prepare, WorkOutcome::Failed) if setup.program.is_some() => {
                format!("fail{s} to prepare")
            }
            (Work::Prepare, _) => "cannot prepare".into(),
            (_, WorkOutcome::ReadOnly) => format!("find{s} no need to {verb} {object}"),
            (_, WorkOutcome::Done) => format!("{verb}{s} {object}"),
            (_, WorkOutcome::Refused) => format!("refuse{s} to {verb} {object}"),
            (_, WorkOutcome::Failed) => format!("fail{s} to {verb} {object}"),
        }
    }

    fn unsaved(&self, work: Work, is_saved_later: bool) -> String {
        let (verb, object) = work_words(self.trace, self.who, work);
        if !is_saved_later {
            return format!("{} to {verb} {object}", agree(self.who, "tries", "try"));
        }

        let begins = |event: &Event| matches!(event, Event::WorkBegan { process, work: begun } if self.who.contains(*process) && *begun == work);
        if self.steps.clone().flat_map(|step| self.trace.events_of(step)).any(begins) {
            return format!("start{} to {verb} {object}", self.s());
        }
        let finishes = agree(self.who, "finishes", "finish");
        format!("{finishes} the work to {verb} {object} without logging it yet")
    }

    fn change(&self, saga: u8, step: u8, change: Change) -> String {
        let (setup, s) = (&self.trace.setup, self.s());
        let whose = match (setup.leaders().len(), setup.is_shop()) {
            (1, _) => String::new(),
            (_, true) => format!(" for customer {}", saga + 1),
            (_, false) => format!(" for saga {}", saga + 1),
        };
        let (undo, _) = work_words(self.trace, self.who, Work::Compensate(step));

        match change {
            Change::Effect { undoes, is_repeat } => {
                let work = if undoes { Work::Compensate(step) } else { Work::Step(step) };
                self.work(work, WorkOutcome::Done) + &whose + if is_repeat { " again" } else { "" }
            }
            Change::Refusal => self.work(Work::Step(step), WorkOutcome::Refused) + &whose,
            Change::Tombstone => format!("log{s} a tombstone"),
            Change::Nothing => format!("{undo}{s} nothing{whose}"),
        }
    }

    fn send(&self, name: &str, meaning: Meaning, to: ProcessSet, again: bool) -> String {
        let (setup, s) = (&self.trace.setup, self.s());
        let (label, repeats) = (label(setup, name), self.repeats(name, meaning, to, again));
        let receivers =
            if to.is_empty() { String::new() } else { format!(" to {}", group(setup, to)) };
        let asker = if setup.leaders().len() > 1 { &receivers } else { "" };

        match meaning {
            Meaning::Vote if self.gives_up() => {
                let whom = if to.is_empty() { "a transaction".into() } else { group(setup, to) };
                format!("give{s} up on {whom}")
            }
            Meaning::Vote if to.len() <= 1 && Keyword::of(name) == Some(Keyword::Vote) => {
                format!("vote{s} {label}{repeats}")
            }
            Meaning::Recognised => {
                format!("recognise{s} the repeat, and only report{s} success{asker}")
            }
            Meaning::Saga(SagaMessage::Reply(Call::Unlock, Answer::Done)) if !again => {
                format!("release{s} the lock")
            }
            Meaning::Saga(SagaMessage::Reply(_, answer)) if again => {
                format!("report{s} {}{asker} without doing any work", answer_words(answer))
            }
            Meaning::Saga(SagaMessage::Reply(_, answer)) | Meaning::Answer(answer) => {
                format!("report{s} {}{asker}{repeats}", answer_words(answer))
            }
            Meaning::Saga(SagaMessage::Event(..)) if self.is_bus() => {
                format!("passes {label} on{receivers}{repeats}")
            }
            Meaning::Saga(SagaMessage::Event(..)) if setup.is_shop() => {
                format!("publish{} {label}{repeats}", agree(self.who, "es", ""))
            }
            Meaning::Paxos(message) if setup.is_shop() => self.paxos(message, to) + &repeats,
            _ => format!("send{s} {label}{receivers}{repeats}"),
        }
    }

    /// Returns whether the group consists of shards whose NO follows a timeout, rather than a
    /// request to vote.
    pub(super) fn gives_up(&self) -> bool {
        let trace = self.trace;
        let times_out = |event: &Event| matches!(event, Event::TimedOut { process, .. } if self.who.contains(*process));
        let votes_yes = |event: &Event| {
            matches!(
                event,
                Event::Sent { vote: Some(WorkOutcome::Done | WorkOutcome::ReadOnly), .. }
            )
        };
        let mut events = self.steps.clone().flat_map(|step| trace.events_of(step));

        Level::of(&trace.setup).is_some() && events.clone().any(times_out) && !events.any(votes_yes)
    }

    /// Describes a message of Paxos Commit. Acceptors store votes, and know nothing of the outcome.
    fn paxos(&self, message: PaxosMessage, to: ProcessSet) -> String {
        let (s, its) = (self.s(), agree(self.who, "its", "their"));
        let whom =
            |nobody: &str| if to.is_empty() { nobody.into() } else { group(&self.trace.setup, to) };
        let vote = |are_yes| {
            format!("send{s} {its} {} to {}", if are_yes { "YES" } else { "NO" }, whom("acceptors"))
        };

        match message {
            PaxosMessage::BeginAndStore => vote(true),
            PaxosMessage::Store(Votes { ballot: 0, are_yes }) => vote(are_yes),
            PaxosMessage::Store(Votes { ballot, are_yes }) => {
                let values = if are_yes { "every vote as YES" } else { "at least one Abort" };
                format!("ask{s} {} to store {values} in ballot {ballot}", whom("acceptors"))
            }
            PaxosMessage::Query(ballot) => {
                format!("ask{s} {} to join ballot {ballot}", whom("acceptors"))
            }
            PaxosMessage::Promise(ballot) => {
                format!("join{s} ballot {ballot}")
            }
            PaxosMessage::Stored(Votes { ballot: 0, .. }) => {
                format!("report{s} to {}", whom("the leader"))
            }
            PaxosMessage::Stored(Votes { ballot, .. }) => {
                format!("confirm{s} ballot {ballot} to {}", whom("its leader"))
            }
            PaxosMessage::Rejected(ballot) => {
                format!("refuse{s} {} because of ballot {ballot}", whom("a request"))
            }
        }
    }

    /// Returns a phrase for how often the group sends a message, which is empty if it does so for
    /// the first time.
    fn repeats(
        &self,
        name: &str,
        meaning: Meaning,
        receivers: ProcessSet,
        is_retry: bool,
    ) -> String {
        let (trace, mut counts) = (self.trace, BTreeMap::new());
        for event in self.steps.clone().flat_map(|step| trace.events_of(step)) {
            if let Event::Sent { message, from, to, name: sent, .. } = event
                && self.who.contains(*from)
                && (receivers.is_empty() || receivers.contains(*to))
                && (sent == name
                    || name.is_empty()
                        && Meaning::of(&trace.setup, &trace.messages[message.index()]) == meaning)
            {
                *counts.entry((*from, *to)).or_insert(0) += 1;
            }
        }

        match (counts.values().min(), counts.values().max()) {
            (Some(2), Some(2)) => if is_retry { " twice more" } else { " twice" }.into(),
            (Some(least), Some(most @ 3..)) if least == most => {
                format!(" {} {}times", number(*most), if is_retry { "more " } else { "" })
            }
            (Some(2..), _) => " repeatedly".into(),
            _ => if is_retry { " again" } else { "" }.to_string(),
        }
    }
}

/// Returns the verb and the object of local work.
fn work_words(trace: &Trace, who: ProcessSet, work: Work) -> (&'static str, String) {
    let (step, undoes) = match work {
        Work::Prepare => return ("prepare", String::new()),
        Work::Step(step) => (step, false),
        Work::Compensate(step) => (step, true),
    };
    if let Some((verb, object)) = shop_action(trace, step, undoes) {
        return (verb, object.into());
    }

    let is_own = who.into_iter().all(|id| saga::is_own_step(trace, id, work));
    (if undoes { "compensate" } else { "execute" }, saga::step_noun(trace, step, is_own))
}

const fn answer_words(answer: Answer) -> &'static str {
    match answer {
        Answer::Done => "success",
        Answer::Refused => "a refusal",
        Answer::Failed => "a failure",
        Answer::Busy => "that the item is locked",
        Answer::Cancelled => "a cancellation",
    }
}
