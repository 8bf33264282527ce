//! Rewrites the two released spellings of a command line that clap cannot express.

use std::ffi::OsString;

use clap::ValueEnum;

use super::Links;

/// Returns the words that clap parses.
pub(crate) fn normalised(given: impl IntoIterator<Item = OsString>) -> Vec<OsString> {
    let mut words = with_joined_links(given);
    move_check_before_flags(&mut words);
    words
}

/// Writes `--links WHEN` as one word. Its value is optional, so `--links FILE` is valid too.
fn with_joined_links(given: impl IntoIterator<Item = OsString>) -> Vec<OsString> {
    let is_value =
        |word: &OsString| word.to_str().is_some_and(|word| Links::from_str(word, false).is_ok());

    let mut given = given.into_iter().peekable();
    let mut words = Vec::new();
    while let Some(mut word) = given.next_if(|word| word != "--") {
        if word == "--links"
            && let Some(value) = given.next_if(is_value)
        {
            word.push("=");
            word.push(value);
        }
        words.push(word);
    }
    words.extend(given);
    words
}

/// Turns `coordinator --json check FILE` into `coordinator check --json FILE`.
fn move_check_before_flags(words: &mut [OsString]) {
    let mut at = 1;
    while let Some(word) = words.get(at).and_then(|word| word.to_str()) {
        let (name, has_value) =
            word.split_once('=').map_or((word, false), |(name, _)| (name, true));
        match name {
            "--json" | "--strict" | "--links" => at += 1,
            "--memory" | "--states" | "--base-url" => at += if has_value { 1 } else { 2 },
            "check" => return words[1..=at].rotate_right(1),
            _ => return,
        }
    }
}
