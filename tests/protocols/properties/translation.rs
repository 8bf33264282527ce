//! A fault that is translated to another commit protocol, a saga or another size hits the corresponding processes.

use coordinator_engine::{
    event::Event,
    scenario::{Draft, Fault, Trigger},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::compare::{FaultFate, Side, Under, as_variant};
use coordinator_protocols::protocol::{
    OutcomeStatus, Phase, ProcessId, ProcessSet, ProtocolFamily, Role, Setup, WorkOutcome,
};
use coordinator_tests::draft;
use proptest::{prelude::*, sample::Index, strategy::ValueTree, test_runner::TestRunner};

use super::cases;

const VARIANTS: [&str; 12] = [
    "2pc",
    "2pc-pc",
    "2pc-cooperative",
    "3pc",
    "3pc-quorum",
    "e3pc",
    "paxos-commit",
    "faster-paxos-commit",
    "saga-orchestrated",
    "saga-choreographed",
    "saga-choreographed-bus",
    "paxos-commit-replicated",
];

#[derive(Clone, Copy, Debug)]
enum Move {
    /// Crashes a machine, or restarts it if it is down.
    Switch(Index),
    Isolate(Index),
    /// Splits the machines by the bits of their numbers.
    Split(u16),
    /// Heals the network, or else restarts a machine.
    Repair,
}

#[derive(Clone, Debug)]
struct Case {
    sizes: (u8, u8),
    refusal: Option<usize>,
    /// Each move, and its step among those that follow the previous move.
    moves: Vec<(Move, Index)>,
}

fn case() -> impl Strategy<Value = Case> {
    let a_move = prop_oneof![
        any::<Index>().prop_map(Move::Switch),
        any::<Index>().prop_map(Move::Isolate),
        any::<u16>().prop_map(Move::Split),
        Just(Move::Repair),
    ];
    let sizes = prop_oneof![(2..=5u8).prop_map(|size| (size, size)), (2..=5u8, 2..=5u8)];
    let moves = prop::collection::vec((a_move, any::<Index>()), 1..=4);

    (sizes, prop::option::weighted(0.25, 0..2usize), moves)
        .prop_map(|(sizes, refusal, moves)| Case { sizes, refusal, moves })
}

fn played(draft: Draft) -> Trace {
    simulate(&draft.build().expect("it is valid"))
}

fn fault_of(a_move: Move, trace: &Trace, cursor: u32) -> Option<Fault> {
    let setup = &trace.setup;
    let now = trace.snapshot(cursor);
    let ids: Vec<ProcessId> = setup.ids().collect();
    let is_down = |id: &ProcessId| !now.processes[id.index()].up;
    let split = |from: ProcessSet| {
        let to = setup.ids().collect::<ProcessSet>().without(from);
        (!from.is_empty() && !to.is_empty()).then_some(Fault::Cut { from, to, both_ways: true })
    };

    match a_move {
        Move::Switch(id) if is_down(id.get(&ids)) => Some(Fault::Recover(*id.get(&ids))),
        Move::Switch(id) => Some(Fault::Crash(*id.get(&ids))),
        Move::Isolate(id) => split(setup.on_host_of(*id.get(&ids))),
        Move::Split(bits) => {
            let is_set = |id: &ProcessId| bits >> setup.processes[id.index()].host & 1 == 1;
            split(setup.ids().filter(is_set).collect())
        }
        Move::Repair if now.cuts.is_empty() => setup.ids().find(is_down).map(Fault::Recover),
        Move::Repair => Some(Fault::Heal),
    }
}

impl Case {
    fn origin(&self, variant: &str) -> Trace {
        let mut calm = draft(variant, self.sizes.0);
        if let Some(place) = self.refusal {
            calm.votes[place] = WorkOutcome::Refused;
        }

        let mut trace = played(calm);
        let mut earliest = 1;
        for (a_move, moment) in &self.moves {
            let cursor = *moment.get(&(earliest..=trace.len()).collect::<Vec<_>>());
            if let Some(fault) = fault_of(*a_move, &trace, cursor) {
                trace = played(trace.scenario.draft().with(Trigger::Step(cursor), fault));
                earliest = cursor + 1;
            }
        }
        trace
    }
}

/// Checks translated runs for every pair of protocols, or in a small sample for every eighth pair.
fn for_every_pair(check: impl Fn(&Trace, Side<'_>)) {
    let pairs = VARIANTS.iter().flat_map(|from| VARIANTS.map(|to| (*from, to)));
    // A cut between a2 and L2 has no translation where they share a machine.
    let pairs =
        pairs.filter(|(from, to)| !(from.ends_with("paxos-commit") && to.ends_with("replicated")));
    let mut runner = TestRunner::default();

    for (from, to) in pairs.step_by(if cases() < 64 { 8 } else { 1 }) {
        for _ in 0..cases().div_ceil(32) {
            let case = case().new_tree(&mut runner).expect("nothing is rejected").current();
            let origin = case.origin(from);
            let mut choices = as_variant(&origin.scenario, to).expect("it is a variant");
            choices.votes.resize(case.sizes.1.into(), WorkOutcome::Done);

            let under = Under::new(&origin.scenario, &choices).expect("it is valid");
            check(&origin, Side { trace: &simulate(&under.scenario), faults: &under.faults });
        }
    }
}

fn told(origin: &Trace, side: Side<'_>) -> String {
    format!("{}\n{}\n{:?}", origin.scenario.to_text(), side.trace.scenario.to_text(), side.fates())
}

/// Returns the counterparts of some processes, by their names alone.
fn counterparts(ids: ProcessSet, from: &Setup, to: &Setup) -> ProcessSet {
    let part = |setup: &Setup, id| match setup.name(id) {
        "C" | "L" | "O" => "Checkout".to_owned(),
        name => name.replace('s', "p"),
    };
    to.ids().filter(|other| ids.into_iter().any(|id| part(from, id) == part(to, *other))).collect()
}

fn translated(side: Side<'_>, index: usize) -> Option<(u32, Fault)> {
    let FaultFate::Happens(step) = side.fates()[index] else { return None };
    let place = side.trace.steps[step as usize].intervention?;
    Some((step, side.trace.scenario.interventions[usize::from(place)].fault))
}

#[test]
fn a_translated_fault_hits_the_corresponding_processes_whenever_they_exist() {
    for_every_pair(|origin, side| {
        let told = told(origin, side);
        let there = |ids| counterparts(ids, &origin.setup, &side.trace.setup);
        let mut is_split = false;
        let mut lacks_any = false;

        for (index, intervention) in origin.scenario.interventions.iter().enumerate() {
            // The only exceptions: a machine or a whole side without a counterpart, and the heal
            // of such a split.
            let must_happen = match intervention.fault {
                Fault::Crash(id) | Fault::Recover(id) => {
                    !there(origin.setup.on_host_of(id)).is_empty()
                }
                Fault::Cut { from, to, .. } => !there(from).is_empty() && !there(to).is_empty(),
                _ => core::mem::take(&mut is_split),
            };
            let fault = translated(side, index).map(|(_, fault)| fault);
            assert_eq!(fault.is_some(), must_happen, "fault {index} of {told}");

            match (intervention.fault, fault) {
                (Fault::Crash(id), Some(Fault::Crash(other)))
                | (Fault::Recover(id), Some(Fault::Recover(other))) => {
                    assert!(there(origin.setup.on_host_of(id)).contains(other), "{told}");
                }
                (Fault::Cut { from, to, .. }, Some(Fault::Cut { from: near, to: far, .. })) => {
                    assert!(there(from).without(near).is_empty(), "{told}");
                    assert!(there(to).without(far).is_empty(), "{told}");
                    is_split = true;
                }
                (Fault::Heal, Some(Fault::Heal)) => {}
                (_, None) => lacks_any = true,
                _ => panic!("fault {index} has another kind in {told}"),
            }
        }

        let own = Under::its_own(origin.scenario.clone());
        let difference = side.difference_from(Side { trace: origin, faults: &own.faults });
        assert_eq!(difference.is_some_and(|why| why.contains(" has no ")), lacks_any, "{told}");
    });
}

#[test]
fn the_no_vote_of_the_nth_participant_stays_with_the_nth_participant_in_every_variant() {
    for (from, to) in VARIANTS.iter().flat_map(|from| VARIANTS.map(|to| (*from, to))) {
        for (size, place) in [(2, 0), (3, 2), (5, 3)] {
            let mut origin = draft(from, size);
            origin.votes[place] = WorkOutcome::Refused;
            let trace = played(as_variant(&origin, to).expect("it is a variant"));

            let refusers = trace.events.iter().filter_map(|event| match event {
                Event::WorkEnded { process, outcome: WorkOutcome::Refused, .. } => Some(*process),
                _ => None,
            });
            let expected = trace.setup.workers().into_iter().nth(place);
            assert!(refusers.eq(expected), "{from} to {to}");
        }
    }
}

#[test]
fn no_message_crosses_a_translated_partition_and_an_isolated_participant_stays_in_doubt() {
    for_every_pair(|origin, side| {
        let told = told(origin, side);
        let trace = side.trace;

        for (index, intervention) in origin.scenario.interventions.iter().enumerate() {
            let Some((step, Fault::Cut { from, .. })) = translated(side, index) else { continue };
            let heal = (step..trace.len()).find(|it| trace.events_of(*it).contains(&Event::Healed));
            let heal = heal.unwrap_or_else(|| trace.len());

            for event in (step..heal).flat_map(|step| trace.events_of(step)) {
                if let Event::Received { message, process } = event {
                    let sender = trace.messages[message.index()].from;
                    assert_eq!(from.contains(sender), from.contains(*process), "{told}");
                }
            }

            let Fault::Cut { from: alone, .. } = intervention.fault else { panic!("{told}") };
            if alone.len() == 1 && alone.without(origin.setup.workers()).is_empty() {
                assert_eq!(from.len(), 1, "{told}");
                assert!(from.into_iter().all(|id| keeps_doubt(trace, id, step, heal)), "{told}");
            }
        }
    });
}

/// Returns false if a participant of 2PC or Paxos Commit decides while it is cut off in doubt.
fn keeps_doubt(trace: &Trace, id: ProcessId, cut: u32, heal: u32) -> bool {
    let view = &trace.snapshot(cut).processes[id.index()];
    // A participant with pending effects may already have heard the decision.
    let waits = view.up && view.in_doubt() && view.plan.is_empty();
    let status = trace.snapshot(heal).processes[id.index()].status.outcome_status;
    let decides = matches!(status, OutcomeStatus::Decided(_));

    !(waits && decides && matches!(trace.scenario.info().id, "2pc" | "paxos-commit"))
}

#[test]
fn a_participant_that_is_cut_off_after_its_vote_blocks_in_2pc_and_paxos_commit() {
    for (from, size) in VARIANTS.into_iter().zip((2..=5).cycle()) {
        let calm = played(draft(from, size));
        let alone = ProcessSet::one(ProcessId(size));
        let others = calm.setup.ids().collect::<ProcessSet>().without(alone);
        let cut = Fault::Cut { from: alone, to: others, both_ways: true };

        let is_saga = calm.scenario.info().family == ProtocolFamily::Saga;
        let mut sent = calm.messages.iter().filter(|message| alone.contains(message.from));
        let answer = sent.rfind(|message| {
            if is_saga { message.phase == Phase::Forward } else { message.vote.is_some() }
        });
        let cursor = answer.expect("it answers").sent_in + 1;
        let origin = played(calm.scenario.draft().with(Trigger::Step(cursor), cut)).scenario;

        for to in ["2pc", "paxos-commit", "paxos-commit-replicated"] {
            let choices = as_variant(&origin, to).expect("it is a variant");
            let trace = simulate(&Under::new(&origin, &choices).expect("it is valid").scenario);
            let participants = trace.setup.with_role(Role::Participant);
            let blocked = trace.blocked_at(trace.len()).intersection(participants);
            assert_eq!(blocked, alone, "{}\n{}", origin.to_text(), trace.scenario.to_text());
        }
    }
}
