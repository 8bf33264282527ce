//! Explanations and crash maps agree with the runs that they describe.

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    fault::Fault,
    scenario::{LIBRARY, Link, Scenario, Trigger, entry},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Beat, CrashMap, Ending, Explanation};
use coordinator_protocols::protocol::Decision;
use coordinator_tests::{golden::head_of, library};

fn run(text: &str) -> Trace {
    simulate(&Scenario::from_text(text).expect("the run is valid"))
}

fn letters(trace: &Trace, process: &str, restart: bool) -> String {
    let letter = |result| match result {
        Ending::Committed => 'c',
        Ending::Aborted => 'a',
        Ending::Blocked => 'B',
        Ending::Violated => 'X',
        _ => '?',
    };
    let map = CrashMap::of(trace, process, restart).expect("the process exists");
    map.moments.iter().map(|it| letter(it.result)).collect()
}

/// Asserts the limits that hold for the explanation of any run.
fn assert_well_formed(trace: &Trace, name: &str) -> usize {
    let Explanation { beats, cause, .. } = Explanation::of(trace);
    let covered: Vec<u32> = beats.iter().flat_map(|it| it.first_step..=it.last_step).collect();
    assert_eq!(covered, (1..=trace.len()).collect::<Vec<_>>(), "{name}");
    for Beat { caption, .. } in &beats {
        assert!((1..=25).contains(&caption.split_whitespace().count()), "{name}: {caption}");
    }
    assert!((1..=12).contains(&cause.len()), "{name}: {cause:?}");
    assert!(cause.iter().all(|it| (1..=trace.len()).contains(&it.step)), "{name}: {cause:?}");
    for (number, it) in (1..).zip(&cause) {
        let compares = ["would have", "did not change"].iter().any(|w| it.sentence.contains(w));
        assert_eq!(it.is_counterfactual(), compares, "{name}: {cause:?}");
        assert!(!compares || number == cause.len(), "{name}: {cause:?}");
    }
    beats.len()
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_story_of_every_library_run_covers_all_steps_in_a_few_short_beats() {
    let count = |id| assert_well_formed(&simulate(&library(id)), id);
    let mut counts: Vec<_> = LIBRARY.iter().map(|entry| count(entry.id)).collect();
    counts.sort_unstable();
    assert!(counts[counts.len() / 2] <= 10 && count("2pc-commit") <= 7, "{counts:?}");
}

#[test]
fn runs_with_1_to_32_participants_random_latencies_and_a_crash_are_explained() {
    for protocol in
        ["2pc", "3pc", "e3pc", "paxos-commit", "saga-orchestrated", "saga-choreographed"]
    {
        for (seed, size) in (0..).zip([1, 2, 3, 5, 32]) {
            let text = format!(
                "protocol: {protocol}\nparticipants: {size}\nlatency: exponential 20\nseed: {seed}"
            );
            let Ok(scenario) = Scenario::from_text(&text) else {
                assert!([1, 32].contains(&size), "{text}");
                continue;
            };
            let first = scenario.setup().ids().next().unwrap();
            let crashed = scenario.draft().with(Trigger::Step(3 + seed), Fault::Crash(first));
            assert_well_formed(&simulate(&scenario), &text);
            assert_well_formed(&simulate(&crashed.build().unwrap()), &text);
        }
    }
}

#[test]
fn a_fault_that_does_not_change_the_outcome_is_not_a_cause() {
    let trace = run(
        "protocol: 2pc\nparticipants: 3\nafter step 2: duplicate the 1st message from C to p1\njust before C's 1st log write: crash C",
    );
    let sentences: Vec<_> =
        Explanation::of(&trace).cause.into_iter().map(|it| it.sentence).collect();
    assert!(sentences.iter().any(|it| it.starts_with("C crashed after")), "{sentences:?}");
    assert!(!sentences.iter().any(|it| it.contains("duplicated")), "{sentences:?}");
}

#[test]
fn the_cause_of_a_blocked_run_names_the_last_partition_and_not_only_a_healed_partition() {
    let trace = simulate(&library("e3pc-decides"));
    let is_cut =
        |step: &u32| trace.events_of(*step).iter().any(|it| matches!(it, Event::Cut { .. }));
    let last_cut = (0..trace.len()).rfind(is_cut).unwrap() + 1;
    assert!(Explanation::of(&trace).cause.iter().any(|it| it.step == last_cut));
}

#[test]
fn the_replay_without_faults_keeps_a_reordering_of_messages() {
    let head = head_of(entry("checkout-sold-out").unwrap());
    let trace = run(&format!(
        "{head}\nafter step 5: deliver the 1st message from O2 to Inventory next\nat tick 900: crash Shipping"
    ));
    let cause = Explanation::of(&trace).cause;
    let last = cause.last().unwrap();
    assert_eq!(last.sentence, "The crash did not change the outcome.");
    assert!(last.is_counterfactual());
}

#[test]
fn an_outcome_mentions_a_read_only_transaction_and_a_reservation_that_remains() {
    assert_eq!(
        Explanation::of(&run("protocol: 2pc-pa\nvotes: read, read")).result,
        Ending::ReadOnly
    );
    let held = Explanation::of(&run("protocol: checkout\nparticipants: 3\nafter step 26: crash O"))
        .outcome;
    assert_eq!(held, "The saga is completed, but locks or reservations are still held.");
}

#[test]
fn crash_maps_show_the_blocking_window_the_commit_point_and_known_mistakes() {
    let of = |settings: &str, process, restart| {
        letters(&run(&format!("{settings}\nparticipants: 3")), process, restart)
    };
    assert_eq!(of("protocol: 2pc", "C", false), "aBBBBBBBBBBBBBBBBBBBBBBBBcccccccccccccc");
    assert_eq!(of("protocol: 2pc", "c", true), "aaaaaaaaaaaaaaaaaaaaaaccccccccccccccccc");
    assert_eq!(
        of("protocol: 3pc", "C", false),
        "aaaaaaaaaaaaaaaaaaaaaacccccccccccccccccccccccccccccccc"
    );
    assert_eq!(
        of("protocol: 2pc\nmistake: m1", "p1", true),
        "aaaaaaaaaaaaaXXXccccccccccccccccccccccc"
    );
    assert_eq!(
        of("protocol: 2pc\nmistake: m2", "C", true),
        "aaaaaaaaaaaaaaaaaaaaaaXXccccccccccccccc"
    );
    let paxos = Link::parse("1yFtITAMADHBheG9zLWNvbW1pdAICAA6z58z6Dg").unwrap().scenario;
    assert_eq!(
        letters(&simulate(&paxos), "L", false),
        "aaacccccccccccccccccccccccccccccccccccccccc"
    );
}

#[test]
fn a_crash_map_agrees_with_separate_runs_and_keeps_the_faults_of_the_run() {
    for (id, name) in
        [("2pc-coordinator-recovers", "C"), ("3pc-split-brain", "p2"), ("2pc-lost-vote", "p1")]
    {
        let trace = simulate(&library(id));
        let (process, map) =
            (trace.setup.named(name).unwrap(), CrashMap::of(&trace, name, false).unwrap());
        for step in 1..=trace.len() {
            let result = map.moments.iter().find(|it| it.step == step).map(|it| it.result);
            let is_up = trace.snapshot(step).processes[process.index()].up;
            assert_eq!(result.is_some(), is_up, "{id}, step {step}");
            let mut draft = trace.scenario.draft().with(Trigger::Step(step), Fault::Crash(process));
            draft.interventions.rotate_right(1);
            let run = simulate(&draft.build().unwrap());
            let verdict = Verdict::at(&run, run.len());
            let expected = match verdict.decisions.iter().flatten().next() {
                _ if run.refused.iter().any(|it| it.intervention == 0) => None,
                _ if verdict.violated().is_some() => Some(Ending::Violated),
                _ if !verdict.blocked.is_empty() => Some(Ending::Blocked),
                Some(Decision::Commit) => Some(Ending::Committed),
                Some(Decision::Abort) => Some(Ending::Aborted),
                None => Some(Ending::Undecided),
            };
            assert_eq!(result, expected, "{id}, step {step}");
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_crash_map_of_a_long_run_tries_evenly_spaced_steps() {
    let trace = run("protocol: 3pc\nparticipants: 32");
    let map = CrashMap::of(&trace, "C", false).unwrap();
    assert!(map.stride > 1 && map.moments.len() < trace.steps.len(), "{} steps", trace.len());
    assert!(map.moments.windows(2).all(|pair| pair[0].step + map.stride == pair[1].step));
}

#[test]
fn a_charge_that_a_crash_prevents_is_not_narrated_as_a_charge() {
    let trace = run("protocol: checkout\nparticipants: 3\n\
                     just before s2's 1st log write: crash s2\nat tick 80: recover s2");
    let beats = Beat::all(&trace.with_shop_names());
    let count = |words| beats.iter().filter(|it| it.caption.contains(words)).count();
    assert_eq!((count("Payment tries to charge $30"), count("Payment charges $30")), (1, 1));
}
