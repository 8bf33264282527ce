//! How long exhaustive searches take: the same specifications everywhere.

use coordinator_checker::{Limits, Progress, SearchOutcome};
use coordinator_engine::{
    explore::{Budget, Goal, Method, Query, QueryResult},
    program::Program,
    scenario::Draft,
    tla_models::{Instance, Specification, check},
};
use coordinator_lab::TEMPLATES;
use coordinator_tests::{draft, explore_with};

/// How many states are expanded at a time: as the page does.
pub(crate) const SLICE: u32 = 4_096;
/// Every search is repeated for so long, and at least done once; the fastest counts, because what makes one
/// slower than another is not the search. The same holds for whoever is measured.
const MEASURED_MS: f64 = 1_000.0;

fn searches() -> [(&'static str, Instance); 4] {
    let two_phase = |resource_managers, symmetry| Instance {
        resource_managers,
        symmetry,
        ..Instance::of(Specification::TwoPhase)
    };
    [
        ("TwoPhase N=7", two_phase(7, false)),
        ("TwoPhase N=9", two_phase(9, false)),
        ("TwoPhase N=9, symmetry", two_phase(9, true)),
        ("PaxosCommit", Instance::of(Specification::PaxosCommit)),
    ]
}

fn whole(instance: &Instance) -> Progress {
    let mut search = check(instance, Limits::default()).expect("it is valid");
    while search.advance(SLICE).outcome == SearchOutcome::Unfinished {}
    let progress = search.progress();
    assert_eq!(progress.outcome, SearchOutcome::Holds);
    progress
}

/// The world of the animation, with crashes and recoveries at any effect. Elections multiply with every
/// timeout: with as many as may be, three-phase commit among three has more states than memory.
pub(crate) fn worlds() -> impl Iterator<Item = (String, Query)> {
    let all = [("2pc", 3, None), ("3pc", 3, Some(1)), ("2pc-cooperative", 2, None)];
    all.into_iter().map(move |(id, n, timeouts)| {
        let budget = Budget { crashes: 1, recoveries: 1, timeouts, ..Budget::default() };
        let scenario = draft(id, n).build().expect("it is valid");
        // stateright checks only safety, and a limit on timeouts leaves termination undecided.
        let query = Query::new(scenario).with_budget(budget).with_goal(Goal::Safety);
        (format!("World of {id} N={n}"), query)
    })
}

/// The first of them once more, as a program of the Lab.
fn program() -> (String, Query) {
    let (name, query) = worlds().next().expect("there are some");
    let text = TEMPLATES.iter().find(|template| template.id == "2pc").expect("it is a template");
    let program = Program::parse(text.source).expect("it has no errors");
    let participants = query.scenario.votes.len().try_into().expect("there are three");
    let scenario = Draft::of_program(&program, participants).build().expect("it is valid");
    (name + ", as a program", Query { scenario, ..query })
}

fn whole_world(query: &Query) -> Progress {
    let mut exploration = explore_with(query, Method::Exact).expect("it can be asked");
    loop {
        let progress = exploration.advance(SLICE);
        match exploration.answer() {
            QueryResult::Unfinished => {}
            QueryResult::None => return progress,
            other => panic!("{other:?}"),
        }
    }
}

/// The fastest of several rounds in milliseconds, and what it gave.
pub(crate) fn fastest<T>(now_ms: impl Fn() -> f64, work: impl Fn() -> T) -> (f64, T) {
    let timed = || {
        let start = now_ms();
        let result = work();
        (now_ms() - start, result)
    };
    let begin = now_ms();
    let mut best = timed();
    while now_ms() - begin < MEASURED_MS {
        let next = timed();
        if next.0 < best.0 {
            best = next;
        }
    }
    best
}

/// A line a search: `checker, wasm, ours: TwoPhase N=9: 10340352 states, 3210 ms, 26 bytes a state`.
/// What the platform has allocated in all may be told too, in bytes.
pub(crate) fn ours(
    platform: &str,
    now_ms: impl Fn() -> f64,
    allocated: impl Fn() -> Option<u64>,
) -> Vec<String> {
    let line = |name: &str, search: &dyn Fn() -> Progress| {
        let (ms, Progress { states, bytes, .. }) = fastest(&now_ms, search);
        let a_state = bytes / states;
        let memory = allocated().map_or_else(String::new, |all| {
            format!(", {} MiB allocated by the page so far", all >> 20)
        });
        format!(
            "checker, {platform}, ours: {name}: {states} states, {ms:.0} ms, {a_state} bytes a state{memory}"
        )
    };
    let specifications =
        searches().into_iter().map(|(name, instance)| line(name, &|| whole(&instance)));
    let worlds =
        worlds().chain([program()]).map(|(name, query)| line(&name, &|| whole_world(&query)));
    specifications.chain(worlds).collect()
}
