//! How fast the core computes natively; `tests/browser/speed.rs` measures the same in the browser. Not a test:
//! `cargo xtask bench` runs it in release mode.
#![expect(clippy::disallowed_types, reason = "time is what is measured")]

mod measure;

use std::time::Instant;

#[test]
fn native() {
    let start = Instant::now();
    for line in measure::speeds("native", || start.elapsed().as_secs_f64() * 1_000.0) {
        println!("{line}");
    }
}
