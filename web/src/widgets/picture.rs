//! Exports drawings as standalone SVG and PNG images.

use js_sys::{Promise, encode_uri_component};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, CanvasRenderingContext2d, Element, HtmlCanvasElement, HtmlImageElement};

use crate::{
    platform::one_file::{escaped, style},
    run::diagram::{Size, round},
};

/// The number of pixels per unit of the drawing, enough to be sharp in print and on dense screens.
const SCALE: f64 = 2.0;
/// The maximum side length and area that all browsers support, in pixels.
const LONGEST: f64 = 16_384.0;
const GREATEST: f64 = 16_777_216.0;

/// The selector for temporary overlays and controls, which exports omit.
const NOT_DRAWN: &str = ":is(.notice,.problem,.power,.invitation)";

/// Returns the network view as a standalone SVG with a title, or `None` if it is hidden.
pub(crate) fn of_stage(title: &str) -> Option<String> {
    /// The height of the title, in pixels.
    const TITLE: i32 = 44;

    let window = web_sys::window()?;
    let scene = window.document()?.query_selector(".scene").ok().flatten()?;
    // On a phone, the Lab shows one pane at a time.
    let stage = scene.query_selector(".stage-slot").ok().flatten()?;
    if stage.client_height() == 0 {
        return None;
    }

    // An image cannot scroll, so it gets the room of whatever does so on the page.
    let words = scene.query_selector(".narration").ok().flatten()?;
    let hidden = |part: &Element| part.scroll_height() - part.client_height();
    let Size { width, height } = size_of(&scene);
    let height = height + hidden(&stage) + hidden(&words);
    let picture = stage.scroll_height();

    let font = window.get_computed_style(&words).ok()??.get_property_value("font-size").ok()?;
    let (title, scene) = (escaped(title), scene.outer_html());
    let html = format!(
        r#"<style>.flight,.arrows{{animation:none!important}} {NOT_DRAWN}{{display:none!important}}
.stage-slot{{height:{picture}px;overflow:hidden}} .narration{{min-height:0}} .scene{{grid-template-rows:auto auto minmax(0,1fr)}}</style>
<h2 style="padding:10px 12px;font-size:18px">{title}</h2><div class="exported" style="display:grid;height:{height}px;--caption:{font}">{scene}</div>"#
    );

    // Use the window's width, because the styles depend on it.
    let wide = round(window.inner_width().ok()?.as_f64()?);
    alone(&html, Size { width, height: height + TITLE }, wide, "")
}

/// Returns an element as a standalone SVG with an accessible name and a link back.
pub(crate) fn of_element(element: &Element, title: &str, link: &str) -> Option<String> {
    let (title, link) = (escaped(title), escaped(link));
    let about = format!("<title>{title}</title><desc>{link}</desc>");
    let size = size_of(element);
    alone(&element.outer_html(), size, size.width, &about)
}

fn size_of(element: &Element) -> Size {
    let bounds = element.get_bounding_client_rect();
    Size { width: round(bounds.width()), height: round(bounds.height()) }
}

/// Wraps HTML of a given size, with the page's styles, in an SVG of width `wide`.
fn alone(html: &str, Size { width, height }: Size, wide: i32, about: &str) -> Option<String> {
    let root = web_sys::window()?.document()?.document_element()?;
    let theme = root.get_attribute("data-theme").unwrap_or_default();
    let style = escaped(&style()?);

    // Unlike HTML, XML needs the SVG namespace and does not define `&nbsp;`.
    let html = html.replace("<svg ", "<svg xmlns=\"http://www.w3.org/2000/svg\" ");
    let html = html.replace("&nbsp;", "\u{a0}");

    let high = wide * height / width.max(1);
    Some(format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{wide}" height="{high}" data-theme="{theme}">
{about}<style>{style}</style><foreignObject width="{width}" height="{height}">
<body xmlns="http://www.w3.org/1999/xhtml">{html}</body></foreignObject></svg>"#
    ))
}

/// Converts a standalone SVG to a PNG, or returns `None` on failure. Very long images use a lower
/// resolution.
pub(crate) async fn png(svg: &str) -> Option<Blob> {
    let image = HtmlImageElement::new().ok()?;
    // The content security policy allows `data:` images, and they do not taint the canvas.
    let root = web_sys::window()?.document()?.document_element()?;
    // The fragment makes a sequence diagram use the page's theme rather than the system's.
    let (svg, theme) =
        (encode_uri_component(svg), root.get_attribute("data-theme").unwrap_or_default());
    image.set_src(&format!("data:image/svg+xml;charset=utf-8,{svg}#{theme}"));
    JsFuture::from(image.decode()).await.ok()?;

    let (width, height) = (f64::from(image.width()), f64::from(image.height()));
    let most = (LONGEST / width.max(height)).min((GREATEST / (width * height)).sqrt());
    let scale = SCALE.min(most);

    let canvas = web_sys::window()?.document()?.create_element("canvas").ok()?;
    let canvas: HtmlCanvasElement = canvas.dyn_into().ok()?;
    let (width, height) = ((width * scale).floor(), (height * scale).floor());
    canvas.set_width(round(width).unsigned_abs());
    canvas.set_height(round(height).unsigned_abs());
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context
        .draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)
        .ok()?;

    let drawn = Promise::new(&mut |resolve, reject| {
        if let Err(why) = canvas.to_blob(&resolve) {
            // Rejecting a promise cannot fail.
            let _ = reject.call1(&JsValue::NULL, &why);
        }
    });
    JsFuture::from(drawn).await.ok()?.dyn_into().ok()
}
