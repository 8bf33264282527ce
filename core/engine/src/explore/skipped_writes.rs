//! Repeats a search that found nothing, without each write that has a condition, and then without
//! several at once.
//!
//! The search has no values, so it cannot tell when a condition is false. A run that it finds
//! counts only if the simulator shows that exactly the writes with a false condition are missing
//! from it. A write whose condition is true in every run needs no search.

mod orders;

use alloc::{boxed::Box, vec, vec::Vec};

use coordinator_checker::Progress;
use coordinator_protocols::protocol::Level;

use super::{
    Check, Exploration, Query, QueryLimit, QueryResult, Target, Witness, strategy::Strategy,
};
use crate::{
    analysis::{
        history::History,
        script_warning::{false_writes, holds_after},
    },
    program::{SetupExt, Workload, workload::ConditionalWrite},
    scenario::{Draft, Notes, Scenario},
    simulate::simulate,
};

/// The number of states that take about as long as one simulation.
const STATES_PER_ORDER: u32 = 256;

/// The result of leaving out some writes.
pub enum Skipped {
    /// No run without the writes reaches the goal.
    Harmless,
    /// A run reaches the goal without these writes, and all their conditions are false in it.
    Confirmed(Vec<ConditionalWrite>, Box<Witness>),
    /// Runs without the writes reach the goal, but none that was tried counts.
    Unsettled,
    /// The search reached a limit, or else the script without the writes is too long.
    Inconclusive(Option<QueryLimit>),
}

/// The searches without each conditional write.
pub struct SkippedWrites {
    query: Query,
    target: Target,
    /// The script, with all its writes.
    pub workload: Workload,
    /// The number of writes whose conditions may be false.
    candidates: usize,
    /// The sets of writes that have no result yet. The first is being searched.
    pub waiting: Vec<Vec<ConditionalWrite>>,
    stage: Stage,
    /// The result for each set of omitted writes.
    pub results: Vec<(Vec<ConditionalWrite>, Skipped)>,
}

enum Stage {
    Idle,
    Searching(Box<Strategy>),
    /// The orders of statements that are still to be simulated.
    Ordering(vec::IntoIter<Vec<u8>>),
}

impl SkippedWrites {
    /// The largest number of conditional writes whose combinations are searched, which takes 11
    /// more searches.
    pub const MAX_COMBINED: usize = 4;

    /// Prepares the searches for a finished check, if that has shown that no run reaches its goal.
    pub fn after(check: &Check) -> Option<Self> {
        let workload = check.query.scenario.setup().workload()?.clone();
        if check.result != QueryResult::None || check.query.skip > 0 {
            return None;
        }

        let writes = if may_apply_twice(&check.query) {
            workload.conditional_writes()
        } else {
            workload.possibly_false_writes()
        };
        Some(Self {
            query: check.query.clone(),
            target: check.target.clone(),
            candidates: writes.len(),
            waiting: sets(&writes),
            workload,
            stage: Stage::Idle,
            results: Vec::new(),
        })
    }

    /// Returns whether the search has ended.
    pub const fn is_finished(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns whether each write is harmless alone, but there are too many to search their
    /// combinations.
    pub fn has_too_many_writes(&self) -> bool {
        self.is_finished()
            && self.candidates > Self::MAX_COMBINED
            && self.results.iter().all(|(_, result)| matches!(result, Skipped::Harmless))
    }

    /// Searches about `states` more states, and returns the progress of the current search, if
    /// there is one.
    pub fn advance(&mut self, states: u32) -> Option<Progress> {
        let writes = self.waiting.first()?.clone();
        let mut progress = None;
        let result = match core::mem::replace(&mut self.stage, Stage::Idle) {
            Stage::Idle => self.start(&writes),
            Stage::Searching(mut search) => {
                progress = Some(search.advance(states));
                self.judge(&writes, search)
            }
            Stage::Ordering(orders) => self.try_orders(&writes, orders, states),
        };

        if let Some(result) = result {
            self.waiting.remove(0);
            // Combinations are searched only while the pass would otherwise look settled.
            if !matches!(result, Skipped::Harmless) {
                self.waiting.retain(|writes| writes.len() == 1);
            }
            self.results.push((writes, result));
        }
        progress
    }

    fn start(&mut self, writes: &[ConditionalWrite]) -> Option<Skipped> {
        let search = self.scenario(writes, &[]).and_then(|scenario| {
            let query = Query { scenario, ..self.query.clone() };
            Strategy::new(&query, self.target.clone()).ok()
        });
        let Some(search) = search else { return Some(Skipped::Inconclusive(None)) };
        self.stage = Stage::Searching(Box::new(search));
        None
    }

    /// Returns the result of a search, unless more work is needed.
    fn judge(&mut self, writes: &[ConditionalWrite], mut search: Box<Strategy>) -> Option<Skipped> {
        self.stage = match search.answer() {
            QueryResult::Unfinished => Stage::Searching(search),
            QueryResult::None => return Some(Skipped::Harmless),
            QueryResult::Limit(limit) => return Some(Skipped::Inconclusive(Some(limit))),
            QueryResult::Found(run)
                if self.surplus_writes(writes, &run.scenario) == Some(vec![]) =>
            {
                return Some(Skipped::Confirmed(writes.into(), run));
            }
            // The simulator ends a deadlock with a timeout, which such a budget may not allow.
            QueryResult::Found(_) if self.query.budget.timeouts.is_some() => {
                return Some(Skipped::Unsettled);
            }
            QueryResult::Found(_) => {
                Stage::Ordering(orders::least_interrupted(&self.workload).into_iter())
            }
        };
        None
    }

    /// Simulates other orders of the statements without faults, because the condition may be false
    /// in one of them.
    fn try_orders(
        &mut self,
        writes: &[ConditionalWrite],
        mut orders: vec::IntoIter<Vec<u8>>,
        states: u32,
    ) -> Option<Skipped> {
        for _ in 0..states.div_ceil(STATES_PER_ORDER) {
            let Some(order) = orders.next() else { return Some(Skipped::Unsettled) };
            if let Some(confirmed) = self.try_order(writes, &order) {
                return Some(confirmed);
            }
        }
        self.stage = Stage::Ordering(orders);
        None
    }

    /// Simulates one order of the whole script without `writes`, and without each other write that
    /// proves false.
    fn try_order(&self, writes: &[ConditionalWrite], order: &[u8]) -> Option<Skipped> {
        let mut skipped = writes.to_vec();
        loop {
            let scenario = self.scenario(&skipped, order)?;
            let surplus = self.surplus_writes(&skipped, &scenario)?;
            if surplus.is_empty() {
                let run = Witness::of(&self.target, scenario, 0);
                skipped.sort_unstable();
                return run
                    .reaches(&self.target)
                    .then(|| Skipped::Confirmed(skipped, Box::new(run)));
            }
            skipped.extend(surplus);
        }
    }

    /// Returns the run without the `skipped` writes. `order` has a turn for each statement of the
    /// whole script.
    fn scenario(&self, skipped: &[ConditionalWrite], order: &[u8]) -> Option<Scenario> {
        let mut places = [0; Workload::MAX_TRANSACTIONS];
        let mut turns = Vec::new();
        for turn in order {
            let transaction = usize::from(*turn);
            let at = ConditionalWrite { transaction, place: places[transaction] };
            places[transaction] += 1;
            let is_commit = at.place == self.workload.transactions()[transaction].len();
            let count = if is_commit {
                1
            } else {
                self.position(at, skipped, 1) - self.position(at, skipped, 0)
            };
            turns.extend(core::iter::repeat_n(*turn, count));
        }

        let workload = self.workload.without_writes(skipped)?.with_order(&turns).ok()?;
        let draft =
            Draft { interventions: vec![], notes: Notes::default(), ..self.query.scenario.draft() };
        draft.with_workload(workload).ok()?.build().ok()
    }

    /// Returns the number of statements that remain of those before a write, and of `more`
    /// statements from it on.
    fn position(
        &self,
        write: ConditionalWrite,
        skipped: &[ConditionalWrite],
        more: usize,
    ) -> usize {
        self.workload.remaining(write.transaction, write.place + more, skipped).len()
    }

    /// Returns the writes that a run still makes although their conditions are false, by their
    /// positions in the whole script. Returns `None` unless the run reaches each `skipped` write
    /// with a false condition.
    fn surplus_writes(
        &self,
        skipped: &[ConditionalWrite],
        scenario: &Scenario,
    ) -> Option<Vec<ConditionalWrite>> {
        let trace = simulate(scenario);
        let history = History::at(&trace, trace.len())?;
        for write in skipped {
            let statements = &history.transactions[write.transaction].statements;
            let earlier = &statements[..self.position(*write, skipped, 1)];
            if holds_after(self.workload.condition(*write)?, earlier)? {
                return None;
            }
        }

        let in_run = false_writes(&history);
        let is_surplus = |write: &ConditionalWrite| {
            let place = || self.position(*write, skipped, 1) - 1;
            !skipped.contains(write)
                && in_run.contains(&ConditionalWrite { place: place(), ..*write })
        };
        Some(self.workload.conditional_writes().into_iter().filter(is_surplus).collect())
    }
}

/// Returns the sets of writes to leave out, smallest first.
fn sets(writes: &[ConditionalWrite]) -> Vec<Vec<ConditionalWrite>> {
    if writes.len() > SkippedWrites::MAX_COMBINED {
        return writes.iter().map(|write| vec![*write]).collect();
    }

    let members = |mask: usize| -> Vec<_> {
        (0..writes.len()).filter(|bit| mask >> bit & 1 == 1).map(|bit| writes[bit]).collect()
    };
    let mut sets: Vec<_> = (1..1 << writes.len()).map(members).collect();
    sets.sort_by_key(Vec::len);
    sets
}

/// Returns whether a shard may run a statement again on a value that came from its first result,
/// which the bounds on a script's values do not cover. A correct shard must first forget a write
/// that another transaction has seen.
fn may_apply_twice(query: &Query) -> bool {
    let (scenario, budget) = (&query.scenario, &query.budget);
    let has_mistake = scenario.protocol.makes_mistake(scenario.options);
    let may_forget = match Level::of(&scenario.setup()) {
        None => true,
        Some(Level::NoIsolation) => budget.can_fail(),
        Some(_) => budget.log_losses > 0 || budget.log_restores > 0,
    };
    has_mistake || may_forget
}
