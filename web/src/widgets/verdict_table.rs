//! The verdict of a check: one row per property, then the bounds. Shared by Check, the Lab and
//! Learn.

use coordinator_engine::explore::{Condition, Goal};
use coordinator_explain::report::{NoteKind, PropertyReport, PropertyResult, SearchResult};
use coordinator_worker::messages::{Checked, Verdict};
use yew::prelude::*;

use super::controls::{
    icon::{Icon, icon},
    term::{of_property, term},
};
use crate::run::model::labels;

/// Shipped with the view rather than in the page's style sheet, to keep it out of the first load.
const STYLE: &str = include_str!("verdict_table.css");

/// The order of the rows. Violations come first because a short panel shows only the first few
/// rows.
const ORDER: [PropertyResult; 3] =
    [PropertyResult::Violated, PropertyResult::NotChecked, PropertyResult::Holds];

/// The CSS class and the icon of a headline that reports no defect.
pub(crate) const PASSED: (&str, Icon) = ("none", Icon::Check);
/// The CSS class and the icon of a headline that is neither a pass nor a failure.
pub(crate) const UNSETTLED: (&str, Icon) = ("limit", Icon::Open);

/// Returns the CSS class and the icon of a result's headline.
pub(crate) fn headline_style(checked: &Checked) -> (&'static str, Icon) {
    let report = &checked.report;
    // A reachable decision is not a defect, and only its author knows what an expression means.
    let is_harmless = matches!(
        report.goal,
        Goal::Decided(_)
            | Goal::Reached(Condition::EverybodyKnows | Condition::State(_))
            | Goal::Expression(_)
    );
    match report.result {
        _ if checked.verdict == Some(Verdict::Fail) => ("found", Icon::Warning),
        SearchResult::None if is_qualified(checked) => UNSETTLED,
        SearchResult::Found if report.is_violation() || !is_harmless => ("found", Icon::Warning),
        SearchResult::None
            if matches!(
                report.goal,
                Goal::Decided(_) | Goal::Reached(Condition::EverybodyKnows)
            ) =>
        {
            UNSETTLED
        }
        // The tick is taken by "Unreachable", the opposite answer.
        SearchResult::Found
            if matches!(report.goal, Goal::Expression(_) | Goal::Reached(Condition::State(_))) =>
        {
            ("limit", Icon::Play)
        }
        SearchResult::Found | SearchResult::None => PASSED,
        SearchResult::Limit | SearchResult::Stopped => UNSETTLED,
    }
}

/// Returns whether a search that found nothing has a caveat or a warning, and so gets no tick.
fn is_qualified(checked: &Checked) -> bool {
    let has_warning = checked.notes.iter().any(|note| {
        matches!(note.kind, NoteKind::Caveat | NoteKind::EarlyTimeout | NoteKind::Warning)
    });
    has_warning || checked.verdict == Some(Verdict::Inconclusive)
}

/// How a screen opens a counterexample. Both fields take the link from the report.
pub(crate) struct Counterexamples {
    /// Returns the run's URL, for copying it or opening it in another tab.
    pub(crate) url: fn(&str) -> String,
    /// Plays the run without leaving the page.
    pub(crate) play: Callback<String>,
}

/// Renders the properties and the bounds, or only the bounds if the goal is not about properties.
pub(crate) fn verdict_table(checked: &Checked, runs: &Counterexamples) -> Html {
    let Checked { properties, bounds, .. } = checked;
    let with_result = |result| properties.iter().filter(move |property| property.result == result);
    let mut order = ORDER;
    // A safety check always skips the liveness properties, which should not push its answer down.
    if checked.report.goal == Goal::Safety {
        order.swap(1, 2);
    }
    let rows: Vec<&PropertyReport> = order.into_iter().flat_map(with_result).collect();
    let groups = rows.chunk_by(|a, b| a.result == b.result && a.why == b.why);

    html! {
        <details class="verdict-table" open=true>
            <summary>{ summary(properties) }</summary>
            <style>{ STYLE }</style>
            if !rows.is_empty() {
                <table aria-label="Properties">
                    <thead class="visually-hidden">
                        <tr><th scope="col">{ "Property" }</th><th scope="col">{ "Result" }</th></tr>
                    </thead>
                    { for groups.map(|rows| group(rows, runs)) }
                </table>
            }
            <div role="group" aria-label="Bounds">
                <dl>
                    for bound in bounds {
                        <div><dt>{ &bound.name }</dt><dd>{ &bound.value }</dd></div>
                    }
                </dl>
            </div>
        </details>
    }
}

/// Renders the list below the headline of a full check. Its style comes with the table.
pub(crate) fn claims<'a>(claims: impl IntoIterator<Item = &'a String>) -> Html {
    let items: Vec<_> = claims.into_iter().map(|claim| html! { <li>{ claim }</li> }).collect();
    html! {
        if !items.is_empty() {
            <ul class="verdict-claims">{ items }</ul>
        }
    }
}

/// Returns the explanation of the run that was found, unless the table already shows it.
pub(crate) fn explanation(checked: &Checked) -> Option<&String> {
    let why = &checked.report.why;
    let is_in_table = checked.properties.iter().any(|property| property.why == *why);
    if is_in_table { None } else { why.as_ref() }
}

fn summary(properties: &[PropertyReport]) -> String {
    let mut counts = Vec::new();
    for result in ORDER {
        let count = properties.iter().filter(|property| property.result == result).count();
        match result {
            _ if count == 0 => {}
            PropertyResult::Holds => counts.push(labels::count(count, "holds", "hold")),
            _ => counts.push(format!("{count} {}", result.name())),
        }
    }

    if counts.is_empty() { "Bounds".into() } else { format!("Properties: {}", counts.join(", ")) }
}

/// Renders properties with the same result and reason. The reason appears once, below them.
fn group(rows: &[&PropertyReport], runs: &Counterexamples) -> Html {
    let Some(first) = rows.first() else { return html! {} };
    let (class, shape) = match first.result {
        PropertyResult::Holds => ("is-held", Icon::Check),
        PropertyResult::Violated => ("is-violated", Icon::Cross),
        PropertyResult::NotChecked => ("is-unchecked", Icon::Open),
    };

    html! {
        <tbody {class}>
            for property in rows {
                <tr>
                    <th scope="row">
                        { labels::capitalized(&property.name) }{ " " }
                        <small>{ term(&of_property(&property.id), property.id.clone()) }</small>
                    </th>
                    <td>
                        <span>{ icon(shape) }{ property.result.name() }</span>
                        if let Some(link) = &property.link {
                            { run_link(format!("Play the run that violates “{}”", property.name), link, runs) }
                        }
                    </td>
                </tr>
            }
            if let Some(why) = &first.why {
                <tr class="reason"><td colspan="2">{ labels::sentence(why) }</td></tr>
            }
        </tbody>
    }
}

/// Renders a link that plays a run. `label` is its accessible name.
pub(crate) fn run_link(label: String, link: &str, runs: &Counterexamples) -> Html {
    let href = (runs.url)(link);
    let (link, play) = (link.to_owned(), runs.play.clone());
    let onclick = Callback::from(move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            play.emit(link.clone());
        }
    });
    html! { <a {href} {onclick} aria-label={label}>{ "Play the run" }</a> }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{explore::SearchSettings, scenario::Scenario};
    use coordinator_explain::job::JobBuilder;
    use coordinator_worker::messages::Figures;

    use super::*;

    #[test]
    fn only_an_unreachable_expression_gets_the_tick() {
        let has_tick = |goal| {
            let scenario = Scenario::from_text("protocol: 2pc\nvotes: yes").unwrap();
            let settings = SearchSettings { goal: Goal::of_text(goal), ..Default::default() };
            let mut job = JobBuilder::new(scenario, settings).start().unwrap();
            while job.report().check.search.result == SearchResult::Stopped {
                job.advance(1_000);
            }
            let report = job.report();
            let verdict = report.verdict(job.query(), false);
            headline_style(&Checked::new(report, verdict, Figures::default())) == PASSED
        };

        assert_eq!(["up(C) and up(p1)", "up(C) and down(C)"].map(has_tick), [false, true]);
    }
}
