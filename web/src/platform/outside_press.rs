//! Keeps a press outside an open popover from reaching what lies beneath.
//!
//! The browser closes the popover, but would also deliver the press, so that dismissing a menu
//! could crash a process.

use std::{cell::Cell, rc::Rc};

use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, Event, MouseEvent};

/// The events with which a press acts on an element. A `<select>` opens at `mousedown`.
pub(crate) const EVENTS: [&str; 3] = ["pointerdown", "mousedown", "click"];
/// The options of a listener that can cancel an event before the page sees it.
pub(crate) const FIRST: EventListenerOptions =
    EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };

/// Installs the listeners that cancel a press outside a popover.
pub fn cancel_beside_popovers() {
    let Some(window) = web_sys::window() else { return };

    // The popover has closed by the time of the click, so the start of the press decides.
    let is_outside = Rc::new(Cell::new(false));
    for name in EVENTS {
        let is_outside = is_outside.clone();
        let listener = move |event: &Event| {
            if name == "pointerdown" {
                is_outside.set(is_beside_popover(event) == Some(true));
            } else if event.dyn_ref::<MouseEvent>().is_none_or(|event| event.detail() == 0) {
                // A click from the keyboard belongs to no press.
                return;
            }

            if is_outside.get() {
                cancel(event);
            }
        };
        EventListener::new_with_options(&window, name, FIRST, listener).forget();
    }
}

/// Keeps an event from every other listener, and from the browser.
pub(crate) fn cancel(event: &Event) {
    event.prevent_default();
    event.stop_immediate_propagation();
}

/// Returns whether an event hit neither the open popover nor its button, or `None` if none is open.
fn is_beside_popover(event: &Event) -> Option<bool> {
    let hit: Element = event.target()?.dyn_into().ok()?;
    let popover = hit.owner_document()?.query_selector(":popover-open").ok()??;

    let own = format!(":popover-open, [popovertarget='{}']", popover.id());
    Some(hit.closest(&own).ok()?.is_none())
}
