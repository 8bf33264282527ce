//! An alternative engine that runs stateright's breadth-first checker on the same model, using
//! every core.

use coordinator_checker::{Progress, SearchOutcome};
use coordinator_engine::{
    explore::{Check, Goal, Query, QueryLimit, QueryResult, Target, Witness},
    registry::Visit,
};
use coordinator_protocols::{num::bounded, protocol::Runnable};
use stateright::{Checker, Model};

use crate::{answer::Problem, args::search::Schedules, worlds::Worlds};

/// Checks the part of a query that the reference model covers: safety, with one set of votes.
///
/// Defaults are narrowed to that part, and the report says so. An explicit request for more is an
/// error.
pub(crate) fn check(query: &Query, args: &Schedules) -> Result<Check, Problem> {
    if args.participants.all_votes() == Some(true) {
        return Err(Problem::new(
            "stateright searches one set of votes: list them in --votes, or remove --engine",
        ));
    }
    if query.budget.partial_cuts {
        return Err(Problem::new(
            "stateright does not search partial cuts: remove --engine or --partial-cuts",
        ));
    }

    let mut query = query.clone();
    query.settings.budget.all_votes = false;
    match query.target().map_err(Problem::new)? {
        Target::Violated => query.settings.goal = Goal::Safety,
        Target::Properties(_) => {
            return Err(Problem::new(
                "stateright does not check a single property: use `--goal safety`, or remove --engine",
            ));
        }
        _ => {}
    }

    let (mut result, progress) = searched(&query)?;
    // The reference model merges identical messages and omits schedules that a Lab source can
    // observe.
    if result == QueryResult::None && query.scenario.program.is_some() {
        result = QueryResult::Limit(QueryLimit::Engine);
    }

    Check::searched(&query, result, progress).map_err(Problem::new)
}

/// Searches to completion, with no memory limit.
fn searched(query: &Query) -> Result<(QueryResult, Progress), Problem> {
    struct Search<'a>(&'a Query);
    impl Visit for Search<'_> {
        type Out = Result<(QueryResult, Progress), Problem>;
        fn visit<P: Runnable>(self) -> Self::Out {
            search::<P>(self.0)
        }
    }

    query.check().map_err(Problem::new)?;
    if query.target().map_err(Problem::new)?.is_about_blocking() {
        return Err(Problem::new(
            "stateright cannot detect blocking, which needs the whole state graph: remove --engine",
        ));
    }
    if query.symmetry {
        return Err(Problem::new(
            "stateright does not merge all symmetric states: remove --engine or --symmetry",
        ));
    }
    if query.skip > 0 {
        return Err(Problem::new("stateright finds only one run: remove --engine or --skip"));
    }

    query.scenario.protocol.with(Search(query))
}

fn search<P: Runnable>(query: &Query) -> Result<(QueryResult, Progress), Problem> {
    let worlds = Worlds::<P>::new(query).map_err(Problem::new)?;
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let checker = worlds.clone().checker().threads(threads).spawn_bfs().join();

    let path = checker.discovery("goal").map(stateright::Path::into_actions);
    let answer = match path {
        None => QueryResult::None,
        Some(turns) => {
            let length = bounded(turns.len());
            let steps = turns.into_iter().map(|turn| turn.step);
            let scenario = worlds.0.scenario(steps).map_err(Problem::new)?;
            let target = query.target().map_err(Problem::new)?;
            let witness = Witness::of(&target, scenario, length);
            if target.is_about_properties() && witness.property.is_none() {
                QueryResult::Limit(QueryLimit::Replay)
            } else {
                QueryResult::Found(Box::new(witness))
            }
        }
    };

    let progress = Progress {
        outcome: SearchOutcome::Holds,
        states: checker.unique_state_count() as u64,
        transitions: checker.state_count() as u64,
        depth: bounded(checker.max_depth()),
        complete_depth: 0,
        frontier: 0,
        bytes: 0,
    };
    Ok((answer, progress))
}
