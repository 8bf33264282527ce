//! Answers smaller versions of a large query first, so that a check that is stopped or reaches a limit still has a result.

use alloc::{boxed::Box, vec, vec::Vec};

use super::{Exploration, Method, Query, QueryResult, Target, strategy::Strategy};
use crate::{checker::Progress, num::bounded, protocol::WorkOutcome, scenario::Draft};

/// The fewest participants for which a result says something about agreement.
const FEWEST: usize = 2;

/// The searches of ever larger cases of a query. They end at the first case that has a witness or is inconclusive.
pub(super) struct Growth {
    /// The cases that have not been started, the largest first.
    waiting: Vec<Query>,
    current: Option<(Query, Box<Strategy>)>,
    target: Target,
    /// The cases that have a conclusive result, the smallest first.
    pub(super) answered: Vec<(Query, QueryResult, Progress)>,
}

impl Growth {
    /// Returns a growth without any cases.
    pub(super) fn none(target: &Target) -> Self {
        Self { waiting: vec![], current: None, target: target.clone(), answered: vec![] }
    }

    pub(super) fn new(query: &Query, target: &Target, method: Method) -> Self {
        // The other goals may name the processes that a smaller case lacks.
        let is_general =
            target.is_about_properties() || matches!(target, Target::Blocked | Target::Undecided);
        let grows = is_general && method == Method::Automatic && query.skip == 0;
        let mut waiting = if grows { smaller_cases(query) } else { vec![] };
        waiting.reverse();
        Self { waiting, ..Self::none(target) }
    }

    pub(super) const fn is_finished(&self) -> bool {
        self.waiting.is_empty() && self.current.is_none()
    }

    /// Searches about `states` more states. Returns `None` if no case is left.
    pub(super) fn advance(&mut self, states: u32) -> Option<Progress> {
        let (query, mut search) = self.current.take().or_else(|| {
            let query = self.waiting.pop()?;
            let search = Strategy::new(&query, self.target.clone(), Method::Automatic).ok()?;
            Some((query, Box::new(search)))
        })?;
        let progress = search.advance(states);
        match search.answer() {
            QueryResult::Unfinished => self.current = Some((query, search)),
            QueryResult::None => self.answered.push((query, QueryResult::None, progress)),
            QueryResult::Limit(_) => self.waiting.clear(),
            found @ QueryResult::Found(_) => {
                self.waiting.clear();
                self.answered.push((query, found, progress));
            }
        }
        Some(progress)
    }
}

/// Returns the smaller cases in order of size: first with the fewest retries and ever more participants, and then with ever
/// more retries.
fn smaller_cases(query: &Query) -> Vec<Query> {
    let (full, info) = (&query.scenario, query.scenario.info());
    let retries =
        info.small_search.iter().filter_map(|(id, least)| Some((info.option(id)?, *least)));
    let retries: Vec<(usize, u8)> = retries.filter(|it| full.options.get(it.0) > it.1).collect();
    let mut draft = Draft { interventions: vec![], ..full.draft() };
    for (option, least) in &retries {
        draft.options.set(*option, *least);
    }
    // A vote other than YES is part of the question.
    let is_usual = |vote: &&WorkOutcome| query.budget.all_votes || **vote == WorkOutcome::Done;
    let needed = full.votes.len() - full.votes.iter().rev().take_while(is_usual).count();
    let sizes = needed.max(FEWEST).min(full.votes.len())..=full.votes.len();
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
