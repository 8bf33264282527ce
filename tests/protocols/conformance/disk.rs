//! The safety and blocking of the protocols when a log write fails, or a log is lost or restored from a backup.

use coordinator_engine::{
    analysis::verdict::Verdict,
    explore::{Budget, Goal, Query, QueryResult, Timing, Witness, explore},
    fault::FaultKind,
    scenario::{Draft, Fault},
    simulate::simulate,
};
use coordinator_protocols::protocol::{Decision, Role};
use coordinator_tests::{draft, library};

const RESTART: Budget = Budget { crashes: 1, recoveries: 1, ..Budget::NONE };

fn ask(draft: Draft, goal: Goal, budget: Budget, timing: Timing) -> QueryResult {
    let scenario = draft.build().expect("it is valid");
    let query = Query::new(scenario).with_goal(goal).with_budget(budget).with_timing(timing);
    explore(&query).expect("it can be asked").finish().0
}

/// A schedule that breaks agreement, which must use a fault of this kind.
#[track_caller]
fn breaks_agreement(draft: Draft, kind: FaultKind, budget: Budget, timing: Timing) -> Witness {
    let QueryResult::Found(witness) = ask(draft, Goal::Violated, budget, timing) else {
        panic!("agreement can be broken");
    };
    assert_eq!(witness.property, Some("AC1"));
    let used = |kind| witness.scenario.interventions.iter().any(|it| it.fault.kind() == kind);
    assert!(used(kind), "{:?}", witness.scenario.interventions);
    let trace = simulate(&witness.scenario);
    assert!(trace.refused.is_empty(), "{:?}", trace.refused);
    *witness
}

/// The property that a run of the library breaks.
fn broken_in(id: &str) -> Option<&'static str> {
    let trace = simulate(&library(id));
    assert!(trace.refused.is_empty(), "{id}: {:?}", trace.refused);
    Verdict::at(&trace, trace.len()).violated().map(|broken| broken.id)
}

/// The coordinator tells one participant, loses its log, and presumes the opposite for the other.
#[test]
#[cfg_attr(playground, ignore)]
fn four_2pc_variants_violate_agreement_if_the_coordinator_loses_its_log() {
    let budget = Budget { log_losses: 1, ..RESTART };
    for variant in ["2pc", "2pc-pa", "2pc-pc", "2pc-cooperative"] {
        assert_eq!(
            ask(draft(variant, 2), Goal::Violated, RESTART, Timing::Synchronous),
            QueryResult::None,
            "{variant}: a restart from the log breaks nothing",
        );
        breaks_agreement(draft(variant, 2), FaultKind::LoseLog, budget, Timing::Synchronous);
    }
    assert_eq!(broken_in("2pc-log-lost"), Some("AC1"));
}

/// A participant forgets that it has committed, asks again, and is told the presumption.
#[test]
fn a_restored_backup_breaks_agreement_once_the_coordinator_has_forgotten() {
    let budget = Budget { log_restores: 1, ..RESTART };
    for variant in ["2pc", "2pc-pa"] {
        breaks_agreement(draft(variant, 2), FaultKind::SetBackLog, budget, Timing::Synchronous);
    }
    assert_eq!(broken_in("2pc-log-set-back"), Some("AC1"));
}

/// Whoever stops at a failed write can do no harm that a crash at the same place could not.
#[test]
fn a_failed_log_write_can_block_but_violates_no_safety_property() {
    let faults = Budget { failed_writes: 1, recoveries: 1, ..Budget::NONE };
    safe_and_blocking(FaultKind::FailWrite, Budget { failed_writes: 1, ..Budget::NONE }, faults);
    assert_eq!(outcomes_of("2pc-write-fails"), [Some(Decision::Abort); 3]);
}

/// The record may be there after all: what counts is what the log holds after the restart.
#[test]
fn a_log_write_with_an_unknown_result_can_block_but_violates_no_safety_property() {
    let alone = Budget { uncertain_writes: 1, ..Budget::NONE };
    safe_and_blocking(FaultKind::UncertainWrite, alone, Budget { recoveries: 1, ..alone });
    assert_eq!(outcomes_of("2pc-write-uncertain"), [Some(Decision::Commit); 3]);
}

/// Two-phase commit is safe with these faults and restarts, and with the faults alone it can block.
#[track_caller]
fn safe_and_blocking(kind: FaultKind, faults: Budget, with_restart: Budget) {
    for variant in ["2pc", "2pc-pa", "2pc-pc"] {
        let safe = ask(draft(variant, 2), Goal::Violated, with_restart, Timing::Synchronous);
        assert_eq!(safe, QueryResult::None, "{variant}");
        let blocked = ask(draft(variant, 2), Goal::Blocked, faults, Timing::Synchronous);
        let QueryResult::Found(witness) = blocked else {
            panic!("{variant} blocks while C is down");
        };
        let used = witness.scenario.interventions.iter().any(|it| it.fault.kind() == kind);
        assert!(used, "{:?}", witness.scenario.interventions);
    }
}

/// What the participants of a run of the library decide, which breaks no property.
fn outcomes_of(id: &str) -> Vec<Option<Decision>> {
    assert_eq!(broken_in(id), None);
    let trace = simulate(&library(id));
    Verdict::at(&trace, trace.len()).decisions[1..].to_vec()
}

/// With F = 1, every process on a machine of its own and one ballot for each of the two leaders.
///
/// That it breaks if an acceptor forgets and comes back is shown by a run of the library.
#[test]
#[cfg_attr(playground, ignore)]
fn paxos_commit_is_safe_after_a_lost_log_if_that_process_never_restarts() {
    let draft = draft("paxos-commit", 1)
        .with_option("faults", 1)
        .with_option("initiator", 0)
        .with_option("machines", 2)
        .with_option("rounds", 1);
    let stays_away = Budget { crashes: 1, log_losses: 1, timeouts: Some(1), ..Budget::NONE };
    let result = ask(draft, Goal::Violated, stays_away, Timing::Asynchronous);
    assert_eq!(result, QueryResult::None);
}

#[test]
fn a_library_run_violates_agreement_when_an_acceptor_loses_its_log() {
    let scenario = library("paxos-commit-log-lost");
    let acceptors = scenario.setup().with_role(Role::Acceptor);
    let forgets = |fault: &Fault| matches!(fault, Fault::LoseLog(id) if acceptors.contains(*id));
    assert!(scenario.interventions.iter().any(|it| forgets(&it.fault)));
    assert_eq!(broken_in("paxos-commit-log-lost"), Some("AC1"));
}
