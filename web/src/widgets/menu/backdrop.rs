//! The layer beneath a menu, which takes every press outside it.

use yew::prelude::*;

use crate::run::store::{Dispatch, ViewChange};

#[derive(PartialEq, Properties)]
pub(super) struct BackdropProps {
    pub(super) dispatch: Dispatch,
}

/// Renders the layer. It closes the menu at the end of a press, because a browser gives the click
/// of a tap to whatever is under the finger by then.
#[component]
pub(super) fn Backdrop(BackdropProps { dispatch }: &BackdropProps) -> Html {
    // The long press that opens a menu also ends on this layer, but did not begin here.
    let is_pressed = use_mut_ref(|| false);

    let onpointerdown = {
        let is_pressed = is_pressed.clone();
        move |event: PointerEvent| {
            // The focus stays in the menu, which returns it when it closes.
            event.prevent_default();
            is_pressed.replace(true);
        }
    };

    let dispatch = dispatch.clone();
    let close = Callback::from(move |_: MouseEvent| {
        if *is_pressed.borrow() {
            dispatch.dispatch(ViewChange::CloseMenu);
        }
    });

    html! { <div class="menu-backdrop" {onpointerdown} onclick={close.clone()} oncontextmenu={close} /> }
}
