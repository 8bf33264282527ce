//! Fixes, safeguards and moved crashes of the library's runs.

use coordinator_engine::{
    event::Event,
    fault::{Fault, FaultKind},
    scenario::{Draft, LIBRARY, Link, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Advice, Ending, Fix, MovedCrash, Safeguard};
use coordinator_tests::library;

fn run(text: &str) -> Trace {
    simulate(&Scenario::from_text(text).expect("it is a scenario"))
}

fn opened(link: &str) -> Trace {
    let link = Link::parse(link).expect("it is a link");
    let trace = simulate(&link.scenario);
    assert!(link.check.is_none_or(|it| it == trace.digest()) && trace.refused.is_empty());
    trace
}

/// Returns the kind and the process of each intervention that takes effect, in the order of the scenario.
fn faults(trace: &Trace) -> Vec<(FaultKind, Option<&str>)> {
    let all = (0..).zip(&trace.scenario.interventions);
    let taken =
        all.filter(|(place, _)| trace.steps.iter().any(|it| it.intervention == Some(*place)));
    taken
        .map(|(_, it)| (it.fault.kind(), it.fault.process().map(|id| trace.setup.name(*id))))
        .collect()
}

fn has_mistake(run: &Scenario) -> bool {
    run.info().option("mistake").is_some_and(|place| run.options.get(place) != 0)
}

#[test]
fn every_library_run_with_a_mistake_has_a_fix_that_keeps_its_faults() {
    let mut count = 0;
    for entry in LIBRARY.iter().filter(|it| has_mistake(&it.scenario())) {
        let trace = simulate(&entry.scenario());
        let fix = Fix::of(&trace).unwrap_or_else(|| panic!("{} has no fix", entry.id));
        let fixed = opened(&fix.link);
        assert_eq!((fix.variant(), &fixed.scenario), (None, fix.scenario()), "{}", entry.id);
        assert_eq!(faults(&fixed), faults(&trace), "{}", entry.id);
        assert!(
            !matches!(Ending::of_run(&fixed), Ending::Violated | Ending::Unknown),
            "{}",
            entry.id
        );
        let back = fix.safeguard().expect("the fix removes a mistake");
        assert_eq!(opened(&back.link).scenario, trace.scenario, "{}", entry.id);
        // The page names the fix as the safeguard of the fixed run only if that run has an outcome or is blocked.
        assert_ne!(Ending::of_run(&fixed), Ending::Undecided, "{}", entry.id);
        count += 1;
    }
    assert!(count >= 49, "{count}");
}

#[test]
fn the_sentence_of_a_fix_states_the_outcome_of_the_fixed_run() {
    let sentence =
        |id| Fix::of(&simulate(&library(id)).with_shop_names()).expect("it has one").sentence;
    assert_eq!(
        sentence("m16-key-after-effect"),
        "With the fix and the same crash, the order completes, and nothing takes effect twice."
    );
    assert_eq!(
        sentence("m4-aborts-alone"),
        "With the fix and the same crash, no guarantee is broken, but both databases wait for a repair."
    );
}

#[test]
fn the_fix_of_a_run_without_a_mistake_is_the_nearest_protocol_variant_that_survives_its_faults() {
    let variant = |trace: &Trace| Fix::of(trace).and_then(|it| it.variant());
    assert_eq!(variant(&simulate(&library("2pc-coordinator-crash"))), Some("Paxos Commit"));
    let one_knows = run("protocol: 2pc\nparticipants: 3\njust after C's 4th message: crash C");
    assert_eq!(variant(&one_knows), Some("cooperative 2PC"));
    // Paxos Commit would finish, but only because its acceptors are on neither side of the partition.
    assert_eq!(variant(&simulate(&library("3pc-split-brain"))), Some("quorum 3PC"));
    assert_eq!(Advice::of(&simulate(&library("2pc-commit"))), Advice::default());
}

#[test]
fn a_fix_removes_only_the_mistakes_that_cause_the_violation() {
    let crash = "participants: 3\njust after C's 4th message: crash C";
    let fix =
        Fix::of(&run(&format!("protocol: 3pc-naive\nmistake: m9\n{crash}"))).expect("it has one");
    assert_eq!(fix.safeguard().map(|it| &*it.mistake), Some("M8"));
    assert!(has_mistake(fix.scenario()));
}

#[test]
fn a_crash_after_a_write_that_the_fix_removes_does_not_move_to_a_later_write() {
    // The second write is the key of T2 with the mistake, but the compensation without it.
    let trace = run("protocol: saga-orchestrated\nmistake: m16\nvotes: yes, yes, no\n\
         just after s1's 1st log write: crash s1\nat tick 40: recover s1\n\
         just after s2's 2nd log write: crash s2\nat tick 900: recover s2");
    let crashed_at = |trace: &Trace| {
        let is_crash = |step: &u32| {
            trace.events_of(*step).iter().any(|it| matches!(it, Event::Crashed { .. }))
        };
        trace.at((0..trace.len()).rfind(is_crash).expect("s2 crashes") + 1)
    };
    let fixed = opened(&Fix::of(&trace).expect("it has one").link);
    assert_eq!(crashed_at(&fixed), crashed_at(&trace));
}

#[test]
fn a_fix_names_a_needless_fault_that_cannot_happen_with_it() {
    let wrong = "protocol: 2pc\nmistake: m27\nvotes: yes, read\n";
    assert!(Fix::of(&run(wrong)).is_some());
    let lost = "once the 2nd message from C to p2 is in flight: drop the 2nd message from C to p2";
    let trace = run(&format!("{wrong}{lost}"));
    assert_eq!((Ending::of_run(&trace), &trace.refused[..]), (Ending::Violated, &[][..]));
    let sentence = Fix::of(&trace).expect("it has one").sentence;
    assert!(sentence.starts_with("With the fix, ") && sentence.contains("lacks the lost message"));
}

#[test]
fn a_safeguard_names_a_mistake_that_causes_a_violation_only_under_the_faults_of_the_run() {
    for (id, mistake) in [
        ("saga-events-outbox", "M21"),
        ("paxos-commit-two-leaders", "M10"),
        ("saga-duplicate", "M14"),
        ("saga-events-duplicate", "M14"),
        ("saga-late-step", "M17"),
        ("2pc-participant-crash", "M1"),
    ] {
        let trace = simulate(&library(id));
        let all = Safeguard::all(&trace);
        assert_eq!(all.first().map(|it| &*it.mistake), Some(mistake), "{id}");
        for broken in all.iter().map(|it| opened(&it.link)) {
            assert_eq!(
                (Ending::of_run(&broken), faults(&broken)),
                (Ending::Violated, faults(&trace))
            );
            let calm = Draft { interventions: vec![], ..broken.scenario.draft() };
            assert_ne!(Ending::of_run(&simulate(&calm.build().unwrap())), Ending::Violated, "{id}");
        }
    }
    for id in ["saga-events-refused", "2pc-abort", "2pc-coordinator-crash", "m21-no-outbox"] {
        assert_eq!(Safeguard::all(&simulate(&library(id))), [], "{id}");
    }
}

#[test]
fn a_moved_crash_keeps_its_downtime_and_ends_as_the_crash_map_predicts() {
    let downtime = |trace: &Trace| {
        let steps = trace.steps.iter().filter_map(|it| Some((it.at.0, it.intervention?)));
        let ticks: Vec<u32> = steps
            .filter(|(_, place)| {
                let fault = trace.scenario.interventions[usize::from(*place)].fault;
                matches!(fault, Fault::Crash(_) | Fault::Recover(_))
            })
            .map(|(tick, _)| tick)
            .collect();
        ticks.iter().map(|it| it - ticks[0]).collect::<Vec<_>>()
    };
    for id in
        ["m16-key-after-effect", "m21-no-outbox", "2pc-coordinator-crash", "m29-undone-says-done"]
    {
        let trace = simulate(&library(id));
        let moved = MovedCrash::of(&trace).expect("it has one crash");
        let moments = moved.map().expect("it is valid").moments;
        for moment in &moments {
            let played = simulate(&moved.scenario(moment.step).expect("it is valid"));
            assert_eq!(Ending::of_run(&played), moment.result, "{id}, step {}", moment.step);
            assert_eq!(downtime(&played), downtime(&trace), "{id}, step {}", moment.step);
        }
        let own = moments.iter().find(|it| it.step == moved.step()).expect("it is a moment");
        assert_eq!(own.result, Ending::of_run(&trace), "{id}");
        assert_eq!(own.harm.as_deref() == Some("Runs twice"), id.starts_with("m16"), "{id}");
        assert!(moments.iter().any(|it| it.result != own.result), "{id}");
    }
    for id in ["2pc-commit", "m13-fresh-voter", "2pc-write-fails"] {
        assert!(MovedCrash::of(&simulate(&library(id))).is_none(), "{id}");
    }
}

#[test]
fn a_variant_that_merely_finishes_before_the_partition_is_no_fix() {
    let trace = run("protocol: 3pc-quorum\nat tick 67: cut the network between p3 and C, p1, p2");
    assert_eq!(Ending::of_run(&trace), Ending::Blocked);
    assert_eq!(Fix::of(&trace).map(|fix| fix.sentence), None);
}
