//! The clipboard.

use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::Callback;

/// Copies text to the clipboard, then calls `done` with whether it succeeded.
pub(crate) fn copy(text: &str, done: Callback<bool>) {
    // `navigator.clipboard` is undefined on an insecure origin.
    let clipboard = web_sys::window().map(|window| window.navigator().clipboard());
    let Some(clipboard) = clipboard.filter(|clipboard| !JsValue::from(clipboard).is_undefined())
    else {
        return done.emit(false);
    };
    let promise = clipboard.write_text(text);
    spawn_local(async move { done.emit(JsFuture::from(promise).await.is_ok()) });
}
