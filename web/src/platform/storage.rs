//! Local and session storage. If storage is unavailable, every key reads as missing.

use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Storage;

/// The key that is present once persistent storage has been requested.
const PERSISTENCE_KEY: &str = "coordinator-persistence-requested";

fn storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

/// Reads a value from local storage.
pub fn read(key: &str) -> Option<String> {
    read_in(storage(), key)
}

fn read_in(storage: Option<Storage>, key: &str) -> Option<String> {
    storage?.get_item(key).ok().flatten()
}

/// Writes a value immediately, since the page may close at any time. Returns whether it succeeded.
pub fn keep(key: &str, text: &str) -> bool {
    keep_in(storage(), key, text)
}

fn keep_in(storage: Option<Storage>, key: &str, text: &str) -> bool {
    storage.is_some_and(|storage| storage.set_item(key, text).is_ok())
}

/// Removes a value from local storage.
pub fn forget(key: &str) {
    if let Some(storage) = storage() {
        // Removal fails only if storage is unavailable, and then it holds nothing.
        let _ = storage.remove_item(key);
    }
}

/// Returns the keys in local storage that start with `prefix`.
pub(crate) fn keys(prefix: &str) -> Vec<String> {
    let Some(storage) = storage() else { return vec![] };
    let keys = (0..storage.length().unwrap_or(0)).filter_map(|nth| storage.key(nth).ok().flatten());
    keys.filter(|key| key.starts_with(prefix)).collect()
}

/// Asks the browser not to evict the site's storage. It asks only once, because a browser may
/// prompt the user.
pub(crate) fn request_persistence() {
    if read(PERSISTENCE_KEY).is_some() {
        return;
    }

    // The API is missing in older browsers, and on pages that are not served securely.
    let request = web_sys::window().and_then(|window| window.navigator().storage().persist().ok());
    if let Some(request) = request {
        keep(PERSISTENCE_KEY, "yes");
        // After a refusal, storage works as before.
        spawn_local(async { drop(JsFuture::from(request).await) });
    }
}

/// Returns the session storage, which survives a reload but not closing the tab.
fn tab_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

/// Reads a value from session storage.
pub fn read_in_tab(key: &str) -> Option<String> {
    read_in(tab_storage(), key)
}

/// Writes a value to session storage. On failure, the previous value remains.
pub fn keep_in_tab(key: &str, text: &str) {
    keep_in(tab_storage(), key, text);
}
