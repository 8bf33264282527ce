//! The header's Menu and Present buttons. The menu's content is loaded lazily.

use std::rc::Rc;

use yew::prelude::*;

use super::icon::{Icon, icon};
use crate::{
    platform::{fullscreen, worker::WorkerHandle},
    routes::{Screen, theme::Theme},
    run::{
        model::run::Run,
        store::{Dispatch, ViewChange},
    },
    widgets::lazy::{Lazy, lazy},
};

/// The properties of the [`Exports`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ExportsProps {
    /// The run.
    pub(crate) run: Rc<Run>,
    /// Whether there are branches to go to.
    pub(crate) branched: bool,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
    /// Reads and writes the files.
    pub(crate) worker: WorkerHandle,
    /// The colour theme.
    #[prop_or(Theme::System)]
    pub(crate) theme: Theme,
    /// Selects the next theme.
    #[prop_or_default]
    pub(crate) on_theme: Callback<()>,
    /// Whether the menu ends with the site's footer, because the page has none.
    #[prop_or_default]
    pub(crate) has_footer: bool,
}

/// The id of the menu.
pub(crate) const POPOVER: &str = "exports";

/// Renders the menu of Play and Check.
#[component]
pub(crate) fn Exports(props: &ExportsProps) -> Html {
    let content =
        html! { <><ul>{ presenting(&props.dispatch) }</ul>{ lazy(Lazy::Files(props.clone())) }</> };
    files("Present, search, help, theme and more", content)
}

/// Renders a menu with `content`, summarised by `about`.
pub(crate) fn files(about: &'static str, content: Html) -> Html {
    html! {
        <>
            <button type="button" class="icon-button" popovertarget={POPOVER} aria-label="Menu" title={about}>
                { icon(Icon::More) }
            </button>
            <div id={POPOVER} class="popover right" popover="auto">
                { content }
            </div>
        </>
    }
}

/// Renders a menu entry that closes the menu when clicked.
pub(crate) fn entry(name: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <li key={name}>
            <button type="button" popovertarget={POPOVER} popovertargetaction="hide" {onclick}>{ name }</button>
        </li>
    }
}

/// Renders the menu entry that starts a presentation.
pub(crate) fn presenting(dispatch: &Dispatch) -> Html {
    entry("Present", present(dispatch))
}

/// Renders the Present button of a wide header.
pub(crate) fn present_button(dispatch: &Dispatch) -> Html {
    html! {
        <button type="button" class="present-button wide-only" title="Present in full screen" onclick={present(dispatch)}>
            { icon(Icon::Present) }{ "Present" }
        </button>
    }
}

/// Returns a callback that starts a presentation.
pub(crate) fn present(dispatch: &Dispatch) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        // Browsers allow full screen only in response to a user gesture.
        fullscreen::enter();
        dispatch.dispatch(ViewChange::Go(Screen::Present));
    })
}

/// Renders the entry that selects the next theme. The menu stays open.
pub(crate) fn colours(theme: Theme, on_theme: &Callback<()>) -> Html {
    html! {
        <li>
            <button type="button" onclick={on_theme.reform(|_| ())}>
                { format!("Theme: {}", theme.name()) }
            </button>
        </li>
    }
}
