//! Looks for the transactions of a user's store that can never commit, after a check has passed.
//!
//! No property requires a commit, so a store that aborts everything would pass. Only runs without
//! faults are searched.

use alloc::{boxed::Box, collections::VecDeque, format, vec::Vec};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, Role, WorkOutcome};

use super::{
    Check, Exploration, Goal, Method, Query, QueryResult, Target, Witness, strategy::Strategy,
};
use crate::{
    analysis::verdict::Monitor,
    program::SetupExt,
    scenario::{Draft, Scenario},
    simulate::simulate,
};

/// The number of states to search between two tests of the query's limit.
const SLICE: u32 = 256;

/// The searches for a run in which each transaction commits.
#[derive(Default)]
pub struct NeverCommitting {
    /// The transactions that have no result yet, each with its query.
    waiting: VecDeque<(ProcessId, Query)>,
    /// The search for the first of those transactions, once it has begun.
    search: Option<Box<Strategy>>,
    /// The transactions that commit in no run without faults, in the first script that has any.
    pub found: Option<Transactions>,
    /// The transactions whose searches have reached a limit, in the first script that has any.
    pub undecided: Option<Transactions>,
}

/// Some transactions of one script.
pub struct Transactions {
    /// A run of the script without faults.
    pub run: Witness,
    /// The clients of the transactions.
    pub clients: ProcessSet,
}

impl NeverCommitting {
    /// Prepares the searches for a finished check, which has searched these cases. There are none
    /// unless a user's store has passed.
    ///
    /// The cases keep their read-back, so that the program has already given most of the replies.
    pub fn after(Check { query, target, result, .. }: &Check, cases: &[&Scenario]) -> Self {
        let has_source = query.scenario.setup().has_source();
        if *result != QueryResult::None || !target.is_about_properties() || !has_source {
            return Self::default();
        }

        let mut waiting = VecDeque::new();
        for scenario in cases.iter().copied().filter_map(without_faults) {
            let setup = scenario.setup();
            let clients = setup.with_role(Role::Client).into_iter();
            for client in clients.filter(|id| setup.last_reader() != Some(*id)) {
                let goal = format!("decided(commit) by {}", setup.name(client));
                let commits = Query { method: Method::Exact, ..Query::new(scenario.clone()) }
                    .with_goal(Goal::Expression(goal.into()))
                    .with_limits(query.limits());
                waiting.push_back((client, commits));
            }
        }
        Self { waiting, ..Self::default() }
    }

    /// Returns whether the search has ended.
    pub fn is_finished(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) {
        for _ in 0..states.div_ceil(SLICE) {
            self.search_slice();
        }
    }

    fn search_slice(&mut self) {
        let Some((client, query)) = self.waiting.front() else { return };
        if let Some(mut search) = self.search.take().or_else(|| start(*client, query)) {
            search.advance(SLICE);
            match search.answer() {
                QueryResult::Unfinished if search.is_within_states() => {
                    self.search = Some(search);
                    return;
                }
                QueryResult::None => add(&mut self.found, *client, &query.scenario),
                QueryResult::Unfinished | QueryResult::Limit(_) => {
                    add(&mut self.undecided, *client, &query.scenario);
                }
                QueryResult::Found(_) => {}
            }
        }

        self.waiting.pop_front();
        if let Some(found) = &self.found {
            self.waiting.retain(|(_, query)| query.scenario.script == found.run.scenario.script);
        }
    }
}

fn without_faults(scenario: &Scenario) -> Option<Scenario> {
    let mut draft = Draft { interventions: Vec::new(), ..scenario.draft() };
    draft.notes.list.clear();
    draft.votes.fill(WorkOutcome::Done);
    draft.build().ok()
}

/// Adds a transaction to a result, unless the result is about an earlier script.
fn add(result: &mut Option<Transactions>, client: ProcessId, scenario: &Scenario) {
    let first = result.get_or_insert_with(|| Transactions {
        run: Witness::of(&Target::Violated, scenario.clone(), 0),
        clients: ProcessSet::default(),
    });
    if first.run.scenario.script == scenario.script {
        first.clients.insert(client);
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
