//! The step graph and the run.

use coordinator_engine::analysis::workflow_progress::visited;
use coordinator_workflow::StateId;
use yew::prelude::*;

use super::{
    Store,
    graph::{Graph, export},
    on,
    state::{Action, Pane, State},
};
use crate::{
    editor::{
        frame::{Command, Player},
        run_view::RunView,
    },
    run::{
        model::at_cursor::AtCursor,
        store::{Action as RunAction, Dispatch, ViewChange},
    },
    widgets::controls::saving,
};

/// Renders the step graph. It shows the selected path only while the run follows it.
pub(super) fn steps(
    state: &State,
    at: Option<&AtCursor>,
    on_select: Callback<StateId>,
    send: &Callback<Command>,
) -> Html {
    let path = state.played.as_ref().and_then(|played| played.path());
    let current = at.filter(|at| at.cursor < at.run.end());
    let current = current.and_then(|at| visited(&at.run.trace, at.cursor).pop());
    html! {
        <section class="saga-steps" aria-label="Steps">
            if let Some(workflow) = state.workflow() {
                <Graph {workflow} outcome={path.map(|it| it.outcome.clone())} run={path.map(|it| it.run.clone())}
                    {current} {on_select} />
                { downloads(&state.title(), send) }
            } else {
                <p class="placeholder">{ "The steps of the saga appear here." }</p>
            }
        </section>
    }
}

/// Renders the buttons that download the graph.
fn downloads(name: &str, send: &Callback<Command>) -> Html {
    let send = send.clone();
    let dispatch = Dispatch::Pane(Callback::from(move |action| {
        if let RunAction::View(ViewChange::Say(message) | ViewChange::Complain(message)) = action {
            send.emit(Command::say(message));
        }
    }));

    let button = |format: &'static str, save: Callback<Result<String, String>>| {
        let onclick = save.reform(|_| export::svg().ok_or_else(|| "the graph is not drawn".into()));
        html! { <button type="button" class="plain" aria-label={format!("Save the graph as {format}")} {onclick}>{ format }</button> }
    };

    html! {
        <p class="saga-export">
            { "Save the graph as" }
            { button("SVG", saving::text(format!("{name}.svg"), "image/svg+xml", &dispatch)) }
            { button("PNG", saving::pixels(format!("{name}.png"), &dispatch)) }
        </p>
    }
}

/// Renders the run below its finding and its failures. It has no crash map, because the
/// orchestrator does not crash.
pub(super) fn run(state: &Store, player: Option<&Player>) -> Html {
    let shown = state.played.as_ref();
    let finding = state.check.played_finding().map(|it| format!("{}. ", it.message));
    let title =
        finding.or_else(|| state.check.repaired.as_ref().map(|it| format!("{} ", it.ending)));
    let title = if shown.is_some_and(|played| played.path().is_none()) { None } else { title };
    html! {
        <section class="saga-run" aria-label="Run">
            <div class="saga-run-title">
                <button type="button" class="saga-back" onclick={on(state, Action::Front(Pane::Findings))}>
                    { "Back to the findings" }
                </button>
                <p>
                    { title.map(|it| html! { <b>{ it }</b> }) }
                    { shown.map(|it| html! { <span>{ it.caption() }</span> }) }
                </p>
            </div>
            if let Some(player) = player {
                <RunView player={player.clone()} />
            } else {
                <p class="placeholder">{ state.unplayable.as_deref().unwrap_or("There is no run to play.") }</p>
            }
        </section>
    }
}
