//! Answers smaller versions of a large query, so that a check that is stopped or reaches a
//! limit still has a result.

use alloc::{boxed::Box, vec, vec::Vec};

use coordinator_checker::{Limits, Progress};
use coordinator_protocols::num::bounded;

use super::{
    Exploration, Method, Query, QueryLimit, QueryResult, Target, smaller_case::FEWEST,
    strategy::Strategy,
};
use crate::scenario::Draft;

/// The searches of ever larger cases of a query. They end at the first case that has a witness or
/// is inconclusive.
pub(super) struct SmallerSearches {
    /// The cases that have not been started, the largest first.
    waiting: Vec<Query>,
    current: Option<(Query, Box<Strategy>)>,
    target: Target,
    /// Whether the next case did not fit beside the main search, and waits for its end.
    is_postponed: bool,
    /// The cases that have a conclusive result, the smallest first.
    pub(super) answered: Vec<(Query, QueryResult, Progress)>,
}

impl SmallerSearches {
    /// Returns a list without any cases.
    pub(super) fn none(target: &Target) -> Self {
        Self {
            waiting: vec![],
            current: None,
            target: target.clone(),
            is_postponed: false,
            answered: vec![],
        }
    }

    pub(super) fn new(query: &Query, target: &Target) -> Self {
        // The other goals may name the processes that a smaller case lacks.
        let is_general =
            target.is_about_properties() || matches!(target, Target::Blocked | Target::Undecided);
        let grows = is_general && query.method == Method::Automatic && query.skip == 0;
        let mut waiting = if grows { smaller_cases(query) } else { vec![] };
        waiting.reverse();
        Self { waiting, ..Self::none(target) }
    }

    pub(super) const fn is_finished(&self) -> bool {
        self.waiting.is_empty() && self.current.is_none()
    }

    /// Searches about `states` more states. The paused main search holds `held` bytes of the query's
    /// memory. Returns `None` if no case can be searched now.
    pub(super) fn advance(&mut self, states: u32, held: u64) -> Option<Progress> {
        if self.is_postponed && held > 0 {
            return None;
        }

        let (query, mut search) = self.current.take().or_else(|| {
            let query = self.waiting.pop()?;
            let limits =
                Limits { bytes: query.limits().bytes.saturating_sub(held), ..query.limits() };
            let search =
                Strategy::new(&query.clone().with_limits(limits), self.target.clone()).ok()?;
            Some((query, Box::new(search)))
        })?;

        let progress = search.advance(states);
        match search.answer() {
            QueryResult::Unfinished => self.current = Some((query, search)),
            QueryResult::None => self.answered.push((query, QueryResult::None, progress)),
            QueryResult::Limit(QueryLimit::Memory) if held > 0 => {
                self.waiting.push(query);
                self.is_postponed = true;
            }
            QueryResult::Limit(_) => self.waiting.clear(),
            found @ QueryResult::Found(_) => {
                self.waiting.clear();
                self.answered.push((query, found, progress));
            }
        }
        Some(progress)
    }
}

/// Returns the smaller cases in order of size: first with the fewest retries and ever more
/// participants, and then with ever more retries.
fn smaller_cases(query: &Query) -> Vec<Query> {
    let (full, retries) = (&query.scenario, query.reducible_options());
    let mut draft = Draft { interventions: vec![], ..full.draft() };
    for (option, least) in &retries {
        draft.options.set(*option, *least);
    }

    let sizes = query.fewest_participants(FEWEST).min(full.votes.len())..=full.votes.len();
    let mut drafts: Vec<Draft> =
        sizes.map(|size| Draft { votes: full.votes[..size].into(), ..draft.clone() }).collect();

    for (option, least) in retries {
        for value in usize::from(least) + 1..=full.options.get(option).into() {
            draft.options.set(option, bounded(value));
            drafts.push(draft.clone());
        }
    }

    // The last one is the query itself.
    drafts.pop();
    let scenarios = drafts.into_iter().filter_map(|draft| draft.build().ok());
    scenarios.map(|scenario| Query { scenario, ..query.clone() }).collect()
}
