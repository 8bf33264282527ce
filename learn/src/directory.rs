//! The search index of library runs, Learn pages and the manual.

mod spelling;

use std::cmp::Reverse;

use coordinator_engine::text_index::{Found, MAX_QUERY, Part, TextIndex};
use thiserror::Error;

use self::spelling::Vocabulary;

/// The version header of the index file. A page that receives a different version must be reloaded.
const HEAD: &str = "directory 2";

/// The [`Entry::kind`] of a glossary page.
const CONCEPT: &str = "Concept";

/// The verbs that begin a request for instructions, as in “share a link”.
const COMMANDS: [&str; 18] = [
    "check", "debug", "download", "embed", "export", "grade", "host", "import", "inject",
    "install", "load", "reset", "run", "save", "share", "simulate", "test", "verify",
];

/// The pages of the manual that are about developing the project, and seldom answer a user's
/// question.
const INTERNALS: [&str; 5] =
    ["/accuracy.", "/architecture.", "/contributing.", "/recipes.", "/writing."];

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
    vocabulary: Vocabulary,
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
    /// A message about query terms that were corrected, were not found or are mentioned only in
    /// passing.
    pub missing: Option<String>,
}

impl Directory {
    /// Builds an index from entries and their searchable text.
    pub fn new<'a>(all: impl IntoIterator<Item = (Entry, Vec<(Part, &'a str)>)>) -> Self {
        let (entries, parts): (_, Vec<Vec<_>>) = all.into_iter().unzip();
        let vocabulary = Vocabulary::new(parts.iter().flatten().map(|(_, text)| *text));
        Self { entries, vocabulary, index: TextIndex::new(parts) }
    }

    /// Serialises the index.
    pub fn text(&self) -> String {
        let mut text = format!("{HEAD}\n");
        for Entry { kind, address, title, about } in &self.entries {
            let line = [kind, address, title, about].map(|field| field.replace(['\t', '\n'], " "));
            text += &line.join("\t");
            text.push('\n');
        }
        format!("{text}\n{}\n{}", self.vocabulary.0, self.index.text())
    }

    /// Parses the output of [`Self::text`].
    pub fn parse(text: &str) -> Result<Self, OtherVersion> {
        let rest = text.strip_prefix(HEAD).and_then(|rest| rest.strip_prefix('\n'));
        let (entries, rest) = rest.and_then(|rest| rest.split_once("\n\n")).ok_or(OtherVersion)?;
        let (vocabulary, index) = rest.split_once('\n').ok_or(OtherVersion)?;

        let entry = |line: &str| {
            let mut fields = line.split('\t').map(str::to_owned);
            let mut field = || fields.next().unwrap_or_default();
            Entry { kind: field(), address: field(), title: field(), about: field() }
        };
        Ok(Self {
            entries: entries.lines().map(entry).collect(),
            vocabulary: Vocabulary(vocabulary.into()),
            index: TextIndex::of_text(index.into()),
        })
    }

    /// Searches the index for the first [`MAX_QUERY`] bytes of a query, and corrects the misspelt
    /// words that no entry has. A concept whose title is the query, or begins with it, comes first.
    pub fn find(&self, query: &str) -> Answer<'_> {
        let query = &query[..query.floor_char_boundary(MAX_QUERY)];
        let form = Form::of(query);
        let weight = |place: usize| self.entries.get(place).map_or(0, |entry| weight(entry, form));
        let mut found = self.index.find_weighted(query, &weight);

        let corrected = self.vocabulary.correct(query, &found.unknown);
        if let Some(corrected) = &corrected {
            found = self.index.find_weighted(corrected, &weight);
        }

        let mut entries: Vec<_> =
            found.texts.iter().filter_map(|place| self.entries.get(*place)).collect();
        let asked = words(corrected.as_deref().unwrap_or(query));
        entries.sort_by_cached_key(|entry| {
            // A title may end with an abbreviation, as in "Two-phase commit (2PC)".
            let title = words(entry.title.split('(').next().unwrap_or_default());
            let is_concept = entry.kind == CONCEPT;
            Reverse((is_concept && title == asked, is_concept && title.starts_with(&asked)))
        });
        Answer { entries, missing: remarks(form, corrected.as_deref(), &found) }
    }
}

/// The grammatical form of a query, which suggests the kind of page that answers it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    /// Up to three words.
    Topic,
    /// A question or command about something that the user wants to do.
    HowTo,
    /// Any other sentence.
    Question,
}

impl Form {
    fn of(query: &str) -> Self {
        let words = words(query);
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        match words[..] {
            ["how" | "where", _, "i", ..] | ["how", "to", ..] | ["can", "i", ..] => Self::HowTo,
            [verb, _, _, ..] if COMMANDS.contains(&verb) => Self::HowTo,
            [_, _, _, _, ..] => Self::Question,
            _ => Self::Topic,
        }
    }
}

/// Returns the percentage by which the score of an entry is scaled. Pages that answer a question
/// precede those that show an example or set an exercise. The manual's sections use most terms of
/// the course, and would otherwise displace the pages that explain them. A reference page is long
/// enough to have most words of a sentence by chance.
fn weight(entry: &Entry, form: Form) -> u8 {
    match entry.kind.as_str() {
        "Interview question" if form == Form::Question => 108,
        "Reference" if form != Form::Topic => 92,
        "Manual" if INTERNALS.iter().any(|page| entry.address.contains(page)) => 70,
        "Manual" if form == Form::HowTo && entry.address.contains('#') => 90,
        "Manual" if form == Form::HowTo => 105,
        "Manual" if entry.address.contains('#') => 75,
        "Run" => 70,
        "Challenge" => 80,
        "Manual" | "Mistake" | "Task" => 92,
        _ => 100,
    }
}

/// Splits a text into words in lower case.
fn words(text: &str) -> Vec<String> {
    let words = text.split(|char: char| !char.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// Describes the corrected query, and the terms that were not found or are mentioned only in
/// passing.
fn remarks(form: Form, corrected: Option<&str>, found: &Found) -> Option<String> {
    let Found { texts, unknown, mentioned } = found;
    let quoted = |words: &[String]| {
        let words: Vec<String> = words.iter().map(|word| format!("“{word}”")).collect();
        words.join(" or ")
    };

    let mut sentences = Vec::new();
    if let Some(corrected) = corrected {
        sentences.push(format!("Showing results for “{}”.", corrected.trim()));
    }
    if !unknown.is_empty() && texts.is_empty() {
        sentences.push(format!("No results for {}.", quoted(unknown)));
    } else if !unknown.is_empty() {
        sentences.push(format!(
            "No page contains {}, so these results match the other words.",
            quoted(unknown)
        ));
    }
    // In a longer question, most such words are ordinary English and not its topic.
    if !mentioned.is_empty() && form == Form::Topic {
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
        assert_eq!(Directory::parse("directory 1\n\n"), Err(OtherVersion));
        assert_eq!(Directory::parse("<!doctype html>"), Err(OtherVersion));
    }

    #[test]
    fn a_section_of_the_manual_precedes_the_course_only_with_a_better_match() {
        let entry = |kind: &str, title: &'static str, body| {
            let address = "page.html#section".into();
            let entry =
                Entry { kind: kind.into(), title: title.into(), address, ..Entry::default() };
            (entry, vec![(Part::Title, title), (Part::Body, body)])
        };
        let directory = Directory::new([
            entry("Manual", "Exports", "a lost vote"),
            entry("Manual", "Lost votes", ""),
            entry("Task", "Commit", "a lost vote"),
        ]);
        let found = directory.find("lost vote").entries;
        let titles: Vec<&str> = found.iter().map(|entry| entry.title.as_str()).collect();
        assert_eq!(titles, ["Lost votes", "Commit", "Exports"]);
    }

    #[test]
    fn a_slip_is_corrected_and_the_answer_says_so() {
        let directory = Directory::parse(&directory().text()).unwrap();
        let answer = directory.find("Why blokcing?");
        assert_eq!(answer.entries[0].title, "Blocking");
        assert_eq!(answer.missing.unwrap(), "Showing results for “Why blocking?”.");
    }

    #[test]
    fn what_is_not_there_is_said() {
        let directory = directory();
        let missing = |query: &str| directory.find(query).missing.unwrap_or_default();
        assert_eq!(missing("why block"), "");
        assert_eq!(missing("zebra"), "No results for “zebra”.");
        assert_eq!(
            missing("block zebra"),
            "No page contains “zebra”, so these results match the other words."
        );
        assert_eq!(
            missing("raft"),
            "No page is specifically about “raft”, but the pages below mention it."
        );
    }
}
