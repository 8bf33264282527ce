//! The tasks of the course: starters fail, model answers pass, and wrong answers fail for the stated reason.

use std::{collections::BTreeSet, fs, path::Path, process::Command};

use coordinator_program::{Language, Task, WrongAnswer};
use serde_json::Value;

use super::{Project, edited, rules};
use crate::heard::{say, say_with};

const LANGUAGES: [Language; 2] = [Language::Python, Language::JavaScript];

/// Declares a module of tests for each task, so that they run in parallel and can be selected by name.
macro_rules! task_tests {
    ($($module:ident = $number:literal),* $(,)?) => {
        const TESTED: &[u8] = &[$($number),*];

        $(mod $module {
            use super::*;

            #[test]
            #[ignore = "long: `cargo xtask test --all` runs it"]
            fn the_python_model_answer_passes_while_the_starter_and_wrong_answers_fail() {
                let task = Task::numbered($number).unwrap();
                assert_only_the_answer_passes(task, Language::Python);
                assert_wrong_answers_fail("py", task, Language::Python, &task.wrong[..2]);
            }

            #[test]
            #[ignore = "long: `cargo xtask test --all` runs it"]
            fn the_javascript_model_answer_passes_while_the_starter_and_a_wrong_answer_fail() {
                let task = Task::numbered($number).unwrap();
                assert_only_the_answer_passes(task, Language::JavaScript);
                assert_wrong_answers_fail("mjs", task, Language::JavaScript, &task.wrong[..1]);
            }

            #[test]
            #[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
            fn large_sweep_fails_every_remaining_wrong_answer() {
                let task = Task::numbered($number).unwrap();
                assert_wrong_answers_fail("sweep", task, Language::Python, &task.wrong[2..]);
                assert_wrong_answers_fail("sweep", task, Language::JavaScript, &task.wrong[1..]);
                rules::assert_wrong_answers_are_caught("sweep", $number, 1);
                assert_shortcuts_fail("sweep", task);
            }

            #[test]
            #[ignore = "long: `cargo xtask test --all` runs it"]
            fn every_third_rule_rejects_the_wrong_answer_written_for_it() {
                rules::assert_wrong_answers_are_caught("sample", $number, 3);
            }
        })*
    };
}

task_tests! {
    task_01 = 1, task_02 = 2, task_03 = 3, task_04 = 4, task_05 = 5,
    task_06 = 6, task_07 = 7, task_08 = 8, task_09 = 9, task_10 = 10,
    task_11 = 11, task_12 = 12, task_13 = 13, task_14 = 14, task_15 = 15,
}

/// Checks a source against a task, and returns the check that failed.
fn failure(test: &str, task: &Task, language: Language, source: &str) -> Option<Value> {
    outcomes(test, task, language, source).into_iter().find(|it| it["result"] == "failed")
}

/// Checks a source against a task, and returns the outcome of each check.
fn outcomes(test: &str, task: &Task, language: Language, source: &str) -> Vec<Value> {
    let project = Project::new(&format!("{test}-{}", task.number), language, source);
    let heard = project.run(&format!("check --task {} --json", task.number));
    assert!(heard.status < 2, "task {} in {language:?}: {}{}", task.number, heard.out, heard.err);
    let outcome = &heard.json()["task"];
    let checks = outcome["checks"].as_array().unwrap();
    let passed = checks.iter().all(|it| it["result"] != "failed");
    assert_eq!((outcome["passed"] == true, heard.status == 0), (passed, passed));
    let lines = outcome["lines"].as_array().unwrap();
    if source == task.answer(language) || source == task.starter(language) {
        let is_ticked = lines.iter().all(|line| line["status"] == "holds");
        assert_eq!(is_ticked, passed, "task {}: {lines:?}", task.number);
    }
    checks.clone()
}

#[test]
fn every_task_has_a_lesson_starters_answers_hints_and_checks() {
    let numbers: Vec<u8> = Task::all().iter().map(|it| it.number).collect();
    assert_eq!(numbers, TESTED, "list every task in `task_tests!`");
    assert!(numbers.iter().zip(1..).all(|(number, expected)| *number == expected), "{numbers:?}");
    for task in Task::all() {
        let page = fs::read_to_string(
            Path::new("../learn/course/tasks").join(format!("{}.md", task.page)),
        )
        .unwrap();
        assert!(page.contains(&format!("\nnumber = {}\n", task.number)), "{}", task.page);
        assert!(
            task.judge.is_some() && task.wrong.len() >= 3 && !task.hints.is_empty(),
            "{}",
            task.page
        );
        assert!(
            task.continues.into_iter().chain(task.baseline).all(|it| it < task.number),
            "{}",
            task.page
        );
        let checks = task.thorough().unwrap().checks;
        let names: BTreeSet<&str> = checks.iter().map(|it| &*it.name).collect();
        assert!(names.len() == checks.len() && names.len() > task.checks.len(), "{names:?}");
        for language in LANGUAGES {
            assert!(
                !task.starter(language).is_empty() && !task.answer(language).is_empty(),
                "{}",
                task.page
            );
        }
    }
}

/// Asserts that the starter fails with a hint, and that the answer passes.
fn assert_only_the_answer_passes(task: &Task, language: Language) {
    let context = format!("task {} in {language:?}", task.number);
    let starter = failure(language.extension(), task, language, task.starter(language));
    let starter = starter.unwrap_or_else(|| panic!("the starter of {context} passes"));
    assert_ne!(starter["because"], "RUNS", "the starter of {context} has an error");
    assert_ne!(
        starter["hints"],
        Value::Array(vec![]),
        "the starter of {context} gets no hint: {}",
        starter["why"]
    );
    let answer = outcomes(language.extension(), task, language, task.answer(language));
    for (check, outcome) in task.checks.iter().zip(answer) {
        let why = outcome["why"].as_str().unwrap_or_default();
        assert_eq!(outcome["result"], "passed", "the answer to {context}: {why}");
        if check.baseline && check.query.is_none() {
            assert!(why.contains("With the built-in two-phase commit"), "{context}: {why}");
        }
    }
}

/// Asserts that each wrong answer fails the stated check, for the stated reason and with its hints.
fn assert_wrong_answers_fail(test: &str, task: &Task, language: Language, answers: &[WrongAnswer]) {
    let context = format!("task {} in {language:?}", task.number);
    for wrong in answers {
        let edits = if language == Language::Python { &wrong.python } else { &wrong.javascript };
        let source = edited(task.answer(language), edits);
        let failed = failure(test, task, language, &source).unwrap_or_default();

        let found = (failed["name"].as_str(), failed["because"].as_str());
        assert_eq!(found, (Some(&*wrong.check), Some(&*wrong.because)), "{context}: {}", wrong.why);
        let hints = failed["hints"].as_array().unwrap().iter().map(|it| it["nudge"].as_str());
        let hints: Vec<&str> = hints.flatten().collect();
        assert_eq!(hints, expected_hints(task, wrong), "{context}: {}", wrong.why);
    }
}

/// Returns the `nudge` of each hint that a wrong answer must get.
fn expected_hints(task: &Task, wrong: &WrongAnswer) -> Vec<&'static str> {
    let heading = format!("{}. {}", task.number, wrong.why);
    let mut lines = include_str!("task_hints.txt").lines();
    assert!(lines.any(|it| it == heading), "add `{heading}` and its hints to task_hints.txt");
    lines.map_while(|it| it.strip_prefix("    ")).collect()
}

/// A Python expression for the classes of a program.
const ROLES: &str =
    "[it for it in globals().values() if isinstance(it, type) and Process in it.__mro__[1:]]";

/// Statements that sabotage each role `cls` of a model answer.
const SHORTCUTS: [(&str, &str); 3] = [
    ("do nothing", "cls.on_start = cls.on_message = lambda *_: None"),
    ("label no state", "cls.states = dict.fromkeys(cls.states, 'not involved')"),
    (
        "label abort as commit",
        "cls.states = {name: it.replace('decided abort', 'decided commit') for name, it in cls.states.items()}",
    ),
];
const VOTE_SHORTCUTS: [(&str, &str); 2] = [
    (
        "always abort",
        "cls.on_finished = lambda self, work, outcome, step, old=cls.on_finished: \
         old(self, work, 'no' if work == 'prepare' else 'refused', step)",
    ),
    (
        "ignore refusals",
        "cls.on_finished = lambda self, work, outcome, step, old=cls.on_finished: \
         old(self, work, 'yes' if work == 'prepare' else 'done', step)",
    ),
];
const STORE_SHORTCUTS: [(&str, &str); 1] =
    [("always abort", "Shard.on_message = lambda self, src, body: self.send(src, 'NO')")];

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn cheating_solutions_such_as_always_aborting_fail_commit_saga_and_store_tasks() {
    for number in [2, 4, 5] {
        assert_shortcuts_fail("shortcut", Task::numbered(number).unwrap());
    }
}

fn assert_shortcuts_fail(test: &str, task: &Task) {
    let is_store = task.judge.as_deref() == Some("store");
    let others = if is_store { &STORE_SHORTCUTS[..] } else { &VOTE_SHORTCUTS };
    for (name, statement) in SHORTCUTS.iter().chain(others) {
        let sabotage = format!("\nfor cls in {ROLES}:\n    {statement}\nserve(");
        let source = edited(task.answer(Language::Python), &[("\nserve(", sabotage)]);
        let failed = failure(test, task, Language::Python, &source);
        assert!(failed.is_some(), "a program can {name} and pass task {}", task.number);
    }
}

#[test]
fn a_failed_task_shows_the_run_a_hint_and_a_link() {
    let folder = super::folder("starter");
    say(&["program", "new", "--task", "2", "--output", folder.to_str().unwrap()]).exits(0);
    assert!(fs::read_to_string(folder.join("README.md")).unwrap().starts_with("# Task 2: "));
    let out = Project { main: folder.join("main.py"), interpreter: "python3" }
        .run("check --task 2")
        .exits(1)
        .out;
    assert!(
        ["  FAILED  ", "\nWhy, by step:\n", "  step  line\n", "\nHint: What was on the"]
            .iter()
            .all(|it| out.contains(it)),
        "{out}"
    );
    assert!(out.starts_with("Fail. Task 2: "), "{out}");
    say(&["run", out.lines().find_map(|line| line.strip_prefix("Run: ")).unwrap()]).exits(1);
}

#[test]
fn the_answer_to_one_task_fails_the_next_task_with_a_hint() {
    for task in Task::all().iter().filter(|it| [2, 3].contains(&it.number)) {
        let earlier = Task::numbered(task.continues.unwrap()).unwrap().answer(Language::Python);
        let failed = failure("carried", task, Language::Python, earlier).unwrap();
        assert_ne!(failed["hints"], Value::Array(vec![]), "{}", failed["why"]);
    }
}

#[test]
fn a_task_refuses_a_program_that_declares_another_protocol_family() {
    Project::example("judge", &[])
        .run("check --task 4")
        .is_refused_with(&["declares `judge` as `saga`"]);
}

#[test]
fn a_store_program_runs_the_given_transaction_script_and_its_export_replays_it() {
    let project = Project::new(
        "script",
        Language::Python,
        Task::numbered(5).unwrap().answer(Language::Python),
    );
    let run = project.run_with(&["run", "--script", "T1: w(z) r(z)", "--json"]).exits(0).json();
    let file = say(&["export", run["link"].as_str().unwrap(), "--format", "json"]).exits(0).out;
    assert!(file.contains(r#""script": "T1: w(z) r(z)""#), "{file}");
    let replayed = say_with(&["run", "-", "--json"], &file).exits(0).json();
    assert_eq!(replayed["story"], run["story"]);
    project.run_with(&["run", "--assert", "not blocked"]).exits(0);
    project.run("run --script T1:r(q)").is_refused_with(&["--script", "unknown key `q`"]);
    project.run("run --script x=1;r(x)").is_refused_with(&["only the built-in stores take"]);
}

#[test]
fn a_store_program_that_reports_wrong_or_missing_read_values_fails() {
    let answer = Task::numbered(5).unwrap().answer(Language::Python);
    let reporting =
        |statement: &str| format!("\nreport = Process.report_read\n{statement}\nserve(");
    for (statement, property, words) in [
        ("Process.report_read = lambda *_: None", "RUNS", "was never reported"),
        (
            "Process.report_read = lambda self, txn, key, _: report(self, txn, key, None)",
            "SER",
            "without seeing the write",
        ),
        (
            "Process.report_read = lambda self, txn, key, _: report(self, txn, key, txn)",
            "RUNS",
            "before its script had written that key",
        ),
        (
            "Process.report_read = lambda self, txn, key, of: report(self, txn, key, txn if key == 'y' else of)",
            "RUNS",
            "did not write that key",
        ),
    ] {
        let source = edited(answer, &[("\nserve(", reporting(statement))]);
        let script = "T1: r(x) w(x); T2: r(y) r(x) w(x)";
        let heard = Project::new("wrong-store", Language::Python, &source).run_with(&[
            "check",
            "--participants",
            "1",
            "--crashes",
            "0",
            "--script",
            script,
            "--json",
        ]);
        let why = heard.property(property)["why"].to_string();
        assert!(why.contains(words), "{why}");
        heard.finds(property);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_3pc_cost_comparison_uses_the_learners_own_2pc_program_if_given() {
    let answer = |number| Task::numbered(number).unwrap().answer(Language::Python);
    let three = Project::new("own-3pc", Language::Python, answer(9));
    let two = Project::new("own-2pc", Language::Python, answer(2));
    let flags = ["program", "check", "--task", "9", "--reply-timeout", "120", "--"];
    let own = say(&[&flags[..], &three.command(), &["--"], &two.command()].concat()).exits(0).out;
    assert!(
        !own.contains("With the built-in") && own.matches(" messages and ").count() >= 2,
        "{own}"
    );
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_reports_a_mutant_that_only_a_thorough_check_catches() {
    let folder = super::folder("sweep");
    let check = |settings: &str| {
        format!("[[checks]]\nname = 'a'\nsay = 'A.'\nquery = 'crashes=0&goal=violated'\n{settings}")
    };
    fs::create_dir(folder.join("thorough")).unwrap();
    fs::write(folder.join("04.toml"), check("participants = [1]")).unwrap();
    fs::write(folder.join("thorough/04.toml"), check("participants = [3]")).unwrap();
    let output = Command::new("python3")
        .args(["-B", "../tests/bench/task_sweep/sweep.py", "4", "--sample", "12", "--cli"])
        .arg(env!("CARGO_BIN_EXE_coordinator"))
        .args([Path::new("--tasks"), &folder, Path::new("--output"), &folder])
        .output()
        .unwrap();
    let log = fs::read_to_string(folder.join("04.tsv")).unwrap_or_default();
    assert!(log.contains("\tcaught\t") && log.contains("\tMISSED\t"), "{log}{output:?}");
    assert_eq!(output.status.code(), Some(1));
}
