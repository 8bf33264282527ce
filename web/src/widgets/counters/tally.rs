//! The numbers of the counters: the costs so far, and those of a whole run with their formulas.

use coordinator_core::{
    analysis::{costs::MeasuredCosts, formulas},
    event::Event,
    num::bounded,
    protocol::{Convention, Formula},
    trace::{MessageView, Trace},
};

use crate::run::model::{
    at_cursor::AtCursor,
    cost_split::{Split, SplitCosts},
    markers::MarkerKind,
};

/// The formulas that have a closing part of N, each with what remains without it.
const MINUS_N: [(&str, &str); 4] = [("4N", "3N"), ("6N", "5N"), ("2N+1", "N+1"), ("3N+1", "2N+1")];

/// The variables of formulas whose values appear nowhere near the counters.
const UNSEEN_VARIABLES: [char; 2] = ['k', 'r'];

/// A value at the end of a run.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Total {
    pub(super) value: Split,
    /// The protocol's formula, if the run matches it and the page shows all of its variables.
    pub(super) formula: Option<&'static str>,
    /// The formula of the leading part, if the closing part is 0 or N.
    pub(super) leading_formula: Option<&'static str>,
}

impl Total {
    /// Creates a total that has neither a closing part nor a formula.
    pub(super) const fn plain(value: u32) -> Self {
        Self { value: Split::whole(value), formula: None, leading_formula: None }
    }

    fn new(value: Split, formula: Option<&Formula>, participants: u8) -> Self {
        let sum = value.sum();
        let is_shown =
            |formula: &&Formula| formula.value == sum && formula.expression != sum.to_string();
        let formula = formula.filter(is_shown).map(|formula| formula.expression);
        let formula = formula.filter(|expression| !expression.contains(UNSEEN_VARIABLES));

        let leading_formula = match value.closing {
            0 => formula,
            closing if closing == u32::from(participants) => {
                MINUS_N.iter().find(|(whole, _)| Some(*whole) == formula).map(|(_, rest)| *rest)
            }
            _ => None,
        };
        Self { value, formula, leading_formula }
    }

    /// Formats the total with its formula and its parts, as in `3N + N = 12`.
    pub(super) fn equation(&self) -> String {
        let Split { leading, closing } = self.value;
        let sum = self.value.sum();

        match (closing, self.formula, self.leading_formula) {
            (0, None, _) => sum.to_string(),
            // The formulas of sagas call the number of steps `n`, which is the N above the picture.
            (0, Some(whole), _) => format!("{} = {sum}", whole.replace('n', "N")),
            (_, _, Some(rest)) if rest.contains('+') => format!("({rest}) + N = {sum}"),
            (_, _, Some(rest)) => format!("{rest} + N = {sum}"),
            (_, Some(whole), None) => format!("{whole} = {leading} + {closing}"),
            (_, None, None) => format!("{leading} + {closing} = {sum}"),
        }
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
        let measured @ [_, hops, _] = measure(chosen);
        let SplitCosts { messages, writes } = SplitCosts::of_run(trace, chosen);

        // Some formulas exist for one convention only. They still apply if both count this run the
        // same way.
        let applies = |convention: &Convention| {
            formulas::expected(trace, *convention).messages.is_some()
                && measure(*convention) == measured
        };
        let convention =
            [chosen].into_iter().chain(Convention::ALL).find(applies).unwrap_or(chosen);
        let expected = formulas::expected(trace, convention);

        let participants = trace.setup.participants;
        Self {
            messages: Total::new(messages, expected.messages.as_ref(), participants),
            retries: retries(trace, trace.len()),
            hops: Total::new(Split::whole(hops), expected.delays.as_ref(), participants),
            writes: Total::new(writes, expected.forced_writes.as_ref(), participants),
        }
    }
}

/// The costs up to a cursor.
pub(super) struct SoFar {
    pub(super) messages: Split,
    pub(super) retries: u32,
    /// `None` if the run decides nothing, so that no chain leads to an outcome.
    pub(super) hops: Option<u32>,
    pub(super) writes: Split,
}

impl SoFar {
    pub(super) fn of(at: &AtCursor, convention: Convention, totals: &Totals) -> Self {
        let trace = &at.run.trace;
        let costs = at.costs(convention);
        let SplitCosts { messages, writes } = SplitCosts::at(trace, at.cursor, &costs);

        // The measured chain grows only at decisions, so the counter follows the messages until it
        // gets there.
        let all_hops = totals.hops.value.sum();
        let hops =
            longest_chain(trace, at.cursor, convention).min(all_hops).max(costs.total.delays);
        let mut kinds = at.run.markers.iter().map(|marker| &marker.kind);
        let decides = all_hops > 0 || kinds.any(|kind| matches!(kind, MarkerKind::Decided(..)));

        Self { messages, retries: retries(trace, at.cursor), hops: decides.then_some(hops), writes }
    }
}

/// Returns the number of messages that were sent again before `cursor`.
pub(crate) fn retries(trace: &Trace, cursor: u32) -> u32 {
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
            assert_eq!(now.hops, Some(now.messages.sum()), "step {cursor}");
        }
    }

    #[test]
    fn paxos_commit_shows_its_formula_under_the_default_convention() {
        let messages = Totals::of(&library("paxos-commit-happy").trace, Convention::RStar).messages;
        assert_eq!(messages.value, Split::whole(12));
        assert!(messages.formula.is_some_and(|formula| formula.contains('N')));
    }

    #[test]
    fn a_formula_is_shown_only_if_the_run_matches_it() {
        let formula = Formula::new("4N", "4·3".into(), 12);
        let shown =
            |value, formula: &Formula| Total::new(Split::whole(value), Some(formula), 3).formula;
        assert_eq!(shown(12, &formula), Some("4N"));
        assert_eq!(shown(4, &Formula::constant(4)), None);
        assert_eq!(shown(9, &formula), None);
    }

    #[test]
    fn an_equation_shows_both_parts() {
        let equations = |id, convention| {
            let Totals { messages, writes, .. } = Totals::of(&library(id).trace, convention);
            [messages.equation(), writes.equation()]
        };

        assert_eq!(equations("2pc-commit", Convention::RStar), ["3N + N = 12", "(N+1) + N = 7"]);
        assert_eq!(equations("course-9-3", Convention::RStar), ["5N + N = 18", "(2N+1) + N = 10"]);
        assert_eq!(equations("2pc-commit", Convention::Bernstein), ["3N = 9", "4 + 3 = 7"]);
        assert_eq!(equations("2pc-abort", Convention::RStar), ["8 + 2 = 10", "3 + 3 = 6"]);
        assert_eq!(equations("saga-refused", Convention::RStar)[0], "6");
    }
}
