//! Tests the guarantees that the simulator must provide.

use alloc::{collections::VecDeque, vec::Vec};

use coordinator_protocols::protocol::{MessageInfo, RecordInfo, Runnable};

use super::*;
use crate::{
    registry::Visit,
    scenario::{Fault, LIBRARY, MessageRef, Slow, Trigger},
    snapshot::{ProcessView, Snapshot},
};

/// A snapshot is nothing but its events applied in order; here it is held against the world itself.
#[test]
#[cfg_attr(playground, ignore)]
fn snapshots_show_the_world_as_it_is() {
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let trace = simulate(&scenario);
        let mut simulation = Simulation::new(&scenario);
        let mut steps = 0;
        while steps < trace.len() {
            let next = simulation.scheduler.next().map(|entry| entry.at);
            let begun = steps > 0;
            let world = &simulation.world;
            match begun.then(|| simulation.interventions.due(steps, next, world)).flatten() {
                Some(place) => simulation.intervene(place),
                None => simulation.execute_next(),
            }
            if simulation.trace.len() > steps {
                steps = simulation.trace.len();
                assert_same(&trace.setup, &simulation.world, &trace.snapshot(steps));
            }
        }
    }
}

fn assert_same(setup: &Setup, world: &World<Erased>, snapshot: &Snapshot) {
    for (node, view) in world.nodes().iter().zip(&snapshot.processes) {
        assert_eq!(node.running.is_some(), view.up);
        assert_eq!(node.status, view.status);
        assert_eq!(node.rival, view.rival);
        let records: Vec<_> = node.log.records().iter().map(RecordInfo::name).collect();
        assert_eq!(records, view.log.iter().map(|record| record.name.clone()).collect::<Vec<_>>());
        let stable = view.log.iter().filter(|record| record.stable).count();
        assert_eq!(node.log.stable(), stable);
        let Some(running) = &node.running else { continue };
        assert_eq!(running.timers, view.timers);
        assert_eq!(running.work, view.work);
        let plan: VecDeque<_> = running
            .queue
            .iter()
            .filter_map(|it| crate::world::planned::<Erased>(setup, it))
            .collect();
        assert_eq!(plan, view.plan);
    }
    let flights = world.network().flights().iter();
    let expected: Vec<_> =
        flights.map(|it| (it.id, it.from, it.to, it.message.name_in(setup))).collect();
    let seen = snapshot.flights.iter().map(|it| (it.id, it.from, it.to, it.name.clone()));
    assert_eq!(seen.collect::<Vec<_>>(), expected);
}

/// A type-erased protocol produces the same events as the typed one.
#[test]
fn erased_and_typed_worlds_do_the_same() {
    struct Typed<'a>(&'a Setup, &'a [(u32, Action)]);
    impl Visit for Typed<'_> {
        type Out = Vec<Event>;
        fn visit<P: Runnable>(self) -> Vec<Event> {
            let mut world = World::<P>::new(self.0);
            let mut events = Vec::new();
            for (_, action) in self.1 {
                world.apply(self.0, action, &mut events).expect("it could be done before");
            }
            events
        }
    }
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let mut simulation = Simulation::new(&scenario);
        simulation.play();
        let typed = scenario.protocol.with(Typed(&simulation.setup, &simulation.actions));
        // Only a trace can tell whether a message was really sent before, so `again` is not
        // compared.
        let settled = |event: &Event| match event.clone() {
            Event::Sent { message, from, to, name, phase, vote, local, .. } => {
                Event::Sent { message, from, to, name, phase, vote, again: false, local }
            }
            other => other,
        };
        let erased =
            simulation.trace.events.iter().filter(|it| !matches!(it, Event::Delayed { .. }));
        assert!(erased.map(settled).eq(typed.iter().map(settled)), "{}", entry.id);
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn runs_end_although_participants_in_doubt_ask_for_ever() {
    let blocks = crate::scenario::entry("2pc-coordinator-crash").expect("it is in the library");
    let mut draft = blocks.scenario().draft();
    draft.environment.patience_ticks = 1_000_000;
    let trace = simulate(&draft.build().expect("it is valid"));
    assert_eq!(trace.end, End::Patience);
    assert!(trace.len() < MAX_STEPS);
    draft = trace.scenario.draft();
    draft.votes = alloc::vec![WorkOutcome::Done; 64];
    let trace = simulate(&draft.build().expect("it is valid"));
    assert_eq!((trace.end, trace.len()), (End::StepLimit, MAX_STEPS));
}

#[test]
fn what_a_slow_participant_does_takes_longer() {
    let calm = crate::scenario::entry("2pc-commit").expect("it is in the library").scenario();
    let slower = |participant, times| {
        let mut draft = calm.draft();
        draft.environment.slow = Some(Slow { participant, times });
        draft.build()
    };
    let trace = simulate(&slower(2, 3).expect("there are three"));
    let voted = |who: &str| {
        let id = trace.setup.named(who).expect("it takes part");
        let vote = trace.messages.iter().find(|it| it.from == id && it.vote.is_some());
        vote.map(|vote| trace.steps[vote.sent_in as usize].at)
    };
    let usual = calm.environment;
    // The vote is sent after the request's delay, the work and the forced write.
    let ticks = 10 + u32::from(usual.work_ticks + usual.force_ticks);
    assert_eq!([voted("p1"), voted("p2")], [Some(Tick(ticks)), Some(Tick(3 * ticks))]);
    assert!(slower(4, 3).is_err() && slower(0, 3).is_err() && slower(1, 1).is_err());
}

#[test]
fn a_crash_takes_every_process_of_the_machine_with_it() {
    let protocol = crate::registry::ProtocolId::named("2pc").expect("it is in the registry");
    let draft = crate::scenario::Draft::new(protocol, 3)
        .with_option("colocated", 1)
        .with(Trigger::Step(5), Fault::Crash(ProcessId(0)));
    let trace = simulate(&draft.build().expect("it is valid"));
    let up: Vec<_> = trace.snapshot(6).processes.iter().map(|process| process.up).collect();
    assert_eq!(up, [false, false, true, true]);
}

/// A run's own actions, steered, are the same run.
#[test]
#[cfg_attr(playground, ignore)]
fn what_happened_can_be_steered_to_happen_again() {
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let mut simulation = Simulation::new(&scenario);
        simulation.play();
        let actions: Vec<Action> =
            simulation.actions.iter().map(|(_, action)| action.clone()).collect();
        let steered = steer(&scenario, &actions).expect("it is no longer than the run");
        // An undisturbed run needs no interventions.
        assert!(!scenario.is_undisturbed() || steered.is_undisturbed());
        let again = simulate(&steered);
        assert!(again.refused.is_empty(), "{:?}", again.refused);
        let after_delays = |trace: &Trace| {
            let seen = trace.events.iter().filter(|it| !matches!(it, Event::Delayed { .. }));
            seen.cloned().collect::<Vec<_>>()
        };
        let (events, expected) = (after_delays(&again), after_delays(&simulation.trace));
        assert_eq!(events.get(..expected.len()), Some(&expected[..]));
    }
}

/// In Faster Paxos Commit the acceptors tell the participants. Both leaders are gone, and p3 never
/// votes: p1, which is in doubt, is freed by p2, whose work is going to fail.
#[test]
fn nobody_is_blocked_whom_work_that_is_going_to_fail_frees() {
    let protocol = crate::registry::ProtocolId::named("paxos-commit").expect("it is there");
    let draft = crate::scenario::Draft::new(protocol, 3)
        .with_option("learners", 1)
        .with_option("initiator", 0)
        .with_option("machines", 2)
        .with_option("abort", 1);
    let named = |name| draft.setup().named(name).expect("it is a process of the run");
    let (leader, second, p2, p3) = (named("L"), named("L2"), named("p2"), named("p3"));
    let third_acceptor = named("a3");
    let request = MessageRef::new(leader, p2, 1);
    let mut draft = draft
        .with(Trigger::Step(1), Fault::Fail { process: p2, times: 1 })
        .with(Trigger::Step(1), Fault::Crash(second))
        .with(Trigger::Step(1), Fault::Crash(p3))
        .with(Trigger::Sent(request), Fault::Delay { message: request, ticks: 50 })
        .with(Trigger::AfterSend { process: leader, nth: 3 }, Fault::Crash(leader))
        // While p1 is in doubt and p2 is at work.
        .with(Trigger::Tick(140), Fault::Crash(third_acceptor));
    draft.environment.work_ticks = 100;
    draft.environment.timeout_ticks = 1_000;
    let trace = simulate(&draft.build().expect("it is valid"));
    assert_eq!(trace.refused, []);
    let in_doubt = |cursor| trace.snapshot(cursor).processes.iter().any(ProcessView::in_doubt);
    assert!((0..trace.len()).any(in_doubt), "p1 waits for the outcome");
    assert!(!in_doubt(trace.len()), "p1 has learned it from the acceptors");
    assert_eq!(trace.blocked, []);
}

/// The longest runs repeat a message more often than a name can count.
#[test]
#[cfg_attr(playground, ignore)]
fn every_message_of_the_longest_run_has_a_name() {
    let blocks = crate::scenario::entry("2pc-coordinator-crash").expect("it is in the library");
    let mut draft = blocks.scenario().draft();
    draft.votes.truncate(1);
    let draft = draft.with(Trigger::Step(MAX_STEPS - 1), Fault::Heal);
    let trace = simulate(&draft.build().expect("it has one participant, in doubt to the end"));
    assert_eq!(trace.len(), MAX_STEPS);
    let last = trace.messages.len() - 1;
    let named = trace.labelled(MessageId(bounded(last)));
    assert_eq!(named.nth, u16::MAX);
    assert!(trace.message(named).is_some(), "{named:?}");
}

/// The search for a fix trusts the ending of every replay that stays within its budget.
#[test]
#[cfg_attr(playground, ignore)]
fn a_run_that_just_fits_its_budget_ends_as_it_does_without_one() {
    for entry in LIBRARY {
        let scenario = entry.scenario();
        let (whole, work) = simulate_to_end(&scenario);
        if !whole.setup.is_built_in() {
            continue;
        }

        let (steps, per_step) = (whole.len(), 2 * work_of_action(&whole.setup));
        let budget = u64::from(steps) * per_step;
        assert!(simulate_within(&scenario, budget).is_none());

        let (tight, spent) = simulate_within(&scenario, budget + per_step).expect("it fits");
        assert_eq!((tight.len(), tight.end, spent), (steps, whole.end, work));
        assert_eq!(tight.outlook, whole.outlook);
        assert_eq!(tight.blocked_at(steps), whole.blocked_at(steps));
        assert_eq!(continued(&tight), continued(&whole));
    }
}
