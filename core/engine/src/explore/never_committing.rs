//! Looks for the transactions of a user's store that can never commit, after a check has passed.
//!
//! No property requires a commit, so a store that aborts everything would pass. Only runs without
//! faults are searched.

use alloc::{boxed::Box, format, vec::Vec};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, Role, WorkOutcome};

use super::{
    Check, Exploration, Goal, Method, Query, QueryResult, Target, Witness, strategy::Strategy,
};
use crate::{
    analysis::verdict::Monitor,
    program::{Program, SetupExt},
    scenario::Draft,
    simulate::simulate,
};

/// The number of states to search between two tests of the query's limit.
const SLICE: u32 = 256;

/// The searches for a run in which each transaction commits.
#[derive(Default)]
pub struct NeverCommitting {
    /// The transactions that have no result yet, each with its query.
    waiting: Vec<(ProcessId, Query)>,
    /// The search for the last of those transactions, once it has begun.
    search: Option<Box<Strategy>>,
    /// The transactions that commit in no run without faults.
    pub found: ProcessSet,
    /// One of those runs, if there is such a transaction.
    pub run: Option<Witness>,
    /// The transactions whose searches have reached a limit.
    pub undecided: ProcessSet,
}

impl NeverCommitting {
    /// Prepares the searches for a finished check. There are none unless a user's store has passed.
    pub fn after(Check { query, target, result, .. }: &Check) -> Self {
        let setup = query.scenario.setup();
        if *result != QueryResult::None || !target.is_about_properties() || !setup.has_source() {
            return Self::default();
        }

        let mut draft = Draft { interventions: Vec::new(), ..query.scenario.draft() };
        draft.notes.list.clear();
        draft.votes.fill(WorkOutcome::Done);
        let Ok(scenario) = draft.build() else { return Self::default() };

        let query_for = |client| {
            let goal =
                Goal::Expression(format!("decided(commit) by {}", setup.name(client)).into());
            Query { method: Method::Exact, ..Query::new(scenario.clone()) }
                .with_goal(goal)
                .with_limits(query.limits())
        };
        let clients = setup.with_role(Role::Client).into_iter();
        let clients = clients.filter(|id| setup.last_reader() != Some(*id));
        Self { waiting: clients.map(|id| (id, query_for(id))).collect(), ..Self::default() }
    }

    /// Returns whether the search has ended.
    pub const fn is_finished(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) {
        for _ in 0..states.div_ceil(SLICE) {
            let Some(&(client, ref query)) = self.waiting.last() else { return };
            let program = query.scenario.program.clone();
            // A reply that a program withholds here must not make the check itself inconclusive.
            match program.as_ref().and_then(Program::external) {
                Some(external) => {
                    if !external.replies.speculate_aside(&mut || self.search_slice()) {
                        let clients = self.waiting.iter().map(|(id, _)| *id).chain([client]);
                        let undecided = self.undecided.union(self.found).union(clients.collect());
                        *self = Self { undecided, ..Self::default() };
                    }
                }
                None => self.search_slice(),
            }
        }
    }

    fn search_slice(&mut self) {
        let Some((client, query)) = self.waiting.last() else { return };
        if let Some(mut search) = self.search.take().or_else(|| start(*client, query)) {
            search.advance(SLICE);
            match search.answer() {
                QueryResult::Unfinished if search.is_within_states() => {
                    self.search = Some(search);
                    return;
                }
                QueryResult::None => {
                    self.found.insert(*client);
                    self.run = Some(Witness::of(&Target::Violated, query.scenario.clone(), 0));
                }
                QueryResult::Unfinished | QueryResult::Limit(_) => {
                    self.undecided.insert(*client);
                }
                QueryResult::Found(_) => {}
            }
        }
        self.waiting.pop();
    }
}

/// Starts the search for one transaction, unless the transaction commits in the default order of
/// events.
fn start(client: ProcessId, query: &Query) -> Option<Box<Strategy>> {
    let trace = simulate(&query.scenario);
    if Monitor::at(&trace, trace.len()).decided(Decision::Commit).contains(client) {
        return None;
    }
    Strategy::new(query, query.target().ok()?).ok().map(Box::new)
}
