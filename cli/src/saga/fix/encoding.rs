//! Writes an edited text in the encoding of its file.

/// Converts a code unit of UTF-16 to bytes.
type ByteOrder = fn(u16) -> [u8; 2];

/// UTF-8 or UTF-16, with or without a byte order mark.
#[derive(Clone, Copy)]
pub(super) struct Encoding {
    utf16: Option<ByteOrder>,
    mark: &'static str,
}

impl Encoding {
    /// Returns the encoding that turns `text` into exactly `bytes`.
    pub(super) fn of(bytes: &[u8], text: &str) -> Option<Self> {
        let orders: [Option<ByteOrder>; 3] = [None, Some(u16::to_le_bytes), Some(u16::to_be_bytes)];
        let mut all =
            orders.into_iter().flat_map(|utf16| ["", "\u{feff}"].map(|mark| Self { utf16, mark }));
        all.find(|it| it.encode(text) == bytes)
    }

    pub(super) fn encode(self, text: &str) -> Vec<u8> {
        let text = [self.mark, text].concat();
        match self.utf16 {
            Some(order) => text.encode_utf16().flat_map(order).collect(),
            None => text.into_bytes(),
        }
    }

    pub(super) const fn is_utf8(self) -> bool {
        self.utf16.is_none()
    }

    /// Returns the text as a patch must show it. To `patch`, a byte order mark is part of the first
    /// line.
    pub(super) fn in_patch(self, text: &str) -> String {
        [if self.is_utf8() { self.mark } else { "" }, text].concat()
    }
}
