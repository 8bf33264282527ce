//! The run of a program: its diagrams and counters.

use yew::prelude::*;

use super::{
    Store,
    jobs::Jobs,
    state::{Played, Work},
};
use crate::{
    pages::lab::frame::{Player, run_pane},
    routes,
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct RunPaneProps {
    pub(super) state: Store,
    pub(super) player: Option<Player>,
    pub(super) jobs: Jobs,
}

/// Renders the network view, the counters and the sequence diagram.
#[component]
pub(super) fn RunPane(props: &RunPaneProps) -> Html {
    let RunPaneProps { state, player, jobs } = props;
    let comparison = use_memo(player.as_ref().map(|it| it.at.run.clone()), |run| {
        run.as_ref().map(|it| routes::compare::of_scenarios(&[it.scenario()]))
    });
    let content = state.played.as_ref().zip(player.as_ref()).map(|(played, player)| html! {
        <>
            if !state.is_current(&played.source) {
                { stale(state, played, jobs) }
            }
            if state.slot().is_none() {
                <p class="about narrow-only">{ state.title() }</p>
            }
            { player.network() }
            <div class="program-costs">
                { player.counters() }
                <a href={(*comparison).clone()} target="_blank"
                    title="Compare this run with a built-in protocol, in a new tab">{ "Compare this run" }</a>
            </div>
            { player.messages() }
        </>
    });
    let placeholder = if state.progress(Work::Run).is_some() {
        "Running the program…"
    } else {
        "Choose Run, above the editor, to watch the program without faults. \
         You can then crash a process or drop a message."
    };
    run_pane("lab-run".into(), content, placeholder)
}

/// Renders the banner over a run of another source.
fn stale(state: &Store, played: &Played, jobs: &Jobs) -> Html {
    let (now, jobs, run) = (state.clone(), jobs.clone(), played.state.run.clone());
    let onclick = Callback::from(move |_: MouseEvent| jobs.run(&now, Some(run.scenario().clone())));
    let has_faults = !played.state.run.scenario().interventions.is_empty();
    html! {
        <div class="told">
            <p>{ "The source has changed since this run." }</p>
            <button type="button" disabled={!state.can_run() || state.running.is_some()} {onclick}>
                { if has_faults { "Run with the same faults" } else { "Run again" } }
            </button>
        </div>
    }
}
