//! The Lab's header: links to the other screens, Share and Export.

use coordinator_core::scenario::FIRST;
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::{
    state::{Action, Part},
    storage::Autosaved,
};
use crate::{
    hooks::use_address,
    platform::{clipboard, dialog, focus, worker::WorkerHandle},
    routes::{LAB_PAGE, LEARN_PAGE, Screen, comparison, entry_url, theme::Theme},
    run::store::{Action as RunAction, Dispatch},
    widgets::controls::{
        export_formats::ExportFormats,
        exports::files,
        header::header,
        icon::{Icon, icon},
        screens::{MENU, in_bar},
    },
};

/// Renders the header and the dialogs that its links open.
pub(super) fn top_bar(
    state: &UseReducerHandle<Autosaved>,
    theme: Theme,
    on_theme: &Callback<()>,
    worker: &WorkerHandle,
) -> Html {
    let share = {
        let state = state.clone();
        Callback::from(move |_: MouseEvent| share(&state))
    };
    let dispatcher = state.dispatcher();
    let dispatch = Dispatch::Pane(Callback::from(move |action| {
        if let RunAction::Say(message) | RunAction::Complain(message) = action {
            dispatcher.dispatch(Action::Say(message));
        }
    }));
    let formats =
        html! { <ExportFormats run={state.run.run.clone()} worker={worker.clone()} {dispatch} /> };
    let tools = html! {
        <nav class="tools" aria-label="Tools">
            <button type="button" class="share" onclick={share} title="Copy a link to this program and its run">
                { icon(Icon::Link) }<span>{ "Share" }</span>
            </button>
            { files("Export this run", formats) }
        </nav>
    };
    let links = html! {
        <>
            <a href={LEARN_PAGE}>{ "Learn" }</a>
            { screen_link(Screen::Play) }
            { screen_link(Screen::Check) }
            <a href={comparison(FIRST.id)} title="Compare the built-in protocols">{ "Compare" }</a>
            <a href={LAB_PAGE} aria-current="page">{ "Lab" }</a>
        </>
    };
    html! {
        <>
            { header(in_bar("Lab", links), tools, theme, on_theme) }
            { choice(state, Screen::Play) }
            { choice(state, Screen::Check) }
        </>
    }
}

fn dialog_id(screen: Screen) -> &'static str {
    if screen == Screen::Play { "lab-to-play" } else { "lab-to-check" }
}

/// Play and Check cannot load a program, so their links ask before opening a built-in protocol instead.
fn screen_link(screen: Screen) -> Html {
    let onclick = Callback::from(move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            dialog::close_popover(MENU);
            dialog::open(dialog_id(screen));
        }
    });
    html! { <a href={entry_url(screen)} aria-haspopup="dialog" {onclick}>{ screen.name() }</a> }
}

fn choice(state: &UseReducerHandle<Autosaved>, screen: Screen) -> Html {
    let (name, dispatch) = (screen.name(), state.dispatcher());
    let stay = Callback::from(move |_: MouseEvent| {
        if screen == Screen::Play {
            dispatch.dispatch(Action::Front(Part::Run));
            dispatch.dispatch(Action::Run(RunAction::Play));
        } else {
            dispatch.dispatch(Action::Front(Part::Check));
            // The closing dialog restores focus to its link first.
            Timeout::new(0, start_check).forget();
        }
    });
    let title = format!("{name} which protocol?");
    html! {
        <dialog id={dialog_id(screen)} class="lab-choice" aria-label={title.clone()}>
            <h2>{ title }</h2>
            <p>{ format!("The {name} page supports only the built-in protocols. Your program runs here in the Lab.") }</p>
            <form method="dialog">
                <button class="primary" onclick={stay}>{ format!("{name} my program") }</button>
                <a href={entry_url(screen)}>{ format!("{name} a built-in protocol") }</a>
                <button>{ "Cancel" }</button>
            </form>
        </dialog>
    }
}

/// Presses the Check button of the form or of the open stage, unless a check is already running.
fn start_check() {
    let button = focus::stops(".lab-check .primary[type=submit]").pop();
    if let Some(button) = button.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
        focus::give(&button);
        button.click();
    }
}

/// Copies a link to the program and its run, or reports why it cannot.
fn share(state: &UseReducerHandle<Autosaved>) {
    let dispatch = state.dispatcher();
    match state.address() {
        Err(why) => dispatch.dispatch(Action::Say(why.into())),
        Ok(address) => {
            let told = Callback::from(move |copied: bool| {
                dispatch.dispatch(Action::Say(if copied {
                    "Copied a link to this program and its run.".into()
                } else {
                    "The browser blocked clipboard access. Save the program from the Files menu instead."
                        .into()
                }));
            });
            clipboard::copy(&use_address::beside(&address), told);
        }
    }
}
