//! Runs the searches needed to report a separate result for each property.

use alloc::{boxed::Box, vec::Vec};

use coordinator_checker::Progress;
use coordinator_protocols::protocol::{PropertyId, PropertyInfo, ProtocolFamily};

use super::{
    Claim, Exploration, Method, Query, QueryError, QueryLimit, QueryResult, Target, Witness,
    progress::NO_PROGRESS,
    smaller_searches::SmallerSearches,
    strategy::Strategy,
    witness::{first_cursor, violations},
};
use crate::{
    analysis::verdict::{BlindSpots, PropertyKind, PropertySet, Verdict},
    program::Reached,
    simulate::simulate,
};

/// The limit on the work, in states, of the extra searches: the fault-free search, and those that
/// follow the first violation.
const EXTRA_STATES: u64 = 300_000;
/// The work, in states, after which the main search waits for the smallest case. It grows
/// fourfold for each of the next three cases, because a conclusive search discards them all.
const LARGE: u64 = 40_000;

/// The searches behind a `Job`, which produce a result for each property.
///
/// Fault-free runs are searched first, because they give the simplest counterexamples. Once a
/// violation is found, the remaining properties are searched for a limited number of states. The
/// scenario is also simulated as given. If that run reaches the goal and the search finds none, that
/// run is the result, whatever its faults.
///
/// A large search pauses to answer the same query for fewer participants and retries. If it
/// reaches a limit, a monotonic proof is still attempted for the safety properties.
pub struct Check {
    /// The query, without symmetry reduction if the main search has given that up.
    pub query: Query,
    /// Whether the original query had symmetry reduction.
    pub asked_for_symmetry: bool,
    /// The resolved form of the goal.
    pub target: Target,
    /// The result for each property. Empty unless the goal is a property violation.
    pub properties: Vec<PropertyRow>,
    /// The scenario's own run, once for each property that it violates, or once if it reaches another
    /// goal. It is left out if the query skips runs.
    given_runs: Vec<Witness>,
    /// Whether the result is a run that was given or replayed, rather than found by a search.
    pub is_replayed: bool,
    /// The result of the main search.
    pub result: QueryResult,
    /// The statistics of the main search.
    pub progress: Progress,
    /// The searches that have not finished, last first.
    searches: Vec<(Phase, Strategy)>,
    smaller: SmallerSearches,
    /// The claim that a monotonic search has proved, and the ids of the properties that hold
    /// because of it.
    pub proof: Option<(Claim, Vec<&'static str>)>,
    /// The blind spots of every run so far.
    pub blind_spots: BlindSpots,
    /// The work of the finished searches in [`Phase::Others`].
    spent: u64,
    pub(crate) reached: Reached,
}

/// A property and its result.
pub struct PropertyRow {
    /// The id and the name of the property.
    pub info: PropertyInfo,
    /// Whether it is a safety or a liveness property.
    pub kind: PropertyKind,
    /// The result so far.
    pub finding: Finding,
}

/// The result for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// The goal is about other properties.
    NotAsked,
    /// No search has reached a result.
    Open,
    /// No run within the bounds violates the property.
    Holds,
    /// This run violates the property.
    Violated(Box<Witness>),
    /// The search reached this limit first.
    Inconclusive(QueryLimit),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    WithoutFaults,
    Query,
    Others,
    /// The proof of the safety properties after the main search has reached a limit.
    Salvage,
}

impl Check {
    /// Starts a check without the searches that follow it in a `Job`.
    ///
    /// # Errors
    /// Fails in the same cases as [`explore`](super::explore).
    pub fn new(query: &Query) -> Result<Self, QueryError> {
        Self::planned(query, true)
    }

    /// Starts a check. Without `has_table`, only the search for the goal runs.
    pub fn planned(query: &Query, has_table: bool) -> Result<Self, QueryError> {
        let mut check = Self::unsearched(query, has_table)?;
        check.searches.push((Phase::Query, Strategy::new(query, check.target.clone())?));
        if !has_table {
            return Ok(check);
        }

        check.smaller = SmallerSearches::new(query, &check.target);
        let is_budgeted = !query.budget.unbounded && query.method != Method::Monotonic;
        if check.target.is_about_properties()
            && query.budget.can_fail()
            && query.skip == 0
            && is_budgeted
        {
            let calm = query.clone().with_budget(query.budget.without_faults());
            check
                .searches
                .push((Phase::WithoutFaults, Strategy::new(&calm, check.target.clone())?));
        }

        Ok(check)
    }

    /// Creates a finished check from the result of another engine, or of a full check.
    ///
    /// # Errors
    /// If the goal has no [target](Query::target).
    pub fn searched(
        query: &Query,
        result: QueryResult,
        progress: Progress,
    ) -> Result<Self, QueryError> {
        let mut check = Self { progress, ..Self::unsearched(query, true)? };
        check.result = check.record(result, PropertySet::MAX);
        Ok(check)
    }

    fn unsearched(query: &Query, has_table: bool) -> Result<Self, QueryError> {
        query.check()?;
        let target = query.target()?;

        let is_commit = query.scenario.info().family == ProtocolFamily::AtomicCommit;
        if is_commit
            && query.budget.rivals == 0
            && target == Target::Properties([PropertyId::Isolation.code()].into())
        {
            return Err(QueryError::NoRival);
        }

        let (mut properties, mut given_runs) = (Vec::new(), Vec::new());
        if has_table && target.is_about_properties() {
            let trace = simulate(&query.scenario);
            let verdict = Verdict::asking(&trace, trace.len(), target.asked());
            let violated = violations(&target, &trace, &verdict).into_iter();
            given_runs.extend(violated.filter(|_| query.skip == 0).map(|property| {
                Witness::of(&Target::Properties([property.id].into()), query.scenario.clone(), 0)
            }));
            for (info, kind) in target.monitor(&query.scenario, &trace.setup).properties() {
                let is_asked = target.covers(info.id)
                    && (target != Target::Safety || kind != PropertyKind::Liveness);
                let finding = if is_asked { Finding::Open } else { Finding::NotAsked };
                properties.push(PropertyRow { info, kind, finding });
            }
        } else if has_table && query.skip == 0 {
            let trace = simulate(&query.scenario);
            let cursor = first_cursor(&target, &trace);
            given_runs.extend(cursor.map(|cursor| Witness::at(&target, &trace, cursor)));
        }

        // A process that got no reply has halted, so its run says nothing about the program.
        if query.has_missing_reply() {
            given_runs.clear();
        }

        Ok(Self {
            query: query.clone(),
            asked_for_symmetry: query.symmetry,
            smaller: SmallerSearches::none(&target),
            proof: None,
            blind_spots: BlindSpots::default(),
            target,
            properties,
            given_runs,
            is_replayed: false,
            result: QueryResult::Unfinished,
            progress: NO_PROGRESS,
            searches: Vec::new(),
            spent: 0,
            reached: Reached::new(),
        })
    }

    /// Returns whether every search has ended.
    pub const fn is_finished(&self) -> bool {
        self.searches.is_empty() && (!self.is_too_large() || self.smaller.is_finished())
    }

    const fn is_too_large(&self) -> bool {
        matches!(self.result, QueryResult::Limit(limit) if limit.is_about_size())
    }

    /// Returns the smaller cases that have been answered, the smallest first.
    pub fn smaller_cases(&self) -> &[(Query, QueryResult, Progress)] {
        &self.smaller.answered
    }

    /// Records the result of a search for the open properties. Returns that result or, if the search
    /// has found nothing, the scenario's own run if that reaches the goal.
    fn record(&mut self, result: QueryResult, unproved: PropertySet) -> QueryResult {
        for (bit, PropertyRow { info, finding, .. }) in self.properties.iter_mut().enumerate() {
            let given = self.given_runs.iter().find(|run| run.property == Some(info.id.code()));
            *finding = match (&result, given) {
                _ if *finding != Finding::Open => continue,
                (QueryResult::Found(run), _) if run.property == Some(info.id.code()) => {
                    Finding::Violated(run.clone())
                }
                (QueryResult::Found(_) | QueryResult::Unfinished, _) => continue,
                (_, Some(run)) => Finding::Violated(run.clone().into()),
                (QueryResult::Limit(limit), _) if unproved >> bit & 1 == 1 => {
                    Finding::Inconclusive(*limit)
                }
                // A search that leaves out faults proves nothing.
                _ if self.query.skip > 0 => continue,
                _ => Finding::Holds,
            };
        }

        match (&result, self.given_runs.first()) {
            (QueryResult::None | QueryResult::Limit(_), Some(run))
                if self.result == QueryResult::Unfinished =>
            {
                self.is_replayed = true;
                QueryResult::Found(run.clone().into())
            }
            _ => result,
        }
    }

    /// Returns the search for the properties that are still open.
    fn search_others(&self) -> Option<Strategy> {
        let open = self.properties.iter().filter(|PropertyRow { kind, finding, .. }| {
            *finding == Finding::Open
                && (self.target != Target::Safety || *kind == PropertyKind::Safety)
        });
        let open: Vec<_> = open.map(|it| it.info.id.code()).collect();
        if open.is_empty() || self.query.skip > 0 {
            return None;
        }
        Strategy::new(&self.query, Target::Properties(open)).ok()
    }

    /// Returns the ids of the safety properties that the main search has left inconclusive.
    fn unproved_safety(&self) -> Vec<&'static str> {
        let unproved = self.properties.iter().filter(|PropertyRow { kind, finding, .. }| {
            *kind == PropertyKind::Safety && matches!(finding, Finding::Inconclusive(_))
        });
        unproved.map(|it| it.info.id.code()).collect()
    }

    /// Returns the proof to attempt after the main search was too large. A safety search has
    /// attempted it already.
    fn salvage(&self) -> Option<Strategy> {
        let (ids, is_tried) =
            (self.unproved_safety(), Claim::of(&self.query, &self.target).is_some());
        if !self.is_too_large()
            || is_tried
            || ids.is_empty()
            || self.query.method != Method::Automatic
        {
            return None;
        }

        let query = Query { method: Method::Monotonic, ..self.query.clone() };
        Strategy::new(&query, Target::Properties(ids)).ok()
    }

    /// Records the result of a finished search, and starts the next one.
    fn conclude(&mut self, phase: Phase, search: &Strategy, answer: QueryResult) {
        if phase == Phase::Salvage {
            if answer != QueryResult::None {
                return;
            }
            let ids = self.unproved_safety();
            let proved = self.properties.iter_mut().filter(|it| ids.contains(&it.info.id.code()));
            proved.for_each(|it| it.finding = Finding::Open);
        }

        if let Some(claim) = search.proved {
            let proved = self
                .properties
                .iter()
                .filter(|it| it.kind == PropertyKind::Safety && it.finding == Finding::Open);
            self.proof = Some((claim, proved.map(|it| it.info.id.code()).collect()));
        }

        let is_found = matches!(answer, QueryResult::Found(_));
        let result = self.record(answer, search.unproved);
        match phase {
            Phase::WithoutFaults | Phase::Query => self.result = result,
            Phase::Others => self.spent += search.work(),
            Phase::Salvage => {}
        }

        let next = match phase {
            _ if is_found => self.search_others().map(|search| (Phase::Others, search)),
            Phase::Query => self.salvage().map(|search| (Phase::Salvage, search)),
            _ => None,
        };
        self.searches = Vec::from_iter(next);
    }
}

impl Exploration for Check {
    fn advance(&mut self, states: u32) -> Progress {
        let Some((phase, mut search)) = self.searches.pop() else {
            // The main search may have reached its limit before the smaller cases began.
            if self.is_too_large()
                && let Some(progress) = self.smaller.advance(states, 0)
                && !self.is_finished()
            {
                return progress;
            }
            return self.progress;
        };

        // Small slices ensure that the smaller cases start, and the extra searches stop, close to
        // their thresholds.
        let states = states.min(10_000);
        if phase == Phase::Query
            && search.work() > LARGE << (2 * self.smaller.answered.len().min(3))
            && let Some(progress) = self.smaller.advance(states, search.bytes)
        {
            let bytes = progress.bytes + search.bytes;
            self.searches.push((phase, search));
            return Progress { bytes, ..progress };
        }

        let progress = search.advance(states);
        let answer = search.answer();
        if matches!(phase, Phase::WithoutFaults | Phase::Query) {
            self.progress = progress;
            self.query.settings.symmetry = search.uses_symmetry();
            self.reached.extend(search.reached());
            self.blind_spots = search.blind_spots;
        }

        let is_extra = matches!(phase, Phase::WithoutFaults | Phase::Others);
        match answer {
            QueryResult::Unfinished if is_extra && self.spent + search.work() > EXTRA_STATES => {}
            QueryResult::Unfinished => self.searches.push((phase, search)),
            QueryResult::None | QueryResult::Limit(_) if phase == Phase::WithoutFaults => {}
            answer => self.conclude(phase, &search, answer),
        }

        Progress { bytes: progress.bytes, ..self.progress }
    }

    fn answer(&mut self) -> QueryResult {
        if self.is_finished() { self.result.clone() } else { QueryResult::Unfinished }
    }

    fn reached(&self) -> &Reached {
        &self.reached
    }
}
