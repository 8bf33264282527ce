//! Checks the tick of the outcome of seeded runs against the verdicts just before and at that tick.

use coordinator_engine::{analysis::verdict::Verdict, trace::Trace};
use coordinator_explain::{
    batch::{Batch, FaultRates, MachineFaults},
    compare::{measures, outcome_tick},
};
use coordinator_protocols::protocol::{Convention, WorkOutcome};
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

/// Counts the participants, or else the leaders, that have decided before a tick.
fn decided_before(trace: &Trace, tick: u32) -> usize {
    let cursor = (0..trace.len()).find(|step| trace.at(step + 1).0 >= tick);
    let decisions = Verdict::at(trace, cursor.unwrap_or_else(|| trace.len())).decisions;
    let deciders = if trace.scenario.info().family.info().participants_decide {
        trace.setup.workers()
    } else {
        trace.setup.leaders()
    };
    deciders.into_iter().filter(|id| decisions[id.index()].is_some()).count()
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
        if let Some(tick) = tick {
            let [before, by, ever] =
                [tick, tick + 1, u32::MAX].map(|tick| decided_before(&trace, tick));
            assert!(before < by && by == ever, "{text}");
            reached += 1;
        }
    }
    assert!((50..200).contains(&reached), "{reached}");
}
