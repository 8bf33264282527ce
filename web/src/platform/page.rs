//! Reads and changes the page's URL, and reads its root attributes.

use wasm_bindgen::JsValue;

/// The way from this page to the folder of the playground, with its last `/`: a page of Learn says it in its first
/// tag, and the playground itself is there.
pub fn root() -> String {
    root_attribute("data-root").unwrap_or_else(|| "./".into())
}

/// What the program mounts on this page, if it is not the playground.
pub fn mounts() -> Option<String> {
    root_attribute("data-mounts")
}

/// What the page says of itself in its first tag.
fn root_attribute(attribute: &str) -> Option<String> {
    let document = web_sys::window().and_then(|window| window.document());
    document?.document_element()?.get_attribute(attribute)
}

/// What stands behind the `#` of this page's address, with that mark; empty if there is nothing.
pub fn fragment() -> String {
    web_sys::window().and_then(|window| window.location().hash().ok()).unwrap_or_default()
}

/// The same as a person reads it.
pub fn decoded_fragment() -> String {
    let hash = fragment();
    js_sys::decode_uri(&hash).ok().and_then(|text| text.as_string()).unwrap_or(hash)
}

/// Leads to another page, by its address from this one. The browser's way back does not lead here again.
pub fn go_on_to(address: &str) {
    // A browser that refuses stays where it is.
    let _ = web_sys::window().map(|window| window.location().replace(address));
}

/// Navigates to a URL and adds it to the browser's history.
pub fn navigate(url: &str) {
    // If the browser refuses, the current page remains usable.
    let _ = web_sys::window().map(|window| window.location().assign(url));
}

/// Writes the whole address of this page. The browser's way back stays what it is.
pub fn write_address(address: &str) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    // A browser that refuses keeps its old address; nothing else depends on it.
    let _ = history.map(|it| it.replace_state_with_url(&JsValue::NULL, "", Some(address)));
}

/// Returns the hash of this build's worker. Only the main page has it.
pub fn worker_build() -> String {
    root_attribute("data-worker").unwrap_or_default()
}
