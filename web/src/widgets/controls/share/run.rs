//! The Share dialog of Play and Check.

use coordinator_engine::scenario::Link;
use yew::prelude::*;

use super::{ShareDialog, SharedLink, embed::EmbedRun, homework::Homework, revealed};
use crate::{
    hooks::use_address,
    platform::worker::WorkerHandle,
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
    let task_url = use_state_eq(|| None::<String>);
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

    // The QR code omits the view and the checksum, so that it is easier to scan.
    let short = Link { cursor: Some(state.cursor), ..Link::new(run.scenario().clone()) };
    let short_url = state.twin().is_none().then(|| use_address::of_link(&short.address()));
    let about = "The link opens this run at this step, with its title and notes.";
    let link = Ok(SharedLink { url, short_url, about });

    let downloads = html! {
        <ExportFormats run={run.clone()} worker={worker.clone()} dispatch={dispatch.clone()} />
    };
    let embed =
        html! { <EmbedRun run={run.clone()} view={state.view} cursor={state.cursor} {dispatch} /> };
    let (homework_url, setter) = ((*task_url).clone(), task_url.setter());
    let homework = html! { <Homework run={run.clone()} on_link={move |url| setter.set(url)} /> };
    let homework = run.capabilities().can_have_goal().is_ok().then_some(homework);

    html! { <ShareDialog title="Share this run" {link} {revealed} {downloads} {embed} {homework} {homework_url} {onclose} /> }
}
