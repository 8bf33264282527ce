//! Runs the checks of a task in order, until one does not pass.

use coordinator_core::{
    analysis::{costs::MeasuredCosts, verdict::Verdict},
    checker::Limits,
    explore::{Exploration, Query, QueryError, QueryResult, Target, explore},
    fault::Fault,
    protocol::{Convention, Decision, ProtocolFamily},
    protocols::ProtocolId,
    scenario::{Draft, Link, Scenario},
    simulate::{recorded, simulate},
};
use serde::{Deserialize, Serialize};

use super::{JobProgress, SLICE, every_vote, sentence};
use crate::{Error, Hint, Session, Task, TaskCheck};

/// The limits of one search, which leave room for the program's engine in a tab of 512 MB.
const MAX_STATES: u32 = 3_000_000;
const MAX_BYTES: u64 = 320 << 20;

/// The results of a task's checks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskOutcome {
    /// The number of the task.
    pub number: u8,
    /// Whether every check that applies to this program has passed.
    pub passed: bool,
    /// The result of each of the task's checks, in order.
    pub checks: Vec<CheckOutcome>,
}

/// The result of one check of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckOutcome {
    /// The id of the check.
    pub name: String,
    /// The requirement.
    pub say: String,
    /// Whether the check applies to the baseline.
    pub baseline: bool,
    /// Whether the check has passed.
    pub result: CheckResult,
    /// The cause of a failure: the violated property if there is one, or else the search's goal, or `cost`.
    pub because: Option<String>,
    /// An explanation of the failure, or of the run that was found or counted.
    pub why: Option<String>,
    /// A link to that run.
    pub link: Option<String>,
    /// The hints that apply to the failure.
    pub hints: Vec<Hint>,
}

/// Whether a check of a task has passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CheckResult {
    /// The program meets the requirement at every size.
    Passed,
    /// The program does not meet the requirement.
    Failed,
    /// A search reached a limit.
    Inconclusive,
    /// The check did not run, because an earlier one did not pass or it applies to another program.
    Skipped,
}

/// The checks of a task in progress.
pub(super) struct TaskRun {
    session: Session,
    task: Task,
    is_baseline: bool,
    /// The index and size of each unfinished check. The current one is last.
    pending: Vec<(usize, u8)>,
    search: Option<(Query, Box<dyn Exploration>)>,
    checks: Vec<CheckOutcome>,
    /// The states of the finished searches, and of the current one.
    states: (u64, u64),
}

/// The result of one check at one size.
struct Finding {
    result: CheckResult,
    because: String,
    why: Option<String>,
    run: Option<Link>,
}

impl TaskRun {
    pub(super) fn new(session: &Session, task: &Task, is_baseline: bool) -> Self {
        let applicable = task.checks.iter().enumerate().filter(|it| it.1.baseline || !is_baseline);
        let sized = applicable
            .flat_map(|(index, it)| it.participants.iter().map(move |size| (index, *size)));
        let skipped = |check: &TaskCheck| CheckOutcome {
            name: check.name.clone(),
            say: check.say.clone(),
            baseline: check.baseline,
            result: CheckResult::Skipped,
            because: None,
            why: None,
            link: None,
            hints: Vec::new(),
        };
        Self {
            session: session.clone(),
            task: task.clone(),
            is_baseline,
            pending: sized.rev().collect(),
            search: None,
            checks: task.checks.iter().map(skipped).collect(),
            states: (0, 0),
        }
    }

    pub(super) fn progress(&self) -> JobProgress {
        JobProgress {
            states: self.states.0 + self.states.1,
            check: self.pending.last().map(|it| it.0),
        }
    }

    /// Works for a short time, and returns the results once they are known.
    pub(super) fn advance(&mut self) -> Result<Option<TaskOutcome>, Error> {
        let Some(&(index, size)) = self.pending.last() else {
            let has = |result| self.checks.iter().any(|it| it.result == result);
            let passed = has(CheckResult::Passed)
                && !has(CheckResult::Failed)
                && !has(CheckResult::Inconclusive);
            return Ok(Some(TaskOutcome {
                number: self.task.number,
                passed,
                checks: self.checks.clone(),
            }));
        };
        let check = self.task.checks[index].clone();
        let scenario = self.scenario(&check, size)?;
        let finding = match &check.query {
            Some(settings) => self.search(settings, check.finds, &scenario)?,
            None => Some(count(&check, scenario.clone())),
        };
        if let Some(finding) = finding {
            self.pending.pop();
            self.conclude(index, &scenario, finding);
        }
        Ok(None)
    }

    fn scenario(&self, check: &TaskCheck, size: u8) -> Result<Scenario, Error> {
        let built_in = ProtocolId::named("2pc").filter(|_| check.baseline && !self.is_baseline);
        let own = || Draft::of_program(self.session.program(), size);
        let mut draft = built_in.map_or_else(own, |protocol| Draft::new(protocol, size));
        if let Some((judge, family)) = self.task.judge()
            && draft.info().family != family
        {
            return Err(Error(format!(
                "This task needs a program that declares `judge` as `{judge}`."
            )));
        }
        if let Some(script) = &check.script {
            draft = draft.scripted(script).map_err(sentence)?;
        }
        draft.build().map_err(sentence)
    }

    /// Continues or starts the current search.
    fn search(
        &mut self,
        settings: &str,
        finds: bool,
        scenario: &Scenario,
    ) -> Result<Option<Finding>, Error> {
        let Some((query, search)) = &mut self.search else {
            let query = every_vote(settings, scenario.clone())?;
            let query = Query { limits: Limits { states: MAX_STATES, bytes: MAX_BYTES }, ..query };
            match explore(&query) {
                Ok(search) => self.search = Some((query, search)),
                Err(QueryError::NoGoal { why, .. }) => {
                    return Ok(Some(undeclared(&query, &why.what)));
                }
                Err(error) => return Err(sentence(error)),
            }
            return Ok(None);
        };
        self.states.1 = search.advance(SLICE).states;
        let goal = query.goal.to_string();
        let finding = match search.answer() {
            QueryResult::Unfinished => return Ok(None),
            QueryResult::Found(run) => Finding {
                result: if finds { CheckResult::Passed } else { CheckResult::Failed },
                because: run.property.map_or(goal, Into::into),
                run: Some(run.link()),
                why: Some(run.why),
            },
            QueryResult::None if finds => missed(query),
            QueryResult::None => {
                Finding { result: CheckResult::Passed, because: goal, why: None, run: None }
            }
            QueryResult::Limit(limit) => {
                let hint = self.session.growth_hint().map(|hint| format!(" {hint}"));
                let why =
                    format!("The search is inconclusive: {limit}.{}", hint.unwrap_or_default());
                Finding {
                    result: CheckResult::Inconclusive,
                    because: goal,
                    why: Some(why),
                    run: None,
                }
            }
        };
        (self.search, self.states) = (None, (self.states.0 + self.states.1, 0));
        Ok(Some(finding))
    }

    fn conclude(&mut self, index: usize, scenario: &Scenario, finding: Finding) {
        let Finding { result, because, why, run } = finding;
        let check = &mut self.checks[index];
        check.why = why.map(|why| format!("{}: {why}", size(scenario)));
        check.link = run.as_ref().and_then(Link::shareable);
        check.result = result;
        if result != CheckResult::Passed {
            self.pending.clear();
        }
        if result == CheckResult::Failed {
            let crashed = run.and_then(|run| first_crash(&run.scenario));
            let fits = |hint: &&Hint| {
                (hint.when == because || hint.when == check.name)
                    && (hint.crashed.is_none() || hint.crashed.as_deref() == crashed)
            };
            check.hints = self.task.hints.iter().filter(fits).cloned().collect();
            check.because = Some(because);
        }
    }
}

/// Reports a goal that names a state or process which the program does not declare.
fn undeclared(query: &Query, error: &str) -> Finding {
    // A suggestion of a similar name is meant for the author of the goal, not of the program.
    let error = error.split(". Did you mean").next().unwrap_or(error);
    let why = format!("The check needs a name that the program does not declare: {error}.");
    Finding {
        result: CheckResult::Failed,
        because: query.goal.to_string(),
        why: Some(why),
        run: None,
    }
}

/// Explains why no run reaches a required goal. A runtime error is the likeliest cause, so it is reported first.
fn missed(query: &Query) -> Finding {
    let (goal, scenario) = (query.goal.to_string(), recorded(query.scenario.clone()));
    let trace = simulate(&scenario);
    let verdict = Verdict::at(&trace, trace.len());
    let condition = match query.target() {
        Ok(Target::Expression(expression)) => expression.sentence(&trace.setup),
        Ok(Target::Decided(decision)) => format!("a process decides {}", decision.name()),
        Ok(Target::Blocked) => "a process is blocked".into(),
        Ok(Target::Properties(ids)) => format!("{} is violated", ids.join(" or ")),
        _ => format!("the goal `{goal}` is reached"),
    };
    let why = format!("There is no run in which {condition}. The run shown has no faults.");
    let runs = verdict.violated().filter(|property| property.id == "RUNS");
    let (because, why) = runs.map_or((goal, why), |runs| (runs.id.into(), runs.why.clone()));
    Finding { result: CheckResult::Failed, because, why: Some(why), run: Some(Link::new(scenario)) }
}

/// Counts the costs of a run without faults, which must commit.
fn count(check: &TaskCheck, scenario: Scenario) -> Finding {
    let scenario = recorded(scenario);
    let trace = simulate(&scenario);
    let verdict = Verdict::at(&trace, trace.len());
    let total = MeasuredCosts::of(&trace, trace.len(), Convention::RStar).total;
    let mut why = format!(
        "The run takes {} messages and {} forced writes.",
        total.messages, total.forced_writes
    );
    let limits =
        [(total.messages, check.max_messages), (total.forced_writes, check.max_forced_writes)];
    let (mut is_met, mut because) =
        (limits.iter().all(|(it, most)| most.is_none_or(|most| *it <= most)), "cost");
    if let Some(property) = verdict.violated() {
        (is_met, because, why) = (false, property.id, property.why.clone());
    } else if !verdict.decisions.contains(&Some(Decision::Commit)) {
        (is_met, because, why) =
            (false, "commit", "The run without faults does not commit.".into());
    }
    let result = if is_met { CheckResult::Passed } else { CheckResult::Failed };
    Finding { result, because: because.into(), why: Some(why), run: Some(Link::new(scenario)) }
}

/// Names the size of a run, and the protocol if it is built in.
fn size(scenario: &Scenario) -> String {
    let noun = match scenario.info().family {
        ProtocolFamily::AtomicCommit => "participant",
        ProtocolFamily::Saga => "service",
        ProtocolFamily::Transactions => "shard",
    };
    let (count, plural) = (scenario.votes.len(), if scenario.votes.len() == 1 { "" } else { "s" });
    let protocol =
        if scenario.program.is_none() { "the built-in two-phase commit and " } else { "" };
    format!("With {protocol}{count} {noun}{plural}")
}

/// Returns the role of the first process to crash.
fn first_crash(scenario: &Scenario) -> Option<&'static str> {
    let crashed = scenario.interventions.iter().find_map(|it| match it.fault {
        Fault::Crash(id) => Some(id),
        _ => None,
    });
    crashed.map(|id| scenario.setup().processes[id.index()].role.name())
}
