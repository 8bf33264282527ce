//! Encodes binary data for browser storage, one character per byte.

use serde::{Serialize, de::DeserializeOwned};

/// Serialises a value.
///
/// # Panics
///
/// Never, because plain data always serialises.
pub(crate) fn pack<T: Serialize>(value: &T) -> String {
    let bytes = postcard::to_vec(value).expect("plain data serialises");
    bytes.into_iter().map(char::from).collect()
}

/// Parses the output of [`pack`]. Returns `None` if it is invalid.
pub(crate) fn unpack<T: DeserializeOwned>(text: &str) -> Option<T> {
    let bytes =
        text.chars().map(|character| u8::try_from(character).ok()).collect::<Option<Vec<u8>>>()?;
    postcard::from_bytes(&bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_byte_comes_back_and_nothing_else_is_read() {
        let bytes: Vec<u8> = (0..=255).collect();
        let text = pack(&bytes);
        assert_eq!(unpack(&text), Some(bytes));
        assert_eq!(unpack::<Vec<u8>>(&text[..100]), None);
        assert_eq!(unpack::<Vec<u8>>("\u{1}\u{100}"), None);
    }
}
