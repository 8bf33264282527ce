//! Tests of the web application that `wasm-pack test` runs in a headless browser.

mod address;
mod digests;
mod faults;
mod live;
mod messages;
mod motion;
mod page;
mod transport;

use wasm_bindgen_test::wasm_bindgen_test_configure;

wasm_bindgen_test_configure!(run_in_browser);
