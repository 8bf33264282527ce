//! Splits a sentence into words, and matches them against templates.

use alloc::{string::String, vec::Vec};

/// The words of a sentence. A comma and a colon are words of their own.
pub(super) type Words<'a> = &'a [&'a str];

/// Returns the text without quotation marks and final punctuation, with spaces around `,` and `:`.
/// A semicolon becomes `then`.
pub(super) fn spaced(text: &str) -> String {
    let text = text.trim_end().trim_end_matches(['.', '?', '!']);
    let text = text.replace(['“', '”', '"', '`'], "").replace(['’', '‘', 'ʼ', '´'], "'");
    text.replace(';', " then ").replace(',', " , ").replace(':', " : ")
}

/// Reverses the splitting of [`spaced`].
pub(super) fn joined(words: Words<'_>) -> String {
    words.join(" ").replace(" ,", ",")
}

/// Removes the commas and colons at both ends.
pub(super) fn trimmed(mut words: Words<'_>) -> Words<'_> {
    while let ["," | ":", rest @ ..] | [rest @ .., "," | ":"] = words {
        words = rest;
    }
    words
}

/// Returns whether a word is one of the alternatives in `a|b|c`, ignoring case.
pub(super) fn is_any(word: &str, alternatives: &str) -> bool {
    alternatives.split('|').any(|alternative| alternative.eq_ignore_ascii_case(word))
}

/// Returns whether any of the words is one of the alternatives.
pub(super) fn has_any(words: Words<'_>, alternatives: &str) -> bool {
    words.iter().any(|word| is_any(word, alternatives))
}

/// Matches words against a template, and returns those that each `*` stands for.
///
/// `*` is one or more words, as few as possible. `a|b` is either word, and a final `?` makes it
/// optional.
pub(super) fn capture<'a>(template: &str, words: Words<'a>) -> Option<Vec<Words<'a>>> {
    if template.is_empty() {
        return words.is_empty().then(Vec::new);
    }

    let (part, rest) = template.split_once(' ').unwrap_or((template, ""));
    if part == "*" {
        return (1..=words.len()).find_map(|count| {
            let mut holes = capture(rest, &words[count..])?;
            holes.insert(0, trimmed(&words[..count]));
            Some(holes)
        });
    }

    let required = part.trim_end_matches('?');
    let present = words.split_first().filter(|(word, _)| is_any(word, required));
    let taken = present.and_then(|(_, others)| capture(rest, others));
    taken.or_else(|| if required == part { None } else { capture(rest, words) })
}

/// Returns whether the words match a template.
pub(super) fn fits(template: &str, words: Words<'_>) -> bool {
    capture(template, words).is_some()
}

/// Returns the first `*` of the first template that matches, or else all the words.
pub(super) fn stripped<'a>(templates: &[&str], words: Words<'a>) -> Words<'a> {
    let holes = templates.iter().find_map(|template| capture(template, words));
    holes.and_then(|holes| holes.first().copied()).unwrap_or(words)
}

/// Reads a positive number in digits or words, such as `2` or `two`.
pub(super) fn cardinal(word: &str) -> Option<u16> {
    let words = "one two three four five six seven eight nine ten".split(' ');
    let spelt = (1..).zip(words).find(|(_, name)| name.eq_ignore_ascii_case(word));
    spelt.map(|(number, _)| number).or_else(|| word.parse().ok().filter(|number| *number > 0))
}
