//! A worker pool, sized by the number of cores.

use std::{
    cell::RefCell,
    collections::VecDeque,
    rc::{Rc, Weak},
};

use coordinator_worker::messages::Request;
use gloo_timers::callback::Timeout;
use yew::Callback;

use super::{Answer, WorkerHandle};

/// How many workers there are at most.
const MOST_WORKERS: u8 = 4;

/// A pool of workers, as its user holds it. It has workers only while there is something to do.
#[derive(Clone, Default)]
pub struct PoolHandle(Rc<RefCell<Option<Rc<Pool>>>>);

/// What a pool says. A request goes by the number that it was given with.
#[derive(Clone, Debug)]
#[allow(
    clippy::large_enum_variant,
    reason = "heard once and kept nowhere; large with 64-bit pointers only"
)]
pub enum PoolNews {
    /// A worker takes up a request.
    Taken(usize),
    /// A worker replies to a request.
    Heard(usize, Answer),
    /// Every request has its last reply.
    Ended,
}

/// The workers; to drop them ends them.
struct Pool {
    workers: Vec<WorkerHandle>,
    waiting: RefCell<VecDeque<(usize, Request)>>,
    /// How many workers have something to do.
    busy: RefCell<usize>,
    heard: Callback<PoolNews>,
    /// What holds the pool, to end it when it is through.
    home: Weak<RefCell<Option<Rc<Self>>>>,
}

impl PoolHandle {
    /// Has requests answered, in their order. Those that are still open are forgotten.
    pub fn start(&self, requests: VecDeque<(usize, Request)>, heard: Callback<PoolNews>) {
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

    /// Ends the workers at once; nothing more is heard of them.
    pub fn stop(&self) {
        drop(self.0.borrow_mut().take());
    }
}

/// How many workers can run at once, within reason.
fn cores() -> u8 {
    let cores = web_sys::window().map_or(1.0, |window| window.navigator().hardware_concurrency());
    (1..=MOST_WORKERS).rev().find(|count| f64::from(*count) <= cores).unwrap_or(1)
}

/// Gives the next request to a worker, or ends the pool if it was the last to have something to do.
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
    // Weakly, or the pool would hold itself.
    let weak = Rc::downgrade(pool);
    let heard = Callback::from(move |answer: Answer| {
        let Some(pool) = weak.upgrade() else {
            return;
        };
        let more = matches!(&answer, Ok(reply) if !reply.is_last());
        pool.heard.emit(PoolNews::Heard(number, answer));
        if !more {
            take(&pool, worker);
        }
    });
    pool.workers[worker].ask(&request, heard);
}

/// Lets go of a pool that is through, unless another one has taken its place.
fn end(home: &Weak<RefCell<Option<Rc<Pool>>>>, ended: &Weak<Pool>) {
    let Some(home) = home.upgrade() else {
        return;
    };
    let is_it = home.borrow().as_ref().is_some_and(|pool| Rc::as_ptr(pool) == ended.as_ptr());
    if is_it {
        drop(home.borrow_mut().take());
    }
}
