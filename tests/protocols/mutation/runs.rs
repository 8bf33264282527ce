//! Plays random runs within a budget in the simulator. Nothing here uses the search's rules.
//!
//! A run grows one intervention at a time: play it, pick a later step, and add a fault that is possible there.

use coordinator_engine::{
    event::{Event, Planned},
    explore::{Query, Timing},
    fault::{BUDGET_KINDS, Budget, Fault, FaultKind},
    scenario::{Draft, Environment, Latency, Slow, Trigger},
    simulate::simulate,
    snapshot::{Rival, Snapshot},
    trace::{End, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use crate::random::Random;

/// How many times a run is started afresh for one mutant.
const ROUNDS: u32 = 12;
/// How many interventions are tried in one round.
const TRIES: u32 = 8;
/// How far after the previous intervention the next one can fall, in steps.
const WINDOW: u32 = 60;

/// Calls `visit` with each run.
pub(crate) fn play(query: &Query, random: &mut Random, mut visit: impl FnMut(&Trace)) {
    let mut run = |draft: Draft| {
        let trace = simulate(&draft.build().expect("the interventions are valid"));
        assert_eq!(trace.refused, [], "an intervention was impossible");
        visit(&trace);
        // An endless exchange of messages is slow to play, and would recur in every round.
        (trace.end != End::StepLimit).then_some(trace)
    };
    for _ in 0..ROUNDS {
        let (environment, seed) = (environment(query, random), random.below(u16::MAX).into());
        let Some(mut trace) = run(Draft { environment, seed, ..query.scenario.draft() }) else {
            return;
        };
        let (mut left, mut earliest) = (query.budget, 1);
        for _ in 0..TRIES {
            let Some(kind) = next_kind(&left, query.timing, random) else { continue };
            let Some((step, fault)) = place(&trace, earliest, kind, &left, random) else {
                continue;
            };
            if let Some(count) = left.count_mut(kind) {
                *count -= 1;
            }
            let Some(next) = run(trace.scenario.draft().with(Trigger::Step(step), fault)) else {
                return;
            };
            (trace, earliest) = (next, step + 1);
        }
    }
}

fn environment(query: &Query, random: &mut Random) -> Environment {
    let participant = random.pick((1..).take(query.scenario.votes.len()));
    let timeout_ticks = match query.timing {
        Timing::Synchronous => 5_000,
        Timing::Asynchronous => 10 + random.below(60),
    };
    Environment {
        latency: Latency::Uniform(1, 1 + random.below(30)),
        force_ticks: random.below(20),
        work_ticks: random.below(20),
        timeout_ticks,
        patience_ticks: u32::from(timeout_ticks) * 10,
        slow: participant
            .filter(|_| random.one_in(2))
            .map(|participant| Slow { participant, times: 5 }),
    }
}

fn next_kind(left: &Budget, timing: Timing, random: &mut Random) -> Option<FaultKind> {
    if !random.one_in(4) {
        return random
            .pick(BUDGET_KINDS.iter().map(|it| it.kind).filter(|kind| left.count(*kind) > 0));
    }
    match timing {
        Timing::Synchronous => Some(FaultKind::Flush),
        Timing::Asynchronous => random.pick([FaultKind::Flush, FaultKind::Delay, FaultKind::Fire]),
    }
}

/// Picks a fault of this kind and a step, not before `earliest`, at which it is possible.
fn place(
    trace: &Trace,
    earliest: u32,
    kind: FaultKind,
    budget: &Budget,
    random: &mut Random,
) -> Option<(u32, Fault)> {
    let never_crashed = |id: &ProcessId| {
        !trace.events.iter().any(|it| matches!(it, Event::Crashed { process, .. } if process == id))
    };
    let survivors: Vec<ProcessId> = trace.setup.ids().filter(never_crashed).collect();
    let must_survive = |id| kind.info().halts && !budget.total_failure && survivors == [id];
    let window = if random.one_in(3) { WINDOW / 6 } else { WINDOW };
    let (mut now, mut candidates) = (trace.snapshot(earliest), vec![]);
    for step in earliest..=trace.len().min(earliest + window) {
        let processes = trace.setup.ids().filter(|id| !must_survive(*id));
        let faults = processes.filter_map(|id| at_process(trace, &now, kind, id, random));
        candidates.extend(faults.map(|fault| (step, fault)));
        candidates.extend(in_network(trace, &now, kind, budget, random).map(|fault| (step, fault)));
        trace.events_of(step).iter().for_each(|event| now.apply(event));
    }
    random.pick(candidates)
}

fn at_process(
    trace: &Trace,
    now: &Snapshot,
    kind: FaultKind,
    process: ProcessId,
    random: &mut Random,
) -> Option<Fault> {
    let view = &now.processes[process.index()];
    let works = view.up && trace.setup.workers().contains(process);
    let forces = matches!(view.plan.front(), Some(Planned::Write { forced: true, .. }));
    let records = u16::try_from(view.log.len()).ok()?;
    Some(match kind {
        FaultKind::Crash if view.up => Fault::Crash(process),
        FaultKind::Recover if !view.up => Fault::Recover(process),
        FaultKind::Rival if works && view.rival == Rival::Absent => Fault::Rival(process),
        FaultKind::Fail if works => Fault::Fail { process, times: 1 },
        FaultKind::Flush if view.log.iter().any(|record| !record.stable) => Fault::Flush(process),
        FaultKind::LoseLog if !view.up && records > 0 => Fault::LoseLog(process),
        FaultKind::SetBackLog if !view.up => {
            Fault::SetBackLog { process, records: random.pick(0..records)? }
        }
        FaultKind::FailWrite if forces => Fault::FailWrite(process),
        FaultKind::UncertainWrite if forces => Fault::UncertainWrite(process),
        FaultKind::Fire if view.plan.is_empty() => {
            Fault::Fire { process, timer: random.pick(&view.timers)?.kind }
        }
        _ => return None,
    })
}

fn in_network(
    trace: &Trace,
    now: &Snapshot,
    kind: FaultKind,
    budget: &Budget,
    random: &mut Random,
) -> Option<Fault> {
    let flight = random.pick(now.flights.iter().filter(|flight| !flight.local));
    let message = flight.map(|flight| trace.messages[flight.id.index()].named());
    Some(match kind {
        FaultKind::Drop => Fault::Drop(message?),
        FaultKind::Duplicate => Fault::Duplicate(message?),
        FaultKind::Delay => {
            Fault::Delay { message: message?, ticks: (1 + random.below(500)).into() }
        }
        FaultKind::Heal if !now.cuts.is_empty() => Fault::Heal,
        FaultKind::Cut if budget.partial_cuts || now.cuts.is_empty() => {
            // A cut cannot divide a machine.
            let machines = |ids: ProcessSet| -> ProcessSet {
                ids.into_iter().flat_map(|id| trace.setup.on_host_of(id)).collect()
            };
            let from = machines(trace.setup.ids().filter(|_| random.one_in(2)).collect());
            let mut keep = || !budget.partial_cuts || random.one_in(2);
            let to =
                machines(trace.setup.ids().filter(|id| !from.contains(*id) && keep()).collect());
            if from.is_empty() || to.is_empty() {
                return None;
            }
            Fault::Cut { from, to, both_ways: keep() }
        }
        _ => return None,
    })
}
