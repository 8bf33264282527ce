//! The search index of library runs, Learn pages and the manual.

use std::cmp::Reverse;

use coordinator_core::text_index::{Found, Part, TextIndex};
use thiserror::Error;

/// The version header of the index file. A page that receives a different version must be reloaded.
const HEAD: &str = "directory 1";

/// The [`Entry::kind`] of a glossary page.
const CONCEPT: &str = "Concept";

/// The [`Entry::kind`] of a page or section of the manual.
const MANUAL: &str = "Manual";

/// A page or run in the search index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The category, such as `Concept` or `Run`.
    pub kind: String,
    /// The URL, relative to the site root.
    pub address: String,
    /// The title.
    pub title: String,
    /// A one-sentence summary.
    pub about: String,
}

/// A searchable index of pages and runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directory {
    entries: Vec<Entry>,
    index: TextIndex,
}

/// The error returned when an index file is not in the expected format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("the search index belongs to a different version of the site. Reload the page")]
pub struct OtherVersion;

/// The results of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer<'a> {
    /// The matching entries, best first.
    pub entries: Vec<&'a Entry>,
    /// A message about query terms that were not found or are mentioned only in passing.
    pub missing: Option<String>,
}

impl Directory {
    /// Builds an index from entries and their searchable text.
    pub fn new<'a>(all: impl IntoIterator<Item = (Entry, Vec<(Part, &'a str)>)>) -> Self {
        let (entries, parts): (_, Vec<_>) = all.into_iter().unzip();
        Self { entries, index: TextIndex::new(parts) }
    }

    /// Serialises the index.
    pub fn text(&self) -> String {
        let mut text = format!("{HEAD}\n");
        for Entry { kind, address, title, about } in &self.entries {
            let line = [kind, address, title, about].map(|field| field.replace(['\t', '\n'], " "));
            text += &line.join("\t");
            text.push('\n');
        }
        text.push('\n');
        text + self.index.text()
    }

    /// Parses the output of [`Self::text`].
    pub fn parse(text: &str) -> Result<Self, OtherVersion> {
        let rest = text.strip_prefix(HEAD).and_then(|rest| rest.strip_prefix('\n'));
        let (entries, index) = rest.and_then(|it| it.split_once("\n\n")).ok_or(OtherVersion)?;
        let entry = |line: &str| {
            let mut fields = line.split('\t').map(str::to_owned);
            let mut field = || fields.next().unwrap_or_default();
            Entry { kind: field(), address: field(), title: field(), about: field() }
        };
        let index = TextIndex::of_text(index.into());
        Ok(Self { entries: entries.lines().map(entry).collect(), index })
    }

    /// Searches the index. A concept whose title is the query, or begins with it, comes first. An entry of the
    /// manual precedes the first three other results only if its title or URL has every word of the query.
    pub fn find(&self, query: &str) -> Answer<'_> {
        let found = self.index.find(query);
        let missing = missing(&found);
        let mut entries: Vec<_> =
            found.texts.iter().filter_map(|place| self.entries.get(*place)).collect();
        keep_course_first(&mut entries, query);
        let query = words(query);
        entries.sort_by_cached_key(|entry| {
            // A title may end with an abbreviation, as in "Two-phase commit (2PC)".
            let title = words(entry.title.split('(').next().unwrap_or_default());
            let is_concept = entry.kind == CONCEPT;
            Reverse((is_concept && title == query, is_concept && title.starts_with(&query)))
        });
        Answer { entries, missing }
    }
}

/// Moves the manual's passing mentions behind the best other results. The manual uses most terms of the course, so it
/// would otherwise displace the pages that explain them.
fn keep_course_first(entries: &mut [&Entry], query: &str) {
    const BEST: usize = 3;
    let others = entries.iter().enumerate().filter(|(_, entry)| entry.kind != MANUAL);
    let end = others.take(BEST).last().map_or(0, |(index, _)| index + 1);
    let is_about_query = |entry: &Entry| {
        let parts = vec![(Part::Title, entry.title.as_str()), (Part::Title, &entry.address)];
        TextIndex::new(vec![parts]).find(query).unknown.is_empty()
    };
    entries[..end].sort_by_cached_key(|entry| entry.kind == MANUAL && !is_about_query(entry));
}

/// Splits a text into words in lower case.
fn words(text: &str) -> Vec<String> {
    let words = text.split(|char: char| !char.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// Describes the query terms that were not found or are mentioned only in passing.
fn missing(Found { texts, unknown, mentioned }: &Found) -> Option<String> {
    let quoted = |words: &[String]| {
        let words: Vec<String> = words.iter().map(|word| format!("“{word}”")).collect();
        words.join(" or ")
    };
    let mut sentences = Vec::new();
    if !unknown.is_empty() {
        sentences.push(format!("No results for {}.", quoted(unknown)));
    }
    if !mentioned.is_empty() && !texts.is_empty() {
        sentences.push(format!(
            "No page is specifically about {}, but the pages below mention it.",
            quoted(mentioned)
        ));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn directory() -> Directory {
        let entry = |title: &str| Entry { title: title.into(), ..Entry::default() };
        Directory::new([
            (entry("Blocking"), vec![(Part::Title, "Blocking"), (Part::Body, "unlike\tRaft")]),
            (entry("a\tb"), vec![(Part::Title, "Sagas")]),
        ])
    }

    #[test]
    fn a_directory_comes_back_from_its_file() {
        let read = Directory::parse(&directory().text()).unwrap();
        assert_eq!(read.find("saga").entries[0].title, "a b");
        assert_eq!(read.find("blocked").entries, directory().find("blocked").entries);
        assert_eq!(Directory::parse("directory 2\n\n"), Err(OtherVersion));
        assert_eq!(Directory::parse("<!doctype html>"), Err(OtherVersion));
    }

    #[test]
    fn the_manual_precedes_the_course_only_with_a_matching_title() {
        let entry = |kind: &str, title: &'static str, body| {
            let entry = Entry { kind: kind.into(), title: title.into(), ..Entry::default() };
            (entry, vec![(Part::Title, title), (Part::Body, body)])
        };
        let directory = Directory::new([
            entry(MANUAL, "Exports", "a lost vote"),
            entry(MANUAL, "Lost votes", ""),
            entry("Task", "Commit", "a lost vote"),
        ]);
        let found = directory.find("lost vote").entries;
        let titles: Vec<&str> = found.iter().map(|entry| entry.title.as_str()).collect();
        assert_eq!(titles, ["Lost votes", "Commit", "Exports"]);
    }

    #[test]
    fn what_is_not_there_is_said() {
        let directory = directory();
        let missing = |query: &str| directory.find(query).missing.unwrap_or_default();
        assert_eq!(missing("why block"), "");
        assert_eq!(missing("block zebra"), "No results for “zebra”.");
        assert_eq!(
            missing("raft"),
            "No page is specifically about “raft”, but the pages below mention it."
        );
    }
}
