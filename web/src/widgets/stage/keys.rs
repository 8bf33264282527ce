//! Keyboard navigation in the network view. Tab enters it, arrow keys move between processes,
//! messages and links, and Enter opens the menu. When a focused message disappears, its receiver
//! gets the focus.
//!
//! A tap also leaves the focus in the view, but then the arrow keys and Space go on controlling
//! playback.

use std::{cell::Cell, rc::Rc};

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::{
    hooks::{
        target,
        use_gestures::{at_element, focus},
    },
    run::{
        model::at_cursor::AtCursor,
        store::{Dispatch, Selection, Transport, ViewChange},
    },
};

/// The keyboard state of the network view.
pub(super) struct Keys {
    /// The view's only tab stop.
    pub(super) tab_stop: Selection,
    pub(super) down: Callback<KeyboardEvent>,
    pub(super) up: Callback<KeyboardEvent>,
    /// Whether the user entered the view with a pointer, rather than with Tab.
    pub(super) is_pointing: Rc<Cell<bool>>,
    pub(super) focus_in: Callback<FocusEvent>,
    pub(super) focus_out: Callback<FocusEvent>,
}

/// Enables keyboard navigation between the view's `targets`.
#[hook]
pub(super) fn use_keys(
    root: &NodeRef,
    at: &AtCursor,
    targets: Vec<Selection>,
    dispatch: &Dispatch,
) -> Keys {
    let last_focused = use_state_eq(|| Selection::None);
    let focused = use_mut_ref(|| None::<Selection>);
    let tab_stop = shown_or_successor(*last_focused, at, &targets);
    let is_leaving =
        focused.borrow().is_some_and(|target| target != shown_or_successor(target, at, &targets));
    use_focus_handover(root, is_leaving, tab_stop);

    let is_pointing = use_memo((), |()| Cell::new(false));
    let up = {
        let is_pointing = is_pointing.clone();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Tab" {
                is_pointing.set(false);
            }
        })
    };

    let down = {
        let is_pointing = is_pointing.clone();
        let root = root.clone();
        let dispatch = dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            let Some(root) = root.cast::<Element>() else {
                return;
            };
            if !is_pointing.get() || event.key() == "Enter" {
                handle_key(&event, &root, &targets, &dispatch);
            } else if event.key() == " " && target::of(&event).is_some() {
                event.prevent_default();
                dispatch.dispatch(Transport::Toggle);
            }
        })
    };

    let focus_in = {
        let last_focused = last_focused.setter();
        let focused = focused.clone();
        Callback::from(move |event: FocusEvent| {
            if let Some((hit, _)) = target::of(&event) {
                *focused.borrow_mut() = Some(hit);
                last_focused.set(hit);
            }
        })
    };
    let focus_out = Callback::from(move |_: FocusEvent| *focused.borrow_mut() = None);

    Keys { tab_stop, down, up, is_pointing, focus_in, focus_out }
}

/// Gives the focus to `successor` after a render that removes the focused element.
#[hook]
fn use_focus_handover(root: &NodeRef, is_leaving: bool, successor: Selection) {
    // If the view renders twice before its effects run, only the first render sees the focus, and
    // only the second one's effect runs.
    let is_due = use_memo((), |()| Cell::new(false));
    is_due.set(is_due.get() || is_leaving);

    let root = root.clone();
    use_effect(move || {
        if is_due.take()
            && nothing_has_focus()
            && let Some(root) = root.cast::<Element>()
        {
            focus(&root, successor);
        }
    });
}

/// Returns `wanted` if it is still shown, or else its replacement.
fn shown_or_successor(wanted: Selection, at: &AtCursor, targets: &[Selection]) -> Selection {
    let first = targets.first().copied().unwrap_or(Selection::None);
    match wanted {
        _ if targets.contains(&wanted) => wanted,
        Selection::Message(id) => {
            let message = at.run.trace.messages.get(id.index());
            message.map_or(first, |message| Selection::Process(message.to))
        }
        Selection::None | Selection::Process(_) | Selection::Link(..) => first,
    }
}

/// Opens the menu of the focused target, or moves the focus to the next or previous one.
fn handle_key(event: &KeyboardEvent, root: &Element, targets: &[Selection], dispatch: &Dispatch) {
    if event.ctrl_key() || event.alt_key() || event.meta_key() || event.shift_key() {
        return;
    }
    let Some((here, element)) = target::of(event) else {
        return;
    };

    let step = match event.key().as_str() {
        "Enter" | " " => {
            dispatch.dispatch(ViewChange::OpenMenu(at_element(here, &element)));
            0
        }
        "ArrowRight" | "ArrowDown" => 1,
        "ArrowLeft" | "ArrowUp" => targets.len().saturating_sub(1),
        _ => return,
    };
    event.prevent_default();
    event.stop_propagation();

    if step > 0
        && let Some(place) = targets.iter().position(|target| *target == here)
    {
        focus(root, targets[(place + step) % targets.len()]);
    }
}

/// Returns whether no element has the focus.
fn nothing_has_focus() -> bool {
    let document = web_sys::window().and_then(|window| window.document());
    document.is_some_and(|document| match document.active_element() {
        Some(element) => document.body().is_some_and(|body: HtmlElement| *body == element),
        None => true,
    })
}
