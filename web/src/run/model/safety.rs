//! The answers of the tab "Is it safe?", which asks both preset questions about the run on the
//! stage.
//!
//! No answer is kept. Each result is kept with the search that produced it, and the answers are
//! derived from the run and those results, so an answer cannot outlive a change of protocol.

mod stored;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use coordinator_explain::{
    preset::{is_stopped, status_of},
    report::NoteReport,
};
use coordinator_worker::messages::Checked;
use yew::Reducible;

use super::{
    preset::{Answer, Question, Search, Status},
    run::Run,
};
use crate::routes::link;

/// The maximum number of results, and of accepted offers, that are kept. It must exceed the number
/// of searches that one run needs.
const MAX_RESULTS: usize = 128;

/// The state that the tab keeps during a visit.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Session {
    /// The finished searches, the oldest first.
    results: Vec<Rc<(Search, Checked)>>,
    /// The searches that do not start again until the user asks, at most one for each question.
    halted: Vec<(Search, Halt)>,
    /// The searches of the smaller cases that the user has asked for, the oldest first.
    accepted: Vec<Search>,
    /// The searches whose [stored] results the user has asked to compute again.
    repeated: Vec<Search>,
}

/// The reason why a search has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Halt {
    Stopped,
    /// The worker failed. The reason is a sentence fragment.
    Failed(String),
}

/// An update to a [`Session`].
pub(crate) enum Update {
    Finished(Search, Box<Checked>),
    Halted(Search, Halt),
    Resumed(Question),
    /// The user has asked for the search of a smaller case.
    Accepted(Search),
    /// The user has asked to run these searches, although their results are stored.
    Repeated(Vec<Search>),
}

/// The progress of both questions.
pub(crate) struct Report {
    pub(crate) rows: [Row; 2],
}

/// The progress of one question.
pub(crate) struct Row {
    pub(crate) question: Question,
    pub(crate) progress: Progress,
    /// The answer, once the progress is [`Progress::Done`].
    pub(crate) answer: Option<Answer>,
    /// The searches whose results were computed in advance.
    pub(crate) stored: Vec<Search>,
}

/// The state of a question's searches.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    Searching(Box<Search>),
    Halted(Halt),
    Done,
}

impl Row {
    /// Returns the search that the question needs now.
    pub(crate) fn search(&self) -> Option<Search> {
        match &self.progress {
            Progress::Searching(search) => Some((**search).clone()),
            Progress::Halted(_) | Progress::Done => None,
        }
    }
}

impl Report {
    /// Returns the notes on a store's script for each row. Both questions find the same deadlock,
    /// but only one shows it.
    pub(crate) fn script_advice(&self) -> [Vec<NoteReport>; 2] {
        let advice = |row: &Row| row.answer.iter().flat_map(Answer::script_advice).collect();
        let [first, mut second]: [Vec<_>; 2] = self.rows.each_ref().map(advice);
        second.retain(|note| first.iter().all(|earlier| earlier.kind != note.kind));
        [first, second]
    }
}

impl Session {
    /// Returns the answers about `run`.
    pub(crate) fn report(&self, run: &Run) -> Report {
        Report { rows: [Question::Safety, Question::Blocking].map(|it| self.row(it, run)) }
    }

    fn row(&self, question: Question, run: &Run) -> Row {
        let mut stored = Vec::new();
        let mut result_of = |search: &Search| {
            self.result_of(search).or_else(|| {
                let result = stored::result_of(search).filter(|_| !self.repeated.contains(search));
                result.inspect(|_| stored.push(search.clone()))
            })
        };
        let search =
            match status_of(question, &run.trace, &self.accepted, link::parse, &mut result_of) {
                Status::Searching(search) => search,
                Status::Answered(answer) => {
                    return Row {
                        question,
                        progress: Progress::Done,
                        answer: Some(answer),
                        stored,
                    };
                }
            };

        let progress = match self.halted.iter().find(|(halted, _)| *halted == *search) {
            Some((_, why)) => Progress::Halted(why.clone()),
            None => Progress::Searching(search),
        };
        Row { question, progress, answer: None, stored }
    }

    fn halt(&mut self, search: Search, why: Halt) {
        // The stored answer returns if its repetition is stopped.
        if why == Halt::Stopped && self.repeated.contains(&search) {
            return self.repeated.retain(|repeated| repeated.question != search.question);
        }

        self.halted.retain(|(halted, _)| halted.question != search.question);
        self.halted.push((search, why));
    }

    fn result_of(&self, search: &Search) -> Option<&Checked> {
        self.results.iter().find(|result| result.0 == *search).map(|result| &result.1)
    }
}

impl Reducible for Session {
    type Action = Update;

    fn reduce(self: Rc<Self>, update: Update) -> Rc<Self> {
        let mut next = (*self).clone();
        match update {
            Update::Finished(search, checked) if is_stopped(&checked) => {
                next.halt(search, Halt::Stopped);
            }
            Update::Finished(search, checked) => {
                if next.results.len() == MAX_RESULTS {
                    next.results.remove(0);
                }
                next.results.push(Rc::new((search, *checked)));
            }
            Update::Accepted(search) => {
                if next.accepted.len() == MAX_RESULTS {
                    next.accepted.remove(0);
                }
                next.accepted.push(search);
            }
            Update::Repeated(searches) => next.repeated.extend(searches),
            Update::Halted(search, why) => next.halt(search, why),
            Update::Resumed(question) => {
                next.halted.retain(|(search, _)| search.question != question);
            }
        }
        next.into()
    }
}
