//! In Paxos Commit, every running participant that can reach a majority of the acceptors decides.
#![cfg(not(playground))]

use coordinator_engine::{
    scenario::{Draft, Fault, Latency, Link, Trigger},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::compare::ModelLimit;
use coordinator_protocols::protocol::{OutcomeStatus, ProcessId, ProcessSet, Role};
use coordinator_tests::draft;

use crate::causes::Dice;

const REPLICATED: [&str; 2] = ["paxos-commit-replicated", "faster-paxos-commit-replicated"];

/// The results of a sample.
#[derive(Debug, Default)]
struct Tally {
    /// The number of runs in which a running participant can reach a majority.
    with_majority: u32,
    /// The number of those in which it waits, but would decide with more ballots.
    out_of_ballots: u32,
    /// The links of those in which it waits for any other reason.
    failures: Vec<String>,
}

/// Returns a moment of the commit, or of the takeover that follows the participants' timeout.
fn moment(dice: &mut Dice) -> Trigger {
    let tick = if dice.below(3) > 0 { dice.below(60) } else { 200 + dice.below(100) };
    Trigger::Tick(tick.try_into().expect("it is small"))
}

/// Crashes up to `faults` + 1 machines for good, and in half of the runs splits the machines in two.
fn disturbed(mut draft: Draft, faults: u8, dice: &mut Dice) -> Trace {
    let setup = draft.setup();
    let mut machines: Vec<ProcessSet> = setup.ids().map(|id| setup.on_host_of(id)).collect();
    machines.sort_by_key(|machine| machine.into_iter().next());
    machines.dedup();

    let from: ProcessSet =
        machines.iter().copied().filter(|_| dice.below(3) == 0).flatten().collect();
    let to = setup.ids().collect::<ProcessSet>().without(from);
    if dice.below(2) == 0 && !from.is_empty() && !to.is_empty() {
        draft = draft.with(moment(dice), Fault::Cut { from, to, both_ways: true });
    }

    for _ in 0..=dice.below(usize::from(faults) + 1) {
        // The standbys matter only once the first leader, whose machine comes first, is lost.
        let place = if dice.below(3) == 0 { 0 } else { dice.below(machines.len()) };
        let victim = machines.remove(place).into_iter().next().expect("a machine has a process");
        draft = draft.with(moment(dice), Fault::Crash(victim));
    }

    simulate(&draft.build().expect("the run is valid"))
}

/// Returns whether the running participants that can reach a majority have all decided, or `None`
/// if there are none.
fn majority_decides(trace: &Trace) -> Option<bool> {
    let end = trace.snapshot(trace.len());
    let view = |id: ProcessId| &end.processes[id.index()];
    let acceptors = trace.setup.with_role(Role::Acceptor);
    let has_majority = |id: &ProcessId| {
        let is_reached = |other: &ProcessId| view(*other).up && end.connected(*id, *other);
        let reached: ProcessSet = acceptors.into_iter().filter(is_reached).collect();
        view(*id).up && 2 * reached.len() > acceptors.len()
    };

    let able = trace.setup.workers().into_iter().filter(has_majority);
    able.map(|id| matches!(view(id).status.outcome_status, OutcomeStatus::Decided(_))).min()
}

/// Simulates `each` runs of three participants for each variant, and each F from 1 to 3.
fn sample(variants: [&str; 2], rounds: u8, each: u32) -> Tally {
    let (mut tally, mut dice) = (Tally::default(), Dice(1));
    for (variant, faults) in variants.into_iter().flat_map(|id| [(id, 1), (id, 2), (id, 3)]) {
        for seed in 0..each {
            let mut calm = Draft { seed, ..draft(variant, 3) };
            calm.environment.latency = Latency::Uniform(5, 15);
            let calm = calm.with_option("faults", faults).with_option("rounds", rounds);
            let trace = disturbed(calm, faults, &mut dice);
            let Some(decides) = majority_decides(&trace) else { continue };

            tally.with_majority += 1;
            if decides {
                continue;
            }

            let unlimited = trace.scenario.draft().with_option("rounds", 16);
            let replay = simulate(&unlimited.build().expect("the run is valid"));
            if majority_decides(&replay) == Some(true) {
                assert_ne!(ModelLimit::of(&trace), Some(ModelLimit::Leaders));
                tally.out_of_ballots += 1;
            } else {
                tally.failures.push(Link::new(trace.scenario).address());
            }
        }
    }

    let Tally { with_majority, out_of_ballots, failures } = &tally;
    println!(
        "{variants:?}, rounds {rounds}: {with_majority} runs with a majority, {out_of_ballots} out of ballots, {} other waits",
        failures.len()
    );
    tally
}

#[test]
fn a_participant_that_reaches_a_majority_decides() {
    let each = crate::cases().div_ceil(4);
    for rounds in [1, 3] {
        let tally = sample(REPLICATED, rounds, each);
        assert!(tally.failures.is_empty(), "{tally:?}");
        assert!(tally.with_majority > 3 * each, "{tally:?}");
        assert!(rounds == 1 || tally.out_of_ballots * 100 <= tally.with_majority, "{tally:?}");
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn with_only_two_leaders_a_participant_that_reaches_a_majority_can_stay_undecided() {
    let each = crate::cases().max(crate::CASES).div_ceil(4);
    assert_ne!(sample(["paxos-commit", "faster-paxos-commit"], 3, each).failures, [""; 0]);
}
