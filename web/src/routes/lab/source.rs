//! Encodes a source without a run, which need not be valid.
//!
//! The code is the version `1`, followed by a checksum and the compressed text in base64url. That is
//! the form of a run's code, so a link that mail has wrapped is repaired in the same way.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use coordinator_learn::solution::{Language, MAX_SOURCE};
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};

const VERSION: char = '1';
const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);
const COMPRESSION_LEVEL: u8 = 9;

/// The language of a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SourceKind {
    /// A protocol in the Lab's language.
    Protocol,
    /// A service design.
    Design,
    /// A Python or JavaScript program.
    Program(Language),
}

impl SourceKind {
    /// Returns the name in a URL.
    pub(super) const fn id(self) -> &'static str {
        match self {
            Self::Protocol => "protocol",
            Self::Design => "design",
            Self::Program(language) => language.id(),
        }
    }

    pub(super) fn of(id: &str) -> Option<Self> {
        let mut all =
            Language::ALL.map(Self::Program).into_iter().chain([Self::Protocol, Self::Design]);
        all.find(|kind| kind.id().eq_ignore_ascii_case(id))
    }
}

/// Returns the code of a text, or `None` if the text is too long.
pub(super) fn encode(text: &str) -> Option<String> {
    (text.len() <= MAX_SOURCE).then(|| {
        let payload = compress_to_vec(text.as_bytes(), COMPRESSION_LEVEL);
        let bytes = [&CRC.checksum(&payload).to_le_bytes(), &*payload].concat();
        format!("{VERSION}{}", URL_SAFE_NO_PAD.encode(bytes))
    })
}

/// Returns the text of a code, or `None` if the code is damaged.
pub(super) fn decode(code: &str) -> Option<String> {
    let bytes = URL_SAFE_NO_PAD.decode(code.strip_prefix(VERSION)?).ok()?;
    let (checksum, payload) = bytes.split_first_chunk::<4>()?;
    if CRC.checksum(payload) != u32::from_le_bytes(*checksum) {
        return None;
    }
    String::from_utf8(decompress_to_vec_with_limit(payload, MAX_SOURCE).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_1_is_read() {
        assert_eq!(decode("1I9GAxSsoyswr0VA6vEdJk6sABxsA"), Some("print(\"ü\")\n".repeat(3)));
    }
}
