//! The content of a card as blocks of lines, and the space that it needs. The style sheet uses the
//! same measures.

use crate::run::{
    diagram::text_width,
    picture::{Part, Tone, tenths},
};

/// The width above which a line shortens its label rather than widen its card, in tenths of the
/// font size.
const WIDEST: i32 = 165;

/// The level of detail of the cards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    /// Everything.
    Full,
    /// No formulas, and only the versions that are uncommitted or wrong.
    Brief,
    /// This many statements of each client, in the script's notation, and the values of the rows.
    Tiny(usize),
}

impl Detail {
    pub(super) const fn is_tiny(self) -> bool {
        matches!(self, Self::Tiny(_))
    }

    /// Returns the height of a card's heading.
    pub(super) const fn head(self, font: i32) -> i32 {
        tenths(font, if matches!(self, Self::Full) { 32 } else { 26 })
    }

    /// Returns the sum of the padding on both sides of a block: horizontal, and vertical.
    const fn padding(self, font: i32) -> (i32, i32) {
        match self {
            Self::Full => (tenths(font, 14), tenths(font, 6)),
            Self::Brief => (tenths(font, 10), tenths(font, 3)),
            Self::Tiny(_) => (tenths(font, 6), 1),
        }
    }
}

/// The content of a card at one cursor.
pub(super) struct Sheet {
    pub(super) state: (Tone, String),
    /// The blocks, whose number is the same at every cursor.
    pub(super) blocks: Vec<Block>,
}

/// A statement, a row or a summary.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Block {
    /// Additional CSS classes.
    pub(super) class: &'static str,
    pub(super) lines: Vec<Line>,
}

/// A line of a block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    /// The CSS classes, which give the colour of the value, or of the text if there is no value.
    class: &'static str,
    /// The statement's number, or a version's value.
    prefix: Option<String>,
    text: String,
    /// The value at the right edge. A line without one has small text, which wraps.
    value: Option<String>,
}

impl Line {
    /// Creates a line with a label and a value.
    pub(super) fn entry(
        class: &'static str,
        label: impl Into<String>,
        value: impl Into<String>,
    ) -> Self {
        Self { value: Some(value.into()), ..Self::note(class, label) }
    }

    /// Creates a line of small text.
    pub(super) fn note(class: &'static str, text: impl Into<String>) -> Self {
        Self { class, prefix: None, text: text.into(), value: None }
    }

    /// Puts a number or a value before the text.
    pub(super) fn after(self, prefix: String) -> Self {
        Self { prefix: Some(prefix), ..self }
    }

    /// Returns the width that an entry needs, without the padding.
    fn width(&self, font: i32) -> i32 {
        let Some(value) = &self.value else { return 0 };
        let number = self.prefix.as_ref().map_or(0, |_| tenths(font, 13));
        number + text_width(&self.text, font) + font / 2 + text_width(value, font) * 11 / 10
    }

    fn height(&self, font: i32, width: i32) -> i32 {
        if self.value.is_some() {
            return tenths(font, 14);
        }

        let small = (font * 85 / 100).max(10);
        let is_plain = matches!(self.class, "" | "is-formula");
        let measure = |word: &str| text_width(word, small) * if is_plain { 10 } else { 11 } / 10;
        let prefix = self.prefix.as_ref().map_or(0, |prefix| text_width(prefix, font + 1) + font);
        let indent = if self.class == "is-formula" { tenths(font, 13) } else { prefix };

        let width = (width - indent).max(font);
        let mut lines = 1;
        let mut used = 0;
        for word in self.text.split(' ').map(measure) {
            if used > 0 && used + word > width {
                lines += 1;
                used = 0;
            }
            lines += word / width;
            used += word % width + measure(" ");
        }

        // A version's value has a border and a margin.
        lines * tenths(font, 12) + if self.prefix.is_some() { 4 } else { 0 }
    }

    fn part(&self) -> Part {
        let prefix = self.prefix.iter().map(|prefix| Part::text("store-prefix", prefix));
        let text = Part::text("store-text", &self.text);
        let Some(value) = &self.value else {
            return Part::group("store-note", prefix.chain([text])).with(self.class);
        };
        let cells = [text.hint(&self.text), Part::text("store-value", value)];
        Part::group("store-entry", prefix.chain(cells)).with(self.class)
    }
}

impl Block {
    pub(super) fn part(&self) -> Part {
        Part::group("store-block", self.lines.iter().map(Line::part)).with(self.class)
    }
}

/// Every content that a card has during a run. Each block gets room for its largest, so that
/// nothing moves.
#[derive(Clone, Debug, Default)]
pub(super) struct Extent {
    /// The words in the heading.
    headings: Vec<String>,
    blocks: Vec<Vec<Block>>,
}

impl Extent {
    pub(super) fn include(&mut self, Sheet { state, blocks }: Sheet) {
        if !self.headings.contains(&state.1) {
            self.headings.push(state.1);
        }

        self.blocks.resize(blocks.len(), Vec::new());
        for (known, block) in self.blocks.iter_mut().zip(blocks) {
            if !known.contains(&block) {
                known.push(block);
            }
        }
    }

    /// Returns the least width of the card. The smallest cards shorten their labels instead.
    pub(super) fn width(&self, detail: Detail, font: i32) -> i32 {
        let lines = self
            .blocks
            .iter()
            .flatten()
            .flat_map(|block| &block.lines)
            .map(|line| line.width(font));
        let widest =
            lines.chain(self.headings.iter().map(|heading| text_width(heading, font))).max();
        let whole = widest.unwrap_or(0).max(font * 7) + detail.padding(font).0 + 4;
        whole.min(tenths(font, if detail.is_tiny() { 56 } else { WIDEST }))
    }

    /// Returns the height of each block in a card of this width.
    pub(super) fn heights(&self, detail: Detail, font: i32, width: i32) -> Vec<i32> {
        let (across, down) = detail.padding(font);
        let height = |block: &Block| {
            let lines = block.lines.iter().map(|line| line.height(font, width - across - 4));
            if block.lines.is_empty() { 0 } else { lines.sum::<i32>() + down + 1 }
        };
        self.blocks.iter().map(|all| all.iter().map(height).max().unwrap_or(0)).collect()
    }
}
