//! The Export and Present buttons. The menu's content is loaded lazily.

use std::rc::Rc;

use yew::prelude::*;

use super::icon::{Icon, icon};
use crate::{
    platform::{fullscreen, worker::WorkerHandle},
    routes::{Screen, theme::Theme},
    run::{
        model::run::Run,
        store::{Action, Dispatch},
    },
    widgets::lazy::{Lazy, lazy},
};

/// The properties of the [`Exports`].
#[derive(Clone, PartialEq, Properties)]
pub struct ExportsProps {
    /// The run.
    pub run: Rc<Run>,
    /// Whether there are branches to go to.
    pub branched: bool,
    /// The action dispatcher.
    pub dispatch: Dispatch,
    /// Reads and writes the files.
    pub worker: WorkerHandle,
}

/// The id of the menu.
pub const POPOVER: &str = "exports";

/// Renders the Export menu.
#[component]
pub fn Exports(props: &ExportsProps) -> Html {
    files("Export, embed or import a run", lazy(Lazy::Files(props.clone())))
}

/// Renders an Export menu with `content`, summarised by `about`.
pub fn files(about: &'static str, content: Html) -> Html {
    html! {
        <>
            <button type="button" class="icon-button files-button" popovertarget={POPOVER}
                title={about}>
                <span class="wide-only">
                    { icon(Icon::Save) }<span class="files-label">{ "Export" }</span>
                </span>
                <span class="narrow-only">
                    { icon(Icon::More) }<span class="visually-hidden">{ "Menu" }</span>
                </span>
            </button>
            <div id={POPOVER} class="popover right" popover="auto">
                { content }
            </div>
        </>
    }
}

/// Renders a menu entry that closes the menu when clicked.
pub fn entry(name: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <li key={name}>
            <button type="button" popovertarget={POPOVER} popovertargetaction="hide" {onclick}>{ name }</button>
        </li>
    }
}

/// Renders the menu entry that starts a presentation.
pub fn presenting(dispatch: &Dispatch) -> Html {
    entry("Present", present(dispatch))
}

/// Renders the header's Present button. Narrow screens use [`presenting`] instead.
pub fn present_button(dispatch: &Dispatch) -> Html {
    html! {
        <button type="button" class="present-button wide-only" title="Present in full screen" onclick={present(dispatch)}>
            { icon(Icon::Present) }{ "Present" }
        </button>
    }
}

fn present(dispatch: &Dispatch) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        // Browsers allow full screen only in response to a user gesture.
        fullscreen::enter();
        dispatch.dispatch(Action::Go(Screen::Present));
    })
}

/// Renders the entry that selects the next theme. The menu stays open.
pub fn colours(theme: Theme, on_theme: &Callback<()>) -> Html {
    html! {
        <li>
            <button type="button" onclick={on_theme.reform(|_| ())}>
                { format!("Theme: {}", theme.name()) }
            </button>
        </li>
    }
}
