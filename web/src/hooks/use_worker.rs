//! Provides the worker that imports, exports and minimises runs.

use yew::prelude::*;

use crate::platform::worker::WorkerHandle;

/// Returns a worker handle that lives as long as the component.
#[hook]
pub(crate) fn use_worker() -> WorkerHandle {
    (*use_memo((), |()| WorkerHandle::default())).clone()
}
