//! Proofs that need no fault budget, by a search over a monotonic network.
//!
//! In a monotonic network, a message that has been sent can be delivered any number of times, or
//! never. Timers fire at any time, and any other kind of fault that the query allows can strike
//! each process as often as it likes. Every real run with those kinds of fault is also a run of
//! this model, whatever its losses, duplicates, partitions and timing. A safety property that holds
//! in the model therefore holds for any number of those faults. The converse is false, so a
//! violation counts only after the simulator has reproduced it.
//!
//! | Module | Content |
//! | --- | --- |
//! | [`graph`] | Combines the effects of an input into one move |
//! | [`minimise`] | Merges equivalent states and messages, and removes redundant moves |
//! | [`symmetry`] | Finds and verifies the permutations of equivalent processes |
//! | [`model`] | Computes successors, postponing the moves that no other process can notice |
//! | [`cover`] | Stores only the states with the most messages |
//! | [`search`] | Explores the model |
//! | [`counterexample`] | Turns a path into a scenario |
//! | [`way_out`] | Proves that no process is ever blocked |
//!
//! Non-triviality is the one safety rule that the model cannot judge, because it applies only while
//! nothing has failed. Those runs are few, and the schedule model searches them first, with any
//! number of duplicates.

mod counterexample;
mod cover;
mod graph;
mod minimise;
mod model;
mod search;
mod symmetry;
mod way_out;

use alloc::{boxed::Box, rc::Rc, vec::Vec};

use coordinator_checker::{Limits, Progress};
use coordinator_protocols::protocol::ProtocolFamily;

use super::{
    Budget, Exploration, Grain, Query, QueryLimit, QueryResult, Target, Timing,
    progress::{NO_PROGRESS, together},
    reduction::Tables,
    schedules::{Recipe, Reduction},
    votes::EveryVote,
};
use crate::{analysis::verdict::BlindSpots, fault::BUDGET_KINDS, program::Reached};
use search::MonotonicSearch;

/// A statement that the monotonic search can prove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Claim {
    /// No safety property of the target is violated.
    Safety,
    /// No process is ever blocked.
    NonBlocking,
}

impl Claim {
    /// Returns the claim that would show that no run reaches the target, if there is one.
    pub(super) fn of(query: &Query, target: &Target) -> Option<Self> {
        let (scenario, budget, timing) = (&query.scenario, &query.budget, &query.timing);
        let may_block = budget.halts() || budget.cuts > 0 || *timing == Timing::Synchronous;
        let is_commit = scenario.info().family == ProtocolFamily::AtomicCommit;
        match target {
            // A proof cannot tell when everything has ended, so it never starts a read-back.
            _ if query.skip > 0 || scenario.setup().reads_back() => None,
            Target::Blocked if is_commit && !may_block => Some(Self::NonBlocking),
            target => target.is_about_safety_only(scenario).then_some(Self::Safety),
        }
    }
}

/// The limit on the states of each search for a short counterexample.
const PROBE_STATES: u32 = 30_000;
/// The number of turns that those searches get before the proof starts.
const HEAD_START: u64 = 16;
/// After that they get one turn in this many, because their work is wasted if the proof succeeds.
const TURNS_PER_PROBE: u64 = 16;

/// An incremental attempt to prove a [`Claim`]. The result is [`QueryResult::None`] if it succeeds.
pub(super) struct Proof {
    /// Brief searches with few faults, last first. They prove nothing, but their counterexamples
    /// are the shortest, so a proof that has failed waits for them.
    probes: Vec<EveryVote>,
    /// The search of the runs in which nothing fails, until it has finished.
    calm: Option<EveryVote>,
    /// The monotonic search, or the limit that prevents it.
    search: Result<Box<MonotonicSearch>, QueryLimit>,
    /// Whether the tables leave out [longer logs](super::schedules::Processes::has_capped_log), and
    /// so prove nothing.
    is_capped: bool,
    turns: u64,
    calm_progress: Progress,
    progress: Progress,
    answer: QueryResult,
    reached: Reached,
}

impl Proof {
    /// Starts a proof. Without `tables`, it can only find a counterexample. If `confirms` is false,
    /// the first suspected violation makes the result inconclusive.
    pub(super) fn new(
        query: &Query,
        target: &Target,
        claim: Claim,
        tables: Result<Rc<Tables>, QueryLimit>,
        confirms: bool,
    ) -> Self {
        let is_capped = tables.as_ref().is_ok_and(|it| it.processes.borrow().has_capped_log());
        let tables = if is_capped && !confirms { Err(QueryLimit::Tables) } else { tables };

        let reduction = tables.clone().map_or(Reduction::Undeliverable, Reduction::Tables);
        let recipe = Recipe { reduction, ..Recipe::exact(&query.scenario) };
        let start = |budget, limits, is_calm| {
            let (timing, grain) = (Timing::Asynchronous, Grain::Effect);
            let query = query
                .clone()
                .with_budget(budget)
                .with_limits(limits)
                .with_timing(timing)
                .with_grain(grain)
                .with_symmetry(false);
            EveryVote::new(&query, target.clone(), Recipe { is_calm, ..recipe.clone() }).ok()
        };

        let none = Budget { all_votes: query.budget.all_votes, ..Budget::NONE };
        let needs_calm = *target == Target::Safety && tables.is_ok();
        let calm = needs_calm.then(|| start(none, query.limits(), true)).flatten();
        // The calm search cannot start if there are too many combinations of votes.
        let tables = if needs_calm && calm.is_none() { Err(QueryLimit::States) } else { tables };

        let brief = Limits { states: PROBE_STATES.min(query.limits().states), ..query.limits() };
        let probes = if query.budget.unbounded {
            let budgets = few_faults(&query.budget).into_iter().rev();
            budgets.filter_map(|budget| start(budget, brief, false)).collect()
        } else {
            Vec::new()
        };
        let search = |it| Box::new(MonotonicSearch::new(query, target, claim, it, confirms));
        Self {
            probes,
            turns: 0,
            calm_progress: NO_PROGRESS,
            progress: NO_PROGRESS,
            answer: QueryResult::Unfinished,
            reached: tables.as_ref().map_or_default(|it| it.reached()),
            search: tables.map(search),
            calm,
            is_capped,
        }
    }

    /// Returns the role of a process whose decision no state may have declared, in any run so far.
    pub(super) fn blind_spots(&self) -> BlindSpots {
        self.search.as_ref().map_or_default(|search| search.blind_spots())
    }

    /// Gives the next probe a turn, and returns its progress. Its counterexample replaces any result
    /// of the proof.
    fn probe(&mut self, states: u32) -> Progress {
        let Some(probe) = self.probes.last_mut() else { return NO_PROGRESS };
        let progress = probe.advance(states);

        match probe.answer() {
            answer @ QueryResult::Found(_) => {
                (self.answer, self.progress) = (answer, progress);
                self.probes.clear();
            }
            QueryResult::Unfinished if progress.states <= PROBE_STATES.into() => {}
            _ => drop(self.probes.pop()),
        }
        progress
    }

    /// Gives the proof a turn, and returns its progress.
    fn prove(&mut self, states: u32) -> Progress {
        if let Some(calm) = &mut self.calm {
            self.calm_progress = calm.advance(states);
            match calm.answer() {
                QueryResult::None => self.calm = None,
                answer => self.answer = answer,
            }
            return self.calm_progress;
        }

        let search = match &mut self.search {
            Ok(search) => search,
            Err(limit) => {
                self.answer = QueryResult::Limit(*limit);
                return NO_PROGRESS;
            }
        };

        self.answer = match search.advance(states) {
            QueryResult::None | QueryResult::Limit(_) if self.is_capped => {
                QueryResult::Limit(QueryLimit::Tables)
            }
            answer => answer,
        };

        // This search is not breadth-first, so it has no depth to report.
        Progress { depth: 0, ..together(&self.calm_progress, search.progress()) }
    }
}

/// Returns small budgets with the kinds of fault that `budget` allows, the smallest first.
fn few_faults(budget: &Budget) -> [Budget; 3] {
    let none = Budget { all_votes: budget.all_votes, ..Budget::NONE };
    let mut each = Budget { crashes: 1, recoveries: 1, ..none };
    for info in BUDGET_KINDS.iter().filter(|info| budget.count(info.kind) > 0) {
        each.count_mut(info.kind).into_iter().for_each(|count| *count = 1);
    }
    [none, Budget { duplicates: 1, ..none }, each]
}

impl Exploration for Proof {
    fn advance(&mut self, states: u32) -> Progress {
        self.turns += 1;
        let is_open = self.answer == QueryResult::Unfinished;
        let is_probes_turn = self.turns <= HEAD_START || self.turns.is_multiple_of(TURNS_PER_PROBE);

        if !self.probes.is_empty() && (is_probes_turn || !is_open) {
            let progress = self.probe(states);
            // The probes report their progress while the proof is not running.
            if !self.probes.is_empty() && (self.turns <= HEAD_START || !is_open) {
                return progress;
            }
        } else if is_open {
            self.progress = self.prove(states);
        }

        if self.answer == QueryResult::None {
            self.probes.clear();
        }
        self.progress
    }

    fn answer(&mut self) -> QueryResult {
        if self.probes.is_empty() { self.answer.clone() } else { QueryResult::Unfinished }
    }

    /// Returns every part of the program that appears in the tables, although no run may reach some
    /// of them.
    fn reached(&self) -> &Reached {
        &self.reached
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{explore::reduction::Tabulation, registry::ProtocolId, scenario::Draft};

    fn proof(draft: Draft) -> Proof {
        let budget = Budget { unbounded: true, ..Budget::NONE };
        let query = Query::new(draft.build().unwrap()).with_budget(budget);
        Proof::new(&query, &Target::Safety, Claim::Safety, Ok(Tabulation::complete(&query)), true)
    }

    #[test]
    fn a_proof_that_fails_before_its_probes_still_returns_their_counterexample() {
        let draft = Draft::new(ProtocolId::named("2pc").unwrap(), 2).with_option("mistake", 2);
        let mut probing = proof(draft.clone());
        while probing.answer() == QueryResult::Unfinished {
            assert!(!probing.probes.is_empty(), "a probe finds this mistake");
            probing.probe(256);
        }

        for failure in [QueryLimit::Replay, QueryLimit::States] {
            let mut failed = Proof { answer: QueryResult::Limit(failure), ..proof(draft.clone()) };
            assert_eq!(failed.answer(), QueryResult::Unfinished);
            assert_eq!(failed.finish().0, probing.answer());
        }
    }
}
