//! Tracks whether a popover is open, so that its content can be rendered on demand.

use web_sys::{Event, EventTarget};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::run::store::{Dispatch, Transport};

/// Returns whether the popover `id` is open. The caller must include the popover in its first
/// render, or opening it is never detected.
#[hook]
pub(crate) fn use_popover_open(id: &'static str) -> bool {
    let opened = use_state_eq(|| false);
    let popover = move || web_sys::window()?.document()?.get_element_by_id(id);
    let setter = opened.setter();
    let toggled = use_callback((), move |_: Event, ()| {
        setter
            .set(popover().is_some_and(|element| element.matches(":popover-open").unwrap_or(true)));
    });
    use_listener(move || popover().map(EventTarget::from), "toggle", toggled);
    *opened
}

/// Holds a run at `cursor` while the popover `id` is open, so that the moment of a fault does not
/// pass while the user chooses its kind.
#[hook]
pub(crate) fn use_held_while_open(id: &'static str, cursor: u32, dispatch: &Dispatch) {
    let is_open = use_popover_open(id);
    use_hold(is_open, cursor, dispatch);
}

/// Holds a run at `cursor` while a popover is open.
#[hook]
pub(crate) fn use_hold(is_open: bool, cursor: u32, dispatch: &Dispatch) {
    let dispatch = dispatch.clone();
    use_effect_with(is_open, move |&is_open| {
        if is_open {
            dispatch.dispatch(Transport::Hold(cursor));
        }
        move || {
            if is_open {
                dispatch.dispatch(Transport::Release);
            }
        }
    });
}
