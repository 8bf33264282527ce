//! Checks the tick of the outcome of seeded runs against their events.

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_explain::{
    batch::{Batch, FaultRates, MachineFaults},
    compare::{measures, outcome_tick},
};
use coordinator_protocols::protocol::{Convention, Note, ProcessId, ProtocolFamily, WorkOutcome};
use coordinator_tests::draft;

const VARIANTS: [&str; 7] = [
    "2pc",
    "2pc-pa",
    "3pc-naive",
    "paxos-commit-replicated",
    "saga-orchestrated",
    "saga-choreographed",
    "kv",
];

/// Returns a run with random crashes, restarts, losses and partitions.
fn seeded(seed: u32) -> Trace {
    let mut calm = draft(VARIANTS[seed as usize % VARIANTS.len()], 3);
    if seed.is_multiple_of(5) {
        calm.votes[1] = WorkOutcome::Refused;
    }

    let recover_after = seed.is_multiple_of(2).then_some(150);
    let rates = FaultRates { lost: 20, crashed: 300, recover_after };
    let batch = Batch::new(&calm.build().expect("it is valid"), rates, Convention::RStar)
        .and_then(|batch| batch.with_machine_faults(MachineFaults::new(200, true)));
    batch.expect("the rates are possible").run(seed)
}

/// Returns the latest tick at which a participant, or else a leader's transaction, is first decided.
fn last_decision(trace: &Trace) -> Option<u32> {
    let family = trace.scenario.info().family;
    let is_decision = |event: &Event, id: ProcessId| match event {
        // A shard may abort a transaction before its client learns of that.
        Event::Noted { note: Note::Ended { transaction, .. }, .. } => {
            family == ProtocolFamily::Transactions && *transaction == id.0
        }
        _ => event.process() == Some(id) && event.new_decision().is_some(),
    };
    let first = |id| {
        (0..trace.len())
            .find(|step| trace.events_of(*step).iter().any(|event| is_decision(event, id)))
    };

    let setup = &trace.setup;
    let deciders =
        if family.info().participants_decide { setup.workers() } else { setup.leaders() };
    deciders.into_iter().filter_map(first).max().map(|step| trace.at(step + 1).0)
}

#[test]
fn the_tick_of_an_outcome_is_that_of_the_last_decision_and_an_open_run_has_none() {
    let mut reached = 0;
    for trace in (0..210).map(seeded) {
        let text = trace.scenario.to_text();
        let rows = measures(&[&trace], Convention::RStar);
        let value = |id| &rows.iter().find(|row| row.id == id).expect(id).values[0];
        let is_open = value("outcome").text().contains(trace.scenario.info().ended().open);

        let tick = value("outcome_tick").number();
        assert_eq!(tick, outcome_tick(&trace).map(|tick| tick.0), "{text}");
        assert_eq!(tick.is_none(), is_open, "{text}");
        if tick.is_some() {
            assert_eq!(tick, last_decision(&trace), "{text}");
            reached += 1;
        }
    }
    assert!((50..200).contains(&reached), "{reached}");
}
