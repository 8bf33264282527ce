//! The keys of the store.

use crate::protocol::Operation;

/// A key and the labels that mention it.
pub(super) struct Key {
    pub(super) name: &'static str,
    pub(super) seen: &'static str,
    pub(super) locked: &'static str,
    pub(super) awaited: &'static str,
}

macro_rules! keys {
    ($($name:literal),* $(,)?) => {
        /// All keys. Links encode their order, so only append.
        pub(super) const KEYS: [Key; NAMES.len()] = [$(Key {
            name: $name,
            seen: concat!("saw ", $name),
            locked: concat!($name, " locked by"),
            awaited: concat!($name, " awaited by"),
        }),*];
        /// The names of the keys in scripts.
        pub(super) const NAMES: &[&str] = &[$($name),*];
    };
}

keys!("x", "y", "z", "stock", "balance", "shipment", "a", "b");

impl Operation {
    /// Returns whether the operation is a write rather than a read.
    pub(super) const fn writes(self) -> bool {
        self.verb == 1
    }

    pub(super) fn key(self) -> &'static Key {
        &KEYS[usize::from(self.object)]
    }
}
