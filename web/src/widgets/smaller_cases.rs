//! The smaller cases that an unfinished or inconclusive check has answered. Shared by Check and the
//! Lab.

use coordinator_explain::report::{CaseReport, SearchResult};
use yew::prelude::*;

use super::verdict_table::{Counterexamples, run_link};

/// Shipped with the view rather than in the page's style sheet, to keep it out of the first load.
const STYLE: &str = include_str!("smaller_cases.css");

/// Renders the cases, if there are any. A pass has no tick and no colour, because it does not
/// answer the user's query.
pub(crate) fn smaller_cases(
    cases: &[CaseReport],
    is_running: bool,
    runs: &Counterexamples,
) -> Html {
    if cases.is_empty() {
        return html! {};
    }
    let (heading, remark) = if is_running {
        (
            "Results so far (smaller cases only)",
            "Now checking the next size up. The size that you asked for has no result yet.",
        )
    } else {
        (
            "Results for smaller cases only",
            "Each result applies only to the size shown, not to the case that you asked about.",
        )
    };
    html! {
        <div class="answered-cases" role="group" aria-label="Smaller cases">
            <style>{ STYLE }</style>
            <p><strong>{ heading }</strong></p>
            <ul>{ for cases.iter().map(|report| case(report, runs)) }</ul>
            <p class="about">{ remark }</p>
        </div>
    }
}

fn case(
    CaseReport { size, result, sentence, why, link }: &CaseReport,
    runs: &Counterexamples,
) -> Html {
    html! {
        <li class={(*result == SearchResult::Found).then_some("has-run")}>
            <b>{ size }{ "." }</b>{ " " }{ sentence }
            if let Some(why) = why {
                { " " }{ why }
            }
            if let Some(link) = link {
                { " " }{ run_link(format!("Play the run with {size}"), link, runs) }
            }
        </li>
    }
}

/// Describes the largest case for a live region, or returns `None` if there is none.
pub(crate) fn largest_case(cases: &[CaseReport]) -> Option<String> {
    let CaseReport { size, sentence, .. } = cases.last()?;
    Some(format!("Result for a smaller case only ({size}): {sentence}"))
}
