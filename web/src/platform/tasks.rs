//! Divides work on the main thread into tasks, between which the browser can paint and handle
//! input.

use js_sys::Promise;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use web_sys::MessageChannel;

/// Waits for a later task. It uses a channel, because browsers delay nested timeouts by several
/// milliseconds.
pub(crate) async fn next() {
    let Ok(channel) = MessageChannel::new() else { return };
    let received = Promise::new(&mut |resolve, _| channel.port1().set_onmessage(Some(&resolve)));

    if channel.port2().post_message(&JsValue::NULL).is_ok() {
        // The promise is never rejected.
        let _ = JsFuture::from(received).await;
    }
    channel.port1().close();
}
