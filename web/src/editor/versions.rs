//! A bounded history of replaced programs, newest first.

use serde::{Deserialize, Serialize};

/// The maximum number of versions.
const MAX_VERSIONS: usize = 10;

/// An earlier version of the source.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Version {
    /// The text.
    pub text: String,
    /// The time of replacement, in milliseconds since the Unix epoch.
    pub at: f64,
}

/// The most recent distinct versions of the source.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Versions(Vec<Version>);

impl Versions {
    /// Returns all versions, newest first.
    pub(crate) fn all(&self) -> &[Version] {
        &self.0
    }

    /// Adds the newest version, replaced at time `at`. Blank text is ignored, and an earlier
    /// duplicate is removed.
    pub(crate) fn keep(&mut self, text: &str, at: f64) {
        // The time does not decide its place, because an imported time or the clock may be wrong.
        if !text.trim().is_empty() {
            *self =
                Self::of([Version { text: text.into(), at }].into_iter().chain(self.0.drain(..)));
        }
    }

    /// Returns the first distinct versions, up to the limit.
    pub(crate) fn of(all: impl IntoIterator<Item = Version>) -> Self {
        let mut distinct: Vec<Version> = Vec::new();
        for version in all {
            if distinct.len() < MAX_VERSIONS && distinct.iter().all(|it| it.text != version.text) {
                distinct.push(version);
            }
        }
        Self(distinct)
    }

    /// Concatenates lists, of which the first has the newest versions.
    pub(crate) fn join(lists: &[&Self]) -> Self {
        Self::of(lists.iter().flat_map(|list| list.0.iter().cloned()))
    }

    /// Removes the oldest version.
    pub(crate) fn pop(&mut self) {
        self.0.pop();
    }

    /// Parses the output of [`Self::to_json`]. Returns `None` if it is invalid.
    pub(crate) fn from_json(text: &str) -> Option<Self> {
        serde_json::from_str::<Vec<Version>>(text).ok().map(Self::of)
    }

    /// Serialises the list for browser storage.
    ///
    /// # Panics
    /// Never, because strings and numbers always serialise.
    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string(&self.0).expect("texts and numbers serialise")
    }
}

/// Returns the name that follows `keyword`, even if the source has errors.
pub(crate) fn name_of<'a>(text: &'a str, keyword: &str) -> Option<&'a str> {
    let mut lines = text.lines();
    let name = lines.find_map(|line| line.trim().strip_prefix(keyword)?.split('"').nth(1));
    name.map(str::trim).filter(|name| !name.is_empty())
}

/// Returns the file name for a download, such as `two-phase-commit.lab`.
pub(crate) fn file_name(text: &str) -> String {
    format!("{}.lab", file_stem(text, "protocol"))
}

/// Returns the name that follows `keyword`, as a file name without an extension.
pub(crate) fn file_stem(text: &str, keyword: &str) -> String {
    let letters = name_of(text, keyword).unwrap_or(keyword).chars();
    let plain = letters.map(|it| if it.is_alphanumeric() { it.to_ascii_lowercase() } else { '-' });
    let words: String = plain.collect();
    let words: Vec<&str> = words.split('-').filter(|word| !word.is_empty()).collect();
    if words.is_empty() { keyword.into() } else { words.join("-") }
}

/// Returns the protocol name and line count, to distinguish versions.
pub(crate) fn summary(text: &str) -> String {
    summary_of(text, "protocol")
}

/// Like [`summary`], for the name that follows `keyword`.
pub(crate) fn summary_of(text: &str, keyword: &str) -> String {
    let name = name_of(text, keyword).unwrap_or("Untitled");
    match text.lines().count() {
        1 => format!("{name}, 1 line"),
        lines => format!("{name}, {lines} lines"),
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;

    fn texts(versions: &Versions) -> Vec<&str> {
        versions.all().iter().map(|version| &*version.text).collect()
    }

    #[test]
    fn the_last_ten_are_kept_each_once() {
        let mut versions = Versions::default();
        for nth in 0..15_u8 {
            versions.keep(&format!("text {nth}"), nth.into());
        }
        assert_eq!(versions.all().len(), MAX_VERSIONS);
        assert_eq!(texts(&versions)[0], "text 14");
        versions.keep("text 7", 20.0);
        versions.keep("  \n", 21.0);
        assert_eq!(texts(&versions)[..2], ["text 7", "text 14"]);
        assert_eq!(versions.all().len(), MAX_VERSIONS);
    }

    #[test]
    fn they_survive_storage_and_rubbish_is_no_list() {
        let mut versions = Versions::default();
        versions.keep("protocol \"ü\"\n", 1.5);
        assert_eq!(Versions::from_json(&versions.to_json()), Some(versions));
        assert_eq!(Versions::from_json("{}"), None);
    }

    #[test]
    fn a_version_is_called_by_its_protocol() {
        assert_eq!(summary("lab 1\nprotocol \"Mine\"\n"), "Mine, 2 lines");
        assert_eq!(summary("lab 1"), "Untitled, 1 line");
        assert_eq!(file_name("protocol \"2PC, presumed abort\""), "2pc-presumed-abort.lab");
        assert_eq!(file_name("protocol \"…\""), "protocol.lab");
    }
}
