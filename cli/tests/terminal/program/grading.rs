//! The kinds of check in a task, the bounds of a pass, and `--thorough`.

use std::fs;

use coordinator_program::{Language, Task};

use super::{LAZY, Project, rules::solution};
use crate::heard::{Heard, say};

/// Grades a program against a task with one check for each query.
pub(super) fn grade(project: &Project, flags: &str, queries: &[&str]) -> Heard {
    let mut task = String::from(
        "number = 2\npage = 'p'\ntitle = 'T'\nstarter = 's'\nanswer = 'a'\nspecification = 'S'\n",
    );
    for query in queries {
        task.extend(["[[checks]]\nname = 'c'\nsay = 'It holds.'\nquery = '", query, "'\n"]);
    }
    let path = project.main.with_file_name("task.toml");
    fs::write(&path, task).unwrap();
    let words = ["check", "--task", path.to_str().unwrap()];
    project.run_with(&words.into_iter().chain(flags.split_whitespace()).collect::<Vec<_>>())
}

const RANDOM: &str = "crashes=2&recoveries=2&losses=1&goal=violated&random=1000";
/// The coordinator forgets a lazy decision that only one participant has received.
pub(super) const DIRECTED: &str = "goal=violated&with=once the 1st COMMIT from C to p1 is in flight: crash C; at tick 90: recover C";

#[test]
fn random_runs_and_scripted_scenarios_find_a_bug_and_link_to_a_run_that_replays_it() {
    let project = Project::example("sampled-wrong", &LAZY);
    for (query, label) in [(RANDOM, "(1,000 random runs)"), (DIRECTED, "(directed scenario)")] {
        let json = grade(&project, "--json", &[query]).exits(1).json();
        let check = &json["task"]["checks"][0];
        assert_eq!(check["say"], format!("It holds. {label}"));
        say(&["run", check["link"].as_str().unwrap()]).exits(1);
        assert_eq!(grade(&project, "--json", &[query]).json(), json, "the runs are seeded");
    }
}

#[test]
fn a_pass_states_its_bounds_and_labels_what_was_not_exhaustive() {
    let project = Project::example("sampled-right", &[]);
    let out = grade(&project, "", &["crashes=1&goal=safety", RANDOM, DIRECTED]).exits(0).out;
    let bounds = "Checked: every schedule of the listed cases, with up to 2 participants or 1 crash; 1,000 random runs \
                  with up to 2 participants, 2 crashes or 1 lost message; 1 directed scenario.\n";
    assert!(out.ends_with(bounds), "{out}");
}

#[test]
fn a_scripted_scenario_whose_faults_never_occur_is_not_counted_as_checked() {
    let never = "goal=violated&with=once the 9th message from p1 to C is in flight: crash C";
    let out = grade(&Project::example("never", &[]), "", &[never, DIRECTED]).exits(0).out;
    assert!(out.contains("do not all occur") && out.ends_with(": 1 directed scenario.\n"), "{out}");
}

#[test]
fn a_task_check_with_an_invalid_query_or_flag_is_refused() {
    let project = Project::example("sampled-invalid", &[]);
    for (flags, query, words) in [
        ("", "random=0", "from 1 to 1000000"),
        ("", "random=3", "at least 4"),
        ("", "random=5&with=at tick 1: crash C", "only one"),
        ("", "with=at tick 1: crash p9", "p9"),
        ("", "random=5&unbounded&goal=safety", "fault budget"),
        ("--thorough", "goal=safety", "Only the tasks of the course"),
    ] {
        grade(&project, flags, &[query]).is_refused_with(&[words]);
    }
    project.run("check --thorough").is_refused_with(&["--task"]);
}

#[test]
fn every_task_has_additional_checks_in_thorough_mode() {
    for task in Task::all() {
        let thorough = task.thorough().unwrap();
        assert!(thorough.checks.starts_with(&task.checks));
        let mut names: Vec<_> = thorough.checks.iter().map(|it| &it.name).collect();
        names.sort();
        names.dedup();
        assert!(names.len() == thorough.checks.len() && names.len() > task.checks.len());
        assert_ne!(thorough.bounds(), task.bounds(), "task {}", task.number);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_passing_grade_suggests_the_thorough_flag_which_checks_larger_bounds() {
    let task = Task::numbered(1).unwrap();
    let project = Project::new("thorough", Language::Python, task.answer(Language::Python));
    assert!(project.run("check --task 1").exits(0).out.contains("add --thorough before"));
    let out = project.run("check --task 1 --thorough").exits(0).out;
    assert!(out.contains(&task.thorough().unwrap().bounds()), "{out}");
}

#[test]
fn a_course_task_given_as_a_file_gets_its_rule_checklist_and_its_thorough_checks() {
    let task = Task::numbered(1).unwrap();
    let project = Project::new("course-file", Language::Python, task.starter(Language::Python));

    for file in ["program/tasks/01.toml", "tests/stored_data/61d0cad4/tasks/01.toml"] {
        let path = format!("{}/../{file}", env!("CARGO_MANIFEST_DIR"));
        let report = project.run_with(&["check", "--task", &path, "--thorough", "--json"]).exits(1);
        let count = |field: &str| report.json()["task"][field].as_array().unwrap().len();

        assert_eq!(count("lines"), task.checklist().unwrap().lines.len(), "{file}");
        assert_eq!(count("checks"), task.thorough().unwrap().checks.len(), "{file}");
    }
}

#[test]
fn course_hints_are_translated_to_javascript_but_custom_hints_are_not() {
    let own = "Compare `this.yes_votes` with `MAX_VOTES`, and clamp it with `Math.min(a, b)`.";
    let hints = Task::all().iter().flat_map(|task| &task.hints);
    let copied = hints.filter_map(|hint| hint.act.as_deref()).find(|act| act.contains("`on_"));
    let copied = copied.unwrap();

    let starter = Task::numbered(1).unwrap().starter(Language::JavaScript);
    let project = Project::new("own-hint", Language::JavaScript, starter);
    let path = project.main.with_file_name("task.toml");
    let task = format!(
        "number = 1\npage = 'p'\ntitle = 'T'\nstarter = 's'\nanswer = 'a'\nspecification = 'S'\n\
         [[checks]]\nname = 'c'\nsay = 'It commits.'\nquery = 'crashes=0&goal=decided(commit) by C'\n\
         finds = true\n[[hints]]\nwhen = 'c'\nnudge = {own:?}\nact = {copied:?}\n"
    );
    fs::write(&path, task).unwrap();

    let report = project.run_with(&["check", "--task", path.to_str().unwrap(), "--json"]).exits(1);
    let hint = &report.json()["task"]["checks"][0]["hints"][0];
    assert_eq!(hint["nudge"], own);
    assert_ne!(hint["act"], copied);
    assert_eq!(hint["act"], Language::JavaScript.respell(copied));
}

#[test]
fn a_small_search_does_not_ask_the_program_for_transition_tables() {
    let project = Project::example("requests", &[]);
    let check = "check --votes yes,yes,yes --crashes 1 --recoveries 1 --json";
    let (automatic, exact) =
        (project.run(check).json(), project.run(&format!("{check} --no-reduction")).json());
    assert!(exact["states"].as_u64() > Some(5_000));
    assert_eq!(automatic["states"], exact["states"]);
    // The search for early timeouts adds a few dozen requests, whereas tables would add thousands.
    let calls = |report: &serde_json::Value| report["calls"].as_u64().unwrap();
    assert!(calls(&automatic) < calls(&exact) + 200, "{} requests", calls(&automatic));
}

#[test]
fn a_check_marked_large_sends_extra_requests_to_build_transition_tables_early() {
    let project = Project::example("large", &[]);
    let requests =
        |query: &str| grade(&project, "--trace-wire", &[query]).exits(0).err.lines().count();
    let query = "crashes=1&recoveries=1&losses=1&goal=safety";
    assert!(requests(&format!("{query}&large")) > requests(query));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn grading_finds_a_paxos_bug_that_needs_two_leaders_and_links_to_its_run() {
    let project = solution("lowest-ballot", 10, &[("max(found", "min(found")]);
    let report = project.run("check --task 10 --json").exits(1).json();
    let checks = report["task"]["checks"].as_array().unwrap();
    let check = checks.iter().find(|check| check["name"] == "two-leaders").unwrap();
    assert_eq!(check["because"], "AC1");
    say(&["run", check["link"].as_str().unwrap()]).exits(1);
}
