//! The window's layout, and estimates of the size of the drawings for the first paint, before they
//! can be measured.

use web_sys::{Event, EventTarget, MediaQueryList};
use yew::prelude::*;

use crate::{
    hooks::use_listener::use_listener,
    platform::focus,
    run::diagram::{Size, round},
};

/// Estimates the space that the style sheets give the network view.
pub(crate) fn stage_room() -> Size {
    let Size { width, height } = size();
    if is_wide() {
        let side = ((width * 31 + 50) / 100).clamp(320, 480);
        let caption = ((height * 89 + 500) / 1000).clamp(63, 89);
        Size { width: width - side - 46, height: height - caption - 274 }
    } else if width >= 640 && height <= 520 {
        Size { width: (width * 52 / 100).min(width - 334), height: height - 44 }
    } else {
        Size { width: width - 18, height: (height - 440).clamp(260, 530) }
    }
}

/// Returns whether the window uses the wide layout, as defined by `narrow.css`.
pub(crate) fn is_wide() -> bool {
    !narrow_query().is_some_and(|query| query.matches())
}

/// Returns [`is_wide`], and renders again when it changes.
#[hook]
pub(crate) fn use_is_wide() -> bool {
    let wide = use_state_eq(is_wide);
    let changed = use_callback(wide.setter(), |_: Event, wide| wide.set(is_wide()));
    use_listener(|| narrow_query().map(EventTarget::from), "change", changed);
    *wide
}

/// Scrolls just enough to reveal the picture of Play or Present. Does nothing on other pages.
pub(crate) fn show_picture() {
    // In landscape, the picture is fixed, but its caption scrolls.
    focus::show_first(".play .narration");
    focus::show_first(":is(.play, .present) .stage-slot");
}

/// Returns the media query of `narrow.css`, or `None` during prerendering.
fn narrow_query() -> Option<MediaQueryList> {
    if cfg!(not(target_arch = "wasm32")) {
        return None;
    }
    web_sys::window()?.match_media("(max-width: 820px), (max-height: 520px)").ok()?
}

/// Returns the window size, or a laptop's size during prerendering.
fn size() -> Size {
    const LAPTOP: Size = Size { width: 1_440, height: 900 };
    if cfg!(not(target_arch = "wasm32")) {
        return LAPTOP;
    }
    let size = web_sys::window().and_then(|window| {
        let (width, height) = (window.inner_width().ok()?, window.inner_height().ok()?);
        Some(Size { width: round(width.as_f64()?), height: round(height.as_f64()?) })
    });
    size.unwrap_or(LAPTOP)
}
