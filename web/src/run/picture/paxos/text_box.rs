//! Chooses the longest wording that fits on a card.

use crate::run::diagram::text_width;

/// The space for a text.
#[derive(Clone, Copy, Debug)]
pub(super) struct TextBox {
    pub(super) width: i32,
    pub(super) lines: i32,
    pub(super) font: i32,
}

impl TextBox {
    /// Returns whether a text fits in bold type, when it is wrapped between words.
    pub(super) fn fits(self, text: &str) -> bool {
        let width = |text| text_width(text, self.font + 1);
        let mut lines = 1;
        let mut used = -width(" ");

        for word in text.split(' ').map(width) {
            used += width(" ") + word;
            if word > self.width {
                return false;
            } else if used > self.width {
                (lines, used) = (lines + 1, word);
            }
        }
        lines <= self.lines
    }

    /// Returns the first wording that fits, or else the last.
    pub(super) fn choose(self, wordings: &[&str]) -> String {
        let chosen = wordings.iter().find(|text| self.fits(text)).or_else(|| wordings.last());
        chosen.copied().unwrap_or_default().into()
    }
}
