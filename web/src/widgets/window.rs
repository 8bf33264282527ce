//! Estimates the size of the drawings from the window size, for the first paint before they can be measured.

use crate::run::diagram::{Size, round};

/// Estimates the space that the style sheets give the network view.
pub fn stage_room() -> Size {
    let Size { width, height } = size();
    if is_wide() {
        Size { width: width - beside(width), height: (height - ABOVE_AND_BELOW) * 5 / 9 - BORDERS }
    } else {
        Size { width: width - 18, height: 274 }
    }
}

/// Estimates the space for the sequence diagram below the network view.
pub fn diagram_room() -> Size {
    let Size { width, height } = size();
    Size { width: width - beside(width), height: (height - ABOVE_AND_BELOW) * 4 / 9 - BORDERS }
}

/// Returns the combined width of the inspector, the gap before it and the borders.
fn beside(width: i32) -> i32 {
    (46 + width / 4).clamp(430, 560) + 46
}

/// The combined height of the top and bottom bars and the gap between the two drawings.
const ABOVE_AND_BELOW: i32 = 160;
const BORDERS: i32 = 2;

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
