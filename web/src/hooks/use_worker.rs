//! Provides the worker that imports, exports and minimises runs.

use yew::prelude::*;

use crate::platform::worker::WorkerHandle;

/// The worker of the page, for as long as the component lives.
#[hook]
pub fn use_worker() -> WorkerHandle {
    (*use_memo((), |()| WorkerHandle::default())).clone()
}
