//! Runs the searches of a full check on a pool, and then hands the check to a single worker.

use std::{
    cell::{Cell, RefCell},
    rc::{Rc, Weak},
};

use coordinator_worker::{
    messages::{AnyReply, Reply, request},
    whole_ms,
};
use wasm_bindgen_futures::spawn_local;
use yew::Callback;

use super::{LongJob, Slot};
use crate::{
    platform::worker::pool::{PoolHandle, PoolNews, cores},
    run::model::spread_check::SpreadCheck,
};

/// The first stage of a full check. Dropping it ends the pool.
pub(super) struct Spread {
    check: RefCell<SpreadCheck>,
    pool: PoolHandle,
    /// The start, in milliseconds.
    begun: f64,
    is_stopped: Cell<bool>,
    /// The slot of the job, in which the single worker replaces this.
    slot: Weak<Slot>,
    answered: Callback<AnyReply>,
}

impl Spread {
    pub(super) fn start(
        check: request::Check,
        slot: Weak<Slot>,
        answered: Callback<AnyReply>,
    ) -> Rc<Self> {
        let check = SpreadCheck::new(check);
        let requests = check.requests(cores());
        let spread = Rc::new(Self {
            check: check.into(),
            pool: PoolHandle::default(),
            begun: js_sys::Date::now(),
            is_stopped: Cell::new(false),
            slot,
            answered,
        });

        let weak = Rc::downgrade(&spread);
        spread.pool.start(requests.into_iter(), move |news| {
            if let (Some(spread), PoolNews::Heard(place, reply)) = (weak.upgrade(), news) {
                spread.hear(place, reply);
            }
        });
        spread
    }

    /// Makes the check reply with its result so far. Returns `false` if it has not started.
    pub(super) fn stop(self: &Rc<Self>) -> bool {
        self.is_stopped.set(true);
        self.hand_over();
        self.check.borrow().has_started()
    }

    fn hear(self: &Rc<Self>, place: usize, reply: Reply<request::Planned>) {
        self.check.borrow_mut().hear(place, reply);
        if self.check.borrow().can_resume() {
            return self.hand_over();
        }

        let figures = self.check.borrow().figures(self.passed_ms());
        self.answered.emit(AnyReply::Progress(figures));
    }

    /// Replaces the pool with one worker. This is deferred, because a worker of the pool must
    /// outlive its own message handler. A timer could wait for a minute in a hidden tab.
    fn hand_over(self: &Rc<Self>) {
        let weak = Rc::downgrade(self);
        spawn_local(async move {
            let Some(spread) = weak.upgrade() else { return };
            let Some(slot) = spread.slot.upgrade() else { return };
            spread.pool.stop();
            let request = spread.check.borrow().resume(spread.passed_ms(), spread.is_stopped.get());
            LongJob(slot).send(&request.into(), spread.answered.clone());
        });
    }

    fn passed_ms(&self) -> u64 {
        whole_ms(js_sys::Date::now() - self.begun)
    }
}
