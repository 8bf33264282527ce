//! Listens for URL changes caused by links, the address bar or the browser's history.

use web_sys::{Event, EventTarget};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::platform::page;

/// Calls `changed` with the new fragment on every change after the first render. Only that render's callback is used.
///
/// Call this before any hook that writes the URL, or the page's own first write counts as a change.
#[hook]
pub fn use_hash_change(changed: impl Fn(String) + 'static) {
    let changed = use_callback((), move |(): (), ()| changed(page::fragment()));
    let heard = use_callback(changed.clone(), |_: Event, changed| changed.emit(()));
    use_listener(|| web_sys::window().map(EventTarget::from), "hashchange", heard);
    let first = use_memo((), |()| page::fragment());
    use_effect_with((), move |()| {
        // On a slow device it can change before the listener is attached.
        if *first != page::fragment() {
            changed.emit(());
        }
    });
}
