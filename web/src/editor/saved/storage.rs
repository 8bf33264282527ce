//! The services of the browser that saving needs.

use std::{cell::RefCell, fmt::Debug, ptr};

use gloo_events::EventListener;

use crate::platform::{page, storage};

/// A key and its value, or `None` to delete it.
pub(super) type Entry = (String, Option<String>);

/// A key-value store that all tabs share.
pub(crate) trait Storage: Debug {
    fn read(&self, key: &str) -> Option<String>;

    /// Sets or deletes a value. Returns whether it succeeded.
    fn write(&self, key: &str, value: Option<&str>) -> bool;

    /// Returns the current time, in milliseconds since the Unix epoch.
    fn now(&self) -> f64;

    /// Sets whether this tab has unsaved work, so that the browser asks before it leaves the page.
    fn set_unsaved(&self, has_unsaved: bool);

    /// Writes the entries in order. If one is refused, it restores the earlier ones and returns
    /// `false`.
    fn write_all(&self, entries: &[Entry]) -> bool {
        let Some(((key, value), rest)) = entries.split_first() else { return true };
        let previous = self.read(key);
        if previous == *value {
            return self.write_all(rest);
        }
        if !self.write(key, value.as_deref()) {
            return false;
        }
        let is_written = self.write_all(rest);
        if !is_written {
            self.write(key, previous.as_deref());
        }
        is_written
    }
}

impl PartialEq for dyn Storage {
    fn eq(&self, other: &Self) -> bool {
        ptr::addr_eq(self, other)
    }
}

/// The browser's local storage.
#[derive(Debug)]
pub(crate) struct Browser;

impl Storage for Browser {
    fn read(&self, key: &str) -> Option<String> {
        storage::read(key)
    }

    fn write(&self, key: &str, value: Option<&str>) -> bool {
        let Some(value) = value else {
            storage::forget(key);
            return true;
        };
        storage::keep(key, value)
    }

    fn now(&self) -> f64 {
        js_sys::Date::now()
    }

    fn set_unsaved(&self, has_unsaved: bool) {
        thread_local!(static WARNING: RefCell<Option<EventListener>> = const { RefCell::new(None) });
        WARNING.set(has_unsaved.then(page::confirm_leaving).flatten());
    }
}

#[cfg(test)]
pub(crate) use memory::Memory;

#[cfg(test)]
mod memory {
    use std::{cell::Cell, collections::BTreeMap};

    use super::{RefCell, Storage};

    /// A storage for native tests, with a quota and a clock that advances whenever it is read.
    #[derive(Debug, Default)]
    pub(crate) struct Memory {
        pub(crate) values: RefCell<BTreeMap<String, String>>,
        /// The maximum total length of the values.
        pub(crate) quota: Cell<Option<usize>>,
        pub(crate) has_unsaved: Cell<bool>,
        time: Cell<f64>,
    }

    impl Memory {
        pub(crate) fn new() -> &'static Self {
            Box::leak(Box::default())
        }

        pub(crate) fn used(&self) -> usize {
            self.values.borrow().values().map(String::len).sum()
        }
    }

    impl Storage for Memory {
        fn read(&self, key: &str) -> Option<String> {
            self.values.borrow().get(key).cloned()
        }

        fn write(&self, key: &str, value: Option<&str>) -> bool {
            let Some(value) = value else {
                self.values.borrow_mut().remove(key);
                return true;
            };
            let needed = self.used() + value.len() - self.read(key).map_or(0, |it| it.len());
            let fits = self.quota.get().is_none_or(|quota| needed <= quota);
            if fits {
                self.values.borrow_mut().insert(key.into(), value.into());
            }
            fits
        }

        fn now(&self) -> f64 {
            self.time.replace(self.time.get() + 1.0)
        }

        fn set_unsaved(&self, has_unsaved: bool) {
            self.has_unsaved.set(has_unsaved);
        }
    }
}
