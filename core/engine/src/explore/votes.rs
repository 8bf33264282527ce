//! Runs a search with the scenario's votes, or once for each combination of votes.

use alloc::{boxed::Box, collections::BTreeSet, vec, vec::Vec};

use coordinator_checker::Progress;
use coordinator_protocols::{num::bounded, protocol::WorkOutcome};

use super::{
    Exploration, Goal, Grain, Query, QueryError, QueryLimit, QueryResult, Target,
    progress::{NO_PROGRESS, add_reached, together},
    refinement::{self, OneSearch},
    schedules::{Recipe, Schedules, is_interchangeable},
};
use crate::{
    analysis::verdict::{BlindSpots, PropertySet},
    program::{Program, Reached},
    scenario::{Draft, Scenario},
    simulate::Random,
};

/// The maximum number of vote combinations in a search.
const MAX_COMBINATIONS: usize = 4_096;

/// Returns a scenario for each combination of votes, or `None` if there are too many.
fn combinations(scenario: &Scenario, alike: bool) -> Option<Vec<Scenario>> {
    let outcomes = scenario.info().outcomes;
    let mut combinations: Vec<Vec<usize>> = vec![vec![]];
    for _ in &scenario.votes {
        let longer = |votes: Vec<usize>| {
            let least = if alike { votes.last().copied().unwrap_or(0) } else { 0 };
            (least..outcomes.len()).map(move |vote| [&votes[..], &[vote]].concat())
        };
        combinations = combinations.into_iter().flat_map(longer).collect();
        if combinations.len() > MAX_COMBINATIONS {
            return None;
        }
    }

    Some(combinations.iter().map(|votes| voted(scenario, votes)).collect())
}

/// Returns a scenario with these votes, which are places in its protocol's list of outcomes.
fn voted(scenario: &Scenario, votes: &[usize]) -> Scenario {
    let outcomes = scenario.info().outcomes;
    let votes: Vec<WorkOutcome> = votes.iter().map(|vote| outcomes[*vote].outcome).collect();
    Draft { votes, ..scenario.draft() }.build().expect("its protocol knows these votes")
}

/// Returns a query for each combination of votes that `query` covers. If `alike` is set,
/// combinations that differ only in order are omitted.
pub(super) fn voted_queries(
    query: &Query,
    target: &Target,
    alike: bool,
) -> Result<Vec<Query>, QueryError> {
    let scenarios = if query.budget.all_votes {
        combinations(&query.scenario, alike).ok_or(QueryError::Votes(MAX_COMBINATIONS))?
    } else {
        vec![query.scenario.clone()]
    };

    // Unlike other expressions, `violated(…)` does not need the states between two effects.
    let goal = if target.is_about_properties() { &Goal::Violated } else { &query.goal };
    let voted = |scenario| Query { scenario, ..query.clone() }.with_goal(goal.clone());
    Ok(scenarios.into_iter().map(voted).collect())
}

/// Returns a query for a few combinations of votes, beginning with all YES: those in which one vote
/// differs, those in which all or all but one do, and some random ones.
pub(super) fn sampled_votes(query: &Query) -> Vec<Query> {
    let (outcomes, size) = (query.scenario.info().outcomes, query.scenario.votes.len());
    let mut combinations = vec![vec![0; size]];
    for other in 1..outcomes.len() {
        let with = |differs: &dyn Fn(usize) -> bool| {
            (0..size).map(|place| if differs(place) { other } else { 0 }).collect::<Vec<_>>()
        };
        combinations.extend((0..size).rev().map(|one| with(&|place| place == one)));
        combinations.extend([with(&|_| true), with(&|place| place + 1 < size)]);
    }
    let mut random = Random::new(bounded(size));
    let mut vote = || random.below(bounded(outcomes.len() + 1)).saturating_sub(1) as usize;
    combinations.extend((0..4).map(|_| (0..size).map(|_| vote()).collect()));

    let mut seen = BTreeSet::new();
    combinations.retain(|votes| seen.insert(votes.clone()));
    let voted =
        |votes: &Vec<usize>| Query { scenario: voted(&query.scenario, votes), ..query.clone() };
    combinations.iter().map(voted).collect()
}

/// The search of a whole query. Only one combination of votes is in memory at a time.
pub(super) struct EveryVote {
    target: Target,
    recipe: Recipe,
    /// The queries that have not been finished, last first.
    waiting: Vec<Query>,
    current: Option<Box<dyn OneSearch>>,
    /// The whole query, while its search omits permutations of the votes.
    symmetric: Option<Query>,
    /// Whether a finished search suggests that symmetry reduction is unsound for this query.
    pub(super) doubts_symmetry: bool,
    program: Option<Program>,
    /// Whether the current search has restarted a process from a log that may lack records that the
    /// process counts.
    is_approximate: bool,
    answer: QueryResult,
    /// The properties that an inconclusive search could not prove.
    pub(super) unproved: PropertySet,
    /// The role of a process whose decision no state has declared, in any run so far.
    pub(super) blind_spots: BlindSpots,
    progress: Progress,
    reached: Reached,
}

impl EveryVote {
    pub(super) fn new(query: &Query, target: Target, recipe: Recipe) -> Result<Self, QueryError> {
        query.check()?;
        let setup = query.scenario.setup();
        let interchangeable = is_interchangeable(&query.scenario, &setup);
        if query.symmetry && !interchangeable {
            return Err(QueryError::NotInterchangeable);
        }
        Schedules::check_size(&setup, &query.budget)?;

        // A crash in the middle of a broadcast distinguishes participants, and so does a goal that
        // names one.
        let alike = interchangeable
            && (query.grain == Grain::Step || !query.budget.halts())
            && !matches!(&target, Target::Expression(it) if !it.processes().is_empty());
        let mut waiting = voted_queries(query, &target, alike)?;
        waiting.reverse();

        Ok(Self {
            waiting,
            symmetric: (alike && query.budget.all_votes).then(|| query.clone()),
            doubts_symmetry: false,
            target,
            recipe,
            current: None,
            program: query.scenario.program.clone(),
            is_approximate: false,
            answer: QueryResult::None,
            unproved: 0,
            blind_spots: BlindSpots::default(),
            progress: NO_PROGRESS,
            reached: Reached::new(),
        })
    }

    fn counted_restarts(&self) -> Option<u32> {
        Some(self.program.as_ref()?.external()?.counted_restarts())
    }

    /// Returns the result of the current search, and the properties that it did not prove. An
    /// approximate search is conclusive only if the simulator has confirmed its witness.
    fn result(&self, search: &mut dyn OneSearch) -> (QueryResult, PropertySet) {
        let answer = search.answer();
        let is_open = match &answer {
            QueryResult::None | QueryResult::Limit(QueryLimit::Replay | QueryLimit::Bound) => true,
            QueryResult::Found(run) => !run.reaches(&self.target),
            QueryResult::Unfinished | QueryResult::Limit(_) => false,
        };
        if self.is_approximate && is_open {
            return (QueryResult::Limit(QueryLimit::Copies), PropertySet::MAX);
        }
        (answer, search.unproved())
    }

    /// Starts the query again, with every permutation of the votes. If there are too many, the search
    /// goes on, but can only find a run.
    fn restart_with_permutations(&mut self, query: &Query) {
        if let Ok(queries) = voted_queries(query, &self.target, false) {
            self.waiting = queries.into_iter().rev().collect();
            (self.answer, self.unproved, self.progress) = (QueryResult::None, 0, NO_PROGRESS);
        } else {
            self.answer = QueryResult::Limit(QueryLimit::Votes);
            self.unproved = PropertySet::MAX;
        }
    }

    /// Searches the unfinished combinations with another model.
    pub(super) fn continue_with(&mut self, recipe: Recipe) {
        (self.recipe, self.current) = (recipe, None);
    }
}

impl Exploration for EveryVote {
    fn advance(&mut self, states: u32) -> Progress {
        let search = self.current.take().or_else(|| {
            let query = self.waiting.last()?.clone();
            Some(refinement::start(query, self.target.clone(), self.recipe.clone()))
        });
        let Some(mut search) = search else { return self.progress };

        let before = self.counted_restarts();
        let progress = together(&self.progress, search.advance(states));
        self.is_approximate |= self.counted_restarts() != before;
        add_reached(&mut self.reached, search.reached());
        self.blind_spots.extend(search.blind_spots());

        let (answer, unproved) = self.result(&mut *search);
        match answer {
            QueryResult::Unfinished => {
                self.current = Some(search);
                return progress;
            }
            QueryResult::None => {}
            answer => {
                // The other combinations are about as large, and would hit the same limit.
                if matches!(
                    answer,
                    QueryResult::Found(_)
                        | QueryResult::Limit(QueryLimit::States | QueryLimit::Memory)
                ) {
                    self.waiting.clear();
                }
                self.unproved |= unproved;
                self.answer = answer;
            }
        }

        (self.progress, self.is_approximate) = (progress, false);

        // A found run, or a limit on states or memory, has already emptied the list.
        let is_stopped = self.waiting.pop().is_none();
        let is_split = !is_stopped && search.has_split_broadcast();
        self.doubts_symmetry |=
            is_split || search.answer() == QueryResult::Limit(QueryLimit::Replay);
        if is_split && let Some(query) = self.symmetric.take() {
            self.restart_with_permutations(&query);
        }

        progress
    }

    fn answer(&mut self) -> QueryResult {
        let is_done = self.waiting.is_empty();
        if is_done { self.answer.clone() } else { QueryResult::Unfinished }
    }

    fn reached(&self) -> &Reached {
        &self.reached
    }
}
