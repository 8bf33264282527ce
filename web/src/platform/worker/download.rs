//! Downloads and compiles a worker's module, once for all the workers of a page that use it.
//!
//! A worker's script names the module and its size, and waits for it. The page does the download,
//! so that it goes on when that worker is ended. The size comes from the build, because a host that
//! compresses does not state it.

use std::cell::RefCell;

use js_sys::{Promise, Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};
use wasm_bindgen_futures::{JsFuture, future_to_promise};
use web_sys::Response;

use super::indicator::Indicator;
use crate::platform::page;

#[wasm_bindgen]
extern "C" {
    /// The headers of a response.
    type Headers;
    #[wasm_bindgen(method)]
    fn get(this: &Headers, name: &str) -> Option<String>;

    /// The body of a response.
    type Body;
    #[wasm_bindgen(method, js_name = getReader)]
    fn reader(this: &Body) -> Reader;

    /// A reader of a body's chunks.
    type Reader;
    #[wasm_bindgen(method)]
    fn read(this: &Reader) -> Promise;
}

thread_local! {
    /// The latest download of each path, unless it has failed, and the promise of its module.
    static LATEST: RefCell<Vec<(ModuleFile, Promise)>> = const { RefCell::new(Vec::new()) };
}

/// The file of a module. Its URL has a hash, so a script from another build names another one.
#[derive(Clone, PartialEq)]
pub(super) struct ModuleFile {
    /// The URL, relative to the site root.
    name: String,
    /// The uncompressed size.
    bytes: f64,
}

impl ModuleFile {
    /// Returns the file that a worker's message asks for, if it is such a message.
    pub(super) fn requested_by(message: &JsValue) -> Option<Self> {
        let name = property(message, "module").ok()?.as_string()?;
        Some(Self { name, bytes: property(message, "bytes").ok()?.as_f64()? })
    }

    /// Returns the compiled module. A failed download is tried again by the next call.
    pub(super) async fn load(self) -> Result<JsValue, JsValue> {
        let known =
            LATEST.with_borrow(|latest| latest.iter().find(|(file, _)| *file == self).cloned());
        if let Some((_, module)) = known {
            return JsFuture::from(module).await;
        }

        let module = future_to_promise(self.clone().download());
        LATEST.with_borrow_mut(|latest| {
            latest.retain(|(file, _)| file.name.split('?').next() != self.name.split('?').next());
            latest.push((self.clone(), module.clone()));
        });

        let result = JsFuture::from(module).await;
        if result.is_err() {
            LATEST.with_borrow_mut(|latest| latest.retain(|(file, _)| *file != self));
        }
        result
    }

    async fn download(self) -> Result<JsValue, JsValue> {
        let indicator = Indicator::start();
        let window = web_sys::window().ok_or(JsValue::NULL)?;
        let fetched = window.fetch_with_str(&format!("{}{}", page::root(), self.name));
        let response: Response = JsFuture::from(fetched).await?.unchecked_into();
        if !response.ok() {
            return Err(response.into());
        }

        // Compiling during the download is faster, but needs the right media type.
        let copy = Response::clone(&response)?;
        let headers: Headers = property(&response, "headers")?.unchecked_into();
        let streamed =
            (headers.get("content-type").as_deref() == Some("application/wasm")).then(|| {
                JsFuture::from(WebAssembly::compile_streaming(&Promise::resolve(&JsValue::from(
                    &response,
                ))))
            });

        let reader = property(&copy, "body")?.unchecked_into::<Body>().reader();
        let mut received = 0.0;
        while let Some(length) = next_length(&reader).await? {
            received += f64::from(length);
            indicator.show(received / self.bytes);
        }

        if let Some(module) = streamed {
            return module.await;
        }
        let bytes = JsFuture::from(response.array_buffer()?).await?;
        JsFuture::from(WebAssembly::compile(&bytes)).await
    }
}

/// Returns the length of the next chunk of a body, or `None` at its end.
async fn next_length(reader: &Reader) -> Result<Option<u32>, JsValue> {
    let chunk = property(&JsFuture::from(reader.read()).await?, "value")?;
    Ok(chunk.dyn_ref::<Uint8Array>().map(Uint8Array::length))
}

fn property(object: &JsValue, name: &str) -> Result<JsValue, JsValue> {
    Reflect::get(object, &name.into())
}
