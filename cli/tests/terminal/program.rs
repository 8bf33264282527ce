//! `coordinator program`: checks, runs, recordings and determinism. These tests need Python and Node.js.
#![cfg(test)]

mod anomalies;
mod awaits;
mod bad_input;
mod blame;
mod budgets;
mod causes;
mod declarations;
mod endings;
mod endless;
mod expiry;
mod fairness;
mod fields;
mod grading;
mod inputs;
mod listing;
mod logs;
mod long_logs;
mod marks;
mod message_types;
mod minimal_kit;
mod orders;
mod pairing;
mod refusals;
mod repeated_work;
mod rules;
mod rust;
mod sheets;
mod slips;
mod stores;
mod submissions;
mod tasks;
mod textbook;
mod timing;
mod whole_runs;
mod wire;

use std::{
    fs,
    path::{Path, PathBuf},
};

use coordinator_program::Language;

use crate::heard::{Heard, say};

/// A folder with a program and its kit.
struct Project {
    main: PathBuf,
    interpreter: &'static str,
}

/// Returns an empty folder for one test.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("program").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    folder
}

/// Replaces texts that occur exactly once.
#[track_caller]
fn edited(source: &str, edits: &[(impl AsRef<str>, impl AsRef<str>)]) -> String {
    edits.iter().fold(source.into(), |source, (old, new)| {
        assert_eq!(source.matches(old.as_ref()).count(), 1, "`{}` must occur once", old.as_ref());
        source.replace(old.as_ref(), new.as_ref())
    })
}

impl Project {
    fn new(name: &str, language: Language, source: &str) -> Self {
        let folder = folder(name);
        for (name, text) in language.files(source) {
            fs::write(folder.join(name), text).unwrap();
        }
        let interpreter = if language == Language::Python { "python3" } else { "node" };
        Self { main: folder.join("main").with_extension(language.extension()), interpreter }
    }

    /// Creates the Python example with some edits.
    #[track_caller]
    fn example(name: &str, edits: &[(&str, &str)]) -> Self {
        Self::new(name, Language::Python, &edited(Language::Python.example(), edits))
    }

    fn command(&self) -> [&str; 2] {
        [self.interpreter, self.main.to_str().unwrap()]
    }

    /// Runs `coordinator program` with these arguments. A busy machine may delay any reply, so the limit is generous.
    fn run_with(&self, arguments: &[&str]) -> Heard {
        let limits = ["--reply-timeout", "120", "--greeting-timeout", "120", "--"];
        say(&[&["program"], arguments, &limits, &self.command()].concat())
    }

    fn run(&self, arguments: &str) -> Heard {
        self.run_with(&arguments.split_whitespace().collect::<Vec<_>>())
    }

    /// Returns the number of the first line that contains this text.
    fn line(&self, text: &str) -> usize {
        fs::read_to_string(&self.main).unwrap().lines().position(|it| it.contains(text)).unwrap()
            + 1
    }
}

const CRASH: &str = "check --participants 2 --crashes 1 --recoveries 1";
const LAZY: [(&str, &str); 1] = [(
    "self.force(\"commit\")\n            self.state = \"COMMIT\"",
    "self.append(\"commit\")\n            self.state = \"COMMIT\"",
)];
const ON_START: &str = "        self.state = \"WAIT\"\n";
const ON_VOTE: &str = "            (self.yes if kind == \"YES\" else self.no).add(src)\n";
const IMPORT: &str = "from coordinator import Body, Process, serve\n";

#[test]
fn program_new_prints_a_check_command_that_passes_and_never_overwrites_a_file() {
    let folder = folder("new").join("my 2pc");
    let new = || say(&["program", "new", "2PC", "--output", folder.to_str().unwrap()]);
    let words = shlex::split(new().exits(0).out.lines().last().unwrap()).unwrap();
    let mut words: Vec<&str> = words[1..].iter().map(String::as_str).collect();
    words.splice(2..2, ["--participants", "2", "--reply-timeout", "120"]);
    assert!(say(&words).exits(0).out.starts_with("Pass. No property is violated by "));

    fs::write(folder.join("main.py"), "my work").unwrap();
    fs::remove_file(folder.join("coordinator.py")).unwrap();
    new().is_refused_with(&["main.py` already exists"]);
    assert_eq!(fs::read_to_string(folder.join("main.py")).unwrap(), "my work");
    assert!(!folder.join("coordinator.py").exists());
}

#[test]
fn a_counterexample_replays_without_the_program() {
    let project = Project::example("replay", &LAZY);
    let saved = project.main.with_file_name("run.json");
    let words = [CRASH.split(' ').collect(), vec!["--json", "--output", saved.to_str().unwrap()]];
    let checked = project.run_with(&words.concat());
    let (link, lazy_write) =
        (checked.json()["link"].clone(), project.line("self.append(\"commit\")"));
    project.run_with(&words.concat()).is_refused_with(&["already exists: choose another --output"]);
    fs::remove_file(&project.main).unwrap();
    checked.finds("AC1");
    for run in [link.as_str().unwrap(), saved.to_str().unwrap()] {
        let story = say(&["run", run, "--json"]).exits(1).json()["story"].clone();
        let writes = |step: &&serde_json::Value| {
            step["sentence"].as_str().unwrap().starts_with("C lazily writes “commit”")
        };
        assert_eq!(story.as_array().unwrap().iter().find(writes).unwrap()["line"], lazy_write);
        assert!(say(&["export", run, "--format", "mermaid"]).exits(0).out.contains("VOTE-REQ"));
        assert!(say(&["compare", run, "3pc"]).out.contains("AC1: agreement"));
    }
    let file = fs::read_to_string(&saved).unwrap();
    assert!(file.contains("class Coordinator") && !file.contains("python3"));
}

#[test]
fn a_recorded_run_replays_but_commands_that_need_unrecorded_behaviour_are_refused() {
    let link = Project::example("gap", &[]).run("run --json").exits(0).json()["link"].clone();
    let link = link.as_str().unwrap();
    say(&["run", link]).exits(0);
    say(&["run", link, "--with", "just after C's 1st log write: crash C"])
        .is_refused_with(&["The recording does not contain", "coordinator program run"]);
    say(&["check", link]).is_refused_with(&["cannot be searched"]);
    say(&["compare", link, "2pc", "--faults-of", "2pc-coordinator-crash"])
        .is_refused_with(&["The recording does not"]);
    say(&["batch", link]).is_refused_with(&["recording"]);
    say(&["export", link, "--format", "tla"]).is_refused_with(&["Lab's language"]);
}

#[test]
fn program_run_injects_faults_and_can_omit_the_source_from_its_link() {
    let project = Project::example("run", &[]);
    let crash = "just before C's 1st log write: crash C";
    let run = project.run_with(&[
        "run",
        "--no-source",
        "--json",
        "--with",
        crash,
        "--assert",
        "blocked(p1)",
    ]);
    let link = run.exits(0).json()["link"].clone();
    let file = say(&["export", link.as_str().unwrap(), "--format", "json"]).exits(0).out;
    assert!(file.contains("VOTE-REQ") && !file.contains("class Coordinator"));
    project.run("run --votes yes,no --assert decided(abort)").exits(0);
}

#[test]
fn a_fault_sentence_is_resolved_against_the_run_of_a_users_program() {
    let project = Project::example("sentences", &[]);
    for command in [&["run"][..], &["explain"], &["crash-map", "--process", "C"]] {
        let output = |line| {
            project
                .run_with(&[command, &["--participants", "1", "--with", line]].concat())
                .exits(0)
                .out
        };
        let meant = "once the 1st YES from p1 to C is in flight: crash p1";
        assert_eq!(output("crash p1 after it votes"), output(meant));
    }
}

#[test]
fn a_programs_printed_text_and_the_wire_trace_go_to_standard_error() {
    let printing = format!("{ON_START}        print(\"starting\", self.me)\n");
    let heard =
        Project::example("print", &[(ON_START, &printing)]).run("run --trace-wire --json").exits(0);
    assert_eq!(heard.err.matches("starting C\n").count(), 1, "the second instance is silent");
    assert!(heard.err.starts_with("> {\"hello\":1}\n< {"), "{}", heard.err);
    assert_eq!(heard.property("AC1")["ruling"], "holds");
}

#[test]
fn an_unbounded_check_passes_the_2pc_example_and_fails_an_unforced_commit_record() {
    let check = "check --participants 2 --unbounded --json";
    assert_eq!(
        Project::example("proof", &[]).run(check).exits(0).property("AC1")["result"],
        "holds"
    );
    Project::example("refuted", &LAZY).run(check).finds("AC1");
}

#[test]
fn a_counter_that_grows_only_on_unreachable_inputs_does_not_prevent_a_pass() {
    // The transition tables deliver a vote any number of times, but no run within this budget does.
    let counting = format!("{ON_VOTE}            self.count += 1\n");
    let field = "        self.yes: set[str] = set()\n";
    let counter = format!("{field}        self.count = 0\n");
    let project = Project::example("speculation", &[(ON_VOTE, &counting), (field, &counter)]);
    let report =
        project.run("check --crashes 1 --recoveries 1 --votes yes,yes,yes --json").exits(0).json();
    assert!(report["states"].as_u64().unwrap() > 5_000, "the search is large enough to be reduced");
}

#[test]
fn program_check_refuses_search_flags_together_with_a_task() {
    for flag in ["--crashes=1", "--participants=2", "--goal=safety", "--unbounded"] {
        say(&["program", "check", "--task", "2", flag, "--", "python3"])
            .is_refused_with(&["cannot be used with"]);
    }
    say(&["program", "check", "--task", "16", "--", "python3"])
        .is_refused_with(&["no task 16", "1 to 15"]);
}

#[test]
fn program_explain_and_crash_map_execute_the_program_and_leave_no_result_unknown() {
    let project = Project::example("explained", &[]);
    let crash = "just before C's 1st log write: crash C";
    let json = project.run_with(&["explain", "--with", crash, "--json"]).exits(0).json();
    assert_eq!(json["result"], "blocked");
    assert!(json["marks"].as_array().unwrap().iter().any(|it| it["kind"] == "never-ran"), "{json}");
    let run = project.run_with(&["run", "--participants", "2", "--json"]).exits(0).json();
    let link = run["link"].as_str().unwrap();
    let map = project.run_with(&["crash-map", "--run", link, "--process", "C"]).exits(0).out;
    assert!(map.contains("both participants are blocked") && !map.contains("unknown"), "{map}");
    project.run("explain --run 2pc-commit").is_refused_with(&["another program"]);
}
