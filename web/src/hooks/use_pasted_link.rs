//! Opens links to this application that are pasted into the Lab or Compare.

use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, Element};
use yew::prelude::*;

use crate::{platform::chunks, routes};

/// Calls `open` with the fragment of a pasted link. Text fields receive the paste as usual, except
/// that a field marked `data-opens-links` opens Lab links.
#[hook]
pub(crate) fn use_pasted_link(open: impl Fn(&str) + 'static) {
    use_effect_with((), |()| {
        // In the capture phase, because the editor inserts the text before the event bubbles.
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let listener = web_sys::window().map(|window| {
            EventListener::new_with_options(&window, "paste", options, move |event| {
                if let Some(fragment) = pasted_fragment(event) {
                    event.prevent_default();
                    open(&fragment);
                }
            })
        });
        move || drop(listener)
    });
}

fn pasted_fragment(event: &Event) -> Option<String> {
    let text = event.dyn_ref::<ClipboardEvent>()?.clipboard_data()?.get_data("text/plain").ok()?;
    let fragment = routes::pasted_fragment(&text)?;

    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let fields = "input:not([type=range]), textarea, [contenteditable]";
    let field = target.and_then(|target| target.closest(fields).ok().flatten());
    field
        .is_none_or(|field| {
            field.has_attribute("data-opens-links") && routes::lab::url_of(&fragment).is_some()
        })
        .then_some(fragment)
}

/// Navigates to the page of this site that opens a fragment. The host of the pasted link is never
/// used.
pub(crate) fn follow(fragment: &str) {
    let own = fragment.to_owned();
    chunks::with_code_for(fragment, move || {
        let url = routes::lab::url_of(&own).or_else(|| routes::other_page(&own));
        let url = url.unwrap_or_else(|| format!("{}{own}", routes::PLAY_PAGE));
        // If the browser refuses, the current page stays usable.
        let _ = web_sys::window().map(|window| window.location().assign(&url));
    });
}
