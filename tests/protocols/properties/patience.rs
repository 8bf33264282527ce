//! More patience never changes the outcome of a saga, unless its run says that it stopped early.

use coordinator_engine::{
    analysis::verdict::Verdict,
    registry::ProtocolId,
    scenario::{Draft, Fault, Trigger},
    simulate::{continued, simulate},
    trace::Trace,
};
use coordinator_explain::story::{Ending, Explanation};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, ProtocolFamily, WorkOutcome};
use coordinator_tests::draft;
use proptest::{
    collection::vec,
    option,
    prelude::*,
    sample::select,
    test_runner::{RngSeed, TestRunner},
};

/// Enough ticks to outlast every count of failures that is drawn.
const AMPLE_PATIENCE: u32 = 100_000;

/// Returns runs with a refusal, counted failures, and a crash or partition that is repaired late.
fn disturbed(calm: Draft) -> impl Strategy<Value = Draft> {
    let setup = calm.setup();
    let all: ProcessSet = setup.ids().collect();
    let any_of = |set: ProcessSet| select(set.into_iter().collect::<Vec<ProcessId>>());

    let count = prop_oneof![5 => 1..13u16, 1 => 70..80u16];
    let failures = vec((any_of(setup.workers()), 1..70u32, count), 1..=2);
    let outage = option::of((any_of(all), any::<bool>(), 1..150u32, 200..3_000u32));
    let refusal = option::weighted(0.8, 1..calm.votes.len());

    (failures, outage, refusal, select(&[1, 100, 600][..])).prop_map(
        move |(failures, outage, refusal, patience)| {
            let mut run = calm.clone();
            run.environment.patience_ticks = patience;
            if let Some(step) = refusal {
                run.votes[step] = WorkOutcome::Refused;
            }
            for (process, tick, times) in failures {
                run = run.with(Trigger::Tick(tick), Fault::Fail { process, times });
            }

            let Some((process, is_crash, start, end)) = outage else { return run };
            let from = ProcessSet::from_iter([process]);
            let (fault, repair) = if is_crash {
                (Fault::Crash(process), Fault::Recover(process))
            } else {
                (Fault::Cut { from, to: all.without(from), both_ways: true }, Fault::Heal)
            };
            run.with(Trigger::Tick(start), fault).with(Trigger::Tick(end), repair)
        },
    )
}

fn played(run: Draft) -> Trace {
    simulate(&run.build().expect("it is valid"))
}

fn assert_outcome_is_independent_of_patience(mut run: Draft) {
    let mut trace = played(run.clone());
    let text = trace.scenario.to_text();
    if let Some(longer) = continued(&trace) {
        let told = Explanation::of(&trace).to_string();
        assert!(told.contains("stopped early") && !told.contains("Retry forever"), "{text}{told}");
        trace = simulate(&longer);
    }

    run.environment.patience_ticks = AMPLE_PATIENCE;
    let outcome = |trace: &Trace| {
        let verdict = Verdict::at(trace, trace.len());
        (Ending::of_run(trace), verdict.violated().map(|it| it.id), verdict.decisions)
    };
    assert_eq!(outcome(&trace), outcome(&played(run)), "{text}");
}

#[test]
fn a_longer_patience_limit_changes_the_outcome_only_of_a_saga_that_stopped_early() {
    let protocols = ProtocolId::all().map(ProtocolId::info);
    let sagas = protocols.filter(|info| info.family == ProtocolFamily::Saga);

    for (seed, variant) in (0..).zip(sagas.flat_map(|info| info.variants)) {
        let mut runner = TestRunner::new(ProptestConfig {
            cases: crate::cases().div_ceil(10),
            rng_seed: RngSeed::Fixed(seed),
            failure_persistence: None,
            max_shrink_iters: 0,
            ..ProptestConfig::default()
        });
        let result = runner.run(&disturbed(draft(variant.id, 3)), |run| {
            assert_outcome_is_independent_of_patience(run);
            Ok(())
        });
        assert!(result.is_ok(), "{}: {result:?}", variant.id);
    }
}
