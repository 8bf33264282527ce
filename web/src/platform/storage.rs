//! Local and session storage. If storage is unavailable, every key reads as missing.

use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Storage;

use super::keys::{self, Key};

/// The time between two requests for persistent storage, in milliseconds: one week.
const PERSISTENCE_INTERVAL: f64 = 7.0 * 24.0 * 60.0 * 60.0 * 1000.0;

fn storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

/// Reads a value from local storage.
pub(crate) fn read(key: Key<'_>) -> Option<String> {
    read_in(storage(), key.name())
}

fn read_in(storage: Option<Storage>, key: &str) -> Option<String> {
    storage?.get_item(key).ok().flatten()
}

/// Writes a value immediately, since the page may close at any time. Returns whether it succeeded.
pub(crate) fn keep(key: Key<'_>, text: &str) -> bool {
    keep_in(storage(), key.name(), text)
}

/// Like [`keep`], for something that the user has made.
pub(crate) fn keep_work(key: Key<'_>, text: &str) -> bool {
    let is_kept = keep(key, text);
    if is_kept {
        request_persistence();
    }
    is_kept
}

fn keep_in(storage: Option<Storage>, key: &str, text: &str) -> bool {
    storage.is_some_and(|storage| storage.set_item(key, text).is_ok())
}

/// Removes a value from local storage.
pub(crate) fn forget(key: Key<'_>) {
    if let Some(storage) = storage() {
        // Removal fails only if storage is unavailable, and then it holds nothing.
        let _ = storage.remove_item(key.name());
    }
}

/// Returns the keys in local storage that start with `prefix`.
pub(crate) fn keys(prefix: &str) -> Vec<String> {
    let Some(storage) = storage() else { return vec![] };
    let keys = (0..storage.length().unwrap_or(0)).filter_map(|nth| storage.key(nth).ok().flatten());
    keys.filter(|key| key.starts_with(prefix)).collect()
}

/// Asks the browser not to evict the site's storage. A browser may grant what it has refused before,
/// but it may also prompt the user, so the request is repeated only after an interval. Once it is
/// granted, repeating it has no effect.
fn request_persistence() {
    let now = js_sys::Date::now();
    let last = read(keys::PERSISTENCE_REQUESTED).map(|text| js_sys::Date::parse(&text));
    if last.is_some_and(|last| (now - last).abs() < PERSISTENCE_INTERVAL) {
        return;
    }

    // The API is missing in older browsers, and on pages that are not served securely.
    let manager = web_sys::window().map(|window| window.navigator().storage());
    let Some(manager) = manager.filter(|it| !it.is_undefined()) else { return };
    // Without its time in storage, the request would be repeated at every save.
    let time = String::from(js_sys::Date::new_0().to_iso_string());
    if keep(keys::PERSISTENCE_REQUESTED, &time)
        && let Ok(request) = manager.persist()
    {
        // After a refusal, storage works as before.
        spawn_local(async { drop(JsFuture::from(request).await) });
    }
}

/// Returns the session storage, which survives a reload but not closing the tab.
fn tab_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

/// Reads a value from session storage.
pub(crate) fn read_in_tab(key: &str) -> Option<String> {
    read_in(tab_storage(), key)
}

/// Writes a value to session storage. On failure, the previous value remains.
pub(crate) fn keep_in_tab(key: &str, text: &str) {
    keep_in(tab_storage(), key, text);
}
