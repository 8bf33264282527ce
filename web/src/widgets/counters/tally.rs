//! The numbers of the counters: the costs so far, and those of a whole run with their formulas.

use std::collections::BTreeMap;

use coordinator_engine::{
    analysis::{
        costs::{ClosingWords, MeasuredCosts, Split, SplitCosts},
        formulas,
    },
    event::Event,
    trace::{MessageView, Trace},
};
use coordinator_explain::story::Beat;
use coordinator_protocols::{
    num::bounded,
    protocol::{Convention, Formula, Phase, ProtocolFamily},
};

use crate::run::model::at_cursor::AtCursor;

/// The variables of formulas whose values appear nowhere near the counters.
const UNSEEN_VARIABLES: [char; 2] = ['k', 'r'];

/// A value at the end of a run.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Total {
    value: u32,
    /// The part that follows the outcome of a commit protocol.
    pub(super) closing: u32,
    /// The protocol's formula, if the run matches it and the page shows all of its variables.
    formula: Option<&'static str>,
}

impl Total {
    fn new(value: u32, closing: u32, formula: Option<&Formula>) -> Self {
        let is_shown = |formula: &&Formula| {
            formula.value == value
                // A constant would only repeat the number beside it.
                && formula.expression != value.to_string()
                && !formula.expression.contains(UNSEEN_VARIABLES)
        };
        let formula = formula.filter(is_shown).map(|formula| formula.expression);
        Self { value, closing, formula }
    }

    /// Formats the value and its formula, as in `12 (4N)`.
    pub(super) fn with_formula(&self) -> String {
        let value = self.value;
        // The formulas of sagas call the number of steps `n`, which is the N above the picture.
        match self.formula.map(|formula| formula.replace('n', "N")) {
            Some(formula) if formula.contains('(') => format!("{value} = {formula}"),
            Some(formula) => format!("{value} ({formula})"),
            None => value.to_string(),
        }
    }
}

/// The costs of a whole run.
pub(super) struct Totals {
    pub(super) messages: Total,
    pub(super) hops: Total,
    pub(super) writes: Total,
    pub(super) words: ClosingWords,
}

impl Totals {
    pub(super) fn of(trace: &Trace, chosen: Convention) -> Self {
        let measure = |convention| {
            let total = MeasuredCosts::of(trace, trace.len(), convention).total;
            [total.messages, total.delays, total.forced_writes]
        };
        let measured = measure(chosen);
        let SplitCosts { messages, writes, .. } = SplitCosts::of_run(trace, chosen);
        let hops = hops(trace, trace.len(), chosen);

        // Some formulas exist for one convention only. They still apply if both count this run the
        // same way.
        let applies = |convention: &Convention| {
            formulas::expected(trace, *convention).messages.is_some()
                && measure(*convention) == measured
        };
        let convention =
            [chosen].into_iter().chain(Convention::ALL).find(applies).unwrap_or(chosen);
        let expected = formulas::expected(trace, convention);

        Self {
            messages: Total::new(messages.sum(), messages.closing, expected.messages.as_ref()),
            hops: Total::new(hops.sum(), hops.closing, expected.delays.as_ref()),
            writes: Total::new(writes.sum(), writes.closing, expected.forced_writes.as_ref()),
            words: ClosingWords::of(trace),
        }
    }
}

/// The costs up to a cursor. They do not depend on anything that happens later.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SoFar {
    pub(crate) messages: Split,
    pub(crate) retries: u32,
    pub(crate) hops: Split,
    pub(crate) writes: Split,
}

impl SoFar {
    pub(crate) fn of(at: &AtCursor, convention: Convention) -> Self {
        let (trace, cursor) = (&at.run.trace, at.cursor);
        let SplitCosts { messages, writes, .. } =
            SplitCosts::at(trace, cursor, &at.costs(convention));
        let hops = hops(trace, cursor, convention);
        Self { messages, retries: retries(trace, cursor), hops, writes }
    }
}

/// Returns the number of counted messages that a beat has sent before `cursor`.
pub(crate) fn sent_in(trace: &Trace, beat: &Beat, cursor: u32, convention: Convention) -> u32 {
    let is_counted = |event: &&Event| matches!(event, Event::Sent { phase, again: false, local: false, .. } if convention.counts_messages(*phase));
    let steps = beat.first_step - 1..beat.last_step.min(cursor);
    bounded(steps.flat_map(|step| trace.events_of(step)).filter(is_counted).count())
}

/// Returns the number of messages that were sent again before `cursor`.
pub(crate) fn retries(trace: &Trace, cursor: u32) -> u32 {
    let is_retry = |message: &&MessageView| {
        message.again && !message.local && message.copy == 0 && message.sent_in < cursor
    };
    bounded(trace.messages.iter().filter(is_retry).count())
}

/// Returns the hops in a row before `cursor`.
///
/// The core counts only a chain that has led to a decision, so its figure would stand still while
/// messages travel. Both agree at the end of a run in which nothing goes wrong.
pub(crate) fn hops(trace: &Trace, cursor: u32, convention: Convention) -> Split {
    let mut hops = Split::whole(longest_chain(trace, cursor, convention));
    if trace.scenario.info().family == ProtocolFamily::AtomicCommit {
        // Bernstein et al. leave out the acknowledgements.
        hops.closing = hops.leading - longest_chain(trace, cursor, Convention::Bernstein);
        hops.leading -= hops.closing;
    }
    hops
}

/// Returns the length of the longest causal chain of counted messages, including those in flight.
fn longest_chain(trace: &Trace, cursor: u32, convention: Convention) -> u32 {
    let mut of_process = vec![0; trace.setup.processes.len()];
    let mut of_message = vec![0; trace.messages.len()];

    // A retry counts as its first attempt, or the chain would grow for as long as a run waits.
    let mut first_attempts = BTreeMap::new();

    for event in trace.events_until(cursor) {
        match *event {
            Event::Sent { message, from, to, ref name, phase, again, local, .. } => {
                let is_hop = !local && convention.counts_messages(phase);
                let chain = of_process[from.index()] + u32::from(is_hop);
                let first = *first_attempts.entry((from, to, name)).or_insert(chain);
                of_message[message.index()] = if again { first } else { chain };
            }
            Event::Received { message, process } => {
                let chain = &mut of_process[process.index()];
                *chain = of_message[message.index()].max(*chain);
            }
            _ => {}
        }
    }

    // A saga releases its semantic locks after its outcome, so no chain ends with those messages.
    let is_saga = trace.scenario.info().family == ProtocolFamily::Saga;
    let chains = trace.messages.iter().zip(of_message);
    let awaited = chains.filter(|(message, _)| !is_saga || message.phase != Phase::Decision);
    awaited.map(|(_, chain)| chain).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::{
        registry::ProtocolId,
        scenario::{Draft, entry},
    };
    use coordinator_explain::export::{Diagram, Format};

    use super::*;
    use crate::run::model::{run::Run, samples};

    fn library(id: &str) -> Rc<Run> {
        Run::of(&entry(id).expect("it is in the library").scenario()).into()
    }

    /// Returns the values that the counter of hops takes, in order.
    fn values(id: &str) -> Vec<(u32, u32)> {
        let run = library(id);
        let all = (0..=run.end()).map(|cursor| hops(&run.trace, cursor, Convention::RStar));
        let mut values: Vec<_> = all.map(|hops| (hops.leading, hops.closing)).collect();
        values.dedup();
        values
    }

    #[test]
    fn hops_follow_the_messages_whether_or_not_the_run_decides() {
        assert_eq!(values("2pc-commit"), [(0, 0), (1, 0), (2, 0), (3, 0), (3, 1)]);
        assert_eq!(values("2pc-coordinator-crash"), [(0, 0), (1, 0), (2, 0)]);
    }

    #[test]
    fn a_retry_is_no_further_hop() {
        assert_eq!(values("2pc-cooperative-blocked"), [(0, 0), (1, 0), (2, 0)]);
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_hops_of_a_run_without_faults_are_those_of_the_lessons() {
        for (name, run) in samples::runs() {
            if run.scenario().is_undisturbed() && !run.goes_wrong() {
                for convention in Convention::ALL {
                    let measured = SplitCosts::of_run(&run.trace, convention).hops;
                    assert_eq!(hops(&run.trace, run.end(), convention), measured, "{name}");
                }
            }
        }
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_later_fault_changes_no_counter() {
        let counters =
            |run: &Rc<Run>, cursor| SoFar::of(&AtCursor::new(run, cursor), Convention::RStar);

        for (name, run) in samples::runs() {
            let mut draft = run.scenario().draft();
            draft.interventions.pop();
            let other = Rc::new(Run::of(&draft.build().expect("it is valid")));

            let shares_past = |stop: &u32| {
                *stop <= other.end()
                    && run.trace.events_until(*stop) == other.trace.events_until(*stop)
            };
            for stop in run.timeline.stops().take_while(shares_past) {
                assert_eq!(counters(&run, stop), counters(&other, stop), "{name} at {stop}");
            }
        }
    }

    #[test]
    fn a_receipt_is_no_hop() {
        let run = library("saga-events-bus");
        for cursor in 0..=run.end() {
            let now = SoFar::of(&AtCursor::new(&run, cursor), Convention::RStar);
            assert_eq!(now.hops, now.messages, "step {cursor}");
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
        let shown = |value, formula: &Formula| Total::new(value, 0, Some(formula)).formula;
        assert_eq!(shown(12, &formula), Some("4N"));
        assert_eq!(shown(4, &Formula::constant(4)), None);
        assert_eq!(shown(9, &formula), None);
    }

    #[test]
    fn a_baseline_is_one_number_with_its_formula() {
        let baselines = |id, convention| {
            let Totals { messages, writes, .. } = Totals::of(&library(id).trace, convention);
            [messages.with_formula(), writes.with_formula()]
        };

        assert_eq!(baselines("2pc-commit", Convention::RStar), ["12 (4N)", "7 (2N+1)"]);
        assert_eq!(baselines("course-9-3", Convention::RStar), ["18 (6N)", "10 (3N+1)"]);
        assert_eq!(
            baselines("paxos-commit-replicated-happy", Convention::RStar),
            ["13 (4N+1)", "5 (N+2)"]
        );
        assert_eq!(baselines("2pc-commit", Convention::Bernstein), ["9 (3N)", "7"]);
        assert_eq!(baselines("2pc-abort", Convention::RStar), ["10", "6"]);
        assert_eq!(baselines("saga-refused", Convention::RStar)[0], "6");
        assert_eq!(baselines("saga-completed", Convention::RStar)[1], "7 = N + (N+1)");
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_messages_of_the_beats_add_up_to_the_counter_at_every_stop() {
        for (name, run) in samples::runs() {
            for stop in run.timeline.stops() {
                let at = AtCursor::new(&run, stop);
                for convention in Convention::ALL {
                    let counts =
                        run.beats.iter().map(|beat| sent_in(&run.trace, beat, stop, convention));
                    let counter = SoFar::of(&at, convention).messages.sum();
                    assert_eq!(counts.sum::<u32>(), counter, "{name} at {stop}, {convention:?}");
                }
            }
        }
    }

    /// Returns the number of solid arrows in the live diagram, and in Mermaid and PlantUML.
    fn unmarked_arrows(trace: &Trace) -> [usize; 3] {
        let diagram = Diagram::new(trace, 1_000, 300, 100);
        let svg = diagram.svg(&(0..diagram.width()));
        let classes =
            svg.split("<g class=\"st-arrow ").skip(1).filter_map(|it| it.split('"').next());
        let solid = |format: Format, solid: &str, dotted: &str| {
            let text = format.write(trace);
            text.matches(solid).count() - text.matches(dotted).count()
        };

        [
            classes.filter(|classes| !classes.contains("st-uncounted")).count(),
            solid(Format::Mermaid, "->>", "-->>"),
            solid(Format::PlantUml, "-> ", "--> "),
        ]
    }

    #[test]
    fn the_message_counter_equals_the_arrows_that_are_not_marked_as_uncounted() {
        let mut marked = 0;
        for protocol in ProtocolId::all() {
            let info = protocol.info();
            let (least, greatest) = info.participants;
            for (variant, size) in info.variants.iter().flat_map(|it| [2, 3, 8].map(|n| (it, n))) {
                let draft = Draft::new(protocol, size.clamp(least, greatest));
                let draft = Draft { options: info.options_of(variant), ..draft };
                let Ok(scenario) = draft.build() else {
                    assert_ne!(size, 3, "{} exists with three participants", variant.id);
                    continue;
                };
                let run = Rc::new(Run::of(&scenario));

                let now = SoFar::of(&AtCursor::new(&run, run.end()), Convention::RStar);
                let counter = (now.messages.sum() + now.retries) as usize;
                assert_eq!(unmarked_arrows(&run.trace), [counter; 3], "{}, N = {size}", variant.id);
                marked += run.trace.messages.len() - counter;
            }
        }
        assert!(marked > 0);
    }
}
