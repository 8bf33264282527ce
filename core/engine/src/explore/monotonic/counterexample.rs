//! Turns a path of the monotonic search into a scenario, and tests whether it really violates a
//! property.
//!
//! The replay can fail. The model crashes the processes of one machine separately, duplicates
//! messages within a machine, and may suspect a violation where there is none.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, WorkOutcome},
};

use super::{graph::Move, minimise::renamed, model::State, search::Space};
use crate::{
    explore::{
        Query, ScheduleStep, Target, Witness,
        reduction::{Tables, Transition, bits},
        replay::{Plan, Planned},
        schedules::Stimulus,
        shrink,
    },
    fault::Fault,
    scenario::{Draft, WorkOutcomes},
};

/// A move of a process in the minimised graph, and whether it only sends a reply.
type Abstract = (usize, Move, bool);
/// A transition in the table of a process.
type Concrete = (ProcessId, Transition);

/// Returns a run to a stored state, if the simulator confirms that it violates the target.
pub(super) fn witness(space: &mut Space, entry: u32, target: &Target) -> Option<Witness> {
    let moves = retraced(space, entry)?;
    let (transitions, votes) = lifted(space, &without_unused_replies(space, moves))?;

    let builder = &space.model.builder;
    let scenario = Draft { votes, ..builder.query.scenario.draft() }.build().ok()?;
    let steps = steps(&builder.tables, &scenario.work_outcomes(&builder.setup), &transitions);
    let plan = Plan { steps, is_exact: false };
    let query = Query { scenario, ..builder.query.clone() };
    let scenario = builder.tables.processes.borrow().scenario(&query, &plan).ok()?;

    let confirmed = |scenario| {
        Some(Witness::of(target, scenario, bounded(plan.steps.len())))
            .filter(|witness| witness.property.is_some())
    };
    let witness = confirmed(scenario)?;
    // The search does not count faults, so its run has many that are not needed.
    Some(confirmed(shrink(&witness.scenario)).unwrap_or(witness))
}

/// Returns the moves from the initial state to a state that is symmetric to the stored one.
fn retraced(space: &mut Space, entry: u32) -> Option<Vec<Abstract>> {
    let Space { model, symmetry, cover, .. } = space;
    let mut moves = vec![];
    let mut steps = vec![];
    let mut stored = State::default();
    let mut locals = vec![];
    let mut networks = vec![];

    let mut state = model.initial(&mut |process, reply| moves.push((process, reply, true)));
    for entry in cover.path_to(entry).into_iter().skip(1) {
        cover.read(entry, &mut stored);
        model.steps(&mut state, &mut steps);

        // The stored state is canonical, so the step that leads to it is found by trying each one.
        let (next, more) = steps.iter().find_map(|step| {
            let made = model.moves_of(*step).into_iter().map(|taken| (step.process, taken, false));
            let mut next = state.clone();
            let mut made: Vec<_> = made.collect();
            model.take(&mut next, *step, &mut |process, reply| made.push((process, reply, true)));

            symmetry.canonical(&next, &mut locals, &mut networks);
            let is_stored = locals == stored.locals && networks.starts_with(&stored.network);
            (is_stored && next.monitor == stored.monitor).then_some((next, made))
        })?;

        state = next;
        moves.extend(more);
    }
    Some(moves)
}

fn without_unused_replies(space: &Space, mut moves: Vec<Abstract>) -> Vec<Abstract> {
    let mut needed = vec![0; space.model.words];

    // Only later moves can use a reply, so the path is read backwards.
    moves.reverse();
    moves.retain(|(_, taken, is_reply)| {
        let sent = space.model.sent_by(*taken);
        let stays = !is_reply || sent.iter().zip(&needed).any(|(sent, needed)| sent & needed != 0);
        if stays && let Some(input) = taken.input {
            bits::insert(&mut needed, input);
        }
        stays
    });
    moves.reverse();
    moves
}

/// Follows the moves in the original graph. Returns their transitions, and the votes that they
/// assume.
fn lifted(space: &mut Space, moves: &[Abstract]) -> Option<(Vec<Concrete>, Vec<WorkOutcome>)> {
    let Space { model, classes, .. } = space;
    let builder = &mut model.builder;
    let class_of = |envelope: u32| classes.messages[envelope as usize];
    let mut states = vec![0; builder.locals.len()];
    let mut sent = BTreeSet::<u32>::new();
    let mut transitions = vec![];

    for (process, wanted, _) in moves {
        let id = ProcessId(bounded(*process));
        let real = builder.moves(id, states[*process])?.into_iter().filter(|(candidate, _)| {
            let sends = renamed(builder.sets.value(candidate.sends), class_of);
            candidate.input.is_none_or(|input| sent.contains(&input))
                && candidate.input.map(class_of) == wanted.input.map(Some)
                && (classes.states[*process][candidate.to as usize], candidate.events)
                    == (wanted.to, wanted.events)
                && model.graph.sets.value(wanted.sends).iter().all(|class| sends.contains(class))
        });
        let (taken, path) = real.min_by_key(|(_, path)| path.len())?;

        states[*process] = taken.to;
        sent.extend(builder.sets.value(taken.sends));
        transitions.extend(path.into_iter().map(|transition| (id, transition)));
    }

    let vote = |id: ProcessId| builder.locals[id.index()].value(states[id.index()]).vote;
    let workers = builder.setup.workers().into_iter().take(builder.query.scenario.votes.len());
    Some((transitions, workers.map(|id| vote(id).unwrap_or(WorkOutcome::Done)).collect()))
}

/// Converts transitions to steps, and duplicates each message that is delivered more often than it
/// is sent.
fn steps(tables: &Tables, outcomes: &WorkOutcomes, transitions: &[Concrete]) -> Vec<Planned<u32>> {
    let sent = |transition: &Transition| &tables.labels.value(transition.label).sent;
    let mut in_flight = vec![0_u32; tables.messages()];
    let mut steps = vec![];

    for (place, (id, transition)) in transitions.iter().copied().enumerate() {
        let fault = ScheduleStep::Fault;
        let step = match transition.stimulus {
            Stimulus::Receive(envelope) => {
                let mut later = transitions[place + 1..].iter().map(|(_, other)| other);
                let is_received = |other: &Transition| other.stimulus == transition.stimulus;
                let next =
                    later.find(|other| is_received(other) || sent(other).contains(&envelope));

                // The last copy must be duplicated if the message is received again before it is
                // sent again.
                let copies = &mut in_flight[envelope as usize];
                if *copies == 1 && next.is_some_and(is_received) {
                    steps.push(fault(Fault::Duplicate(envelope)));
                } else {
                    *copies = copies.saturating_sub(1);
                }
                ScheduleStep::Deliver(envelope)
            }
            Stimulus::Advance => ScheduleStep::Advance(id),
            Stimulus::Finish(work, outcome) if outcome == outcomes.of(id, work) => {
                ScheduleStep::Finish(id, work)
            }
            Stimulus::Finish(..) => fault(Fault::Fail { process: id, times: 1 }),
            Stimulus::Fire(kind) => ScheduleStep::Fire(id, kind),
            Stimulus::Stop { kept: true } => ScheduleStep::FlushAndCrash(id),
            Stimulus::Stop { kept: false } => fault(Fault::Crash(id)),
            Stimulus::Restart => fault(Fault::Recover(id)),
            Stimulus::Rival => fault(Fault::Rival(id)),
            Stimulus::Disk(at_disk) => fault(at_disk.widened()),
            Stimulus::Flush => fault(Fault::Flush(id)),
            Stimulus::Wait | Stimulus::Tick => continue,
        };

        steps.push(step);
        sent(&transition).iter().for_each(|envelope| in_flight[*envelope as usize] += 1);
    }

    steps.into_iter().map(Planned::Step).collect()
}
