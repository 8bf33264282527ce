//! The earlier versions of a document, newest first. Only snapshots rotate.
//!
//! - A replaced text is kept until the user deletes it. A template, a file, a link's copy, an
//!   import, another tab, a paste, a fix or the deletion of most of the text makes one.
//! - The last passing solution is kept until the task or stage passes again, and then becomes a
//!   snapshot.
//! - A snapshot is made when an edit deletes more than a few lines, and the last ten are kept.
//!
//! A text is listed once, and an unedited template, starter or design pattern is not listed. The
//! stages share one list with the user's own protocol in the Lab's language.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The maximum number of snapshots. Only the browser's quota limits the other versions.
const MAX_SNAPSHOTS: usize = 10;
/// The maximum length of an excerpt, in characters.
const MAX_EXCERPT: usize = 60;

/// An earlier version of the source.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Version {
    /// The text.
    pub(crate) text: String,
    /// The time at which it was added, in milliseconds since the Unix epoch.
    pub(crate) at: f64,
    /// Whether the text was saved automatically, and not because it was replaced.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) automatic: bool,
    /// The storage keys of the tasks and stages whose last passing solution this is.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) passes: BTreeSet<String>,
    /// The reason that the text was replaced. Snapshots and versions of earlier releases have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) cause: Option<Cause>,
}

/// The reason that a text has become an earlier version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Cause {
    Edit,
    Paste,
    Fix,
    Template,
    Version,
    /// Any other text was opened.
    Text,
    Tab,
    Import,
    /// The text was imported, and the open one stayed.
    Outranked,
    Undo,
}

impl Cause {
    pub(crate) const fn describe(self) -> &'static str {
        match self {
            Self::Edit => "replaced by an edit",
            Self::Paste => "replaced by a paste",
            Self::Fix => "replaced by a fix",
            Self::Template => "replaced by a template or an example",
            Self::Version => "replaced by an earlier version",
            Self::Text => "replaced by a text that you opened",
            Self::Tab => "replaced by an edit in another tab",
            Self::Import => "replaced by an import",
            Self::Outranked => "imported, but not opened",
            Self::Undo => "replaced by Undo",
        }
    }
}

impl Version {
    /// Creates a version that stays until the user deletes it.
    pub(crate) fn kept(text: &str, at: f64) -> Self {
        Self { text: text.into(), at, automatic: false, passes: BTreeSet::new(), cause: None }
    }

    /// Like [`Self::kept`], for a text whose place another has taken.
    pub(crate) fn replaced(text: &str, at: f64, cause: Cause) -> Self {
        Self { cause: Some(cause), ..Self::kept(text, at) }
    }

    pub(crate) fn snapshot(text: &str, at: f64) -> Self {
        Self { automatic: true, ..Self::kept(text, at) }
    }

    /// Returns whether the version may be deleted to make room.
    pub(crate) fn is_snapshot(&self) -> bool {
        self.automatic && self.passes.is_empty()
    }
}

/// The distinct earlier versions of a source.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Versions(Vec<Version>);

impl Versions {
    /// Returns all versions, newest first.
    pub(crate) fn all(&self) -> &[Version] {
        &self.0
    }

    /// Adds the newest version. Its time does not decide its place, because an imported time or the
    /// clock may be wrong.
    pub(crate) fn add(&mut self, version: Version) {
        *self = Self::of([version].into_iter().chain(self.0.drain(..)));
    }

    /// Merges the versions that have the same text, and drops the oldest snapshots. Of the versions
    /// that pass a task, the first keeps that mark.
    pub(crate) fn of(all: impl IntoIterator<Item = Version>) -> Self {
        let mut distinct: Vec<Version> = Vec::new();
        let (mut places, mut passed) = (BTreeMap::new(), BTreeSet::new());
        for mut version in all {
            version.passes.retain(|task| passed.insert(task.clone()));
            let place = *places.entry(version.text.clone()).or_insert(distinct.len());
            if let Some(first) = distinct.get_mut(place) {
                first.automatic &= version.automatic;
                first.cause = first.cause.or(version.cause);
                first.passes.append(&mut version.passes);
            } else {
                distinct.push(version);
            }
        }

        let mut snapshots = 0;
        distinct.retain(|version| {
            snapshots += usize::from(version.is_snapshot());
            !version.is_snapshot() || snapshots <= MAX_SNAPSHOTS
        });
        Self(distinct)
    }

    /// Concatenates lists, of which the first has the newest versions.
    pub(crate) fn join(lists: &[&Self]) -> Self {
        Self::of(lists.iter().flat_map(|list| list.0.iter().cloned()))
    }

    /// Adds the versions of another browser. Those that would compete with this list's for a place
    /// among the snapshots are kept instead.
    pub(crate) fn with_imported(&self, other: &Self) -> Self {
        let own: BTreeSet<&str> = self.0.iter().map(|it| &*it.text).collect();
        let imported = other.0.iter().cloned().map(|mut it| {
            it.automatic &= own.is_empty() || own.contains(&*it.text);
            it
        });
        Self::of(self.0.iter().cloned().chain(imported))
    }

    /// Moves the mark of a task's last passing solution to the text that has it in `other`, if any.
    pub(crate) fn copy_pass(&mut self, task: &str, other: &Self) {
        let Some(passing) = other.0.iter().find(|it| it.passes.contains(task)) else { return };
        for version in &mut self.0 {
            if version.text == passing.text {
                version.passes.insert(task.into());
            } else if version.passes.remove(task) {
                // It must not rotate away as a snapshot.
                version.automatic = false;
            }
        }
    }

    /// Returns the list without the versions that `is_dropped` selects.
    pub(crate) fn without(&self, is_dropped: impl Fn(&Version) -> bool) -> Self {
        Self(self.0.iter().filter(|it| !is_dropped(it)).cloned().collect())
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

/// Returns an excerpt of each text: the first of its lines that the fewest others have. A long line
/// counts as several.
pub(crate) fn excerpts(texts: &[String]) -> Vec<String> {
    let pieces = |text: &String| -> Vec<String> {
        let lines = text.lines().map(|line| line.trim().chars().collect::<Vec<_>>());
        lines
            .flat_map(|line| line.chunks(MAX_EXCERPT).map(String::from_iter).collect::<Vec<_>>())
            .collect()
    };
    let texts: Vec<Vec<String>> = texts.iter().map(pieces).collect();

    let mut counts: BTreeMap<&String, usize> = BTreeMap::new();
    for piece in texts.iter().flat_map(|pieces| pieces.iter().collect::<BTreeSet<_>>()) {
        *counts.entry(piece).or_default() += 1;
    }

    let rarest = |pieces: &Vec<String>| pieces.iter().min_by_key(|it| counts[it]).cloned();
    texts.iter().map(|pieces| rarest(pieces).unwrap_or_default()).collect()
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

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(versions: &Versions) -> Vec<&str> {
        versions.all().iter().map(|version| &*version.text).collect()
    }

    #[test]
    fn only_snapshots_rotate() {
        let passing =
            |text| Version { passes: ["task".into()].into(), ..Version::snapshot(text, 0.0) };
        let mut versions = Versions::of([passing("first pass"), Version::kept("replaced", 1e12)]);
        versions.add(passing("last pass"));
        versions.add(Version::snapshot("replaced", 0.0));
        for nth in (0..15).chain([7]) {
            versions.add(Version::snapshot(&nth.to_string(), 0.0));
        }
        assert_eq!(
            texts(&versions),
            ["7", "14", "13", "12", "11", "10", "9", "8", "6", "5", "replaced", "last pass"]
        );
    }

    #[test]
    fn they_survive_storage_and_rubbish_is_no_list() {
        let versions =
            Versions::of([Version::kept("protocol \"ü\"\n", 1.5), Version::snapshot("a", 2.0)]);
        assert_eq!(Versions::from_json(&versions.to_json()), Some(versions));
        assert_eq!(Versions::from_json("{}"), None);
    }

    #[test]
    fn an_excerpt_shows_where_a_version_differs() {
        let minified = "é".repeat(MAX_EXCERPT);
        let texts =
            ["a\n\n  b\nc", "a\nc\nd", &format!("{minified}1"), &format!("{minified}2"), " "];
        assert_eq!(excerpts(&texts.map(String::from)), ["b", "d", "1", "2", ""]);
    }

    #[test]
    fn a_version_is_called_by_its_protocol() {
        assert_eq!(summary("lab 1\nprotocol \"Mine\"\n"), "Mine, 2 lines");
        assert_eq!(summary("lab 1"), "Untitled, 1 line");
        assert_eq!(file_name("protocol \"2PC, presumed abort\""), "2pc-presumed-abort.lab");
        assert_eq!(file_name("protocol \"…\""), "protocol.lab");
    }
}
