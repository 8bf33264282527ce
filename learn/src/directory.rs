//! The search index of library runs and Learn pages.

use coordinator_core::text_index::{Found, Part, TextIndex};
use thiserror::Error;

/// The first line of the file: its version. A page that reads another one has to be loaded again.
const HEAD: &str = "directory 1";

/// Something that can be opened.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// What it is, as `Concept` or `Run`.
    pub kind: String,
    /// Where it opens, from the folder of the playground on.
    pub address: String,
    /// Its title.
    pub title: String,
    /// What it is about, in a sentence.
    pub about: String,
}

/// All that can be opened, and the words to find it by.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directory {
    entries: Vec<Entry>,
    index: TextIndex,
}

/// Why a text is no directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("the search index belongs to a different version of the site. Reload the page")]
pub struct OtherVersion;

/// What answers to a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer<'a> {
    /// What can be opened, best first.
    pub entries: Vec<&'a Entry>,
    /// What of the query is found nowhere, or only in passing: sentences.
    pub missing: Option<String>,
}

impl Directory {
    /// A directory of entries, each with its parts.
    pub fn new<'a>(all: impl IntoIterator<Item = (Entry, Vec<(Part, &'a str)>)>) -> Self {
        let (entries, parts): (_, Vec<_>) = all.into_iter().unzip();
        Self { entries, index: TextIndex::new(parts) }
    }

    /// As a file.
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

    /// Reads what [`Self::text`] wrote.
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

    /// What answers to a query.
    pub fn find(&self, query: &str) -> Answer<'_> {
        let found = self.index.find(query);
        let missing = missing(&found);
        let entries = found.texts.iter().filter_map(|place| self.entries.get(*place)).collect();
        Answer { entries, missing }
    }
}

/// What of a query is found nowhere, or only in passing.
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
        sentences.push(format!("No page is about {}, but these mention it.", quoted(mentioned)));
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
    fn what_is_not_there_is_said() {
        let directory = directory();
        let missing = |query: &str| directory.find(query).missing.unwrap_or_default();
        assert_eq!(missing("why block"), "");
        assert_eq!(missing("block zebra"), "No results for “zebra”.");
        assert_eq!(missing("raft"), "No page is about “raft”, but these mention it.");
    }
}
