//! Searches one combination of votes, refining the model until the result is conclusive.
//!
//! A built-in protocol needs one pass. Under synchronous timing, a Lab program needs at least two:
//! one that relies on its `awaits` declarations and one that ignores them.
//!
//! Retries can put any number of identical messages in flight, so the search caps the number of
//! copies. If a Lab program exceeds the cap and no witness is found, another pass lets those
//! messages arrive any number of times. That pass covers every real run, so finding nothing is
//! conclusive. If it does find something, the search is repeated with a higher cap, up to
//! [`MAX_COPIES`].
//!
//! If the goal is unreachable, and a crash could interrupt a broadcast, all of this
//! [may be repeated](Query::tries_every_order) with every order of the receivers.
//!
//! A violation is reported only after the simulator has reproduced it.

use alloc::{boxed::Box, vec::Vec};

use coordinator_checker::{Limit, Progress, Search, SearchOutcome};
use coordinator_protocols::num::bounded;

use super::{
    Exploration, Query, QueryLimit, QueryResult, Target, Witness,
    progress::{NO_PROGRESS, together},
    schedules::{Copies, MAX_COPIES, Obligations, Packed, Recipe, Schedules},
    sweep::Sweep,
};
use crate::{
    analysis::verdict::{BlindSpots, PropertySet},
    program::Reached,
    scenario::{Draft, Environment},
    simulate::steer,
};

/// The factor by which the pass with unlimited copies may outgrow the previous pass before it is
/// abandoned. Unlimited copies can make the state space infinite.
const MAX_GROWTH: u64 = 200;
/// A capped pass with more states than this is postponed once, because it is not needed if the
/// unlimited pass finds nothing.
const POSTPONE_AFTER: u32 = 20_000;
/// The maximum number of liveness counterexamples to replay in the simulator.
const MAX_REPLAYS: usize = 4;
/// Keeps the network from being blamed for a message that the search has not lost.
const REORDERED: &str = " A crash interrupts a broadcast that serves its receivers in another order, so the run \
    shows a message that was never sent as lost.";

/// The search for one combination of votes.
pub(super) trait OneSearch: Exploration {
    /// Returns the properties that the finished search did not prove.
    fn unproved(&self) -> PropertySet;
    /// Returns whether the order of a broadcast may have told participants apart.
    fn has_split_broadcast(&self) -> bool;
    /// Returns the role of a process whose decision no state has declared, in any run so far.
    fn blind_spots(&self) -> BlindSpots;
}

pub(super) fn start(query: Query, target: Target, recipe: Recipe) -> Box<dyn OneSearch> {
    let processes = query.scenario.setup().processes.len();
    if processes <= Packed::<8>::PROCESSES {
        Box::new(Refinement::<8>::new(query, target, recipe))
    } else if processes <= Packed::<16>::PROCESSES {
        Box::new(Refinement::<16>::new(query, target, recipe))
    } else {
        Box::new(Refinement::<32>::new(query, target, recipe))
    }
}

/// Whether a capped pass has been [postponed](POSTPONE_AFTER).
#[derive(Clone, Copy, PartialEq, Eq)]
enum Postponed {
    Never,
    Now,
    Before,
}

struct Refinement<const W: usize> {
    query: Query,
    target: Target,
    recipe: Recipe,
    /// The original query, deferred until its fault-free version has been searched.
    later: Option<Query>,
    search: Search<Packed<W>>,
    sweep: Sweep,
    /// The figures of the pass that trusted `awaits`, once it has ended.
    earlier: Progress,
    /// The number of states of the latest pass with capped copies.
    capped_states: u64,
    postponed: Postponed,
    /// The number of runs that are still to be skipped.
    skip: u8,
    answer: QueryResult,
    unproved: PropertySet,
}

impl<const W: usize> Refinement<W> {
    fn new(query: Query, target: Target, recipe: Recipe) -> Self {
        let (query, later) = match query.without_faults() {
            Some(first) => (first, Some(query)),
            None => (query, None),
        };
        Self {
            search: Search::new(
                Packed(Schedules::new(&query, target.clone(), &recipe)),
                query.limits(),
            ),
            skip: query.skip,
            query,
            target,
            recipe,
            later,
            sweep: Sweep::default(),
            earlier: NO_PROGRESS,
            capped_states: 0,
            postponed: Postponed::Never,
            answer: QueryResult::Unfinished,
            unproved: PropertySet::MAX,
        }
    }

    const fn copies(&self) -> &Copies {
        &self.search.model().0.copies
    }

    fn trusts_awaits(&self) -> bool {
        self.search.model().0.trusts_awaits()
    }

    /// Applies `change` to the model and starts a new pass.
    fn restart(&mut self, change: impl FnOnce(&mut Packed<W>)) -> QueryResult {
        self.search.restart(|model| {
            model.0.is_truncated = false;
            change(model);
        });
        self.sweep = Sweep::default();
        QueryResult::Unfinished
    }

    /// Starts a pass in which the messages that exceeded the cap may arrive any number of times.
    fn lift_limit(&mut self) -> QueryResult {
        self.restart(|model| model.0.copies.lift_limit())
    }

    /// Continues with a more exact model, if there is one.
    fn refine(&mut self) -> QueryResult {
        if self.trusts_awaits() {
            self.earlier = self.search.progress();
            return self.restart(|model| model.0.ignore_awaits());
        }

        if self.postponed == Postponed::Now {
            self.postponed = Postponed::Before;
            return self.restart(|model| model.0.set_cap(model.0.copies.cap));
        }

        if self.copies().cap == MAX_COPIES {
            return QueryResult::Limit(QueryLimit::Copies);
        }
        self.restart(|model| model.0.set_cap(model.0.copies.cap + 1))
    }

    fn search_slice(&mut self, states: u32) -> QueryResult {
        let progress = self.search.advance(states.min(POSTPONE_AFTER));
        let Copies { is_unlimited, grew, .. } = *self.copies();
        if !is_unlimited {
            self.capped_states = progress.states;
        }

        let outcome = match progress.outcome {
            SearchOutcome::Holds if self.search.model().0.is_truncated => {
                SearchOutcome::Stopped(Limit::States)
            }
            outcome => outcome,
        };

        // Another message has exceeded the cap, so the unlimited pass must start again to cover it.
        if grew
            && is_unlimited
            && matches!(outcome, SearchOutcome::Unfinished | SearchOutcome::Holds)
        {
            return self.lift_limit();
        }

        let may_postpone =
            self.postponed == Postponed::Never && !is_unlimited && !self.trusts_awaits();
        let is_long =
            outcome == SearchOutcome::Unfinished && progress.states > POSTPONE_AFTER.into();
        if grew && may_postpone && is_long {
            self.postponed = Postponed::Now;
            return self.lift_limit();
        }

        if progress.states > self.capped_states * MAX_GROWTH {
            return self.refine();
        }

        match outcome {
            SearchOutcome::Unfinished => QueryResult::Unfinished,
            SearchOutcome::Stopped(_) if is_unlimited => self.refine(),
            SearchOutcome::Stopped(limit) => match self.plain_violation() {
                Some(run) => QueryResult::Found(Box::new(run)),
                None => QueryResult::Limit(limit.into()),
            },
            SearchOutcome::Violated(_) => self.confirm(&[self.search.found() - 1]),
            SearchOutcome::Holds => self.finish_pass(states),
        }
    }

    /// Continues after a pass has explored every state: starts the deferred query if there is one,
    /// or else checks liveness and concludes.
    fn finish_pass(&mut self, states: u32) -> QueryResult {
        if let Some(query) = self.later.take() {
            let model = Packed(Schedules::new(&query, self.target.clone(), &self.recipe));
            self.postponed = Postponed::Never;
            (self.search, self.query) = (Search::new(model, query.limits()), query);
            return QueryResult::Unfinished;
        }

        if self.search.model().0.has_obligations() {
            let Progress { states: found, bytes, .. } = self.search.progress();
            if bytes + found * size_of::<Obligations>() as u64 > self.query.limits().bytes {
                return QueryResult::Limit(QueryLimit::Memory);
            }
            if !self.sweep.advance(&mut self.search, states) {
                return QueryResult::Unfinished;
            }
        }
        self.conclude()
    }

    /// Determines the result of a pass in which no individual state satisfied the goal.
    fn conclude(&mut self) -> QueryResult {
        let (model, stuck) = (self.search.model(), &self.sweep.stuck);
        let shown = (0..)
            .zip(stuck)
            .filter(|(number, it)| model.is_stuck_at_goal(&self.search.state(*number), **it));
        let shown: Vec<u32> = shown.map(|(number, _)| number).collect();
        if !shown.is_empty() {
            let spread = shown.iter().step_by(shown.len().div_ceil(MAX_REPLAYS));
            return self.confirm(&spread.copied().collect::<Vec<_>>());
        }

        if self.trusts_awaits() {
            return self.refine();
        }

        let all = stuck.iter().fold(Obligations::NONE, |all, it| all.union(*it));
        match (all.starves_timer(), self.copies().is_unlimited) {
            (true, true) => return self.refine(),
            (true, false) => return QueryResult::Limit(QueryLimit::Timing),
            (false, false) if self.copies().grew => return self.lift_limit(),
            (false, _) => {}
        }

        if let Some(run) = self.plain_violation() {
            return QueryResult::Found(Box::new(run));
        }
        if self.search.model().0.has_omitted_orders {
            let recipe = Recipe { has_every_order: true, ..self.recipe.clone() };
            *self = Self::new(self.query.clone(), self.target.clone(), recipe);
            return QueryResult::Unfinished;
        }

        self.unproved = if self.target.is_about_liveness() { all.unproved() } else { 0 };
        if self.unproved == 0 { QueryResult::None } else { QueryResult::Limit(QueryLimit::Bound) }
    }

    /// Returns the run of a Lab program without any intervention, if it violates a property. The
    /// simulator's timeouts are finite, so a long chain of messages can outlast one where
    /// synchronous timing assumes that it does not.
    fn plain_violation(&self) -> Option<Witness> {
        let scenario = &self.query.scenario;
        if scenario.is_built_in() || !self.target.is_about_properties() {
            return None;
        }
        let plain =
            Draft { environment: Environment::default(), ..scenario.draft() }.build().ok()?;
        Some(Witness::of(&self.target, steer(&plain, &[]).ok()?, 0))
            .filter(|it| it.property.is_some())
    }

    /// Returns the run to the first of these states that the simulator reproduces.
    fn confirm(&mut self, states: &[u32]) -> QueryResult {
        if self.copies().is_unlimited {
            return self.refine();
        }
        if self.skip > 0 && self.pass_over(states[0]) {
            return QueryResult::Unfinished;
        }

        let needs_property = self.target.is_about_properties() || self.target == Target::Undecided;
        let may_be_spurious = self.target == Target::Blocked && !self.query.scenario.is_built_in();
        for number in states {
            let witness = match self.witness(*number) {
                Ok(witness) => witness,
                Err(limit) => return QueryResult::Limit(limit),
            };
            let is_shown = witness.property.is_some() || !witness.who.is_empty();
            if is_shown || !(needs_property || may_be_spurious) {
                return QueryResult::Found(Box::new(witness));
            }
        }

        if self.trusts_awaits() || (self.copies().grew && self.copies().cap < MAX_COPIES) {
            return self.refine();
        }
        QueryResult::Limit(QueryLimit::Replay)
    }

    /// Searches again without the last fault on the way to this state. Returns `false` if there is
    /// no such fault, or no such way.
    fn pass_over(&mut self, number: u32) -> bool {
        let Some(path) = self.search.path_to(number) else { return false };
        let states =
            core::iter::once(&path.initial).chain(path.steps.iter().map(|(_, state)| state));
        let steps = path.steps.iter().map(|(it, _)| it.step).zip(states);
        let Some((fault, before)) = steps.filter(|(step, _)| step.fault().is_some()).last() else {
            return false;
        };

        self.skip -= 1;
        self.restart(|schedules| schedules.leave_out(fault, before));
        true
    }

    /// Returns the run to a state. With symmetry reduction there may be none, because a broadcast
    /// keeps its order when its receivers are renamed.
    fn witness(&mut self, number: u32) -> Result<Witness, QueryLimit> {
        let path = self.search.path_to(number).ok_or(QueryLimit::Replay)?;
        let model = self.search.model();
        let scenario =
            model.0.scenario(&model.plan(&path)).map_err(|_| QueryLimit::Interventions)?;
        let mut witness = Witness::of(&self.target, scenario, bounded(path.steps.len()));
        witness.reorders_broadcast = path.steps.iter().any(|(step, _)| step.reorders_broadcast());
        if witness.reorders_broadcast {
            witness.why.push_str(REORDERED);
        }
        Ok(witness)
    }
}

impl<const W: usize> Exploration for Refinement<W> {
    fn advance(&mut self, states: u32) -> Progress {
        if self.answer == QueryResult::Unfinished {
            self.answer = self.search_slice(states);
        }
        let progress = self.search.progress();
        together(&self.earlier, Progress { bytes: progress.bytes + self.sweep.bytes(), ..progress })
    }

    fn answer(&mut self) -> QueryResult {
        self.answer.clone()
    }

    fn reached(&self) -> &Reached {
        self.search.model().0.reached()
    }
}

impl<const W: usize> OneSearch for Refinement<W> {
    fn unproved(&self) -> PropertySet {
        self.unproved
    }

    fn has_split_broadcast(&self) -> bool {
        self.search.model().0.has_split_broadcast()
    }

    fn blind_spots(&self) -> BlindSpots {
        self.search.model().0.blind_spots()
    }
}
