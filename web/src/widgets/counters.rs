//! Live counters for messages, hops and forced writes.

pub(crate) mod about;
pub(crate) mod definition;
pub(crate) mod tally;

use std::rc::Rc;

use coordinator_core::{
    analysis::costs::{Split, closing_hops, closing_messages, closing_writes},
    protocol::Convention,
};
use yew::prelude::*;

use super::lazy::{Lazy, lazy};
use crate::run::{
    model::{at_cursor::AtCursor, initiator, labels},
    store::Acts,
};
use definition::{Defined, HOPS, Measure, definition};
use tally::{SoFar, Total, Totals};

/// The properties of [`Counters`].
#[derive(Clone, PartialEq, Eq, Properties)]
pub struct CountersProps {
    /// The run at the current step.
    pub at: Rc<AtCursor>,
    /// The counting convention.
    pub convention: Convention,
    /// Whether to omit the hops and the forced writes.
    #[prop_or_default]
    pub only_messages: bool,
    /// Whether to show the final acknowledgements and the participants' records of the outcome
    /// apart.
    #[prop_or_default]
    pub is_split: bool,
}

/// Shows the costs so far, with their formulas.
#[component]
pub fn Counters(props: &CountersProps) -> Html {
    let CountersProps { at, convention, only_messages, is_split } = props;
    let totals = use_memo((at.run.clone(), *convention), |(run, convention)| {
        Totals::of(&run.trace, *convention)
    });
    let now = SoFar::of(at, *convention);

    let shown = |count: Split| if *is_split { count.leading } else { count.sum() };
    let counter = |measure, label, now: Split, total: &Total| {
        let formula = if *is_split { total.leading_formula } else { total.formula };
        let closing = closing_part(measure, now);
        html! {
            <div>
                <dt>{ definition(measure, label) }{ " " }<small>{ formula }</small></dt>
                <dd><b>{ shown(now) }</b></dd>
                if *is_split {
                    <dd class="addend">{ closing.map(|words| format!("+ {words}")) }</dd>
                }
            </div>
        }
    };

    html! {
        <dl class="live-counters">
            { counter(Measure::Messages, "Messages", now.messages, &totals.messages) }
            if now.retries > 0 {
                { counter(Measure::Retries, "Retries", Split::whole(now.retries), &Total::plain(now.retries)) }
            }
            if !only_messages {
                { counter(Measure::Hops, HOPS, now.hops, &totals.hops) }
                { counter(Measure::Writes, "Forced writes", now.writes, &totals.writes) }
            }
        </dl>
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

/// Shows the costs so far above those of the same run without faults.
#[component]
pub(crate) fn StageCounters(
    StageCountersProps { at, convention, acts }: &StageCountersProps,
) -> Html {
    let now = SoFar::of(at, *convention);
    let fault_free = use_memo((at.run.clone(), *convention), |(run, convention)| {
        if run.scenario().is_undisturbed() {
            return Some(Totals::of(&run.trace, *convention));
        }
        Some(Totals::of(&((*acts)?.without_faults)(run.scenario())?, *convention))
    });
    let fault_free = (*fault_free).as_ref();
    let retries = labels::count(now.retries as usize, "retry", "retries");
    let has_retries = now.retries > 0;

    let addend = |words: &str| html! { <span class="addend">{ " + " }{ words }</span> };

    let counter = |measure,
                   [one, many]: [&'static str; 2],
                   now: Split,
                   total: fn(&Totals) -> &Total| {
        let usual = fault_free.map(total);
        html! {
            <li>
                <b>{ now.leading }</b>{ " " }
                { if now.leading == 1 { one } else { many } }
                if let Some(words) = closing_part(measure, now) {
                    { addend(&words) }
                }
                if measure == Measure::Messages && has_retries {
                    { addend(&retries) }
                }
                <small>
                    { usual.map(|usual| format!("Without faults: {}", usual.equation())) }
                    if let (Measure::Hops, Some(name)) = (measure, initiator::database(&at.run)) {
                        { format!(" ({name} starts)") }
                    }
                </small>
            </li>
        }
    };

    html! {
        <>
            <ul class="stage-counters" aria-label="Counters">
                { counter(Measure::Messages, ["message", "messages"], now.messages, |all| &all.messages) }
                { counter(Measure::Hops, ["hop in a row", "hops in a row"], now.hops, |all| &all.hops) }
                { counter(Measure::Writes, ["forced write", "forced writes"], now.writes, |all| &all.writes) }
            </ul>
            <Defined label="About costs">{ lazy(Lazy::Definitions(at.run.clone(), *convention)) }</Defined>
        </>
    }
}

/// Shows the number of messages so far, for a window whose counters are out of view. Screen readers
/// read the counters.
#[component]
pub(crate) fn MessageCount(CountersProps { at, convention, .. }: &CountersProps) -> Html {
    let count @ Split { leading, closing, .. } = SoFar::of(at, *convention).messages;

    html! {
        <p class="message-count" aria-hidden="true">
            <b>{ leading } if closing > 0 { <small>{ format!(" + {closing}") }</small> }</b>
            { if count.sum() == 1 { " message" } else { " messages" } }
        </p>
    }
}

/// Returns the label of a counter's closing part, once there is one.
pub(crate) fn closing_part(measure: Measure, count: Split) -> Option<String> {
    let closing = Some(count.closing).filter(|closing| *closing > 0)?;
    match measure {
        Measure::Messages => Some(closing_messages(closing)),
        Measure::Hops => Some(closing_hops(closing)),
        Measure::Writes => Some(closing_writes(closing)),
        Measure::FinalAcks | Measure::Retries | Measure::OutcomeRecords => None,
    }
}
