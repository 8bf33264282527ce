//! Keeps the original of a cleaned text, so that a command can edit the file without losing
//! anything.

use std::{borrow::Cow, ops::Range};

use coordinator_input::{FenceError, Kind, clean, inside_fence};
use similar::{Algorithm, DiffTag, capture_diff_slices};

const LINE_BREAKS: [char; 2] = ['\n', '\r'];

/// A text as it was read, and as its reader sees it.
pub(crate) struct Pasted {
    original: String,
    /// The cleaned text, if it differs. It ends before the closing fence, so that additions stay
    /// inside the fence.
    cleaned: Option<String>,
    /// The part of `original` between the marks of its fence, or all of it.
    inside: Range<usize>,
}

/// A part of the cleaned text and of the edited one, and whether they are equal.
type Change = (bool, Range<usize>, Range<usize>);

impl Pasted {
    /// Cleans a text, unless `is_valid` accepts it as it is.
    pub(crate) fn new(original: String, kind: Kind, is_valid: impl FnOnce(&str) -> bool) -> Self {
        let mut inside = 0..original.len();
        let Cow::Owned(mut cleaned) = clean(&original, kind, is_valid) else {
            return Self { original, cleaned: None, inside };
        };

        // Of the text after the input, cleaning keeps exactly the line breaks.
        if let Some(block) = inside_fence(&original) {
            inside = block;
            let later_breaks = original[inside.end..].matches(LINE_BREAKS).count();
            cleaned.truncate(cleaned.len() - later_breaks);
        }
        Self { original, cleaned: Some(cleaned), inside }
    }

    pub(crate) fn original(&self) -> &str {
        &self.original
    }

    pub(crate) fn cleaned(&self) -> &str {
        self.cleaned.as_ref().unwrap_or(&self.original)
    }

    /// Returns the error to show instead of the reader's, if the fences leave the input unclear.
    pub(crate) fn fence_error(&self) -> Option<FenceError> {
        FenceError::of(&self.original)
    }

    /// Puts a text into the original's fence, if it has one, and keeps the prose around it.
    pub(crate) fn in_fence(&self, text: &str) -> String {
        [&self.original[..self.inside.start], text, &self.original[self.inside.end..]].concat()
    }

    /// Applies the differences between the cleaned text and `edited` to the original.
    pub(crate) fn with_edits(&self, edited: &str) -> String {
        let cleaned = self.cleaned();
        let places = self.places();
        let original = |part: Range<usize>| &self.original[places[part.start]..places[part.end]];

        let mut result = String::new();
        for (is_equal, old, new) in changes(cleaned, edited, lines) {
            if is_equal {
                result += original(old);
                continue;
            }
            let replacement = &edited[new];
            for (is_equal, kept, new) in changes(&cleaned[old.clone()], replacement, words) {
                let kept = old.start + kept.start..old.start + kept.end;
                result += if is_equal { original(kept) } else { &replacement[new] };
            }
        }
        result + &self.original[places[cleaned.len()]..]
    }

    /// Returns the offset in the original for each offset in the cleaned text. A removed character
    /// belongs to the next one that remains.
    fn places(&self) -> Vec<usize> {
        let mut rest = self.original.char_indices();
        let mut places = vec![0];
        for kept in self.cleaned().chars() {
            let source = rest.find(|(_, own)| *own == kept || kept == ' ' && own.is_whitespace());
            let end = source.map_or(self.original.len(), |(start, own)| start + own.len_utf8());
            places.resize(places.len() + kept.len_utf8(), end);
        }
        places
    }
}

/// Compares two texts, which `split` divides into the parts that are kept or replaced as a whole.
fn changes(old: &str, new: &str, split: fn(&str) -> Vec<&str>) -> Vec<Change> {
    let (old, new) = (split(old), split(new));
    let (old_starts, new_starts) = (starts(&old), starts(&new));

    // The operations of a diff follow each other, so their lengths give their places.
    let (mut old_end, mut new_end) = (0, 0);
    let change = |operation: similar::DiffOp| {
        let (old_start, new_start) = (old_end, new_end);
        old_end += operation.old_range().len();
        new_end += operation.new_range().len();
        (
            operation.tag() == DiffTag::Equal,
            old_starts[old_start]..old_starts[old_end],
            new_starts[new_start]..new_starts[new_end],
        )
    };

    // The diff must be minimal, so that unchanged text stays as the user wrote it.
    capture_diff_slices(Algorithm::RawMyers, &old, &new).into_iter().map(change).collect()
}

/// Returns the offset of each part of a text, followed by its length.
fn starts(parts: &[&str]) -> Vec<usize> {
    let mut starts = vec![0];
    for part in parts {
        starts.push(starts[starts.len() - 1] + part.len());
    }
    starts
}

fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// Splits a text into words and single other characters.
fn words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let length = rest.find(|letter: char| !letter.is_alphanumeric()).unwrap_or(rest.len());
        let (word, after) = rest.split_at(length.max(first.len_utf8()));
        words.push(word);
        rest = after;
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_carriage_return_next_to_a_fence_hides_no_line() {
        let pasted = Pasted::new("```\ra: 1\nb: 2\r```".into(), Kind::SagaDefinition, |_| false);
        assert_eq!(pasted.cleaned(), "\ra: 1\nb: 2\r");
        assert_eq!(pasted.in_fence("c: 3\n"), "```\rc: 3\n```");
    }

    #[test]
    fn a_last_line_that_ends_with_the_fence_is_read_and_edited() {
        let original = "```\na: 1\nb: 2```\r\n\r\nThanks!\n";
        let pasted = Pasted::new(original.into(), Kind::SagaDefinition, |_| false);
        assert_eq!(pasted.cleaned(), "\na: 1\nb: 2");
        assert_eq!(pasted.with_edits("\na: 1\nb: 7"), original.replace('2', "7"));
    }

    #[test]
    fn an_edit_keeps_what_was_cleaned_around_it() {
        let original = "```yaml\r\n\u{200b}a:\u{a0}{ b:\u{a0}1 }\nc:\u{a0}2\r\n```";
        let pasted = Pasted::new(original.into(), Kind::SagaDefinition, |_| false);
        assert_eq!(pasted.cleaned(), "\r\na: { b: 1 }\nc: 2\r\n");
        assert_eq!(pasted.with_edits(pasted.cleaned()), original);
        assert_eq!(
            pasted.with_edits("\r\nz: 0\na: { b: 7 }\nc: 2\r\n\nd: 3\n"),
            "```yaml\r\nz: 0\n\u{200b}a:\u{a0}{ b:\u{a0}7 }\nc:\u{a0}2\r\n\nd: 3\n```"
        );
        assert_eq!(pasted.in_fence("e: 4\n"), "```yaml\r\ne: 4\n```");
    }
}
