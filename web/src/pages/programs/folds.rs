//! Keeps track of the reactions of a checklist that the learner has opened.

use std::collections::BTreeSet;

use coordinator_program::RuleLine;
use yew::prelude::*;

use super::state::State;
use crate::platform::{keys, storage};

/// The lines that may hide their reactions, and those of them that do not.
pub(super) struct Folds {
    /// The ids of the lines that the task folds. A pass leaves nothing to work out, and so none.
    foldable: Vec<String>,
    opened: UseStateHandle<BTreeSet<String>>,
    shows_all: UseStateHandle<bool>,
}

#[hook]
pub(super) fn use_folds(state: &State) -> Folds {
    let opened = use_state_eq(BTreeSet::new);
    let shows_all = use_state_eq(|| storage::read(keys::REACTIONS_SHOWN).is_some());

    // The reaction of a broken line stays in view once the line holds.
    let broken = state.open_line().map(|open| open.line.id.clone());
    use_effect_with(broken, {
        let opened = opened.clone();
        move |broken| opened.set(opened.iter().chain(broken).cloned().collect())
    });

    let has_passed = state.report().is_some_and(|report| report.passed());
    let checklist = state.checklist().filter(|_| !has_passed);
    Folds { foldable: checklist.map_or_default(|it| it.folded.clone()), opened, shows_all }
}

impl Folds {
    /// Returns whether a line's reaction is open, or `None` if the line has no fold.
    pub(super) fn is_open(&self, line: &RuleLine) -> Option<bool> {
        let has_fold = !*self.shows_all && self.foldable.contains(&line.id);
        has_fold.then(|| self.opened.contains(&line.id))
    }

    pub(super) fn toggle(&self, line: &RuleLine) -> Callback<MouseEvent> {
        let (opened, toggled) = (self.opened.clone(), BTreeSet::from([line.id.clone()]));
        Callback::from(move |_| opened.set(&*opened ^ &toggled))
    }

    /// Renders the advice on folded lines, and the button that opens them all.
    pub(super) fn control(&self) -> Html {
        let (shows_all, opened) = (self.shows_all.clone(), self.opened.clone());
        let onclick = move |_| {
            if *shows_all {
                storage::forget(keys::REACTIONS_SHOWN);
                opened.set(BTreeSet::new());
            } else {
                storage::keep(keys::REACTIONS_SHOWN, "yes");
            }
            shows_all.set(!*shows_all);
        };

        html! {
            if !self.foldable.is_empty() {
                <p class="line-folds">
                    { "Work out each reaction from the lesson. Opening one costs nothing. " }
                    <button type="button" class="plain" {onclick}>{ if *self.shows_all { "Fold them again" } else { "Show all" } }</button>
                </p>
            }
        }
    }
}
