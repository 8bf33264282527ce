//! A worker pool, sized by the number of cores.

use std::{
    cell::RefCell,
    collections::VecDeque,
    rc::{Rc, Weak},
};

use coordinator_worker::messages::{AnyReply, AnyRequest, Reply, Request};
use gloo_timers::callback::Timeout;
use yew::Callback;

use super::WorkerHandle;

/// The maximum number of workers.
const MOST_WORKERS: u8 = 4;

/// A shared handle to a pool. Workers exist only while there is work.
#[derive(Clone, Default)]
pub(crate) struct PoolHandle(Rc<RefCell<Option<Rc<Pool>>>>);

/// An event from the pool. Requests are identified by their caller-supplied numbers.
#[derive(Clone, Debug)]
pub(crate) enum PoolNews<T> {
    /// A worker started a request.
    Taken(usize),
    /// A worker replies to a request.
    Heard(usize, T),
    /// All requests have finished.
    Ended,
}

/// The workers, which are terminated on drop.
struct Pool {
    workers: Vec<WorkerHandle>,
    waiting: RefCell<VecDeque<(usize, AnyRequest)>>,
    /// The number of busy workers.
    busy: RefCell<usize>,
    heard: Callback<PoolNews<AnyReply>>,
    /// The pool's owner, used to drop the pool when it finishes.
    home: Weak<RefCell<Option<Rc<Self>>>>,
}

impl PoolHandle {
    /// Starts the requests in order, discarding any that are still pending.
    pub(crate) fn start<R: Request>(
        &self,
        requests: impl Iterator<Item = (usize, R)>,
        heard: impl Fn(PoolNews<Reply<R>>) + 'static,
    ) {
        let decoded = move |news: PoolNews<AnyReply>| {
            heard(match news {
                PoolNews::Taken(number) => PoolNews::Taken(number),
                PoolNews::Heard(number, reply) => PoolNews::Heard(number, reply.decode()),
                PoolNews::Ended => PoolNews::Ended,
            });
        };
        self.send(requests.map(|(number, it)| (number, it.into())).collect(), decoded.into());
    }

    fn send(&self, requests: VecDeque<(usize, AnyRequest)>, heard: Callback<PoolNews<AnyReply>>) {
        let count = usize::from(cores()).min(requests.len());
        let pool = Rc::new(Pool {
            workers: (0..count).map(|_| WorkerHandle::default()).collect(),
            waiting: RefCell::new(requests),
            busy: RefCell::new(count),
            heard,
            home: Rc::downgrade(&self.0),
        });

        *self.0.borrow_mut() = Some(pool.clone());
        for worker in 0..count {
            take(&pool, worker);
        }
    }

    /// Terminates the workers immediately. No further events are delivered.
    pub(crate) fn stop(&self) {
        drop(self.0.borrow_mut().take());
    }
}

/// Returns the number of workers to run in parallel.
pub(crate) fn cores() -> u8 {
    let cores = web_sys::window().map_or(1.0, |window| window.navigator().hardware_concurrency());
    (1..=MOST_WORKERS).rev().find(|count| f64::from(*count) <= cores).unwrap_or(1)
}

/// Assigns the next request to a worker, or ends the pool once all workers are idle.
fn take(pool: &Rc<Pool>, worker: usize) {
    let next = pool.waiting.borrow_mut().pop_front();
    let Some((number, request)) = next else {
        let mut busy = pool.busy.borrow_mut();
        *busy -= 1;
        if *busy == 0 {
            pool.heard.emit(PoolNews::Ended);
            // This runs within a callback of one of the workers, which must outlive it.
            let home = pool.home.clone();
            let ended = Rc::downgrade(pool);
            Timeout::new(0, move || end(&home, &ended)).forget();
        }
        return;
    };

    pool.heard.emit(PoolNews::Taken(number));
    // A strong reference would form a cycle with the pool.
    let weak = Rc::downgrade(pool);
    let heard = Callback::from(move |answer: AnyReply| {
        let Some(pool) = weak.upgrade() else {
            return;
        };
        let more = !answer.is_last();
        pool.heard.emit(PoolNews::Heard(number, answer));
        if !more {
            take(&pool, worker);
        }
    });
    pool.workers[worker].send(&request, heard);
}

/// Drops a finished pool, unless it has already been replaced.
fn end(home: &Weak<RefCell<Option<Rc<Pool>>>>, ended: &Weak<Pool>) {
    let Some(home) = home.upgrade() else {
        return;
    };
    let is_it = home.borrow().as_ref().is_some_and(|pool| Rc::as_ptr(pool) == ended.as_ptr());
    if is_it {
        drop(home.borrow_mut().take());
    }
}
