//! Draws seeded runs with one to three of the faults that the page's controls make.

use alloc::{format, vec, vec::Vec};

use coordinator_engine::{
    event::Event,
    scenario::{Draft, Fault, Notes, Scenario, Trigger, entry},
    simulate::{Random, simulate},
    trace::Trace,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessSet, WorkOutcome},
};

/// The variants of each family, and after `@` its library runs, whose faults are removed.
const FAMILIES: [&str; 5] = [
    "2pc 2pc-pa 2pc-pc 2pc-cooperative 2pc 2pc-pa @m1 @m2 @m3 @m4 @m6 @m24 @m25 @m26 @m31 @m32 @m33",
    "3pc 3pc 3pc-course 3pc-quorum e3pc 3pc-naive 3pc-course-abort @m8 @m9 @m13 @m34",
    "paxos-commit paxos-commit faster-paxos-commit @m10-ignores-mbal @m11 @m12 @m35",
    "saga-orchestrated checkout saga-choreographed saga-choreographed-bus \
     saga-choreographed-fan-out @saga-unknown-outcome @saga-pivot @x13-charged-twice @m16 @m17 \
     @m18 @m20 @m21 @m30 @x16",
    "@kv-two-transactions @checkout-2pc @kv-deadlock-timeout @kv-lost-update @kv-for-update \
     @kv-read-skew-across-shards @kv-snapshot-reader-waits @kv-write-skew @kv-m7-locks-lost \
     @kv-early-release @kv-no-read-wait",
];
/// The maximum number of steps from one fault to the next.
const HORIZON: u32 = 45;

pub(super) fn draw(seed: u32) -> Trace {
    let random = &mut Random::new(seed);
    let bases: Vec<_> = FAMILIES[seed as usize % FAMILIES.len()].split(' ').collect();
    let name = pick(random, &bases).unwrap();
    let mut trace = simulate(&base(random, name).build().unwrap());

    let (mut start, mut missing) = (0, 1 + seed % 3);
    for _ in 0..100 {
        let step = start + random.below(HORIZON);
        if missing > 0
            && let Some(bolder) = with_fault(random, &trace, step)
        {
            (trace, start, missing) = (bolder, step, missing - 1);
        }
    }
    trace
}

pub(super) fn without_faults(scenario: &Scenario) -> Draft {
    Draft { interventions: vec![], notes: Notes::default(), ..scenario.draft() }
}

fn pick<T: Copy>(random: &mut Random, items: &[T]) -> Option<T> {
    items.get(random.below(bounded(items.len().max(1))) as usize).copied()
}

fn base(random: &mut Random, name: &str) -> Draft {
    if let Some(id) = name.strip_prefix('@') {
        return without_faults(&entry(id).unwrap().scenario());
    }

    let count = if name == "checkout" { 3 } else { 3 + random.below(2) };
    let text = format!("protocol: {name}\nparticipants: {count}");
    let mut draft = Scenario::from_text(&text).unwrap().draft();
    if random.below(5) == 0 {
        draft.votes[1] = WorkOutcome::Refused;
    }
    draft
}

/// Adds a fault after a step. Returns `None` if some intervention then has no effect.
fn with_fault(random: &mut Random, trace: &Trace, step: u32) -> Option<Trace> {
    let actor = trace.events_of(step).iter().find_map(Event::process)?;
    let ids: Vec<_> = trace.setup.ids().collect();
    let victims = [actor, actor, ids[0], pick(random, &ids)?];
    let victim = pick(random, &victims)?;
    let message = || Some(trace.messages.iter().find(|sent| sent.sent_in == step)?.named());

    let (fault, repair) = match random.below(12) {
        0..3 => (Fault::Crash(victim), Some(Fault::Recover(victim))),
        3..5 => {
            let from: ProcessSet =
                trace.setup.ids().filter(|id| *id == victim || random.below(5) == 0).collect();
            let to = trace.setup.ids().filter(|id| !from.contains(*id)).collect();
            (Fault::Cut { from, to, both_ways: true }, Some(Fault::Heal))
        }
        5..9 => (Fault::Drop(message()?), None),
        9..11 => (Fault::Delay { message: message()?, ticks: 100 }, None),
        _ => (Fault::Duplicate(message()?), None),
    };

    let mut draft = trace.scenario.draft().with(Trigger::Step(step + 1), fault);
    if let Some(repair) = repair
        && random.below(2) == 0
    {
        let outage = pick(random, &[15, 45, 100, 180, 300])?;
        draft = draft.with(Trigger::Tick(trace.at(step + 1).0 + outage), repair);
    }
    Some(simulate(&draft.build().ok()?)).filter(|bolder| bolder.refused.is_empty())
}
