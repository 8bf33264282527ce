//! Reads and changes the page's URL, and reads its root attributes.

use coordinator_input::repair_link;
use gloo_events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsValue;

/// The state of a history entry that [`write_edit`] has added. The browser keeps it across a reload.
const EDITS: &str = "edits";
/// The state of the history entry before that one.
const BEFORE_EDITS: &str = "before-edits";

/// Returns the relative path to the site root. Learn pages declare it, with a trailing `/`, on
/// their root element. The playground is already at the root.
pub(crate) fn root() -> String {
    root_attribute("data-root").unwrap_or_else(|| "./".into())
}

/// Converts a URL relative to the site root to an absolute one.
pub(crate) fn absolute(url: &str) -> String {
    let relative = format!("{}{url}", root());
    let here = web_sys::window().and_then(|window| window.location().href().ok());
    let resolved = here.and_then(|here| web_sys::Url::new_with_base(&relative, &here).ok());
    resolved.map_or(relative, |url| url.href())
}

/// Returns the name of the view to mount, or `None` for the playground.
pub fn mounts() -> Option<String> {
    root_attribute("data-mounts")
}

/// Returns an attribute of the root element.
fn root_attribute(attribute: &str) -> Option<String> {
    // The first view is prerendered natively, without a document.
    if cfg!(not(target_arch = "wasm32")) {
        return None;
    }
    let document = web_sys::window().and_then(|window| window.document());
    document?.document_element()?.get_attribute(attribute)
}

/// Returns the URL fragment including the `#`, or an empty string if there is none. Every page
/// reads its URL here, so this also removes the additions of chat and mail programs.
pub(crate) fn fragment() -> String {
    repair_link(&raw_fragment()).into_owned()
}

/// Returns the URL fragment without repairs, whose code is not in the first load.
pub fn raw_fragment() -> String {
    web_sys::window().and_then(|window| window.location().hash().ok()).unwrap_or_default()
}

/// Returns the percent-decoded URL fragment.
pub(crate) fn decoded_fragment() -> String {
    let hash = fragment();
    js_sys::decode_uri(&hash).ok().and_then(|text| text.as_string()).unwrap_or(hash)
}

/// Redirects to a relative URL, replacing the current history entry.
pub fn go_on_to(address: &str) {
    // If the browser refuses, the current page remains open.
    let _ = web_sys::window().map(|window| window.location().replace(address));
}

/// Navigates to a URL and adds it to the browser's history.
pub(crate) fn navigate(url: &str) {
    // If the browser refuses, the current page remains usable.
    let _ = web_sys::window().map(|window| window.location().assign(url));
}

/// Replaces the page's URL without adding a history entry.
pub fn write_address(address: &str) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    // If the browser refuses, the old URL remains; nothing else depends on it.
    let _ = history.map(|it| it.replace_state_with_url(&it.state()?, "", Some(address)));
}

/// Writes the URL of an edit. The first edit of what was opened adds a history entry, and later
/// ones share it, so that Back undoes them all before it leaves the page. Undo is an edit too, and
/// leaves the entry in place.
pub(crate) fn write_edit(address: &str) {
    let Some(history) = web_sys::window().and_then(|window| window.history().ok()) else { return };
    if is_in_edits() {
        return write_address(address);
    }

    // If the browser refuses, the old URL remains; nothing else depends on it.
    let _ = history.replace_state(&BEFORE_EDITS.into(), "");
    let _ = history.push_state_with_url(&EDITS.into(), "", Some(address));
}

/// Returns whether the current history entry was added by [`write_edit`].
pub(crate) fn is_in_edits() -> bool {
    entry_state().is_some_and(|state| state == EDITS)
}

/// Returns whether [`write_edit`] has added an entry after the current one.
pub(crate) fn is_before_edits() -> bool {
    entry_state().is_some_and(|state| state == BEFORE_EDITS)
}

fn entry_state() -> Option<JsValue> {
    web_sys::window()?.history().ok()?.state().ok()
}

/// Adds a history entry for a URL without loading it.
pub(crate) fn push_address(address: &str) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    // If the browser refuses, the old URL remains; nothing else depends on it.
    let _ = history.map(|it| it.push_state_with_url(&JsValue::NULL, "", Some(address)));
}

/// Returns whether the current history entry was added by [`push_view`].
pub(crate) fn is_in_view() -> bool {
    entry_state() == Some(JsValue::TRUE)
}

/// Adds a history entry for a view that has no URL of its own, so that Back leaves the view and not
/// the page.
pub(crate) fn push_view() {
    let history = web_sys::window().and_then(|window| window.history().ok());
    // If the browser refuses, the view's own button still closes it.
    let _ = history.map(|it| it.push_state(&JsValue::TRUE, ""));
}

/// Goes to the previous history entry.
pub(crate) fn go_back() {
    // If the browser refuses, the history keeps one entry too many.
    let _ = web_sys::window().map(|window| window.history().and_then(|it| it.back()));
}

/// Asks the user a question, and returns whether they agreed.
pub(crate) fn confirm(question: &str) -> bool {
    web_sys::window().is_some_and(|window| window.confirm_with_message(question) == Ok(true))
}

/// Makes the browser ask before it leaves the page, until the listener is dropped.
pub(crate) fn confirm_leaving() -> Option<EventListener> {
    let (window, options) = (web_sys::window()?, EventListenerOptions::enable_prevent_default());
    Some(EventListener::new_with_options(
        &window,
        "beforeunload",
        options,
        web_sys::Event::prevent_default,
    ))
}

/// Returns the hash of this build's workers and runner. In the URL of such a file, it keeps the
/// browser from using a cached file of another build.
pub(crate) fn worker_build() -> String {
    // The first view is prerendered natively, without a document.
    if cfg!(not(target_arch = "wasm32")) {
        return String::new();
    }
    let document = web_sys::window().and_then(|window| window.document());
    let tag = document.and_then(|it| it.query_selector("meta[name=coordinator-build]").ok()?);
    tag.and_then(|tag| tag.get_attribute("content")).unwrap_or_default()
}
