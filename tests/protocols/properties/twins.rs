//! Twins are two runs with different outcomes that some processes, the observers, cannot tell from the user's run.
//! These tests check every pair of twins that is offered.
//!
//! The search compares events. This check replays each run on a bare `World`, and compares whole messages and nodes.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::{Event, Loss, MessageId},
    scenario::{Draft, Fault, LIBRARY, Latency, Link, Scenario, Trigger},
    simulate::{simulate, simulate_prefix},
    trace::Trace,
    world::{Action, Node, World},
};
use coordinator_explain::{
    compare::ModelLimit,
    story::{Ending, Explanation, Twins},
};
use coordinator_protocols::protocol::{
    Decision, Erased, Machine, Note, ProcessId, ProcessSet, WorkOutcome,
};
use coordinator_tests::{draft, library};

use crate::causes::Dice;

pub(crate) const COMMITS: [&str; 10] = [
    "2pc",
    "2pc-pa",
    "2pc-pc",
    "2pc-cooperative",
    "3pc",
    "3pc-course",
    "3pc-quorum",
    "e3pc",
    "paxos-commit",
    "faster-paxos-commit",
];

/// The tick of one step of a process, its message if it receives one, and its state and log afterwards.
type Moment = (u32, Option<(ProcessId, <Erased as Machine>::Message)>, Node<Erased>);

fn cursor_at(trace: &Trace, tick: u32) -> u32 {
    (0..trace.len()).find(|step| trace.at(step + 1).0 > tick).unwrap_or_else(|| trace.len())
}

fn action(trace: &Trace, step: u32) -> Option<Action> {
    let place = trace.steps[step as usize].intervention;
    let fault = place.map(|place| trace.scenario.interventions[usize::from(place)].fault);
    Some(match *trace.events_of(step).first()? {
        Event::Began => Action::Begin,
        Event::Delayed { .. } => return None,
        Event::Received { message, .. }
        | Event::Lost { message, why: Loss::Cut | Loss::ReceiverDown } => Action::Deliver(message),
        Event::Sent { from: process, .. }
        | Event::Wrote { process, .. }
        | Event::WorkBegan { process, .. }
            if !matches!(fault, Some(Fault::UncertainWrite(_))) =>
        {
            Action::Advance(process)
        }
        Event::WorkEnded { process, work, outcome } => Action::Finish(process, work, outcome),
        Event::TimedOut { process, timer } => Action::Fire(process, timer.kind),
        _ => Action::Fault(fault?.try_map_message(|named| trace.message(*named).ok_or(())).ok()?),
    })
}

fn life(trace: &Trace, observer: ProcessId, horizon: u32) -> Vec<Moment> {
    let mut world = World::<Erased>::new(&trace.setup);
    let mut moments = Vec::new();
    for step in 0..cursor_at(trace, horizon) {
        let Some(action) = action(trace, step) else { continue };
        let input = match trace.events_of(step)[0] {
            Event::Received { message, process } if process == observer => {
                let flight = world.network().flight(message).expect("it is in flight");
                Some((trace.messages[message.index()].from, flight.message.clone()))
            }
            _ => None,
        };

        let before = world.node(observer).clone();
        world.apply(&trace.setup, &action, &mut ()).expect("the simulator took this action");
        if input.is_some() || *world.node(observer) != before {
            moments.push((trace.at(step + 1).0, input, world.node(observer).clone()));
        }
    }
    moments
}

fn repaired(trace: &Trace, horizon: u32) -> Trace {
    let repairs = [Fault::Heal].into_iter().chain(trace.setup.ids().map(Fault::Recover));
    let draft = repairs.fold(trace.scenario.draft(), |draft, repair| {
        draft.with(Trigger::Tick(horizon + 1), repair)
    });
    simulate(&draft.build().expect("repairs are valid"))
}

/// Checks the runs that the links of a pair open.
fn check(original: &Trace, twins: &Twins) -> Result<(), &'static str> {
    let mut decisions = Vec::new();
    let mut effects = Vec::new();
    for twin in &twins.runs {
        let link = Link::parse(&twin.link).map_err(|_| "a link does not open")?;
        let run = simulate(&link.scenario);
        let cursor = cursor_at(&run, twins.tick);

        for name in &twins.observers {
            let observer = original.setup.named(name).ok_or("an observer does not exist")?;
            if life(&run, observer, twins.tick) != life(original, observer, twins.tick) {
                return Err("an observer can tell the runs apart");
            }
        }
        if link.cursor != Some(cursor) || link.check.is_some_and(|check| check != run.digest()) {
            return Err("a link opens at another moment");
        }
        if Ending::of_run(&repaired(&run, twins.tick)) == Ending::Violated {
            return Err("a twin breaks a property");
        }

        let is_effect =
            |event: &&Event| matches!(event, Event::Noted { note: Note::Applied { .. }, .. });
        effects.push(run.events_until(cursor).iter().filter(is_effect).count());
        decisions.push(Verdict::at(&run, cursor).decisions.into_iter().flatten().next());
    }

    let differ = if original.scenario.info().family.info().has_steps {
        effects[0] + 1 == effects[1]
    } else {
        decisions == [Some(Decision::Abort), Some(Decision::Commit)]
    };
    differ.then_some(()).ok_or("the twins agree")
}

/// Returns whether a run gets a pair, which must then be true.
fn has_true_pair(trace: &Trace) -> bool {
    let Some(twins) = Twins::of(trace) else { return false };
    assert_eq!(check(trace, &twins), Ok(()), "{}\n{twins}", trace.scenario.to_text());

    // After its opening, a twin has only sentences of its own cause, and they include the decision.
    for (twin, verb) in twins.runs.iter().zip(["abort", "commit"]) {
        let mut cause = Explanation::of(&simulate(twin.scenario())).summary();
        let (_, account) = twin.sentence.split_once(". ").unwrap_or_default();
        let is_saga = trace.scenario.info().family.info().has_steps;
        if is_saga {
            // A saga goes on after its doubt, so its final cause may concern a later step.
            cause += &Explanation::of(&simulate_prefix(twin.scenario(), twin.cursor())).summary();
        }
        let context = format!("{}\n{twins}\n{cause}", trace.scenario.to_text());
        assert!(account.split(". ").all(|sentence| cause.contains(sentence)), "{context}");
        assert!(is_saga || account.contains(verb), "{context}");
    }
    true
}

fn with_fault(draft: Draft, dice: &mut Dice) -> Option<Draft> {
    let trace = simulate_prefix(&draft.clone().build().ok()?, 400);
    let end = cursor_at(&trace, 160);
    let cursor = 1 + u32::try_from(dice.below(end as usize)).ok()?;
    let when = trace.trigger_at(cursor);
    let place = if dice.below(3) == 0 { 0 } else { dice.below(trace.setup.processes.len()) };
    let victim = trace.setup.ids().nth(place)?;

    Some(match dice.below(12) {
        0..4 => draft.with(when, Fault::Crash(victim)),
        4..6 => {
            let later = trace.at(cursor).0 + 5 + u32::try_from(dice.below(150)).ok()?;
            draft
                .with(when, Fault::Crash(victim))
                .with(Trigger::Tick(later), Fault::Recover(victim))
        }
        6..8 => {
            let side = trace.setup.ids().filter(|_| dice.below(5) < 2);
            let from: ProcessSet = side.flat_map(|id| trace.setup.on_host_of(id)).collect();
            let to = trace.setup.ids().filter(|id| !from.contains(*id)).collect();
            draft.with(when, Fault::Cut { from, to, both_ways: true })
        }
        kind => {
            let sent = trace.messages.iter().rposition(|message| message.sent_in < end)?;
            let message = trace.labelled(MessageId(u32::try_from(dice.below(sent + 1)).ok()?));
            let fault =
                if kind < 11 { Fault::Drop(message) } else { Fault::Delay { message, ticks: 100 } };
            draft.with(Trigger::Sent(message), fault)
        }
    })
}

/// Returns runs with two to five participants and one to three faults.
pub(crate) fn runs(variant: &str, seed: u64, latency: Latency) -> impl Iterator<Item = Trace> {
    let mut dice = Dice(seed);
    (2..=5).cycle().take(20_000).filter_map(move |size| {
        let mut calm = draft(variant, size);
        calm.environment.latency = latency;
        if dice.below(6) == 0 {
            calm.votes[dice.below(size.into())] = WorkOutcome::Refused;
        }

        let faulty = (0..=dice.below(3)).try_fold(calm, |draft, _| with_fault(draft, &mut dice))?;
        Some(simulate(&faulty.build().ok()?)).filter(|trace| trace.refused.is_empty())
    })
}

/// Returns the number of pairs among so many blocked runs of each commit protocol.
fn pairs(each: usize, latency: Latency) -> usize {
    let is_blocked =
        |trace: &Trace| Ending::of_run(trace) == Ending::Blocked && ModelLimit::of(trace).is_none();
    let count = |(seed, variant)| {
        let blocked: Vec<_> = runs(variant, seed, latency).filter(is_blocked).take(each).collect();
        let found = blocked.iter().filter(|trace| has_true_pair(trace)).count();
        println!("{variant}: {found} of {}", blocked.len());
        found
    };
    (1..).zip(COMMITS).map(count).sum()
}

#[test]
fn the_twins_of_sampled_blocked_runs_are_indistinguishable_and_have_different_outcomes() {
    assert!(pairs(4, Latency::Constant(10)) >= 30);
    assert!(pairs(2, Latency::Uniform(5, 15)) >= 8);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn at_least_85_percent_of_300_blocked_runs_have_valid_twin_runs() {
    assert!(pairs(30, Latency::Constant(10)) >= 255);
}

#[test]
#[cfg_attr(playground, ignore)]
fn runs_with_replicated_leaders_have_valid_twin_runs() {
    for variant in ["paxos-commit-replicated", "faster-paxos-commit-replicated"] {
        let all = runs(variant, 1, Latency::Constant(10));
        let blocked = all.filter(|trace| Ending::of_run(trace) == Ending::Blocked);
        assert!(blocked.take(6).filter(has_true_pair).count() >= 3, "{variant}");
    }
}

#[test]
fn sagas_and_library_runs_have_valid_twin_runs() {
    for variant in ["saga-orchestrated", "checkout"] {
        assert!(
            runs(variant, 1, Latency::Constant(10)).take(40).filter(has_true_pair).count() >= 10
        );
    }
    assert!(
        LIBRARY.iter().filter(|entry| has_true_pair(&simulate(&entry.scenario()))).count() >= 10
    );
}

#[test]
fn the_twin_oracle_rejects_runs_that_agree_or_that_an_observer_can_distinguish() {
    let trace = simulate(&library("2pc-coordinator-crash"));
    let mut twins = Twins::of(&trace).unwrap();

    twins.runs[0] = twins.runs[1].clone();
    assert_eq!(check(&trace, &twins), Err("the twins agree"));

    let refused = "protocol: 2pc\nvotes: yes, yes, no\njust after C's 1st log write: crash C";
    twins.runs[0].link = Link::new(Scenario::from_text(refused).unwrap()).address();
    assert_eq!(check(&trace, &twins), Err("an observer can tell the runs apart"));
}

#[test]
fn no_twin_runs_are_offered_if_none_is_found_or_the_protocol_has_a_mistake() {
    for text in [
        "protocol: 3pc-quorum\nparticipants: 2\nat tick 45: cut the network between p1 and C, p2",
        "protocol: 2pc\nmistake: m1\njust before C's 1st log write: crash C",
        "protocol: 2pc-cooperative\nparticipants: 32\njust before C's 1st log write: crash C",
    ] {
        let trace = simulate(&Scenario::from_text(text).unwrap());
        assert!(!trace.blocked_at(trace.len()).is_empty() && Twins::of(&trace).is_none(), "{text}");
    }
}

#[test]
fn the_description_of_each_twin_run_names_the_event_that_differs() {
    for (text, wanted) in [
        (
            "protocol: 3pc-course\nparticipants: 2\nafter step 10: cut the network between p1 and C, p2",
            [
                "C timed out waiting for votes",
                "PRE-COMMIT, which says that every vote was YES, reached p2",
            ],
        ),
        (
            "protocol: paxos-commit-replicated\nonce the 1st 2a(0, prepared) from p2 to a2 is in flight: \
             cut the network between p2 and L, p1, p3, a1, a2, a3, L2",
            ["a1 and a2 stored Abort for p2", "a1 and a2 stored YES for all three participants"],
        ),
        (
            "protocol: 2pc\njust before C's 1st log write: crash C",
            ["C crashed before it sent ABORT", "C crashed before it sent COMMIT"],
        ),
        ("protocol: saga-orchestrated\nat tick 20: crash s2", ["s2 crashed", "s2 crashed"]),
    ] {
        let twins = Twins::of(&simulate(&Scenario::from_text(text).unwrap())).unwrap();
        for (twin, wanted) in twins.runs.iter().zip(wanted) {
            assert!(twin.sentence.contains(wanted), "{twins}");
            assert!(twin.sentence.split_whitespace().count() <= 65, "{twins}");
        }
    }
}
