//! Enters and leaves full-screen mode.

use web_sys::{Document, Element};

/// Asks the browser for the whole screen, as it allows after a click or a key. Without it the page has its window.
pub fn enter() {
    let root = document().and_then(|document| document.document_element());
    let _ = root.as_ref().map(Element::request_fullscreen);
}

/// Gives it back.
pub fn leave() {
    if is_on() {
        let _ = document().as_ref().map(Document::exit_fullscreen);
    }
}

/// Whether the page has it.
pub fn is_on() -> bool {
    document().is_some_and(|document| document.fullscreen_element().is_some())
}

fn document() -> Option<Document> {
    web_sys::window()?.document()
}
