//! Finds the safeguard of a run: in the page if the run is small, and otherwise in a worker.
//!
//! The answer is kept outside the components, because it is requested when a run opens and shown
//! when the run ends.

use std::{cell::RefCell, rc::Rc};

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::story::{self, Fix};
use coordinator_worker::{messages::request, safeguard::Safeguard};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::small_runs::{self, Unfinished};
use crate::{
    platform::{tasks, worker::WorkerHandle},
    run::model::{job::JobState, run::Run},
};

/// The state of the search for a run's safeguard. One that has failed is done without a safeguard.
pub(crate) type Search = JobState<request::Safeguard>;

#[derive(Default)]
struct Searches {
    worker: WorkerHandle,
    /// Whether the worker is searching. It cannot be interrupted, so only the latest request waits
    /// for it.
    is_busy: bool,
    /// The search for the run that was asked about last.
    latest: Option<(Scenario, Search)>,
    /// Whether the page is searching for the latest run, so that the worker need not.
    is_in_page: bool,
    /// The fixed run that the user chose to watch last, and its fix.
    fixed: Option<(Scenario, Safeguard)>,
    /// The components to render again when the latest search ends.
    waiting: Vec<UseForceUpdateHandle>,
}

thread_local! {
    static SEARCHES: RefCell<Searches> = RefCell::default();
}

impl Searches {
    fn about(&self, run: &Scenario) -> Option<Search> {
        if let Some((_, fix)) = self.fixed.as_ref().filter(|(fixed, _)| fixed == run) {
            return Some(Search::Done(Some(fix.clone())));
        }
        self.latest.as_ref().filter(|(asked, _)| asked == run).map(|(_, search)| search.clone())
    }

    /// Returns the run to search next, if there is one and the worker is free.
    fn begin(&mut self) -> Option<Scenario> {
        let (run, search) = self.latest.as_ref()?;
        if *search != Search::Running(None) || self.is_busy || self.is_in_page {
            return None;
        }

        self.is_busy = true;
        Some(run.clone())
    }

    /// Frees the worker, and [stores](Self::store) its answer.
    fn end(&mut self, run: &Scenario, found: Option<Safeguard>) -> Vec<UseForceUpdateHandle> {
        self.is_busy = false;
        self.store(run, found)
    }

    /// Stores an answer, unless another run was asked about since. Returns the components that wait
    /// for it.
    fn store(&mut self, run: &Scenario, found: Option<Safeguard>) -> Vec<UseForceUpdateHandle> {
        let Some((_, search)) = self.latest.as_mut().filter(|(asked, _)| asked == run) else {
            return Vec::new();
        };
        *search = Search::Done(found);
        std::mem::take(&mut self.waiting)
    }
}

/// Makes a fix the safeguard of the run that it leads to, even if a search would prefer another or
/// find none.
pub(crate) fn remember(fix: &Fix) {
    // A run without an outcome was not saved.
    let has_outcome = story::Ending::of_run(&simulate(fix.scenario())) != story::Ending::Undecided;
    let fixed = match fix.safeguard() {
        Some(safeguard) if has_outcome => Some((fix.scenario().clone(), safeguard.clone().into())),
        _ => None,
    };
    SEARCHES.with_borrow_mut(|searches| searches.fixed = fixed);
}

/// Returns the state of the search for a run's safeguard, and starts it if necessary. Without
/// `is_wanted`, there is none.
#[hook]
pub(crate) fn use_safeguard(run: &Rc<Run>, is_wanted: bool) -> Search {
    let update = use_force_update();
    let may_apply = use_memo((run.clone(), is_wanted), |(run, is_wanted)| {
        *is_wanted && story::Safeguard::may_apply(&run.trace)
    });

    let search = match SEARCHES.with_borrow(|searches| searches.about(run.scenario())) {
        Some(known) if is_wanted => known,
        _ if *may_apply => Search::Running(None),
        _ => Search::Done(None),
    };

    use_effect_with((run.clone(), search == Search::Running(None)), move |(run, is_pending)| {
        if *is_pending {
            await_answer(run, update);
        }
    });
    search
}

/// Calls `update` when the search for a run's safeguard ends, and starts that search if necessary.
fn await_answer(run: &Rc<Run>, update: UseForceUpdateHandle) {
    match SEARCHES.with_borrow(|searches| searches.about(run.scenario())) {
        Some(Search::Running(_)) => {
            SEARCHES.with_borrow_mut(|searches| searches.waiting.push(update));
        }
        Some(_) => update.force_update(),
        None => {
            let is_small = small_runs::is_small(run);
            SEARCHES.with_borrow_mut(|searches| {
                searches.latest = Some((run.scenario().clone(), Search::Running(None)));
                searches.waiting = vec![update];
                searches.is_in_page = is_small;
            });

            if is_small {
                spawn_local(search_in_page(run.clone()));
            } else {
                search_latest();
            }
        }
    }
}

async fn search_in_page(run: Rc<Run>) {
    let run = run.scenario();
    let pause = async || {
        tasks::next().await;
        SEARCHES.with_borrow(
            |searches| matches!(&searches.latest, Some((latest, Search::Running(None))) if latest == run),
        )
    };

    match small_runs::safeguard(run, pause).await {
        Ok(found) => {
            let waiting = SEARCHES.with_borrow_mut(|searches| searches.store(run, found));
            waiting.iter().for_each(UseForceUpdateHandle::force_update);
        }
        Err(Unfinished::TooLarge) => {
            SEARCHES.with_borrow_mut(|searches| searches.is_in_page = false);
            search_latest();
        }
        Err(Unfinished::Cancelled) => {}
    }
}

/// Asks the worker about the latest run, if that run is waiting and the worker is free.
fn search_latest() {
    let Some(run) = SEARCHES.with_borrow_mut(Searches::begin) else { return };
    let worker = SEARCHES.with_borrow(|searches| searches.worker.clone());
    let request = request::Safeguard { link: Link::new(run.clone()).code() };

    worker.fetch(request, move |result| {
        let found = result.ok().flatten();
        let waiting = SEARCHES.with_borrow_mut(|searches| searches.end(&run, found));
        waiting.iter().for_each(UseForceUpdateHandle::force_update);
        search_latest();
    });
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;

    use super::*;

    #[test]
    fn an_answer_is_never_given_for_another_run() {
        let [old, new] = ["saga-events-outbox", "saga-duplicate"]
            .map(|id| entry(id).expect("it is in the library").scenario());
        let late = story::Safeguard::all(&simulate(&old)).remove(0).into();
        let mut searches =
            Searches { latest: Some((new.clone(), Search::Running(None))), ..Searches::default() };
        searches.end(&old, Some(late));
        assert_eq!(
            (searches.about(&old), searches.about(&new)),
            (None, Some(Search::Running(None)))
        );
        searches.end(&new, None);
        assert_eq!(searches.about(&new), Some(Search::Done(None)));
    }

    #[test]
    fn only_the_latest_request_waits_for_a_busy_worker() {
        let runs = ["saga-events-outbox", "saga-duplicate", "saga-refused"]
            .map(|id| entry(id).expect("it is in the library").scenario());
        let mut searches = Searches::default();
        let begun = runs.clone().map(|run| {
            searches.latest = Some((run, Search::Running(None)));
            searches.begin()
        });
        assert_eq!(begun, [Some(runs[0].clone()), None, None]);
        searches.end(&runs[0], None);
        assert_eq!(searches.begin().as_ref(), Some(&runs[2]));
        searches.end(&runs[2], None);
        assert_eq!(searches.begin(), None);
    }
}
