//! Live counters for messages, message delays and forced writes.

use std::rc::Rc;

use coordinator_core::{
    analysis::{costs::MeasuredCosts, formulas},
    protocol::{Convention, Formula},
};
use yew::prelude::*;

use crate::run::model::{at_cursor::AtCursor, markers::MarkerKind, run::Run};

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

/// Shows the costs so far next to the totals, such as "9 of 4N = 12".
#[component]
pub fn Counters(props: &CountersProps) -> Html {
    let CountersProps { at, convention, only_messages } = props;
    let totals =
        use_memo((at.run.clone(), *convention), |(run, convention)| totals(run, *convention));
    let [messages, delays, writes, hint] = &*totals;
    let now = at.costs(*convention).total;
    let delays_now = (now.delays > 0 || has_decision(&at.run, at.cursor)).then_some(now.delays);
    html! {
        <dl class="live-counters" title={hint}>
            { counter("Messages", "Messages between machines, excluding retries", Some(now.messages), messages) }
            if !only_messages {
                { counter("Message delays", "The longest chain of messages that leads to the outcome. Shown after the first decision.", delays_now, delays) }
                { counter("Forced writes", "Log writes that must reach the disk before the process continues", Some(now.forced_writes), writes) }
            }
        </dl>
    }
}

fn counter(name: &'static str, title: &'static str, now: Option<u32>, total: &AttrValue) -> Html {
    let now = now.map_or_else(|| "–".into(), |now| now.to_string());
    html! { <div><dt {title}>{ name }</dt><dd><b>{ now }</b>{ total }</dd></div> }
}

fn has_decision(run: &Run, cursor: u32) -> bool {
    run.markers.iter().any(|it| it.step < cursor && matches!(it.kind, MarkerKind::Decided(..)))
}

/// Returns the text after each of the three counters, and their tooltip.
fn totals(run: &Run, chosen: Convention) -> [AttrValue; 4] {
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
    [
        total(messages, expected.messages.as_ref()),
        if decides { total(delays, expected.delays.as_ref()) } else { " no decision".into() },
        total(writes, expected.forced_writes.as_ref()),
        hint,
    ]
    .map(AttrValue::from)
}

/// Describes a counter's final value. The formula is shown only if the run matches it.
fn total(measured: u32, formula: Option<&Formula>) -> String {
    match formula {
        Some(formula)
            if formula.value == measured && formula.expression != measured.to_string() =>
        {
            format!(" of {} = {measured}", formula.expression)
        }
        _ => format!(" of {measured}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paxos_commit_shows_its_formula_under_the_default_convention() {
        let entry = coordinator_core::scenario::entry("paxos-commit-happy").unwrap();
        let [messages, ..] = totals(&Run::of(&entry.scenario()), Convention::RStar);
        assert!(messages.ends_with(" = 12"), "{messages}");
    }

    #[test]
    fn a_formula_is_shown_only_if_the_run_matches_it() {
        let formula = Formula::new("4N", "4·3".into(), 12);
        assert_eq!(total(12, Some(&formula)), " of 4N = 12");
        assert_eq!(total(4, Some(&Formula::constant(4))), " of 4");
        assert_eq!(total(9, Some(&formula)), " of 9");
        assert_eq!(total(6, None), " of 6");
    }
}
