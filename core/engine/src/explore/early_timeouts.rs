//! Looks for a safety violation under asynchronous timing, after a check has passed under
//! synchronous timing.
//!
//! Asynchronous timing multiplies the states, so only a few small cases are searched, each for a
//! fixed amount of work. Finding nothing therefore proves nothing, and is not reported.

use alloc::{boxed::Box, vec, vec::Vec};

use super::{
    Budget, Check, Claim, Exploration, Goal, Method, Query, QueryResult, Target, Timing, Witness,
    smaller_case::FEWEST, strategy::Strategy,
};
use crate::{event::Event, program::Program, scenario::Draft, simulate::simulate};

/// A small version of a query.
struct Case {
    participants: usize,
    /// The maximum number of timeouts in a run.
    timeouts: Option<u8>,
    /// Whether the query's faults are injected too.
    has_faults: bool,
    /// The limit on the work, in states.
    states: u64,
}

/// The cases, in the order in which they are searched.
const CASES: [Case; 5] = [
    Case { participants: FEWEST, timeouts: Some(1), has_faults: false, states: 3_072 },
    // Giving up after several retries takes more timeouts than two participants leave room for.
    Case { participants: 1, timeouts: None, has_faults: false, states: 1_024 },
    // A majority differs from unanimity only with three participants.
    Case { participants: 3, timeouts: Some(1), has_faults: false, states: 1_536 },
    Case { participants: 1, timeouts: Some(1), has_faults: true, states: 1_024 },
    // A termination protocol asks a peer, and can contradict a coordinator that has timed out too.
    // This includes the first case, but spends its states on shorter runs, so it cannot replace it.
    Case { participants: FEWEST, timeouts: None, has_faults: false, states: 2_560 },
];

/// The number of states to search between two tests of a case's limit.
const SLICE: u32 = 256;

/// The search for a violation that needs an early timeout.
pub struct EarlyTimeouts {
    /// The searches that have not finished, last first, each with its limit.
    searches: Vec<(Query, Box<Strategy>, u64)>,
    /// The violation, once one has been found, and the query that it answers.
    pub found: Option<(Query, Box<Witness>)>,
}

impl EarlyTimeouts {
    /// Starts the search for a finished check. Returns `None` unless the check has shown safety
    /// only for synchronous timing.
    pub fn after(check: &Check) -> Option<Self> {
        let Check { query, target, result, proof, .. } = check;
        let holds_for_any_timing = query.timing == Timing::Asynchronous
            || query.budget.unbounded
            || query.scenario.info().timers.is_empty()
            || matches!(proof, Some((Claim::Safety, _)));
        if *result != QueryResult::None || holds_for_any_timing || query.skip > 0 {
            return None;
        }

        let target = match target {
            Target::Violated => Target::Safety,
            _ if query.goal == Goal::Violated => {
                query.clone().with_goal(Goal::Safety).target().ok()?
            }
            target if target.is_about_safety_only(&query.scenario) => target.clone(),
            _ => return None,
        };

        let mut searches: Vec<(Query, _, _)> = Vec::new();
        for case in &CASES {
            // Two cases coincide if the query has few participants, or needs all of its votes.
            let is_new = |query: &Query| searches.iter().all(|(known, ..)| known != query);
            if let Some(query) = case.of(query).filter(is_new)
                && let Ok(search) = Strategy::new(&query, target.clone())
            {
                searches.insert(0, (query, Box::new(search), case.states));
            }
        }

        Some(Self { searches, found: None })
    }

    /// Returns whether the search has ended.
    pub const fn is_finished(&self) -> bool {
        self.searches.is_empty()
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) {
        for _ in 0..states.div_ceil(SLICE) {
            let Some((query, mut search, limit)) = self.searches.pop() else { return };
            let mut work = || _ = search.advance(SLICE);
            // A reply that a program withholds here must not make the check itself inconclusive.
            if let Some(external) = query.scenario.program.as_ref().and_then(Program::external) {
                if !external.replies.speculate_aside(&mut work) {
                    return self.searches.clear();
                }
            } else {
                work();
            }

            match search.answer() {
                QueryResult::Unfinished if search.work() < limit => {
                    self.searches.push((query, search, limit));
                }
                QueryResult::Found(run) if has_early_timeout(&run) => {
                    self.searches.clear();
                    self.found = Some((query, run));
                }
                _ => {}
            }
        }
    }
}

impl Case {
    /// Returns this case of a query, or `None` if it is invalid or adds nothing to the other cases.
    fn of(&self, query: &Query) -> Option<Query> {
        let (scenario, budget) = (&query.scenario, &query.budget);
        if budget.timeouts == Some(0) || (self.has_faults && !budget.can_fail()) {
            return None;
        }

        let mut draft = Draft { interventions: vec![], ..scenario.draft() };
        (draft.notes.list, draft.environment.slow) = (vec![], None);
        draft.votes.truncate(query.fewest_participants(self.participants));
        for (option, least) in query.reducible_options() {
            draft.options.set(option, least);
        }

        let faults = if self.has_faults { *budget } else { budget.without_faults() };
        Some(
            Query { scenario: draft.build().ok()?, method: Method::Exact, ..query.clone() }
                .with_budget(Budget { timeouts: self.timeouts.or(budget.timeouts), ..faults })
                .with_timing(Timing::Asynchronous)
                .with_goal(Goal::Safety)
                .with_symmetry(false),
        )
    }
}

/// Returns whether a timer fires while other events are pending. A run without such a timeout fails
/// for another reason, such as a program that expects more participants.
pub(super) fn has_early_timeout(run: &Witness) -> bool {
    let trace = simulate(&run.scenario);
    (0..).zip(&trace.steps).any(|(number, step)| {
        let fires = |event: &Event| matches!(event, Event::TimedOut { .. });
        step.intervention.is_some()
            && !step.is_idle_timeout
            && trace.events_of(number).iter().any(fires)
    })
}
