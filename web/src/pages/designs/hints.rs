//! The order of an exercise's hints: those of its bug, the diagnosis of the current run, and last
//! the fix.

use std::rc::Rc;

use coordinator_design::Bug;

/// A hint that can be on screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Hint {
    /// An index into [`Bug::hints`]. The index after the last one stands for the fix.
    Rung(usize),
    Diagnosis(Rc<str>),
}

/// The hints that the learner has asked for.
#[derive(Clone, Debug, Default)]
pub(super) struct Hints {
    pub(super) shown: Option<Hint>,
    /// The rung that was shown last.
    rung: Option<usize>,
    /// The diagnosis that was shown last.
    diagnosis: Option<Rc<str>>,
}

impl Hints {
    /// Returns the hint to offer. A new diagnosis comes first once the text has changed, and
    /// otherwise after the idea.
    pub(super) fn next(&self, bug: &Bug, diagnosis: Option<&str>, is_changed: bool) -> Hint {
        let is_due = is_changed || self.rung.is_some();
        match diagnosis {
            Some(new) if is_due && self.diagnosis.as_deref() != diagnosis => {
                Hint::Diagnosis(new.into())
            }
            _ => Hint::Rung(self.rung.map_or(0, |rung| (rung + 1) % (bug.hints.len() + 1))),
        }
    }

    pub(super) fn show(&mut self, hint: Hint) {
        match &hint {
            // The hints start again after the fix, and then include the diagnosis again.
            Hint::Rung(0) if self.rung.is_some() => {
                *self = Self { rung: Some(0), ..Self::default() }
            }
            Hint::Rung(rung) => self.rung = Some(*rung),
            Hint::Diagnosis(words) => self.diagnosis = Some(words.clone()),
        }
        self.shown = Some(hint);
    }

    /// Withdraws a diagnosis that a new verdict does not repeat. Until then it stays, for the
    /// learner to work from.
    pub(super) fn follow(&mut self, diagnosis: Option<&str>) {
        if self.diagnosis.as_deref() != diagnosis {
            self.diagnosis = None;
            self.shown = self.shown.take().and(self.rung).map(Hint::Rung);
        }
    }
}
