//! Runs the effects that Yew has postponed before an event needs them.
//!
//! After 16 ms of work Yew yields to the browser and resumes by a timer. Input and navigation
//! overtake timers, so on a slow device a key can arrive before its listener is attached, a form's
//! handler can undo the previous edit by reading stale props, and the page can be left before its
//! URL is updated. Saving in handlers, as the Lab does, would solve only the last of these. Yew has
//! no other way to force a render, so its version is pinned.
//!
//! Every entry point must call [`flush_on_events`] (`tests/e2e/slow-device.test.mjs`).

use std::{
    pin::pin,
    task::{Context, Waker},
};

use gloo_events::{EventListener, EventListenerOptions};
use wasm_bindgen_futures::spawn_local;

use super::panic_banner;

/// The events that begin an interaction or end a visit; and `keyup`, so that the focus has moved
/// before the browser picks the next key's target. Not `input`, `change` or `click`: by then a
/// field holds its new value, and a render would put the old one back before the handler reads it.
const EVENTS: [&str; 8] = [
    "keydown",
    "keyup",
    "pointerdown",
    "beforeinput",
    "paste",
    "dragover",
    "visibilitychange",
    "pagehide",
];

/// Installs listeners that finish pending renders and effects before an interaction begins, after a
/// field has changed, and before the page is hidden or left.
pub fn flush_on_events() {
    let Some(window) = web_sys::window() else { return };
    // A microtask never runs inside a render; for a user's event, it runs before the next listener.
    let listener = |_: &_| spawn_local(async { flush() });
    for name in EVENTS {
        let first = EventListenerOptions::run_in_capture_phase();
        EventListener::new_with_options(&window, name, first, listener).forget();
    }
    // In the bubble phase, after the field's handler. A native `<select>` can fire the next
    // `change` without a key or pointer event, and its handler would read stale props.
    EventListener::new(&window, "change", listener).forget();
}

/// Yew's `flush` is meant for tests. It does all pending work at its first poll, which
/// `slow-device.test.mjs` checks, and then waits for the timer. Never await it: two pending `flush`
/// futures wake each other in a livelock.
pub(crate) fn flush() {
    if panic_banner::has_panicked() {
        return;
    }
    let _ = pin!(yew::scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
}
