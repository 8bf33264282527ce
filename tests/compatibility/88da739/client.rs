//! A client of the Rust API of `88da739`. Frozen: do not edit.

#[allow(unused_imports, reason = "the imports are the test")]
#[path = "paths.rs"]
mod paths;

/// The example in `core/src/lib.rs`, verbatim.
#[test]
fn documented_run() -> Result<(), coordinator_core::scenario::Invalid> {
    use coordinator_core::{
        judge::Verdict,
        measures::Measures,
        protocol::{Convention, ProcessId},
        protocols::ProtocolId,
        scenario::{Draft, Link, What, When},
        simulate::simulate,
    };

    // Two-phase commit among three, and the coordinator crashes before its decision is written.
    let coordinator = ProcessId(0);
    let protocol = ProtocolId::named("2pc").expect("it is in the registry");
    let scenario = Draft::new(protocol, 3)
        .with(When::BeforeWrite { process: coordinator, nth: 1 }, What::Crash(coordinator))
        .build()?;

    let trace = simulate(&scenario);
    let verdict = Verdict::at(&trace, trace.len());
    assert_eq!(verdict.blocked.len(), 3);
    assert!(verdict.violated().is_none(), "it blocks, but it is safe");

    let measures = Measures::of(&trace, trace.len(), Convention::RStar);
    assert!(measures.total.blocked_ticks > 0);

    // The same run, to be sent to somebody.
    let address = Link::new(scenario.clone()).address();
    assert_eq!(Link::parse(&address).map(|link| link.scenario), Ok(scenario));
    Ok::<(), coordinator_core::scenario::Invalid>(())
}

/// The example in `core/src/check.rs`, verbatim.
#[test]
fn documented_search() -> Result<(), coordinator_core::spec::Invalid> {
    use coordinator_core::{
        check::{Limits, Outcome},
        spec::{Instance, Specification, check},
    };

    let mut search = check(&Instance::of(Specification::TwoPhase), Limits::default())?;
    let progress = loop {
        let progress = search.advance(100);
        if progress.outcome != Outcome::Unfinished {
            break progress;
        }
    };
    assert_eq!(progress.outcome, Outcome::Holds);
    assert_eq!((progress.states, progress.depth), (288, 11));
    Ok::<(), coordinator_core::spec::Invalid>(())
}

#[test]
fn searches_and_reports() -> Result<(), Box<dyn std::error::Error>> {
    use coordinator_core::{
        check::{Answer, Budget, Goal, Question, Unanswerable, ask},
        export,
        protocols::ProtocolId,
        report::{self, Played},
        scenario::Draft,
    };

    let draft = Draft::new(ProtocolId::named("2pc").ok_or("no protocol")?, 2);
    assert_eq!(draft.spec().id, draft.protocol.spec().id);
    let budget = Budget { crashes: 1, ..Budget::default() };
    let mut question = Question { budget, goal: Goal::Blocked, ..Question::new(draft.build()?) };
    let (answer, progress) = ask(&question)?.finish();
    assert_eq!(report::Search::of(&answer, progress).map(|it| it.result), Some("found"));
    let Answer::Found(finding) = answer else { return Err("no blocked run".into()) };

    let link = report::link(&finding.scenario);
    let trace = report::play(&link)?;
    let end = trace.len();
    assert!(report::has_step(&trace, end + 1).is_err());
    assert!(export::mermaid(&trace).contains("sequenceDiagram"));
    assert!(!Played::at(link, trace, end)?.verdict.blocked.is_empty());

    question.budget.timeouts = Some(1);
    assert!(matches!(question.check(), Err(Unanswerable::TimeoutsWhileBlocked)));
    Ok(())
}

#[test]
fn variants_and_members() {
    use coordinator_core::{
        check::{Move, Outcome},
        judge::Ruling,
        model::State,
        protocol::{ProcessId, Protocol, Standing, Timer},
        protocols::{ProtocolId, two_phase::TwoPhase},
        scenario::{What, What::Crash, When, When::Tick},
        world::Action,
    };

    let is_final = |ruling| match ruling {
        Ruling::Holds | Ruling::Violated | Ruling::Silent => true,
        Ruling::Open => false,
    };
    assert!(is_final(Ruling::Silent) && !is_final(Ruling::Open));
    let _: (When, What) = (Tick(1), Crash(ProcessId(0)));
    assert_ne!(Standing::Released, Standing::InDoubt);
    assert_ne!(Action::Crash(ProcessId(0)), Action::Heal);
    assert_ne!(Outcome::Broken("invariant"), Outcome::Holds);
    assert!(Move::Drop(0_u32).is_fault_or_repair());
    assert_ne!(1_u64.mixed(), 2_u64.mixed());
    assert_eq!(Timer::new(2).again(), Timer { kind: 2, attempt: 1 });
    assert_eq!(TwoPhase::SPEC.id, "2pc");
    assert!(ProtocolId::all().is_sorted_by(|a, b| a < b));
}
