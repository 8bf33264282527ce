//! How long the customer waits for the outcome in each protocol, and which process answers.

use coordinator_engine::{
    event::Event,
    registry::ProtocolId,
    scenario::{Draft, Environment, Fault, Latency, Trigger, entry},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::compare::CustomerWait;
use coordinator_protocols::protocol::{
    Convention, Decision, Described, OutcomeStatus, WorkOutcome,
};

const HOP: u16 = 20;
const WRITE: u16 = 16;

/// The variants that Compare's view of costs shows.
const VARIANTS: [&str; 8] = [
    "2pc",
    "2pc-pa",
    "2pc-pc",
    "3pc",
    "paxos-commit-replicated",
    "faster-paxos-commit-replicated",
    "saga-orchestrated",
    "saga-choreographed",
];

/// Returns a run of two databases, in which the second votes `vote`.
fn draft(variant: &str, convention: Convention, vote: WorkOutcome) -> Draft {
    let (protocol, variant) = ProtocolId::variant(variant).expect("it is built in");
    let mut draft = Draft::new(protocol, 2);
    draft.options = protocol.info().options_of(variant);
    (protocol.info().describe)(&mut draft.options, Described { convention, colocated: false });
    draft.votes[1] = vote;
    draft.environment = Environment {
        latency: Latency::Constant(HOP),
        force_ticks: WRITE,
        work_ticks: 0,
        timeout_ticks: 180,
        patience_ticks: 1_800,
        slow: None,
    };
    draft
}

fn run(draft: Draft) -> Trace {
    simulate(&draft.build().expect("it is valid"))
}

/// Returns the process, ticks and hops of each variant.
fn waits(convention: Convention, vote: WorkOutcome) -> [String; 8] {
    VARIANTS.map(|variant| {
        let trace = run(draft(variant, convention, vote));
        CustomerWait::of(&trace).map_or_else(String::new, |wait| {
            format!("{} {} {}", trace.setup.name(wait.process), wait.ticks, wait.hops)
        })
    })
}

#[test]
fn the_customers_wait_in_two_phase_commit_ends_when_the_commit_record_is_on_disk() {
    let trace = run(draft("2pc", Convention::RStar, WorkOutcome::Done));
    let wait = CustomerWait::of(&trace).expect("it commits");
    assert_eq!((trace.setup.name(wait.process), wait.ticks, wait.hops), ("C", 72, 2));
}

#[test]
fn the_customers_wait_ends_at_the_leader_unless_the_leader_does_not_learn_of_commits() {
    assert_eq!(
        waits(Convention::RStar, WorkOutcome::Done),
        ["C 72 2", "C 72 2", "C 88 2", "C 128 4", "L 92 3", "p1 92 3", "O 160 4", "bus 88 2"]
    );
    assert_eq!(
        waits(Convention::RStar, WorkOutcome::Refused),
        ["C 72 2", "C 56 2", "C 72 2", "C 72 2", "L 40 2", "p1 60 3", "O 232 6", "bus 124 3"]
    );
}

#[test]
fn the_customers_wait_ends_at_an_initiating_participant_before_it_logs_the_outcome() {
    assert_eq!(
        waits(Convention::GrayLamport, WorkOutcome::Done),
        [
            "p1 128 4", "p1 128 4", "p1 128 4", "p1 184 6", "p1 148 5", "p1 128 4", "O 160 4",
            "bus 88 2"
        ]
    );
}

#[test]
fn the_customers_wait_ends_as_soon_as_the_answering_participant_has_refused() {
    let mut refusal = draft("faster-paxos-commit", Convention::RStar, WorkOutcome::Done);
    refusal.votes[0] = WorkOutcome::Refused;
    refusal.environment.work_ticks = 3;
    let wait = CustomerWait::of(&run(refusal)).expect("it aborts");
    assert_eq!((wait.ticks, wait.hops), (u32::from(HOP) + 3, 1));
}

#[test]
fn a_crash_of_any_process_just_after_the_customer_is_answered_does_not_change_the_outcome() {
    let outcomes = [(WorkOutcome::Done, Decision::Commit), (WorkOutcome::Refused, Decision::Abort)];
    for variant in VARIANTS {
        for convention in [Convention::RStar, Convention::GrayLamport] {
            for (vote, outcome) in outcomes {
                check_crashes(&draft(variant, convention, vote), outcome);
            }
        }
    }
}

/// Crashes each machine just after the wait, restarts it, and checks every later decision.
fn check_crashes(draft: &Draft, outcome: Decision) {
    let plain = run(draft.clone());
    let wait = CustomerWait::of(&plain).expect("it ends");
    let writing = wait.ticks - wait.hops * u32::from(HOP);
    assert_eq!(writing % u32::from(WRITE), 0, "the rest is whole writes: {draft:?}");

    for process in plain.setup.ids() {
        let crashed = draft
            .clone()
            .with(Trigger::Tick(wait.ticks + 1), Fault::Crash(process))
            .with(Trigger::Tick(wait.ticks + 400), Fault::Recover(process));
        for event in &run(crashed).events {
            if let Event::Changed { status, .. } = event
                && let OutcomeStatus::Decided(decision) = status.outcome_status
            {
                assert_eq!(decision, outcome, "{process:?} crashes in {draft:?}");
            }
        }
    }
}

#[test]
fn the_customers_wait_is_not_measured_in_a_run_with_a_fault_or_a_mistake() {
    let mut mistaken =
        Draft::clone(&entry("m2-commit-before-force").expect("it exists").scenario());
    mistaken.interventions.clear();
    assert_eq!(CustomerWait::of(&run(mistaken)), None);

    let crash = entry("2pc-coordinator-recovers").expect("it exists").scenario();
    assert_eq!(CustomerWait::of(&simulate(&crash)), None);
}
