//! A pass survives a stale guard, and the runs that it takes to reach a safeguard.

use coordinator_design::pattern_source;
use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::design::{
    Caveat, CaveatKind, DesignResult, SearchLimits, check, check_with,
};

use super::assert_round_trips;

const EXPORT: &str = include_str!("safeguards/export-limit.design");
const EXPORT_BUG: &str = include_str!("safeguards/export-limit-bug.design");
const SLOTS: &str = include_str!("safeguards/export-slots.design");
const SLOTS_BUG: &str = include_str!("safeguards/export-slots-bug.design");
const PUBLISH: &str = include_str!("safeguards/export-publish.design");
const PUBLISH_BUG: &str = include_str!("safeguards/export-publish-bug.design");
const TOMBSTONE: &str = include_str!("safeguards/tombstone-used-once.design");
const TOMBSTONE_BUG: &str = include_str!("safeguards/tombstone-used-once-bug.design");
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
    assert!(report.caveats[0].advice.contains("`active >= 1000` at line 9"), "{report:?}");

    let defensive = EXPORT.replace("active -= 1", "if active >= 1000 { return } active -= 1");
    let report = check(&defensive).unwrap();
    assert_eq!(report.result, DesignResult::Holds);
    assert!(report.notes.iter().any(|note| note.line == Some(13)), "{report:?}");
}

#[test]
fn a_limit_is_reached_although_its_test_has_both_results_with_two_runs() {
    let shared = SLOTS_BUG.replace("active >= limit", "limit == 0 or active >= 3");
    for source in [SLOTS_BUG, &shared, &SLOTS_BUG.replace('3', "5")] {
        failure(source);
    }
    assert_passes(SLOTS);
    assert_passes(&SLOTS.replace('3', "5"));

    let beyond = check(&SLOTS_BUG.replace('3', "1000")).unwrap();
    assert_eq!(beyond.result, DesignResult::Undecided);
}

/// Returns a design with one role that never crashes, and one repeating job.
fn with_job(values: &str, job: &str, rule: &str) -> String {
    format!(
        r#"design 1 "T" role A {{ assume no crashes saved {values} may "use" {job} }} always "R": {rule}"#
    )
}

#[test]
fn a_third_run_is_tried_without_any_number() {
    let job = r#"{
        let slot = "a"
        transaction { if not a { a = true } else if not b { b = true; slot = "b" } else { lost = true; return } }
        transaction { if slot == "a" { a = false } else { b = false } }
    }"#;
    let source = with_job("a = false, b = false, lost = false", job, "not A.lost");
    assert!(failure(&source).sentence.contains("3 runs"));
}

#[test]
fn a_pool_is_tried_with_enough_runs_to_empty_it() {
    let job = r"{
        let slot = 0
        transaction { if free == {} { lost = true; return } slot = min(free); free -= slot }
        free += slot
    }";
    let source = with_job("free = {1, 2, 3, 4}, lost = false", job, "not A.lost");
    assert!(failure(&source).sentence.contains("5 runs"));
}

#[test]
fn several_jobs_overlap_at_once() {
    let job = |n| format!("{{ transaction {{ if {n} >= 2 {{ return }} {n} += 1 }} {n} -= 1 }}");
    let jobs = format!("{}\nmay \"other\" {}", job("a"), job("b"));
    let caveat = failure(&with_job("a = 0, b = 0", &jobs, "A.a + A.b <= 3"));
    assert!(caveat.sentence.ends_with("two runs each of “use” and “other” overlap."), "{caveat:?}");
    assert_passes(&with_job("a = 0, b = 0", &jobs, "A.a + A.b <= 4"));
}

#[test]
fn an_overlap_is_combined_with_the_query_of_another_job() {
    let caveat = failure(PUBLISH_BUG);
    assert_eq!((caveat.kind, caveat.line), (CaveatKind::StaleGuard, 11));
    assert_passes(PUBLISH);
    assert_passes(&PUBLISH_BUG.replace("saved", "assume one worker saved"));
}

#[test]
fn an_overlap_is_combined_with_two_late_calls() {
    let caveat = failure(TOMBSTONE_BUG);
    let condition = "two runs of “reserve” overlap, with up to 2 identical calls late at once.";
    assert!(caveat.sentence.ends_with(condition), "{}", caveat.sentence);
    assert_passes(TOMBSTONE);
}

#[test]
fn a_search_of_combined_weakenings_that_reaches_its_limit_is_not_claimed() {
    let bound = "stops a search of combined weakenings";
    let limits = SearchLimits { states: 500, ..SearchLimits::default() };
    let report = check_with(PUBLISH, limits, &mut |_| {}).unwrap();
    assert!(report.scope.contains(bound), "{report:?}");
    assert!(!check(PUBLISH).unwrap().scope.contains(bound));
}

#[test]
fn a_count_of_runs_passes_unless_it_approaches_a_bound() {
    let counts = |rule| with_job("users = 0", "{ users += 1; users -= 1 }", rule);
    assert_passes(&counts("A.users >= 0"));
    failure(&counts("A.users <= 5"));
    assert_eq!(check(&counts("A.users - 5 <= 5")).unwrap().result, DesignResult::Undecided);
}

#[test]
fn a_search_of_more_runs_that_reaches_its_limit_is_not_claimed() {
    let within = |source: &str, states| {
        check_with(source, SearchLimits { states, ..SearchLimits::default() }, &mut |_| {}).unwrap()
    };

    // One state cannot show that the count, which the second run has raised, stays below its limit.
    let counts = with_job("users = 0", "{ users += 1; users -= 1 }", "A.users <= 3");
    let report = within(&counts, 10);
    assert_eq!(report.result, DesignResult::Undecided, "{}", report.sentence);
    assert!(report.caveats[0].advice.contains("`A.users <= 3`"), "{report:?}");

    let harmless = counts.replace("<= 3", ">= 0");
    let report = within(&harmless, 10);
    assert_eq!(report.sentence, "The rule holds.");
    assert!(report.scope.contains("It covers at most 2 overlapping runs."), "{}", report.scope);

    let report = within(&harmless.replace("users -= 1", "if users < 0 { return } users -= 1"), 10);
    assert_eq!(
        (report.result, report.sentence.as_str()),
        (
            DesignResult::Holds,
            "The rule holds. That covers at most 2 overlapping runs, and a branch that never ran may need more."
        )
    );
}

#[test]
fn a_job_that_tests_in_its_transaction_is_not_told_to_do_so() {
    let off_by_one = "{ transaction { if active > 3 { return } active += 1 } active -= 1 }";
    for job in [off_by_one, &format!("when active <= 3 {off_by_one}")] {
        let caveat = failure(&with_job("active = 0", job, "A.active <= 3"));
        assert!(caveat.sentence.ends_with("4 runs of “use” overlap."), "{}", caveat.sentence);
        assert!(!caveat.advice.contains("transaction"), "{}", caveat.advice);
    }
    assert!(failure(EXPORT_BUG).advice.contains("in one `transaction`"));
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
