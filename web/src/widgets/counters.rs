//! Live counters for messages, hops and forced writes.

pub(crate) mod about;
pub(crate) mod definition;
pub(crate) mod tally;

use std::rc::Rc;

use coordinator_engine::{
    analysis::costs::{ClosingWords, Split, closing_writes},
    event::Event,
    scenario::{Scenario, View},
    trace::{MessageView, Trace},
};
use coordinator_protocols::protocol::{Convention, Phase, WorkOutcome};
use yew::prelude::*;

use super::lazy::{Lazy, lazy};
use crate::run::{
    model::{at_cursor::AtCursor, initiator, labels, run::Run, system::Family},
    store::{Acts, without_faults},
};
use about::AboutCosts;
use definition::{Defined, Measure};
use tally::{SoFar, Total, Totals};

/// A function that simulates a run without its faults.
type Simulate = fn(&Scenario) -> Option<Trace>;

/// The properties of [`Counters`].
#[derive(Clone, PartialEq, Eq, Properties)]
pub(crate) struct CountersProps {
    /// The run at the current step.
    pub(crate) at: Rc<AtCursor>,
    /// The counting convention.
    pub(crate) convention: Convention,
    /// Whether to omit the hops and the forced writes.
    #[prop_or_default]
    pub(crate) only_messages: bool,
}

/// Shows the counters of a player other than Play's, with their explanation.
#[component]
pub(crate) fn Counters(CountersProps { at, convention, only_messages }: &CountersProps) -> Html {
    let usual = use_baseline(&at.run, *convention, without_faults);

    html! {
        <div class="live-counters">
            { list(at, *convention, (*usual).as_ref(), *only_messages) }
            <Defined label="About costs"><AboutCosts at={at.clone()} convention={*convention} only_messages={*only_messages} /></Defined>
        </div>
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct StageCountersProps {
    pub(crate) at: Rc<AtCursor>,
    pub(crate) convention: Convention,
    /// The functions that simulate the run without its faults. The first run has none, and needs
    /// none.
    pub(crate) acts: Option<&'static Acts>,
}

/// Shows Play's counters. Unlike [`Counters`], it keeps the simulator and the explanation out of the
/// first load.
#[component]
pub(crate) fn StageCounters(
    StageCountersProps { at, convention, acts }: &StageCountersProps,
) -> Html {
    let simulate = acts.map_or::<Simulate, _>(|_| None, |acts| acts.without_faults);
    let usual = use_baseline(&at.run, *convention, simulate);

    html! {
        <>
            { list(at, *convention, (*usual).as_ref(), false) }
            <Defined label="About costs">{ lazy(Lazy::Definitions(at.clone(), *convention)) }</Defined>
        </>
    }
}

#[hook]
fn use_baseline(run: &Rc<Run>, convention: Convention, simulate: Simulate) -> Rc<Option<Totals>> {
    use_memo((run.clone(), convention), |(run, convention)| baseline(run, *convention, simulate))
}

/// Returns the costs of a run without its faults, unless its recording lacks that run. If that run
/// times out, its costs are not normal, and there are none.
fn baseline(run: &Run, convention: Convention, simulate: Simulate) -> Option<Totals> {
    let totals = |trace: &Trace| {
        let times_out = trace.events.iter().any(|event| matches!(event, Event::TimedOut { .. }));
        (!times_out).then(|| Totals::of(trace, convention))
    };

    if run.scenario().is_undisturbed() {
        return totals(&run.trace);
    }
    totals(&simulate(run.scenario())?)
}

/// Renders each cost so far above its baseline.
fn list(
    at: &AtCursor,
    convention: Convention,
    usual: Option<&Totals>,
    only_messages: bool,
) -> Html {
    let now = SoFar::of(at, convention);
    let condition = baseline_condition(at.run.scenario());
    let words = usual.map(|usual| &usual.words);

    let counter = |measure, [one, many]: [&'static str; 2], count: Split, usual: Option<&Total>| {
        html! {
            <li>
                <b>{ count.sum() }</b>{ " " }
                { if count.sum() == 1 { one } else { many } }
                if measure == Measure::Messages {
                    <i class="message-dots" />
                    if now.retries > 0 {
                        <span class="addend">{ " + " }{ labels::count(now.retries as usize, "retry", "retries") }</span>
                    }
                    if is_unusual(convention) {
                        <span class="convention">{ format!(" ({})", convention.citation()) }</span>
                    }
                }
                <small>
                    <span class="baseline">{ usual.map(|usual| format!("Normally {}{condition}", usual.with_formula())) }</span>
                    if let (Measure::Hops, Some(name)) = (measure, initiator::database(&at.run)) {
                        { format!(" ({name} starts)") }
                    }
                    <span class="closing-cost">
                        { usual.zip(words).and_then(|(usual, words)| comparable(&at.run, words, measure, usual.closing)) }
                    </span>
                    if measure == Measure::Messages && let Some(words) = left_out(&at.run.trace, convention) {
                        <span class="left-out">
                            if usual.is_some() { <span class="baseline">{ "; " }</span>{ "excludes " } } else { { "Excludes " } }
                            { words }
                        </span>
                    }
                </small>
            </li>
        }
    };

    html! {
        <ul class="stage-counters" aria-label="Counters">
            { counter(Measure::Messages, ["message", "messages"], now.messages, usual.map(|all| &all.messages)) }
            if !only_messages {
                { counter(Measure::Hops, ["hop in a row", "hops in a row"], now.hops, usual.map(|all| &all.hops)) }
                { counter(Measure::Writes, ["forced write", "forced writes"], now.writes, usual.map(|all| &all.writes)) }
            }
        </ul>
    }
}

/// Returns whether a convention differs from the default, and so must be named beside its counts.
fn is_unusual(convention: Convention) -> bool {
    convention != View::default().convention
}

/// Names the messages of a run that are drawn but not counted.
fn left_out(trace: &Trace, convention: Convention) -> Option<String> {
    let kind = |message: &MessageView| match message.phase {
        _ if message.local => Some("local ones"),
        phase if convention.counts_messages(phase) => None,
        Phase::Receipt => Some("receipts"),
        _ => Some("final ACKs"),
    };

    let mut kinds = Vec::new();
    for kind in trace.messages.iter().filter_map(kind) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    (!kinds.is_empty()).then(|| kinds.join(" and "))
}

/// Returns the words that follow the costs without faults. The page lists a refusal among the
/// faults, but those costs include it.
fn baseline_condition(scenario: &Scenario) -> &'static str {
    let has_votes = !scenario.info().family.info().has_steps;
    let mut dissent = scenario.votes.iter().filter(|vote| **vote != WorkOutcome::Done);

    match (dissent.next(), dissent.next()) {
        (None, _) => "",
        (Some(WorkOutcome::Refused), None) if has_votes => " with a NO",
        _ if has_votes => " with these votes",
        _ if scenario.votes.contains(&WorkOutcome::Refused) => " with a refusal",
        _ if scenario.votes.contains(&WorkOutcome::Failed) => " with a failure",
        _ => "",
    }
}

/// Says what a cost without faults includes after the outcome. The model of Paxos Commit has no such
/// part, so without these words it would look cheaper than 2PC.
fn comparable(run: &Run, words: &ClosingWords, measure: Measure, closing: u32) -> Option<String> {
    let is_paxos = Family::of(run.scenario()) == Some(Family::PaxosCommit);
    Some(match measure {
        Measure::Writes if is_paxos => "; unlike 2PC, none after the decision".into(),
        _ if is_paxos => "; unlike 2PC, no ACKs".into(),
        _ if closing == 0 => return None,
        Measure::Messages => format!(", including {}", words.messages(closing)),
        Measure::Hops => format!(", including {}", words.hops(closing)),
        _ => format!(", including {closing} after the decision"),
    })
}

/// Shows the number of messages so far, for a window whose counters are out of view. Screen readers
/// read the counters.
#[component]
pub(crate) fn MessageCount(CountersProps { at, convention, .. }: &CountersProps) -> Html {
    let count = at.costs(*convention).total.messages;

    html! {
        <p class="message-count" aria-hidden="true">
            <b>{ count }if is_unusual(*convention) { <small>{ " " }{ convention.name() }</small> }</b>
            { if count == 1 { " message" } else { " messages" } }
        </p>
    }
}

/// Returns the label of a counter's closing part, once there is one.
pub(crate) fn closing_part(words: &ClosingWords, measure: Measure, count: Split) -> Option<String> {
    if count.closing == 0 {
        return None;
    }
    match measure {
        Measure::Messages => Some(words.messages(count.closing)),
        Measure::Hops => Some(words.hops(count.closing)),
        Measure::Writes => Some(closing_writes(count.closing)),
        Measure::FinalAcks | Measure::Retries | Measure::OutcomeRecords => None,
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Link;

    use super::*;

    fn written(lines: &str) -> Scenario {
        Scenario::from_text(&lines.replace("; ", "\n")).expect("the run is valid")
    }

    #[test]
    fn a_run_that_times_out_without_faults_is_no_baseline() {
        let messages = |scenario: &Scenario| {
            let totals = baseline(&Run::of(scenario), Convention::RStar, without_faults)?;
            Some(totals.messages.with_formula())
        };

        // Two databases, with a latency of 30.
        let link = Link::parse("1RvH6kAYBAgQAHgUKBgALMw6BiO6dAQ").expect("it is a link");
        assert_eq!(messages(&link.scenario), None);
        assert_eq!(messages(&written("protocol: 2pc; latency: 30; at tick 5: crash p1")), None);

        let crash = written("protocol: 2pc; at tick 5: crash p1");
        assert_eq!(messages(&crash).as_deref(), Some("12 (4N)"));
    }

    #[test]
    fn a_baseline_names_the_votes_that_it_includes() {
        for (lines, expected) in [
            ("protocol: 2pc", ""),
            ("protocol: 2pc; votes: yes, no, yes", " with a NO"),
            ("protocol: 2pc; votes: no, no, yes", " with these votes"),
            ("protocol: saga-orchestrated; votes: yes, no, yes", " with a refusal"),
        ] {
            assert_eq!(baseline_condition(&written(lines)), expected);
        }
    }

    #[test]
    fn the_counter_names_what_it_leaves_out() {
        for (protocol, convention, expected) in [
            ("2pc", Convention::RStar, None),
            ("2pc", Convention::GrayLamport, Some("final ACKs")),
            ("paxos-commit", Convention::RStar, Some("local ones")),
            ("saga-choreographed", Convention::RStar, Some("receipts")),
        ] {
            let run = Run::of(&written(&format!("protocol: {protocol}")));
            assert_eq!(left_out(&run.trace, convention).as_deref(), expected, "{protocol}");
        }
    }
}
