//! Samples the schedules of a query that is too large to search, by seeded random walks through its
//! model.
//!
//! The grader's walks mostly continue an earlier one from a point where it found something new. The
//! walks of the full check are a [sample](RandomRuns::sample). A walk that reaches the goal is
//! shortened, and reported only if the simulator reproduces it.

mod archive;
mod crashes;
mod strikes;
mod walker;

use alloc::{boxed::Box, vec, vec::Vec};

use coordinator_checker::Model;
use coordinator_protocols::num::bounded;

use super::{
    Budget, Query, QueryError, QueryLimit, QueryResult, ScheduleStep, Target, Witness,
    progress::add_reached,
    schedules::{MAX_COPIES, Packed, Recipe, Schedules},
    votes::{EveryVote, sampled_votes, voted_queries},
};
use crate::{program::Reached, simulate::Random};
use archive::Archive;
use strikes::{Choice, Strikes};
use walker::{Ending, Walk, Walker};

/// The size at which the caches of the model and the archive are discarded, unless the query allows
/// less than twice as much.
const MAX_BYTES: u64 = 96 << 20;

/// The number of walks of a sample that share their run without faults.
const WALKS_PER_HEALTHY_RUN: u32 = 8;

/// The most walks that interrupt the actions of one run.
const MAX_CRASH_WALKS: u32 = 1_000;

/// The way in which walks choose their faults.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Style {
    /// They continue earlier walks.
    Guided,
    /// See [`RandomRuns::sample`].
    Sample,
    /// See [`RandomRuns::each_crash`].
    EachCrash,
}

/// A fixed number of random runs. A result of [`QueryResult::None`] is not a proof.
pub struct RandomRuns {
    target: Target,
    /// The queries for the remaining combinations of votes, last first, each with its remaining
    /// number of runs.
    waiting: Vec<(Query, u32)>,
    model: Option<(Packed<32>, Archive)>,
    seed: u32,
    style: Style,
    /// The run without faults from which a sample's walks begin. Only the current model knows it.
    healthy: Vec<Choice>,
    /// The code of a Lab program that the walks have run.
    pub(super) reached: Reached,
    /// The number of steps taken so far.
    pub steps: u64,
}

impl RandomRuns {
    /// Prepares the runs. Half of them have only YES votes, because most of a protocol runs only
    /// then.
    pub fn new(query: &Query, runs: u32) -> Result<Self, QueryError> {
        let target = validated(query)?;
        let queries = voted_queries(query, &target, false)?;
        Self::prepare(target, queries, runs, Style::Guided)
    }

    /// Prepares runs that stay cheap with many participants. They add their faults [one at a
    /// time](strikes), and have only a few combinations of votes, because each needs its own model.
    pub(super) fn sample(query: &Query, runs: u32) -> Result<Self, QueryError> {
        let given = query.clone().with_budget(Budget { all_votes: false, ..query.budget });
        let target = validated(&given)?;
        let mut queries = if query.budget.all_votes { sampled_votes(&given) } else { vec![given] };
        queries.truncate(runs as usize / 2 + 1);
        Self::prepare(target, queries, runs, Style::Sample)
    }

    /// Prepares [a crash at each action](crashes) of one run with the scenario's own votes.
    pub(super) fn each_crash(query: &Query) -> Result<Self, QueryError> {
        let given = query.clone().with_budget(Budget { all_votes: false, ..query.budget });
        Self::prepare(validated(&given)?, vec![given], MAX_CRASH_WALKS, Style::EachCrash)
    }

    fn prepare(
        target: Target,
        queries: Vec<Query>,
        runs: u32,
        style: Style,
    ) -> Result<Self, QueryError> {
        let others = bounded::<u32>(queries.len()) - 1;
        if runs <= others {
            return Err(QueryError::TooFewRuns(others + 1));
        }

        let divisor = if style == Style::Sample { 3 } else { 2 };
        let share = (runs / divisor).checked_div(others).unwrap_or(0).max(1);
        let counts = [runs - share * others].into_iter().chain(core::iter::repeat(share));
        let mut waiting: Vec<_> = queries.into_iter().zip(counts).collect();
        waiting.reverse();
        let (healthy, reached) = (Vec::new(), Reached::new());
        Ok(Self { target, waiting, model: None, seed: 0, style, healthy, reached, steps: 0 })
    }

    /// Returns the memory in use, in bytes.
    pub(super) fn bytes(&self) -> u64 {
        self.model.as_ref().map_or(0, |(model, archive)| model.bytes() + archive.bytes())
    }

    /// Takes about this number of steps.
    pub fn advance(&mut self, steps: u32) -> QueryResult {
        let until = self.steps + u64::from(steps);
        while self.steps < until {
            let Some((query, runs)) = self.waiting.pop() else { return QueryResult::None };
            if self.model.is_none() || runs.is_multiple_of(WALKS_PER_HEALTHY_RUN) {
                self.healthy.clear();
            }
            let (mut model, mut archive) =
                self.model.take().unwrap_or_else(|| (self.new_model(&query), Archive::new()));
            let result = self.play(&query, &mut model, &mut archive);
            add_reached(&mut self.reached, model.0.reached());

            if query.has_missing_reply() {
                return QueryResult::Limit(QueryLimit::NoReply);
            }
            match result {
                Some(QueryResult::None) => {}
                Some(result) => return result,
                None => continue,
            }

            if runs > 1 {
                self.model = Some((model, archive));
                if self.bytes() >= MAX_BYTES.min(query.limits().bytes / 2) {
                    self.model = None;
                }
                self.waiting.push((query, runs - 1));
            }
        }
        QueryResult::Unfinished
    }

    fn new_model(&self, query: &Query) -> Packed<32> {
        let mut model = Schedules::new(query, self.target.clone(), &Recipe::exact(&query.scenario));
        model.set_cap(MAX_COPIES);
        Packed(model)
    }

    /// Plays the run with the next seed, unless the query has no more runs.
    fn play(
        &mut self,
        query: &Query,
        model: &mut Packed<32>,
        archive: &mut Archive,
    ) -> Option<QueryResult> {
        self.seed += 1;
        let (mut walker, mut random) = (Walker::new(model), Random::new(self.seed));
        let (ending, steps) = match self.style {
            Style::Guided => {
                let start = archive.pick(&mut random);
                walker.walk.steps = archive.steps_to(start);
                let known = walker.walk.steps.len();
                walker.wander(&mut random);
                archive.add(walker.model, start, &walker.walk.steps[known..]);

                let steps = walker.steps();
                (walker.finish(), steps)
            }
            Style::Sample => Strikes::draw(&mut walker, query, random).play(&mut self.healthy),
            Style::EachCrash => crashes::play(&mut walker, self.seed as usize - 1)?,
        };
        let is_guided = self.style == Style::Guided;
        self.steps += 1 + if is_guided { walker.walk.steps.len() as u64 } else { walker.taken };
        let whole = walker.walk;
        Some(self.judge(model, &whole, ending, steps))
    }

    /// Returns the result of a walk, whose `steps` are those that it has chosen.
    fn judge(
        &self,
        model: &mut Packed<32>,
        whole: &Walk,
        ending: Ending,
        steps: Vec<ScheduleStep>,
    ) -> QueryResult {
        if ending == Ending::Fine {
            return QueryResult::None;
        }

        // Shortening is slow, so a livelock is confirmed first.
        if ending == Ending::Stuck && self.witness(model, whole).is_none() {
            return QueryResult::None;
        }

        let short = shortened(model, steps, ending);
        match self.witness(model, &short).or_else(|| self.witness(model, whole)) {
            Some(witness) => QueryResult::Found(Box::new(witness)),
            None => QueryResult::Limit(QueryLimit::Replay),
        }
    }

    fn witness(&self, model: &Packed<32>, walk: &Walk) -> Option<Witness> {
        let scenario = model.0.scenario(&model.plan(walk)).ok()?;
        Some(Witness::of(&self.target, scenario, bounded(walk.steps.len())))
            .filter(|it| it.reaches(&self.target))
    }
}

/// Returns the target of a query, if random runs support the query.
fn validated(query: &Query) -> Result<Target, QueryError> {
    let target = query.target()?;
    if query.budget.unbounded || query.symmetry || query.skip > 0 {
        let why = "random runs need a fault budget, and support neither symmetry nor skipping";
        return Err(QueryError::Conflict(why));
    }

    // Creating the search validates the query.
    EveryVote::new(query, target.clone(), Recipe::exact(&query.scenario))?;
    Ok(target)
}

/// Removes steps for as long as the walk still has this ending.
fn shortened(model: &mut Packed<32>, mut steps: Vec<ScheduleStep>, ending: Ending) -> Walk {
    let mut follow = |steps: &[ScheduleStep]| {
        let mut walker = Walker::new(model);
        for step in steps {
            walker.try_step(*step);
        }
        (walker.finish(), walker.walk)
    };

    // Try to remove each block of `size` steps, starting from the end, then halve the size.
    let mut size = steps.len();
    while size > 0 {
        let mut end = steps.len();
        while end > 0 {
            let start = end.saturating_sub(size);
            let fewer = [&steps[..start], &steps[end..]].concat();
            if follow(&fewer).0 == ending {
                steps = fewer;
            }
            end = start;
        }
        size /= 2;
    }

    follow(&steps).1
}
