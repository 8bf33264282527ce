//! How fast the core computes in the browser. Not a test: `cargo xtask bench` runs it, compiled as the worker is.

#[path = "../bench/speed/measure.rs"]
mod measure;

use coordinator_allocator as _;
use wasm_bindgen_test::{console_log, wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_browser);

#[wasm_bindgen_test]
fn measure_the_speed_of_the_core_in_the_browser() {
    let clock = web_sys::window().and_then(|window| window.performance()).expect("a clock");
    for line in measure::speeds("wasm", || clock.now()) {
        console_log!("{line}");
    }
}
