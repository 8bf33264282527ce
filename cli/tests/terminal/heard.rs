//! Runs the `coordinator` executable, and captures its exit status and output.

use std::{
    io::Write,
    process::{Command, Output, Stdio},
};

use serde_json::Value;

/// Returns a suggested command as it is printed on this system.
pub(crate) fn as_suggested(text: &str) -> String {
    if cfg!(windows) { text.replace("python3", "python") } else { text.into() }
}

/// What came back.
pub(crate) struct Heard {
    pub(crate) status: i32,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// The program, ready to be started.
pub(crate) fn program() -> Command {
    let mut program = Command::new(env!("CARGO_BIN_EXE_coordinator"));
    program.env_remove("COORDINATOR_BASE_URL");
    program
}

/// Starts it with these arguments.
pub(crate) fn say(args: &[&str]) -> Heard {
    say_with(args, "")
}

/// Starts it with the words of a command line.
pub(crate) fn command(line: &str) -> Heard {
    say(&line.split_whitespace().collect::<Vec<_>>())
}

/// Starts it with these arguments and this on standard input.
pub(crate) fn say_with(args: &[&str], input: &str) -> Heard {
    let mut child = program()
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    // It may have ended without reading.
    let _ = child.stdin.take().expect("it is piped").write_all(input.as_bytes());
    child.wait_with_output().expect("it ends").into()
}

impl From<Output> for Heard {
    fn from(output: Output) -> Self {
        Self {
            status: output.status.code().expect("no signal ends it"),
            out: String::from_utf8(output.stdout).expect("it writes UTF-8"),
            err: String::from_utf8(output.stderr).expect("it writes UTF-8"),
        }
    }
}

impl Heard {
    /// What it says as JSON.
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.out).expect("it is JSON")
    }

    /// Asserts the exit status.
    #[track_caller]
    pub(crate) fn exits(self, status: i32) -> Self {
        assert_eq!(self.status, status, "{}{}", self.out, self.err);
        self
    }

    /// Returns a property's row from the JSON of a run or a check.
    #[track_caller]
    pub(crate) fn property(&self, id: &str) -> Value {
        let report = self.json();
        let rows = report["properties"].as_array().expect("properties are listed");
        rows.iter().find(|row| row["id"] == id).expect("the property is listed").clone()
    }

    /// Asserts that a check reports a property as violated, and that its link replays the violation.
    #[track_caller]
    pub(crate) fn finds(self, id: &str) {
        let row = self.property(id);
        assert_eq!((self.status, row["result"].as_str()), (1, Some("violated")), "{}", self.out);
        let run = say(&["run", row["link"].as_str().expect("it has a run"), "--json"]);
        assert_eq!(run.exits(1).property(id)["ruling"], "violated");
    }

    /// Checks that it was bad input, which prints nothing on standard output but the JSON error of a check.
    #[track_caller]
    fn has_no_result(&self) {
        assert_eq!(self.status, 2);
        if !self.out.is_empty() {
            let report = self.json();
            assert!(report["check_status"] == "error" && report["error"].is_string(), "{report}");
        }
    }

    /// Checks that it was bad input, and that this sentence says so, alone.
    #[track_caller]
    pub(crate) fn is_refused(&self, sentence: &str) {
        assert_eq!(self.err, format!("coordinator: {sentence}\n"));
        self.has_no_result();
    }

    /// Checks that it was bad input, and that one sentence with these words in it says so.
    #[track_caller]
    pub(crate) fn is_refused_with(&self, words: &[&str]) {
        for word in words {
            assert!(self.err.contains(word), "`{word}` is not in: {}", self.err);
        }
        assert!(self.err.starts_with("coordinator: "), "{}", self.err);
        assert_eq!(self.err.lines().count(), 1, "{}", self.err);
        self.has_no_result();
    }
}
