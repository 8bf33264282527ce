//! Exports the step graph as an SVG that needs no style sheet.

use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::platform::focus::elements;

/// The properties that the style sheet sets, which are also presentation attributes.
const PROPERTIES: [&str; 5] =
    ["fill", "stroke", "stroke-width", "stroke-dasharray", "stroke-linecap"];
const TEXT_PROPERTIES: [&str; 5] =
    ["fill", "font-family", "font-size", "font-weight", "text-anchor"];
/// The attributes that have a meaning only in the page. A label may also contain a `<`, which XML
/// forbids there.
const INTERACTIVE: [&str; 6] = ["class", "style", "role", "tabindex", "aria-current", "aria-label"];

/// Returns the graph on the page, in the colours of the current theme.
pub(in super::super) fn svg() -> Option<String> {
    let window = web_sys::window()?;
    let graph = window.document()?.query_selector(".step-graph-pane > svg").ok()??;
    let style = |element: &Element, name| {
        window.get_computed_style(element).ok()??.get_property_value(name).ok()
    };

    let copy: Element = graph.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    let all = |root: &Element| root.query_selector_all("*").ok().as_ref().map(elements);
    for (original, element) in all(&graph)?.iter().zip(all(&copy)?) {
        let properties = match &*element.tag_name() {
            "path" => &PROPERTIES[..],
            "text" => &TEXT_PROPERTIES,
            _ => &[],
        };
        for name in properties {
            element.set_attribute(name, &style(original, name)?).ok()?;
        }
        if element.matches(".step-ring").ok()? {
            element.remove();
        }
        INTERACTIVE.iter().try_for_each(|it| element.remove_attribute(it)).ok()?;
    }

    INTERACTIVE.iter().try_for_each(|it| copy.remove_attribute(it)).ok()?;
    copy.set_attribute("xmlns", "http://www.w3.org/2000/svg").ok()?;

    let background = style(&graph.closest(".saga-steps").ok()??, "background-color")?;
    let backdrop = format!(r#"<rect width="100%" height="100%" fill="{background}"/>"#);
    copy.insert_adjacent_html("afterbegin", &backdrop).ok()?;
    // XML does not define `&nbsp;`.
    Some(copy.outer_html().replace("&nbsp;", "\u{a0}"))
}
