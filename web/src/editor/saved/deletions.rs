//! Detects the edits that delete enough text to be worth a backup.

use std::{collections::BTreeMap, rc::Rc};

/// The amount of text, in bytes, that can be deleted before a version is saved.
const MAX_LOST: usize = 200;
/// The amount that can be deleted even if it is most of the source, so that a few words do not
/// make a version.
const MIN_LOST: usize = 30;

/// The state of a source since its last saved version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Deletions {
    /// The longest source since then.
    longest: Rc<str>,
    /// Whether text was added since then, so that gradual deletion saves only one version.
    has_grown: bool,
}

impl Deletions {
    pub(super) const fn new(text: Rc<str>) -> Self {
        Self { longest: text, has_grown: true }
    }

    /// Records an edit, and returns the source to save as a version, if any.
    pub(super) fn edit(&mut self, before: &Rc<str>, after: &Rc<str>) -> Option<Rc<str>> {
        let had_grown = self.has_grown;
        self.has_grown |= lost(after, before) > 0;

        // The longest source may lack the latest additions, so it serves only for a gradual
        // deletion.
        let deleted = [before, &self.longest].into_iter().find(|it| is_large(it, after)).cloned();
        if let Some(deleted) = deleted {
            *self = Self { longest: after.clone(), has_grown: lost(after, &deleted) > 0 };
            return had_grown.then_some(deleted);
        }

        if after.len() >= self.longest.len() {
            self.longest = after.clone();
        }
        None
    }
}

/// Returns whether an edit removes most of a source, and so amounts to replacing it.
pub(super) fn is_replacement(before: &str, after: &str) -> bool {
    is_large(before, after) && lost_lines(before, after) > before.len() / 2
}

fn is_large(before: &str, after: &str) -> bool {
    let limit = (before.len() / 2).clamp(MIN_LOST, MAX_LOST);
    // Small edits in two distant places have a large span, but change few lines.
    lost(before, after) > limit && lost_lines(before, after) > limit
}

/// Returns the number of bytes of `before` outside the prefix and suffix that it shares with
/// `after`.
fn lost(before: &str, after: &str) -> usize {
    let same =
        |pairs: &mut dyn Iterator<Item = (u8, u8)>| pairs.take_while(|(a, b)| a == b).count();
    let begin = same(&mut before.bytes().zip(after.bytes()));
    let (before, after) = (&before.as_bytes()[begin..], &after.as_bytes()[begin..]);
    let end = same(&mut before.iter().copied().rev().zip(after.iter().copied().rev()));
    before.len() - end
}

/// Returns the number of bytes in the lines of `before` that `after` lacks.
fn lost_lines(before: &str, after: &str) -> usize {
    let mut counts: BTreeMap<&str, isize> = BTreeMap::new();
    for (text, change) in [(before, 1), (after, -1)] {
        text.split_inclusive('\n').for_each(|line| *counts.entry(line).or_default() += change);
    }
    counts.into_iter().map(|(line, count)| line.len() * count.max(0).unsigned_abs()).sum()
}
