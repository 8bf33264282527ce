//! Shortens a cause to the events that some processes have not seen.

use alloc::{string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::Verdict, event::Event, simulate::simulate_prefix, trace::Trace,
};
use coordinator_protocols::protocol::ProcessSet;

use super::{Placed, select};
use crate::story::{
    beats::Beat,
    facts::faults::stopped,
    statement::{Statement, consensus::Fact},
};

/// Returns the sentences of a run's cause that describe its first `cursor` steps, except those
/// about the observers themselves.
pub(crate) fn sentences(trace: &Trace, observers: ProcessSet, cursor: u32) -> Vec<String> {
    let told = unseen(trace, observers, cursor);
    // The whole run shows which faults were needless, but its cause may be that of a later doubt.
    let told = if told.iter().any(|(step, _)| matters_only_later(trace, *step, cursor)) {
        unseen(&simulate_prefix(&trace.scenario, cursor), observers, cursor)
    } else {
        told
    };
    told.into_iter().map(|(_, sentence)| sentence).collect()
}

/// Returns the step and the sentence of each statement of a cause that is news to the observers at `cursor`.
fn unseen(trace: &Trace, observers: ProcessSet, cursor: u32) -> Vec<(u32, String)> {
    let is_unseen = |placed: &&Placed<'_>| {
        let mut actors = trace.events_of(placed.step).iter().filter_map(Event::process);
        let is_own = actors.any(|id| observers.contains(id));
        placed.step < cursor && is_news(&placed.statement, observers, is_own)
    };

    let verdict = Verdict::at(trace, trace.len());
    select(trace, &verdict, &Beat::all(trace), None, |selected| {
        let unseen = selected.statements.iter().filter(is_unseen);
        unseen.map(|placed| (placed.step, placed.statement.sentence(trace))).collect()
    })
}

/// Returns whether a step is a partition that stops its first message only after `cursor`.
fn matters_only_later(trace: &Trace, step: u32, cursor: u32) -> bool {
    let losses = stopped(trace, step).filter_map(|message| message.fate.step());
    losses.min().is_some_and(|first| first >= cursor)
}

/// Returns whether a statement tells the observers of an event. `is_own` says that one of them acts
/// in its step.
fn is_news(statement: &Statement<'_>, observers: ProcessSet, is_own: bool) -> bool {
    match statement {
        Statement::Several(parts) => {
            parts.iter().take(1).all(|part| is_news(part, observers, is_own))
        }
        Statement::Reacted { who, .. } => who.intersection(observers).is_empty(),
        Statement::Crashed(_) | Statement::Recovered(_) | Statement::Saga(_) => !is_own,
        // The votes that were stored stand for those that were cast, and for the ballot that proposed them.
        Statement::Consensus(Fact::Voted(_) | Fact::Proposed { .. })
        | Statement::Voted(_)
        | Statement::Unblocked { .. }
        | Statement::Standstill(_)
        | Statement::OtherFaults(_)
        | Statement::SameUnderRightRules
        | Statement::Compared(_)
        | Statement::Ended => false,
        _ => true,
    }
}
