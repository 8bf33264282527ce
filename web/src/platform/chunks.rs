//! Loads chunks that only some runs or dialogs need. The entry points in `bin` define them, and
//! register their loaders.

use std::{cell::Cell, future::Future, pin::Pin};

use wasm_bindgen_futures::spawn_local;

use crate::routes::link;

/// Downloads a chunk, unless it has been loaded. The future returns `None` if the download fails.
pub type Loader<T> = fn() -> Pin<Box<dyn Future<Output = Option<T>>>>;

thread_local! {
    static PROGRAMS: Cell<Option<Loader<()>>> = const { Cell::new(None) };
    /// The number of calls of [`with_code_for`].
    static REQUESTS: Cell<u32> = const { Cell::new(0) };
}

/// Sets the loader of the chunk that calls [`link::enable_programs`].
pub fn register_programs(loader: Loader<()>) {
    PROGRAMS.set(Some(loader));
}

/// Loads the code for designs, workflows and templates. Returns `false` if the download fails.
pub(crate) async fn load_programs() -> bool {
    match PROGRAMS.get() {
        Some(load) => load().await.is_some(),
        None => true,
    }
}

/// Calls `open` at once, or after loading that code if the URL needs it. After a failed
/// download, `open` gets an error when it parses the link. A later call cancels one that is still
/// waiting.
pub(crate) fn with_code_for(address: &str, open: impl FnOnce() + 'static) {
    let request = REQUESTS.get().wrapping_add(1);
    REQUESTS.set(request);

    if !link::awaits_programs(address) {
        return open();
    }

    spawn_local(async move {
        load_programs().await;
        if REQUESTS.get() == request {
            open();
        }
    });
}
