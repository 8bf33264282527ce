//! Full-text search, tuned to the words used in bug reports and questions.
//!
//! Word order, hyphens, case, suffixes and stop words such as “why” are ignored. Synonyms and prefixes score lower than
//! exact matches.

use alloc::{
    collections::BTreeMap,
    format,
    string::{String, ToString as _},
    vec::Vec,
};
use core::{cmp::Reverse, fmt::Write as _};

/// Common words that searches ignore.
const STOP_WORDS: &str = "a about after an and are as at be between by can do does explain for from has have how i if \
                          in into is it its me mean means my not of on or should so tell that the then there to versus \
                          vs was what when where which while who why will with without would you";

/// Multi-word phrases, each with the single term that replaces it.
const PHRASES: [(&str, &str); 12] = [
    ("in doubt", "indoubt"),
    ("resource manager", "participant"),
    ("transaction manager", "coordinator"),
    ("two phase locking", "2pl"),
    ("two phase commit", "2pc"),
    ("two phase", "2pc"),
    ("three phase commit", "3pc"),
    ("three phase", "3pc"),
    ("one phase", "1pc"),
    ("time out", "timeout"),
    ("times out", "timeout"),
    ("timed out", "timeout"),
];

/// Groups of stems that are treated as synonyms.
const SYNONYMS: [&str; 14] = [
    "participant cohort rm",
    "coordinator orchestrator tm",
    "crash fail failur down dead die kill restart reboot",
    "compens undo undone rollback refund revert cancel",
    "timeout timer expir wait hang suspend",
    "block stuck indoubt stall",
    "orphan forget forgotten abandon dangl",
    "duplic twice double repeat redeliver idempotent idempotenc",
    "lost lose drop miss disappear",
    "partition split cut netsplit",
    "lock isol dirty",
    "leader failover takeover primary",
    "quiz drill exam flashcard",
    "compar differ",
];

/// A field of a document. Matches score higher in fields that state its topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Terms that people use when looking for the document.
    Symptoms,
    /// A name. A query with all of its words ranks the document first.
    Name,
    /// The title.
    Title,
    /// A summary in one or two sentences.
    Summary,
    /// The rest, which may mention many things in passing.
    Body,
}

impl Part {
    const ALL: [Self; 5] = [Self::Symptoms, Self::Name, Self::Title, Self::Summary, Self::Body];

    const fn weight(self) -> u32 {
        match self {
            Self::Symptoms => 9,
            Self::Name => 8,
            Self::Title => 6,
            Self::Summary => 3,
            Self::Body => 1,
        }
    }

    /// Returns the letter that encodes the field in an index.
    fn letter(self) -> char {
        match self {
            Self::Symptoms => 's',
            Self::Name => 'n',
            Self::Title => 't',
            Self::Summary => 'a',
            Self::Body => 'b',
        }
    }
}

/// An inverted index of documents, which are identified by position.
///
/// The index stays in its serialised form: one line per word, listing the documents that contain it. A page fetches it
/// as a file, and a search parses only the lines that it needs.
///
/// ```
/// use coordinator_core::text_index::{Part, TextIndex};
///
/// let texts = [
///     vec![(Part::Title, "When does two-phase commit block?")],
///     vec![(Part::Title, "Sagas"), (Part::Body, "No step is blocked by another.")],
/// ];
/// let index = TextIndex::new(texts);
/// assert_eq!(index.find("why does 2PC block").texts, [0]);
/// assert_eq!(index.find("raft").unknown, ["raft"]);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextIndex(String);

/// The prefix of a term for a whole name.
const NAME: char = '=';

/// The results of a query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// The indices of the matching documents, best first.
    pub texts: Vec<usize>,
    /// The words of the query that no text has.
    pub unknown: Vec<String>,
    /// The words of the query that texts mention in passing, and that none is about.
    pub mentioned: Vec<String>,
}

impl TextIndex {
    /// Builds an index from documents, each given as a list of fields.
    pub fn new<'a, T>(texts: impl IntoIterator<Item = T>) -> Self
    where
        T: IntoIterator<Item = (Part, &'a str)>,
    {
        let mut terms = BTreeMap::<String, BTreeMap<usize, Part>>::new();
        for (text, parts) in texts.into_iter().enumerate() {
            for (part, words_of_it) in parts {
                let mut terms_of_it: Vec<String> =
                    words(words_of_it).into_iter().map(|word| word.stem).collect();
                if part == Part::Name {
                    terms_of_it.extend(whole(words_of_it));
                }
                for term in terms_of_it {
                    let best = terms.entry(term).or_default().entry(text).or_insert(part);
                    if part.weight() > best.weight() {
                        *best = part;
                    }
                }
            }
        }
        let mut lines = String::new();
        for (term, texts) in terms {
            lines += &term;
            for part in Part::ALL {
                let mut before = part.letter();
                for (text, _) in texts.iter().filter(|(_, own)| **own == part) {
                    // Writing to a string cannot fail.
                    let _ =
                        write!(lines, "{}{before}{text}", if before == ',' { "" } else { "\t" });
                    before = ',';
                }
            }
            lines.push('\n');
        }
        Self(lines)
    }

    /// Loads an index from its serialised form.
    pub const fn of_text(text: String) -> Self {
        Self(text)
    }

    /// Returns the serialised index, which [`Self::of_text`] accepts.
    pub fn text(&self) -> &str {
        &self.0
    }

    /// Returns the documents that match a query. Name matches come first, then documents ranked by the number of
    /// matching words and the weight of their fields. Those that match at most half as many words as the best are
    /// omitted.
    pub fn find(&self, query: &str) -> Found {
        let wanted = words(query);
        let mut found = Found::default();
        let mut ranks = BTreeMap::<usize, (usize, usize, u32)>::new();
        for word in &wanted {
            let scores = self.scores(word);
            match scores.values().max() {
                None => found.unknown.push(word.written.clone()),
                Some(best) if *best <= SAME * Part::Body.weight() => {
                    found.mentioned.push(word.written.clone());
                }
                Some(_) => {}
            }
            for (text, score) in scores {
                let (_, had, total) = ranks.entry(text).or_default();
                *had += 1;
                *total += score;
            }
        }
        let spellings = whole(query);
        for (term, texts) in self.lines().filter(|_| !wanted.is_empty()) {
            let Some(likeness) = spellings.iter().position(|name| name == term) else { continue };
            for (text, _) in places(texts) {
                let (named, ..) = ranks.entry(text).or_default();
                *named = (*named).max(likeness + 1);
            }
        }
        let most = ranks.values().map(|(_, had, _)| *had).max().unwrap_or(0);
        ranks.retain(|_, (named, had, _)| *named > 0 || *had * 2 > most);
        found.texts = ranks.keys().copied().collect();
        // The sort is stable, so texts of equal rank keep their order.
        found.texts.sort_by_key(|text| Reverse(ranks[text]));
        found
    }

    /// Returns each word with its posting list.
    fn lines(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.lines().filter_map(|line| line.split_once('\t'))
    }

    /// Returns a word's highest score in each document that contains it.
    fn scores(&self, word: &Word) -> BTreeMap<usize, u32> {
        let mut scores = BTreeMap::new();
        for (term, texts) in self.lines() {
            let likeness = match term.strip_prefix(&*word.stem) {
                Some("") => SAME,
                _ if word.synonyms.is_some_and(|row| has(row, term)) => 2,
                Some(_) if word.stem.len() > 2 => 1,
                _ => continue,
            };
            for (text, part) in places(texts) {
                let score = scores.entry(text).or_default();
                *score = (likeness * part.weight()).max(*score);
            }
        }
        scores
    }
}

/// The weight of an exact match. Synonyms weigh less.
const SAME: u32 = 3;

/// Parses a posting list into documents and fields.
fn places(texts: &str) -> impl Iterator<Item = (usize, Part)> {
    texts.split('\t').flat_map(|group| {
        let part = Part::ALL.into_iter().find(|part| group.starts_with(part.letter()));
        let places = group.get(1..).unwrap_or_default().split(',');
        places.filter_map(move |place| Some((place.parse().ok()?, part?)))
    })
}

/// Returns two terms for a name: one shared by synonymous names, and one for the exact name.
fn whole(name: &str) -> [String; 2] {
    let mut stems: Vec<String> = words(name).into_iter().map(|word| word.stem).collect();
    stems.sort_unstable();
    let written = name.trim().to_ascii_lowercase();
    [format!("{NAME}{}", stems.join(" ")), format!("{NAME}{NAME}{written}")]
}

/// A word that is not a stop word.
struct Word {
    /// The word as written.
    written: String,
    /// The word without its suffix.
    stem: String,
    /// The row in [`SYNONYMS`].
    synonyms: Option<&'static str>,
}

/// Splits a text into words, omitting stop words.
fn words(text: &str) -> Vec<Word> {
    let plain = |letter: char| {
        if letter.is_ascii_alphanumeric() { letter.to_ascii_lowercase() } else { ' ' }
    };
    let mut text: String = text.chars().map(plain).collect();
    for (phrase, word) in PHRASES {
        text = text.replace(phrase, word);
    }
    let telling = |word: &&str| !has(STOP_WORDS, word);
    text.split_ascii_whitespace().filter(telling).map(Word::new).collect()
}

impl Word {
    fn new(word: &str) -> Self {
        let stem = stem(word).to_string();
        let synonyms = SYNONYMS.into_iter().find(|row| has(row, &stem));
        let phrase = PHRASES.into_iter().find(|(_, taken_for)| *taken_for == word);
        Self { written: phrase.map_or(word, |(phrase, _)| phrase).into(), stem, synonyms }
    }
}

fn has(row: &str, word: &str) -> bool {
    row.split_ascii_whitespace().any(|own| own == word)
}

/// Strips English verb and plural suffixes, if the remainder is long enough to be distinctive.
fn stem(word: &str) -> &str {
    const ENDINGS: [&str; 13] = [
        "ations", "ation", "ating", "ated", "ates", "ate", "ings", "ing", "ies", "ed", "es", "s",
        "e",
    ];
    // Strip a final “y” only after a consonant: the plural of “majority” drops it, but the plural of “delay” keeps it.
    let singular = word.strip_suffix('y').filter(|stem| !stem.ends_with(['a', 'e', 'o', 'u']));
    let stems = ENDINGS.iter().filter_map(|ending| word.strip_suffix(ending)).chain(singular);
    stems.into_iter().find(|stem| stem.len() >= 4).unwrap_or(word)
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    fn index() -> TextIndex {
        TextIndex::new([
            vec![
                (Part::Name, "in-doubt"),
                (Part::Title, "In doubt"),
                (Part::Body, "A vote without a decision."),
            ],
            vec![(Part::Title, "Votes"), (Part::Body, "As in Raft, a majority.")],
            vec![(Part::Name, "Vote now"), (Part::Summary, "coordinators crash")],
        ])
    }

    #[test]
    fn texts_that_are_about_a_word_come_before_those_that_mention_it() {
        let index = index();
        assert_eq!(index.find("the votes?").texts, [2, 1, 0]);
        assert_eq!(index.find("In-Doubt").texts, [0]);
        assert_eq!(index.find("vote  NOW").texts, [2]);
        let named = ["crash after it", "crash in it"].map(|name| vec![(Part::Name, name)]);
        assert_eq!(TextIndex::new(named).find("Crash in it").texts, [1, 0]);
        assert_eq!(index.find("coordinator failure").texts, [2]);
    }

    #[test]
    fn what_no_text_has_and_what_none_is_about_are_named() {
        let found = index().find("zebra raft crashes");
        assert_eq!((found.unknown, found.mentioned), (vec!["zebra".into()], vec!["raft".into()]));
        assert_eq!(index().find("why?"), Found::default());
    }

    #[test]
    fn an_index_is_a_text_of_which_broken_lines_say_nothing() {
        let index = index();
        assert_eq!(TextIndex::of_text(index.text().into()).find("vote"), index.find("vote"));
        let broken = TextIndex::of_text("vote\tt1,x,2\nvote\nvote\t\nvote\tz9\tä".into());
        assert_eq!(broken.find("vote").texts, [1, 2]);
    }

    #[test]
    fn a_word_is_the_same_in_the_singular_and_in_the_plural() {
        for (one, many) in [
            ("majority", "majorities"),
            ("recovery", "recoveries"),
            ("delay", "delays"),
            ("vote", "votes"),
        ] {
            assert_eq!(stem(one), stem(many), "{one}");
        }
    }

    #[test]
    fn words_of_one_meaning_have_it_in_every_form_and_no_other() {
        for form in ["compensation", "compensated", "failure", "isolation", "duplicates", "missing"]
        {
            assert!(Word::new(form).synonyms.is_some(), "{form}");
        }
        let stems = || SYNONYMS.iter().flat_map(|row| row.split_ascii_whitespace());
        for stem in stems() {
            assert_eq!(stems().filter(|other| *other == stem).count(), 1, "{stem}");
        }
    }
}
