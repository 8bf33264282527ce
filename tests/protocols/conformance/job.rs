//! Tests of `Job`, the entry point for checks, and of the grader that the course uses.

use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    sync::Arc,
};

use coordinator_engine::{
    explore::{Check, Exploration, QueryLimit, SearchSettings},
    program::{
        Program,
        wire::{Exchange, Replies},
    },
    registry::ProtocolId,
    scenario::{Draft, Link, Scenario},
};
use coordinator_explain::{
    job::{Grader, Job, JobBuilder, Mark, Requirement},
    report::{CheckReport, SearchResult},
};
use coordinator_tests::library;
use coordinator_tests::templates::{program, source};

fn two_phase(participants: u8) -> Scenario {
    Draft::new(ProtocolId::named("2pc").expect("it exists"), participants).build().expect("valid")
}

fn job(scenario: Scenario, settings: &[(&str, &str)]) -> JobBuilder {
    let set = |job: JobBuilder, (name, value): &(&str, &str)| job.set(name, value).expect("valid");
    settings.iter().fold(Job::check(scenario), set)
}

fn report(job: &JobBuilder) -> CheckReport {
    job.start().expect("it can be searched").finish().check
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_job_configured_by_setting_names_gives_the_same_report_as_the_check_api() {
    let text = "crashes=1&recoveries=1&votes=all&async&timeouts=1&goal=violated&memory=64";
    let mut query = SearchSettings::parse(text).unwrap().of(two_phase(2));
    query.tries_every_order = true;
    let mut check = Check::new(&query).unwrap();
    check.finish();
    let settings: Vec<_> =
        text.split('&').map(|it| it.split_once('=').unwrap_or((it, "true"))).collect();
    let mut job = job(two_phase(2), &settings).start().unwrap();
    assert_eq!((job.query(), job.report().check.search.result), (&query, SearchResult::Stopped));
    while !job.advance(300) {}
    assert_eq!(Some(job.report().check), CheckReport::new(&check));
}

/// Returns the message with which a job fails a test.
fn failure(job: &JobBuilder) -> String {
    let mut job = job.start().expect("it can be searched");
    let panic = catch_unwind(AssertUnwindSafe(|| job.assert_passes())).expect_err("it fails");
    *panic.downcast().expect("it has a message")
}

#[test]
fn assert_passes_panics_on_a_violation_a_caveat_or_an_inconclusive_result() {
    job(two_phase(1), &[("crashes", "1")]).start().unwrap().assert_passes();
    job(two_phase(1), &[("goal", "blocked")]).start().unwrap().assert_passes();

    let three_phase = coordinator_tests::draft("3pc", 2).build().unwrap();
    for (job, cause, has_run) in [
        (job(library("m5-majority"), &[]), "voted NO", true),
        (job(two_phase(1), &[("crashes", "1"), ("goal", "blocked")]), "blocked", true),
        (job(three_phase.clone(), &[]), "assuming a reliable network would exclude it", true),
        (
            job(three_phase, &[("crashes", "0")]),
            "This result assumes that no timer fires early",
            true,
        ),
        (job(two_phase(3), &[("crashes", "1"), ("states", "100")]), "Inconclusive", false),
        (job(two_phase(1), &[("crashes", "0"), ("skip", "1")]), "excluded faults", false),
    ] {
        let message = failure(&job);
        assert!(message.contains(cause), "{message}");

        let link = message.lines().find_map(|line| line.strip_prefix("Run: "));
        assert_eq!(link.is_some_and(|link| Link::parse(link).is_ok()), has_run, "{message}");
    }
}

#[test]
fn an_ampersand_in_the_value_of_a_setting_does_not_start_a_second_setting() {
    let goal = "up(C) and down&crashes=9+1";
    let error = job(two_phase(2), &[("goal", goal)]).start().err().expect("the goal is invalid");
    assert!(error.to_string().contains(goal), "{error}");
    for (name, value) in
        [("crashes", "21"), ("crashes", "true"), ("async", "1"), ("later", "1"), ("states", "x")]
    {
        assert!(Job::check(two_phase(2)).set(name, value).is_err(), "{name}={value}");
    }
}

#[test]
fn a_boolean_setting_can_be_turned_off_again() {
    let settings = [("async", "true"), ("step", "true"), ("Async", "false"), ("step", "false")];
    let job = job(two_phase(2), &settings).start().unwrap();
    assert_eq!(job.query(), Job::check(two_phase(2)).crashes(0).start().unwrap().query());
}

#[test]
fn the_grader_rejects_a_requirement_with_a_malformed_goal() {
    for goal in ["decided(commit) annd down(C)", "violated(XYZ)"] {
        let requirement = Requirement::default().search(job(two_phase(2), &[("goal", goal)]), true);
        assert!(Grader::new(vec![requirement]).is_err(), "{goal}");
    }
}

#[test]
fn the_state_limit_makes_a_check_inconclusive() {
    let report = report(&job(two_phase(2), &[("crashes", "1"), ("states", "10")]));
    assert_eq!(report.search.limit, Some(QueryLimit::States));
}

#[test]
fn a_single_search_that_finds_nothing_reports_the_violation_of_the_given_run() {
    let run = library("3pc-split-brain");
    for settings in [&[("crashes", "0")][..], &[("crashes", "1"), ("states", "10")]] {
        let search = report(&job(run.clone(), settings)).search;
        assert!(search.is_violation() && search.sentence.starts_with("The given run violates"));
        assert_eq!(Link::parse(&search.link.unwrap()).unwrap().scenario, run);
    }
}

#[test]
fn a_missing_reply_is_not_reported_as_too_many_states() {
    struct Silent;
    impl Replies for Silent {
        fn reply(&self, _: &str) -> Option<Arc<str>> {
            None
        }
        fn misses(&self) -> u32 {
            1
        }
        fn record(&self, work: &mut dyn FnMut()) -> Vec<Exchange> {
            work();
            Vec::new()
        }
        fn speculate(&self, _: &mut dyn FnMut()) -> bool {
            false
        }
    }
    let greeting = serde_json::json!({
        "wire": 1, "name": "Silent", "judge": "commit", "roles": {"participant": {"INITIAL": "undecided"}}
    });
    let program = Program::connected(&greeting, Arc::new(Silent)).unwrap();
    let full = Job::check(Draft::of_program(&program, 2).build().unwrap());
    for job in [full.clone().crashes(0), full] {
        let search = report(&job).search;
        assert!(search.sentence.contains(": the program did not reply to a request."));
        assert_eq!((search.result, search.limit), (SearchResult::Limit, Some(QueryLimit::NoReply)));
    }
}

#[test]
fn grading_stops_at_the_first_requirement_that_is_not_met() {
    let blocks = |size| job(two_phase(size), &[("crashes", "1"), ("goal", "blocked")]);
    let commits = |size| job(two_phase(size), &[("goal", "commit")]);
    let mut grader = Grader::new(vec![
        Requirement::default().search(commits(2), true).search(commits(3), true),
        Requirement::default(),
        Requirement::default().costs(two_phase(2), Some(8), None),
        Requirement::default().search(blocks(2), false),
        Requirement::default().search(commits(2), true),
    ])
    .unwrap();
    while !grader.advance(1) {
        assert!(grader.current() != Some(0) || grader.grades()[0].mark == Mark::Skipped);
    }
    let marks: Vec<_> = grader.grades().iter().map(|it| it.mark).collect();
    assert_eq!(marks, [Mark::Passed, Mark::Skipped, Mark::Passed, Mark::Failed, Mark::Skipped]);
    let (index, grade) = grader.unmet().unwrap();
    assert_eq!((index, &*grade.because, grade.first_crash()), (3, "blocked", Some("coordinator")));
}

#[test]
fn the_grade_for_an_unreached_goal_states_the_bounds_of_the_search() {
    let why = |scenario, settings: &[(&str, &str)]| {
        let requirement = Requirement::default().search(job(scenario, settings), true);
        let mut grader = Grader::new(vec![requirement]).unwrap();
        while !grader.advance(1000) {}
        grader.grades()[0].why.clone().unwrap()
    };
    let crashing = why(two_phase(1), &[("crashes", "1"), ("goal", "violated(AC1)")]);
    assert!(
        crashing.contains("no run with at most 1 crash in which AC1 is violated."),
        "{crashing}"
    );

    let source =
        source("2pc").replace("{ disarm request; goto PREPARING; perform prepare }", "{ }");
    let deaf = Draft::of_program(&program(&source), 1).build().unwrap();
    let late = why(deaf, &[("crashes", "0"), ("timeouts", "0"), ("goal", "state(p1) = ABORTED")]);
    assert!(late.contains("There is no run without faults or timeouts in which"), "{late}");
    assert!(
        late.contains("The run shown gets there, but ") && late.contains(" times out in step "),
        "{late}"
    );
}

#[test]
fn a_requirement_passes_only_if_every_case_is_conclusive_and_met() {
    let safe = |states| job(two_phase(2), &[("crashes", "1"), ("states", states)]);
    let passing = || Requirement::default().search(safe("100000"), false);
    for (requirement, mark, why) in [
        (passing().search(safe("10"), false), Mark::Inconclusive, "inconclusive: too many states."),
        (passing().search(safe("10"), true), Mark::Inconclusive, "inconclusive: too many states."),
        (passing().search(safe("100000"), true), Mark::Failed, "The run shown has no faults."),
        (
            passing().costs(two_phase(2), Some(7), None),
            Mark::Failed,
            "8 messages and 5 forced writes.",
        ),
        (
            passing().costs(two_phase(2), None, Some(4)),
            Mark::Failed,
            "8 messages and 5 forced writes.",
        ),
        (passing().costs(library("2pc-abort"), None, None), Mark::Failed, "does not commit."),
        (
            passing().search(job(two_phase(2), &[("goal", "state(p1) = REDDY")]), true),
            Mark::Failed,
            "the state `REDDY`, which the program does not declare.",
        ),
        (
            passing().search(job(two_phase(2), &[("goal", "down(p3)")]), false),
            Mark::Failed,
            "the process `p3`, which the program does not declare.",
        ),
    ] {
        let mut grader = Grader::new(vec![requirement]).unwrap();
        while !grader.advance(1_000) {}
        let grade = &grader.grades()[0];
        assert!(grade.mark == mark && grade.why.as_ref().unwrap().ends_with(why), "{grade:?}");
    }
}
