//! Reads a text area's selection and makes edits that the browser can undo.

use core::ops::Range;

use coordinator_core::num::bounded;
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlTextAreaElement};

/// Returns the selection, in UTF-16 code units.
pub fn selected(area: &HtmlTextAreaElement) -> Range<usize> {
    let place = |found: Result<Option<u32>, _>| found.ok().flatten().unwrap_or(0) as usize;
    place(area.selection_start())..place(area.selection_end())
}

/// Focuses the field and selects a range of UTF-16 code units.
pub fn select(area: &HtmlTextAreaElement, part: Range<usize>) {
    let (start, end) = (bounded(part.start), bounded(part.end));
    // If the field refuses the focus or the selection, it is left unchanged.
    let _ = area.focus();
    let _ = area.set_selection_range(start, end);
}

/// Replaces a range of UTF-16 code units as if the text were typed, firing the usual `input` event.
pub fn write(area: &HtmlTextAreaElement, part: Range<usize>, text: &str) {
    select(area, part);
    let document = web_sys::window().and_then(|window| window.document());
    let document = document.and_then(|document| document.dyn_into::<HtmlDocument>().ok());
    let Some(document) = document else { return };

    // `execCommand` is deprecated, but it is the only way to keep the browser's undo history.
    let _ = if text.is_empty() {
        document.exec_command("delete")
    } else {
        document.exec_command_with_show_ui_and_value("insertText", false, text)
    };
}
