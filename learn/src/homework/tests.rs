use std::fs;

use coordinator_engine::{explore::SearchSettings, scenario::LIBRARY, simulate::simulate};
use coordinator_explain::job::JobBuilder;

use super::*;
use crate::{judge::Score, submissions::Grader};

fn task(run: &str, goal: &str) -> Task {
    Task { run: run.into(), goal: goal.into(), ..Task::default() }.with_delays(false)
}

fn job((link, settings): (String, SearchSettings)) -> JobBuilder {
    JobBuilder::new(run::read(&link).unwrap(), settings)
}

fn searched(task: &Task) -> Outcome {
    let mut search = KeySearch::new(task).unwrap();
    while let Some(pending) = search.pending() {
        let job = job(pending).start().map_err(|error| error.to_string());
        search.record(job.map(|mut job| job.finish().check.search.link));
    }
    search.outcome().unwrap().clone()
}

fn passes(task: &Task, answer: &str) -> bool {
    Grader::new(task).unwrap().passes(&run::read(answer).unwrap())
}

/// Returns each `break` block of the course, with the path of its page.
fn exercises() -> Vec<(String, Break)> {
    let mut found = Vec::new();
    for folder in ["challenges", "tasks"] {
        let folder = format!("{}/course/{folder}", env!("CARGO_MANIFEST_DIR"));
        let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
        for path in paths.filter(|path| path.extension().is_some_and(|it| it == "md")) {
            let text = fs::read_to_string(&path).unwrap().replace('\r', "");
            for rest in text.split("```break\n").skip(1) {
                let block = toml::from_str(rest.split_once("\n```").unwrap().0).unwrap();
                found.push((path.display().to_string(), block));
            }
        }
    }
    found
}

#[test]
fn the_key_reaches_the_goal() {
    let small = "protocol: 2pc\nparticipants: 2";
    for (run, goal, faults) in [
        ("2pc-commit", "blocked(p1) and faults <= 1", 1),
        ("2pc-commit", "blocked(p1) and decided(commit) by p2 and faults <= 1", 1),
        (small, "in_doubt(p1) and 2 > faults", 1),
        ("protocol: 2pc\nparticipants: 1", "down(C, p1) and faults <= 2", 2),
        (small, "decided(abort) by p1 and faults = 0", 0),
        ("protocol: 2pc\nmistake: m2\nparticipants: 2", "violated(AC1) and faults <= 1", 1),
        ("checkout", "state(s1) = COMPENSATED and faults <= 1", 0),
    ] {
        let task = task(run, goal);
        let Outcome::Found(key) = searched(&task) else { panic!("no key for `{goal}`") };
        let trace = simulate(&key);
        assert!(task.block().unwrap().0.judge(&trace).unwrap().is_solved(), "{goal}");
        assert_eq!(Score::of(&trace).faults, faults, "{goal}");
    }
}

#[test]
fn a_search_goes_on_after_a_run_that_the_grader_fails() {
    // The first saga that a search finds unfinished has stopped at another step.
    let (_, exercise) = exercises().into_iter().find(|it| it.0.ends_with("half-done.md")).unwrap();
    let task = Task::of_exercise(&exercise).unwrap();
    assert!(matches!(searched(&task), Outcome::Found(_)));
}

#[test]
fn a_run_that_the_grader_fails_is_no_key() {
    // A search finds a blocked participant, but ignores the number of messages.
    for goal in ["blocked(p1) and messages = 0 and faults <= 1", "down(C, p1) and faults <= 1"] {
        let task =
            Task { may: vec!["crash".into()], ..task("protocol: 2pc\nparticipants: 1", goal) };
        assert_eq!(searched(&task), Outcome::NotFound, "{goal}");
        assert!(task.check_new().is_ok());
    }
}

#[test]
fn a_goal_that_cannot_be_searched_can_be_set() {
    for (goal, reason) in [("messages > 20", "needs a condition"), ("state(p1) = WAIT", "lacks")] {
        let task = task("2pc-commit", goal);
        let outcome = searched(&task);
        assert!(matches!(&outcome, Outcome::NotSearchable(why) if why.contains(reason)), "{goal}");
        assert!(task.check_new().is_ok());
    }
}

#[test]
fn only_a_goal_that_needs_a_saga_in_doubt_is_refused_and_its_old_link_opens() {
    for goal in ["blocked(s1)", "ever in_doubt and faults <= 1", "blocked or in_doubt(s2)"] {
        let task = task("checkout", goal);
        assert!(matches!(task.check_new(), Err(TaskError::NeverInDoubt)), "{goal}");
        assert!(Grader::new(&task).is_ok());
    }
    for goal in ["blocked or down(s1)", "not blocked and down(s1)"] {
        assert!(task("checkout", goal).check_new().is_ok(), "{goal}");
    }
    assert!(task("2pc-commit", "violated(AC1) and faults <= 1").check_new().is_ok());
}

#[test]
fn a_new_task_that_counts_faults_forbids_delays_unless_they_are_allowed() {
    let late_vote = "protocol: 2pc\nparticipants: 3\nonce the 1st message from p1 to C is in flight: \
                     delay the 1st message from p1 to C by 200 ticks";
    let new = task("2pc-commit", "decided(abort) by p1 and faults = 0");
    let stored = Task { may: Vec::new(), ..new.clone() };
    let listed = Task { may: vec!["crash".into()], ..new.clone() };

    assert!(!passes(&new, late_vote) && !passes(&listed, late_vote));
    assert!(passes(&stored, late_vote));
    assert!(passes(&stored.with_delays(true), late_vote));
    assert!(passes(&Task { may: vec!["delay".into()], ..listed }.with_delays(false), late_vote));
    assert!(passes(&task("2pc-commit", "decided(abort) by p1"), late_vote));
    assert_eq!(
        new.block().unwrap().0.offers().unwrap(),
        "You may do anything but delay a message or fire a timer."
    );
}

#[test]
fn every_suggestion_applies_to_its_protocol() {
    let mut seen = Vec::new();
    for entry in LIBRARY {
        let start = entry.scenario();
        if start.capabilities().can_search().is_err()
            || seen.contains(&(start.protocol, start.setup().processes))
        {
            continue;
        }
        seen.push((start.protocol, start.setup().processes));

        let is_saga = start.info().family == ProtocolFamily::Saga;
        let suggestions = suggestions(&start);
        assert_eq!(suggestions.iter().any(|it| it.contains("COMPENSAT")), is_saga);
        for text in suggestions.iter().filter(|text| !text.starts_with("faults")) {
            let goal = judge::expression(text, &start).expect(entry.id);
            assert!(!(is_saga && needs_doubt(&goal)), "{}: {text}", entry.id);

            // A search rejects a condition that the protocol or the process cannot have.
            let search = JobBuilder::new(start.clone(), SearchSettings::default());
            let error = search.set("goal", text.trim_start_matches("ever ")).unwrap().start().err();
            assert_eq!(error, None, "{}: {text}", entry.id);
        }
    }
    for family in ProtocolFamily::DECIDING {
        assert!(seen.iter().any(|(protocol, _)| protocol.info().family == family));
    }
}

#[test]
fn every_exercise_of_the_course_can_be_set_and_graded() {
    let exercises = exercises();
    assert!(exercises.len() > 20);
    for (page, exercise) in exercises {
        let task = Task::of_exercise(&exercise).unwrap();
        task.check_new().expect(&page);
        let grader = Grader::new(&task).unwrap();
        let passes = |answer: &str| grader.passes(&run::read(answer).unwrap());
        assert!(passes(exercise.solution.as_ref().unwrap()), "{page}");
        assert!(!exercise.wrong.iter().any(|wrong| passes(&wrong.run)), "{page}");
    }
}
