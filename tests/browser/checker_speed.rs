//! How long exhaustive searches take in the browser. Not a test: `cargo xtask bench checker` runs it in release
//! mode.

#[path = "../checker_speed/measure.rs"]
mod measure;
#[path = "../checker_speed/targets.rs"]
mod targets;

use js_sys::{ArrayBuffer, WebAssembly::Memory};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::{console_log, wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_browser);

#[wasm_bindgen_test]
fn wasm() {
    let clock = web_sys::window().and_then(|window| window.performance()).expect("a clock");
    let memory: Memory = wasm_bindgen::memory().unchecked_into();
    let allocated = || memory.buffer().unchecked_into::<ArrayBuffer>().byte_length().into();
    // The targets come first, because the memory of a page never shrinks.
    let mut lines = targets::automatic("wasm", || clock.now());
    lines.push(targets::total_memory("wasm", allocated()));
    lines.extend(measure::ours("wasm", || clock.now(), || Some(allocated())));
    lines.extend(targets::exact("wasm", || clock.now()));
    for line in lines {
        console_log!("{line}");
    }
}
