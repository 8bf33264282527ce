//! Live counters for messages, message delays and forced writes.

use std::rc::Rc;

use coordinator_core::{
    analysis::{costs::MeasuredCosts, formulas},
    protocol::{Convention, Formula},
};
use yew::prelude::*;

use crate::run::model::at_cursor::AtCursor;

/// The properties of [`Counters`].
#[derive(Clone, PartialEq, Eq, Properties)]
pub struct CountersProps {
    /// The run at the current step.
    pub at: Rc<AtCursor>,
    /// The counting convention.
    pub convention: Convention,
}

/// Shows the costs so far next to the totals, such as "9 of 4N = 12".
#[component]
pub fn Counters(props: &CountersProps) -> Html {
    let CountersProps { at, convention } = props;
    let totals = use_memo((at.run.clone(), *convention), |(run, convention)| {
        let measured = MeasuredCosts::of(&run.trace, run.end(), *convention).total;
        let expected = formulas::expected(&run.trace, *convention);
        let hint = format!(
            "N = {} participants. Counting convention: {}. {}",
            run.scenario().votes.len(),
            convention.citation(),
            expected.remark.unwrap_or_default()
        );
        [
            total(measured.messages, expected.messages.as_ref()),
            total(measured.delays, expected.delays.as_ref()),
            total(measured.forced_writes, expected.forced_writes.as_ref()),
            hint,
        ]
        .map(AttrValue::from)
    });
    let [messages, delays, writes, hint] = &*totals;
    let now = at.costs(*convention).total;
    html! {
        <dl class="live-counters" title={hint}>
            { counter("Messages", "Messages between machines, excluding retries", now.messages, messages) }
            { counter("Message delays", "The longest chain of messages that led to a decision or its acknowledgement", now.delays, delays) }
            { counter("Forced writes", "Log writes that must reach the disk before the process continues", now.forced_writes, writes) }
        </dl>
    }
}

fn counter(name: &'static str, title: &'static str, now: u32, total: &AttrValue) -> Html {
    html! { <div><dt {title}>{ name }</dt><dd><b>{ now }</b>{ total }</dd></div> }
}

/// Describes a counter's final value. The formula is shown only if the run matches it.
fn total(measured: u32, formula: Option<&Formula>) -> String {
    match formula.filter(|formula| formula.value == measured) {
        Some(formula) if formula.expression == measured.to_string() => format!(" of {measured}"),
        Some(formula) => format!(" of {} = {measured}", formula.expression),
        None => format!(" of {measured} in this run"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_formula_is_shown_only_if_the_run_matches_it() {
        let formula = Formula::new("4N", "4·3".into(), 12);
        assert_eq!(total(12, Some(&formula)), " of 4N = 12");
        assert_eq!(total(4, Some(&Formula::constant(4))), " of 4");
        assert_eq!(total(9, Some(&formula)), " of 9 in this run");
        assert_eq!(total(6, None), " of 6 in this run");
    }
}
