//! The learner's progress: one versioned record that is saved in the browser and can be exported as
//! JSON.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    drill::{self, Card},
    solution::Solution,
};

/// The format version. Fields may be added, but never changed.
const VERSION: u32 = 1;
/// The maximum number of exercises, and separately of questions and of challenges, in a record.
const MOST: usize = 2_000;
/// The maximum length of an exercise or question name, in bytes.
const LONGEST: usize = 200;
/// The maximum size of all serialised answers, in bytes.
const MAX_ANSWERS: usize = 500_000;
/// The maximum size of a serialised record, in bytes.
const MAX_FILE: usize = 4_000_000;
/// The maximum number of solutions.
const MAX_SOLUTIONS: usize = 40;
/// The maximum size of a saved answer, in bytes.
const MAX_ANSWER: usize = 4_000;

/// The beginning of the entries that stand for passed programs.
pub(crate) const PASSED_PROGRAMS: &str = "programs/";

/// A learner's answer to an exercise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The answer in the exercise's own format: a number, the index of a choice, or the link code
    /// of a run.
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

/// The way in which one of Play's challenges was settled. A greater mark replaces a lesser one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// A finished search found no run that reaches the goal.
    RuledOut,
    /// A search found a run that reaches the goal.
    Shown,
    /// The learner reached the goal.
    Solved,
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
        "the record is too large (the limits for saved progress are {MOST} exercises or questions, {LONGEST} bytes \
            per exercise or question ID, {MAX_ANSWER} bytes per answer, {MAX_SOLUTIONS} programs of 64 KiB each and \
            4 MB in total)"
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
    /// The learner's programs, by [slot name](crate::solution::Slot::name). Older records have
    /// none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    solutions: BTreeMap<String, Solution>,
    /// The marks of Play's challenges, which are not exercises. Older records have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    challenges: BTreeMap<String, Mark>,
}

impl Default for Record {
    fn default() -> Self {
        Self {
            version: VERSION,
            solved: BTreeSet::new(),
            cards: BTreeMap::new(),
            answers: BTreeMap::new(),
            solutions: BTreeMap::new(),
            challenges: BTreeMap::new(),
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

        if text.len() > MAX_FILE {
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
        let names = self.solved.iter().chain(self.cards.keys()).chain(self.answers.keys());
        let mut names = names.chain(self.solutions.keys()).chain(self.challenges.keys());
        if self.solved.len() > MOST
            || self.cards.len() > MOST
            || self.challenges.len() > MOST
            || self.answers.len() > MOST
            || self.answers.values().any(|answer| answer.value.len() > MAX_ANSWER)
            || !self.answers_fit()
            || self.solutions.len() > MAX_SOLUTIONS
            || !self.solutions.values().all(Solution::fits)
            || names.any(|name| name.len() > LONGEST)
        {
            return Err(RecordError::TooLarge);
        }

        match self.cards.values().find(|card| card.place >= drill::DAYS.len()) {
            Some(card) => Err(RecordError::Box(card.place)),
            None => Ok(()),
        }
    }

    /// Answers may fill only part of a record, so that solved exercises can still be added.
    fn answers_fit(&self) -> bool {
        serde_json::to_string(&self.answers).is_ok_and(|text| text.len() <= MAX_ANSWERS)
    }

    /// Saves an answer, and marks the exercise as solved if the answer is correct. An answer that
    /// exceeds the size limits is graded but not saved.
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

    /// Returns the state of an exercise. A solved exercise stays solved when the learner tries
    /// other answers.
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

    /// Serialises the record as JSON, without the backups of its solutions.
    ///
    /// # Panics
    ///
    /// Never, because strings and numbers always serialise.
    pub fn text(&self) -> String {
        let mut record = self.clone();
        record.solutions.values_mut().for_each(|solution| solution.backups.clear());
        serde_json::to_string(&record).expect("a record serialises")
    }

    /// Returns the solutions by slot name.
    pub const fn solutions(&self) -> &BTreeMap<String, Solution> {
        &self.solutions
    }

    /// Replaces the record's solutions.
    #[must_use]
    pub fn with_solutions(self, solutions: BTreeMap<String, Solution>) -> Self {
        Self { solutions, ..self }
    }

    /// Marks an exercise as solved and returns whether the record changed. A full record accepts no
    /// new entries.
    pub fn solve(&mut self, name: &str) -> bool {
        self.solved.len() < MOST && name.len() <= LONGEST && self.solved.insert(name.to_owned())
    }

    /// Reverses [`Self::solve`].
    pub(crate) fn unsolve(&mut self, name: &str) {
        self.solved.remove(name);
    }

    /// Marks a challenge, unless it has a greater mark, and returns whether the record changed. A
    /// full record accepts no new entries.
    pub fn settle(&mut self, challenge: &str, mark: Mark) -> bool {
        let is_accepted = match self.mark(challenge) {
            Some(before) => mark > before,
            None => self.challenges.len() < MOST && challenge.len() <= LONGEST,
        };
        if is_accepted {
            self.challenges.insert(challenge.to_owned(), mark);
        }
        is_accepted
    }

    /// Returns the mark of a challenge.
    pub fn mark(&self, challenge: &str) -> Option<Mark> {
        self.challenges.get(challenge).copied()
    }

    /// Returns the settled challenges and their marks.
    pub fn marks(&self) -> impl Iterator<Item = (&str, Mark)> {
        self.challenges.iter().map(|(challenge, mark)| (challenge.as_str(), *mark))
    }

    /// Records a drill answer and returns whether the record changed. A full record accepts no new
    /// entries.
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

    /// Returns the number of solved exercises, without the marks of passed programs.
    pub fn solved(&self) -> usize {
        self.solved.iter().filter(|name| !name.starts_with(PASSED_PROGRAMS)).count()
    }

    /// Returns the cards of the answered questions.
    pub const fn cards(&self) -> &BTreeMap<String, Card> {
        &self.cards
    }

    /// Returns whether the record is empty.
    pub fn is_empty(&self) -> bool {
        self.solved.is_empty()
            && self.cards.is_empty()
            && self.answers.is_empty()
            && self.solutions.is_empty()
            && self.challenges.is_empty()
    }

    /// Merges two records, keeping the later answer to each question.
    pub fn with(&self, other: &Self) -> Result<Self, RecordError> {
        let mut both = self.clone();
        both.solved.extend(other.solved.iter().cloned());

        for (question, card) in &other.cards {
            let own = both.cards.entry(question.clone()).or_insert(*card);
            // Of two answers on one day, a miss counts, so that the question is asked again.
            if card.seen > own.seen || card.seen == own.seen && card.place < own.place {
                *own = *card;
            }
        }

        for (name, answer) in &other.answers {
            let is_better = other.has_solved(name) && !self.has_solved(name);
            if is_better || !self.answers.contains_key(name) {
                both.answers.insert(name.clone(), answer.clone());
            }
        }

        for (name, solution) in &other.solutions {
            let own = self.solutions.get(name);
            both.solutions.insert(name.clone(), own.unwrap_or(solution).with(solution));
        }

        for (challenge, mark) in other.marks() {
            let own = both.challenges.entry(challenge.to_owned()).or_insert(mark);
            *own = mark.max(*own);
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
        since.solutions.retain(|name, solution| self.after.solutions.get(name) != Some(solution));
        since.challenges.retain(|challenge, mark| self.after.mark(challenge) != Some(*mark));
        since.with(&self.before)
    }
}

#[cfg(test)]
mod tests;
