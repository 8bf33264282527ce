//! Encodes and decodes the versioned object that carries a message.

use js_sys::{Object, Reflect, Uint8Array};
use serde::{Serialize, de::DeserializeOwned};
use thiserror::Error;
use wasm_bindgen::{JsCast as _, JsValue};

use super::{Ticket, VERSION};

/// An error from decoding a message. Each error suggests a fix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum Unread {
    /// The message has a different version.
    #[error(
        "the page and its background worker have different versions ({0} and {VERSION}); reload the page to update both"
    )]
    Version(u32),
    /// The version matches, but the message is malformed.
    #[error("the background worker sent an invalid reply; reload the page and try again")]
    Garbled,
}

/// Encodes a message as an object for `postMessage`.
///
/// # Panics
///
/// Never, because every message serialises and a plain object accepts any property.
pub fn encode<T: Serialize>(ticket: Ticket, message: &T) -> JsValue {
    let body = postcard::to_vec(&(ticket, message)).expect("every message serialises");
    let envelope = Object::new();
    for (name, value) in [("version", VERSION.into()), ("body", Uint8Array::from(&body[..]).into())]
    {
        Reflect::set(&envelope, &name.into(), &value).expect("a plain object takes every property");
    }
    envelope.into()
}

/// Decodes a message into its ticket and payload.
pub fn decode<T: DeserializeOwned>(message: &JsValue) -> Result<(Ticket, T), Unread> {
    match version(message) {
        Some(VERSION) => body(message).ok_or(Unread::Garbled),
        Some(other) => Err(Unread::Version(other)),
        None => Err(Unread::Garbled),
    }
}

fn version(message: &JsValue) -> Option<u32> {
    let number = Reflect::get(message, &"version".into()).ok()?.as_f64()?;
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "what does not fit comes out as another number"
    )]
    let whole = number as u32;
    f64::from(whole).total_cmp(&number).is_eq().then_some(whole)
}

fn body<T: DeserializeOwned>(message: &JsValue) -> Option<T> {
    let body = Reflect::get(message, &"body".into()).ok()?.dyn_into::<Uint8Array>().ok()?;
    postcard::from_bytes(&body.to_vec()).ok()
}
