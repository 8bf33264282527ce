//! One module for each target. Its documentation describes the layout of an input.

pub(crate) mod designs;
pub(crate) mod goals;
pub(crate) mod lab;
pub(crate) mod links;
pub(crate) mod pasted;
pub(crate) mod recordings;
pub(crate) mod sagas;
pub(crate) mod scenarios;
pub(crate) mod wire;

/// Separates the parts of an input.
const SEPARATOR: &[u8] = b"~~~~";

/// Splits bytes around the first occurrence of `separator`.
fn split_once<'a>(bytes: &'a [u8], separator: &[u8]) -> Option<(&'a [u8], &'a [u8])> {
    let start = bytes.windows(separator.len()).position(|window| window == separator)?;
    Some((&bytes[..start], &bytes[start + separator.len()..]))
}
