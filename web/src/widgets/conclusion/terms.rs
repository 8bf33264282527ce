//! Explains the terms of a conclusion where they first appear.

use std::cell::RefCell;

use coordinator_protocols::protocol::{
    Level,
    ProtocolFamily::{self, AtomicCommit, Saga, Transactions},
};
use yew::prelude::*;

use crate::{platform::page, routes, run::model::run::Run, widgets::rich_text::with_whole_amounts};

struct Term {
    family: ProtocolFamily,
    word: &'static str,
    /// The file name of its page in the glossary.
    concept: &'static str,
    meaning: &'static str,
}

const fn new(
    family: ProtocolFamily,
    word: &'static str,
    concept: &'static str,
    meaning: &'static str,
) -> Term {
    Term { family, word, concept, meaning }
}

const TERMS: &[Term] = &[
    new(
        Saga,
        "outbox",
        "outbox",
        "A table of events to publish, logged in the same transaction as the change.",
    ),
    new(
        Saga,
        "key",
        "idempotency-key",
        "An id that stays the same when a request is retried, so that a service can recognise the repeat.",
    ),
    new(Saga, "tombstone", "tombstone", "A record that a step was cancelled before it arrived."),
    new(Saga, "compensation", "compensation", "An action that undoes a step, such as a refund."),
    new(
        Saga,
        "pivot",
        "pivot",
        "The step that cannot be undone. After it, the saga can only go forward.",
    ),
    new(
        Saga,
        "semantic lock",
        "semantic-lock",
        "A mark on data that an unfinished saga has changed.",
    ),
    new(
        AtomicCommit,
        "acceptor",
        "acceptor",
        "A process that stores the votes. A vote counts once a majority of acceptors hold it.",
    ),
    new(
        AtomicCommit,
        "ballot",
        "ballot",
        "A numbered attempt to settle the votes. A higher number overrides a lower one.",
    ),
    new(
        AtomicCommit,
        "quorum",
        "quorum",
        "A group that is large enough to decide, such as a majority.",
    ),
    new(Transactions, "read committed", "read-committed", Level::ReadCommitted.about()),
    new(
        Transactions,
        "snapshot",
        "snapshot-isolation",
        "The committed data as it was at one moment. Later commits stay invisible to its transaction.",
    ),
    new(
        Transactions,
        "deadlock",
        "deadlock",
        "Transactions that wait for each other, so that none can continue.",
    ),
    new(
        Transactions,
        "wait-die",
        "deadlock",
        "Only an older transaction may wait for a younger one. A younger one aborts instead.",
    ),
];

/// The terms that a conclusion has yet to explain.
pub(super) struct Terms {
    left: RefCell<Vec<&'static Term>>,
    /// Whether links open in a new tab, as they must in a frame.
    new_tab: bool,
}

impl Terms {
    pub(super) fn new(run: &Run, new_tab: bool) -> Self {
        let scenario = run.scenario();
        // A program's own names may mean anything.
        let own = TERMS
            .iter()
            .filter(|term| term.family == scenario.info().family && scenario.program.is_none());
        Self { left: own.collect::<Vec<_>>().into(), new_tab }
    }

    /// Renders a text, with each new term as a link to the glossary that has its meaning as a
    /// tooltip.
    pub(super) fn explained(&self, text: &str) -> Html {
        let left = self.left.borrow();
        let found = left.iter().filter_map(|term| Some((find(text, term.word)?, *term)));
        let Some(((start, end), term)) = found.min_by_key(|(place, _)| *place) else {
            return with_whole_amounts(text);
        };
        drop(left);
        self.left.borrow_mut().retain(|other| other.word != term.word);

        let href = page::root() + &routes::learn::page("concepts", term.concept);
        html! {
            <>
                { with_whole_amounts(&text[..start]) }
                <a class="term" {href} title={term.meaning} target={self.new_tab.then_some("_blank")}>{ &text[start..end] }</a>
                { self.explained(&text[end..]) }
            </>
        }
    }
}

/// Returns the byte range of the first occurrence of a whole word or its plural, ignoring case.
fn find(text: &str, word: &str) -> Option<(usize, usize)> {
    let lower = text.to_ascii_lowercase();
    lower.match_indices(word).find_map(|(start, _)| {
        let end = start + word.len();
        let end = end + usize::from(lower[end..].starts_with('s'));
        let is_part = lower[..start].ends_with(char::is_alphanumeric)
            || lower[end..].starts_with(char::is_alphanumeric);
        (!is_part).then_some((start, end))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::controls::term::tests::exists;

    #[test]
    fn every_term_has_its_page() {
        assert_eq!(TERMS.iter().map(|it| it.concept).find(|it| !exists(it)), None);
    }

    #[test]
    fn only_whole_words_are_terms() {
        assert_eq!(find("A monkey’s keyboard has Keys.", "key"), Some((26, 30)));
        assert_eq!(find("keyed", "key"), None);
    }
}
