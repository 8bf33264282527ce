//! Corrects the misspelt words of a query.

use std::{cmp::Reverse, collections::BTreeMap};

/// The fewest letters of a word that is corrected. At this length only a swap counts, because any
/// abbreviation is one letter away from several words.
const SHORTEST: usize = 3;

/// The fewest uses of a word of the shortest length that is offered. An unknown abbreviation must
/// not become a rare word.
const COMMON: u32 = 16;

/// The fewest letters of a word whose first letter may be the slip. “Boss” is not a misspelling of
/// “loss”.
const MEDIUM: usize = 6;

/// The fewest letters of a word that may have two slips.
const LONG: usize = 10;

/// The words of all entries, with the most frequent first and spaces between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Vocabulary(pub(super) String);

impl Vocabulary {
    /// Collects the words of some texts.
    pub(super) fn new<'a>(texts: impl Iterator<Item = &'a str>) -> Self {
        let mut counts = BTreeMap::<String, u32>::new();
        for word in texts.flat_map(|text| text.split(is_separator)).filter(|word| is_plain(word)) {
            *counts.entry(word.to_ascii_lowercase()).or_default() += 1;
        }

        counts.retain(|word, count| word.len() > SHORTEST || *count >= COMMON);

        let mut words: Vec<&str> = counts.keys().map(String::as_str).collect();
        // Words of similar frequency stay in alphabetical order, which compresses better.
        words.sort_by_cached_key(|word| Reverse(counts[*word].ilog2()));
        Self(words.join(" "))
    }

    /// Returns the query with its `unknown` words corrected, or `None` if none of them resembles a
    /// known word.
    pub(super) fn correct(&self, query: &str, unknown: &[String]) -> Option<String> {
        let mut corrected = String::new();
        for piece in query.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            let is_unknown = unknown.iter().find(|unknown| unknown.eq_ignore_ascii_case(word));
            corrected += is_unknown.and_then(|word| self.nearest(word)).unwrap_or(word);
            corrected += &piece[word.len()..];
        }
        (corrected != query).then_some(corrected)
    }

    /// Returns the most frequent of the words that are the fewest slips away, or else one that
    /// completes the word.
    fn nearest(&self, word: &str) -> Option<&str> {
        if !is_plain(word) {
            return None;
        }
        let allowed = if word.len() < LONG { 1 } else { 2 };
        let is_candidate = |known: &&str| {
            known.len().abs_diff(word.len()) <= allowed
                && (word.len() >= MEDIUM || known.starts_with(&word[..1]))
                && (word.len() > SHORTEST
                    || known.bytes().eq([0, 2, 1].map(|place| word.as_bytes()[place])))
        };

        let candidates = self.0.split(' ').filter(is_candidate);
        let slips = candidates.map(|known| (strsim::osa_distance(word, known), known));
        let nearest = slips.filter(|(slips, _)| *slips <= allowed).min_by_key(|(slips, _)| *slips);
        let completed =
            || self.0.split(' ').find(|known| word.len() > SHORTEST && known.starts_with(word));
        nearest.map(|(_, known)| known).or_else(completed)
    }
}

fn is_separator(letter: char) -> bool {
    !letter.is_alphanumeric()
}

/// Returns whether a word can be misspelt. A name with a digit, such as 2PC or E3PC, means
/// something else after any change.
fn is_plain(word: &str) -> bool {
    word.len() >= SHORTEST && word.bytes().all(|letter| letter.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vocabulary() -> Vocabulary {
        let common = ["two log"; COMMON as usize];
        let others = ["Quorum, idempotency, E3PC, sis, loss, lock, long long"];
        Vocabulary::new(common.into_iter().chain(others))
    }

    #[test]
    fn every_kind_of_slip_is_corrected() {
        for slip in ["quorrum", "qurum", "quorom", "qourum", "kuorum", "quor"] {
            assert_eq!(vocabulary().nearest(slip), Some("quorum"), "{slip}");
        }
        assert_eq!(vocabulary().nearest("idempotansy"), Some("idempotency"));
        assert_eq!(vocabulary().nearest("tow"), Some("two"));
        assert_eq!(vocabulary().nearest("lonk"), Some("long"), "the more frequent word wins");
    }

    #[test]
    fn names_short_words_and_distant_words_are_left_alone() {
        for word in ["q3pc", "4pc", "lok", "ssi", "boss", "qurom", "zebra", "quörum", ""] {
            assert_eq!(vocabulary().nearest(word), None, "{word}");
        }
    }

    #[test]
    fn only_the_unknown_words_of_a_query_change() {
        let correct = |query| vocabulary().correct(query, &["quorom".into(), "zebra".into()]);
        assert_eq!(correct("A lost “Quorom”?").as_deref(), Some("A lost “quorum”?"));
        assert_eq!(correct("lost zebra"), None);
    }
}
