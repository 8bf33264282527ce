//! The step graph and the run.

use coordinator_core::{analysis::workflow_progress::visited, workflow::StateId};
use yew::prelude::*;

use super::{
    Store,
    graph::Graph,
    on,
    state::{Action, State},
};
use crate::{
    pages::lab::frame::{Player, run_pane, tabs},
    run::model::at_cursor::AtCursor,
};

/// The number of services up to which the network view can share its row and still show their names.
const FEW_SERVICES: usize = 4;

/// Renders the step graph. It shows the selected path only while the run on screen follows it.
pub(super) fn steps(state: &State, at: Option<&AtCursor>, on_select: Callback<StateId>) -> Html {
    let path = state.played.as_ref().and_then(|played| played.path());
    let current = at.filter(|at| at.cursor < at.run.end());
    let current = current.and_then(|at| visited(&at.run.trace, at.cursor).pop());
    html! {
        <section class="saga-steps" aria-label="Steps">
            if let Some(workflow) = state.workflow() {
                <Graph {workflow} outcome={path.map(|it| it.outcome.clone())} run={path.map(|it| it.run.clone())}
                    {current} {on_select} />
            } else {
                <p class="placeholder">{ "The steps of the saga appear here." }</p>
            }
        </section>
    }
}

/// Renders the network view, the counters and the sequence diagram.
pub(super) fn run(state: &Store, player: Option<&Player>) -> Html {
    let is_crowded = player.is_some_and(|it| it.at.run.scenario().votes.len() > FEW_SERVICES);
    let tab =
        |name, shows| (name, state.shows_messages == shows, on(state, Action::ShowMessages(shows)));
    let content = state.played.as_ref().zip(player).map(|(played, player)| {
        html! {
            <>
                <div class="saga-run-head">
                    if is_crowded {
                        { tabs("Diagram", &[tab("Network", false), tab("Messages", true)]) }
                    }
                    <p title={played.caption().to_owned()}>{ played.caption() }</p>
                    { player.counters() }
                </div>
                if !(is_crowded && state.shows_messages) {
                    { player.network() }
                }
                if !is_crowded || state.shows_messages {
                    { player.messages() }
                }
            </>
        }
    });
    let placeholder = state.unplayable.as_deref().unwrap_or("A run of the saga plays here.");
    run_pane(classes!("saga-run", is_crowded.then_some("is-crowded")), content, placeholder)
}
