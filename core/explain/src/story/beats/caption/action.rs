//! Classifies what a process does in an event.

use alloc::vec::Vec;
use core::ops::Range;

use coordinator_engine::{
    event::Event,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{
        Decision, Note, Phase, ProcessId, ProcessSet, Purpose, Role, Setup, Work, WorkOutcome,
    },
    vocabulary::{
        commit::Keyword,
        paxos::{PaxosMessage, Votes},
        saga::{Answer, Call, SagaMessage, SagaRecord},
    },
};

use super::arrival;
use crate::story::facts::{order::shop_action, saga::settling_step};

/// The amount of detail in a caption, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    All,
    NoLazyLogs,
    NoLogs,
    NoReceivers,
    NoTimeouts,
}

/// The share of a beat that a caption describes.
#[derive(Clone, Copy)]
pub(super) enum Extent {
    Whole,
    /// The first steps, after which a fault may still be injected.
    Part,
}

/// Something that a process does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action<'a> {
    /// A timer fires. There is none to name if it only paced the retry of a command that failed.
    TimeOut(Option<u8>),
    /// Local work ends, and no [`Action::Change`] describes it.
    Work(Work, WorkOutcome),
    /// Local work succeeds, but its change is not saved in this beat. A crash may prevent it
    /// altogether.
    Unsaved {
        work: Work,
        is_saved_later: bool,
    },
    /// A service of a built-in saga settles a step.
    Change {
        saga: u8,
        step: u8,
        change: Change,
    },
    /// A service saves a request's key apart from its effect.
    SaveKey,
    /// A service confirms an event without acting on it.
    Confirm(&'a str),
    /// A message that a fault has delayed, or else duplicated, arrives and causes a reaction.
    Receive {
        name: &'a str,
        is_delayed: bool,
    },
    /// A late or repeated message arrives, and changes nothing.
    Ignore {
        name: &'a str,
        is_repeat: bool,
    },
    Log {
        record: &'a str,
        forced: bool,
    },
    /// An acceptor stores votes.
    Store,
    Decide(Decision, Basis),
    /// A shard makes a transaction wait for the lock on a key.
    Wait {
        transaction: u8,
        key: u8,
    },
    /// A shard commits or aborts a transaction.
    End {
        transaction: u8,
        decision: Decision,
    },
    Send {
        name: &'a str,
        meaning: Meaning,
        to: ProcessSet,
        again: bool,
    },
}

/// A service's action on a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Effect {
        undoes: bool,
        is_repeat: bool,
    },
    Refusal,
    /// It has nothing to undo, and makes sure that the step cannot run later.
    Tombstone,
    /// It treats the step as compensated, and changes nothing.
    Nothing,
}

/// The origin of a decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Basis {
    New,
    /// The process logs it in the same step.
    Logged,
    /// Acceptors have confirmed the votes.
    Chosen,
    /// Another process has sent it, although the caption would suggest that this one made it.
    Told,
    /// The process had made it before a crash, and restarts with it.
    Restored,
}

/// The purpose of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Meaning {
    Saga(SagaMessage),
    /// A service answers a repeated request whose effect it has already applied.
    Recognised,
    /// A reply of a workflow's or a program's service.
    Answer(Answer),
    Paxos(PaxosMessage),
    Vote,
    Keyword(Keyword),
    Other(Phase),
}

impl Meaning {
    pub(super) fn of(setup: &Setup, message: &MessageView) -> Self {
        let name = &*message.name;
        let is_reply = setup.processes[message.to.index()].role == Role::Orchestrator;
        match (setup.saga_message(name), setup.paxos_message(name)) {
            (Some(saga), _) => Self::Saga(saga),
            (_, Some(PaxosMessage::BeginAndStore)) => {
                Self::Paxos(PaxosMessage::Store(Votes { ballot: 0, are_yes: true }))
            }
            (_, Some(paxos)) => Self::Paxos(paxos),
            _ if message.vote.is_some() => Self::Vote,
            _ if is_reply && let Some(answer) = Answer::of_reply(name) => Self::Answer(answer),
            _ => Keyword::of(name).map_or(Self::Other(message.phase), Self::Keyword),
        }
    }
}

/// Returns the action in an event of a step, in a beat that ends before the step `end`.
pub(super) fn action<'a>(
    trace: &'a Trace,
    step: u32,
    end: u32,
    event: &'a Event,
    detail: Detail,
) -> Option<Action<'a>> {
    let setup = &trace.setup;
    if let Some(decision) = event.new_decision() {
        let basis = basis(trace, step, event.process()?, decision);
        let is_hidden = basis == Basis::Logged && detail >= Detail::NoLogs;
        return Some(Action::Decide(decision, if is_hidden { Basis::New } else { basis }));
    }

    let is_store = !setup.script.transactions.is_empty();
    Some(match *event {
        Event::TimedOut { process, timer } if detail < Detail::NoTimeouts => {
            Action::TimeOut((!has_heard_failure(trace, step, process)).then_some(timer.kind))
        }
        Event::WorkEnded { work, outcome, .. } => return work_end(trace, step..end, work, outcome),
        Event::Noted { note: Note::Waits { transaction, key }, .. } if is_store => {
            Action::Wait { transaction, key }
        }
        Event::Noted { process, note: Note::Ended { transaction, decision } }
            if is_store && setup.workers().contains(process) =>
        {
            Action::End { transaction, decision }
        }
        Event::Noted { note, .. } if setup.is_built_in() => return change(trace, step, note),
        Event::Wrote { purpose: Purpose::Accept, .. } if is_plain_paxos(setup) => Action::Store,
        Event::Wrote { purpose: Purpose::Promise, .. } if is_plain_paxos(setup) => return None,
        Event::Wrote { purpose: Purpose::Receipt, .. } => return None,
        Event::Wrote { ref name, forced, .. } => {
            let ends = |event: &Event| {
                event.new_decision().is_some()
                    || matches!(event, Event::Noted { note: Note::Ended { .. }, .. })
            };
            let limit = if forced { Detail::NoLogs } else { Detail::NoLazyLogs };
            match setup.saga_record(name) {
                Some((SagaRecord::Key, _)) => Action::SaveKey,
                _ if detail >= limit || trace.events_of(step).iter().any(ends) => return None,
                _ => Action::Log { record: name, forced },
            }
        }
        Event::Received { .. } => return arrival::unusual(trace, step),
        Event::Sent { message, .. } => return send(trace, &trace.messages[message.index()]),
        _ => return None,
    })
}

/// Returns whether the last command that an orchestrator sent before a step has had a reply other
/// than success.
fn has_heard_failure(trace: &Trace, step: u32, id: ProcessId) -> bool {
    let since_restart =
        past(trace, step, id).take_while(|it| !matches!(it, Event::Recovered { .. }));
    let mut failed = Vec::new();
    for message in since_restart.filter_map(Event::message) {
        match trace.setup.saga_message(&trace.messages[message.index()].name) {
            Some(SagaMessage::Reply(_, Answer::Done)) => {}
            Some(SagaMessage::Reply(call, _)) => failed.push(call),
            Some(SagaMessage::Command(call)) => return failed.contains(&call),
            _ => return false,
        }
    }
    false
}

/// Returns whether Paxos Commit is described in plain words rather than by the names of its paper.
fn is_plain_paxos(setup: &Setup) -> bool {
    setup.is_shop() && setup.is_built_in() && !setup.acceptors().is_empty()
}

/// Returns the earlier events of a process, the latest first.
pub(super) fn past(trace: &Trace, step: u32, id: ProcessId) -> impl Iterator<Item = &Event> {
    trace.events_until(step).iter().rev().filter(move |event| event.process() == Some(id))
}

/// Returns whether the last input of a process, up to and including a step, states a decision.
pub(super) fn is_told(trace: &Trace, step: u32, id: ProcessId, decision: Decision) -> bool {
    let is_input = |event: &&Event| {
        matches!(event, Event::Received { .. } | Event::TimedOut { .. } | Event::Recovered { .. })
    };
    let input = past(trace, step + 1, id).find(is_input).and_then(Event::message);
    input.is_some_and(|id| trace.messages[id.index()].name.eq_ignore_ascii_case(decision.name()))
}

fn basis(trace: &Trace, step: u32, id: ProcessId, decision: Decision) -> Basis {
    let own = || trace.events_of(step).iter().filter(move |event| event.process() == Some(id));
    let is_record = |event: &Event| match event {
        Event::Wrote { purpose: Purpose::Decision, name, .. } => name == decision.name(),
        _ => false,
    };
    let earlier = past(trace, step, id).find_map(Event::new_decision);
    // A write can reach the disk although the process crashes before it learns so.
    let has_record = || past(trace, step, id).any(is_record);
    let restarts = own().any(|event| matches!(event, Event::Recovered { .. }));
    // A decision shows with its handler's last record, which may follow the record of the decision.
    let writes = own().any(|event| matches!(event, Event::Wrote { .. }));

    let heard = trace.messages.iter().filter_map(|message| match message.fate {
        Fate::Received(at) if at <= step && message.to == id => Some((at, &*message.name)),
        _ => None,
    });
    let heard =
        heard.max_by_key(|(at, _)| *at).and_then(|(_, name)| trace.setup.paxos_message(name));

    // A process that has lost its whole log reaches its decision anew.
    let has_log = || !trace.snapshot(step).processes[id.index()].log.is_empty();

    if restarts && has_log() && earlier.map_or_else(has_record, |earlier| earlier == decision) {
        Basis::Restored
    } else if matches!(heard, Some(PaxosMessage::Stored(_))) {
        Basis::Chosen
    } else if own().any(is_record) || (writes && !has_record()) {
        Basis::Logged
    } else {
        Basis::New
    }
}

/// Describes work that ends in the first of these steps.
fn work_end(
    trace: &Trace,
    steps: Range<u32>,
    work: Work,
    outcome: WorkOutcome,
) -> Option<Action<'static>> {
    let is_done = matches!(outcome, WorkOutcome::Done | WorkOutcome::ReadOnly);
    let (Work::Step(step) | Work::Compensate(step)) = work else {
        return if is_done { None } else { Some(Action::Work(work, outcome)) };
    };

    let saved = settling_step(trace, steps.start, work, is_done);
    let is_shop_step = shop_action(trace, step, false).is_some();
    match (trace.setup.is_built_in(), saved) {
        (true, Some(at)) if at < steps.end => None,
        (true, _) if is_done => Some(Action::Unsaved { work, is_saved_later: saved.is_some() }),
        (false, None) if outcome == WorkOutcome::Done && is_shop_step => {
            Some(Action::Unsaved { work, is_saved_later: false })
        }
        _ => Some(Action::Work(work, outcome)),
    }
}

/// Returns the action in the first of these steps as it appears after the last, when unsaved work
/// may still be saved or lost.
pub(super) fn without_hindsight<'a>(
    trace: &Trace,
    steps: Range<u32>,
    action: Action<'a>,
) -> Action<'a> {
    let is_saved =
        |work| settling_step(trace, steps.start, work, true).is_some_and(|at| at < steps.end);
    match action {
        Action::Unsaved { work, .. } | Action::Work(work, WorkOutcome::Done) if !is_saved(work) => {
            Action::Unsaved { work, is_saved_later: true }
        }
        _ => action,
    }
}

fn is_noted_before(trace: &Trace, step: u32, note: Note) -> bool {
    trace
        .events_until(step)
        .iter()
        .any(|event| matches!(event, Event::Noted { note: noted, .. } if *noted == note))
}

fn change(trace: &Trace, at: u32, note: Note) -> Option<Action<'static>> {
    let effect = |undoes| Change::Effect { undoes, is_repeat: is_noted_before(trace, at, note) };
    let is_tombstone = |event: &Event| {
        matches!(event, Event::Wrote { name, .. }
            if matches!(trace.setup.saga_record(name), Some((SagaRecord::Tombstone, _))))
    };

    let (saga, step, change) = match note {
        Note::Applied { saga, step } => (saga, step, effect(false)),
        Note::Compensated { saga, step } => (saga, step, effect(true)),
        Note::Refused { saga, step } => (saga, step, Change::Refusal),
        Note::Settled { saga, step } if trace.events_of(at).iter().any(is_tombstone) => {
            (saga, step, Change::Tombstone)
        }
        Note::Settled { saga, step } => (saga, step, Change::Nothing),
        _ => return None,
    };
    Some(Action::Change { saga, step, change })
}

fn send<'a>(trace: &'a Trace, message: &'a MessageView) -> Option<Action<'a>> {
    let setup = &trace.setup;
    let at = message.sent_in;
    if message.phase == Phase::Receipt {
        let is_input = |event: &&Event| {
            matches!(event, Event::Received { .. } | Event::WorkEnded { .. } | Event::Wrote { .. })
        };
        let input = past(trace, at, message.from).find(is_input)?.message()?;
        let is_service = setup.is_built_in() && setup.workers().contains(message.from);
        return is_service.then(|| Action::Confirm(&trace.messages[input.index()].name));
    }

    let mut meaning = Meaning::of(setup, message);
    if let Meaning::Saga(SagaMessage::Reply(call, Answer::Done)) = meaning {
        let effect = match call {
            Call::Step(step) => Some(Note::Applied { saga: message.to.0, step }),
            Call::Compensation(step) => Some(Note::Compensated { saga: message.to.0, step }),
            Call::Unlock => None,
        };
        if message.again && effect.is_some_and(|note| is_noted_before(trace, at, note)) {
            meaning = Meaning::Recognised;
        }
    }

    // In plain words, a vote is the same message whether or not it also begins the commit.
    let name =
        if matches!(meaning, Meaning::Paxos(_)) && setup.is_shop() { "" } else { &*message.name };
    Some(Action::Send { name, meaning, to: ProcessSet::one(message.to), again: message.again })
}
