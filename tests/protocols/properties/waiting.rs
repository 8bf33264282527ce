//! The tallies and the timers that a trace records agree with its events.

use coordinator_engine::{
    event::{Event, Planned},
    scenario::{Draft, LIBRARY},
    simulate::simulate,
    snapshot::ProcessView,
    trace::{Fate, MessageView, TallyKind, Trace},
};
use coordinator_protocols::protocol::{FactValue, ProcessId, ProcessSet, WorkOutcome};
use proptest::{prelude::*, sample::select};

use crate::{
    cases,
    strategies::{FaultClass, faulted},
};

/// Returns the systems of the library, which has every built-in protocol, without their faults.
fn systems() -> Vec<Draft> {
    let all =
        LIBRARY.iter().map(|entry| Draft { interventions: vec![], ..entry.scenario().draft() });
    all.filter(|draft| draft.setup().program.is_none()).collect()
}

/// Returns the messages that a process has received since it last started.
fn inbox(trace: &Trace, id: ProcessId, cursor: u32) -> Vec<&MessageView> {
    let restart = Event::Recovered { process: id };
    let start = (0..cursor).rfind(|step| trace.events_of(*step).contains(&restart)).unwrap_or(0);
    let has_arrived =
        |fate| matches!(fate, Fate::Received(step) if (start..cursor).contains(&step));
    trace.messages.iter().filter(|message| message.to == id && has_arrived(message.fate)).collect()
}

fn check_tally(trace: &Trace, id: ProcessId, cursor: u32, view: &ProcessView, place: &str) {
    let tally = trace.waiting(id, cursor).tally;
    if !view.up {
        return assert_eq!(tally, None, "a crash erases the tally of {place}");
    }
    let timers = &trace.scenario.info().timers;
    let awaits = |what| view.timers.iter().any(|it| timers[usize::from(it.kind)].awaits == what);
    // A leader's write lasts until a follower has it too.
    let is_writing = |effect: &Planned| match effect {
        Planned::Write { .. } => true,
        Planned::Send { name, .. } => name.starts_with("STORE("),
        Planned::Work(_) => false,
    };
    if view.plan.iter().any(is_writing) || awaits("a follower") {
        return;
    }

    if let Some(fact) = view.status.facts.iter().find(|fact| fact.name.ends_with(" missing")) {
        let missing = tally.map_or(ProcessSet::EMPTY, |tally| tally.missing);
        assert_eq!(fact.value, FactValue::Processes(missing), "{place}");
    }

    assert!(tally.is_some() || !awaits("votes") || view.status.state != "WAIT", "{place}");

    let Some(tally) = tally else { return };
    let inbox = inbox(trace, id, cursor);
    let senders = |counts: fn(Option<WorkOutcome>) -> bool| -> ProcessSet {
        let counted = inbox.iter().filter(|message| counts(message.vote));
        counted.map(|message| trace.setup.group_of(message.from)).collect()
    };

    assert!(tally.answered.intersection(tally.missing).is_empty(), "{place}");
    if tally.kind == TallyKind::Votes {
        assert_eq!(tally.answered, senders(|vote| vote.is_some()), "{place}");
        assert_eq!(tally.no, senders(|vote| vote == Some(WorkOutcome::Refused)), "{place}");
    } else {
        assert!(tally.answered.without(senders(|_| true)).is_empty(), "{place}");
    }

    // A slot fills only in the step that delivers a message from its process.
    if let Some(before) = trace.waiting(id, cursor - 1).tally {
        let last = inbox.iter().filter(|message| message.fate == Fate::Received(cursor - 1));
        let sender = last.map(|message| trace.setup.group_of(message.from)).collect();
        assert!(tally.answered.without(before.answered).without(sender).is_empty(), "{place}");
    }
}

fn check_timer(trace: &Trace, id: ProcessId, cursor: u32, view: &ProcessView, place: &str) {
    let timer = trace.waiting(id, cursor).timer;
    assert_eq!(timer.is_some(), !view.timers.is_empty(), "{place}");

    let (Some(timer), Some(step)) = (timer, trace.steps.get(cursor as usize)) else { return };
    let fires =
        matches!(trace.events_of(cursor), [Event::TimedOut { process, .. }, ..] if *process == id);
    if fires && step.intervention.is_none() {
        assert!(timer.deadline <= step.at, "the ring of {place} is not empty");
        // A timer is late only if it had to wait for the step before it.
        assert_eq!(step.at, timer.deadline.max(trace.at(cursor)), "{place}");
    }
}

fn check(trace: &Trace, name: &str) {
    let mut snapshot = trace.snapshot(0);
    for cursor in 0..=trace.len() {
        for (id, view) in trace.setup.ids().zip(&snapshot.processes) {
            let place = format!("{} in {name}@{cursor}", trace.setup.name(id));
            check_tally(trace, id, cursor, view, &place);
            check_timer(trace, id, cursor, view, &place);
        }
        trace.events_of(cursor).iter().for_each(|event| snapshot.apply(event));
    }
}

#[test]
fn recorded_tallies_and_timers_agree_with_the_events_of_library_runs() {
    for entry in LIBRARY.iter().filter(|entry| entry.scenario().setup().program.is_none()) {
        check(&simulate(&entry.scenario()), entry.id);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: cases(), ..ProptestConfig::default() })]

    #[test]
    fn recorded_tallies_and_timers_agree_with_the_events_under_any_faults(
        scenario in faulted(select(systems()), FaultClass::Anything),
    ) {
        check(&simulate(&scenario), "the run");
    }
}
