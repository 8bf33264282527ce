//! Local and session storage. If storage is unavailable, every key reads as missing.

use web_sys::Storage;

fn storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

/// The text of a key.
pub fn read(key: &str) -> Option<String> {
    read_in(storage(), key)
}

fn read_in(storage: Option<Storage>, key: &str) -> Option<String> {
    storage?.get_item(key).ok().flatten()
}

/// Keeps a text, at once: a page may be closed at any time. Tells whether the browser lets it.
pub fn keep(key: &str, text: &str) -> bool {
    keep_in(storage(), key, text)
}

fn keep_in(storage: Option<Storage>, key: &str, text: &str) -> bool {
    storage.is_some_and(|storage| storage.set_item(key, text).is_ok())
}

/// Forgets what is kept under a key.
pub fn forget(key: &str) {
    if let Some(storage) = storage() {
        // A storage that cannot be written keeps nothing that there would be to forget.
        let _ = storage.remove_item(key);
    }
}

/// The storage of this tab: it outlives a reload, and ends with the tab.
fn tab_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

/// The text that this tab has under a key.
pub fn read_in_tab(key: &str) -> Option<String> {
    read_in(tab_storage(), key)
}

/// Keeps a text for as long as this tab is open. Where the browser does not let it, the text before it stays.
pub fn keep_in_tab(key: &str, text: &str) {
    keep_in(tab_storage(), key, text);
}
