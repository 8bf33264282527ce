//! Turns a text into search terms. Documents and queries go through the same steps, so a stem need
//! not be a word.

use alloc::{string::String, vec::Vec};

/// Common words that searches ignore, and the pieces of contractions such as “doesn't”.
const STOP_WORDS: &str = "a about actually after also am an and any anybody anyone are aren as at be because been \
    being between but by can cannot could d did didn do does doesn doing don explain for from get gets getting give \
    got had happen happened happens has have how i if in instead into is isn it its just ll m me mean meaning means \
    my need needs not of on or our please re really s should so some someone t tell than that the their them \
    then there these they this those to us use used uses using ve versus vs want was we were what whats when where \
    which while who why will with without won would you your";

/// Multi-word phrases, each with the single term that replaces it. A phrase precedes those that it
/// begins with.
const PHRASES: &[(&str, &str)] = &[
    ("compensating transaction", "compensation"),
    ("compensating transactions", "compensation"),
    ("in doubt", "indoubt"),
    ("resource manager", "participant"),
    ("transaction manager", "coordinator"),
    ("two phase locking", "2pl"),
    ("two phase commit", "2pc"),
    ("two phase", "2pc"),
    ("2 phase commit", "2pc"),
    ("three phase commit", "3pc"),
    ("three phase", "3pc"),
    ("3 phase commit", "3pc"),
    ("paxos commit", "paxos"),
    ("one phase", "1pc"),
    ("time out", "timeout"),
    ("times out", "timeout"),
    ("timed out", "timeout"),
    ("roll back", "rollback"),
    ("rolls back", "rollback"),
    ("rolled back", "rollback"),
    ("non blocking", "nonblocking"),
    ("pre commit", "precommit"),
];

/// Groups of words that are treated as synonyms.
const SYNONYMS: &[&str] = &[
    "participant cohort rm",
    "coordinator orchestrator tm",
    "crash fail down dead die dying kill restart reboot",
    "recover restart resume",
    "compensate undo undone rollback refund revert cancel",
    "timeout timer expire wait hang suspend",
    "block stuck indoubt stall hang",
    "orphan forget forgotten abandon dangling",
    "duplicate twice double repeat redeliver idempotent",
    "lost lose drop miss disappear",
    "partition split cut netsplit",
    "lock isolation dirty",
    "leader failover takeover primary",
    "quiz drill exam flashcard",
    "compare comparison difference",
    "choose pick choice",
    "prevent avoid solve fix",
    "slow latency performance overhead expensive",
    "nobody rarely seldom",
    "disadvantage drawback downside weakness",
    "transaction txn tx",
    "database db",
    "check checker verify test",
    "teach teacher classroom class",
    "service microservice",
    "deduplicate dedup dedupe",
    "javascript js",
    "go golang",
    "postgres postgresql",
    "write written wrote",
    "send sent",
    "hold held",
];

/// Spellings that differ between British and American English, each with the one that terms use.
const SPELLINGS: [(&str, &str); 7] = [
    ("iz", "is"),
    ("yz", "ys"),
    ("our", "or"),
    ("ogue", "og"),
    ("ense", "ence"),
    ("tre", "ter"),
    ("dgm", "dgem"),
];

/// Suffixes that derive one word from another, such as “idempotent” and “idempotency”.
const DERIVATIONS: &[&str] = &[
    "ability", "able", "ation", "ate", "at", "ement", "ment", "ency", "ence", "ent", "ure", "ion",
    "ity", "ly",
];

/// A word that is not a stop word.
pub(super) struct Word {
    /// The word as written, in lower case.
    pub(super) written: String,
    /// The word without its suffixes.
    pub(super) stem: String,
    /// Whether the text ends with this word.
    pub(super) is_last: bool,
}

impl Word {
    /// Returns the stems of the words that mean the same.
    pub(super) fn synonyms(&self) -> Vec<String> {
        let groups = SYNONYMS.iter().map(|row| row.split(' ').map(stem).collect::<Vec<_>>());
        groups.filter(|group| group.contains(&self.stem)).flatten().collect()
    }
}

/// Splits a text into words, omitting stop words.
pub(super) fn words(text: &str) -> Vec<Word> {
    let text = text.to_ascii_lowercase();
    let tokens = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    let tokens: Vec<&str> = tokens.filter(|token| !token.is_empty()).collect();

    let mut words = Vec::new();
    let mut rest = match tokens.as_slice() {
        // “Work” is a term of the course, but not in “How does it work?”.
        ["how", subject @ .., "work" | "works"] => subject,
        all => all,
    };
    while let Some(first) = rest.first() {
        let phrase = PHRASES.iter().copied().find(|(phrase, _)| begins_with(rest, phrase));
        let (written, term) = phrase.unwrap_or((first, first));
        rest = &rest[written.split(' ').count()..];
        if !is_stop_word(term) {
            words.push(Word {
                written: written.into(),
                stem: stem(term),
                is_last: rest.is_empty(),
            });
        }
    }
    words
}

/// Returns the stems of the [`words`] of a text.
pub(super) fn stems(text: &str) -> Vec<String> {
    words(text).into_iter().map(|word| word.stem).collect()
}

fn begins_with(tokens: &[&str], phrase: &str) -> bool {
    // The first test is the cheap one, and it fails for most words of a document.
    tokens.first().is_some_and(|first| phrase.starts_with(first))
        && phrase.split(' ').enumerate().all(|(place, word)| tokens.get(place) == Some(&word))
}

fn is_stop_word(word: &str) -> bool {
    let is_boundary = |place| STOP_WORDS.as_bytes().get(place).is_none_or(|byte| *byte == b' ');
    STOP_WORDS
        .match_indices(word)
        .any(|(start, _)| is_boundary(start.wrapping_sub(1)) && is_boundary(start + word.len()))
}

/// Returns the stem that the forms and spellings of an ASCII word share. The steps are a small
/// subset of Porter's (1980).
fn stem(word: &str) -> String {
    let mut word = String::from(word);
    for (spelling, common) in SPELLINGS {
        // In a short word such as “four”, the same letters are no variant.
        if let Some(start) = word.rfind(spelling).filter(|start| *start > 1) {
            word.replace_range(start..start + spelling.len(), common);
        }
    }

    let root = without(&word, &["ies", "ied"], 3).len();
    if root < word.len() {
        word.replace_range(root.., "y");
    }

    let mut stem = word.as_str();
    if !["ss", "us", "is"].iter().any(|ending| stem.ends_with(ending)) {
        stem = without(stem, &["s"], 3);
    }
    stem = without(stem, &["ing", "ed"], 3);
    // A word may have two, as “implementation” does.
    stem = without(without(stem, DERIVATIONS, 4), DERIVATIONS, 4);
    stem = without(stem, &["e", "y"], 3);
    if matches!(stem.as_bytes(), [_, _, .., before, last] if before == last && last.is_ascii_alphabetic())
    {
        stem = &stem[..stem.len() - 1];
    }
    stem.into()
}

/// Strips the first suffix that leaves at least `shortest` letters.
fn without<'a>(word: &'a str, suffixes: &[&str], shortest: usize) -> &'a str {
    let mut stems = suffixes.iter().filter_map(|suffix| word.strip_suffix(suffix));
    stems.find(|stem| stem.len() >= shortest).unwrap_or(word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_forms_and_spellings_of_a_word_share_a_stem() {
        for forms in [
            "majority majorities",
            "recovery recoveries recovers recovered",
            "delay delays delayed",
            "vote votes voted voting",
            "commit commits committed committing",
            "retry retries retried retrying",
            "status statuses",
            "idempotent idempotency idempotence",
            "compensate compensated compensating compensations",
            "implement implementation",
            "partition partitioned",
            "serialisable serializable serializability serialization",
            "analyse analyzed",
            "behaviour behaviors",
            "modelling modeling",
            "cancelled canceled cancellation",
            "acknowledgement acknowledgment acknowledged",
            "centre centers",
            "catalogue catalog",
            "defence defense",
        ] {
            let stems = stems(forms);
            assert!(stems.iter().all(|stem| *stem == stems[0]), "{stems:?}");
        }
    }

    #[test]
    fn different_terms_keep_different_stems() {
        for pair in ["2pc 3pc", "m1 m11", "orchestrator orchestration", "event eventual"] {
            let stems = stems(pair);
            assert_ne!(stems[0], stems[1]);
        }
    }

    #[test]
    fn a_phrase_is_one_term_and_consists_of_whole_words() {
        assert_eq!(stems("Why doesn't two-phase  commit block?"), ["2pc", "block"]);
        assert_eq!(stems("remain doubtful"), ["remain", "doubtful"]);
    }
}
