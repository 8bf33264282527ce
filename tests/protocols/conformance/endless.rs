//! Runs whose retries never end, and slow runs that only resemble them.

use coordinator_engine::{
    analysis::narrate,
    program::Program,
    scenario::{Draft, Fault, Latency, MessageRef, Scenario, Trigger},
    simulate::{continued, simulate, simulate_prefix},
    trace::End,
};
use coordinator_explain::{
    batch::{Batch, Fate, FaultRates, Statistics},
    story::{Ending, Explanation},
};
use coordinator_protocols::protocol::{Convention, ProcessId};
use coordinator_tests::library;

const REFUSED: &str = "protocol: saga-orchestrated\nvotes: yes, no\n";
const UNDO_FAILS: &str =
    "once the 1st message from s1 to O is in flight: all local work of s1 fails";

fn parsed(text: &str) -> Scenario {
    Scenario::from_text(text).expect("it is valid")
}

#[test]
fn a_run_whose_compensation_always_fails_ends_early_as_an_endless_loop() {
    for latency in [Latency::Constant(10), Latency::Uniform(1, 50), Latency::Exponential(10)] {
        let mut draft = parsed(&format!("{REFUSED}{UNDO_FAILS}")).draft();
        draft.environment.latency = latency;
        let scenario = draft.build().expect("it is valid");
        assert_eq!(simulate_prefix(&scenario, 100).end, End::Endless, "{latency}");

        let trace = simulate(&scenario);
        assert_eq!(Ending::of_run(&trace), Ending::Undecided);
        assert_eq!(continued(&trace), None);
        assert!(narrate::end(&trace).contains("would repeat forever"));

        let story = Explanation::of(&trace).to_string();
        assert!(story.contains("s1 failed to compensate step 1 in"), "{story}");
        assert!(story.contains("leaves step 1 in effect"), "{story}");
    }
}

#[test]
fn a_run_whose_step_after_the_pivot_always_fails_ends_early_as_an_endless_loop() {
    let run = "protocol: saga-orchestrated\npivot: 2\nretriable-from: 3\nvotes: yes, yes, fail";
    assert_eq!(simulate_prefix(&parsed(run), 100).end, End::Endless);
}

#[test]
fn retries_continue_while_a_failure_count_runs_down_or_an_intervention_is_pending() {
    let next_forty = "at tick 30: the next 40 pieces of local work of s1 fail";
    for (faults, ending) in [
        (next_forty.to_owned(), Ending::Aborted),
        (format!("dead-letter: 8\n{UNDO_FAILS}"), Ending::Parked),
        (format!("{UNDO_FAILS}\nat tick 20000: the next local work of s1 fails"), Ending::Aborted),
        (format!("{UNDO_FAILS}\nafter step 500: the next local work of s1 fails"), Ending::Aborted),
    ] {
        let trace = simulate(&parsed(&format!("{REFUSED}{faults}")));
        assert_eq!(Ending::of_run(&trace), ending, "{faults}");
    }
    assert_eq!(Ending::of_run(&simulate(&library("saga-pivot"))), Ending::Committed);
}

#[test]
fn retries_continue_until_a_later_retry_triggers_an_intervention() {
    let (orchestrator, service) = (ProcessId(0), ProcessId(1));
    let retry = MessageRef::new(orchestrator, service, 30);
    let timeout = Trigger::AfterTimeout { process: orchestrator, nth: 30 };
    for trigger in [Trigger::Sent(retry), Trigger::Received(retry), timeout] {
        let draft = parsed(&format!("{REFUSED}{UNDO_FAILS}")).draft();
        let draft = draft.with(trigger.clone(), Fault::Fail { process: service, times: 1 });
        let trace = simulate(&draft.build().expect("it is valid"));
        assert_eq!(Ending::of_run(&trace), Ending::Aborted, "{trigger:?}");
    }
}

fn statistics(draft: Draft, rates: FaultRates, seeds: u32) -> Statistics {
    let scenario = draft.build().expect("it is valid");
    let batch = Batch::new(&scenario, rates, Convention::RStar).expect("the rates are possible");
    batch.statistics(0..seeds)
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_longer_patience_limit_does_not_change_the_outcomes_of_a_batch_of_runs() {
    let losses = FaultRates { lost: 300, ..FaultRates::default() };
    let outages = FaultRates { crashed: 300, recover_after: Some(3_000), lost: 0 };
    let slow = "timeout-ticks: 100\nat tick 30: the next 20 pieces of local work of s1 fail";

    for (run, rates, seeds) in [
        (parsed("protocol: paxos-commit-replicated"), losses, 22),
        (parsed("protocol: 3pc-quorum"), outages, 12),
        (library("2pc-coordinator-crash"), FaultRates { crashed: 300, ..losses }, 12),
        (parsed(&format!("{REFUSED}{slow}")), FaultRates::default(), 1),
    ] {
        let [usual, patient] = [600, 20_000].map(|ticks| {
            let mut draft = run.draft();
            draft.environment.patience_ticks = ticks;
            statistics(draft, rates, seeds).fates
        });
        assert_eq!(usual, patient, "{}", run.to_text());
    }
}

#[test]
fn batch_statistics_count_a_saga_that_never_began_as_undecided_and_not_as_waiting() {
    for (faults, fate) in [
        ("at tick 4: crash O\nat tick 104: recover O", Fate::Undecided),
        ("at tick 4: crash O", Fate::Undecided),
        ("at tick 30: crash O", Fate::Waiting),
        ("at tick 1: crash s1", Fate::Waiting),
        ("votes: yes, no\nat tick 30: all local work of s1 fails", Fate::Waiting),
    ] {
        let run = parsed(&format!("protocol: saga-orchestrated\n{faults}"));
        let fates = statistics(run.draft(), FaultRates::default(), 1).fates;
        assert_eq!(fates.into_keys().collect::<Vec<_>>(), [fate], "{faults}");
    }
}

#[test]
fn a_lab_program_that_loops_without_a_retry_ends_where_it_repeats() {
    let source = include_str!("../full_check/bugs/endless-timer.lab");
    let run = |source: &str| {
        let draft = Draft::of_program(&Program::parse(source).expect("it is valid"), 2);
        let (from, to) = (ProcessId(0), ProcessId(1));
        let commit = MessageRef::new(from, to, 2);
        let lost = draft.with(Trigger::Sent(commit), Fault::Drop(commit));
        simulate_prefix(&lost.build().expect("it is valid"), 1_000)
    };

    let rearmed = run(source);
    assert_eq!(rearmed.end, End::Endless);
    assert_eq!(rearmed.messages.iter().filter(|sent| &*sent.name == "INQUIRY").count(), 1);

    let inquiry = "{ send INQUIRY to first(participants); arm root }";
    let echo = "{ send INQUIRY to first(participants) }\n  on INQUIRY from p in READY, COMMITTED { send INQUIRY to p }";
    assert_eq!(run(&source.replace(inquiry, echo)).end, End::Endless);

    // A timer that is armed afresh a few times is no loop.
    let counts = "{ tries += 1; if tries == 9 { commit() } else { arm root } }";
    let source =
        source.replace(inquiry, counts).replace("var silent", "var tries = 0\n  var silent");
    assert_eq!(run(&source).end, End::Quiet);
}
