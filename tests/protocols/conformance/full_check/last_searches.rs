//! The end of the plan: the best-effort searches, the larger cases and the random runs.

use coordinator_engine::{
    explore::{Budget, PlannedSearch, Query, Witness},
    fault::FaultKind,
    program::Program,
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::{
    job::{Job, JobBuilder},
    report::NoteKind,
};
use coordinator_protocols::protocol::Assumption;

use super::{check, finish, note, scenario};

/// Returns the search that fails a bug without flags, and its run, which must replay from its link.
fn failure(name: &str) -> (Query, Witness) {
    let mut job = Job::check(scenario(&format!("bugs/{name}.lab"), 3)).start().unwrap();
    let link = job.finish().check.search.link.expect(name);
    let run = job.witness().expect(name).clone();
    assert_eq!(simulate(&Link::parse(&link).unwrap().scenario).digest(), run.digest);
    (job.query().clone(), run)
}

fn kinds(run: &Scenario) -> Vec<FaultKind> {
    run.interventions.iter().map(|it| it.fault.kind()).collect()
}

fn plan(job: &JobBuilder) -> Vec<PlannedSearch> {
    job.start().unwrap().planned_searches()
}

fn largest(job: &JobBuilder) -> usize {
    plan(job).iter().map(|it| it.query.scenario.votes.len()).max().unwrap()
}

#[test]
fn a_search_outlasts_three_retries() {
    let (query, _) = failure("queue");
    assert_eq!((query.scenario.votes.len(), query.budget.work_failures), (2, 8));
}

#[test]
fn a_search_loses_a_message_among_four_participants() {
    let (query, _) = failure("tree");
    assert_eq!(query.scenario.votes.len(), 4);
    assert_eq!(query.budget, Budget { losses: 1, all_votes: true, ..Budget::NONE });
}

#[test]
fn probes_find_pairs_of_faults_long_series_and_bugs_of_one_size() {
    for name in [
        "duplicate-disarms",
        "split-record",
        "second-recovery-locks",
        "alert-record",
        "refusal-limit",
        "lone-participant",
        "retry-budget",
        "restart-limit",
    ] {
        let fails = |folder| {
            let searches = plan(&Job::check(scenario(&format!("{folder}/{name}.lab"), 3)));
            let mut probes = searches.iter().filter(|it| it.is_probe());
            probes.any(|probe| probe.run(|_| true).unwrap().has_failed())
        };
        assert_eq!((fails("bugs"), fails("correct")), (true, false), "{name}");
    }
}

#[test]
fn every_size_up_to_the_largest_runs_without_faults() {
    let mut searches = plan(&Job::check(scenario("bugs/page-full.lab", 3)));
    searches.retain(|it| it.random_runs().is_some() && !it.query.budget.has_faults());
    let fails = |search: &&PlannedSearch| search.run(|_| true).unwrap().has_failed();
    assert_eq!(searches.iter().find(fails).unwrap().query.scenario.votes.len(), 8);
}

#[test]
fn two_crashes_can_split_two_broadcasts_in_different_orders() {
    let (query, run) = failure("recall");
    assert_eq!((run.property, query.budget.losses), (Some("AC1"), 0));
    assert!(run.why.contains("shows a message that was never sent as lost"), "{}", run.why);
}

#[test]
fn a_random_run_reports_only_the_faults_that_a_bug_needs() {
    let (query, run) = failure("chain");
    assert_eq!(kinds(&run.scenario), [FaultKind::Rival]);
    assert_eq!(query.budget, Budget { rivals: 1, all_votes: true, ..Budget::NONE });
}

#[test]
fn random_runs_reach_a_fourth_step_whatever_the_slices_and_threads() {
    let builder = Job::check(scenario("bugs/fourth-step-logged-lazily.lab", 3));
    let mut sliced = builder.start().unwrap();
    while !sliced.advance(300) {}
    assert!(sliced.witness().unwrap().scenario.votes.len() > 3);

    let mut helped = builder.start().unwrap();
    while let Some(next) = helped.planned_searches().first() {
        assert!(helped.adopt(next.run(|_| true).unwrap()));
    }
    assert_eq!(helped.finish(), sliced.report());
}

#[test]
fn only_a_program_whose_size_nobody_chose_gets_larger_cases() {
    let job = |size| Job::check(scenario("correct/tree.lab", size));
    assert_eq!(largest(&job(3)), 7);
    assert_eq!(largest(&job(3).given_size()), 3);
    assert_eq!(largest(&job(3).given_votes()), 3);
    assert_eq!((largest(&job(2)), largest(&job(4))), (2, 4));
    assert_eq!(largest(&Job::check(Scenario::from_text("protocol: 2pc").unwrap())), 3);
}

#[test]
fn a_named_step_raises_the_default_size_but_never_lowers_it() {
    let source = include_str!("../../full_check/correct/five-steps.lab");
    let job = |steps| {
        let program = Program::parse(&source.replace("retriable 3, 4", steps)).unwrap();
        Job::check(Draft::of_program(&program, 3).build().unwrap())
    };
    let size = |job: JobBuilder| plan(&job)[0].query.scenario.votes.len();

    for (steps, expected) in [
        ("retriable 3, 4", 5),
        ("read-only 5", 6),
        ("independent 0, 3", 4),
        ("retriable all; retriable 3", 4),
        ("retriable 1", 3),
        ("independent all", 3),
    ] {
        assert_eq!(size(job(steps)), expected, "{steps}");
    }
    assert_eq!(size(job("retriable 3, 4").given_size()), 3);
}

#[test]
fn random_runs_keep_to_the_assumptions() {
    let samples = |assumption| {
        let mut searches = plan(&Job::check(scenario("correct/tree.lab", 3)).assume(assumption));
        searches.retain(|it| it.random_runs().is_some() && it.query.budget.has_faults());
        assert!(!searches.is_empty(), "the plan has no random runs with faults");
        searches.into_iter().map(|it| it.query)
    };
    for query in samples(Assumption::ReliableNetwork) {
        assert!(query.follows_timer_lengths() && !query.budget.disturbs_network(), "{query}");
    }
    assert!(samples(Assumption::NoCrashes).all(|query| !query.budget.halts()));
}

#[test]
fn a_branch_that_only_a_larger_size_takes_has_run() {
    let source = include_str!("../../full_check/correct/queue.lab");
    let never_ran = |size: u8| {
        let old = "on start {";
        let new = format!("{old} if count(services) == {size} {{ step = 0 }};");
        let bounds = finish(&edited(source, old, &new)).1.check.bounds;
        bounds.into_iter().find(|it| it.name == "Never ran").map(|it| it.value)
    };
    assert_ne!(never_ran(5), never_ran(200));
}

#[test]
fn a_pass_calls_its_random_runs_a_sample() {
    let (verdict, report) = check("correct/queue.lab", 3);
    assert!(verdict.is_pass(), "{report:?}");
    let [.., sample, rest] = &report.check.search.claims[..] else { panic!("{report:?}") };
    assert!(sample.starts_with("Sampled with up to 7 steps: "), "{sample}");
    assert_eq!(rest, "Not checked with more than 7 steps.");
}

#[test]
fn a_pass_says_that_a_program_of_a_fixed_size_has_skipped_the_larger_ones() {
    let (verdict, report) = check("correct/pivot-saga.lab", 3);
    assert!(verdict.is_pass(), "{report:?}");
    let [.., sample, rest] = &report.check.search.claims[..] else { panic!("{report:?}") };
    assert!(sample.starts_with("Sampled with 3 steps: "), "{sample}");
    assert!(rest.starts_with("Not checked with more than 3 steps. The program is "), "{rest}");
}

/// Returns the check of a correct program with one edit.
fn edited(source: &str, old: &str, new: &str) -> JobBuilder {
    assert!(source.contains(old), "{old}");
    let program = Program::parse(&source.replace(old, new)).unwrap();
    Job::check(Draft::of_program(&program, 3).build().unwrap())
}

#[test]
fn a_larger_size_is_skipped_only_if_the_source_names_the_default() {
    let source = include_str!("../../full_check/correct/queue.lab");
    let job = |end| edited(source, "step == count(services)", end);
    assert!(finish(&job("step == 3")).0.is_pass());

    for (end, size) in [("step * 2 == 6", 4), ("step == count(services) or step == 4", 5)] {
        let (verdict, report) = finish(&job(end));
        assert!(!verdict.is_pass(), "{end}");
        let note = note(&report, NoteKind::Assumption).unwrap();
        assert!(note.starts_with(&format!("This run has {size} steps. If ")), "{note}");
    }
}

#[test]
fn a_number_in_the_source_raises_the_size_of_the_largest_random_runs() {
    let source = include_str!("../../full_check/bugs/tcc-first-page.lab");
    let sizes = ["< 2", "< 8", "< 10", "< 1000"].map(|page| largest(&edited(source, "< 5", page)));
    assert_eq!(sizes, [7, 10, 12, 7]);
}

#[test]
fn a_series_of_faults_outlasts_twelve_retries() {
    let source = include_str!("../../full_check/bugs/queue.lab");
    let mut job = edited(source, "retries < 3", "retries < 12").start().unwrap();
    job.finish();
    assert!(kinds(&job.witness().unwrap().scenario).contains(&FaultKind::Fail));
}

#[test]
fn a_reliable_network_is_not_suggested_for_a_saga_or_after_other_network_faults_were_survived() {
    for name in ["no-tombstone", "needless-partition"] {
        let (verdict, report) = check(&format!("bugs/{name}.lab"), 2);
        assert!(!verdict.is_pass(), "{name}");
        assert_eq!(note(&report, NoteKind::Assumption), None, "{name}");
    }
}
