//! Encodes the data of a link: a CRC-32 and the bytes that it covers, in base64url.

use base64::{Engine as _, prelude::BASE64_URL_SAFE_NO_PAD};
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};
use serde::{Serialize, de::DeserializeOwned};

const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);
/// The last character of a deflated code. Mail and chat programs take a final `_` or `-` for punctuation.
const END: char = 'z';
/// The highest level of DEFLATE.
const LEVEL: u8 = 10;
/// The maximum size of the data once it is inflated, in bytes.
const MAX_INFLATED: usize = 1 << 20;

fn bytes(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("texts, numbers and lists serialise")
}

/// Returns the CRC-32 of a value.
pub(crate) fn checksum(value: &impl Serialize) -> u32 {
    CRC.checksum(&bytes(value))
}

/// Deflates and encodes a value.
pub(crate) fn encode(value: &impl Serialize) -> String {
    let payload = compress_to_vec(&bytes(value), LEVEL);
    let data = [&CRC.checksum(&payload).to_le_bytes()[..], &payload].concat();
    format!("{}{END}", BASE64_URL_SAFE_NO_PAD.encode(data))
}

/// Reverses [`encode`]. Returns `None` if the code is damaged.
pub(crate) fn decode<T: DeserializeOwned>(code: &str) -> Option<T> {
    let inflated =
        decompress_to_vec_with_limit(&payload(code.strip_suffix(END)?)?, MAX_INFLATED).ok()?;
    Some(postcard::take_from_bytes(&inflated).ok()?.0)
}

/// Returns the bytes of a code, if its checksum is right.
pub(crate) fn payload(code: &str) -> Option<Vec<u8>> {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(code).ok()?;
    let (check, payload) = bytes.split_first_chunk::<4>()?;
    (u32::from_le_bytes(*check) == CRC.checksum(payload)).then(|| payload.to_vec())
}
