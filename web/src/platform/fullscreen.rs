//! Enters and leaves full-screen mode.

use web_sys::{Document, Element};

/// Requests full-screen mode, which requires a user gesture. If refused, the page stays in its
/// window.
pub(crate) fn enter() {
    let root = document().and_then(|document| document.document_element());
    let _ = root.as_ref().map(Element::request_fullscreen);
}

/// Leaves full-screen mode.
pub(crate) fn leave() {
    if is_on() {
        let _ = document().as_ref().map(Document::exit_fullscreen);
    }
}

/// Returns whether the page is in full-screen mode.
pub(crate) fn is_on() -> bool {
    document().is_some_and(|document| document.fullscreen_element().is_some())
}

fn document() -> Option<Document> {
    web_sys::window()?.document()
}
