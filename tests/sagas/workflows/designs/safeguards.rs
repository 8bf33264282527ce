//! A pass survives a stale guard, and the runs that it takes to reach a safeguard.

use coordinator_design::pattern_source;
use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::design::{Caveat, CaveatKind, DesignResult, check};

use super::assert_round_trips;

const EXPORT: &str = include_str!("safeguards/export-limit.design");
const EXPORT_BUG: &str = include_str!("safeguards/export-limit-bug.design");
const REMINDER: &str = include_str!("safeguards/reminder.design");
const REMINDER_BUG: &str = include_str!("safeguards/reminder-bug.design");

/// Returns the only caveat of a design that fails, whose link must replay the broken rule.
fn failure(source: &str) -> Caveat {
    let report = check(source).expect(source);
    assert_eq!(report.result, DesignResult::Broken, "{source}");
    let [caveat] = &report.caveats[..] else { panic!("{report:?}") };

    let link = caveat.counterexample.as_ref().and_then(|it| it.run.link.as_ref()).expect(source);
    let link = Link::parse(link).unwrap();
    let trace = simulate(&link.scenario);
    assert_eq!(link.check, Some(trace.digest()));
    assert!(trace.design_run().unwrap().broken_at(0).is_some(), "{source}");
    assert_round_trips(&link.scenario);
    caveat.clone()
}

/// Asserts a pass that has no note on a branch that never ran.
fn assert_passes(source: &str) {
    let report = check(source).expect(source);
    assert_eq!(report.result, DesignResult::Holds, "{source}\n{}", report.sentence);
    assert!(report.notes.iter().all(|note| note.line.is_none()), "{source}\n{:?}", report.notes);
}

#[test]
fn a_limit_is_tried_with_enough_runs_to_reach_it() {
    let caveat = failure(EXPORT_BUG);
    assert!(caveat.sentence.ends_with("if 4 runs of “export” overlap."), "{}", caveat.sentence);
    assert_passes(EXPORT);

    failure(&EXPORT_BUG.replace('3', "5"));
    assert_passes(&EXPORT.replace('3', "5"));
}

#[test]
fn a_limit_is_reached_however_it_is_written() {
    for job in [
        "{ if free > 0 { free -= 1; free += 1 } }",
        "{ let seen = free; if seen == 0 { return } free -= 1; free += 1 }",
        "when free > 0 { free -= 1; free += 1 }",
        "for worker in {1, 2} { if free > 0 { free -= 1; free += 1 } }",
    ] {
        failure(&format!(
            r#"design 1 "T" role A {{ assume no crashes saved free = 3 may "use" {job} }} always "R": A.free >= 0"#
        ));
    }
}

#[test]
fn a_limit_is_tried_with_more_copies_of_an_event_or_a_late_call() {
    for sender in [
        r#"once "send" { publish EXPORT to Reports }"#,
        r#"every "send" when not running("send") { call EXPORT to Reports }"#,
    ] {
        let sent = |source: &str| {
            let roles = format!("role Web {{ {sender} }} role Reports");
            source.replace("may \"export\"", "on EXPORT").replace("role Reports", &roles)
        };
        assert!(failure(&sent(EXPORT_BUG)).sentence.contains("copies"));
        assert_passes(&sent(EXPORT));
    }
}

#[test]
fn a_limit_beyond_the_most_runs_is_inconclusive_only_while_values_grow() {
    let report = check(&EXPORT_BUG.replace('3', "1000")).unwrap();
    assert_eq!(report.result, DesignResult::Undecided);
    assert!(report.caveats[0].advice.contains("The test at line 9"), "{report:?}");

    let defensive = EXPORT.replace("active -= 1", "if active >= 1000 { return } active -= 1");
    let report = check(&defensive).unwrap();
    assert_eq!(report.result, DesignResult::Holds);
    assert!(report.notes.iter().any(|note| note.line == Some(13)), "{report:?}");
}

#[test]
fn a_poller_must_repeat_the_test_of_its_guard() {
    let caveat = failure(REMINDER_BUG);
    assert_eq!((caveat.kind, caveat.line), (CaveatKind::StaleGuard, 7));
    assert_passes(REMINDER);

    assert!(caveat.advice.contains("`transaction { if not reminded { … } }`"), "{}", caveat.advice);
    assert_passes(
        &REMINDER_BUG.replace("not reminded", "not reminded and not running(\"remind\")"),
    );
    assert_passes(&REMINDER_BUG.replace("saved", "assume one worker saved"));
}

#[test]
fn a_pattern_needs_the_test_that_it_repeats() {
    for (id, test, without) in [
        ("semantic-lock", r#"if state != "open" { return }"#, ""),
        ("optimistic-locking", "if id in confirmed { return }", ""),
        ("xa-recovery", r#"if branch == "prepared" { branch = "abort" }"#, r#"branch = "abort""#),
    ] {
        let source = pattern_source(id).unwrap();
        assert_passes(source);
        let report = check(&source.replace(test, without)).unwrap();
        assert_eq!(report.result, DesignResult::Broken, "{id}");
        assert_eq!(report.caveats[0].kind, CaveatKind::StaleGuard, "{id}");
    }
}
