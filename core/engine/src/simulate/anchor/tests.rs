use alloc::{string::String, vec::Vec};

use coordinator_protocols::protocol::{Decision, OutcomeStatus, WorkOutcome};

use super::*;
use crate::{
    analysis::narrate,
    registry::ProtocolId,
    scenario::{Draft, LIBRARY, Label, Link, NoPlace, entry},
    simulate::{edited, simulate},
};

fn words(scenario: &Scenario) -> Vec<String> {
    let (setup, info) = (scenario.setup(), scenario.info());
    let phrase = |it: &Intervention| narrate::intervention(&setup, info, it);
    scenario.interventions.iter().map(phrase).collect()
}

/// p2's vote is lost, and the coordinator crashes, both made by hand at a step.
const BY_HAND: &str = "1ydT5vAQKABIBAgABAAoAEwQACxQO4ty8tAI";

fn by_hand() -> Scenario {
    Link::parse(BY_HAND).expect("it is a link").scenario
}

#[test]
fn faults_made_at_a_step_name_the_event() {
    let scenario = anchored(&by_hand());
    assert_eq!(
        words(&scenario),
        [
            "once the 1st YES from p2 to C is in flight: drop the 1st YES from p2 to C",
            "once the 1st YES from p2 to C is in flight: crash C",
        ]
    );
    assert_eq!(simulate(&scenario).digest(), simulate(&by_hand()).digest());
}

#[test]
fn a_fault_after_a_vote_was_received_says_so() {
    let two_phase = ProtocolId::named("2pc").expect("it is in the registry");
    let votes = |trace: &Trace| {
        let steps = 0..trace.len();
        let is_vote = |event: &Event| {
            matches!(event, Event::Received { message, process }
                if *process == ProcessId(0) && trace.messages[message.index()].vote.is_some())
        };
        steps.filter(|step| trace.events_of(*step).iter().any(is_vote)).collect::<Vec<u32>>()
    };
    let calm = Draft::new(two_phase, 3);
    let second = votes(&simulate(&calm.clone().build().expect("it is valid")))[1];
    let draft = calm.with(Trigger::Step(second + 1), Fault::Crash(ProcessId(0)));
    let scenario = draft.build().expect("it is valid");
    assert_eq!(words(&anchored_at(&scenario, 0)), ["just after C receives its 2nd vote: crash C"]);
    let more = edited(&scenario, |draft| draft.votes.resize(5, WorkOutcome::Refused));
    let trace = simulate(&more.draft.build().expect("it is valid"));
    assert_eq!(votes(&trace).len(), 2, "C crashes after the second, among five participants too");
}

#[test]
fn faults_mean_the_same_among_more_participants_at_other_times_and_with_other_votes() {
    for (participants, latency) in [(5, 10), (3, 25), (8, 3)] {
        let mut draft = anchored(&by_hand()).draft();
        draft.votes.resize(participants, WorkOutcome::Done);
        draft.environment.latency = crate::scenario::Latency::Constant(latency);
        let trace = simulate(&draft.build().expect("it is valid"));
        assert!(trace.refused.is_empty(), "{:?}", trace.refused);
        let lost = trace
            .messages
            .iter()
            .find(|it| matches!(it.fate, Fate::Lost(_, crate::event::Loss::Dropped)));
        let lost = lost.expect("the vote is lost");
        assert_eq!((lost.from, lost.to, &*lost.name), (ProcessId(2), ProcessId(0), "YES"));
    }
}

#[test]
fn a_fault_without_its_event_does_not_happen_and_says_so() {
    let mut draft = anchored(&by_hand()).draft();
    draft.votes[1] = WorkOutcome::Refused;
    let trace = simulate(&draft.build().expect("it is valid"));
    assert_eq!(trace.refused.len(), 2, "there is no YES from p2: {:?}", trace.refused);
}

#[test]
fn a_vote_that_changes_stays_the_message_that_is_lost() {
    let no = edited(&by_hand(), |draft| draft.votes[1] = WorkOutcome::Refused);
    let scenario = no.draft.build().expect("it is valid");
    assert_eq!(
        words(&scenario),
        [
            "once the 1st NO from p2 to C is in flight: drop the 1st NO from p2 to C",
            "once the 1st NO from p2 to C is in flight: crash C",
        ]
    );
    assert_eq!(simulate(&scenario).refused, []);
}

/// Without the lost vote the run commits; with it, the decision is ABORT after each edit too.
#[test]
fn a_decision_keeps_the_name_that_earlier_faults_give_it() {
    let (c, p1, p2) = (ProcessId(0), ProcessId(1), ProcessId(2));
    let message = |from, to, label| {
        MessageRef::labelled(from, to, 1, Label::new(label).expect("it is a label"))
    };
    let (yes, abort) = (message(p2, c, "YES"), message(c, p1, "ABORT"));
    let two_phase = ProtocolId::named("2pc").expect("it is in the registry");
    let draft = Draft::new(two_phase, 3)
        .with(Trigger::Sent(abort), Fault::Drop(abort))
        .with(Trigger::Sent(yes), Fault::Drop(yes));
    let scenario = draft.build().expect("it is valid");
    assert_eq!(simulate(&scenario).refused, []);
    let more = edited(&scenario, |draft| draft.votes.resize(5, WorkOutcome::Done));
    let slower = edited(&scenario, |draft| draft.environment.force_ticks = 9);
    for edited in [more, slower] {
        assert_eq!(edited.draft.interventions, scenario.interventions);
        assert_eq!(simulate(&edited.draft.build().expect("it is valid")).refused, []);
    }
}

#[test]
fn a_crash_before_a_decision_comes_before_it_in_other_protocols_too() {
    let crash = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
    for (protocol, outcome) in [("3pc", Decision::Abort), ("paxos-commit", Decision::Commit)] {
        let protocol = ProtocolId::named(protocol).expect("it is in the registry");
        let there = edited(&crash, |draft| *draft = draft.carried_to(protocol));
        let trace = simulate(&there.draft.build().expect("it is valid"));
        assert_eq!(trace.refused, []);
        let crashed = step_of(&trace, 0).expect("it happens");
        let decided = |cursor| {
            let mut views = trace.snapshot(cursor).processes.into_iter();
            views.any(|it| it.status.outcome_status == OutcomeStatus::Decided(outcome))
        };
        assert!(!decided(crashed) && decided(trace.len()));
    }
}

#[test]
fn processes_keep_their_names_where_their_places_change() {
    let paxos = ProtocolId::named("paxos-commit").expect("it is in the registry");
    let draft = Draft::new(paxos, 3);
    let setup = draft.setup();
    let named = |name| setup.named(name).expect("it is a process of the run");
    let draft = draft
        .with(Trigger::Step(6), Fault::Crash(named("a3")))
        .with(Trigger::Step(6), Fault::Crash(named("p3")));
    let scenario = draft.build().expect("it is valid");
    let more = edited(&scenario, |draft| draft.votes.resize(5, WorkOutcome::Done));
    let said = words(&more.draft.build().expect("it is valid"));
    assert!(said[0].ends_with("crash a3") && said[1].ends_with("crash p3"), "{said:?}");
    let fewer = edited(&scenario, |draft| draft.votes.truncate(2));
    let said = words(&fewer.draft.build().expect("it is valid"));
    assert!(said.len() == 1 && said[0].ends_with("crash a3"), "there is no p3: {said:?}");
    assert_eq!(fewer.left_out.len(), 1);
    assert_eq!(fewer.left_out[0].why, NoPlace::Process(named("p3")));
}

#[test]
fn another_protocol_has_its_own_words_and_the_same_initiator() {
    let paxos = ProtocolId::named("paxos-commit").expect("it is in the registry");
    let two_phase = ProtocolId::named("2pc").expect("it is in the registry");
    let (c, p2) = (ProcessId(0), ProcessId(2));
    let draft = Draft::new(two_phase, 3)
        .with(Trigger::Step(4), Fault::Drop(MessageRef::new(c, p2, 1)))
        .with(Trigger::Step(15), Fault::Crash(c));
    let before = draft.build().expect("it is valid");
    let carried = edited(&before, |draft| *draft = draft.carried_to(paxos));
    let initiator = paxos.info().option("initiator").expect("it has one");
    assert_eq!(carried.draft.options.get(initiator), 0, "the coordinator is asked, as before");
    assert_eq!(carried.left_out, []);
    let scenario = carried.draft.build().expect("it is valid");
    let said = words(&scenario);
    assert_eq!(
        said[0],
        "once the 1st PREPARE from L to p2 is in flight: drop the 1st PREPARE from L to p2"
    );
    assert!(said[1].ends_with("crash L"), "{said:?}");
    let trace = simulate(&scenario);
    assert!(trace.refused.iter().all(|it| it.intervention != 0), "{:?}", trace.refused);
}

/// A request to vote is late, in a run that the coordinator begins.
#[test]
fn a_late_request_of_the_coordinator_is_one_of_the_leader() {
    const LATE: &str = "1WYLeqAcBBQIAAQeQAwoABgMABQEAZAsHDAIO4P7Vlwo";
    let paxos = ProtocolId::named("paxos-commit").expect("it is in the registry");
    let before = Link::parse(LATE).expect("it is a link").scenario;
    let carried = edited(&before, |draft| *draft = draft.carried_to(paxos));
    assert_eq!(carried.left_out, []);
    let scenario = carried.draft.build().expect("it is valid");
    assert_eq!(words(&before), ["after step 6: delay the 1st message from C to p5 by 100 ticks"]);
    assert_eq!(
        words(&scenario),
        ["once the 1st PREPARE from L to p5 is in flight: \
             delay the 1st PREPARE from L to p5 by 100 ticks"]
    );
    assert_eq!(simulate(&scenario).refused, []);
}

#[test]
fn runs_of_the_library_stay_what_they_are() {
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let anchored = anchored(&scenario);
        let (before, after) = (simulate(&scenario), simulate(&anchored));
        assert_eq!(before.len(), after.len(), "{}", entry.id);
        assert_eq!(before.snapshot(u32::MAX), after.snapshot(u32::MAX), "{}", entry.id);
        assert_eq!(before.refused, after.refused, "{}", entry.id);
        let link = Link::new(anchored);
        assert_eq!(Link::parse(&link.code()), Ok(link), "{}", entry.id);
    }
    assert_eq!(anchored(&entry("2pc-commit").expect("it is there").scenario()).interventions, []);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_run_of_the_library_can_be_carried_to_every_protocol() {
    for entry in LIBRARY {
        for to in ProtocolId::all() {
            let carried = edited(&entry.scenario(), |it| *it = it.carried_to(to)).draft.build();
            assert!(carried.is_ok(), "{} to {}: {carried:?}", entry.id, to.info().id);
        }
    }
}
