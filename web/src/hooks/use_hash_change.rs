//! Listens for URL changes caused by links, the address bar or the browser's history.

use std::{
    cell::{Cell, RefCell},
    rc::Rc,
};

use web_sys::{Event, EventTarget};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::platform::page;

/// Calls `changed` with the new fragment on every change after the first render. Only that render's
/// callback is used.
///
/// The page must make its own changes to the URL through the returned writer.
#[hook]
pub(crate) fn use_hash_change(changed: impl Fn(String) + 'static) -> UrlWriter {
    let seen = use_memo((), |()| Seen { fragment: page::fragment().into(), navigations: 0.into() });
    let changed = use_callback(seen.clone(), move |(): (), seen| {
        seen.fragment.replace(page::fragment());
        seen.navigations.set(seen.navigations.get().wrapping_add(1));
        changed(page::fragment());
    });
    let on_hash_change = use_callback(changed.clone(), |_: Event, changed| changed.emit(()));
    use_listener(|| web_sys::window().map(EventTarget::from), "hashchange", on_hash_change);

    let writer = UrlWriter { seen: seen.clone(), navigations: seen.navigations.get() };
    use_effect_with((), move |()| {
        // On a slow device, the fragment can change before the listener is attached.
        if !seen.is_current() {
            changed.emit(());
        }
    });
    writer
}

/// The URL changes that the page has handled.
#[derive(PartialEq)]
struct Seen {
    /// The fragment last read or written.
    fragment: RefCell<String>,
    /// The number of navigations handled.
    navigations: Cell<u32>,
}

impl Seen {
    fn is_current(&self) -> bool {
        *self.fragment.borrow() == page::fragment()
    }
}

/// Writes the URL on behalf of one render, unless there is a navigation that the render does not
/// reflect.
///
/// The browser changes the URL before it fires `hashchange`, and Yew renders later still. An effect
/// or timer that runs in between would overwrite the new URL with the old state.
#[derive(Clone)]
pub(crate) struct UrlWriter {
    seen: Rc<Seen>,
    /// The number of navigations handled before the render.
    navigations: u32,
}

impl UrlWriter {
    /// Replaces the URL of the current history entry.
    pub(crate) fn replace(&self, url: &str) {
        self.write(page::write_address, url);
    }

    /// Writes the URL of an edit; see [`page::write_edit`].
    pub(crate) fn edit(&self, url: &str) {
        self.write(page::write_edit, url);
    }

    /// Adds a history entry.
    pub(crate) fn push(&self, url: &str) {
        self.write(page::push_address, url);
    }

    fn write(&self, write: fn(&str), url: &str) {
        if self.navigations == self.seen.navigations.get() && self.seen.is_current() {
            write(url);
            self.seen.fragment.replace(page::fragment());
        }
    }
}
