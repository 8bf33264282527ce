//! The worker that reads and writes files and shrinks runs.

use yew::prelude::*;

use crate::platform::worker::WorkerHandle;

/// The worker of the page, for as long as the component lives.
#[hook]
pub fn use_worker() -> WorkerHandle {
    (*use_memo((), |()| WorkerHandle::default())).clone()
}
