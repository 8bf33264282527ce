//! The full check, on the protocols in `tests/protocols/full_check` and on the built-in mistakes.

mod last_searches;

use std::{fs, path::PathBuf};

use coordinator_checker::CheckVerdict;
use coordinator_engine::{
    explore::Scope,
    program::Program,
    scenario::{Draft, LIBRARY, Link, Scenario},
};
use coordinator_explain::{
    job::{Job, JobBuilder, JobReport},
    report::NoteKind,
};
use coordinator_protocols::protocol::{Assumption, WorkOutcome};
use coordinator_tests::{draft, library};

fn folder() -> PathBuf {
    [env!("CARGO_MANIFEST_DIR"), "protocols/full_check"].iter().collect()
}

fn lab_files(kind: &str) -> Vec<String> {
    let entries = fs::read_dir(folder().join(kind)).expect("the folder exists");
    let paths = entries.map(|entry| entry.expect("it is readable").path());
    let programs = paths.filter(|path| path.extension().is_some_and(|it| it == "lab"));
    let names: Vec<_> = programs
        .filter_map(|path| Some(format!("{kind}/{}", path.file_name()?.display())))
        .collect();
    assert!(!names.is_empty(), "{kind}");
    names
}

fn scenario(file: &str, participants: u8) -> Scenario {
    let source = fs::read_to_string(folder().join(file)).expect(file);
    Draft::of_program(&Program::parse(&source).expect(file), participants).build().expect(file)
}

fn finish(builder: &JobBuilder) -> (CheckVerdict, JobReport) {
    let mut job = builder.start().expect("it can be checked");
    let report = job.finish();
    (report.verdict(job.query(), false).expect("the full check has a verdict"), report)
}

fn check(file: &str, participants: u8) -> (CheckVerdict, JobReport) {
    finish(&Job::check(scenario(file, participants)))
}

fn note(report: &JobReport, kind: NoteKind) -> Option<&str> {
    report.notes.iter().find(|note| note.kind == kind).map(|note| note.sentence.as_str())
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_planted_bug_fails() {
    for file in [lab_files("bugs"), lab_files("trusted")].concat() {
        let (verdict, report) = check(&file, 3);
        assert_eq!(verdict, CheckVerdict::Fail, "{file}: {}", report.check.search.sentence);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_correct_protocol_passes() {
    for file in lab_files("correct") {
        let participants = if file == "correct/decision-by-paxos.lab" { 1 } else { 3 };
        let (verdict, report) = check(&file, participants);
        assert!(verdict.is_pass(), "{file}: {}", report.check.search.sentence);
    }
}

/// Dropping the search at a bug's place would leave that bug to the last searches. Place 1 only tests whether a program
/// has a small case. The proof at the given size is needed by a Python program, in the terminal's tests.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn each_search_finds_a_bug_that_the_others_miss() {
    for (name, place) in [
        ("compensation-tried-twice", 2),
        ("paxos-promise-not-forced", 3),
        ("restart-without-locks", 5),
        ("decentralised-restart-is-passive", 6),
        // The partition, in the shorter plan of a program that assumes no crashes.
        ("no-crashes-asks-three-times", 5),
        ("duplicate-request-disarms-timer", 8),
        ("decentralised-early-timeout-stalls", 9),
        ("pc-restart-asks-once", 10),
    ] {
        let job = Job::check(scenario(&format!("bugs/{name}.lab"), 3)).max_states(500_000);
        let mut searches = job.given_size().start().unwrap().planned_searches();
        searches.retain(|it| it.random_runs().is_none() && it.query.budget.work_failures < 8);
        searches.retain(|it| !it.is_probe());
        let fails = |place: &usize| searches[*place].run(|_| true).unwrap().has_failed();
        assert_eq!((0..searches.len()).filter(fails).collect::<Vec<_>>(), [place], "{name}");
    }
}

#[test]
fn every_mistake_fails_for_its_own_reason_without_its_run() {
    let mut count = 0;
    for entry in LIBRARY {
        let run = entry.scenario();
        let Some(mistake) = run.protocol.mistakes(run.options).find(|it| it.scenario == entry.id)
        else {
            continue;
        };

        let plain = Draft { options: run.options, ..Draft::new(run.protocol, 3) };
        let plain = plain.build().unwrap();
        let cause = if plain == run {
            "The given run violates".into()
        } else {
            format!("The example of the known mistake {} violates", mistake.id)
        };
        let (verdict, report) = finish(&Job::check(plain));
        assert_eq!(verdict, CheckVerdict::Fail, "{}", entry.id);
        assert!(report.check.search.sentence.starts_with(&cause), "{}: {report:?}", entry.id);
        count += 1;
    }
    assert!(count >= 39, "{count}");
}

#[test]
fn a_given_run_is_replayed_first() {
    let run = library("m29-undone-says-done");
    let (verdict, report) = finish(&Job::check(run.clone()));
    assert_eq!((verdict, report.check.search.states), (CheckVerdict::Fail, 0));
    assert_eq!(Link::parse(&report.check.search.link.unwrap()).unwrap().scenario, run);
}

#[test]
fn three_phase_commit_passes_only_on_a_reliable_network() {
    let run = Draft { votes: vec![WorkOutcome::Done; 2], ..library("3pc-commit").draft() };
    let job = Job::check(run.build().unwrap());

    let (verdict, report) = finish(&job);
    assert_eq!(verdict, CheckVerdict::Fail);
    assert!(note(&report, NoteKind::HealthyRun).is_some(), "{report:?}");
    assert!(note(&report, NoteKind::Assumption).unwrap().contains("a reliable network"));

    let (verdict, report) = finish(&job.assume(Assumption::ReliableNetwork));
    assert_eq!(verdict, CheckVerdict::Pass);
    assert!(report.check.search.sentence.ends_with(", assuming a reliable network."));
}

/// The bug needs a new leader that is uncertain while a later participant has pre-committed.
#[test]
fn a_crash_can_split_a_broadcast_in_another_order() {
    let (verdict, report) = check("bugs/3pc-last-reply-wins.lab", 3);
    assert_eq!(verdict, CheckVerdict::Fail, "{}", report.check.search.sentence);
    let run = Link::parse(&report.check.search.link.unwrap()).unwrap().scenario;
    let shift = run.info().option("broadcast-shift").unwrap();
    assert_ne!(run.options.get(shift), 0);
}

#[test]
fn no_assumption_is_suggested_for_a_duplicate_or_if_crashes_alone_break_the_protocol() {
    for name in ["counts-yes-votes", "prepare-not-forced", "3pc-total-failure-aborts"] {
        let (verdict, report) = check(&format!("bugs/{name}.lab"), 2);
        assert_eq!(
            (verdict, note(&report, NoteKind::Assumption)),
            (CheckVerdict::Fail, None),
            "{name}"
        );
    }
}

#[test]
fn a_program_that_needs_three_participants_is_checked_with_three() {
    let (verdict, report) = check("correct/three-fixed-steps.lab", 3);
    assert!(verdict.is_pass(), "{}", report.check.search.sentence);
    assert!(!report.check.search.claims.concat().contains("2 steps"));

    let (verdict, report) = check("correct/three-fixed-steps.lab", 2);
    assert_eq!(verdict, CheckVerdict::Fail);
    assert!(note(&report, NoteKind::Assumption).unwrap().contains("`--participants 3`"));
}

#[test]
fn a_pass_says_if_only_a_smaller_case_has_met_faults() {
    let (verdict, report) = finish(&Job::check(draft("paxos-commit", 3).build().unwrap()));
    let search = report.check.search;
    let size = "2 participants, ballots per leader: 1";
    assert_eq!((verdict, search.smaller_size.as_deref()), (CheckVerdict::Pass, Some(size)));
    assert!(search.sentence.ends_with(&format!("in a smaller case ({size}).")), "{search:?}");
    assert_eq!(search.claims[0], "Checked with 3 participants: runs without faults.");

    let search = finish(&Job::check(draft("2pc", 1).build().unwrap())).1.check.search;
    assert_eq!(search.sentence, "No property is violated by the faults tried with 1 participant.");
    assert_eq!(search.smaller_size, None);
}

#[test]
fn an_unfinished_check_says_what_it_has_shown_and_names_a_smaller_size() {
    let (verdict, report) =
        finish(&Job::check(draft("2pc", 2).build().unwrap()).max_states(20_000));
    let sentence = report.check.search.sentence;
    assert_eq!(verdict, CheckVerdict::Inconclusive, "{sentence}");
    let claims = report.check.search.claims.join(" ");
    assert!(claims.starts_with("Checked with 2 participants: "), "{claims}");
    assert!(!claims.contains("two crashes"), "{claims}");
    assert!(sentence.ends_with("Try the check with 1 participant, which finishes."), "{sentence}");
}

#[test]
fn an_unfinished_check_names_no_size_that_would_not_finish() {
    let check =
        |size, states| finish(&Job::check(draft("2pc", size).build().unwrap()).max_states(states));
    assert_eq!(check(1, 20_000).0, CheckVerdict::Pass, "the size that the test above names");
    assert_eq!(check(1, 50).0, CheckVerdict::Inconclusive);

    let sentence = check(6, 50).1.check.search.sentence;
    assert!(sentence.contains("Raise the limit") && !sentence.contains("Try"), "{sentence}");
}

#[test]
fn the_result_does_not_depend_on_the_slices_or_on_who_runs_the_searches() {
    let builder = Job::check(scenario("bugs/restart-without-locks.lab", 3));
    let whole = builder.start().unwrap().finish();

    let mut sliced = builder.start().unwrap();
    while !sliced.advance(300) {}
    assert_eq!(sliced.report(), whole);

    let mut helped = builder.start().unwrap();
    let later = helped.planned_searches()[1].run(|_| true).unwrap();
    assert!(!helped.adopt(later));
    while let Some(next) = helped.planned_searches().first() {
        assert!(helped.adopt(next.run(|_| true).unwrap()));
    }
    assert_eq!(helped.finish(), whole);
}

#[test]
fn only_a_fault_a_timing_or_another_goal_selects_a_single_search() {
    let scope = |name, value| {
        let job = Job::check(draft("2pc", 1).build().unwrap()).set(name, value).unwrap();
        job.start().unwrap().report().scope
    };
    for (name, value) in [("votes", "all"), ("states", "9"), ("memory", "64"), ("goal", "violated")]
    {
        assert_eq!(scope(name, value), Scope::Full, "{name}");
    }
    for (name, value) in
        [("crashes", "0"), ("async", "false"), ("unbounded", "true"), ("goal", "safety")]
    {
        assert_eq!(scope(name, value), Scope::Single, "{name}");
    }
}
