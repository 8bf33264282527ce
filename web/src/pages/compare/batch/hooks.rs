//! Distributes a batch of runs over the worker pool.

use std::rc::Rc;

use coordinator_engine::scenario::{Link, Scenario};
use coordinator_explain::compare::Under;
use coordinator_worker::messages::request;
use yew::prelude::*;

use super::state::{Counted, Counts, News};
use crate::{
    hooks::tab_memory,
    platform::{
        page,
        worker::pool::{PoolHandle, PoolNews},
    },
    routes::compare::settings::Settings,
};

/// The number of runs per worker request.
const PART: u32 = 500;
/// The number of runs after which the results of an unfinished batch are saved again.
const SAVED_EVERY: u32 = 5_000;

/// A handle for starting, stopping and observing a batch.
#[derive(Clone)]
pub(super) struct BatchHandle {
    pub(super) counts: UseReducerHandle<Counts>,
    pool: PoolHandle,
}

/// Creates a batch handle. The batch stops when the page closes.
#[hook]
pub(super) fn use_batch() -> BatchHandle {
    let counts = use_reducer(Counts::default);
    let pool = (*use_memo((), |()| PoolHandle::default())).clone();

    let now = counts.clone();
    use_effect_with((counts.running, counts.done() / SAVED_EVERY), move |_| {
        if let (Some(settings), Some(text)) = (now.settings, now.packed()) {
            let name = name_of(settings, now.protocols.iter().map(|it| &it.like));
            tab_memory::set(&name, Some(text));
        }
    });
    BatchHandle { counts, pool }
}

/// Returns the name of a batch's saved results, which has everything that they depend on.
fn name_of<'a>(settings: Settings, like: impl Iterator<Item = &'a Scenario>) -> String {
    let runs: Vec<_> = like.map(|run| Link::new(run.clone()).code()).collect();
    format!("batch {} {} {settings:?} {runs:?}", env!("CARGO_PKG_VERSION"), page::worker_build())
}

impl BatchHandle {
    /// Starts a batch based on the runs in `like`, discarding earlier results.
    pub(super) fn start(&self, settings: Settings, like: &[Rc<Under>]) {
        let dispatcher = self.counts.dispatcher();
        let protocols: Vec<_> =
            like.iter().map(|it| Counted::new(&settings, it.scenario.clone())).collect();

        // Interleave the protocols in chunks of seeds, so that they all advance at the same rate.
        let parts = (0..settings.runs).step_by(PART as usize).flat_map(|from| {
            let seeds = (from, settings.runs.min(from + PART));
            let Settings { rates, machine_faults, .. } = settings;
            protocols.iter().enumerate().map(move |(place, it)| {
                (place, request::Batch { link: it.link.clone(), rates, machine_faults, seeds })
            })
        });
        let parts: Vec<_> = parts.collect();

        dispatcher.dispatch(News::Asked(settings, protocols, js_sys::Date::now()));
        self.pool.start(parts.into_iter(), move |news| match news {
            PoolNews::Taken(_) => {}
            PoolNews::Heard(place, answer) => {
                dispatcher.dispatch(News::Heard(place, answer, js_sys::Date::now()));
            }
            PoolNews::Ended => dispatcher.dispatch(News::Ended),
        });
    }

    /// Shows the results that this tab has saved for the same batch, if there are any.
    pub(super) fn restore(&self, settings: Settings, like: &[Rc<Under>]) {
        let like: Vec<_> = like.iter().map(|it| it.scenario.clone()).collect();
        let saved = tab_memory::get(&name_of(settings, like.iter()));
        if let Some(counts) = saved.and_then(|text| Counts::unpacked(&text, settings, like)) {
            self.counts.dispatch(News::Restored(counts));
        }
    }

    /// Stops the batch, keeping the results so far.
    pub(super) fn stop(&self) {
        self.pool.stop();
        self.counts.dispatch(News::Ended);
    }
}
