//! Downloads and reads files.

use coordinator_input::{EncodingError, unix_line_ends};
use js_sys::Array;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    Blob, BlobPropertyBag, File, HtmlAnchorElement, RequestCache, RequestInit, Response, Url,
};
use yew::Callback;

/// The maximum size of a file to read.
const MOST_MEGABYTES: u16 = 4;

/// Downloads text as a file. Returns whether the browser accepted it.
pub(crate) fn download(name: &str, mime: &str, text: &str) -> bool {
    blob(mime, text).is_some_and(|blob| save(name, &blob))
}

/// Downloads a blob as a file. Returns whether the browser accepted it.
pub(crate) fn save(name: &str, blob: &Blob) -> bool {
    offer(name, blob).is_some()
}

fn blob(mime: &str, text: &str) -> Option<Blob> {
    let options = BlobPropertyBag::new();
    options.set_type(mime);
    let parts = Array::of1(&JsValue::from_str(text));
    Blob::new_with_str_sequence_and_options(&parts, &options).ok()
}

fn offer(name: &str, blob: &Blob) -> Option<()> {
    let address = Url::create_object_url_with_blob(blob).ok()?;
    let anchor = web_sys::window()?.document()?.create_element("a").ok()?;
    let anchor: HtmlAnchorElement = anchor.dyn_into().ok()?;
    anchor.set_href(&address);
    anchor.set_download(name);
    anchor.click();
    Url::revoke_object_url(&address).ok()
}

/// Fetches the text at a relative URL. Returns `None` on failure.
pub(crate) async fn fetch(address: &str) -> Option<String> {
    // These files have no hash in their names, so a cached one may belong to an earlier release.
    let options = RequestInit::new();
    options.set_cache(RequestCache::NoCache);
    let answer =
        JsFuture::from(web_sys::window()?.fetch_with_str_and_init(address, &options)).await.ok()?;
    let answer: Response = answer.dyn_into().ok().filter(Response::ok)?;
    JsFuture::from(answer.text().ok()?).await.ok()?.as_string()
}

/// Reads a file, then calls `done` with its text, whose lines end in LF, or an error message.
pub(crate) fn read(file: File, done: Callback<Result<String, String>>) {
    let done = Callback::from(move |text: Result<String, String>| {
        done.emit(text.and_then(|text| checked(&text)));
    });
    read_exactly(file, MOST_MEGABYTES, done);
}

/// Like [`read`], for a file of up to `megabytes` whose text must arrive unchanged.
pub(crate) fn read_exactly(file: File, megabytes: u16, done: Callback<Result<String, String>>) {
    if file.size() > f64::from(megabytes) * 1e6 {
        let why =
            format!("The file is larger than {megabytes} MB, the maximum size for an import.");
        return done.emit(Err(why));
    }

    spawn_local(async move {
        // Unlike `File.text()`, a `FileReader` honours the byte order mark of UTF-16.
        let text = gloo_file::futures::read_as_text(&gloo_file::File::from(file)).await.ok();
        done.emit(text.ok_or_else(|| "The browser could not read the file.".into()));
    });
}

/// Converts the line ends of a decoded file, unless it was in another encoding.
fn checked(text: &str) -> Result<String, String> {
    match EncodingError::of(text) {
        Some(error) => Err(format!("Line {}: {error}.", error.line)),
        None => Ok(unix_line_ends(text).into_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_gets_unix_line_ends_or_the_advice_to_save_it_as_utf_8() {
        assert_eq!(checked("é\r\nb\rc\n").unwrap(), "é\nb\nc\n");
        for text in ["version: 1\r\nname: S\u{fffd}jour", "a\n\0b\0"] {
            let why = checked(text).unwrap_err();
            assert!(why.starts_with("Line 2: ") && why.contains("save the file as UTF-8"), "{why}");
        }
    }
}
