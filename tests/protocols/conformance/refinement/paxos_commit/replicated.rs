//! The placement with a leader beside each of F+1 acceptors.
//!
//! Three leaders have too many schedules to visit, so those are sampled. Five acceptors and three
//! ballots leave room for only one participant in a state of the specification.

use coordinator_checker::Model;
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};

use super::{
    super::{Judge, reference_model},
    *,
};

const VARIANTS: [&str; 2] = ["paxos-commit-replicated", "faster-paxos-commit-replicated"];
const MAX_STEPS: usize = 400;
/// One step in so many is a fault or a timeout. A uniform choice would spend them all at the start.
const DISTURBANCE_ODDS: usize = 10;

fn replicated(variant: &str, faults: u8, votes: &[WorkOutcome]) -> Draft {
    draft(variant, votes).with_option("faults", faults).with_option("rounds", 1)
}

/// Follows seeded random schedules until a step strays. Also returns the specification's last state
/// in each schedule, in words.
fn sampled(draft: Draft, schedules: usize) -> (Covered, Vec<String>) {
    let mut judge = Judge::new(Mapped::new(&draft));
    let model = reference_model::<PaxosCommit>(draft, faults(2, 2, 1, 6));
    let mut runner = TestRunner::deterministic();
    let mut below =
        |end: usize| (0..end).new_tree(&mut runner).expect("nothing is rejected").current();

    let (mut covered, mut ends) = (Covered::default(), Vec::new());
    for _ in 0..schedules {
        let (mut state, mut seen) = (model.initial(), judge.mapping.initial());
        for _ in 0..MAX_STEPS {
            let (rare, usual): (Vec<_>, Vec<_>) = model
                .steps(&state)
                .into_iter()
                .partition(|step| step.fault().is_some() || matches!(step, ScheduleStep::Fire(..)));
            let is_rare = usual.is_empty() || (!rare.is_empty() && below(DISTURBANCE_ODDS) == 0);
            let steps = if is_rare { rare } else { usual };
            if steps.is_empty() {
                break;
            }

            let step = &steps[below(steps.len())];
            let Some(after) = model.next(&state, step) else { continue };
            match judge.follow((&state, &seen), step, &after, &mut covered) {
                Ok(next) => (state, seen) = (after, next),
                Err(stray) => return (Covered { stray: Some(stray), ..covered }, ends),
            }
        }
        ends.push(judge.mapping.info.describe(seen));
    }
    (covered, ends)
}

#[test]
fn sampled_schedules_with_replicated_leaders_refine_the_specification() {
    for variant in VARIANTS {
        for (faults, votes) in [(1, &[YES, YES][..]), (2, &[YES])] {
            let (covered, ends) = sampled(replicated(variant, faults, votes), 200);
            let name = format!("{variant}, F = {faults}");
            assert_eq!(covered.stray, None, "{name}");
            assert!(covered.actions.iter().eq(&with_short_cut()), "{name}: {covered:?}");

            let proposal = format!("ballot {}: prepared", faults + 1);
            assert!(ends.iter().any(|end| end.contains(&proposal)), "{name}: no {proposal}");
        }
    }
}

#[test]
fn sampled_schedules_with_replicated_leaders_break_the_refinement_for_every_mistake() {
    for (faults, mistake) in [1, 2].into_iter().flat_map(|f| [(f, 1), (f, 2), (f, 3), (f, 4)]) {
        let draft = replicated(VARIANTS[0], faults, &[YES]).with_option("mistake", mistake);
        assert!(sampled(draft, 5_000).0.stray.is_some(), "F = {faults}, mistake {mistake}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_schedule_with_replicated_leaders_and_a_premature_timeout_refines_the_specification() {
    refines(replicated(VARIANTS[0], 1, &[YES]), faults(0, 0, 0, 1), &with_short_cut());
}
