//! A client of the Rust API of `e5ffda5`. Frozen: do not edit.

#[path = "exported_test.rs"]
mod exported_test;
#[allow(unused_imports, reason = "the imports are the test")]
#[path = "paths.rs"]
mod paths;

/// The example in `core/src/lib.rs`, verbatim.
#[test]
fn documented_run() -> Result<(), coordinator_core::scenario::Invalid> {
    use coordinator_core::{
        analysis::{costs::MeasuredCosts, verdict::Verdict},
        protocol::{Convention, ProcessId},
        protocols::ProtocolId,
        scenario::{Draft, Link, Fault, Trigger},
        simulate::simulate,
    };

    // Two-phase commit among three, and the coordinator crashes before its decision is written.
    let coordinator = ProcessId(0);
    let protocol = ProtocolId::named("2pc").expect("it is in the registry");
    let scenario = Draft::new(protocol, 3)
        .with(Trigger::BeforeWrite { process: coordinator, nth: 1 }, Fault::Crash(coordinator))
        .build()?;

    let trace = simulate(&scenario);
    let verdict = Verdict::at(&trace, trace.len());
    assert_eq!(verdict.blocked.len(), 3);
    assert!(verdict.violated().is_none(), "it blocks, but it is safe");

    let measures = MeasuredCosts::of(&trace, trace.len(), Convention::RStar);
    assert!(measures.total.blocked_ticks > 0);

    // The same run, to be sent to another person.
    let address = Link::new(scenario.clone()).address();
    assert_eq!(Link::parse(&address).map(|link| link.scenario), Ok(scenario));
    Ok::<(), coordinator_core::scenario::Invalid>(())
}

/// The example in `checker/src/lib.rs`, verbatim.
#[test]
fn documented_model() {
    use coordinator_checker::{Invariant, Limits, Model, Search, SearchOutcome};

    struct Jugs;

    const SMALL: u32 = 3;
    const BIG: u32 = 5;

    impl Model for Jugs {
        type State = [u32; 2]; // gallons in the small jug and in the big one
        type Action = &'static str;

        fn initial(&mut self, mut found: impl FnMut(Self::State)) {
            found([0, 0]);
        }

        fn successors(&mut self, [small, big]: Self::State, mut found: impl FnMut(Self::Action, Self::State)) {
            let (to_big, to_small) = (small.min(BIG - big), big.min(SMALL - small));
            found("fill the small jug", [SMALL, big]);
            found("fill the big jug", [small, BIG]);
            found("empty the small jug", [0, big]);
            found("empty the big jug", [small, 0]);
            found("pour small into big", [small - to_big, big + to_big]);
            found("pour big into small", [small + to_small, big - to_small]);
        }

        fn invariants(&self) -> Vec<Invariant<Self>> {
            vec![Invariant { name: "never four gallons", holds: |_, [_, big]| big != 4 }]
        }

        fn describe(&self, [small, big]: Self::State) -> String {
            format!("{small} and {big} gallons")
        }
    }

    let mut search = Search::new(Jugs, Limits::default());
    let progress = loop {
        let progress = search.advance(1_000);
        if progress.outcome != SearchOutcome::Unfinished {
            break progress;
        }
    };
    assert_eq!(progress.outcome, SearchOutcome::Violated("never four gallons"));

    let path = search.counterexample().expect("the invariant is violated");
    let actions: Vec<_> = path.steps.iter().map(|(action, _)| *action).collect();
    assert_eq!(
        actions,
        [
            "fill the big jug",
            "pour big into small",
            "empty the small jug",
            "pour big into small",
            "fill the big jug",
            "pour big into small",
        ],
    );
}

#[test]
fn searches_a_lab_source() -> Result<(), Box<dyn std::error::Error>> {
    use coordinator_core::{
        explore::{Budget, Goal, Query, explore},
        protocol::Program,
        report::{SearchReport, SearchResult},
        scenario::Draft,
    };

    let program = Program::parse(include_str!("lab/2pc.lab")).map_err(|_| "invalid source")?;
    let budget = Budget { crashes: 1, ..Budget::NONE };
    let query = Query { budget, goal: Goal::Blocked, ..Query::new(Draft::of_program(&program, 2).build()?) };
    let (result, progress) = explore(&query)?.finish();
    assert_eq!(SearchReport::new(&query, &result, &progress).map(|it| it.result), Some(SearchResult::Found));
    Ok(())
}

#[test]
fn tables_keep_their_length() {
    use coordinator_core::{
        explore::Goal,
        fault::{BUDGETED, BudgetInfo},
    };

    let goals: [Goal; 10] = Goal::ALL;
    assert_eq!(goals[9].to_string(), "locks-orphaned");
    let kinds: [BudgetInfo; 11] = BUDGETED;
    assert_eq!(kinds[10].id, "uncertain-writes");
}
