//! Live counters for messages, message delays and forced writes.

pub(crate) mod paxos_commit;

use std::rc::Rc;

use coordinator_core::{
    analysis::{costs::MeasuredCosts, formulas},
    num::bounded,
    protocol::{Convention, Formula},
    trace::MessageView,
};
use yew::prelude::*;

use crate::run::model::{at_cursor::AtCursor, markers::MarkerKind, run::Run};

/// The total up to which a counter's bar has one segment for each unit.
const MAX_SEGMENTS: u32 = 24;

/// The properties of [`Counters`].
#[derive(Clone, PartialEq, Eq, Properties)]
pub struct CountersProps {
    /// The run at the current step.
    pub at: Rc<AtCursor>,
    /// The counting convention.
    pub convention: Convention,
    /// Whether to omit the delays and the forced writes.
    #[prop_or_default]
    pub only_messages: bool,
}

/// The value of a counter at the end of the run, and its published formula if the run matches it.
struct Total {
    /// `None` if nothing is decided, in which case delays are not defined.
    value: Option<u32>,
    formula: String,
}

/// Shows the costs so far next to the totals, such as "9 of 12".
#[component]
pub fn Counters(props: &CountersProps) -> Html {
    let CountersProps { at, convention, only_messages } = props;
    let totals =
        use_memo((at.run.clone(), *convention), |(run, convention)| totals(run, *convention));
    let ([messages, delays, writes, retries], hint) = &*totals;
    let now = at.costs(*convention).total;
    let delays_now = (now.delays > 0 || has_decision(&at.run, at.cursor)).then_some(now.delays);
    html! {
        <dl class="live-counters" title={hint}>
            { counter("Messages", "Messages between machines, excluding retries", Some(now.messages), messages) }
            if retries.value > Some(0) {
                { counter("Retries", "Messages that are sent again", Some(count_retries(&at.run, at.cursor)), retries) }
            }
            if !only_messages {
                { counter("Message delays", "The longest chain of messages that leads to the outcome. Shown after the first decision.", delays_now, delays) }
                { counter("Forced writes", "Log writes that must reach the disk before the process continues", Some(now.forced_writes), writes) }
            }
        </dl>
    }
}

fn counter(name: &'static str, title: &'static str, now: Option<u32>, total: &Total) -> Html {
    let bar = format!("--now:{};--all:{}", now.unwrap_or(0), total.value.unwrap_or(0).max(1));
    html! {
        <div style={bar} class={(total.value > Some(MAX_SEGMENTS)).then_some("is-smooth")}>
            <dt {title}>{ name }{ " " }<small>{ &total.formula }</small></dt>
            <dd><b>{ now.map_or_else(|| "–".into(), |now| now.to_string()) }</b>{ total.value.filter(|it| now != Some(*it)).map(|it| format!(" of {it}")) }</dd>
        </div>
    }
}

fn count_retries(run: &Run, cursor: u32) -> u32 {
    let is_retry = |it: &&MessageView| it.again && !it.local && it.copy == 0 && it.sent_in < cursor;
    bounded(run.trace.messages.iter().filter(is_retry).count())
}

fn has_decision(run: &Run, cursor: u32) -> bool {
    run.markers.iter().any(|it| it.step < cursor && matches!(it.kind, MarkerKind::Decided(..)))
}

/// Returns the total of each counter, and their tooltip.
fn totals(run: &Run, chosen: Convention) -> ([Total; 4], AttrValue) {
    let measure = |convention| {
        let total = MeasuredCosts::of(&run.trace, run.end(), convention).total;
        [total.messages, total.delays, total.forced_writes]
    };
    let measured @ [messages, delays, writes] = measure(chosen);
    // Some formulas are published for one convention only. They still apply if both count this run the same way.
    let applies = |it: &Convention| {
        formulas::expected(&run.trace, *it).messages.is_some() && measure(*it) == measured
    };
    let convention = [chosen].into_iter().chain(Convention::ALL).find(applies).unwrap_or(chosen);
    let expected = formulas::expected(&run.trace, convention);
    let hint = format!(
        "N = {}. Counting convention: {}. {}",
        run.scenario().votes.len(),
        convention.citation(),
        expected.remark.unwrap_or_default()
    );
    let decides = delays > 0 || has_decision(run, run.end());
    let totals = [
        Total::new(messages, expected.messages.as_ref()),
        Total { value: decides.then_some(delays), ..Total::new(delays, expected.delays.as_ref()) },
        Total::new(writes, expected.forced_writes.as_ref()),
        Total::new(count_retries(run, run.end()), None),
    ];
    (totals, hint.into())
}

impl Total {
    fn new(measured: u32, formula: Option<&Formula>) -> Self {
        let formula =
            formula.filter(|it| it.value == measured && it.expression != measured.to_string());
        Self {
            value: Some(measured),
            formula: formula.map(|it| it.expression.to_string()).unwrap_or_default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paxos_commit_shows_its_formula_under_the_default_convention() {
        let entry = coordinator_core::scenario::entry("paxos-commit-happy").unwrap();
        let ([messages, ..], _) = totals(&Run::of(&entry.scenario()), Convention::RStar);
        assert!(messages.value == Some(12) && messages.formula.contains('N'));
    }

    #[test]
    fn a_formula_is_shown_only_if_the_run_matches_it() {
        let formula = Formula::new("4N", "4·3".into(), 12);
        assert_eq!(Total::new(12, Some(&formula)).formula, "4N");
        assert_eq!(Total::new(4, Some(&Formula::constant(4))).formula, "");
        assert_eq!(Total::new(9, Some(&formula)).formula, "");
    }
}
