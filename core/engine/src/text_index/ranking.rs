//! Scores the documents of an index for a query.
//!
//! A score is the sum of BM25F (Robertson and Zaragoza 2009), a bonus for a name or title that
//! resembles the whole query, and a larger bonus for a name that equals it. Fractions are in
//! thousandths, because `no_std` has no logarithm for floats.

use alloc::{collections::BTreeMap, string::String, vec::Vec};
use core::cmp::Reverse;

use super::{
    Found, MAX_QUERY,
    postings::{self, MAX_IMPACT, NAME, PHRASE, TITLE},
    words::{Word, words},
};

/// The likeness of a stem to itself, and the greatest BM25F score.
const WHOLE: usize = 1000;
/// The likeness of a synonym.
const SYNONYM: usize = 600;
/// The likeness of a stem to a longer one that begins with it.
const PREFIX: usize = 400;
/// The bonus for a name or title with the same words as the query.
const RESEMBLANCE: usize = 600;
/// The bonus for a name with the same words as the query. It doubles if they are also written
/// alike.
const NAMED: usize = 5 * WHOLE;
/// The greatest impact of a word that a document mentions only in passing.
const PASSING: usize = MAX_IMPACT / 2;

/// A word of the query that some document has.
struct Term<'a> {
    /// The stems of the index that match the word, each with its likeness.
    stems: Vec<(&'a str, usize)>,
    /// The highest product of likeness and impact in each document.
    scores: BTreeMap<usize, usize>,
    /// The inverse document frequency.
    rarity: usize,
}

impl<'a> Term<'a> {
    /// Looks up a word in the lines of an index of `total` documents.
    fn new(word: &Word, lines: &[(&'a str, &str)], total: usize) -> Self {
        // A prefix of three letters matches too many words, so it counts only while the user is
        // still typing it.
        let is_prefix = word.stem.len() > if word.is_last { 2 } else { 3 };
        let synonyms = word.synonyms();

        let mut stems = Vec::new();
        let mut scores = BTreeMap::new();
        let mut exact = None;
        for (stem, groups) in lines {
            let likeness = match stem.strip_prefix(&*word.stem) {
                Some("") => WHOLE,
                _ if synonyms.iter().any(|synonym| synonym == stem) => SYNONYM,
                Some(_) if is_prefix => PREFIX,
                _ => continue,
            };
            stems.push((*stem, likeness));
            if likeness == WHOLE {
                exact = Some(postings::read(groups).count());
            }
            for (text, impact) in postings::read(groups) {
                let score = scores.entry(text).or_default();
                *score = (likeness * impact / MAX_IMPACT).max(*score);
            }
        }

        // A rare word for a common concept, such as “dies”, is no more informative than its
        // synonyms.
        let frequency = exact.unwrap_or(scores.len()).midpoint(scores.len());
        Self { stems, scores, rarity: rarity(frequency, total) }
    }

    /// Returns the likeness of the best match among some stems.
    fn likeness(&self, stems: &[&str]) -> usize {
        let matches = self.stems.iter().filter(|(stem, _)| stems.contains(stem));
        matches.map(|(_, likeness)| *likeness).max().unwrap_or(0)
    }
}

/// Returns log2(1 + total / frequency) in quarters, and at least 1.
fn rarity(frequency: usize, total: usize) -> usize {
    let sixteenths = (total.saturating_mul(16) / frequency.max(1)).saturating_add(16);
    let quarters = (sixteenths as u128).saturating_pow(4).ilog2() - 16;
    quarters.max(1) as usize
}

/// The evidence for one document.
#[derive(Default)]
struct Score {
    /// The BM25F score.
    words: usize,
    /// The bonus for a name that equals the query.
    named: usize,
    /// The bonus for the best title or other name.
    resemblance: usize,
    /// The number of the query's words that the document has.
    matches: usize,
    /// The sum of their rarities.
    coverage: usize,
}

/// Searches a serialised index. `weight` returns a percentage for each document.
pub(super) fn find(index: &str, query: &str, weight: &dyn Fn(usize) -> u8) -> Found {
    let query = &query[..query.floor_char_boundary(MAX_QUERY)];
    let total = index.lines().next().and_then(|line| line.parse().ok()).unwrap_or(0);
    let lines = index.lines().filter_map(|line| line.split_once('\t'));
    let (phrases, stems): (Vec<_>, Vec<_>) = lines.partition(|(term, _)| term.starts_with(PHRASE));

    let mut found = Found::default();
    let mut asked = Vec::new();
    let mut terms = Vec::new();
    for word in words(query) {
        if asked.contains(&word.stem) {
            continue;
        }

        let term = Term::new(&word, &stems, total);
        let is_indirect = term.likeness(&[&word.stem]) == 0;
        asked.push(word.stem);
        let Some(best) = term.scores.values().max() else {
            found.unknown.push(word.written);
            continue;
        };

        if *best <= WHOLE * PASSING / MAX_IMPACT && !is_indirect {
            found.mentioned.push(word.written);
        }
        terms.push(term);
    }

    if !terms.is_empty() {
        let names = [postings::phrase(&asked), postings::verbatim(query)];
        found.texts = best_first(&scores(&terms, &phrases, &names), weight);
    }
    found
}

/// Scores every document that has a term. `names` are the phrases that equal the query, the most
/// exact last.
fn scores(
    terms: &[Term<'_>],
    phrases: &[(&str, &str)],
    names: &[String],
) -> BTreeMap<usize, Score> {
    let rarities: usize = terms.iter().map(|term| term.rarity).sum();
    let mut scores = BTreeMap::<usize, Score>::new();
    for term in terms {
        for (text, own) in &term.scores {
            let score = scores.entry(*text).or_default();
            score.words += own * term.rarity / rarities;
            score.matches += 1;
            score.coverage += term.rarity;
        }
    }

    // One rare word must not outweigh all the others.
    for score in scores.values_mut() {
        score.words = score.words * (score.matches + terms.len()) / (2 * terms.len());
    }

    for (phrase, groups) in phrases {
        let exactness = names.iter().position(|name| name == phrase).map_or(0, |place| place + 1);
        let resemblance = resemblance(terms, rarities, &phrase[PHRASE.len_utf8()..]);
        if exactness + resemblance == 0 {
            continue;
        }
        for (text, impact) in postings::read(groups) {
            let score = scores.entry(text).or_default();
            let is_named = impact & NAME != 0 && exactness > 0;
            if is_named {
                score.named = score.named.max(exactness * NAMED);
            }
            if !is_named || impact & TITLE != 0 {
                score.resemblance = score.resemblance.max(resemblance);
            }
        }
    }
    scores
}

/// Returns the bonus for a name or title. It grows with the share of the query that the phrase has,
/// and with the share of the phrase that the query has.
fn resemblance(terms: &[Term<'_>], rarities: usize, phrase: &str) -> usize {
    if phrase.starts_with(PHRASE) {
        return 0;
    }

    let stems: Vec<&str> = phrase.split(' ').collect();
    let mut of_query = 0;
    let mut of_phrase = 0;
    for term in terms {
        let likeness = term.likeness(&stems);
        of_query += likeness * term.rarity / rarities;
        of_phrase += likeness / stems.len();
    }

    RESEMBLANCE * of_query / WHOLE * (WHOLE + 2 * of_phrase.min(WHOLE)) / (3 * WHOLE)
}

/// Orders the documents, and omits those that have both little of the query and a low score.
fn best_first(scores: &BTreeMap<usize, Score>, weight: &dyn Fn(usize) -> u8) -> Vec<usize> {
    let total = |score: &Score| score.words + score.named + score.resemblance;
    let highest = scores.values().map(total).max().unwrap_or(0);
    let widest = scores.values().map(|score| score.coverage).max().unwrap_or(0);

    let weighted = |text: usize, score: &Score| {
        score.named + (score.words + score.resemblance) * usize::from(weight(text)) / 100
    };
    let mut ranked: Vec<_> = scores
        .iter()
        .filter(|(_, score)| {
            score.coverage * 2 > widest || score.named > 0 || total(score) * 3 > highest * 2
        })
        .map(|(text, score)| (Reverse(weighted(*text, score)), *text))
        .collect();
    ranked.sort_unstable();
    ranked.into_iter().map(|(_, text)| text).collect()
}
