//! How long exhaustive searches take in the browser. Not a test: `cargo xtask bench checker` runs it, compiled as the
//! worker is.

#[path = "../bench/checker_speed/measure.rs"]
mod measure;
#[path = "../bench/checker_speed/targets.rs"]
mod targets;

use coordinator_allocator as _;
use js_sys::{ArrayBuffer, Reflect, WebAssembly::Memory};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::{console_log, wasm_bindgen_test, wasm_bindgen_test_configure};
use web_sys::Performance;

// The test runner polls the page, and its driver gives up if the page's thread is busy for 30 seconds. The site also
// searches in a worker.
wasm_bindgen_test_configure!(run_in_dedicated_worker);

#[wasm_bindgen_test]
fn measure_the_speed_and_memory_of_exhaustive_searches_in_the_browser() {
    let clock = Reflect::get(&js_sys::global(), &"performance".into()).expect("a clock");
    let clock: Performance = clock.unchecked_into();
    let memory: Memory = wasm_bindgen::memory().unchecked_into();
    let allocated = || memory.buffer().unchecked_into::<ArrayBuffer>().byte_length().into();
    // The targets come first, because the memory of a module never shrinks.
    let mut lines = targets::automatic("wasm", || clock.now());
    lines.push(targets::total_memory("wasm", allocated()));
    lines.extend(measure::ours("wasm", || clock.now(), || Some(allocated())));
    lines.extend(targets::exact("wasm", || clock.now()));
    for line in lines {
        console_log!("{line}");
    }
}
