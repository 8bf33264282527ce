//! Translates faults between commit protocols and sagas, such as from a coordinator to an orchestrator and back.

use coordinator_engine::{
    scenario::{Draft, Fault, Scenario, Trigger},
    simulate::{edited, simulate},
    trace::Trace,
};
use coordinator_explain::{
    compare::{Side, Under, as_variant},
    story::{Ending, Explanation},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};
use coordinator_tests::{draft, library};

const LEADER: ProcessId = ProcessId(0);
const SAGA: &str = "saga-orchestrated";

fn calm(protocol: &str, size: u8) -> Trace {
    simulate(&draft(protocol, size).build().expect("it is valid"))
}

fn with_fault(trace: &Trace, cursor: u32, fault: Fault) -> Trace {
    let faulty = trace.scenario.draft().with(Trigger::Step(cursor), fault);
    simulate(&faulty.build().expect("it is valid"))
}

/// Switches the protocol, and checks that every intervention still takes effect.
fn switched(trace: &Trace, protocol: &str) -> Trace {
    let carried = edited(&trace.scenario, |own| *own = draft(protocol, trace.setup.participants));
    let other = simulate(&carried.draft.build().expect("it is valid"));

    let is_whole = carried.left_out.is_empty() && other.refused.is_empty();
    assert!(is_whole, "{}\n{}", trace.scenario.to_text(), other.scenario.to_text());
    other
}

#[test]
fn a_leader_crash_in_mid_transaction_leaves_the_translated_2pc_or_saga_run_unfinished() {
    for (from, to, ending) in [("2pc", SAGA, Ending::Undecided), (SAGA, "2pc", Ending::Blocked)] {
        for run in [1, 3].map(|size| calm(from, size)) {
            let crashed = |cursor| switched(&with_fault(&run, cursor, Fault::Crash(LEADER)), to);
            let last = run.messages.iter().rfind(|it| it.from == LEADER).expect("it sends");

            for cursor in run.messages[0].sent_in + 1..=last.sent_in + 1 {
                assert_eq!(Ending::of_run(&crashed(cursor)), ending, "{from}@{cursor}");
            }
            assert_eq!(crashed(1).messages, [], "{from}");
            assert_eq!(Ending::of_run(&crashed(run.len())), Ending::of_run(&calm(to, 3)), "{from}");
        }
    }
}

#[test]
fn a_crash_keeps_its_phase_when_translated_from_2pc_to_a_saga_and_back() {
    for (cursor, expected) in [(4, 4), (19, 22), (22, 22), (26, 23)] {
        let crashed = with_fault(&calm("2pc", 3), cursor, Fault::Crash(LEADER));
        let back = switched(&switched(&crashed, SAGA), "2pc");
        assert_eq!(back.steps.iter().position(|step| step.intervention.is_some()), Some(expected));
    }
}

#[test]
fn repairs_and_later_faults_keep_their_order_when_translated_to_a_saga_and_back() {
    for protocol in ["2pc", "3pc", "paxos-commit"] {
        let run = calm(protocol, 3);
        let from = run.setup.on_host_of(LEADER);
        let to = run.setup.ids().collect::<ProcessSet>().without(from);
        let isolation = (Fault::Cut { from, to, both_ways: true }, Fault::Heal);

        for (fault, repair) in [(Fault::Crash(LEADER), Fault::Recover(LEADER)), isolation] {
            for cursor in (1..run.len()).step_by(7) {
                let faulty = with_fault(&run, cursor, fault);
                let repaired = with_fault(&faulty, faulty.len(), repair);
                let again = with_fault(&repaired, repaired.len(), fault);
                switched(&switched(&again, SAGA), protocol);
            }
        }
    }
}

#[test]
fn comparing_protocols_translates_faults_the_same_way_as_switching_the_protocol() {
    let crash = library("2pc-coordinator-crash");
    let saga = Under::new(&crash, &draft(SAGA, 3)).expect("it is valid");
    assert_eq!(saga.scenario, switched(&simulate(&crash), SAGA).scenario);
}

#[test]
fn a_crash_after_the_last_commit_message_blocks_no_process_when_the_run_is_resized() {
    let run = calm("2pc", 3);
    let last = run.messages.iter().rfind(|message| message.name == "COMMIT").expect("it commits");
    let crashed = with_fault(&run, last.sent_in + 1, Fault::Crash(LEADER));

    for size in [2, 4, 5] {
        let resized = edited(&crashed.scenario, |own| *own = draft("2pc", size));
        let trace = simulate(&resized.draft.build().expect("it is valid"));
        assert!(!trace.snapshot(trace.len()).processes[LEADER.index()].up);
        assert_eq!(trace.blocked_at(trace.len()), ProcessSet::EMPTY, "{size}");
    }
}

/// Returns a run, its translation to a variant, and the reason why that is not the same test.
fn compared(text: &str, variant: &str) -> (Trace, Trace, Option<String>) {
    let own = Under::its_own(Scenario::from_text(text).expect("it is a scenario"));
    let choices = as_variant(&own.scenario, variant).expect("it is a variant");
    let under = Under::new(&own.scenario, &choices).expect("it is valid");

    let [origin, trace] = [&own, &under].map(|run| simulate(&run.scenario));
    let side = Side { trace: &trace, faults: &under.faults };
    let difference = side.difference_from(Side { trace: &origin, faults: &own.faults });
    (origin, trace, difference)
}

#[test]
fn a_translated_crash_of_the_last_participant_does_not_postpone_the_orchestrators_crash() {
    for moment in ["just after C receives its 1st vote", "just after C's 1st log write"] {
        let first = "protocol: 2pc\nonce the 1st message from p3 to C is in flight: crash p3";
        let (_, saga, difference) = compared(&format!("{first}\n{moment}: crash C"), SAGA);

        assert_eq!((Ending::of_run(&saga), difference), (Ending::Undecided, None), "{moment}");
    }
}

#[test]
fn a_comparison_reports_a_difference_if_a_crash_hits_a_shared_machine_in_only_one_protocol() {
    let text = "protocol: paxos-commit\nmachines: colocated\nat tick 30: crash p1";
    let (.., difference) = compared(text, "2pc");
    assert_eq!(difference.as_deref(), Some("L, p1 and a1 share a machine in Paxos Commit"));
}

#[test]
fn a_crash_during_compensation_stays_there_when_translated_to_a_choreographed_saga() {
    let text = "protocol: saga-orchestrated\nvotes: yes, yes, no\n\
        once the 2nd message from O to s1 is in flight: crash s1";
    let (_, trace, _) = compared(text, "saga-choreographed");

    let crash =
        trace.steps.iter().position(|step| step.intervention.is_some()).expect("it happens");
    let refusal = trace.messages.iter().find(|it| it.from == ProcessId(3)).expect("s3 answers");
    assert!((refusal.sent_in as usize) < crash, "{}", trace.scenario.to_text());
}

/// Returns the participants that have sent all of their vote at the first intervention, and the
/// tick of that intervention.
fn voters_at_fault(trace: &Trace) -> (ProcessSet, u32) {
    let step = trace.steps.iter().position(|it| it.intervention.is_some()).expect("it happens");
    let calm = Draft { interventions: vec![], ..trace.scenario.draft() };
    let calm = simulate(&calm.build().expect("it is valid"));
    let has_voted = |id: &ProcessId| {
        let mut votes = calm.messages.iter().filter(|it| it.from == *id && it.vote.is_some());
        votes.all(|vote| (vote.sent_in as usize) < step)
    };
    (trace.setup.workers().into_iter().filter(has_voted).collect(), trace.steps[step].at.0)
}

#[test]
fn a_crash_after_the_votes_stays_after_them_when_translated_between_2pc_3pc_and_paxos_commit() {
    let protocols = ["2pc", "3pc", "paxos-commit"];
    let pairs = protocols.into_iter().flat_map(|from| protocols.map(|to| (from, to)));

    for (from, to) in pairs.filter(|(from, to)| from != to) {
        let (_, run, _) = compared("protocol: 2pc", from);
        let sent = run.messages.iter().filter(|it| run.setup.workers().contains(it.from));
        let cursor = sent.filter(|it| it.vote.is_some()).map(|it| it.sent_in + 1).max().unwrap();

        for id in run.setup.workers().into_iter().chain([LEADER]) {
            let crashed = with_fault(&run, cursor, Fault::Crash(id));
            let (_, other, difference) = compared(&crashed.scenario.to_text(), to);

            let (voters, tick) = voters_at_fault(&other);
            let nth = run.setup.workers().into_iter().position(|it| it == id).unwrap_or(2);
            let last = other.setup.workers().into_iter().nth(nth).unwrap();
            assert!(voters.contains(last), "{from}: {}", other.scenario.to_text());
            assert_eq!((tick, difference), (run.at(cursor).0, None), "{from} to {to}, {id:?}");
        }
    }
}

#[test]
fn a_crash_in_the_middle_of_a_vote_broadcast_stays_there_in_a_larger_run() {
    let text = "protocol: paxos-commit\n\
        once the 1st message from p2 to a1 is in flight: crash p2";
    let scenario = Scenario::from_text(text).expect("it is a scenario");
    let larger = edited(&scenario, |own| own.votes.push(own.votes[0]));

    let trace = simulate(&larger.draft.build().expect("it is valid"));
    let voter = trace.setup.workers().into_iter().nth(1).expect("there are four");
    assert_eq!(trace.messages.iter().filter(|it| it.from == voter).count(), 1);
}

#[test]
fn a_lost_2pc_vote_translates_to_a_lost_vote_to_the_leaders_machine_in_paxos_commit() {
    let text = "protocol: 2pc\n\
        once the 1st YES from p2 to C is in flight: drop the 1st YES from p2 to C";
    let (_, trace, difference) = compared(text, "paxos-commit");

    assert_eq!(difference, None);
    let message = trace.scenario.interventions[0].fault.message().copied().expect("it is a drop");
    assert_eq!([message.from, message.to].map(|id| trace.setup.name(id)), ["p2", "a1"]);
}

#[test]
fn two_consecutive_crashes_keep_their_order_when_translated() {
    let run = calm("3pc", 3);
    let last = run.messages.iter().rfind(|it| it.name == "PRE-COMMIT").expect("it commits");
    let first = with_fault(&run, last.sent_in + 1, Fault::Crash(LEADER));
    let both = with_fault(&first, last.sent_in + 2, Fault::Crash(ProcessId(1)));

    let steps = switched(&both, "2pc").steps;
    assert_eq!(steps.iter().filter_map(|step| step.intervention).collect::<Vec<_>>(), [0, 1]);
}

#[test]
fn the_outcome_does_not_credit_a_standby_leader_that_decides_last() {
    let outcome = |fault: &str| {
        let (_, trace, _) = compared(&format!("protocol: 2pc\n{fault}"), "paxos-commit");
        Explanation::of(&trace.with_shop_names()).outcome
    };

    let lost = "once the 1st COMMIT from C to p2 is in flight: drop the 1st COMMIT from C to p2";
    assert!(!outcome(lost).contains("Standby"), "{}", outcome(lost));
    assert!(outcome("just after C receives its 3rd vote: crash C").starts_with("Standby stepped"));
}

#[test]
fn a_restart_that_a_vote_triggers_keeps_its_tick_when_the_run_is_translated_from_2pc_to_3pc() {
    let text = "protocol: 2pc-pc\nat tick 5: crash p1\n\
        once the 1st YES from p2 to C is in flight: recover p1";
    let (origin, trace, _) = compared(text, "3pc");

    let ticks = |trace: Trace| -> Vec<_> {
        trace.steps.iter().filter(|step| step.intervention.is_some()).map(|step| step.at).collect()
    };
    assert_eq!(ticks(trace), ticks(origin));
}

/// Returns the line that applies a fault, in which `_` stands for a message, as that is sent.
fn on_message(fault: &str, message: &str) -> String {
    format!("once _ is in flight: {fault}").replace('_', &format!("the 1st {message}"))
}

#[test]
fn a_message_fault_translates_to_the_message_of_the_same_phase_and_participant() {
    for (message, protocol, counterpart) in [
        ("ACK from p1 to C", "3pc", "DONE from p1 to C"),
        ("VOTE-REQ from C to p2", SAGA, "T2 from O to s2"),
        ("YES from p2 to C", SAGA, "T2 done from s2 to O"),
    ] {
        for fault in ["drop _", "duplicate _", "delay _ by 5 ticks"] {
            let text = format!("protocol: 2pc\n{}", on_message(fault, message));
            let (origin, trace, difference) = compared(&text, protocol);
            let text = trace.scenario.to_text();

            assert!(text.contains(&on_message(fault, counterpart)), "{text}");
            assert_eq!(difference, None);
            assert_eq!(
                switched(&trace, "2pc").scenario.interventions,
                origin.scenario.interventions
            );
        }
    }
}

#[test]
fn a_fault_on_a_message_without_a_counterpart_is_dropped_and_reported_as_a_difference() {
    for (message, protocol) in [
        ("ACK from p1 to C", "2pc"),
        ("COMMIT from C to p1", SAGA),
        ("YES from p1 to C", "saga-choreographed"),
    ] {
        let text = format!("protocol: 3pc\n{}", on_message("drop _", message));
        let (_, trace, difference) = compared(&text, protocol);
        assert!(difference.is_some() && trace.scenario.interventions.is_empty(), "{message}");
    }
}
