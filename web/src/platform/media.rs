//! Reads the reduced-motion preference.

use web_sys::MediaQueryList;

/// Returns whether the user prefers reduced motion.
pub fn reduced_motion() -> bool {
    motion_query().is_some_and(|query| query.matches())
}

/// Returns the media query used by [`reduced_motion`].
pub(crate) fn motion_query() -> Option<MediaQueryList> {
    // Prerendering runs without a browser.
    if cfg!(not(target_arch = "wasm32")) {
        return None;
    }
    web_sys::window()?.match_media("(prefers-reduced-motion: reduce)").ok().flatten()
}
