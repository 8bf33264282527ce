//! Opens and closes native dialogs and popovers.

use wasm_bindgen::JsCast;
use web_sys::{Document, HtmlDialogElement, HtmlElement};

/// Opens the dialog with this id over the page.
pub(crate) fn open(id: &str) {
    let element = document().and_then(|document| document.get_element_by_id(id));
    if let Some(dialog) = element.and_then(|element| element.dyn_into::<HtmlDialogElement>().ok()) {
        // An error for a dialog that is already open is harmless.
        let _ = dialog.show_modal();
    }
}

/// Closes the popover with this id, if it is open.
pub(crate) fn close_popover(id: &str) {
    let element = document().and_then(|document| document.get_element_by_id(id));
    if let Some(popover) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        // An error for a popover that is already closed is harmless.
        let _ = popover.hide_popover();
    }
}

/// Returns whether a dialog or popover is open, in which case it handles the keyboard.
pub(crate) fn is_open() -> bool {
    let open = document()
        .and_then(|document| document.query_selector("dialog[open], :popover-open").ok().flatten());
    open.is_some()
}

fn document() -> Option<Document> {
    web_sys::window()?.document()
}
