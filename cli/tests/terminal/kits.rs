//! The kits that `coordinator program new` writes, and the schema of the wire protocol.
//!
//! These tests need Python, Node.js and Go, which `cargo xtask test --all` installs.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

mod answers;
mod collections;
mod compiled;
mod full_check;
mod go;
mod live;
mod released;
mod replies;

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    path::{Path, PathBuf},
    process::{Child, ChildStdout, Command, Output, Stdio},
};

use coordinator_engine::program::wire::canonical;
use coordinator_program::{Language, Task};
use serde_json::{Value, json};

use crate::heard::{command, say, say_with};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// A folder that `program new` has written.
struct Project {
    language: &'static str,
    folder: PathBuf,
}

impl Project {
    fn new(language: &'static str, test: &str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("kit-{language}-{test}"));
        let _ = fs::remove_dir_all(&folder);
        let output = folder.to_str().unwrap();
        say(&["program", "new", "2pc", "--language", language, "--output", output]).exits(0);
        Self { language, folder }
    }

    fn main(&self) -> PathBuf {
        self.folder.join(match self.language {
            "python" => "main.py",
            "javascript" => "main.mjs",
            "go" => "main.go",
            _ => "main.rs",
        })
    }

    /// Compiles the program if its language needs that, and returns the command that starts it.
    fn build(&self) -> Vec<String> {
        let text = |path: PathBuf| path.to_str().unwrap().to_owned();
        let compile = |compiler: &mut Command| {
            let output = pipe(compiler.current_dir(&self.folder), "");
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        };
        match self.language {
            "python" => vec!["python3".into(), text(self.main())],
            "javascript" => vec!["node".into(), text(self.main())],
            "go" => {
                let arguments = ["build", "-o", "protocol.exe", "main.go", "coordinator.go"];
                compile(Command::new("go").args(arguments));
                vec![text(self.folder.join("protocol.exe"))]
            }
            _ => {
                // The workspace has downloaded the locked versions, and later runs reuse the build.
                let target = self.folder.with_file_name("kit-rust-target");
                let lock = Path::new(ROOT).join("Cargo.lock");
                fs::copy(lock, self.folder.join("Cargo.lock")).unwrap();
                // Projects share the target folder, so each executable needs its own name.
                let name = self.folder.file_name().unwrap().to_str().unwrap();
                let manifest = self.folder.join("Cargo.toml");
                let renamed = fs::read_to_string(&manifest).unwrap().replace("protocol", name);
                fs::write(manifest, renamed).unwrap();
                let mut cargo = Command::new(env!("CARGO"));
                compile(cargo.args(["build", "--offline", "--target-dir"]).arg(&target));
                vec![text(target.join("debug").join(name))]
            }
        }
    }
}

/// A running program whose only role is `participant`.
struct Instance {
    child: Child,
    replies: BufReader<ChildStdout>,
}

impl Instance {
    fn start(command: &[String]) -> Self {
        let mut program = Command::new(&command[0]);
        program.args(&command[1..]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = program.spawn().unwrap();
        Self { replies: BufReader::new(child.stdout.take().unwrap()), child }
    }

    /// Sends a request in canonical form, as a session does.
    fn exchange(&mut self, request: &Value) -> Value {
        let line = canonical(request) + "\n";
        self.child.stdin.as_mut().unwrap().write_all(line.as_bytes()).unwrap();
        let mut reply = String::new();
        self.replies.read_line(&mut reply).unwrap();
        serde_json::from_str(&reply).unwrap()
    }

    fn ask(&mut self, state: &Value, input: &Value) -> Value {
        self.exchange(&json!({
            "id": 1, "node": "p1", "role": "participant", "state": state, "input": input,
            "nodes": { "participant": ["p1", "p2", "p3"] },
        }))
    }
}

impl Drop for Instance {
    fn drop(&mut self) {
        // Waiting closes standard input, which ends the program.
        let _ = self.child.wait();
    }
}

fn pipe(program: &mut Command, input: &str) -> Output {
    let started =
        program.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = started.unwrap_or_else(|error| panic!("cannot start {program:?}: {error}"));
    // A program that fails at once does not read its input.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    child.wait_with_output().unwrap()
}

/// Returns whether each line matches the schema. A line starts with its direction, as in a trace.
fn validate(lines: &[&str]) -> Vec<bool> {
    let script = Path::new(ROOT).join("tests/tidy/lint/wire.mjs");
    let output = pipe(Command::new("node").arg(script), &lines.join("\n"));
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let results = String::from_utf8(output.stdout).unwrap();
    assert_eq!(results.lines().count(), lines.len());
    results.lines().map(|result| result == "valid").collect()
}

#[track_caller]
fn assert_valid_trace(trace: &str) {
    let lines: Vec<_> =
        trace.lines().filter(|line| line.starts_with("> ") || line.starts_with("< ")).collect();
    assert!(lines.len() > 20, "{trace}");
    for (line, is_valid) in lines.iter().zip(validate(&lines)) {
        assert!(is_valid, "the schema rejects {line}");
    }
}

/// Checks the example's state counts and trace, then plants a bug after the text `anchor`.
fn check_example(language: &'static str, anchor: &str, bug: &str) {
    let project = Project::new(language, "example");
    let template = command("lab new 2pc").out;
    let check = |flags: &str, start: &[String]| {
        let words = ["program", "check", "--json"].into_iter().chain(flags.split(' '));
        say(&words.chain(["--"]).chain(start.iter().map(String::as_str)).collect::<Vec<_>>())
    };
    let start = project.build();
    // Without faults, the Lab skips symmetric combinations of votes, so the votes must be given.
    // With only one crash, it also skips the symmetric orders of a broadcast.
    for faults in
        ["--crashes 0 --votes yes,yes", "--crashes 0 --votes no,yes", "--crashes 2 --recoveries 1"]
    {
        let flags = format!("--participants 2 --no-reduction {faults}");
        let words: Vec<_> =
            ["lab", "check", "-", "--json"].into_iter().chain(flags.split(' ')).collect();
        let expected = say_with(&words, &template).exits(0).json();
        let heard = check(&format!("{flags} --trace-wire"), &start).exits(0);
        for count in ["states", "transitions"] {
            assert!(expected[count].as_u64() > Some(20), "{expected}");
            assert_eq!(heard.json()[count], expected[count], "{count} with {faults}");
        }
        assert!(
            heard.err.contains(r#""log":"full""#),
            "the example declares nothing about repeats"
        );
        assert_valid_trace(&heard.err);
    }

    let source = fs::read_to_string(project.main()).unwrap();
    let (plain, declared) = match language {
        "python" => ("judge=", "ignores_repeats=True, judge="),
        "javascript" => ("judge:", "ignoresRepeats: true, judge:"),
        "go" => ("Serve(Program{", "ServeIgnoringRepeats(Program{"),
        _ => ("serve(&Program", "coordinator::serve_ignoring_repeats(&Program"),
    };
    fs::write(project.main(), source.replace(plain, declared)).unwrap();
    let heard = check("--participants 1 --trace-wire", &project.build()).exits(0);
    assert!(heard.err.contains(r#""log":"ignores-repeats""#), "{}", heard.err);

    let source = source.replace("package main", r#"package main; import "fmt""#);
    let (before, after) = source.split_once(anchor).unwrap();
    fs::write(project.main(), format!("{before}{anchor}; {bug}{after}")).unwrap();
    let heard = check("--participants 2 --crashes 0 --trace-wire", &project.build()).exits(1);
    assert_eq!(heard.property("RUNS")["result"], "violated");
    assert!(heard.err.contains("printed text"), "{}", heard.err);
    assert_valid_trace(&heard.err);
    let replies = heard.err.lines().filter_map(|line| line.strip_prefix("< "));
    let mut replies = replies.map(|line| serde_json::from_str::<Value>(line).unwrap());
    let error = replies.find(|reply| reply.get("error").is_some()).unwrap();
    assert!(error["error"].as_str().unwrap().contains("planted"), "{error}");
    assert_eq!(error["line"], json!(before.matches('\n').count() + 1));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_python_example_checks_like_the_lab_2pc_template_and_reports_a_planted_bug() {
    let bug = r#"print("printed text"); raise ValueError("planted")"#;
    check_example("python", r#"self.append("end")"#, bug);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_javascript_example_checks_like_the_lab_2pc_template_and_reports_a_planted_bug() {
    let bug = "console.info('printed text'); throw new Error('planted')";
    check_example("javascript", "this.append('end')", bug);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_example_checks_like_the_lab_2pc_template_and_reports_a_planted_bug() {
    let bug = r#"println!("printed text"); assert!(cx.me.is_empty(), "planted")"#;
    check_example("rust", r#"cx.append("end")"#, bug);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_wire_schema_accepts_saga_and_store_traces() {
    for number in [11, 12, 5] {
        let task = Task::numbered(number).unwrap();
        let project = Project::new("javascript", &task.answer);
        fs::write(project.main(), task.answer(Language::JavaScript)).unwrap();
        let start = project.build();
        let heard = say(&["program", "run", "--trace-wire", "--", &start[0], &start[1]]);
        assert_valid_trace(&heard.exits(0).err);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_wire_schema_rejects_malformed_messages() {
    let greeting = r#"< {"wire":1,"name":"N","judge":"commit","roles":{"participant":{"A":"in doubt, locks"}},"messages":{"M":"voting"},"records":{"r":"end"},"timers":{"t":1}}"#;
    let request = r#"> {"id":1,"node":"C","role":"coordinator","nodes":{"coordinator":["C"]},"state":null,"input":{"start":true}}"#;
    let reply = r#"< {"id":1,"is":"A","state":{"n":2,"s":{"$set":[]}},"awaits":{"t":["C"]},"do":[{"dest":"C","body":{"type":"M"}}]}"#;
    let mistakes = [
        (greeting, r#""wire":1"#, r#""wire":2"#),
        (greeting, "commit", "echo"),
        (greeting, "participant", "worker"),
        (greeting, "in doubt", "unsure"),
        (greeting, "voting", "vote"),
        (greeting, r#""end""#, r#""last""#),
        (greeting, r#""t":1"#, r#""t":0"#),
        (greeting, "timers", "clocks"),
        (request, "> ", "< "),
        (request, r#""node":"C","#, ""),
        (request, r#""start":true"#, r#""start":true,"boot":[]"#),
        (request, r#""start":true"#, r#""finished":"prepare","outcome":"done""#),
        (reply, "< ", "> "),
        (reply, r#""is":"A","#, ""),
        (reply, r#""n":2"#, r#""n":2.5"#),
        (reply, r#""$set":[]"#, r#""$set":1"#),
        (reply, r#"["C"]"#, r#""C""#),
        (reply, r#""type":"M""#, ""),
        (reply, r#""dest":"C""#, r#""dest":"C","arm":"t""#),
        (reply, r#""dest":"C","body":{"type":"M"}"#, r#""perform":"step""#),
    ];
    assert_eq!(validate(&[greeting, request, reply]), [true; 3]);
    let lines = mistakes.map(|(line, right, wrong)| line.replacen(right, wrong, 1));
    for (line, is_valid) in lines.iter().zip(validate(&lines.each_ref().map(String::as_str))) {
        assert!(!is_valid, "the schema accepts {line}");
    }
}
