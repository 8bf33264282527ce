//! Computes the crash maps and safeguards of small runs in the page, which then need not download
//! the worker.
//!
//! Each function awaits `pause` between replays, and gives up if that returns `false`.

use std::rc::Rc;

use coordinator_engine::{scenario::Scenario, simulate::simulate};
use coordinator_explain::story::{CrashMapper, SafeguardSearch};
use coordinator_worker::safeguard::Safeguard;

use super::use_crash_map::{MapQuery, MapResult};
use crate::run::model::run::Run;

/// The number of steps up to which a run is small.
const MAX_STEPS: u32 = 300;
/// The work of a replay that takes about 10 ms. A fault can make a small run much longer, and the
/// worker then takes over.
const MAX_REPLAY_WORK: u64 = 100_000;

/// The reason that a result was not computed in the page.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Unfinished {
    /// The replays would stall playback.
    TooLarge,
    Cancelled,
}

/// Returns whether a run is worth trying in the page. A user's program never is, because one of its
/// steps can take long.
pub(super) fn is_small(run: &Run) -> bool {
    run.end() <= MAX_STEPS && run.scenario().program.is_none()
}

/// Computes a crash map.
pub(super) async fn crash_map(
    query: &MapQuery,
    pause: impl AsyncFn() -> bool,
) -> Result<MapResult, Unfinished> {
    go_on(0, &pause).await?;
    let trace = &query.run.trace;
    let started = query.moved.as_ref().map_or_else(
        || CrashMapper::new(trace, trace.setup.name(query.process), query.restart),
        |moved| Ok(moved.crash.mapper()),
    );
    let mut mapper = match started {
        Ok(mapper) => mapper,
        Err(why) => return Ok(Err(why.to_string())),
    };

    loop {
        match mapper.advance() {
            Ok(Some(work)) => go_on(work, &pause).await?,
            Ok(None) => return Ok(mapper.finish().map(Rc::new).map_err(|why| why.to_string())),
            Err(why) => return Ok(Err(why.to_string())),
        }
    }
}

/// Finds the first safeguard of a run.
pub(super) async fn safeguard(
    run: &Scenario,
    pause: impl AsyncFn() -> bool,
) -> Result<Option<Safeguard>, Unfinished> {
    go_on(0, &pause).await?;
    let trace = simulate(run);
    let mut search = SafeguardSearch::new(&trace);

    go_on(0, &pause).await?;
    while let Some(work) = search.advance() {
        go_on(work, &pause).await?;
    }
    Ok(search.finish().into_iter().next().map(Safeguard::from))
}

/// Pauses after a replay that took `work`.
async fn go_on(work: u64, pause: &impl AsyncFn() -> bool) -> Result<(), Unfinished> {
    if !pause().await {
        Err(Unfinished::Cancelled)
    } else if work > MAX_REPLAY_WORK {
        Err(Unfinished::TooLarge)
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::{
        cell::Cell,
        pin::pin,
        task::{Context, Poll, Waker},
    };

    use coordinator_engine::scenario::{Draft, Link, entry, first_run};
    use coordinator_explain::compare::as_variant;
    use coordinator_protocols::protocol::ProcessId;
    use coordinator_worker::{
        JobQueue,
        messages::{Request, request},
    };

    use super::*;

    fn at_once<T>(future: impl Future<Output = T>) -> T {
        match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(output) => output,
            Poll::Pending => panic!("no pause of a test waits"),
        }
    }

    fn ask_worker<R: Request>(request: R) -> R::Output {
        let result = JobQueue::replies(request).remove(0).result();
        result.expect("it is answered at once").expect("it is valid")
    }

    fn library_run(id: &str) -> Rc<Run> {
        Run::of(&entry(id).expect("it is in the library").scenario()).into()
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_page_and_the_worker_compute_the_same_maps() {
        for id in ["2pc-commit", "2pc-coordinator-crash", "m16-key-after-effect", "m7-locks-lost"] {
            let run = library_run(id);
            let adding =
                [false, true].map(|restart| MapQuery::adding(run.clone(), ProcessId(0), restart));

            for query in adding.into_iter().chain(MapQuery::moving(&run)) {
                let expected = Ok(ask_worker(query.request()).0.into());
                assert!(is_small(&query.run), "{id}");
                assert_eq!(at_once(crash_map(&query, async || true)), Ok(expected), "{id}");
            }
        }
    }

    #[test]
    fn the_page_and_the_worker_find_the_same_safeguard() {
        for id in ["saga-events-outbox", "saga-duplicate", "2pc-commit"] {
            let run = library_run(id);
            let link = Link::new(run.scenario().clone()).code();
            let expected = ask_worker(request::Safeguard { link });
            assert_eq!(at_once(safeguard(run.scenario(), async || true)), Ok(expected), "{id}");
        }
    }

    #[test]
    fn the_commit_protocols_need_no_worker_for_five_participants() {
        for variant in ["2pc", "3pc", "paxos-commit"] {
            let draft = as_variant(&first_run(), variant).expect("the variant is built in");
            let votes = vec![draft.votes[0]; 5];
            let run = Run::of(&Draft { votes, ..draft }.build().expect("five are allowed"));
            let leader = run.trace.setup.leaders().into_iter().next().expect("it has a leader");

            let query = MapQuery::adding(run.into(), leader, false);
            assert!(is_small(&query.run), "{variant} has {} steps", query.run.end());
            assert!(at_once(crash_map(&query, async || true)).is_ok(), "{variant}");
        }
    }

    #[test]
    fn a_map_pauses_after_each_replay_and_can_be_cancelled() {
        let query = MapQuery::adding(library_run("2pc-commit"), ProcessId(0), false);
        let pauses = Cell::new(0);
        let counted = async || {
            pauses.set(pauses.get() + 1);
            true
        };
        assert!(at_once(crash_map(&query, counted)).is_ok());
        assert!(pauses.get() > query.run.end());

        assert_eq!(at_once(crash_map(&query, async || false)), Err(Unfinished::Cancelled));
    }

    #[test]
    fn a_long_replay_is_left_to_the_worker() {
        let result = at_once(go_on(MAX_REPLAY_WORK + 1, &async || true));
        assert_eq!(result, Err(Unfinished::TooLarge));
    }
}
