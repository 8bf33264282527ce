//! Sends the program to the runner, one request at a time.

use std::{cell::RefCell, future::Future, rc::Rc};

use coordinator_core::{
    explore::SearchSettings,
    num::bounded,
    protocol::ProtocolFamily,
    report::CheckReport,
    scenario::{Link, Scenario},
};
use coordinator_learn::{
    program_task::ProgramTask,
    solution::{Language, MAX_SOURCE, Slot},
};
use coordinator_worker::messages::{Checked, Figures};
use serde::de::DeserializeOwned;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{
    Store,
    comparison::comparison,
    outcome::{CheckReply, Ruling, RunReply, TaskReply, TaskReport},
    state::{Action, CheckResult, Finished, State, Work, parse},
};
use crate::{
    pages::lab::state::{PARTICIPANTS, reset_for},
    platform::{
        runner::{self, Error, Monitor},
        solutions,
    },
};

/// Starts and stops requests.
#[derive(Clone)]
pub(super) struct Jobs {
    dispatch: UseReducerDispatcher<State>,
    monitor: Rc<RefCell<Option<Monitor>>>,
}

impl PartialEq for Jobs {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.monitor, &other.monitor)
    }
}

/// Returns the handle for requests, and sends edited runs to the runner.
#[hook]
pub(super) fn use_jobs(state: &Store) -> Jobs {
    let jobs = Jobs { dispatch: state.dispatcher(), monitor: use_mut_ref(|| None) };
    let unmounted = jobs.clone();
    use_effect_with((), move |()| move || unmounted.abort());
    let (editing, now) = (jobs.clone(), state.clone());
    use_effect_with(state.wanted.clone(), move |wanted| {
        if let (Some(wanted), Some(played)) = (wanted, &now.played) {
            let scenario = wanted.run.scenario().clone();
            editing.start(&now, Work::Run, played.source.clone(), async move |program: Program| {
                program.run(Some(&scenario)).await.map(Finished::Edit)
            });
        }
    });
    jobs
}

impl Jobs {
    /// Simulates the source with the votes and faults of `like`, or without faults.
    pub(super) fn run(&self, state: &State, like: Option<Scenario>) {
        self.start(
            state,
            Work::Run,
            state.source().unwrap_or_default(),
            async move |program: Program| {
                let link = program.run(like.as_ref()).await?;
                Ok(Finished::Run(link, like.map(Rc::new)))
            },
        );
    }

    /// Searches every schedule with the form's settings.
    pub(super) fn check(&self, state: &State) {
        let (settings, family) = (state.settings.clone(), state.family);
        self.start(
            state,
            Work::Check,
            state.source().unwrap_or_default(),
            async move |program: Program| {
                let search = async |settings: &SearchSettings| program.check(settings).await;
                Ok(Finished::Check(Rc::new(check(settings, family, search).await?)))
            },
        );
    }

    /// Runs the checks of a task.
    pub(super) fn judge(&self, state: &State, task: Rc<ProgramTask>) {
        let baseline = own_baseline(state).filter(|_| state.uses_own_baseline);
        self.start(
            state,
            Work::Check,
            state.source().unwrap_or_default(),
            async move |program: Program| {
                judge(&program, &task, baseline).await.map(|report| Finished::Task(Rc::new(report)))
            },
        );
    }

    pub(super) fn stop(&self) {
        self.abort();
        self.dispatch.dispatch(Action::Stop);
    }

    fn abort(&self) {
        if let Some(monitor) = self.monitor.take() {
            monitor.abort();
        }
    }

    fn start<F: Future<Output = Result<Finished, Error>> + 'static>(
        &self,
        state: &State,
        work: Work,
        source: Rc<str>,
        job: impl FnOnce(Program) -> F,
    ) {
        let Some(slot) = state.slot().filter(|_| state.can_run()) else { return };
        self.abort();
        let [progress, print, dispatch] = [(); 3].map(|()| self.dispatch.clone());
        let monitor = Monitor::new(
            Callback::from(move |now| progress.dispatch(Action::Progress(now))),
            Callback::from(move |line| print.dispatch(Action::Print(line))),
        );
        self.monitor.replace(Some(monitor.clone()));
        dispatch.dispatch(Action::Start(work));
        let job = job(Program {
            language: slot.language,
            source: source.clone(),
            monitor: monitor.clone(),
        });
        spawn_local(async move {
            let result = job.await;
            if !monitor.is_aborted() {
                dispatch.dispatch(Action::Finish(source, result));
            }
        });
    }
}

/// A source that the user has asked to run.
#[derive(Clone)]
pub(super) struct Program {
    language: Language,
    source: Rc<str>,
    monitor: Monitor,
}

impl Program {
    async fn execute<T: DeserializeOwned>(&self, request: &str) -> Result<T, Error> {
        if self.source.len() > MAX_SOURCE {
            return Err(Error::new("The program is larger than 64 KiB. Shorten it to run it."));
        }
        runner::execute(self.language, &self.source, request, &self.monitor).await
    }

    /// Returns the link of a run with the votes and faults of `like`, or without faults.
    pub(super) async fn run(&self, like: Option<&Scenario>) -> Result<String, Error> {
        let link =
            like.map_or_else(|| "null".into(), |it| quoted(&Link::new(it.clone()).to_string()));
        let participants: u8 = like.map_or(PARTICIPANTS, |it| bounded(it.votes.len()));
        let request = format!(r#"{{"run":{{"link":{link},"participants":{participants}}}}}"#);
        self.execute(&request).await.map(|reply: RunReply| reply.run.link)
    }

    /// Searches every schedule, and returns the report and the program's family.
    async fn check(
        &self,
        settings: &SearchSettings,
    ) -> Result<(CheckReport, ProtocolFamily), Error> {
        let query = quoted(&settings.query());
        let request = format!(r#"{{"check":{{"participants":{PARTICIPANTS},"query":{query}}}}}"#);
        let CheckReply { check } = self.execute(&request).await?;
        let family = match family_of(&check) {
            Some(family) => family,
            None => parse(&self.run(None).await?)?.scenario.info().family,
        };
        Ok((check, family))
    }

    async fn checks(&self, task: &ProgramTask, baseline: bool) -> Result<TaskReply, Error> {
        self.execute(&format!(r#"{{"task":{{"number":{},"baseline":{baseline}}}}}"#, task.number))
            .await
    }
}

/// Returns the family whose properties a report lists. It lists none if the goal is not about properties.
fn family_of(report: &CheckReport) -> Option<ProtocolFamily> {
    let properties = |family: &ProtocolFamily| family.info().properties;
    let is_listed = |id: &str| report.properties.iter().any(|listed| listed.id == id);
    ProtocolFamily::ALL
        .into_iter()
        .filter(|family| properties(family).iter().all(|property| is_listed(property.id)))
        .max_by_key(|family| properties(family).len())
}

/// Checks a program, and checks it again with reset settings if they were made for another family. Otherwise a saga
/// could pass without any failed step.
async fn check(
    mut settings: SearchSettings,
    made_for: ProtocolFamily,
    search: impl AsyncFn(&SearchSettings) -> Result<(CheckReport, ProtocolFamily), Error>,
) -> Result<CheckResult, Error> {
    let (mut report, family) = search(&settings).await?;
    let asked = settings.clone();
    if family != made_for {
        reset_for(family, &mut settings);
    }
    if settings != asked {
        report = search(&settings).await?.0;
    }
    let (cases, figures) = (report.smaller_cases.clone(), Figures::of_states(report.search.states));
    Ok(CheckResult { settings, family, checked: Checked::new(report, figures, vec![]), cases })
}

fn quoted(text: &str) -> String {
    serde_json::to_string(text).expect("a string serialises")
}

/// Returns the user's saved solution of another task.
pub(super) fn saved_solution(task: u8, language: Language) -> Option<Rc<str>> {
    let solution = solutions::load(Slot { task: Some(task), language }).ok()??;
    (!solution.source.trim().is_empty()).then(|| solution.source.into())
}

/// Returns the saved solution on which the task's baseline checks can run. Python is used only where it has loaded.
pub(super) fn own_baseline(state: &State) -> Option<(Language, Rc<str>)> {
    let task = state.task()?.baseline?;
    let mut languages = [state.language()?, Language::JavaScript].into_iter();
    languages.find_map(|language| Some((language, saved_solution(task, language)?)))
}

/// Checks a solution. The runner uses the built-in 2PC for the baseline checks, and `own` then repeats them.
async fn judge(
    program: &Program,
    task: &ProgramTask,
    own: Option<(Language, Rc<str>)>,
) -> Result<TaskReport, Error> {
    let checks = program.checks(task, false).await?.task.checks;
    let mut report = TaskReport { checks, baseline: None, comparison: None };
    let Some(number) = task.baseline else { return Ok(report) };
    if report.checks.iter().all(|check| !check.baseline || check.result == Ruling::Skipped) {
        return Ok(report);
    }
    let own = own.map(|(language, source)| Program { language, source, ..program.clone() });
    report.baseline = Some("The baseline checks ran on the built-in two-phase commit.".into());
    if let Some(own) = &own {
        let name = format!("your {} solution of task {number}", own.language.name());
        // The error's line belongs to the other program.
        let repeated = own.checks(task, true).await.map_err(|error| {
            Error::new(format!("The baseline checks could not run on {name}. {}", error.message))
        })?;
        for check in repeated.task.checks.into_iter().filter(|check| check.baseline) {
            if let Some(built_in) = report.checks.iter_mut().find(|it| it.name == check.name) {
                *built_in = check;
            }
        }
        report.baseline = Some(format!("The baseline checks ran on {name}."));
    }
    report.comparison = comparison(&report, program, own.as_ref()).await;
    Ok(report)
}

#[cfg(test)]
mod tests {
    use std::{
        pin::pin,
        task::{Context, Poll, Waker},
    };

    use coordinator_core::{
        explore::{Check, Exploration as _},
        protocols::ProtocolId,
        scenario::Draft,
    };

    use super::*;
    use crate::pages::lab::state::first_settings;

    fn report(protocol: ProtocolId, settings: &SearchSettings) -> CheckReport {
        let scenario = Draft::new(protocol, 2).build().unwrap();
        let mut check = Check::new(&settings.clone().of(scenario)).unwrap();
        check.advance(1);
        CheckReport::stopped(&check)
    }

    #[test]
    fn a_program_is_checked_with_the_settings_of_its_family() {
        let commit = ProtocolFamily::AtomicCommit;
        for (family, expected) in [
            (commit, &[0][..]),
            (ProtocolFamily::Transactions, &[0]),
            (ProtocolFamily::Saga, &[0, 1]),
        ] {
            let protocol = ProtocolId::all().find(|it| it.info().family == family).unwrap();
            let failures = RefCell::new(vec![]);
            let search = async |settings: &SearchSettings| {
                failures.borrow_mut().push(settings.budget.work_failures);
                let report = report(protocol, settings);
                Ok((report.clone(), family_of(&report).unwrap()))
            };
            let checking = pin!(check(first_settings(commit), commit, search));
            let Poll::Ready(Ok(result)) = checking.poll(&mut Context::from_waker(Waker::noop()))
            else {
                panic!("the check has no result");
            };
            assert_eq!((result.family, result.settings), (family, first_settings(family)));
            assert_eq!(*failures.borrow(), expected);
        }
    }
}
