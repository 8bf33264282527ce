//! Incremental work on a program, whose result is released only after the determinism check.

mod crash_map;
mod handler_checks;
mod hints;
mod searches;
mod silence;
mod single_faults;
mod task_run;
mod whole_runs;

use coordinator_engine::{
    explore::SearchSettings,
    scenario::{Draft, Link, Notes, Scenario},
    simulate::recorded,
};
use coordinator_explain::job::{self, JobBuilder, JobReport};
use serde::{Deserialize, Serialize};

use crate::{Error, Language, Session, Task, rules::Marking};
pub use crash_map::{CrashMapReply, CrashMapRequest, JsonJob};
use task_run::TaskRun;
pub(crate) use task_run::asked_property;
pub use task_run::{CheckOutcome, CheckResult, TaskOutcome, TaskReport};
pub use whole_runs::WholeRuns;

/// The number of states to search in one call of [`Job::advance`].
const SLICE: u32 = 2_000;

/// The work for a [`Job`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Request {
    /// Simulates one run.
    Run {
        /// A link whose votes and faults to use, as far as they apply to this program.
        link: Option<String>,
        /// The number of participants, if there is no link.
        #[serde(default = "three")]
        participants: u8,
    },
    /// Runs the full check or a single search, with every combination of votes.
    Check {
        /// The number of participants.
        participants: u8,
        /// The search settings, in the format of Check's URL. `full` selects the full check.
        query: String,
    },
    /// Runs the checks of a task.
    Task {
        /// The number of the task.
        number: u8,
        /// Whether this program is the task's baseline, so that only the baseline checks run.
        #[serde(default)]
        baseline: bool,
    },
}

const fn three() -> u8 {
    3
}

/// The result of a [`Job`]. Its links contain recordings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Outcome {
    /// A simulated run.
    Run {
        /// The link to the run.
        link: String,
    },
    /// The result of a check.
    Check(Box<JobReport>),
    /// The results of a task's checks.
    Task(TaskOutcome),
}

/// The progress of a [`Job`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobProgress {
    /// The number of states found so far.
    pub states: u64,
    /// For a task, the index of the check that is running.
    pub check: Option<usize>,
}

/// A run, search or task in progress.
pub struct Job {
    session: Session,
    work: Work,
    /// The results of the task, once its checks have finished.
    report: Option<Box<TaskReport>>,
}

enum Work {
    Check(Box<job::Job>),
    /// The error is reported by [`Job::advance`], because [`Job::of_task`] cannot fail.
    Task(Result<Box<TaskRun>, Error>),
    /// A task has its verdict, but the marks of its lines are incomplete.
    Marks(Outcome, Box<Marking>, JobProgress),
    Done(Outcome),
}

impl Job {
    /// Starts a job.
    ///
    /// # Errors
    /// If the request does not apply to the program, or the session has failed.
    pub fn new(session: &Session, request: &Request) -> Result<Self, Error> {
        let work = match request {
            Request::Run { link, participants } => run(session, link.as_deref(), *participants),
            Request::Check { participants, query } => {
                let scenario = Draft::of_program(session.program(), *participants).build();
                let settings = SearchSettings::parse(query).map_err(sentence)?;
                JobBuilder::new(scenario.map_err(sentence)?, settings)
                    .all_votes()
                    .start()
                    .map(|job| Work::Check(Box::new(job)))
                    .map_err(sentence)
            }
            Request::Task { number, baseline } => {
                return Ok(Self::of_task(session, Task::numbered(*number)?, *baseline));
            }
        };

        session.check()?;
        Ok(Self { session: session.clone(), work: work?, report: None })
    }

    /// Starts the checks of a task. If the program is the task's `baseline`, only the baseline
    /// checks run.
    pub fn of_task(session: &Session, task: &Task, baseline: bool) -> Self {
        let work = Work::Task(TaskRun::new(session, task, baseline).map(Box::new));
        Self { session: session.clone(), work, report: None }
    }

    /// Works for a short time. Returns `None` once the job has finished.
    ///
    /// # Errors
    /// If the session fails, or a task does not apply to the program.
    pub fn advance(&mut self) -> Result<Option<JobProgress>, Error> {
        let mut marking = None;
        let step = match &mut self.work {
            Work::Check(job) => {
                let outcome = job.advance(SLICE).then(|| Outcome::Check(job.report().into()));
                Ok((JobProgress { states: job.progress().states, check: None }, outcome))
            }
            Work::Task(Ok(task)) => {
                let report = self.session.cutting_endless_runs(|| task.advance(&self.session));
                report.map(|report| {
                    self.report = report.map(Box::new);
                    marking =
                        self.report.as_mut().and_then(|report| task.mark(&self.session, report));
                    let outcome = self.report.as_ref().map(|report| report.outcome.clone());
                    (task.progress(), outcome.map(Outcome::Task))
                })
            }
            Work::Task(Err(error)) => Err(error.clone()),
            Work::Marks(outcome, marking, progress) => {
                let is_complete = marking.advance(&self.session);
                if is_complete && let Some(report) = &mut self.report {
                    report.lines = marking.lines();
                }
                Ok((*progress, is_complete.then(|| outcome.clone())))
            }
            Work::Done(_) => return Ok(None),
        };

        self.session.check()?;
        let (progress, outcome) = step?;
        if let Some(outcome) = outcome {
            self.work = match marking {
                Some(marking) => Work::Marks(outcome, marking.into(), progress),
                None => Work::Done(outcome),
            };
        }
        Ok(Some(progress))
    }

    /// Returns whether a task has not passed, and only the marks of its [lines](TaskReport::lines)
    /// remain to be found.
    ///
    /// [`Self::finish_task`] already returns the final verdict, with only the line of its broken
    /// rule marked. Call it again once the job has finished. Marking cannot fail, and adds no
    /// [questions](Self::questions), so that call needs only the reply to the greeting.
    pub const fn is_marking(&self) -> bool {
        matches!(self.work, Work::Marks(..))
    }

    /// Returns the requests to send to a fresh instance of the program, as [`Session::questions`]
    /// does.
    pub fn questions(&self) -> Vec<String> {
        self.session.questions()
    }

    /// Returns the result, given the replies to [`Self::questions`].
    ///
    /// # Errors
    /// If the job has not finished, or the replies show that the program is not deterministic.
    pub fn finish(&self, replies: &[String]) -> Result<Outcome, Error> {
        let (Work::Done(outcome) | Work::Marks(outcome, ..)) = &self.work else {
            return Err(Error("The check has not finished, so there is no verdict.".into()));
        };
        self.session.confirm(replies)?;
        Ok(outcome.clone())
    }

    /// Like [`Self::finish`], but also returns the bounds of a task and the rule that it breaks.
    ///
    /// # Errors
    /// As for [`Self::finish`], and if the job does not check a task.
    pub fn finish_task(&self, replies: &[String]) -> Result<TaskReport, Error> {
        match (self.finish(replies)?, self.report.clone()) {
            (Outcome::Task(_), Some(mut report)) => {
                if let Some(Error(logs)) = self.session.program().log_bound().map(sentence) {
                    report.bounds = format!("{} {logs}", report.bounds);
                    report.exclusions.push(logs);
                }
                let source = self.session.program().source();
                if source.is_some_and(|source| source.language == "javascript") {
                    report.respell(|text| Language::JavaScript.respell(text));
                }
                Ok(*report)
            }
            _ => Err(Error("This job does not check a task.".into())),
        }
    }
}

fn run(session: &Session, link: Option<&str>, participants: u8) -> Result<Work, Error> {
    let plain = |participants| Draft::of_program(session.program(), participants);
    let given = link.map(Link::parse).transpose().map_err(sentence)?;
    let carried = given.and_then(|link| carried(&link.scenario, plain(1)));
    let scenario = carried.map_or_else(|| plain(participants).build(), Ok).map_err(sentence)?;

    let link = Link::new(recorded(scenario)).shareable().ok_or_else(|| {
        Error(
            "This run has too many different states to be shown. Use fewer participants or faults."
                .into(),
        )
    })?;
    Ok(Work::Done(Outcome::Run { link }))
}

/// Moves a scenario to the protocol of `target`, or returns `None` if its size or environment does
/// not apply.
///
/// After the source is edited, a fault may name a process or timer that no longer exists. Only such
/// faults are dropped, and only unsupported votes are replaced.
fn carried(scenario: &Scenario, target: Draft) -> Option<Scenario> {
    let Draft { protocol, options, workload, program, script, .. } = target;
    let is_store = scenario.info().script.is_some() && !script.transactions.is_empty();
    let script = if is_store { scenario.script.clone() } else { script };
    // The options of a program, such as `refusals`, belong to the run rather than to its source.
    let options = if scenario.protocol == protocol { scenario.options } else { options };
    let mut draft = Draft { protocol, options, workload, program, script, ..scenario.draft() };

    let outcomes: Vec<_> = draft.info().outcomes.iter().map(|known| known.outcome).collect();
    for vote in draft.votes.iter_mut().filter(|vote| !outcomes.contains(vote)) {
        *vote = *outcomes.first()?;
    }

    if let Ok(whole) = draft.clone().build() {
        return Some(whole);
    }

    // The notes describe the original faults.
    draft.notes = Notes::default();
    for intervention in std::mem::take(&mut draft.interventions) {
        draft.interventions.push(intervention);
        if draft.clone().build().is_err() {
            draft.interventions.pop();
        }
    }

    draft.build().ok()
}

/// Formats an error of the core as a sentence.
pub(crate) fn sentence(error: impl std::fmt::Display) -> Error {
    let mut text = error.to_string();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    if !text.ends_with('.') {
        text.push('.');
    }
    Error(text)
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        fault::Fault,
        registry::ProtocolId,
        scenario::{Intervention, Trigger},
    };
    use coordinator_protocols::protocol::{ProcessId, WorkOutcome};

    use super::*;

    #[test]
    fn a_fault_that_no_longer_applies_does_not_drop_the_others() {
        let plain = |name| Draft::new(ProtocolId::named(name).unwrap(), 3);
        let crash = |process| Intervention {
            trigger: Trigger::Step(3),
            fault: Fault::Crash(ProcessId(process)),
        };
        let mut before = Draft { interventions: vec![crash(5), crash(1)], ..plain("paxos-commit") };
        before.votes[1] = WorkOutcome::Refused;
        let before = before.build().unwrap();
        let after = carried(&before, plain("2pc")).unwrap();
        assert_eq!(
            (&after.votes, &after.interventions[..]),
            (&before.votes, &before.interventions[1..])
        );
    }
}
