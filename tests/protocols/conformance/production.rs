//! The templates of the lesson "Where this runs in production" behave as the lesson says.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::costs::MeasuredCosts,
    explore::{Budget, Goal},
    scenario::Draft,
    simulate::simulate,
};
use coordinator_protocols::protocol::Convention;
use coordinator_tests::templates::{program, source};

use crate::templates::{CRASH, LOSS, found};

const CORRECT: [&str; 2] = ["percolator", "parallel-commits"];

#[test]
fn one_lost_message_exposes_each_planted_bug() {
    let disagreement = Goal::of_text("violated(AC1)");
    for id in CORRECT {
        let planted = format!("{id}-bug");
        assert_eq!(found(&planted, 2, Budget::NONE, &Goal::Violated), None, "{planted}");
        assert!(found(&planted, 2, LOSS, &disagreement).is_some(), "{planted}");
        assert_eq!(found(id, 2, LOSS, &disagreement), None, "{id}");
    }
}

#[test]
fn in_the_production_templates_a_participant_crash_can_block_but_a_coordinator_crash_cannot() {
    let waits_for_coordinator = Goal::of_text("blocked and down(C)");
    assert!(found("2pc", 2, CRASH, &waits_for_coordinator).is_some());
    for id in CORRECT {
        assert_eq!(found(id, 2, CRASH, &waits_for_coordinator), None, "{id}");
        assert!(found(id, 2, CRASH, &Goal::Blocked).is_some(), "{id}");
    }
}

#[test]
fn the_correct_production_templates_violate_no_property_under_a_partition() {
    let partition = Budget { cuts: 1, ..Budget::NONE };
    for id in CORRECT {
        assert_eq!(found(id, 2, partition, &Goal::Violated), None, "{id}");
    }
}

/// The participants of the last two start as `not involved`, which must not count as knowing the outcome.
#[test]
fn parallel_commits_decides_after_one_sequential_forced_write_but_2pc_and_percolator_need_two() {
    // Forced writes and message delays until C decides, and message delays until every process has decided.
    for (id, expected) in
        [("2pc", (2, 2, 3)), ("percolator", (2, 4, 5)), ("parallel-commits", (1, 2, 4))]
    {
        let scenario = Draft::of_program(&program(source(id)), 3).build().expect("it is valid");
        let trace = simulate(&scenario);
        let costs = MeasuredCosts::of(&trace, trace.len(), Convention::Bernstein);
        let coordinator = trace.setup.named("C").expect("it has a coordinator");
        let own = costs.by_process[coordinator.index()];
        assert_eq!((own.write_delays, own.delays, costs.total.delays), expected, "{id}");
    }
}
