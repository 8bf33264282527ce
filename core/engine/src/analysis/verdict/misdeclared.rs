//! Names the declaration of a user's program that may be the reason for a violation.
//!
//! The rules read a program's declarations, so a correct protocol fails if one of them is missing or
//! does not mean what its author thought.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{
    Note, OutcomeStatus, ProcessId, ProcessSet, Role, Work, WorkOutcome,
};

use super::{
    AtomicCommitReason as Commit, HalfDone, Reason, SagaReason as Saga, Termination, Unfinished,
};
use crate::{
    event::Event,
    program::{Program, RunKind, SetupExt},
    trace::Trace,
};

const UNDECLARED_VOTE: &str = "No message is declared `vote yes`, and the fields of a message never \
    count as a vote. Send YES and NO as two messages, and declare them `vote yes` and `vote no`.";
const UNLOGGED_COMMIT: &str = "A participant's commit counts as its own vote only if it has forced \
    a record since it prepared.";
const NOTHING_TO_UNDO: &str = "If there is nothing to undo, write a record that `settles` instead \
    of a record that `compensates`.";

/// Returns the advice that follows the sentence of a reason, if there is any.
pub(super) fn advice(trace: &Trace, reason: &Reason) -> Option<String> {
    if !matches!(trace.setup.kind(), RunKind::Lab(_) | RunKind::External(_)) {
        return None;
    }

    if let Some(Termination::Never(Unfinished::Undecided(who) | Unfinished::KeepsLocks(who))) =
        reason.termination()
    {
        return who.into_iter().find_map(|process| first_state(trace, process));
    }

    let advice = match *reason {
        Reason::AtomicCommit(Commit::CommittedWithoutVotes { process, missing, .. }) => {
            if missing.contains(process) && missing.len() == 1 && has_prepared(trace, process) {
                UNLOGGED_COMMIT
            } else if trace.setup.votes().all(|(_, vote)| vote != WorkOutcome::Done) {
                UNDECLARED_VOTE
            } else {
                return None;
            }
        }
        Reason::AtomicCommit(Commit::ForgottenInDoubt { process, in_doubt, .. }) => {
            return strangers(trace, process, in_doubt);
        }
        Reason::Saga(
            Saga::HalfDone(HalfDone { place, .. }) | Saga::Unfounded { place, compensation: true },
        ) if is_empty_compensation(trace, place.step) => NOTHING_TO_UNDO,
        _ => return None,
    };
    Some(advice.into())
}

/// Returns the advice for a process that has forgotten its decision, if it had no contact with the
/// processes in doubt, as an inner node of a tree has none with other branches.
fn strangers(trace: &Trace, process: ProcessId, in_doubt: ProcessSet) -> Option<String> {
    let connects = |one, other| one == process && in_doubt.contains(other);
    if trace.messages.iter().any(|it| connects(it.from, it.to) || connects(it.to, it.from)) {
        return None;
    }

    let (name, others) = (trace.setup.display_name(process), trace.setup.display_names(in_doubt));
    Some(format!(
        "{others} never exchanged a message with {name}. If a process never asks {name} for the outcome, \
         remove `presumes` from the states of {name}, because that declaration concerns every process."
    ))
}

fn events_of(trace: &Trace, process: ProcessId) -> impl Iterator<Item = &Event> {
    trace.events.iter().filter(move |event| event.process() == Some(process))
}

fn has_prepared(trace: &Trace, process: ProcessId) -> bool {
    events_of(trace, process)
        .any(|event| matches!(event, Event::WorkEnded { outcome: WorkOutcome::Done, .. }))
}

/// Returns whether a step was recorded as compensated, although it never took effect.
fn is_empty_compensation(trace: &Trace, step: u8) -> bool {
    let has = |wanted: Note| {
        trace
            .events
            .iter()
            .any(|event| matches!(event, Event::Noted { note, .. } if *note == wanted))
    };
    let succeeds = |event: &Event| matches!(event, Event::WorkEnded { work, outcome: WorkOutcome::Done, .. } if *work == Work::Step(step));
    has(Note::Compensated { saga: 0, step })
        && !has(Note::Applied { saga: 0, step })
        && !trace.events.iter().any(succeeds)
}

/// Returns the advice for a process that stays in its first state after a restart with an empty log.
fn first_state(trace: &Trace, process: ProcessId) -> Option<String> {
    // A process that has voted YES lacks a record, and no first state would repair that.
    let votes_yes =
        |event: &Event| matches!(event, Event::Sent { vote: Some(WorkOutcome::Done), .. });
    let restarts = |event: &Event| matches!(event, Event::Recovered { .. });
    if events_of(trace, process).any(votes_yes) || !events_of(trace, process).any(restarts) {
        return None;
    }

    let view = trace.snapshot(trace.len()).processes.swap_remove(process.index());
    let is_open = view.status.outcome_status == OutcomeStatus::Undecided || view.status.locks;
    let restart = trace.events.iter().rposition(|event| *event == Event::Recovered { process })?;
    // A restart shows a placeholder, and then the first state.
    let changes = trace.events[restart..].iter().filter_map(|event| match event {
        Event::Changed { process: id, status, .. } if *id == process => Some(&status.state),
        _ => None,
    });
    let has_stayed = changes.skip(1).all(|state| *state == view.status.state);
    if !view.log.is_empty() || !is_open || !has_stayed {
        return None;
    }

    // A client that is `not involved` would hide the outcome of its transaction.
    let is_client = trace.setup.processes[process.index()].role == Role::Client;
    let meanings = if is_client { "`decided abort`" } else { "`not involved` or `decided abort`" };
    let is_lab = trace.setup.program().is_some_and(Program::is_lab);
    let handler = if is_lab { " Or decide in `on boot when log is empty`." } else { "" };
    Some(format!(
        "{} restarted with an empty log, and stays in its first state, {}. \
         Give each role a first state that is {meanings}, and leave that state in the handler for `start`.{handler}",
        trace.setup.display_name(process),
        view.status.state,
    ))
}
