//! The keys of the store.

/// The names of the keys in scripts that name no keys of their own. Links encode their order, so
/// only append.
pub(super) const NAMES: &[&str] = &["x", "y", "z", "stock", "balance", "shipment", "a", "b"];

/// Returns the name that a key has unless its script names it.
pub(super) fn released_name(key: u8) -> &'static str {
    NAMES.get(usize::from(key)).copied().unwrap_or("?")
}
