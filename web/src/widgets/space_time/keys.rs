//! The zoom shortcuts `+`, `-` and `0`, which apply unless the focused element uses the key. On a
//! page with several runs, they affect the run that has the focus.

use wasm_bindgen::JsCast as _;
use web_sys::{Element, Event, EventTarget, KeyboardEvent, Node};
use yew::prelude::*;

use crate::{
    hooks::{use_keys::is_for_the_page, use_listener::use_listener},
    run::diagram::columns::{NORMAL_ZOOM, ZOOMS},
};

/// The attribute that marks an element as handling its own shortcuts.
pub(crate) const OWN_KEYS: &str = "data-own-keys";

/// Installs the zoom shortcuts for the diagram at `root`.
#[hook]
pub(super) fn use_zoom_keys(root: &NodeRef, zoom: usize, to_zoom: &Callback<usize>) {
    let inputs = (root.clone(), zoom, to_zoom.clone());
    let heard = use_callback(inputs, |event: Event, (root, zoom, to_zoom)| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        if event.ctrl_key() || event.alt_key() || event.meta_key() || !is_for_the_page(event) {
            return;
        }
        if !concerns(event, root) {
            return;
        }
        match event.key().as_str() {
            "+" | "=" => to_zoom.emit((zoom + 1).min(ZOOMS.len() - 1)),
            "-" => to_zoom.emit(zoom.saturating_sub(1)),
            "0" => to_zoom.emit(NORMAL_ZOOM),
            _ => {}
        }
    });
    use_listener(|| web_sys::window().map(EventTarget::from), "keydown", heard);
}

/// Returns whether a key event applies to this diagram.
fn concerns(event: &KeyboardEvent, root: &NodeRef) -> bool {
    let home = root
        .cast::<Element>()
        .and_then(|root| root.closest(&format!("[{OWN_KEYS}]")).ok().flatten());
    let target = event.target().and_then(|target| target.dyn_into::<Node>().ok());
    home.is_none_or(|home| home.contains(target.as_ref()))
}
