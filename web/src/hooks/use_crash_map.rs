//! Computes crash maps: those of small runs in the page, and the others in a worker.

use std::rc::{Rc, Weak};

use coordinator_engine::scenario::{Link, Scenario};
use coordinator_explain::story::{CrashMap, CrashMapError, MovedCrash};
use coordinator_protocols::protocol::ProcessId;
use coordinator_worker::{
    crash_map::Crash,
    messages::{Json, request},
};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::small_runs::{self, Unfinished};
use crate::{
    platform::{tasks, worker::WorkerHandle},
    run::model::run::Run,
};

/// The crash that a map is about.
#[derive(Clone, PartialEq)]
pub(crate) struct MapQuery {
    pub(crate) run: Rc<Run>,
    pub(crate) process: ProcessId,
    pub(crate) restart: bool,
    /// If the map moves a crash, the run that has it. [`Self::run`] is then the same run without
    /// the crash.
    pub(crate) moved: Option<Moved>,
}

/// A run with exactly one crash.
#[derive(Clone, PartialEq)]
pub(crate) struct Moved {
    pub(crate) from: Rc<Run>,
    pub(crate) crash: Rc<MovedCrash>,
}

impl MapQuery {
    /// Asks for the map of one more crash.
    pub(crate) const fn adding(run: Rc<Run>, process: ProcessId, restart: bool) -> Self {
        Self { run, process, restart, moved: None }
    }

    /// Asks for the map that moves the crash of a run, if it has exactly one.
    pub(crate) fn moving(run: &Rc<Run>) -> Option<Self> {
        let crash = Rc::new(MovedCrash::of(&run.trace)?);
        let without = Self::adding(Run::of(crash.without_crash()).into(), crash.process(), false);
        Some(Self { moved: Some(Moved { from: run.clone(), crash }), ..without })
    }

    /// Returns the worker's request for this map.
    pub(super) fn request(&self) -> request::CrashMap {
        let (run, crash) = if let Some(moved) = &self.moved {
            (&moved.from, Crash::Moved)
        } else {
            let process = self.run.trace.setup.name(self.process).into();
            (&self.run, Crash::Added { process, restart: self.restart })
        };
        request::CrashMap { link: Link::new(run.scenario().clone()).code(), crash }
    }

    /// Returns the run of the moment after `step` in this query's map.
    pub(crate) fn scenario(&self, map: &CrashMap, step: u32) -> Result<Scenario, CrashMapError> {
        match &self.moved {
            Some(moved) => moved.crash.scenario(step),
            None => map.scenario(&self.run.trace, step),
        }
    }
}

/// A map, or the reason that there is none.
pub(crate) type MapResult = Result<Rc<CrashMap>, String>;

/// Starts computing a map, and passes the result to the callback.
pub(crate) type MapSource = Callback<(MapQuery, Callback<MapResult>)>;

/// Returns the source for runs that the worker can replay. The worker starts with the first
/// request.
#[hook]
pub(crate) fn use_worker_maps() -> MapSource {
    let worker = use_mut_ref(WorkerHandle::default);
    let last_steps = use_mut_ref(|| 0);

    use_callback((), move |(query, done): (MapQuery, Callback<MapResult>), ()| {
        // The worker cannot be interrupted, so one that is busy with a long run's map is replaced.
        if last_steps.replace(query.run.end()) > LONG_RUN && !worker.borrow().is_idle() {
            worker.take();
        }

        let worker = worker.borrow().clone();
        worker.fetch(query.request(), move |result| done.emit(result.map(|Json(map)| map.into())));
    })
}

/// The number of steps above which a map takes longer than starting a new worker.
const LONG_RUN: u32 = 150;

/// Rejects a map whose steps are not those of the run. A user's program can forge the runner's
/// replies.
fn checked(map: Rc<CrashMap>, run: &Run) -> MapResult {
    let is_valid = (1..=run.end().max(1)).contains(&map.stride)
        && map.moments.iter().all(|moment| (1..=run.end()).contains(&moment.step))
        && map.moments.is_sorted_by(|a, b| a.step + map.stride <= b.step);
    if is_valid { Ok(map) } else { Err("the reply does not fit this run".into()) }
}

/// Returns the result for `query`, or `None` until it arrives. `source` is asked only if the page
/// cannot compute the map.
#[hook]
pub(crate) fn use_crash_map(query: &MapQuery, source: &MapSource) -> Option<MapResult> {
    let answer = use_state(|| None::<(MapQuery, MapResult)>);
    let setter = answer.setter();
    let wanted = use_mut_ref(|| query.clone());
    let is_known = answer.as_ref().is_some_and(|(asked, _)| asked == query);

    use_effect_with((query.clone(), source.clone()), move |(query, source)| {
        wanted.replace(query.clone());
        let interest = Rc::new(());

        // A source that was replaced need not repeat its answer.
        if !is_known {
            let asked = query.clone();
            let done = Callback::from(move |result: MapResult| {
                let result = result.and_then(|map| checked(map, &asked.run));
                if *wanted.borrow() == asked {
                    setter.set(Some((asked.clone(), result)));
                }
            });
            compute(query.clone(), source.clone(), done, Rc::downgrade(&interest));
        }
        move || drop(interest)
    });

    answer.as_ref().filter(|(asked, _)| asked == query).map(|(_, result)| result.clone())
}

/// Starts computing a map. Work in the page stops once `interest` has been dropped.
fn compute(query: MapQuery, source: MapSource, done: Callback<MapResult>, interest: Weak<()>) {
    if !small_runs::is_small(&query.run) {
        return source.emit((query, done));
    }

    spawn_local(async move {
        let pause = async || {
            tasks::next().await;
            interest.strong_count() > 0
        };
        match small_runs::crash_map(&query, pause).await {
            Ok(result) => done.emit(result),
            Err(Unfinished::TooLarge) => source.emit((query, done)),
            Err(Unfinished::Cancelled) => {}
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_forged_map_is_rejected() {
        let is_accepted = |stride: u32, steps: &[u32]| {
            let moment =
                |step| serde_json::json!({ "step": step, "result": "blocked", "outcome": "" });
            let moments: Vec<_> = steps.iter().map(moment).collect();
            let map = serde_json::json!({ "process": "C", "restart": false, "stride": stride, "moments": moments });
            checked(serde_json::from_value(map).map(Rc::new).expect("it is a map"), &Run::first())
                .is_ok()
        };
        assert!(is_accepted(2, &[1, 3, 39]));
        for (stride, steps) in
            [(0, &[1][..]), (u32::MAX, &[1]), (1, &[0]), (1, &[40]), (1, &[2, 1])]
        {
            assert!(!is_accepted(stride, steps), "{stride}, {steps:?}");
        }
    }
}
