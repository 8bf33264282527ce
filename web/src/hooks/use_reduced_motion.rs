//! Tracks the reduced-motion preference.

use web_sys::{Event, EventTarget};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::platform::media::{motion_query, reduced_motion};

/// Returns the reduced-motion preference, and re-renders when it changes.
#[hook]
pub(crate) fn use_reduced_motion() -> bool {
    let reduced = use_state_eq(reduced_motion);
    let changed = use_callback(reduced.setter(), |_: Event, reduced| reduced.set(reduced_motion()));
    use_listener(|| motion_query().map(EventTarget::from), "change", changed);
    *reduced
}
