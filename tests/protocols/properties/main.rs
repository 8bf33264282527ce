//! Random schedules and faults: the protocols keep their properties, replay is exact, and no input makes a parser
//! panic. Each test tries a few hundred cases, and `cargo xtask test sweeps` tries three thousand. To choose the
//! number, run `COORDINATOR_CASES=100000 cargo test --test properties`.

mod advice;
mod anchors;
mod anomalies;
mod batch;
mod blame;
mod captions;
mod causal_past;
mod causes;
mod changed_rules;
mod claims;
mod endless;
mod equal_runs;
mod families;
mod history;
mod isolation;
mod kv;
mod majority;
mod must_wait;
mod outcome_tick;
mod patience;
mod paxos_commit;
mod readers;
mod repairs;
mod replication;
mod rule_sheets;
mod sagas;
mod sentences;
mod store_story;
mod strategies;
mod three_phase;
mod translation;
mod twins;
mod two_phase;
mod waiting;
mod whole_causes;

use coordinator_engine::{
    analysis::{
        costs::MeasuredCosts,
        narrate,
        verdict::{AtomicCommitReason, Monitor, NonTriviality, Reason, Ruling, Verdict},
    },
    scenario::Link,
    simulate::simulate,
};
use coordinator_protocols::protocol::Convention;
use proptest::prelude::*;

use strategies::{any_run, faulty_run};

const CASES: u32 = 256;
/// A violation that more steps could have prevented.
const ENDED_UNDECIDED: Reason =
    Reason::AtomicCommit(AtomicCommitReason::NonTriviality(NonTriviality::EndedUndecided));

proptest! {
    #![proptest_config(ProptestConfig { cases: cases(), ..ProptestConfig::default() })]

    #[test]
    fn no_random_schedule_violates_a_property_of_a_correct_variant(scenario in faulty_run()) {
        let trace = simulate(&scenario);
        let verdict = Verdict::at(&trace, trace.len());
        for property in &verdict.properties {
            prop_assert!(
                property.ruling != Ruling::Violated,
                "{} {}\n{}",
                property.id, property.why, Link::new(scenario.clone()),
            );
        }
    }

    #[test]
    fn a_run_replays_with_the_same_digest_and_can_be_analysed_from_its_start_to_past_its_end(
        scenario in any_run(),
    ) {
        let trace = simulate(&scenario);
        prop_assert_eq!(trace.digest(), simulate(&scenario).digest());
        let middle = trace.len() / 2;
        for cursor in [0, middle, trace.len(), u32::MAX] {
            let measures = MeasuredCosts::of(&trace, cursor, Convention::GrayLamport);
            prop_assert_eq!(measures.by_process.len(), trace.setup.processes.len());
            Verdict::at(&trace, cursor);
            trace.snapshot(cursor);
            narrate::step(&trace, cursor);
        }
    }

    /// The judge of the exhaustive search knows no steps and no words, and rules the same.
    #[test]
    fn the_monitor_and_the_verdict_find_the_same_violation_in_any_run(
        scenario in any_run(), mistake in 0..15u8,
    ) {
        let mut draft = scenario.draft();
        let known = draft.set_option("mistake", mistake);
        let mistaken = known.and_then(|()| draft.build());
        let trace = simulate(&mistaken.unwrap_or(scenario));
        let mut monitor = Monitor::new(trace.scenario.info(), &trace.setup);
        for event in &trace.events {
            monitor.see(&trace.setup, event);
        }
        let verdict = Verdict::at(&trace, trace.len());
        // Nothing is ever broken for good by what has yet to be decided.
        let violated = verdict.properties.iter().find(|property| {
            property.ruling == Ruling::Violated
                && property.reason.termination().is_none()
                && property.reason != ENDED_UNDECIDED
        });
        prop_assert_eq!(monitor.broken(&trace.setup), violated.map(|property| property.id));
    }
}

/// As many as the environment says, or a few hundred.
fn cases() -> u32 {
    // `PROPTEST_CASES` would count for each property alike, however long one takes.
    let wanted = std::env::var("COORDINATOR_CASES").ok();
    wanted.and_then(|wanted| wanted.parse().ok()).unwrap_or(CASES)
}
