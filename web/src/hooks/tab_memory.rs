//! Texts that outlive the view that made them, and a reload, until the tab closes: input that has
//! not been applied, the addresses of Compare's views, and the results of batches.

use std::cell::RefCell;

use crate::{
    platform::storage,
    run::model::packed::{pack, unpack},
};

/// The storage key, which ends with the format version.
const KEY: &str = "coordinator-tab-memory-1";
/// The maximum number of texts. The one that was written longest ago makes room.
const MAX_TEXTS: usize = 64;
/// The maximum size of all texts and names that survive a reload, in bytes. It has room for the
/// largest saga definition.
const MAX_STORED: usize = 2_200_000;

/// Names and their texts, oldest first.
#[derive(Debug, Default)]
struct Memory(Vec<(String, String)>);

impl Memory {
    fn get(&self, name: &str) -> Option<String> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, text)| text.clone())
    }

    fn set(&mut self, name: &str, text: Option<String>) {
        self.0.retain(|(known, _)| known != name);
        self.0.extend(text.map(|text| (name.to_owned(), text)));
        if self.0.len() > MAX_TEXTS {
            self.0.remove(0);
        }
    }

    fn packed(&self) -> String {
        let (mut stored, mut room) = (Vec::new(), MAX_STORED);
        for entry @ (name, text) in self.0.iter().rev() {
            if let Some(left) = room.checked_sub(name.len() + text.len()) {
                room = left;
                stored.insert(0, entry);
            }
        }
        pack(&stored)
    }

    fn unpacked(text: &str) -> Self {
        Self(unpack(text).unwrap_or_default())
    }
}

thread_local! {
    /// The working copy, so that typing does not depend on storage being available.
    static MEMORY: RefCell<Memory> =
        RefCell::new(Memory::unpacked(&storage::read_in_tab(KEY).unwrap_or_default()));
}

/// Returns the text that has this name.
pub(crate) fn get(name: &str) -> Option<String> {
    // Views are also rendered natively, without a tab.
    if cfg!(not(target_arch = "wasm32")) {
        return None;
    }
    MEMORY.with_borrow(|memory| memory.get(name))
}

/// Sets or removes the text that has this name.
pub(crate) fn set(name: &str, text: Option<String>) {
    MEMORY.with_borrow_mut(|memory| {
        memory.set(name, text);
        storage::keep_in_tab(KEY, &memory.packed());
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_1_is_read() {
        let stored = "\u{2}\u{1}a\u{3}one\u{1}b\u{2}\u{c3}\u{bc}";
        let memory = Memory::unpacked(stored);
        assert_eq!(["a", "b"].map(|name| memory.get(name).unwrap()), ["one", "ü"]);
        assert_eq!((KEY, &*memory.packed()), ("coordinator-tab-memory-1", stored));
    }

    #[test]
    fn the_largest_saga_survives_a_reload_in_place_of_an_older_text() {
        let mut memory = Memory::default();
        for name in ["older", "newer"] {
            memory.set(name, Some("x".repeat(2 << 20)));
        }
        let reloaded = Memory::unpacked(&memory.packed());
        assert_eq!(["older", "newer"].map(|name| reloaded.get(name).is_some()), [false, true]);
    }

    #[test]
    fn a_reload_keeps_the_latest_texts_that_fit() {
        let mut memory = Memory::default();
        for number in 0..MAX_TEXTS {
            memory.set(&number.to_string(), Some("old".into()));
        }
        memory.set("0", Some("“new”\n".into()));
        memory.set("long", Some("x".repeat(MAX_STORED)));
        memory.set("2", None);
        assert!(memory.get("long").is_some());

        let reloaded = Memory::unpacked(&memory.packed());
        let texts = ["0", "1", "2", "3", "long"].map(|name| reloaded.get(name));
        assert_eq!(texts, [Some("“new”\n".into()), None, None, Some("old".into()), None]);
        assert_eq!(Memory::unpacked("damaged").get("0"), None);
    }
}
