//! Finds a size to suggest after a full check was too large, by running the check at smaller sizes.

use alloc::boxed::Box;

use coordinator_checker::Limits;

use super::{Query, QueryResult, full_check::FullCheck, smaller_case::FEWEST};
use crate::scenario::Scenario;

/// The largest size that is tried. Each further participant multiplies the time.
const LARGEST: usize = 3;
/// The limit on each search of an attempt. A size that needs more is not worth suggesting.
const STATES: u32 = 1_000_000;

/// The search for a size at which the full check is conclusive within the same limits.
#[derive(Default)]
pub struct FinishingSize {
    attempt: Option<Box<FullCheck>>,
    /// The case whose required searches have all finished, once there is one.
    pub found: Option<Scenario>,
    /// The peak memory use so far.
    pub bytes: u64,
}

impl FinishingSize {
    /// Starts the search if a finished check is inconclusive because of its size.
    pub fn after(check: &FullCheck) -> Self {
        let attempt = smaller(check).filter(|_| !check.needs_given_size());
        Self { attempt, found: None, bytes: 0 }
    }

    /// Returns whether no size is left to try.
    pub const fn is_finished(&self) -> bool {
        self.attempt.is_none()
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) {
        let Some(check) = &mut self.attempt else { return };
        check.advance(states);
        self.bytes = self.bytes.max(check.progress().bytes);
        let is_settled = check.failure.is_some() || check.unfinished().is_some();
        if !is_settled && check.waiting().any(|search| search.is_required) {
            return;
        }

        // A program that fails with one participant may only lack a process.
        let case = &check.query.scenario;
        let is_spurious = check.failure.is_some() && case.votes.len() < FEWEST;
        self.found = (check.unfinished().is_none() && !is_spurious).then(|| case.clone());
        self.attempt = smaller(check);
    }
}

/// Starts the check of a case that is smaller than the search which was too large, if there is one.
fn smaller(check: &FullCheck) -> Option<Box<FullCheck>> {
    let search = check.unfinished().filter(|_| check.failure.is_none())?;
    if !matches!(search.result, QueryResult::Limit(limit) if limit.is_about_size()) {
        return None;
    }

    let mut draft = check.query.scenario.undisturbed_draft();
    let too_many = search.planned.query.scenario.votes.len().min(draft.votes.len());
    draft.votes.truncate(too_many.checked_sub(1)?.min(LARGEST));

    let limits = check.query.limits();
    let query = Query { scenario: draft.build().ok()?, ..check.query.clone() }
        .with_limits(Limits { states: limits.states.min(STATES), ..limits });
    FullCheck::new(&query, check.assumptions.clone(), true).ok().map(Box::new)
}
