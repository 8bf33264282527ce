//! The worker's entry point.
fn main() {
    coordinator_worker::serve();
}
