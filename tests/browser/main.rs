//! Tests of the web application that `wasm-pack test` runs in a headless browser.

mod address;
mod digests;
mod faults;
mod live;
mod messages;
mod motion;
mod page;
mod transport;

#[allow(deprecated, unused_imports, reason = "the imports of the released paths are the test")]
#[rustfmt::skip]
#[path = "../compatibility/applications.rs"]
mod released_paths;

use wasm_bindgen_test::wasm_bindgen_test_configure;

wasm_bindgen_test_configure!(run_in_browser);
