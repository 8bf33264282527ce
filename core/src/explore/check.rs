//! Runs the searches needed to report a separate result for each property.

use alloc::{boxed::Box, vec::Vec};

use super::{
    Budget, Exploration, Query, QueryError, QueryLimit, QueryResult, Target, Witness,
    queries::NO_PROGRESS, votes::EveryVote, witness::violations,
};
use crate::{
    analysis::verdict::{Monitor, PropertyKind, PropertySet, Verdict},
    checker::Progress,
    fault::Fault,
    protocol::{PropertyInfo, ProtocolFamily, Reached},
    simulate::simulate,
    trace::Trace,
};

/// The state limit for the extra searches: the fault-free search, and those that follow the first violation.
const EXTRA_STATES: u64 = 200_000;

/// A search that produces a result for each property. Use [`CheckReport`](crate::report::CheckReport) to display it.
///
/// Fault-free runs are searched first, because they give the simplest counterexamples. Once a violation is found, the
/// remaining properties are searched for a limited number of states. The scenario is also simulated as given. If that
/// run violates a property within the fault budget, the property is never reported to hold.
pub struct Check {
    pub(crate) query: Query,
    pub(crate) target: Target,
    /// The result for each property. Empty unless the goal is a property violation.
    pub(crate) properties: Vec<(PropertyInfo, PropertyKind, Finding)>,
    /// The properties that the scenario's own run violates.
    pub(crate) violated_by_run: Vec<&'static str>,
    is_run_in_budget: bool,
    /// The result of the main search.
    pub(crate) result: QueryResult,
    pub(crate) progress: Progress,
    /// The searches that have not finished, last first.
    searches: Vec<(Phase, EveryVote)>,
    /// The states of the finished searches in [`Phase::Others`].
    spent: u64,
    reached: Reached,
}

/// The result for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Finding {
    /// The goal is about other properties.
    NotAsked,
    /// No search has reached a result.
    Open,
    Holds,
    Violated(Box<Witness>),
    Inconclusive(QueryLimit),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    WithoutFaults,
    Query,
    Others,
}

impl Check {
    /// Starts a check.
    ///
    /// # Errors
    /// Fails in the same cases as [`explore`](super::explore).
    pub fn new(query: &Query) -> Result<Self, QueryError> {
        let mut check = Self::unsearched(query)?;
        check.searches.push((Phase::Query, EveryVote::new(query, check.target.clone())?));
        if check.target.is_about_properties() && query.budget.can_fail() && query.skip == 0 {
            let calm = Query { budget: query.budget.without_faults(), ..query.clone() };
            check
                .searches
                .push((Phase::WithoutFaults, EveryVote::new(&calm, check.target.clone())?));
        }
        Ok(check)
    }

    /// Creates a finished check from the result of another engine.
    ///
    /// # Errors
    /// If the goal has no [target](Query::target).
    pub fn searched(
        query: &Query,
        result: QueryResult,
        progress: Progress,
    ) -> Result<Self, QueryError> {
        let mut check = Self { progress, ..Self::unsearched(query)? };
        check.result = check.record(result, PropertySet::MAX);
        Ok(check)
    }

    fn unsearched(query: &Query) -> Result<Self, QueryError> {
        query.check()?;
        let target = query.target()?;
        let is_commit = query.scenario.info().family == ProtocolFamily::AtomicCommit;
        if is_commit && query.budget.rivals == 0 && target == Target::Properties(["ISO"].into()) {
            let why =
                "checking isolation (ISO) needs a competing transaction: set `rivals` to 1 or more";
            return Err(QueryError::GoalNotApplicable(why.into()));
        }
        let (mut properties, mut violated_by_run, mut is_run_in_budget) =
            (Vec::new(), Vec::new(), false);
        if target.is_about_properties() {
            let trace = simulate(&query.scenario);
            let verdict = Verdict::at(&trace, trace.len());
            violated_by_run.extend(violations(&target, &trace, &verdict).iter().map(|it| it.id));
            is_run_in_budget = fits(&trace, query.budget);
            for (info, kind) in Monitor::at(&trace, 0).properties() {
                let is_asked = target.covers(info.id)
                    && (target != Target::Safety || kind != PropertyKind::Liveness);
                properties.push((
                    info,
                    kind,
                    if is_asked { Finding::Open } else { Finding::NotAsked },
                ));
            }
        }
        Ok(Self {
            query: query.clone(),
            target,
            properties,
            violated_by_run,
            is_run_in_budget,
            result: QueryResult::Unfinished,
            progress: NO_PROGRESS,
            searches: Vec::new(),
            spent: 0,
            reached: Reached::new(),
        })
    }

    pub(crate) const fn is_finished(&self) -> bool {
        self.searches.is_empty()
    }

    /// Records the result of a search for the open properties. Returns it, unless the scenario's own run contradicts it.
    fn record(&mut self, result: QueryResult, unproved: PropertySet) -> QueryResult {
        for (bit, (info, _, finding)) in self.properties.iter_mut().enumerate() {
            *finding = match &result {
                _ if *finding != Finding::Open => continue,
                QueryResult::Found(run) if run.property == Some(info.id) => {
                    Finding::Violated(run.clone())
                }
                QueryResult::Found(_) | QueryResult::Unfinished => continue,
                QueryResult::Limit(limit) if unproved >> bit & 1 == 1 => {
                    Finding::Inconclusive(*limit)
                }
                // A search that leaves out faults proves nothing.
                _ if self.query.skip > 0 => continue,
                _ if self.is_run_in_budget && self.violated_by_run.contains(&info.id) => {
                    Finding::Inconclusive(QueryLimit::Run)
                }
                _ => Finding::Holds,
            };
        }
        let contradicted =
            self.properties.iter().any(|it| it.2 == Finding::Inconclusive(QueryLimit::Run));
        if contradicted && result == QueryResult::None {
            QueryResult::Limit(QueryLimit::Run)
        } else {
            result
        }
    }

    /// Returns the search for the properties that are still open.
    fn search_others(&self) -> Option<EveryVote> {
        let open = self.properties.iter().filter(|(_, kind, finding)| {
            *finding == Finding::Open
                && (self.target != Target::Safety || *kind == PropertyKind::Safety)
        });
        let open: Vec<_> = open.map(|(info, ..)| info.id).collect();
        if open.is_empty() || self.query.skip > 0 {
            return None;
        }
        EveryVote::new(&self.query, Target::Properties(open)).ok()
    }
}

impl Exploration for Check {
    fn advance(&mut self, states: u32) -> Progress {
        let Some((phase, mut search)) = self.searches.pop() else { return self.progress };
        let progress =
            search.advance(if phase == Phase::Query { states } else { states.min(10_000) });
        let answer = search.answer();
        let is_found = matches!(answer, QueryResult::Found(_));
        if phase != Phase::Others {
            self.progress = progress;
            self.reached.extend(search.reached());
        }
        if answer == QueryResult::Unfinished {
            if phase == Phase::Query || self.spent + progress.states <= EXTRA_STATES {
                self.searches.push((phase, search));
            }
        } else if phase != Phase::WithoutFaults || is_found {
            let result = self.record(answer, search.unproved);
            if phase == Phase::Others {
                self.spent += progress.states;
            } else {
                self.result = result;
            }
            let others = if is_found { self.search_others() } else { None };
            self.searches = Vec::from_iter(others.map(|search| (Phase::Others, search)));
        }
        self.progress
    }

    fn answer(&mut self) -> QueryResult {
        if self.is_finished() { self.result.clone() } else { QueryResult::Unfinished }
    }

    fn reached(&self) -> &Reached {
        &self.reached
    }
}

/// Returns whether a budget allows as many faults and repairs of each kind as took effect in a run.
fn fits(trace: &Trace, mut budget: Budget) -> bool {
    trace.steps.iter().filter_map(|step| step.intervention).all(|place| {
        let fault = trace.scenario.interventions[usize::from(place)].fault;
        let Some(left) = budget.count_mut(fault.kind()) else { return true };
        let count = match fault {
            // Work that always fails counts once, and no budget is larger than 255: in doubt, the run fits.
            Fault::Fail { times, .. } => u8::try_from(times.max(1)).unwrap_or(u8::MAX),
            _ => 1,
        };
        left.checked_sub(count).map(|rest| *left = rest).is_some()
    })
}
