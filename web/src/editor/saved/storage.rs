//! The services of the browser that saving needs.

use std::{cell::RefCell, collections::BTreeMap, fmt::Debug, ptr};

use gloo_events::EventListener;

use crate::platform::{keys::Key, page, storage};

/// The content of a storage.
pub(crate) type Values = BTreeMap<String, String>;

/// A key and its value, or `None` to delete it.
pub(crate) type Entry = (String, Option<String>);

/// A key-value store that all tabs share.
pub(crate) trait Storage: Debug {
    fn read(&self, key: &str) -> Option<String>;

    /// Returns the keys that have a value.
    fn keys(&self) -> Vec<String>;

    /// Sets or deletes a value. Returns whether it succeeded.
    fn write(&self, key: &str, value: Option<&str>) -> bool;

    /// Returns the current time, in milliseconds since the Unix epoch.
    fn now(&self) -> f64;

    /// Sets whether this tab has unsaved work, so that the browser asks before it leaves the page.
    fn set_unsaved(&self, has_unsaved: bool);

    fn values(&self) -> Values {
        self.keys().into_iter().filter_map(|key| self.read(&key).map(|it| (key, it))).collect()
    }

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
        storage::read(Key::parse(key)?)
    }

    fn keys(&self) -> Vec<String> {
        storage::keys("")
    }

    fn write(&self, key: &str, value: Option<&str>) -> bool {
        let Some(key) = Key::parse(key) else { return false };
        let Some(value) = value else {
            storage::forget(key);
            return true;
        };
        storage::keep_work(key, value)
    }

    fn now(&self) -> f64 {
        js_sys::Date::now()
    }

    fn set_unsaved(&self, has_unsaved: bool) {
        thread_local!(static WARNING: RefCell<Option<EventListener>> = const { RefCell::new(None) });
        WARNING.set(has_unsaved.then(page::confirm_leaving).flatten());
    }
}

/// A copy of a storage, on which an export or an import works.
impl Storage for RefCell<Values> {
    fn read(&self, key: &str) -> Option<String> {
        self.borrow().get(key).cloned()
    }

    fn keys(&self) -> Vec<String> {
        self.borrow().keys().cloned().collect()
    }

    fn write(&self, key: &str, value: Option<&str>) -> bool {
        match value {
            Some(value) => self.borrow_mut().insert(key.into(), value.into()),
            None => self.borrow_mut().remove(key),
        };
        true
    }

    fn now(&self) -> f64 {
        0.0
    }

    fn set_unsaved(&self, _: bool) {}
}

#[cfg(test)]
pub(crate) use memory::Memory;

#[cfg(test)]
mod memory {
    use std::cell::Cell;

    use super::{Key, RefCell, Storage, Values};

    /// A storage for native tests, with a quota. All of them share a clock, which advances whenever
    /// it is read.
    #[derive(Debug, Default)]
    pub(crate) struct Memory {
        pub(crate) values: RefCell<Values>,
        /// The maximum total length of the values.
        pub(crate) quota: Cell<Option<usize>>,
        pub(crate) has_unsaved: Cell<bool>,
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

        fn keys(&self) -> Vec<String> {
            self.values.keys()
        }

        fn write(&self, key: &str, value: Option<&str>) -> bool {
            assert!(Key::parse(key).is_some(), "add `{key}` to web/src/platform/keys.rs");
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
            thread_local!(static TIME: Cell<f64> = const { Cell::new(1e12) });
            TIME.replace(TIME.get() + 1.0)
        }

        fn set_unsaved(&self, has_unsaved: bool) {
            self.has_unsaved.set(has_unsaved);
        }
    }
}
