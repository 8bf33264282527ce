//! The Share dialog of Play and Check.

use coordinator_engine::scenario::Link;
use yew::prelude::*;

use super::{ShareDialog, SharedLink, embed::EmbedRun, revealed};
use crate::{
    hooks::use_address,
    platform::worker::WorkerHandle,
    routes::AUTOPLAY,
    run::store::{Dispatch, State, ViewChange},
    widgets::controls::export_formats::ExportFormats,
};

/// The properties of [`ShareRun`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct DialogProps {
    /// The application state.
    pub(crate) state: UseReducerHandle<State>,
    /// The worker that generates the files.
    pub(crate) worker: WorkerHandle,
}

/// Renders the Share dialog for the current screen. A check has only a link and its QR code.
#[component]
pub(crate) fn ShareRun(DialogProps { state, worker }: &DialogProps) -> Html {
    let dispatch = Dispatch::from(state.dispatcher());
    let autoplays = use_state_eq(|| false);
    let onclose = {
        let dispatch = dispatch.clone();
        Callback::from(move |_: Event| dispatch.dispatch(ViewChange::ShowDialog(None)))
    };

    let (run, url) = (&state.run, use_address::whole_address(state));
    let revealed = revealed([run.scenario()]);
    if !state.screen.plays() {
        let about = "The link contains the settings, not the results.";
        let link = Ok(SharedLink { url, short_url: None, about });
        let title = format!("Share {}", state.screen.subject());
        return html! { <ShareDialog {title} {link} {revealed} {onclose} /> };
    }

    let start = Link::new(run.scenario().clone());
    let link = Ok(if *autoplays {
        let url = use_address::of_link(&start.address()) + AUTOPLAY;
        let about = "The link plays this run from its start, with its title and notes.";
        SharedLink { url, short_url: None, about }
    } else {
        // The QR code omits the view and the checksum, so that it is easier to scan.
        let short = Link { cursor: Some(state.cursor), ..start.clone() };
        let short_url = state.twin().is_none().then(|| use_address::of_link(&short.address()));
        let about = "The link opens this run at this step, with its title and notes.";
        SharedLink { url, short_url, about }
    });
    let checked = *autoplays;
    let fields = html! {
        <label class="share-choice">
            <input type="checkbox" {checked} onchange={move |_| autoplays.set(!checked)} />{ "Play from the start" }
        </label>
    };

    let downloads = html! {
        <ExportFormats run={run.clone()} worker={worker.clone()} dispatch={dispatch.clone()} />
    };
    let embed =
        html! { <EmbedRun run={run.clone()} view={state.view} cursor={state.cursor} {dispatch} /> };
    let scene = start.address();

    html! { <ShareDialog title="Share this run" {link} {revealed} {fields} {downloads} {embed} {scene} {onclose} /> }
}
