use alloc::format;

use coordinator_engine::{
    analysis::verdict::Verdict,
    registry::ProtocolId,
    scenario::{Draft, Scenario, Trigger, entry},
    simulate::simulate,
};

use super::{
    Period::{Never, Open, Ticks},
    *,
};

fn locked_longest(trace: &Trace) -> usize {
    LockTimes::longest(trace).expect("the run has an order").0
}

fn at_end(trace: &Trace) -> (Period, Period) {
    let times = LockTimes::at(trace, trace.len()).expect("the run has an order");
    (times.locked, times.half_done)
}

fn library(id: &str) -> Trace {
    simulate(&entry(id).expect("it is in the library").scenario())
}

/// Simulates three participants. A message takes 10 ticks, a forced write 4, and local work 2.
fn run(variant: &str, lines: &str) -> Trace {
    let text = format!("protocol: {variant}\nparticipants: 3\n{lines}\n");
    simulate(&Scenario::from_text(&text).expect("it is valid"))
}

#[test]
fn two_phase_commit_locks_until_the_decision_is_written() {
    let trace = run("2pc", "");
    assert_eq!(at_end(&trace), (Ticks(3 * 10 + 3 * 4 + 2), Never));
    assert_eq!(LockTimes::at(&trace, 0).unwrap().locked, Never);
    assert_eq!(LockTimes::at(&trace, 10).unwrap().locked, Open(trace.at(10).0));
    assert!(matches!(at_end(&library("2pc-coordinator-crash")), (Open(_), Never)));
}

#[test]
fn a_crash_frees_the_row_only_before_the_database_has_prepared() {
    assert_eq!(at_end(&run("2pc", "at tick 5: crash p1")), (Ticks(5), Never));
    assert!(matches!(at_end(&run("2pc", "at tick 20: crash p1")), (Open(_), Never)));

    let restarted = run("2pc", "at tick 20: crash p1\nat tick 200: recover p1");
    assert!(matches!(at_end(&restarted), (Ticks(200..), Never)));
}

#[test]
fn a_split_decision_is_a_half_done_order() {
    for id in ["3pc-split-brain", "m5-majority"] {
        assert!(matches!(at_end(&library(id)), (_, Open(_))), "{id}");
    }
}

#[test]
fn a_saga_is_half_done_from_its_first_step_to_its_last_or_to_its_rollback() {
    // The orchestrated steps take effect at 20, 50 and 80, and the choreographed at 6, 22 and 38.
    assert_eq!(at_end(&run("saga-orchestrated", "")), (Ticks(6), Ticks(80 - 20)));
    assert_eq!(at_end(&run("saga-choreographed", "")), (Ticks(6), Ticks(38 - 6)));
    assert_eq!(at_end(&library("saga-refused")), (Ticks(2 * 6), Ticks(80 - 20)));

    assert!(matches!(
        at_end(&run("saga-orchestrated", "at tick 55: crash O")),
        (Ticks(6), Open(_))
    ));
    assert_eq!(at_end(&run("saga-orchestrated", "at tick 85: crash O")), (Ticks(6), Ticks(60)));
    assert_eq!(at_end(&run("saga-orchestrated", "at tick 1: crash O")), (Never, Never));
}

#[test]
fn a_semantic_lock_counts_until_it_is_released() {
    // The reservation begins at 14, and its release is written at 108.
    assert_eq!(at_end(&run("checkout", "")).0, Ticks(108 - 14));
    for crashed in ["O", "s1"] {
        let trace = run("checkout", &format!("at tick 55: crash {crashed}"));
        assert!(matches!(at_end(&trace).0, Open(_)), "{crashed}");
    }
}

#[test]
fn stores_and_workflows_have_no_lock_times() {
    for id in ["kv-coordinator-crash", "workflow-cancellation"] {
        assert_eq!(LockTimes::at(&library(id), u32::MAX), None, "{id}");
    }
}

#[test]
fn a_crashed_database_keeps_exactly_the_locks_that_its_restart_takes_again() {
    const RESTART: u32 = 150;
    let commits = ProtocolId::all().filter(|id| id.info().family == ProtocolFamily::AtomicCommit);
    let variants = commits.flat_map(|id| id.info().variants.iter().map(move |it| (id, it)));

    for (protocol, variant) in variants {
        let draft =
            Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, 3) };
        let plain = simulate(&draft.clone().build().unwrap());
        let database = LockTimes::at(&plain, 0).unwrap().database;

        for tick in (1..90).step_by(8) {
            let which = format!("{} at {tick}", variant.id);
            let crashed = draft.clone().with(Trigger::Tick(tick), Fault::Crash(database));
            let restarted = crashed.with(Trigger::Tick(RESTART), Fault::Recover(database));
            let trace = simulate(&restarted.build().unwrap());
            let restart = (0..trace.len()).find(|step| {
                trace.events_of(*step).contains(&Event::Recovered { process: database })
            });

            let restart = restart.expect("the database restarts");
            let status =
                &trace.of_groups().snapshot(restart + 1).processes[database.index()].status;
            let while_down = LockTimes::at(&trace, restart).unwrap().locked;
            if status.outcome_status != OutcomeStatus::Undecided {
                assert_eq!(matches!(while_down, Open(_)), status.locks, "{which}");
            }
            if Verdict::at(&trace, trace.len()).violated().is_none() {
                assert_eq!(at_end(&trace).1, Never, "{which}");
            }
        }
    }
}

#[test]
fn a_partition_leaves_the_rows_of_its_far_side_locked() {
    let trace = run("2pc", "at tick 30: cut the network between p2 and C, p1, p3");
    assert_eq!(locked_longest(&trace), 1);
    assert!(matches!(LockTimes::of_row(&trace, trace.len(), 1).unwrap().locked, Open(_)));
}

#[test]
fn a_store_keeps_the_stock_locked_while_the_payment_is_down() {
    assert!(matches!(at_end(&library("checkout-2pc-payment-down")), (Ticks(300..), Never)));
}

#[test]
fn a_stalled_saga_leaves_a_row_locked_only_with_a_semantic_lock() {
    assert!(matches!(at_end(&run("checkout", "at tick 30: crash O")).0, Open(_)));
    assert!(matches!(at_end(&run("saga-orchestrated", "at tick 30: crash O")).0, Ticks(_)));
}

#[test]
fn a_row_that_was_locked_through_an_outage_is_found_after_the_restart() {
    let restarted = run("2pc", "at tick 20: crash p2\nat tick 300: recover p2");
    assert_eq!(locked_longest(&restarted), 1);
}

#[test]
fn a_row_behind_a_healed_partition_is_locked_longest_and_through_a_timeout() {
    let healed = run(
        "2pc",
        "at tick 30: cut the network between p3 and C, p1, p2\nat tick 300: heal the network",
    );
    assert_eq!(locked_longest(&healed), 2);

    let timeout = |nth| LockTimes::of_row(&healed, healed.len(), nth).unwrap().timeout;
    assert_eq!(timeout(0), None);
    assert!(matches!(timeout(2), Some((_, 50..))));
}
