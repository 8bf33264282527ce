//! An explanation or a verdict says that blocked processes must wait only if no reachable process could help them.
//!
//! The explanation reads the states of the processes. These checks read their logs, and replay the run under cooperative termination.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::verdict::Verdict,
    scenario::{Latency, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Ending, Explanation, Twins};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Purpose};

use crate::twins::{COMMITS, runs};

const PEER_KNOWS: &str = "protocol: 2pc\nonce the 1st COMMIT from C to p1 is in flight: crash C";

fn played(text: &str) -> Trace {
    simulate(&Scenario::from_text(text).expect("the scenario is valid"))
}

fn cause(trace: &Trace) -> String {
    Explanation::of(trace).summary()
}

fn verdict(trace: &Trace) -> String {
    Verdict::at(trace, trace.len()).blocked_why
}

fn denies_help(text: &str) -> bool {
    text.contains("must wait") || text.contains("cannot learn")
}

/// Returns some processes, and the running ones to which a chain of working links leads at the end.
fn within_reach(trace: &Trace, start: ProcessSet) -> ProcessSet {
    let (setup, last) = (&trace.setup, trace.snapshot(trace.len()));
    let is_linked = |one: ProcessId, other: ProcessId| {
        let is_open = last.connected(one, other) && last.connected(other, one);
        last.processes[other.index()].up && (is_open || setup.share_host(one, other))
    };
    setup.ids().fold(start, |found, _| {
        let next = setup.ids().filter(|id| found.into_iter().any(|own| is_linked(own, *id)));
        next.collect()
    })
}

/// Returns whether a process within reach has logged the outcome, or a majority of the acceptors is.
fn has_help(trace: &Trace, waiting: ProcessSet) -> bool {
    let (reached, last) = (within_reach(trace, waiting), trace.snapshot(trace.len()));
    let has_logged = |id: ProcessId| {
        last.processes[id.index()].log.iter().any(|record| record.purpose == Purpose::Decision)
    };
    let acceptors = trace.setup.acceptors();
    let has_majority = |id| {
        let reached = within_reach(trace, ProcessSet::one(id));
        2 * reached.intersection(acceptors).len() > acceptors.len()
    };
    reached.intersection(trace.setup.workers()).into_iter().any(has_logged)
        || (last.cuts.len() <= 2 && waiting.into_iter().any(has_majority))
}

fn blocked_runs(variant: &str, seed: u64) -> impl Iterator<Item = Trace> {
    runs(variant, seed, Latency::Constant(10))
        .filter(|trace| Ending::of_run(trace) == Ending::Blocked)
}

#[test]
fn an_explanation_says_must_wait_only_if_no_reachable_process_can_help() {
    let (mut helped, mut helpless) = (0, 0);
    for (seed, variant) in (101..).zip(COMMITS) {
        for trace in blocked_runs(variant, seed).take(6) {
            let blocked = trace.blocked_at(trace.len());
            let texts = [cause(&trace), verdict(&trace)];
            let context = format!("{}\n{texts:#?}", trace.scenario.to_text());

            if has_help(&trace, blocked) {
                helped += 1;
                let names_help = |text: &String| text.contains("could") || text.contains("would");
                assert!(!texts.iter().any(|text| denies_help(text)), "{context}");
                assert!(texts.iter().all(names_help), "{context}");
            } else if within_reach(&trace, blocked) == blocked {
                helpless += 1;
                assert!(!texts.iter().any(|text| text.contains("could tell")), "{context}");
            }

            if let Some(twins) = Twins::of(&trace) {
                let observers = twins.observers.iter().filter_map(|name| trace.setup.named(name));
                let is_helped = has_help(&trace, observers.collect());
                assert!(!is_helped || !denies_help(&twins.conclusion), "{context}\n{twins}");
            }
        }
    }
    assert!(helped >= 5 && helpless >= 5, "{helped} with help, {helpless} without");
}

#[test]
fn after_one_crash_an_explanation_says_must_wait_exactly_if_cooperative_termination_blocks() {
    let mut counts = [0, 0];
    for votes in ["yes, yes, yes", "yes, no, yes", "read, yes, yes"] {
        for step in 1..30 {
            let rest = format!("votes: {votes}\nafter step {step}: crash C");
            let trace = played(&format!("protocol: 2pc-pa\n{rest}"));
            if trace.blocked_at(trace.len()).is_empty() {
                continue;
            }

            let mut cooperative = trace.scenario.draft();
            cooperative.set_option("termination", 1).unwrap();
            let replay = simulate(&cooperative.build().unwrap());
            let is_stuck = !replay.blocked_at(replay.len()).is_empty();
            counts[usize::from(is_stuck)] += 1;

            assert_eq!(denies_help(&cause(&trace)), is_stuck, "{rest}\n{}", cause(&trace));
            // The verdict is shown at every step, so also before the peer has aborted or heard the decision.
            for cursor in (step + 1..=trace.len()).filter(|at| !trace.blocked_at(*at).is_empty()) {
                let why = Verdict::at(&trace, cursor).blocked_why;
                assert!(is_stuck || !denies_help(&why), "{rest}\nstep {cursor}: {why}");
            }
        }
    }
    assert!(counts.iter().all(|count| *count >= 5), "{counts:?}");
}

#[test]
fn the_explanation_of_a_blocked_run_names_a_peer_that_knows_the_outcome() {
    let trace = played(PEER_KNOWS);
    let help = "p1 knows the outcome and could tell p2 and p3, but this protocol asks only C.";
    for text in [cause(&trace), verdict(&trace)] {
        assert!(text.contains(help) && !denies_help(&text), "{text}");
    }

    assert_eq!(
        Twins::of(&trace).unwrap().conclusion,
        "A decision is final, even if nobody has heard of it. Either guess can be wrong, so p2 may not decide alone. \
         p1 knows the outcome and could tell p2, but this protocol asks only C."
    );
}

#[test]
fn the_explanation_of_a_blocked_run_names_a_shard_that_knows_the_outcome() {
    let trace = played(
        "protocol: kv\nscript: T1: w(x) w(y)\nonce the 1st COMMIT from T1 to s1 is in flight: crash T1",
    );
    for text in [cause(&trace), verdict(&trace)] {
        assert!(text.contains("s1 knows the outcome and could tell s2"), "{text}");
        assert!(!denies_help(&text), "{text}");
    }
}

#[test]
fn the_explanation_says_that_participants_must_wait_if_their_read_only_peer_has_restarted() {
    let trace = played(
        "protocol: 2pc-pa\nvotes: read, yes, yes\njust before C's 1st log write: crash C\n\
         at tick 60: crash p1\nat tick 70: recover p1",
    );
    assert!(cause(&trace).contains("p2 and p3 must wait"), "{}", cause(&trace));
}

#[test]
fn the_explanation_of_a_blocked_run_names_a_leader_that_the_published_protocol_would_elect() {
    let scenario = Scenario::from_json(
        r#"{"coordinator": 1, "protocol": "paxos-commit-replicated", "votes": ["yes", "yes", "yes"], "interventions": [
            {"when": {"sent": {"from": "L", "to": "p3", "nth": 1}},
             "what": {"delay": {"message": {"from": "L", "to": "p3", "nth": 1}, "ticks": 100}}},
            {"when": {"step": 29},
             "what": {"cut": {"from": ["a3", "a1", "p1", "a2"], "to": ["L", "p2", "p3", "L2"], "both-ways": true}}}]}"#,
    );
    let trace = simulate(&scenario.unwrap());
    for text in [cause(&trace), verdict(&trace), Twins::of(&trace).unwrap().conclusion] {
        assert!(text.contains("published protocol would elect") && !denies_help(&text), "{text}");
    }
}

fn accounts(trace: &Trace) -> [String; 3] {
    [cause(trace), verdict(trace), Twins::of(trace).expect("the run has twins").conclusion]
}

#[test]
fn an_explanation_names_only_directly_reachable_peers_as_helpers_across_a_partition() {
    for cut in ["between C and p1", "from C to p1"] {
        let trace = played(&format!("protocol: 2pc\nat tick 40: cut the network {cut}"));
        let help = ". p2 and p3 know the outcome and could tell p1, but this protocol asks only C.";
        for text in accounts(&trace) {
            assert!(text.contains(help), "{text}");
        }
    }
}

#[test]
fn an_explanation_names_only_the_nearest_processes_that_know_the_outcome() {
    for (variant, cuts, help) in [
        (
            "paxos-commit",
            ["L, L2 and p3", "p3 and a1, a2, a3, p1"],
            ". p2 knows the outcome and could tell p3, but this protocol asks only L and L2.",
        ),
        (
            "2pc",
            ["C and p2, p3", "p1 and p3"],
            ". p1 knows the outcome and could tell p2 and p3 through another process, but this protocol asks only C.",
        ),
    ] {
        let cuts = cuts.map(|cut| format!("at tick 40: cut the network between {cut}"));
        let trace = played(&format!("protocol: {variant}\n{}", cuts.join("\n")));
        for text in [cause(&trace), verdict(&trace)] {
            assert!(text.contains(help), "{text}");
        }
    }
}

#[test]
fn an_explanation_says_that_a_peer_that_aborted_on_an_empty_log_cannot_help() {
    let trace =
        played("protocol: 2pc\nat tick 1: crash C\nat tick 5: crash p1\nat tick 15: recover p1");
    let reason = "p1 cannot help: it has no record, and cannot rule out that it only read.";
    for text in accounts(&trace) {
        assert!(text.contains("must wait") && text.contains(reason), "{text}");
    }
}
