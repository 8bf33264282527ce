//! The values that the consensus instances decide on.

use alloc::vec::Vec;

use super::Cx;
use crate::protocol::{Decision, ProcessId, ProcessSet};

/// The value of each consensus instance, keyed by its RM. An instance that is in neither set has no
/// value yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Values {
    /// Instances with the value `prepared`.
    pub prepared: ProcessSet,
    /// Instances with the value `aborted`.
    pub aborted: ProcessSet,
}

/// The values that an acceptor has accepted, and their common ballot (`bal`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Accepted {
    /// The ballot, or 0 if nothing has been accepted.
    pub ballot: u8,
    /// The values. A leader's ballot has one for every instance.
    pub values: Values,
}

/// The latest reply from each acceptor, ordered by id.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Answers(Vec<(ProcessId, Accepted)>);

impl Values {
    pub(super) fn prepared(rm: ProcessId) -> Self {
        Self { prepared: ProcessSet::one(rm), ..Self::default() }
    }

    pub(super) fn aborted(rm: ProcessId) -> Self {
        Self { aborted: ProcessSet::one(rm), ..Self::default() }
    }

    pub(super) fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// Merges two sets of values, with `later` taking precedence.
    pub(super) fn and(self, later: Self) -> Self {
        Self {
            prepared: self.prepared.without(later.aborted).union(later.prepared),
            aborted: self.aborted.without(later.prepared).union(later.aborted),
        }
    }

    /// Summarises the values in a word: aborted if any is, and prepared otherwise.
    pub(super) fn word(self) -> &'static str {
        if self.aborted.is_empty() { "prepared" } else { "aborted" }
    }

    /// Returns the outcome if these values are chosen: commit if all instances are prepared, abort
    /// if any is aborted.
    pub(super) fn outcome(self, participants: ProcessSet) -> Option<Decision> {
        if !self.aborted.is_empty() {
            Some(Decision::Abort)
        } else if participants.without(self.prepared).is_empty() {
            Some(Decision::Commit)
        } else {
            None
        }
    }
}

impl Answers {
    pub(super) fn insert(&mut self, from: ProcessId, accepted: Accepted) {
        match self.0.binary_search_by_key(&from, |(id, _)| *id) {
            Ok(place) => self.0[place].1 = accepted,
            Err(place) => self.0.insert(place, (from, accepted)),
        }
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the acceptors that have replied.
    pub(super) fn from(&self) -> ProcessSet {
        self.0.iter().map(|(id, _)| *id).collect()
    }

    fn replies(&self) -> impl Iterator<Item = &Accepted> {
        self.0.iter().map(|(_, accepted)| accepted)
    }
}

/// Returns the values accepted by a majority, according to the replies in one ballot.
pub(super) fn chosen(cx: Cx<'_>, answers: &Answers) -> Values {
    let by_majority = |has: &dyn Fn(&Values, ProcessId) -> bool| {
        let count = |rm| answers.replies().filter(|accepted| has(&accepted.values, rm)).count();
        cx.participants().into_iter().filter(|rm| count(*rm) >= cx.majority()).collect()
    };

    Values {
        prepared: by_majority(&|values, rm| values.prepared.contains(rm)),
        aborted: by_majority(&|values, rm| values.aborted.contains(rm)),
    }
}

/// Returns the values that may have been chosen: for each instance, the one with the highest ballot
/// among a majority's reports.
pub(super) fn found(reported: &Answers) -> Values {
    let highest = reported.replies().map(|accepted| accepted.ballot).max().unwrap_or(0);
    let of_highest = reported.replies().filter(|accepted| accepted.ballot == highest);
    of_highest.fold(Values::default(), |values, accepted| values.and(accepted.values))
}
