//! Distributes a batch of runs over the worker pool.

use std::{collections::VecDeque, rc::Rc};

use coordinator_core::compare::Under;
use coordinator_worker::messages::Request;
use yew::prelude::*;

use super::state::{Counted, Counts, News};
use crate::{
    platform::worker::pool::{PoolHandle, PoolNews},
    routes::compare::settings::Settings,
};

/// How many runs a worker takes at once.
const PART: u32 = 500;

/// Many runs, and the ways to begin and to end them.
#[derive(Clone)]
pub(super) struct BatchHandle {
    pub(super) counts: UseReducerHandle<Counts>,
    pool: PoolHandle,
}

/// Many runs of the page; they end with it.
#[hook]
pub(super) fn use_batch() -> BatchHandle {
    let counts = use_reducer(Counts::default);
    let pool = (*use_memo((), |()| PoolHandle::default())).clone();
    BatchHandle { counts, pool }
}

impl BatchHandle {
    /// Plays runs like these. Those that were asked for before are forgotten.
    pub(super) fn start(&self, settings: Settings, like: &[Rc<Under>]) {
        let dispatcher = self.counts.dispatcher();
        let protocols: Vec<_> =
            like.iter().map(|it| Counted::new(&settings, it.scenario.clone())).collect();
        // Part by part, so that all protocols come equally far.
        let parts = (0..settings.runs).step_by(PART as usize).flat_map(|from| {
            let seeds = (from, settings.runs.min(from + PART));
            let rates = settings.rates;
            protocols.iter().enumerate().map(move |(place, it)| {
                (place, Request::Batch { link: it.link.clone(), rates, seeds })
            })
        });
        let parts: VecDeque<_> = parts.collect();
        dispatcher.dispatch(News::Asked(settings, protocols, js_sys::Date::now()));
        let heard = Callback::from(move |news| match news {
            PoolNews::Taken(_) => {}
            PoolNews::Heard(place, answer) => {
                dispatcher.dispatch(News::Heard(place, answer, js_sys::Date::now()));
            }
            PoolNews::Ended => dispatcher.dispatch(News::Ended),
        });
        self.pool.start(parts, heard);
    }

    /// Ends them; what is counted stays.
    pub(super) fn stop(&self) {
        self.pool.stop();
        self.counts.dispatch(News::Ended);
    }
}
