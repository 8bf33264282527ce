//! Listens for window events and non-bubbling events, which Yew does not deliver.

use gloo_events::{EventListener, EventListenerOptions};
use web_sys::{Event, EventTarget};
use yew::prelude::*;

/// Listens for an event on a target while the component is mounted.
#[hook]
pub(crate) fn use_listener(
    target: impl Fn() -> Option<EventTarget> + 'static,
    name: &'static str,
    on_event: Callback<Event>,
) {
    use_effect_with(on_event, move |on_event| {
        let on_event = on_event.clone();
        let options = EventListenerOptions::enable_prevent_default();
        let listener = target().map(|target| {
            EventListener::new_with_options(&target, name, options, move |event| {
                on_event.emit(event.clone());
            })
        });
        move || drop(listener)
    });
}
