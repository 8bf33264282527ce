//! Estimates the size of the drawings from the window size, for the first paint before they can be measured.

use crate::run::diagram::{Size, round};

/// Estimates the space that the style sheets give the network view.
pub fn stage_room() -> Size {
    let Size { width, height } = size();
    if is_wide() {
        let side = ((width * 31 + 50) / 100).clamp(320, 480);
        let caption = ((height * 89 + 500) / 1000).clamp(63, 89);
        Size { width: width - side - 46, height: height - caption - 296 }
    } else {
        Size { width: width - 18, height: (height - 540).clamp(220, 420) }
    }
}

/// Estimates the space for a sequence diagram.
pub fn diagram_room() -> Size {
    Size { width: stage_room().width, height: size().height / 3 }
}

/// Returns whether the window uses the wide layout, as defined by `narrow.css`.
pub fn is_wide() -> bool {
    let Size { width, height } = size();
    width > 820 && height > 520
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
