//! The entry point of the worker for imports, exports and the checks of designs.

use coordinator_allocator as _;

fn main() {
    coordinator_worker::serve_files();
}
