//! The tasks in Rust. Every crate is built in one folder, so serde is compiled once.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

use coordinator_program::{Language, Task};
use serde_json::Value;

use super::{Project, edited, folder};
use crate::heard::{Heard, as_suggested, say};

/// The folder that the tests of the kit also build in.
fn target() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("kit-rust-target")
}

/// A crate that `program new` has written.
struct Crate {
    name: String,
    folder: PathBuf,
    task: u8,
}

impl Crate {
    fn starter(test: &str, task: u8) -> Self {
        Self::new(test, task, &["--task", &task.to_string()])
    }

    fn answer(test: &str, task: u8) -> Self {
        Self::new(test, task, &["--task", &task.to_string(), "--answer"])
    }

    fn new(label: &str, task: u8, flags: &[&str]) -> Self {
        let name = format!("rust_{label}_{task}");
        let folder = folder(&name);
        let output = ["--language", "rust", "--output", folder.to_str().unwrap()];
        say(&[&["program", "new"], flags, &output].concat()).exits(0);

        // Each executable needs its own name, and only the default profile shares the build of serde.
        for file in ["Cargo.toml", "tests/grade.rs"].map(|file| folder.join(file)) {
            let Ok(text) = fs::read_to_string(&file) else { continue };
            let text = text.replace(&format!("task{task}"), &name).replace("protocol", &name);
            fs::write(file, text.replace("[profile.dev]", "[profile.release]")).unwrap();
        }
        // The workspace has downloaded the locked versions.
        fs::copy("../Cargo.lock", folder.join("Cargo.lock")).unwrap();
        Self { name, folder, task }
    }

    fn source(&self) -> String {
        fs::read_to_string(self.folder.join("main.rs")).unwrap()
    }

    #[track_caller]
    fn edit(self, edits: &[(&str, &str)]) -> Self {
        fs::write(self.folder.join("main.rs"), edited(&self.source(), edits)).unwrap();
        self
    }

    fn cargo(&self, command: &str) -> Command {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.current_dir(&self.folder).args([command, "--offline", "--target-dir"]).arg(target());
        cargo
    }

    /// Builds the crate, and returns the compiler's messages.
    fn build(&self) -> String {
        let output = self.cargo("build").output().unwrap();
        assert!(output.status.success(), "{}", printed(&output));
        printed(&output)
    }

    /// Grades the executable. A busy machine may delay any reply, so the limit is generous.
    fn check(&self) -> Heard {
        let (task, program) = (self.task.to_string(), target().join("debug").join(&self.name));
        let flags = ["--task", &task, "--json", "--reply-timeout", "120"];
        say(&[&["program", "check"], &flags[..], &["--", program.to_str().unwrap()]].concat())
    }

    fn build_and_check(&self) -> Heard {
        self.build();
        self.check()
    }
}

fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stdout[..], &output.stderr].concat()).into()
}

/// Returns the name, the cause and the hints' patterns of the check that failed, and the broken rule.
fn failure(report: &Value) -> Vec<&Value> {
    let checks = report["task"]["checks"].as_array().unwrap();
    let failed = checks.iter().find(|check| check["result"] == "failed").unwrap();
    let hints = failed["hints"].as_array().unwrap().iter().map(|hint| &hint["when"]);
    let causes = [&failed["name"], &failed["because"], &report["task"]["broken_rule"]["rule"]];
    causes.into_iter().chain(hints).collect()
}

/// Asserts that neither version has a warning, that the starter fails as it does in Python, and that
/// the answer passes.
fn assert_only_the_answer_passes(task: u8) {
    let (starter, answer) = (Crate::starter("starter", task), Crate::answer("answer", task));
    for messages in [starter.build(), answer.build()] {
        // Cargo's own warnings about the enclosing workspace have no location.
        assert!(!messages.contains(" --> "), "task {task}: {messages}");
    }

    let source = Task::numbered(task).unwrap().starter(Language::Python);
    let python = Project::new(&format!("rust-python-{task}"), Language::Python, source);
    let python = python.run(&format!("check --task {task} --json")).exits(1).json();
    assert_eq!(failure(&starter.check().exits(1).json()), failure(&python), "task {task}");

    let report = answer.check().exits(0).json();
    assert_eq!(report["task"]["warning"], Value::Null, "task {task}");
}

/// The tasks that are checked first, in a test of their own.
const SAMPLE: [u8; 2] = [2, 4];

mod sample {
    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn the_rust_starter_fails_and_the_model_answer_passes_in_tasks_2_and_4() {
        super::SAMPLE.into_iter().for_each(super::assert_only_the_answer_passes);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_starter_fails_and_the_model_answer_passes_in_the_other_commit_tasks() {
    other_tasks(true).for_each(assert_only_the_answer_passes);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_starter_fails_and_the_model_answer_passes_in_the_other_saga_and_store_tasks() {
    other_tasks(false).for_each(assert_only_the_answer_passes);
}

/// Divides the other tasks between two tests, which run in parallel.
fn other_tasks(is_commit: bool) -> impl Iterator<Item = u8> {
    let tasks = Task::all().iter().filter(|task| !SAMPLE.contains(&task.number));
    let tasks = tasks.filter(move |task| (task.judge.as_deref() == Some("commit")) == is_commit);
    tasks.map(|task| task.number)
}

/// A task, an edit of its answer, and the function and the text of the line that must be marked.
const BUGS: [(u8, (&str, &str), &str, &str); 7] = [
    (10, ("if ballot >= self.promised {", "{"), "accept", "cx.force(Record::Accept"),
    (
        1,
        (
            "if self.missing.is_empty() {\n                    self.decide",
            "if true {\n                    self.decide",
        ),
        "on_message",
        "self.decide(cx, Decision::Commit)",
    ),
    (
        2,
        ("cx.force(Record::Prepare)", "cx.append(Record::Prepare)"),
        "on_finished",
        "cx.append(Record::Prepare)",
    ),
    (2, ("    cx.rearm(Timer::Silence);\n", ""), "ask", "Message::Inquiry);"),
    (
        4,
        ("if let Some(step) = step {", "if let Some(step @ 1..) = step {"),
        "compensate",
        "self.state = Phase::Compensated",
    ),
    (5, ("if txn < holder", "if txn > holder"), "request", "cx.send(txn, Message::No)"),
    (10, ("max_by_key", "min_by_key"), "choose_vote", "min_by_key"),
];

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_grader_points_to_the_function_and_line_of_a_bug_planted_in_a_rust_solution() {
    let (mut marks, mut expected) = (Vec::new(), Vec::new());
    for (index, (task, edit, function, code)) in BUGS.into_iter().enumerate() {
        let project = Crate::answer(&format!("bug{index}"), task).edit(&[edit]);
        let report = project.build_and_check().exits(1).json();
        let broken = &report["task"]["broken_rule"];
        marks.push((task, broken["function"].clone(), broken["line"].clone()));

        let line = project.source().lines().position(|line| line.contains(code)).unwrap() + 1;
        expected.push((task, function.into(), line.into()));
    }
    assert_eq!(marks, expected);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_grader_quotes_a_rule_with_rust_api_names_for_a_rust_solution() {
    let edit = ("cx.perform(Work::Step(step))", "cx.perform(Work::Compensate(step))");
    let report = Crate::answer("wording", 14).edit(&[edit]).build_and_check().exits(1).json();
    let sentence = report["task"]["broken_rule"]["sentence"].as_str().unwrap();
    assert!(sentence.contains("call `cx.perform(Work::Step(step))`"), "{sentence}");

    let line = &report["task"]["lines"][0];
    assert_eq!(line["then"], "Call `cx.perform(Work::Step(step))`");
    assert_eq!(line["broken_rule"]["sentence"], sentence);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_solution_with_a_hash_set_is_told_to_use_a_btree_set() {
    let project = Crate::answer("hash", 1).edit(&[
        ("missing: BTreeSet<Node>", "missing: std::collections::HashSet<Node>"),
        ("self.missing = cx.participants();", "self.missing.extend(cx.participants());"),
    ]);
    let heard = project.build_and_check().exits(2);
    let text = heard.out + &heard.err;
    assert!(text.contains("`HashSet` with a `BTreeSet`") && !text.contains("Python"), "{text}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_state_enum_may_carry_data_in_the_typed_and_the_untyped_api() {
    let typed = Crate::answer("data", 1).edit(&[
        ("Ready => \"in doubt", "Ready { asked: bool } => \"in doubt"),
        ("self.state = State::Ready;", "self.state = State::Ready { asked: false };"),
        ("| State::Ready)", "| State::Ready { .. })"),
    ]);
    typed.build_and_check().exits(0);

    let untyped = Crate::new("untyped", 2, &["2pc"]).edit(&[
        ("    Wait,", "    Wait(u8),"),
        ("self.state = Phase::Wait;", "self.state = Phase::Wait(0);"),
        ("\"NO\"), Phase::Wait)", "\"NO\"), Phase::Wait(_))"),
        ("state != Phase::Wait", "state != Phase::Wait(0)"),
        ("(\"votes\", Phase::Wait)", "(\"votes\", Phase::Wait(_))"),
    ]);
    untyped.build_and_check().exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_role_may_be_a_newtype_struct() {
    let project = Crate::starter("newtype", 1);
    fs::write(project.folder.join("main.rs"), include_str!("../sources/newtype.rs.txt")).unwrap();
    project.build_and_check().exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_solution_compiles_with_public_enums_and_debug_printing_of_roles_and_timers() {
    let project = Crate::answer("ordinary", 2);
    let uses = "fn main() -> std::io::Result<()> {
        println!(\"{:?}\", (Coordinator::default(), Participant::default()));
        assert_eq!(Timer::Silence, Timer::Silence);";
    let source = project.source().replace("    enum ", "    pub enum ");
    fs::write(project.folder.join("main.rs"), source).unwrap();
    project.edit(&[("fn main() -> std::io::Result<()> {", uses)]).build();
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_service_that_repeats_its_done_reply_after_compensating_fails() {
    let edit = ("State::Done => cx.resend(", "State::Done | State::Undone => cx.resend(");
    let report = Crate::answer("stored", 14).edit(&[edit]).build_and_check().exits(1).json();
    let sentence = report["task"]["broken_rule"]["sentence"].as_str().unwrap();
    assert!(sentence.contains("REFUSED"), "{sentence}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_log_record_may_have_a_map_with_integer_keys() {
    let project = Crate::answer("keys", 10).edit(&[
        ("Promise { ballot: Ballot }", "Promise { ballot: Ballot, by: BTreeMap<Ballot, Node> }"),
        ("Promise { ballot } =>", "Promise { ballot, .. } =>"),
        ("Promise { ballot });", "Promise { ballot, by: [(ballot, src)].into() });"),
    ]);
    project.build_and_check().exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_log_record_without_field_names_does_not_compile() {
    let project =
        Crate::answer("tuple", 10).edit(&[("Promise { ballot: Ballot }", "Promise(Ballot)")]);
    let text = printed(&project.cargo("build").output().unwrap());
    assert!(text.contains("`Record::Promise(Ballot)` needs named fields"), "{text}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rust_role_with_a_timer_but_no_awaits_function_is_an_error() {
    let project = Crate::answer("awaits", 11);
    let source = project.source();
    let awaits = source.split("\n    fn ").find(|function| function.starts_with("awaits")).unwrap();
    let awaits = format!("    fn {}\n    }}", awaits.split("\n    }").next().unwrap());

    let out = project.edit(&[(&awaits, "")]).build_and_check().exits(1).out;
    assert!(out.contains("add `fn awaits`"), "{out}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn cargo_test_runs_the_grader_or_says_how_to_install_it() {
    let grader = Path::new(env!("CARGO_BIN_EXE_coordinator"));
    let path = env::var_os("PATH").unwrap();
    let run_tests = |project: &Crate| {
        let folders = grader.parent().map(Path::to_owned).into_iter();
        let path = env::join_paths(folders.chain(env::split_paths(&path))).unwrap();
        project.cargo("test").env("PATH", path).env("PWD", &project.folder).output().unwrap()
    };

    let failed = run_tests(&Crate::starter("unsolved", 1));
    let text = printed(&failed);
    assert!(!failed.status.success() && text.contains(", in `on_message`:"), "{text}");
    assert!(!text.contains("--links") && !text.contains("--no-source"), "{text}");

    let page = target().join("debug/rust_unsolved_1.html");
    assert!(text.contains(page.to_str().unwrap()), "{text}");
    assert!(fs::read_to_string(page).unwrap().contains("<h1>Fail. Task 1"));

    let answer = Crate::answer("solved", 1);
    let passed = run_tests(&answer);
    let text = printed(&passed);
    assert!(passed.status.success() && text.contains("Every check passed."), "{text}");
    for command in ["  cargo test -- --ignored\n", "--task 2 --language rust --output ../task2\n"] {
        assert!(text.contains(command), "{text}");
    }

    // Cargo needs the `PATH` for its linker, so this starts the test that it has built.
    let executable = text.split("Running tests/grade.rs (").nth(1).unwrap().split(')').next();
    let mut alone = Command::new(answer.folder.join(executable.unwrap()));
    let alone = alone.env("PATH", "").output().unwrap();
    assert!(!alone.status.success() && printed(&alone).contains("cargo install --locked"));
}

#[test]
fn python_javascript_and_rust_projects_each_get_a_readme_with_their_own_commands() {
    for (language, api, command) in [
        ("python", "`self.finish(outcome)`", "-- python3 main.py -- python3 ../task2/main.py"),
        ("javascript", "`this.finish(outcome)`", "-- node main.mjs -- node ../task2/main.mjs"),
        ("rust", "`cx.force(record)`", "-- cargo run --quiet --manifest-path ../task2/Cargo.toml"),
    ] {
        let folder = folder(&format!("readme-{language}"));
        let output = folder.to_str().unwrap();
        say(&["program", "new", "--task", "7", "--language", language, "--output", output])
            .exits(0);

        let readme = fs::read_to_string(folder.join("README.md")).unwrap();
        let command = as_suggested(command);
        for part in ["**Goal:**", api, "## Checks", "program check --task 7 -- ", &command] {
            assert!(readme.contains(part), "the README in {language} lacks `{part}`");
        }
    }
}
