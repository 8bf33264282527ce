//! Estimates the size of the drawings from the window size, for the first paint before they can be measured.

use crate::run::diagram::{Size, round};

/// The room that the stage of the page has, as the style sheets give it.
pub fn stage_room() -> Size {
    let Size { width, height } = size();
    if is_wide() {
        Size { width: width - beside(width), height: (height - ABOVE_AND_BELOW) * 5 / 9 - BORDERS }
    } else {
        Size { width: width - 18, height: 274 }
    }
}

/// The room that the space-time diagram has where it stands below the stage.
pub fn diagram_room() -> Size {
    let Size { width, height } = size();
    Size { width: width - beside(width), height: (height - ABOVE_AND_BELOW) * 4 / 9 - BORDERS }
}

/// The width of the inspector, the gap before it, and the borders of both.
fn beside(width: i32) -> i32 {
    (46 + width / 4).clamp(430, 560) + 46
}

/// The bars above and below, and the gap between the stage and the diagram.
const ABOVE_AND_BELOW: i32 = 160;
const BORDERS: i32 = 2;

/// Whether there is room for more than the stage and one panel, as `narrow.css` has it.
pub fn is_wide() -> bool {
    let Size { width, height } = size();
    width > 820 && height > 520
}

/// The size of the window; that of a laptop where there is no browser, when the page of a first visit is drawn.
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
