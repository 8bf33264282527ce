//! Runs the checks of a stage against a program.

use coordinator_core::{
    checker::Limits,
    explore::{
        Exploration, Query, QueryLimit, QueryResult, Witness, explore,
        writes::{Need, WriteSearch},
    },
    fault::Fault,
    protocol::{Program, ProtocolFamily, Reached},
    scenario::{Draft, Link, Scenario},
};

use super::Failure;
use crate::blocks::Check;

/// The smallest number of participants that a stage searches with. See [`Check::sizes`].
pub const PARTICIPANTS: u8 = 2;
/// The state limit per search, which a browser reaches in a few seconds.
const MOST_STATES: u32 = 300_000;

/// An incremental search that runs a stage's checks in order until one fails.
pub struct StageSearch {
    /// The unfinished searches, each with the index of its check. The current one is last.
    pending: Vec<(usize, Search)>,
    reached: Reached,
    states: u64,
}

enum Search {
    Schedules(Box<Schedules>),
    Writes(Box<WriteSearch>),
}

/// One check at one size.
struct Schedules {
    query: Query,
    finds: bool,
    search: Box<dyn Exploration>,
}

impl StageSearch {
    /// Prepares every check at each of its sizes.
    ///
    /// # Errors
    /// If a check does not apply to this protocol.
    pub fn new(program: &Program, checks: &[Check]) -> Result<Self, String> {
        let mut pending = Vec::new();
        for (index, check) in checks.iter().enumerate() {
            let queries = queries(program, check)?;
            for query in &queries {
                let search = explore(query).map_err(|error| error.to_string())?;
                let schedules = Schedules { query: query.clone(), finds: check.finds, search };
                pending.push((index, Search::Schedules(Box::new(schedules))));
            }
            if check.lean {
                let search = WriteSearch::new(&queries).map_err(|error| error.to_string())?;
                pending.push((index, Search::Writes(Box::new(search))));
            }
        }
        pending.reverse();
        Ok(Self { pending, reached: Reached::new(), states: 0 })
    }

    /// Searches at most `states` further states. Returns the verdict once it is known.
    ///
    /// # Errors
    /// If a search is inconclusive. The message gives the reason.
    pub fn advance(&mut self, states: u32) -> Result<Option<Result<(), Failure>>, String> {
        let Some((check, search)) = self.pending.last_mut() else { return Ok(Some(Ok(()))) };
        match search {
            Search::Schedules(schedules) => {
                let progress = schedules.search.advance(states);
                match schedules.search.answer() {
                    QueryResult::Unfinished => return Ok(None),
                    QueryResult::Found(run) if !schedules.finds => {
                        return Ok(Some(Err(schedules.found(*check, &run))));
                    }
                    QueryResult::None if schedules.finds => {
                        return Ok(Some(Err(schedules.missed(*check))));
                    }
                    QueryResult::Limit(limit) => return Err(schedules.inconclusive(*check, limit)),
                    QueryResult::Found(_) | QueryResult::None => {}
                }
                self.states += progress.states;
                self.reached.extend(schedules.search.reached());
            }
            Search::Writes(search) => {
                if !search.advance(states).map_err(|why| why.to_string())? {
                    return Ok(None);
                }
                self.states += search.states();
                if let Some(failure) = needless(search, *check) {
                    return Ok(Some(Err(failure)));
                }
                require_judged(search)?;
            }
        }
        self.pending.pop();
        Ok(self.pending.is_empty().then_some(Ok(())))
    }

    /// Runs the search to completion.
    ///
    /// # Errors
    /// See [`Self::advance`].
    pub fn finish(&mut self) -> Result<Result<(), Failure>, String> {
        loop {
            if let Some(answer) = self.advance(MOST_STATES)? {
                return Ok(answer);
            }
        }
    }

    /// Returns the code covered by the checks that passed.
    pub const fn reached(&self) -> &Reached {
        &self.reached
    }

    /// Returns the number of states found by the finished searches.
    pub const fn states(&self) -> u64 {
        self.states
    }
}

impl Schedules {
    /// Returns the size in words, such as "3 participants".
    fn size(&self) -> String {
        let scenario = &self.query.scenario;
        let is_saga = scenario.info().family == ProtocolFamily::Saga;
        format!("{} {}", scenario.votes.len(), if is_saga { "services" } else { "participants" })
    }

    /// Reports a run that reaches a forbidden goal.
    fn found(&self, check: usize, run: &Witness) -> Failure {
        Failure {
            check,
            because: run.property.map_or_else(|| self.query.goal.to_string(), Into::into),
            why: format!("With {}: {}", self.size(), run.why),
            run: run.link().shareable(),
            crashed: first_crash(&run.scenario),
        }
    }

    /// Reports that no run reaches a required goal.
    fn missed(&self, check: usize) -> Failure {
        let because = self.query.goal.to_string();
        let why = format!(
            "With {}, no run reaches the goal “{because}”. The protocol must work with two participants \
             and with three. The player shows a run without faults.",
            self.size()
        );
        let run = Link::new(self.query.scenario.clone()).shareable();
        Failure { check, because, why, run, crashed: None }
    }

    fn inconclusive(&self, check: usize, limit: QueryLimit) -> String {
        let advice = if matches!(limit, QueryLimit::States | QueryLimit::Memory) {
            ". Look for a variable that grows without bound, or for messages that this stage does not need"
        } else {
            ""
        };
        format!("check {} is inconclusive with {}: {limit}{advice}", check + 1, self.size())
    }
}

/// Returns the role of the first process to crash.
fn first_crash(scenario: &Scenario) -> Option<String> {
    let crashed = scenario.interventions.iter().find_map(|it| match it.fault {
        Fault::Crash(id) => Some(id),
        _ => None,
    });
    crashed.map(|id| scenario.setup().processes[id.index()].role.name().into())
}

/// Returns the queries of a check, one for each size.
fn queries(program: &Program, check: &Check) -> Result<Vec<Query>, String> {
    let settings = check.settings().map_err(|error| error.to_string())?;
    let query = |size: &u8| {
        let scenario = Draft::of_program(program, *size).build();
        let query = settings.clone().of(scenario.map_err(|error| error.to_string())?);
        Ok(Query { limits: Limits { states: MOST_STATES, ..query.limits }, ..query })
    };
    check.sizes().iter().map(query).collect()
}

/// Fails if the search could not determine whether a forced write is needed.
fn require_judged(search: &WriteSearch) -> Result<(), String> {
    match search.writes().iter().find(|(write, need)| write.forced && *need == Need::Unknown) {
        Some((write, _)) => Err(format!(
            "line {}: the checker could not determine whether `force {}` is needed. Remove that write and run the \
             checks again to see what happens without it",
            write.span.at.line, write.record
        )),
        None => Ok(()),
    }
}

/// Reports a forced write that could be removed or made lazy, if there is one.
fn needless(search: &WriteSearch, check: usize) -> Option<Failure> {
    let (write, need) = search.writes().iter().find(|(write, need)| {
        write.forced && matches!(need, Need::Unneeded | Need::Lazy | Need::Unreached)
    })?;
    let (line, because) = (write.span.at.line, format!("force {}", write.record));
    let why = match need {
        Need::Lazy => {
            format!("Line {line}: this record does not need to be forced. Use `append`.")
        }
        Need::Unreached => format!("Line {line}: `{because}` is never executed in any run."),
        _ => format!("Line {line}: `{because}` is unnecessary; the check passes without it."),
    };
    Some(Failure { check, because, why, run: None, crashed: None })
}
