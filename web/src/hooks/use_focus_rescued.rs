//! Restores the focus when the focused element is removed.

use web_sys::Element;
use yew::prelude::*;

use crate::platform::focus;

/// Focuses `home` if a change removed or disabled the focused element. Does nothing on the first
/// render or if another element has the focus.
#[hook]
pub(crate) fn use_focus_rescued<T: PartialEq + 'static>(home: &NodeRef, changed: T) {
    let begun = use_mut_ref(|| false);
    let home = home.clone();
    use_effect_with(changed, move |_| {
        let first = !begun.replace(true);
        if !first
            && focus::is_lost()
            && let Some(home) = home.cast::<Element>()
        {
            focus::give(&home);
        }
    });
}
