//! Starts, stops and abandons the jobs of workers and of the sandbox.

mod spread;

use std::{
    cell::RefCell,
    rc::{Rc, Weak},
};

use coordinator_engine::explore::Scope;
use coordinator_worker::messages::{
    AnyReply, AnyRequest, Reply, Request, Ticket, request::SearchRequest,
};
use gloo_timers::callback::Timeout;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    platform::{
        runner::Monitor,
        worker::{WorkerHandle, pool},
    },
    run::model::job::{Job, News},
};
use spread::Spread;

/// The idle time after typing before a source is checked.
pub(crate) const REST_MS: u32 = 250;

/// A job in progress. Dropping it ends the job without a reply.
enum Running {
    /// The worker, and the ticket of its request.
    Worker(WorkerHandle, Ticket),
    /// A full check, while its searches run on a pool.
    Spread(Rc<Spread>),
    /// That check, once a single worker completes it. It has results before the worker is ready.
    Resumed(WorkerHandle, Ticket),
    Sandbox(Monitor),
}

impl Drop for Running {
    fn drop(&mut self) {
        if let Self::Sandbox(monitor) = self {
            monitor.abort();
        }
    }
}

type Slot = RefCell<Option<Running>>;

/// A runner for one job at a time. Each job gets new workers, because workers never release
/// memory.
#[derive(Clone, Default)]
pub(crate) struct LongJob(Rc<Slot>);

/// Each handle has only one runner.
impl PartialEq for LongJob {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl LongJob {
    /// Starts a job, cancelling any job in progress.
    pub(crate) fn start<R: Request>(&self, request: R, answered: impl Fn(Reply<R>) + 'static) {
        self.route(request.into(), Callback::from(move |reply: AnyReply| answered(reply.decode())));
    }

    /// Sends a full check to a pool if there are several cores, and any other request to one worker.
    fn route(&self, request: AnyRequest, answered: Callback<AnyReply>) {
        match request {
            AnyRequest::Search(SearchRequest::Check(check))
                if check.settings.scope == Scope::Full && pool::cores() > 1 =>
            {
                let spread = Spread::start(check, Rc::downgrade(&self.0), answered);
                drop(self.0.replace(Some(Running::Spread(spread))));
            }
            request => self.send(&request, answered),
        }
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
        let running = match request {
            AnyRequest::Search(SearchRequest::Resume(_)) => Running::Resumed(worker, ticket),
            _ => Running::Worker(worker, ticket),
        };
        drop(self.0.replace(Some(running)));
    }

    /// Starts a job in the sandbox, which `monitor` watches, and cancels any job in progress.
    pub(crate) fn start_in_sandbox<T>(
        &self,
        monitor: Monitor,
        job: impl Future<Output = T> + 'static,
        finished: impl FnOnce(T) + 'static,
    ) {
        drop(self.0.replace(Some(Running::Sandbox(monitor.clone()))));
        spawn_local(async move {
            let result = job.await;
            if !monitor.is_aborted() {
                finished(result);
            }
        });
    }

    /// Ends any job in progress without a reply.
    pub(crate) fn cancel(&self) {
        drop(self.0.take());
    }

    /// Asks a search to stop and reply with its partial result. Returns `false`, and discards it, if
    /// it has not started.
    pub(crate) fn stop(&self) -> bool {
        let has_started = match &*self.0.borrow() {
            Some(Running::Worker(worker, ticket)) => worker.stop(*ticket),
            Some(Running::Spread(spread)) => spread.stop(),
            Some(Running::Resumed(worker, ticket)) => {
                worker.stop_when_ready(*ticket);
                true
            }
            Some(Running::Sandbox(_)) | None => true,
        };
        if !has_started {
            self.cancel();
        }
        has_started
    }
}

/// Terminates a worker after its final reply, to release its memory.
fn terminate_if_idle(slot: &Weak<Slot>) {
    let Some(slot) = slot.upgrade() else { return };
    let is_idle = matches!(&*slot.borrow(), Some(Running::Worker(worker, _) | Running::Resumed(worker, _)) if worker.is_idle());
    if is_idle {
        drop(slot.borrow_mut().take());
    }
}

/// Returns a runner whose job is cancelled when `key` changes or the component is removed.
#[hook]
pub(crate) fn use_long_job<K: Clone + PartialEq + 'static>(key: K) -> LongJob {
    let job = (*use_memo(key, |_| LongJob::default())).clone();
    use_effect_with(job.clone(), |job| {
        let job = job.clone();
        move || job.cancel()
    });
    job
}

/// Calls `start` once `key` has stayed the same for `rest_ms`. The next key cancels that call, or
/// the job that it has started.
#[hook]
pub(crate) fn use_latest_job<K, F>(key: K, rest_ms: u32, start: F) -> LongJob
where
    K: Clone + PartialEq + 'static,
    F: FnOnce(&LongJob) + 'static,
{
    let job = use_long_job(key);
    use_effect_with(job.clone(), move |job| {
        let job = job.clone();
        let timer = Timeout::new(rest_ms, move || start(&job));
        move || drop(timer)
    });
    job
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
    let runner = use_long_job(());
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
