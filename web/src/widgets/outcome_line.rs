//! The state of the run at the cursor in one line: decided, in doubt, blocked, violated.

use coordinator_engine::{analysis::verdict::Property, snapshot::ProcessView};
use coordinator_protocols::protocol::{Decision, OutcomeStatus, ProcessId, ProcessSet};
use yew::prelude::*;

use super::controls::{
    icon::{Icon, icon},
    term::{of_property, term},
};
use crate::run::model::{at_cursor::AtCursor, labels, run::Run, words::listed};

/// Further consequences appear only on the cards.
const MAX_CONSEQUENCES: usize = 2;

/// Renders the state of the run as a line of tags.
pub(crate) fn outcome(at: &AtCursor) -> Html {
    let AtCursor { run, cursor, snapshot, .. } = at;
    let cursor = *cursor;
    let setup = &run.trace.setup;

    let which = |wanted: &dyn Fn(&ProcessView) -> bool| -> ProcessSet {
        let views = setup.ids().zip(&snapshot.processes);
        views.filter(|(_, view)| wanted(view)).map(|(id, _)| id).collect()
    };
    let decided = |decision| {
        which(&|view| view.up && view.status.outcome_status == OutcomeStatus::Decided(decision))
    };
    let ended = |decision: Decision| run.scenario().info().past_tense(decision);

    let blocked = at.blocked();
    let violated = violated(at);
    let doubt = which(&ProcessView::in_doubt).without(blocked);
    let tags = [
        (Icon::Check, "commit", ended(Decision::Commit), None, decided(Decision::Commit)),
        (Icon::Cross, "abort", ended(Decision::Abort), None, decided(Decision::Abort)),
        (Icon::Open, "doubt", "in doubt", Some("in-doubt"), doubt),
        (Icon::Warning, "blocked", "blocked", Some("blocking"), blocked),
        (Icon::Bolt, "down", "down", None, which(&|view| !view.up)),
    ];
    let quiet = cursor == 0 || tags.iter().all(|(.., set)| set.is_empty());

    html! {
        <div class="outcome">
            for consequence in at.consequences().iter().take(MAX_CONSEQUENCES) {
                <span class="tag consequence">{ consequence.label(setup) }</span>
            }
            if let Some(property) = violated {
                <span class="tag violation">
                    { icon(Icon::Cross) }
                    <span>{ term(&of_property(property.id), labels::capitalized(property.name)) }{ " violated" }</span>
                </span>
            }
            if quiet {
                <span class="tag">{ "no decision yet" }</span>
            }
            for (shape, class, word, concept, set) in tags {
                if cursor > 0 && !set.is_empty() {
                    <span key={word} class={classes!("tag", class)}>
                        { icon(shape) }
                        <span>
                            { concept.map_or_else(|| html! { word }, |concept| term(concept, word)) }
                            { format!(": {}", who(run, set)) }
                        </span>
                    </span>
                }
            }
        </div>
    }
}

/// Returns the violated property that explains the first consequence, or else the first one
/// violated.
fn violated(at: &AtCursor) -> Option<&Property> {
    let verdict = at.failed_verdict()?;
    match at.consequences().first() {
        Some(consequence) => verdict.property(consequence.property),
        None => verdict.violated(),
    }
}

/// Returns the names of the processes, or their count if there are many.
fn who(run: &Run, set: ProcessSet) -> String {
    const FEW: u32 = 5;
    let setup = &run.trace.setup;
    if set.len() <= FEW {
        return labels::names(setup, set);
    }

    let first: Vec<ProcessId> = set.into_iter().take(3).collect();
    let more = format!("{} more", set.len() - 3);
    let mut names: Vec<&str> = first.into_iter().map(|id| setup.display_name(id)).collect();
    names.push(&more);
    listed(&names, "and")
}
