//! The button that names the current run and opens the library.

use std::rc::Rc;

use coordinator_engine::scenario::View;
use yew::prelude::*;

use super::{
    icon::{Icon, icon},
    library::{LibraryProps, POPOVER},
};
use crate::{
    hooks::use_popover_open::use_popover_open,
    run::{model::run::Run, store::Dispatch},
    widgets::lazy::{Lazy, lazy},
};

/// The properties of the [`Picker`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PickerProps {
    /// The run that is open.
    pub(crate) run: Rc<Run>,
    /// The view settings, whose panel carries over to the next run.
    pub(crate) view: View,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Renders a button with the protocol and run title, which opens the library.
#[component]
pub(crate) fn Picker(props: &PickerProps) -> Html {
    let PickerProps { run, view, dispatch } = props;
    // The list is recreated each time the popover opens, which clears the previous search.
    let opened = use_popover_open(POPOVER);
    let protocol = run.protocol();
    let title = run.title();

    html! {
        <div class="picker">
            <button type="button" class="picker-button" popovertarget={POPOVER} title={title.clone()}
                aria-label={format!("Run: {protocol} {title}. Other examples")}>
                <span class="picker-run"><small>{ protocol }{ " " }</small><span>{ title }</span></span>
                <span class="picker-label">{ "Examples" }</span>
                { icon(Icon::Down) }
            </button>
            <div id={POPOVER} class="popover left library" popover="auto">
                if opened {
                    { lazy(Lazy::Library(LibraryProps {
                        here: run.entry.map(|entry| entry.id),
                        view: *view,
                        dispatch: dispatch.clone(),
                    })) }
                }
            </div>
        </div>
    }
}
