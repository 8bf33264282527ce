//! Focus and scrolling.

use wasm_bindgen::JsCast;
use web_sys::{
    Document, Element, HtmlElement, NodeList, ScrollIntoViewOptions, ScrollLogicalPosition,
    SvgElement,
};

/// Returns the focused element.
pub(crate) fn active() -> Option<Element> {
    document()?.active_element()
}

/// Returns whether nothing is focused or the focused element is no longer focusable.
pub(crate) fn is_lost() -> bool {
    active().is_none_or(|element| {
        element.tag_name() == "BODY" || element.matches(":disabled").unwrap_or(false)
    })
}

/// Focuses an element and returns whether it succeeded. On failure the focus is unchanged.
pub(crate) fn give(element: &Element) -> bool {
    if let Some(element) = element.dyn_ref::<HtmlElement>() {
        return element.focus().is_ok();
    }
    element.dyn_ref::<SvgElement>().is_some_and(|element| element.focus().is_ok())
}

/// Focuses the first element that matches `selector`, and returns whether it succeeded.
pub(crate) fn give_first(selector: &str) -> bool {
    first(selector).is_some_and(|element| give(&element))
}

/// Scrolls just enough to reveal the first element that matches `selector`.
pub(crate) fn show_first(selector: &str) {
    if let Some(element) = first(selector) {
        let options = ScrollIntoViewOptions::new();
        options.set_block(ScrollLogicalPosition::Nearest);
        options.set_inline(ScrollLogicalPosition::Nearest);
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

/// Clicks the first element that matches `selector`.
pub(crate) fn click_first(selector: &str) {
    if let Some(element) = first(selector).and_then(|found| found.dyn_into::<HtmlElement>().ok()) {
        element.click();
    }
}

/// Returns the first element that matches `selector`.
pub(crate) fn first(selector: &str) -> Option<Element> {
    document()?.query_selector(selector).ok().flatten()
}

/// Returns the elements that match `selector`, in document order.
pub(crate) fn stops(selector: &str) -> Vec<Element> {
    let found = document().and_then(|document| document.query_selector_all(selector).ok());
    found.as_ref().map_or_default(elements)
}

/// Collects the elements of a node list.
pub(crate) fn elements(list: &NodeList) -> Vec<Element> {
    (0..list.length()).filter_map(|nth| list.get(nth)?.dyn_into().ok()).collect()
}

fn document() -> Option<Document> {
    web_sys::window()?.document()
}
