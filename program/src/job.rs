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
use coordinator_explain::{
    job::{self, JobBuilder, JobReport},
    story::CrashMap,
};
use serde::{Deserialize, Serialize};

use crate::{Error, Language, Session, Task, rules::Marking};
use task_run::TaskRun;
pub(crate) use task_run::asked_property;
pub use task_run::{CheckOutcome, CheckResult, TaskOutcome, TaskReport};
pub use whole_runs::WholeRuns;

/// The number of states to search in one call of [`Job::advance`].
const SLICE: u32 = 2_000;

/// The work for a [`Job`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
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
        /// Whether the task's [thorough](Task::thorough) checks run too.
        #[serde(default)]
        thorough: bool,
    },
    /// Crashes a process at every moment of a run, as [`CrashMap::of`] does.
    CrashMap {
        /// A link to a recorded run of this program.
        link: String,
        /// The short name of the process.
        process: String,
        /// Whether the process restarts.
        #[serde(default)]
        restart: bool,
    },
}

const fn three() -> u8 {
    3
}

/// The result of a [`Job`]. Its links contain recordings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// A simulated run.
    Run {
        /// The link to the run.
        link: String,
    },
    /// The result of a check.
    Check(Box<JobReport>),
    /// The results of a task's checks.
    Task(Box<TaskReport>),
    /// A crash map. Its sentences use the names of the shop.
    CrashMap(CrashMap),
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
}

enum Work {
    Check(Box<job::Job>),
    /// The error is reported by [`Job::advance`], because [`Job::of_task`] cannot fail.
    Task(Result<Box<TaskRun>, Error>),
    /// A task has its verdict, but the marks of its lines are incomplete.
    Marks(Box<TaskReport>, Box<Marking>, JobProgress),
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
                let scenario = session.draft(*participants).build();
                let settings = SearchSettings::parse(query).map_err(sentence)?;
                JobBuilder::new(scenario.map_err(sentence)?, settings)
                    .all_votes()
                    .start()
                    .map(|job| Work::Check(Box::new(job)))
                    .map_err(sentence)
            }
            Request::Task { number, baseline, thorough } => {
                let task = Task::numbered(*number)?;
                let harder = thorough.then(|| task.thorough()).transpose()?;
                return Ok(Self::of_task(session, harder.as_ref().unwrap_or(task), *baseline));
            }
            Request::CrashMap { link, process, restart } => {
                let map = crash_map::of_recorded(session, link, process, *restart);
                map.map(|map| Work::Done(Outcome::CrashMap(map)))
            }
        };

        session.check()?;
        Ok(Self { session: session.clone(), work: work? })
    }

    /// Starts the checks of a task. If the program is the task's `baseline`, only the baseline
    /// checks run.
    pub fn of_task(session: &Session, task: &Task, baseline: bool) -> Self {
        let work = Work::Task(TaskRun::new(session, task, baseline).map(Box::new));
        Self { session: session.clone(), work }
    }

    /// Works for a short time. Returns `None` once the job has finished.
    ///
    /// # Errors
    /// If the session fails, or a task does not apply to the program.
    pub fn advance(&mut self) -> Result<Option<JobProgress>, Error> {
        let step = match &mut self.work {
            Work::Check(job) => {
                let outcome = job.advance(SLICE).then(|| Outcome::Check(job.report().into()));
                let progress = JobProgress { states: job.progress().states, check: None };
                Ok((progress, outcome.map(Work::Done)))
            }
            Work::Task(Ok(task)) => {
                let report = self.session.cutting_endless_runs(|| task.advance(&self.session));
                report.map(|report| {
                    let next =
                        report.map(|mut report| match task.mark(&self.session, &mut report) {
                            Some(marking) => {
                                Work::Marks(report.into(), marking.into(), task.progress())
                            }
                            None => Work::Done(Outcome::Task(report.into())),
                        });
                    (task.progress(), next)
                })
            }
            Work::Task(Err(error)) => Err(error.clone()),
            Work::Marks(report, marking, progress) => {
                let next = marking.advance(&self.session).then(|| {
                    report.lines = marking.lines();
                    Work::Done(Outcome::Task(report.clone()))
                });
                Ok((*progress, next))
            }
            Work::Done(_) => return Ok(None),
        };

        self.session.check()?;
        let (progress, next) = step?;
        if let Some(next) = next {
            self.work = next;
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
        let mut outcome = match &self.work {
            Work::Done(outcome) => outcome.clone(),
            Work::Marks(report, ..) => Outcome::Task(report.clone()),
            Work::Check(_) | Work::Task(_) => {
                return Err(Error("The check has not finished, so there is no verdict.".into()));
            }
        };
        self.session.confirm(replies)?;
        if let Outcome::Task(report) = &mut outcome {
            self.fit_to_program(report);
        }
        Ok(outcome)
    }

    /// Like [`Self::finish`], for a job that checks a task.
    ///
    /// # Errors
    /// As for [`Self::finish`], and if the job does not check a task.
    pub fn finish_task(&self, replies: &[String]) -> Result<TaskReport, Error> {
        match self.finish(replies)? {
            Outcome::Task(report) => Ok(*report),
            _ => Err(Error("This job does not check a task.".into())),
        }
    }

    /// Adds the bound on the program's logs to a report, and spells its names in the program's language.
    fn fit_to_program(&self, report: &mut TaskReport) {
        let program = self.session.program();
        if let Some(Error(logs)) = program.log_bound().map(sentence) {
            report.bounds = format!("{} {logs}", report.bounds);
            report.exclusions.push(logs);
        }
        if program.source().is_some_and(|source| source.language == "javascript") {
            report.respell(|text| Language::JavaScript.respell(text));
        }
    }
}

fn run(session: &Session, link: Option<&str>, participants: u8) -> Result<Work, Error> {
    let plain = |participants| session.draft(participants);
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
