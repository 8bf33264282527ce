//! A choreographed saga that broadcasts a failure to all earlier services: its costs, the order of its compensations,
//! and its termination.

use std::collections::BTreeSet;

use coordinator_engine::{
    analysis::verdict::{Reason, Ruling, SagaReason, Verdict},
    explore::{Budget, QueryResult},
    scenario::{Fault, Trigger},
    trace::Trace,
};
use coordinator_protocols::protocol::{Phase, ProcessId};
use coordinator_tests::draft;

use crate::protocol::sagas::{counted, every_schedule_within, is_kept, play, played, refused_at};

#[test]
#[cfg_attr(playground, ignore)]
fn the_costs_of_a_saga_that_broadcasts_its_failure_match_the_formulas() {
    for n in 1..=64u8 {
        for k in 1..=n {
            let steps = u32::from(k);
            let of = |delivery| {
                let draft =
                    draft("saga-choreographed-fan-out", n).with_option("delivery", delivery);
                let (messages, delays, ..) = counted(refused_at(draft, k));
                (messages, delays)
            };
            let back = u32::from(k != 1);
            assert_eq!(of(0), (3 * steps - 2, steps + back), "n = {n}, k = {k}");
            let delays = 2 * (steps - 1) + 1 + 2 * back;
            assert_eq!(of(1), (4 * steps - 3, delays), "n = {n}, k = {k}");
        }
        let steps = u32::from(n);
        let completed = counted(draft("saga-choreographed-fan-out", n));
        assert_eq!(completed, (steps, steps, steps, steps), "nothing fails");
    }
}

/// k events bring about all that happens: what is told to the bus alone is left out.
#[test]
fn a_saga_that_broadcasts_a_failure_at_step_k_reacts_to_k_distinct_events() {
    for k in 1..=12u8 {
        let trace = play(refused_at(draft("saga-choreographed-fan-out", 12), k));
        let (bus, service) = (ProcessId(0), |step: u8| ProcessId(step));
        let reacted: BTreeSet<&str> = trace
            .messages
            .iter()
            .filter(|message| message.phase != Phase::Receipt)
            .filter(|message| message.to != bus || message.from == service(k))
            .map(|message| &*message.name)
            .collect();
        assert_eq!(reacted.len(), usize::from(k), "{reacted:?}");
        let failed = format!("T{k} failed");
        let heard: Vec<ProcessId> =
            trace.messages.iter().filter(|it| it.name == failed).map(|it| it.to).collect();
        assert_eq!(heard, (0..k).map(service).collect::<Vec<_>>(), "the bus, and all before");
    }
}

#[test]
fn compensations_may_run_in_any_order_only_if_the_saga_broadcasts_its_failure() {
    for id in ["saga-events-fan-out", "saga-events-fan-out-lost"] {
        let trace = played(id);
        let verdict = Verdict::at(&trace, trace.len());
        assert!(verdict.properties.iter().all(is_kept), "{id}");
        let reason = &verdict.property("S3").expect("it is judged").reason;
        let Reason::Saga(SagaReason::Independent(Some((place, _)))) = reason else {
            panic!("{reason:?}");
        };
        assert_eq!(place.step, 0, "the first compensation that came too early is C1");
    }
    // Who promises an order is held to it.
    let trace = played("m19-forward-order");
    let verdict = Verdict::at(&trace, trace.len());
    assert_eq!(verdict.property("S3").map(|it| it.ruling), Some(Ruling::Violated));
}

/// The receipt of one does not stand for those of the others; the bus gives none before the end.
#[test]
fn a_failure_event_is_resent_only_to_services_that_have_not_acknowledged_it() {
    let failure = |trace: &Trace| -> Vec<(u8, bool)> {
        let named = trace.messages.iter().filter(|message| message.name == "T3 failed");
        named.map(|message| (message.to.0, message.again)).collect()
    };
    let trace = played("saga-events-fan-out-lost");
    assert_eq!(failure(&trace), [(0, false), (1, false), (2, false), (0, true), (2, true)]);
}

/// Without an outbox a failure reaches some of the services and never the others.
#[test]
fn without_an_outbox_a_crash_during_a_failure_broadcast_leaves_the_saga_unfinished() {
    let s3 = ProcessId(3);
    let crashed = |mistake, nth| {
        let draft = refused_at(draft("saga-choreographed-fan-out", 3), 3)
            .with_option("mistake", mistake)
            // A receipt comes first; then the failure, to the bus, s1 and s2.
            .with(Trigger::AfterSend { process: s3, nth }, Fault::Crash(s3))
            .with(Trigger::Tick(150), Fault::Recover(s3));
        let trace = play(draft);
        assert!(trace.refused.is_empty(), "{:?}", trace.refused);
        let verdict = Verdict::at(&trace, trace.len());
        assert!(verdict.properties.iter().filter(|it| it.id != "S5").all(is_kept));
        verdict.property("S5").expect("it is judged").ruling
    };
    assert_eq!([1, 2, 3, 4].map(|nth| crashed(0, nth)), [Ruling::Holds; 4], "all is sent again");
    // Once s1 has undone its step it tells the bus so forever.
    let without = [Ruling::Violated, Ruling::Violated, Ruling::Violated, Ruling::Holds];
    assert_eq!([1, 2, 3, 4].map(|nth| crashed(1, nth)), without, "by how many messages have left");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_schedule_with_a_restart_or_message_faults_breaks_a_two_step_saga_that_broadcasts_failure() {
    let refused = |steps| refused_at(draft("saga-choreographed-fan-out", steps), steps);
    let crash = Budget { crashes: 1, recoveries: 1, ..Budget::default() };
    let loss = Budget { losses: 1, duplicates: 1, ..Budget::default() };
    for budget in [crash, loss] {
        assert_eq!(every_schedule_within(budget, refused(2)), QueryResult::None);
    }
}
