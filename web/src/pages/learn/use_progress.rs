//! Keeps a component in sync with the saved progress.

use coordinator_learn::progress::{Record, RecordError};
use yew::prelude::*;

use crate::{hooks::use_listener::use_listener, platform::progress};

/// Returns the record, and renders again when this tab or another one changes it.
#[hook]
pub(super) fn use_progress() -> Result<Record, RecordError> {
    let update = use_force_update();
    let changed = use_callback((), move |_: Event, ()| update.force_update());
    let window = || web_sys::window().map(Into::into);
    use_listener(window, progress::CHANGED, changed.clone());
    use_listener(window, "storage", changed.clone());
    use_listener(window, "pageshow", changed);
    progress::load()
}
