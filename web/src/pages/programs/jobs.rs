//! Starts and stops the runner's jobs, one at a time.

use std::{future::Future, rc::Rc};

use coordinator_engine::{explore::SearchSettings, scenario::Scenario, simulate::anchored};
use coordinator_program::Outcome;
use yew::prelude::*;

use super::{
    Store,
    grading::{TaskReport, check, judge, own_baseline},
    requests::{Checks, Program},
    state::{Action, Finished, Of, State, Work},
};
use crate::{
    hooks::use_job::{LongJob, use_long_job},
    platform::runner::{Error, Monitor},
};

/// Starts and stops requests.
#[derive(Clone)]
pub(super) struct Jobs {
    dispatch: UseReducerDispatcher<State>,
    job: LongJob,
}

impl PartialEq for Jobs {
    fn eq(&self, other: &Self) -> bool {
        self.job == other.job
    }
}

/// Returns the handle for requests, and sends edited runs to the runner.
#[hook]
pub(super) fn use_jobs(state: &Store) -> Jobs {
    let jobs = Jobs { dispatch: state.dispatcher(), job: use_long_job(()) };

    let (editing, now) = (jobs.clone(), state.clone());
    use_effect_with(state.wanted.clone(), move |wanted| {
        if let (Some(wanted), Some(played)) = (wanted, &now.played) {
            let scenario = wanted.run.scenario().clone();
            editing.start(
                &now,
                Work::Run,
                Some(played.source.clone()),
                async move |program: Program| {
                    program.run(Some(&scenario)).await.map(Finished::Edit)
                },
            );
        }
    });

    jobs
}

impl Jobs {
    /// Simulates the source with the votes and faults of `like`, or without faults.
    pub(super) fn run(&self, state: &State, like: Option<&Scenario>) {
        // A step number would mean another moment in the changed program.
        let like = like.map(anchored);
        self.start(state, Work::Run, state.source(), async move |program: Program| {
            let link = program.run(like.as_ref()).await?;
            Ok(Finished::Run(link, like.map(Rc::new)))
        });
    }

    /// Runs the full check or a single search.
    pub(super) fn check(&self, state: &State, settings: SearchSettings) {
        self.start(state, Work::Check, state.source(), async move |program: Program| {
            Ok(Finished::Check(Rc::new(check(&program, settings).await?)))
        });
    }

    /// Runs the checks of the open task.
    pub(super) fn judge(&self, state: &State, checks: Checks) {
        let Some(task) = state.task().cloned() else { return };
        let baseline = if state.uses_own_baseline { own_baseline(state) } else { None };
        let dispatch = self.dispatch.clone();

        self.start(state, Work::Check, state.source(), async move |mut program: Program| {
            let source = program.source.clone();
            program.monitor.on_early_failure(move |reply| {
                let Outcome::Task(report) = reply else { return };
                let value = Rc::new(TaskReport::early(*report, checks));
                dispatch.dispatch(Action::FailEarly(Of { source: source.clone(), value }));
            });

            judge(&program, &task, checks, baseline)
                .await
                .map(|report| Finished::Task(Rc::new(report)))
        });
    }

    pub(super) fn stop(&self) {
        self.job.cancel();
        self.dispatch.dispatch(Action::Stop);
    }

    fn start<F: Future<Output = Result<Finished, Error>> + 'static>(
        &self,
        state: &State,
        work: Work,
        source: Option<Rc<str>>,
        job: impl FnOnce(Program) -> F,
    ) {
        let Some((slot, source)) = state.slot().zip(source) else { return };
        if !state.can_run() {
            return;
        }

        self.job.cancel();
        let [progress, print, dispatch] = [(); 3].map(|()| self.dispatch.clone());
        let monitor = Monitor::new(
            Callback::from(move |now| progress.dispatch(Action::Progress(now))),
            Callback::from(move |line| print.dispatch(Action::Print(line))),
        );
        dispatch.dispatch(Action::Start(work));

        let job = job(Program {
            language: slot.language,
            owner: state.owner_of(&source),
            source: source.clone(),
            size: state.size,
            monitor: monitor.clone(),
        });
        let finish = move |result| dispatch.dispatch(Action::Finish(source, result));
        self.job.start_in_sandbox(monitor, job, finish);
    }
}
