//! What takes long: a worker of its own does it.

use std::{
    cell::RefCell,
    rc::{Rc, Weak},
};

use coordinator_worker::messages::{Request, Ticket};
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    platform::worker::{Answer, WorkerHandle},
    run::model::job::{Job, News},
};

type Line = RefCell<Option<(WorkerHandle, Ticket)>>;

/// A worker that does one thing at a time. A worker never gives memory back, so each thing has its own.
#[derive(Clone, Default)]
pub struct LongJob(Rc<Line>);

/// There is one for each handle.
impl PartialEq for LongJob {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl LongJob {
    /// Asks for something; what goes on ends.
    pub fn start(&self, request: &Request, answered: Callback<Answer>) {
        let home = Rc::downgrade(&self.0);
        let heard = Callback::from(move |answer: Answer| {
            answered.emit(answer);
            // Later, since it is the worker's own message that is being heard.
            let home = home.clone();
            Timeout::new(0, move || hang_up(&home)).forget();
        });
        let helper = WorkerHandle::default();
        let ticket = helper.ask(request, heard);
        *self.0.borrow_mut() = Some((helper, ticket));
    }

    /// Stops it; it answers with what it knows. Tells whether the worker hears it: one that has not begun is gone.
    pub fn stop(&self) -> bool {
        let heard = self.0.borrow().as_ref().is_none_or(|(helper, ticket)| helper.stop(*ticket));
        if !heard {
            drop(self.0.borrow_mut().take());
        }
        heard
    }
}

/// Ends a worker that has said its last: it would keep its memory.
fn hang_up(line: &Weak<Line>) {
    let Some(line) = line.upgrade() else { return };
    let is_through = line.borrow().as_ref().is_some_and(|(helper, _)| helper.is_idle());
    if is_through {
        drop(line.borrow_mut().take());
    }
}

/// Something that takes long, and the ways to begin and to end it.
#[derive(Clone, PartialEq)]
pub struct JobHandle {
    /// How far it is.
    pub job: UseReducerHandle<Job>,
    line: LongJob,
}

/// A job for the page.
#[hook]
pub fn use_job() -> JobHandle {
    let job = use_reducer(Job::default);
    let line = (*use_memo((), |()| LongJob::default())).clone();
    JobHandle { job, line }
}

impl JobHandle {
    /// Begins it; one that goes on ends.
    pub fn start(&self, request: &Request) {
        let dispatcher = self.job.dispatcher();
        dispatcher.dispatch(News::Asked(request.clone()));
        let heard = Callback::from(move |answer| dispatcher.dispatch(News::Heard(answer)));
        self.line.start(request, heard);
    }

    /// Forgets what came of it.
    pub fn forget(&self) {
        self.job.dispatch(News::Withdrawn);
    }

    /// Stops it; it answers with what it knows.
    pub fn stop(&self) {
        if !self.line.stop() {
            self.job.dispatch(News::Withdrawn);
        }
    }
}
