//! The result of one cell, in words.

use coordinator_engine::{explore::LevelCell, scenario::Link};
use coordinator_explain::report::SearchResult;
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use super::results::Progress;
use crate::{routes, run::model::labels};

/// Returns the CSS class and the label of a cell. Only a search that covered every order, and has
/// no caveat, counts as prevention.
pub(super) fn look(progress: &Progress) -> (&'static str, &'static str) {
    match progress {
        Progress::Idle | Progress::Running(_) => ("is-neutral", "Checking…"),
        Progress::Done(checked) if checked.report.result == SearchResult::Found => {
            ("is-unsafe", "Occurs")
        }
        Progress::Done(checked) if checked.rules_out_goal() => ("is-safe", "Prevented"),
        Progress::Done(_) | Progress::Failed(_) => ("is-neutral", "Not decided"),
    }
}

/// Returns the reply to "Does this level prevent it?", and a sentence with its evidence or bounds.
fn reply(cell: LevelCell, progress: &Progress) -> (&'static str, String) {
    let shards = labels::count(cell.shards.into(), "shard", "shards");
    match progress {
        Progress::Idle | Progress::Running(_) => ("", "The checker is trying every order…".into()),
        Progress::Failed(why) => ("Not decided.", format!("The search could not run: {why}.")),
        Progress::Done(checked) => match checked.report.result {
            SearchResult::Found => (
                "No.",
                format!(
                    "The checker found an order in which it occurs, with {shards} and no fault."
                ),
            ),
            SearchResult::None if checked.rules_out_goal() => (
                "Yes.",
                format!(
                    "It occurs in no order of the example’s two transactions, with {shards} and no fault."
                ),
            ),
            SearchResult::None | SearchResult::Limit | SearchResult::Stopped => {
                ("Not decided.", checked.report.sentence.clone())
            }
        },
    }
}

/// Renders the question, its answer, the meaning of its terms, and the link to its run.
pub(super) fn explanation(cell: LevelCell, progress: &Progress) -> Html {
    let LevelCell { level, anomaly, .. } = cell;
    let checked = progress.output();
    let report = checked.map(|checked| &checked.report);
    let witness = report.and_then(|it| Link::parse_without_program(it.link.as_ref()?).ok());
    let (run, action) = match (witness, checked.is_some_and(Checked::rules_out_goal)) {
        (Some(witness), _) => (cell.shown(witness.scenario), "Watch it happen"),
        (None, true) => (cell.example(), "Watch it being prevented"),
        (None, false) => (cell.example(), "Watch the example"),
    };

    let (reply, evidence) = reply(cell, progress);
    let question = format!(
        "Is {} prevented at the level “{}”?",
        anomaly.phrase(),
        level.name_with(cell.shards).to_lowercase()
    );
    html! {
        <div class={classes!("cell-answer", look(progress).0)}>
            <h3>{ format!("{question} {reply}") }</h3>
            <div>
                <p>{ evidence }</p>
                <p><b>{ labels::capitalized(anomaly.name()) }{ ". " }</b>{ anomaly.about() }</p>
                <p><b>{ level.name_with(cell.shards) }{ ". " }</b>{ level.about() }</p>
            </div>
            <div class="cell-actions">
                <a class="go is-main" href={routes::watch(&Link::new(run.clone()))}>{ action }</a>
            </div>
            <details>
                <summary>{ "What was searched" }</summary>
                <p><code>{ run.script_text() }</code></p>
                <p>
                    { "The search ignores the script’s order, injects no fault, and assumes that no timer fires early. " }
                    { report.map(|it| format!("It explored {} states. ", labels::grouped(it.states))) }
                    <a href={routes::compare::isolation_check(cell)}>{ "Repeat this search with faults" }</a>
                </p>
            </details>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::explore::SearchSettings;
    use coordinator_explain::job::JobBuilder;
    use coordinator_worker::messages::Figures;

    use super::*;
    use crate::run::challenge::tests::stopped_before_skipped_writes;

    #[test]
    fn a_search_without_a_conclusion_prevents_nothing() {
        let cell = LevelCell::all()[0];
        let job = JobBuilder::from(SearchSettings::of_anomaly(cell.anomaly).of(cell.example()))
            .start()
            .expect("it is valid");
        let stopped = Progress::Done(Checked::new(job.report(), None, Figures::default()));
        let with_caveat = Progress::Done(stopped_before_skipped_writes());
        for progress in [stopped, with_caveat, Progress::Failed("the worker did not start".into())]
        {
            assert_eq!(
                (look(&progress).1, reply(cell, &progress).0),
                ("Not decided", "Not decided.")
            );
        }
    }
}
