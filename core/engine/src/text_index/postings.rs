//! Writes and reads the lines of an index.
//!
//! The first line is the number of documents. Every other line is a term, followed by groups of
//! documents, with tabs between them. A group is a letter for an impact, and the documents in which
//! the term has that impact.

use alloc::{collections::BTreeMap, format, string::String, vec::Vec};
use core::fmt::Write as _;

use super::{Part, words::stems};

/// The prefix of a term for all the stems of a name or title.
pub(super) const PHRASE: char = '=';

/// The letters for the impacts from 1 to [`MAX_IMPACT`].
const IMPACTS: &str = "cdbefaghtnsu";

/// The impact of a term that could not be more prominent in a document.
pub(super) const MAX_IMPACT: usize = IMPACTS.len();

/// The bit in the impact of a [`PHRASE`] that marks a name.
pub(super) const NAME: usize = 1;

/// The bit in the impact of a [`PHRASE`] that marks a title, or one of a list of symptoms.
pub(super) const TITLE: usize = 2;

/// The weighted frequency, in hundredths of an occurrence, at which a term has half the greatest
/// impact. It is BM25's k1.
const SATURATION: usize = 220;

/// The terms of one document.
#[derive(Default)]
struct Document {
    /// The heaviest field of each stem apart from the body, and its number of occurrences in the
    /// body.
    stems: BTreeMap<String, (usize, usize)>,
    /// The impact of each name and title.
    phrases: BTreeMap<String, usize>,
    /// The number of words in the body.
    length: usize,
}

impl Document {
    fn new<'a>(parts: impl IntoIterator<Item = (Part, &'a str)>) -> Self {
        let mut document = Self::default();
        for (part, text) in parts {
            let stems = stems(text);
            if part == Part::Name {
                *document.phrases.entry(phrase(&stems)).or_default() |= NAME;
                document.phrases.insert(verbatim(text), NAME);
            } else if matches!(part, Part::Title | Part::Symptoms) {
                for item in text.split(';') {
                    *document.phrases.entry(phrase(&self::stems(item))).or_default() |= TITLE;
                }
            }

            for stem in stems {
                let (field, occurrences) = document.stems.entry(stem).or_default();
                if part == Part::Body {
                    *occurrences += 1;
                    document.length += 1;
                } else {
                    *field = part.weight().max(*field);
                }
            }
        }
        document
    }

    /// Returns each term with its impact, which is the part of BM25F that does not depend on the
    /// query.
    fn impacts(self, average_length: usize) -> impl Iterator<Item = (String, usize)> {
        let dilution = 50 + 50 * self.length / average_length;
        let stems = self.stems.into_iter().map(move |(stem, (field, occurrences))| {
            let in_body = (occurrences.saturating_mul(10_000) / dilution).min(100_000);
            let frequency = 100 * field + in_body;
            (stem, (MAX_IMPACT * frequency).div_ceil(frequency + SATURATION))
        });
        stems.chain(self.phrases)
    }
}

/// Returns the term for a name or title, whatever the order of its words.
pub(super) fn phrase(stems: &[String]) -> String {
    let mut stems: Vec<&str> = stems.iter().map(String::as_str).collect();
    stems.sort_unstable();
    stems.dedup();
    format!("{PHRASE}{}", stems.join(" "))
}

/// Returns the term for a name exactly as it is written, apart from case and spacing.
pub(super) fn verbatim(name: &str) -> String {
    let words: Vec<&str> = name.split_whitespace().collect();
    format!("{PHRASE}{PHRASE}{}", words.join(" ").to_ascii_lowercase())
}

/// Returns the serialised index of the documents.
pub(super) fn write<'a, T>(texts: impl IntoIterator<Item = T>) -> String
where
    T: IntoIterator<Item = (Part, &'a str)>,
{
    let documents: Vec<Document> = texts.into_iter().map(Document::new).collect();
    let total_length: usize = documents.iter().map(|document| document.length).sum();
    let average_length = (total_length / documents.len().max(1)).max(1);
    let mut lines = format!("{}\n", documents.len());

    let mut terms = BTreeMap::<String, Vec<(usize, usize)>>::new();
    for (text, document) in documents.into_iter().enumerate() {
        for (term, impact) in document.impacts(average_length) {
            terms.entry(term).or_default().push((text, impact));
        }
    }

    for (term, postings) in terms {
        lines += &term;
        for (impact, letter) in (1..).zip(IMPACTS.chars()) {
            let group = postings.iter().filter(|(_, own)| *own == impact);
            for (place, (text, _)) in group.enumerate() {
                // Writing to a string cannot fail.
                let _ = match place {
                    0 => write!(lines, "\t{letter}{text}"),
                    _ => write!(lines, ",{text}"),
                };
            }
        }
        lines.push('\n');
    }
    lines
}

/// Parses the groups of a line into documents and impacts.
pub(super) fn read(groups: &str) -> impl Iterator<Item = (usize, usize)> {
    groups.split('\t').flat_map(|group| {
        let letter = IMPACTS.chars().position(|letter| group.starts_with(letter));
        let texts = group.get(1..).unwrap_or_default().split(',');
        texts.filter_map(move |text| Some((text.parse().ok()?, letter? + 1)))
    })
}
