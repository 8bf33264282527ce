//! Runs the checks of a task that play the whole program: its searches, random runs, directed
//! scenarios and costs.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{Query, QueryLimit},
    registry::ProtocolId,
    scenario::{Draft, Scenario},
};
use coordinator_explain::job::{Grade, Grader, Mark, Requirement};

use super::{SLICE, sentence};
use crate::{
    Error, Session, Task, TaskCheck,
    task::{Method, Runs},
};

/// The limits of one search, which leave room for the program's engine in a tab of 512 MB.
const MAX_STATES: u32 = 3_000_000;
const MAX_BYTES: u64 = 320 << 20;

/// Those checks in progress. They stop at the first failure. After an inconclusive check, only
/// those with a few given runs follow, because a later search would reach the same limit.
pub(super) struct Searches {
    grader: Grader,
    /// The requirement of each check, which is empty unless the check plays only given runs.
    given_runs: Vec<Requirement>,
    /// The grades up to the latest inconclusive one, once there is one.
    settled: Vec<Grade>,
    /// The number of states found, including those of searches that restarted with reductions.
    states: u64,
    slices_of_current: u32,
}

impl Searches {
    /// Starts the checks. If the program is the task's baseline, only the baseline checks run.
    pub(super) fn new(session: &Session, task: &Task, is_baseline: bool) -> Result<Self, Error> {
        let mut requirements = Vec::new();
        let mut given_runs = Vec::new();
        for check in &task.checks {
            let mut requirement = Requirement::default();
            let versions = task.versions_of(check, session.program());
            for check in versions.iter().filter(|check| check.baseline || !is_baseline) {
                for &size in &check.participants {
                    let draft = match ProtocolId::named("2pc") {
                        Some(built_in) if check.baseline && !is_baseline => {
                            Draft::new(built_in, size).addressed_to(session.audience)
                        }
                        _ => session.draft(size),
                    };
                    requirement = with_case(requirement, check, scenario(task, check, draft)?)?;
                }
            }

            let is_given =
                matches!(check.method(), Ok(None | Some(Method { runs: Runs::Directed(_), .. })));
            given_runs.push(if is_given { requirement.clone() } else { Requirement::default() });
            requirements.push(requirement);
        }

        let grader = Grader::new(requirements).map_err(sentence)?;
        Ok(Self { grader, given_runs, settled: Vec::new(), states: 0, slices_of_current: 0 })
    }

    /// Returns the index of the check that is running.
    pub(super) fn current(&self) -> Option<usize> {
        self.grader.current().map(|index| self.settled.len() + index)
    }

    /// Returns the number of calls of [`Self::advance`] that the running check has taken.
    pub(super) const fn slices_of_current(&self) -> u32 {
        self.slices_of_current
    }

    /// Returns the number of states found so far.
    pub(super) const fn states(&self) -> u64 {
        self.states
    }

    /// Returns the grade of each of the task's checks.
    pub(super) fn grades(&self) -> Vec<Grade> {
        self.settled.iter().chain(self.grader.grades()).cloned().map(without_settings).collect()
    }

    /// Works for a short time, and returns whether the checks have finished.
    pub(super) fn advance(&mut self, session: &Session) -> Result<bool, Error> {
        let Some(index) = self.grader.current() else { return Ok(true) };
        let states_before = self.grader.states();
        let is_first_round = self.settled.is_empty();
        let is_finished = if is_first_round {
            self.grader.advance(SLICE)
        } else {
            session.allowing_growth(|| self.grader.advance(SLICE))
        };
        self.states += self.grader.states().saturating_sub(states_before);

        let is_same = self.grader.current() == Some(index);
        self.slices_of_current = if is_same { self.slices_of_current.saturating_add(1) } else { 0 };

        // A run that is cut off can show a failure, but not a pass.
        let grade = &self.grader.grades()[index];
        let mut endless = session.take_endless_run();
        if grade.mark == Mark::Failed {
            endless = None;
        }
        if endless.is_some() {
            // Each further run would take as long, and the check of silence finds the cause.
            self.given_runs.fill(Requirement::default());
        }

        let at_limit = session.resume_after_growth().or(endless).map(inconclusive);
        let at_limit =
            at_limit.or_else(|| (grade.mark == Mark::Inconclusive).then(|| grade.clone()));
        let Some(grade) = at_limit else { return Ok(is_finished) };

        self.settled.extend_from_slice(&self.grader.grades()[..index]);
        self.settled.push(grade);
        self.slices_of_current = 0;

        let later = &self.given_runs[self.settled.len()..];
        self.grader = Grader::new(later.to_vec()).map_err(sentence)?;
        Ok(false)
    }
}

/// Returns the grade of a check that has no result, for this reason.
pub(super) fn inconclusive(why: String) -> Grade {
    let mut grade = Grade::default();
    grade.mark = Mark::Inconclusive;
    grade.why = Some(why);
    grade
}

/// Replaces the advice to change the settings of a search, because the task chooses those.
fn without_settings(grade: Grade) -> Grade {
    let Some(limit) = grade.limit else { return grade };
    let advice = match limit {
        QueryLimit::Timing => "Look for handlers that keep answering each other",
        QueryLimit::Tables => "Look for a variable that can have many values",
        QueryLimit::Bound => {
            "Look for a process that needs more timeouts than the specification does"
        }
        _ => return grade,
    };

    grade.with_advice(advice)
}

fn scenario(task: &Task, check: &TaskCheck, mut draft: Draft) -> Result<Scenario, Error> {
    task.accepts(&draft)?;
    if let Some(script) = &check.script {
        draft = draft.with_script(script).map_err(sentence)?;
    }
    draft.build().map_err(sentence)
}

fn with_case(
    requirement: Requirement,
    check: &TaskCheck,
    scenario: Scenario,
) -> Result<Requirement, Error> {
    let Some(Method { runs, settings, is_large }) = check.method()? else {
        return Ok(requirement.costs(scenario, check.max_messages, check.max_forced_writes));
    };

    let limits = Limits { states: settings.states.unwrap_or(MAX_STATES), bytes: MAX_BYTES };
    let query = Query { is_large, ..settings.of(scenario) }.with_limits(limits);

    Ok(match runs {
        Runs::Silence | Runs::Rules(_) => requirement,
        Runs::All => requirement.search(query, check.finds),
        Runs::Random(runs) => requirement.random_runs(query, runs, check.finds),
        Runs::Directed(lines) => {
            let scenario = query.scenario.with_lines(&lines).map_err(|why| {
                sentence(format!("the check `{}` cannot run this program: {why}", check.name))
            })?;
            requirement.directed(Query { scenario, ..query }, check.finds)
        }
    })
}
