//! Shows a banner after a panic, so that the page does not freeze silently.

use std::sync::atomic::{AtomicBool, Ordering};

use yew::set_custom_panic_hook;

static PANICKED: AtomicBool = AtomicBool::new(false);

/// Installs a hook that logs every panic to the console and shows a banner for the first.
pub fn show_on_panic() {
    set_custom_panic_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        if !PANICKED.swap(true, Ordering::Relaxed) {
            show();
        }
    }));
}

/// Returns whether there was a panic, which may have left a render half done.
pub(super) fn has_panicked() -> bool {
    PANICKED.load(Ordering::Relaxed)
}

/// Shows the banner without using Yew, which may be the cause of the panic.
pub(crate) fn show() {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    let (Some(body), Ok(told)) = (document.body(), document.create_element("p")) else { return };
    told.set_class_name("broken");
    told.set_text_content(Some(
        "The page has stopped working because of a bug. Reload it to continue. Your run is saved in \
                 the URL, and the browser console has the details.",
    ));
    // There is nowhere left to report a failure.
    let _ = told.set_attribute("role", "alert");
    let _ = body.prepend_with_node_1(&told);
}
