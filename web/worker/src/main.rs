//! The entry point of the search worker.

use coordinator_allocator as _;

fn main() {
    // Only the release build has the other workers. The quick build saves the time to link them.
    if const { option_env!("COORDINATOR_IN_PARTS").is_some() } {
        coordinator_worker::serve_searches();
    } else {
        coordinator_worker::serve();
    }
}
