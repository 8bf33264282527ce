//! The learner's progress: one versioned record that is saved in the browser and can be exported as JSON.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::drill::{self, Card};

/// The format version. Fields may be added, but never changed.
const VERSION: u32 = 1;
/// The maximum number of exercises, and separately of questions, in a record.
const MOST: usize = 2_000;
/// The maximum length of an exercise or question name, in bytes.
const LONGEST: usize = 200;
/// The maximum size of a serialised record, in bytes.
const MOST_BYTES: usize = 1_000_000;
/// The maximum size of a saved answer, in bytes.
const MAX_ANSWER: usize = 4_000;

/// A learner's answer to an exercise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The answer in the exercise's own format: a number, the index of a choice, or the link code of a run.
    pub value: String,
    /// How the answer was graded.
    pub grade: Grade,
}

/// The state of an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Grade {
    /// Not started, or still in progress.
    Open,
    /// Answered incorrectly.
    Wrong,
    /// Answered correctly.
    Done,
}

impl Grade {
    /// Returns the grade of a submitted answer.
    pub const fn of(is_correct: bool) -> Self {
        if is_correct { Self::Done } else { Self::Wrong }
    }
}

/// An error from parsing or merging progress records.
#[derive(Debug, Error)]
pub enum RecordError {
    /// The JSON is not a valid record.
    #[error("the data is not a progress record ({0})")]
    Malformed(#[from] serde_json::Error),
    /// The record comes from a newer version of the site.
    #[error("the record has version {0}, but this page only supports version {VERSION}")]
    Version(u32),
    /// The record exceeds the size limits.
    #[error(
        "the record is too large (the limits for saved progress are {MOST} exercises or questions, {LONGEST} bytes per exercise or question ID, {MAX_ANSWER} bytes per answer and 1 MB in total)"
    )]
    TooLarge,
    /// A question has an invalid box number.
    #[error("a question is at drill level {}, but the highest is {}", _0.saturating_add(1), drill::DAYS.len())]
    Box(usize),
}

/// A learner's progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    version: u32,
    /// The solved exercises, as `tasks/saga#break-2`.
    solved: BTreeSet<String>,
    /// The questions that were answered in the drill, by the file names of their pages.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    cards: BTreeMap<String, Card>,
    /// The latest answer to each exercise. Older records have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    answers: BTreeMap<String, Answer>,
}

impl Default for Record {
    fn default() -> Self {
        Self {
            version: VERSION,
            solved: BTreeSet::new(),
            cards: BTreeMap::new(),
            answers: BTreeMap::new(),
        }
    }
}

impl Record {
    /// Parses the output of [`Record::text`].
    pub fn parse(text: &str) -> Result<Self, RecordError> {
        #[derive(Deserialize)]
        struct Head {
            version: u32,
        }
        if text.len() > MOST_BYTES {
            return Err(RecordError::TooLarge);
        }
        let Head { version } = serde_json::from_str(text)?;
        if version != VERSION {
            return Err(RecordError::Version(version));
        }
        let record: Self = serde_json::from_str(text)?;
        record.check()?;
        Ok(record)
    }

    fn check(&self) -> Result<(), RecordError> {
        let mut names = self.solved.iter().chain(self.cards.keys()).chain(self.answers.keys());
        if self.solved.len() > MOST
            || self.cards.len() > MOST
            || self.answers.len() > MOST
            || self.answers.values().any(|answer| answer.value.len() > MAX_ANSWER)
            || !self.answers_fit()
            || names.any(|name| name.len() > LONGEST)
        {
            return Err(RecordError::TooLarge);
        }
        match self.cards.values().find(|card| card.place >= drill::DAYS.len()) {
            Some(card) => Err(RecordError::Box(card.place)),
            None => Ok(()),
        }
    }

    /// Answers may fill only half of a record, so that solved exercises can still be added.
    fn answers_fit(&self) -> bool {
        serde_json::to_string(&self.answers).is_ok_and(|text| text.len() <= MOST_BYTES / 2)
    }

    /// Saves an answer, and marks the exercise as solved if the answer is correct. An answer that exceeds the size limits
    /// is graded but not saved.
    pub fn submit(&mut self, name: &str, answer: Answer) {
        if answer.grade == Grade::Done {
            self.solve(name);
        }
        self.answers.insert(name.to_owned(), answer);
        if self.check().is_err() {
            self.answers.remove(name);
        }
    }

    /// Returns the saved answer to an exercise.
    pub fn submitted(&self, name: &str) -> Option<&Answer> {
        self.answers.get(name)
    }

    /// Returns the state of an exercise. A solved exercise stays solved when the learner tries other answers.
    pub fn grade(&self, name: &str) -> Grade {
        match self.submitted(name) {
            _ if self.has_solved(name) => Grade::Done,
            Some(Answer { grade: Grade::Wrong, .. }) => Grade::Wrong,
            _ => Grade::Open,
        }
    }

    /// Returns the number of unsolved exercises on a page that have a wrong answer.
    pub fn wrong_on(&self, page: &str) -> usize {
        let on_page = self.answers.keys().filter(|name| name.split('#').next() == Some(page));
        on_page.filter(|name| self.grade(name) == Grade::Wrong).count()
    }

    /// Serialises the record as JSON.
    ///
    /// # Panics
    ///
    /// Never, because strings and numbers always serialise.
    pub fn text(&self) -> String {
        serde_json::to_string(self).expect("a record serialises")
    }

    /// Marks an exercise as solved and returns whether the record changed. A full record accepts no new entries.
    pub fn solve(&mut self, name: &str) -> bool {
        self.solved.len() < MOST && name.len() <= LONGEST && self.solved.insert(name.to_owned())
    }

    /// Records a drill answer and returns whether the record changed. A full record accepts no new entries.
    pub fn answer(&mut self, question: &str, knew: bool, today: u32) -> bool {
        let before = self.cards.get(question).copied();
        let fits = before.is_some() || self.cards.len() < MOST && question.len() <= LONGEST;
        if fits {
            self.cards.insert(question.to_owned(), Card::after(before, knew, today));
        }
        fits
    }

    /// Returns the number of solved exercises on a page, such as `tasks/saga`.
    pub fn solved_on(&self, page: &str) -> usize {
        let on_page = |name: &&String| name.split('#').next() == Some(page);
        self.solved.iter().filter(on_page).count()
    }

    /// Returns whether an exercise is solved.
    pub fn has_solved(&self, name: &str) -> bool {
        self.solved.contains(name)
    }

    /// Returns the number of solved exercises.
    pub fn solved(&self) -> usize {
        self.solved.len()
    }

    /// Returns the cards of the answered questions.
    pub const fn cards(&self) -> &BTreeMap<String, Card> {
        &self.cards
    }

    /// Returns whether the record is empty.
    pub fn is_empty(&self) -> bool {
        self.solved.is_empty() && self.cards.is_empty() && self.answers.is_empty()
    }

    /// Merges two records, keeping the later answer to each question.
    pub fn with(&self, other: &Self) -> Result<Self, RecordError> {
        let mut both = self.clone();
        both.solved.extend(other.solved.iter().cloned());
        for (question, card) in &other.cards {
            let own = both.cards.entry(question.clone()).or_insert(*card);
            if card.seen > own.seen {
                *own = *card;
            }
        }
        for (name, answer) in &other.answers {
            let is_better = other.has_solved(name) && !self.has_solved(name);
            if is_better || !self.answers.contains_key(name) {
                both.answers.insert(name.clone(), answer.clone());
            }
        }
        both.check()?;
        Ok(both)
    }
}

/// An import or reset that can be undone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    before: Record,
    after: Record,
}

impl Change {
    /// Creates a change from `before` to `after`.
    pub const fn new(before: Record, after: Record) -> Self {
        Self { before, after }
    }

    /// Returns the record from before the change, merged with any progress made since.
    pub fn undone(&self, now: &Record) -> Result<Record, RecordError> {
        let mut since = now.clone();
        since.solved.retain(|name| !self.after.solved.contains(name));
        since.cards.retain(|question, card| self.after.cards.get(question) != Some(card));
        since.answers.retain(|name, answer| self.after.answers.get(name) != Some(answer));
        since.with(&self.before)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(solved: &[&str], cards: &[(&str, usize, u32)]) -> Record {
        Record {
            solved: solved.iter().map(|&name| name.to_owned()).collect(),
            cards: cards
                .iter()
                .map(|&(question, place, seen)| (question.to_owned(), Card { place, seen }))
                .collect(),
            ..Record::default()
        }
    }

    #[test]
    fn a_record_comes_back() {
        let record = record(&["tasks/saga#break-2"], &[("pivot", 4, 20_000)]);
        assert_eq!(Record::parse(&record.text()).unwrap(), record);
        let text = r#"{"version":1,"solved":["tasks/saga#break-2"]}"#;
        let old = Record::parse(text).unwrap();
        assert!(old.has_solved("tasks/saga#break-2") && !old.has_solved("tasks/saga#break-1"));
        assert_eq!((old.solved(), old.solved_on("tasks/saga"), old.solved_on("saga")), (1, 1, 0));
    }

    #[test]
    fn a_broken_record_is_refused_with_its_reason() {
        let many: Vec<String> = (0..=MOST).map(|nth| nth.to_string()).collect();
        let many = format!(r#"{{"version":1,"solved":{many:?}}}"#);
        let long = format!(r#"{{"version":1,"solved":[{:?}]}}"#, "x".repeat(LONGEST + 1));
        let huge = " ".repeat(MOST_BYTES + 1);
        for (text, why) in [
            ("", "the data is not a progress record (EOF"),
            ("{}", "the data is not a progress record (missing field `version`"),
            ("[1]", "the data is not a progress record ("),
            (r#"{"version":1,"solved":[1]}"#, "the data is not a progress record (invalid type"),
            (
                r#"{"version":2,"stars":3}"#,
                "the record has version 2, but this page only supports version 1",
            ),
            (
                r#"{"version":1,"solved":[],"cards":{"a":{"box":5,"seen":1}}}"#,
                "a question is at drill level 6, but the highest is 5",
            ),
            (&many, "the record is too large"),
            (&long, "the record is too large"),
            (&huge, "the record is too large"),
        ] {
            let error = Record::parse(text).expect_err(text).to_string();
            assert!(error.starts_with(why), "{error}");
        }
    }

    fn answered(value: &str, grade: Grade) -> Record {
        let mut record = Record::default();
        record.submit("a#1", Answer { value: value.into(), grade });
        record
    }

    #[test]
    fn a_wrong_answer_is_saved_but_does_not_solve() {
        let mut record = Record::parse(&answered("7", Grade::Wrong).text()).unwrap();
        assert_eq!((record.solved(), record.wrong_on("a"), record.is_empty()), (0, 1, false));
        record.solve("a#1");
        assert_eq!((record.grade("a#1"), record.wrong_on("a")), (Grade::Done, 0));
    }

    #[test]
    fn answers_survive_import_and_undo() {
        let (wrong, right) = (answered("7", Grade::Wrong), answered("12", Grade::Done));
        assert_eq!(wrong.with(&right).unwrap(), right);
        assert_eq!(right.with(&wrong).unwrap(), right);
        assert_eq!(Change::new(wrong.clone(), right.clone()).undone(&right).unwrap(), wrong);
        let (reset, later) = (Change::new(wrong, Record::default()), answered("8", Grade::Wrong));
        assert_eq!(reset.undone(&later).unwrap(), later);
    }

    #[test]
    fn oversized_answers_count_but_are_not_saved() {
        let mut full = answered(&"x".repeat(MAX_ANSWER + 1), Grade::Done);
        assert_eq!(full, record(&["a#1"], &[]));
        // JSON needs six bytes for each of these characters.
        let answer = Answer { value: "\0".repeat(MAX_ANSWER), grade: Grade::Done };
        for nth in 0..45 {
            full.submit(&nth.to_string(), answer.clone());
        }
        assert_eq!(Record::parse(&full.text()).unwrap().solved(), 46);
    }

    #[test]
    fn a_full_record_takes_no_more() {
        let mut full = Record::default();
        for nth in 0..MOST {
            assert!(full.solve(&nth.to_string()));
            assert!(full.answer(&nth.to_string(), true, 1));
        }
        assert!(!full.solve("one more") && !full.answer("one more", true, 1));
        assert!(full.answer("7", false, 2));
        assert_eq!(Record::parse(&full.text()).unwrap(), full);
        let other = record(&["one more"], &[]);
        assert!(matches!(full.with(&other), Err(RecordError::TooLarge)));
    }

    #[test]
    fn two_records_together_have_all_and_the_later_answers() {
        let one = record(&["a", "b"], &[("p", 3, 10), ("q", 0, 12)]);
        let other = record(&["b", "c"], &[("p", 0, 11), ("q", 2, 5), ("r", 1, 1)]);
        let both = record(&["a", "b", "c"], &[("p", 0, 11), ("q", 0, 12), ("r", 1, 1)]);
        assert_eq!(one.with(&other).unwrap(), both);
        assert_eq!(other.with(&one).unwrap(), both);
    }

    #[test]
    fn what_is_undone_leaves_what_was_done_since() {
        let before = record(&["a"], &[("p", 3, 10)]);
        let reset = Change::new(before.clone(), Record::default());
        assert_eq!(reset.undone(&Record::default()).unwrap(), before);
        let since = record(&["b"], &[("q", 0, 11)]);
        assert_eq!(
            reset.undone(&since).unwrap(),
            record(&["a", "b"], &[("p", 3, 10), ("q", 0, 11)])
        );

        let import = Change::new(before.clone(), record(&["a", "x"], &[("p", 3, 10), ("y", 0, 1)]));
        let since = record(&["a", "b", "x"], &[("p", 4, 12), ("y", 0, 1)]);
        assert_eq!(import.undone(&since).unwrap(), record(&["a", "b"], &[("p", 4, 12)]));
    }
}
