//! How long exhaustive searches take natively, and beside stateright's; `tests/browser/checker_speed.rs` measures
//! ours in the browser. Not a test: `cargo xtask bench checker` runs it in release mode.
#![expect(clippy::disallowed_types, reason = "time is what is measured")]

mod measure;
#[path = "../../oracles/second_opinion/lib.rs"]
mod second_opinion;
mod targets;

use std::{
    fs,
    time::{Duration, Instant},
};

use coordinator_engine::{
    explore::{Goal, Query},
    registry::Visit,
    tla_models::{Instance, PaxosCommit, Specification, TwoPhase},
};
use coordinator_protocols::protocol::Runnable;
use stateright::{Checker, Model};

use measure::{fastest, ours, worlds};
use second_opinion::{Checkable, ours::Ours, paxos_commit, two_phase, worlds::Worlds};

/// A breadth-first search by stateright that ends at the same limits as the exact search.
struct Capped<'a>(&'a str, &'a Query);

impl Visit for Capped<'_> {
    type Out = ();
    fn visit<P: Runnable>(self) {
        let Self(name, query) = self;
        let model = Worlds::<P>::new(query).expect("the query is valid");
        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        // Stateright applies this limit to the states that it generates, including duplicates.
        let most = usize::try_from(targets::BASELINE_STATES).expect("it fits in 32 bits");
        let (start, timeout) =
            (Instant::now(), Duration::from_secs_f64(targets::BASELINE_MS / 1_000.0));
        let checker = model.checker().threads(threads).target_state_count(most).timeout(timeout);
        let checker = checker.spawn_bfs().join();
        let is_capped = checker.state_count() >= most || start.elapsed() >= timeout;
        println!(
            "checker, native, stateright: {name}: {} states, {} ms{}",
            checker.unique_state_count(),
            start.elapsed().as_millis(),
            if is_capped { ", unfinished" } else { "" }
        );
    }
}

/// Returns the peak resident memory of this process, on Linux.
fn peak_bytes() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(peak.trim().strip_suffix(" kB")?.parse::<u64>().ok()? << 10)
}

#[test]
fn native() {
    let start = Instant::now();
    let now_ms = || start.elapsed().as_secs_f64() * 1_000.0;
    // The targets come first, so that the peak memory is theirs.
    let mut lines = targets::automatic("native", now_ms);
    lines.extend(peak_bytes().map(|bytes| targets::total_memory("native", bytes)));
    lines.extend(ours("native", now_ms, || None));
    lines.extend(targets::exact("native", now_ms));
    for line in lines {
        println!("{line}");
    }
    for (name, query) in targets::baselines().iter().filter(|it| it.1.goal != Goal::Blocked) {
        query.scenario.protocol.with(Capped(name, query));
    }
    for n in [7, 9] {
        let name = format!("TwoPhase N={n}");
        let resource_managers = usize::try_from(n).expect("it is small");
        theirs("its own model", &name, now_ms, &two_phase::TwoPhase { resource_managers });
        let instance = Instance { resource_managers: n, ..Instance::of(Specification::TwoPhase) };
        let packed = TwoPhase::new(&instance).expect("it is valid");
        theirs("our packed model", &name, now_ms, &Ours(packed));
    }
    let own = paxos_commit::PaxosCommit { resource_managers: 2, acceptors: 3, max_ballot: 1 };
    theirs("its own model", "PaxosCommit", now_ms, &own);
    let packed = PaxosCommit::new(&Instance::of(Specification::PaxosCommit));
    theirs("our packed model", "PaxosCommit", now_ms, &Ours(packed.expect("it is valid")));
    for (name, query) in worlds() {
        query.scenario.protocol.with(Capped(&name, &query));
    }
}

/// Depth first is its default; breadth first is what finds shortest counterexamples, as ours does.
fn theirs<M: Checkable>(which: &str, name: &str, now_ms: impl Fn() -> f64, model: &M) {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let checker = || model.clone().checker().threads(threads);
    let say = |way: &str, ms: f64, states: usize| {
        println!(
            "checker, native, stateright {way} of {which}, {threads} threads: {name}: {states} \
             states, {ms:.0} ms"
        );
    };
    let dfs = || checker().spawn_dfs().join().unique_state_count();
    let (ms, states) = fastest(&now_ms, dfs);
    say("DFS", ms, states);
    let bfs = || checker().spawn_bfs().join().unique_state_count();
    let (ms, states) = fastest(&now_ms, bfs);
    say("BFS", ms, states);
}
