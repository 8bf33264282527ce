//! The numbers of the counters: the costs so far, and those of a whole run with their formulas.

use coordinator_core::{
    analysis::{costs::MeasuredCosts, formulas},
    event::Event,
    num::bounded,
    protocol::{Convention, Formula},
    trace::{MessageView, Trace},
};

use crate::run::model::{at_cursor::AtCursor, markers::MarkerKind};

/// A value at the end of a run.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Total {
    pub(super) value: u32,
    /// The protocol's formula, if the run matches it and it is not a constant.
    pub(super) formula: Option<&'static str>,
}

impl Total {
    fn new(value: u32, formula: Option<&Formula>) -> Self {
        let is_shown =
            |formula: &&Formula| formula.value == value && formula.expression != value.to_string();
        Self { value, formula: formula.filter(is_shown).map(|formula| formula.expression) }
    }
}

/// The costs of a whole run.
pub(super) struct Totals {
    pub(super) messages: Total,
    pub(super) retries: u32,
    pub(super) hops: Total,
    pub(super) writes: Total,
}

impl Totals {
    pub(super) fn of(trace: &Trace, chosen: Convention) -> Self {
        let measure = |convention| {
            let total = MeasuredCosts::of(trace, trace.len(), convention).total;
            [total.messages, total.delays, total.forced_writes]
        };
        let measured @ [messages, hops, writes] = measure(chosen);

        // Some formulas exist for one convention only. They still apply if both count this run the same way.
        let applies = |convention: &Convention| {
            formulas::expected(trace, *convention).messages.is_some()
                && measure(*convention) == measured
        };
        let convention =
            [chosen].into_iter().chain(Convention::ALL).find(applies).unwrap_or(chosen);
        let expected = formulas::expected(trace, convention);

        Self {
            messages: Total::new(messages, expected.messages.as_ref()),
            retries: retries(trace, trace.len()),
            hops: Total::new(hops, expected.delays.as_ref()),
            writes: Total::new(writes, expected.forced_writes.as_ref()),
        }
    }
}

/// The costs up to a cursor.
pub(super) struct SoFar {
    pub(super) messages: u32,
    pub(super) retries: u32,
    /// `None` if the run decides nothing, so that no chain leads to an outcome.
    pub(super) hops: Option<u32>,
    pub(super) writes: u32,
}

impl SoFar {
    pub(super) fn of(at: &AtCursor, convention: Convention, totals: &Totals) -> Self {
        let trace = &at.run.trace;
        let counts = at.costs(convention).total;

        // The measured chain grows only at decisions, so the counter follows the messages until it gets there.
        let hops =
            longest_chain(trace, at.cursor, convention).min(totals.hops.value).max(counts.delays);
        let mut kinds = at.run.markers.iter().map(|marker| &marker.kind);
        let decides =
            totals.hops.value > 0 || kinds.any(|kind| matches!(kind, MarkerKind::Decided(..)));

        Self {
            messages: counts.messages,
            retries: retries(trace, at.cursor),
            hops: decides.then_some(hops),
            writes: counts.forced_writes,
        }
    }
}

fn retries(trace: &Trace, cursor: u32) -> u32 {
    let is_retry = |message: &&MessageView| {
        message.again && !message.local && message.copy == 0 && message.sent_in < cursor
    };
    bounded(trace.messages.iter().filter(is_retry).count())
}

/// Returns the length of the longest causal chain of counted messages, including those in flight.
fn longest_chain(trace: &Trace, cursor: u32, convention: Convention) -> u32 {
    let mut of_process = vec![0; trace.setup.processes.len()];
    let mut of_message = vec![0; trace.messages.len()];

    for event in trace.events_until(cursor) {
        match *event {
            Event::Sent { message, from, phase, .. } => {
                let is_hop =
                    !trace.messages[message.index()].local && convention.counts_messages(phase);
                of_message[message.index()] = of_process[from.index()] + u32::from(is_hop);
            }
            Event::Received { message, process } => {
                let chain = &mut of_process[process.index()];
                *chain = of_message[message.index()].max(*chain);
            }
            _ => {}
        }
    }
    of_message.into_iter().max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_core::scenario::entry;

    use super::*;
    use crate::run::model::run::Run;

    fn library(id: &str) -> Rc<Run> {
        Run::of(&entry(id).expect("it is in the library").scenario()).into()
    }

    /// Returns the values that the counter of hops takes, in order.
    fn hops(id: &str) -> Vec<Option<u32>> {
        let run = library(id);
        let totals = Totals::of(&run.trace, Convention::RStar);
        let at = |cursor| SoFar::of(&AtCursor::new(&run, cursor), Convention::RStar, &totals).hops;

        let mut values: Vec<_> = (0..=run.end()).map(at).collect();
        values.dedup();
        values
    }

    #[test]
    fn hops_count_up_to_their_total_unless_nothing_is_decided() {
        assert_eq!(hops("2pc-commit"), [0, 1, 2, 3, 4].map(Some));
        assert_eq!(hops("2pc-coordinator-crash"), [None]);
    }

    #[test]
    fn a_receipt_is_no_hop() {
        let run = library("saga-events-bus");
        let totals = Totals::of(&run.trace, Convention::RStar);
        for cursor in 0..=run.end() {
            let now = SoFar::of(&AtCursor::new(&run, cursor), Convention::RStar, &totals);
            assert_eq!(now.hops, Some(now.messages), "step {cursor}");
        }
    }

    #[test]
    fn paxos_commit_shows_its_formula_under_the_default_convention() {
        let messages = Totals::of(&library("paxos-commit-happy").trace, Convention::RStar).messages;
        assert_eq!(messages.value, 12);
        assert!(messages.formula.is_some_and(|formula| formula.contains('N')));
    }

    #[test]
    fn a_formula_is_shown_only_if_the_run_matches_it() {
        let formula = Formula::new("4N", "4·3".into(), 12);
        assert_eq!(Total::new(12, Some(&formula)).formula, Some("4N"));
        assert_eq!(Total::new(4, Some(&Formula::constant(4))).formula, None);
        assert_eq!(Total::new(9, Some(&formula)).formula, None);
    }
}
