//! Runs long jobs in a dedicated worker.

use std::{
    cell::RefCell,
    rc::{Rc, Weak},
};

use coordinator_worker::messages::{AnyReply, AnyRequest, Reply, Request, Ticket};
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    platform::worker::WorkerHandle,
    run::model::job::{Job, News},
};

/// The worker of the current job, if any, and the ticket of its request.
type WorkerSlot = RefCell<Option<(WorkerHandle, Ticket)>>;

/// A runner for one job at a time. Each job gets a new worker, because workers never release
/// memory.
#[derive(Clone, Default)]
pub(crate) struct LongJob(Rc<WorkerSlot>);

/// Each handle has only one runner.
impl PartialEq for LongJob {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl LongJob {
    /// Starts a job, cancelling any job in progress.
    pub(crate) fn start<R: Request>(&self, request: R, answered: impl Fn(Reply<R>) + 'static) {
        self.send(&request.into(), Callback::from(move |reply: AnyReply| answered(reply.decode())));
    }

    fn send(&self, request: &AnyRequest, answered: Callback<AnyReply>) {
        let slot = Rc::downgrade(&self.0);
        let on_answer = Callback::from(move |answer: AnyReply| {
            answered.emit(answer);

            // Deferred, because this runs inside the worker's own message handler.
            let slot = slot.clone();
            Timeout::new(0, move || terminate_if_idle(&slot)).forget();
        });

        let worker = WorkerHandle::default();
        let ticket = worker.send(request, on_answer);
        *self.0.borrow_mut() = Some((worker, ticket));
    }

    /// Ends any job in progress without a reply.
    pub(crate) fn cancel(&self) {
        drop(self.0.take());
    }

    /// Asks the job to stop and reply with its partial result. Returns `false`, and discards it, if
    /// it has not started.
    pub(crate) fn stop(&self) -> bool {
        let has_started =
            self.0.borrow().as_ref().is_none_or(|(worker, ticket)| worker.stop(*ticket));
        if !has_started {
            drop(self.0.borrow_mut().take());
        }
        has_started
    }
}

/// Terminates a worker after its final reply, to release its memory.
fn terminate_if_idle(slot: &Weak<WorkerSlot>) {
    let Some(slot) = slot.upgrade() else { return };
    let is_idle = slot.borrow().as_ref().is_some_and(|(worker, _)| worker.is_idle());
    if is_idle {
        drop(slot.borrow_mut().take());
    }
}

/// A handle for starting, stopping and observing a long job.
#[derive(Clone, PartialEq)]
pub(crate) struct JobHandle<R: Request> {
    /// The state of the job.
    pub(crate) job: UseReducerHandle<Job<R>>,
    runner: LongJob,
}

/// Creates a job handle.
#[hook]
pub(crate) fn use_job<R: Request>() -> JobHandle<R> {
    let job = use_reducer(Job::default);
    let runner = (*use_memo((), |()| LongJob::default())).clone();
    JobHandle { job, runner }
}

impl<R: Request> JobHandle<R> {
    /// Starts a job, cancelling any job in progress.
    pub(crate) fn start(&self, request: &R) {
        let dispatcher = self.job.dispatcher();
        dispatcher.dispatch(News::Asked(request.clone()));
        self.runner.start(request.clone(), move |reply| dispatcher.dispatch(News::Heard(reply)));
    }

    /// Discards the result.
    pub(crate) fn forget(&self) {
        self.job.dispatch(News::Withdrawn);
    }

    /// Stops the job, which replies with its partial result.
    pub(crate) fn stop(&self) {
        if !self.runner.stop() {
            self.job.dispatch(News::Withdrawn);
        }
    }
}

/// Returns the result of a short request, once `worker` has answered it. The result of an earlier
/// request is never returned.
#[hook]
pub(crate) fn use_answer<R: Request>(
    worker: &WorkerHandle,
    request: Option<R>,
) -> Option<Result<R::Output, String>> {
    let latest = use_state(|| None::<(R, Result<R::Output, String>)>);
    let (worker, setter) = (worker.clone(), latest.setter());
    use_effect_with(request.clone(), move |request| {
        if let Some(request) = request.clone() {
            worker
                .fetch(request.clone(), move |result| setter.set(Some((request.clone(), result))));
        }
    });

    let current = latest.as_ref().filter(|(asked, _)| Some(asked) == request.as_ref());
    current.map(|(_, result)| result.clone())
}
