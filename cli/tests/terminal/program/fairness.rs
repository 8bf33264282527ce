//! Unusual correct solutions pass, the report of a common mistake shows that mistake, and a pass says what was
//! not checked.

use std::fs;

use coordinator_program::{Language, Task};

use super::{
    Project, edited,
    rules::{check_rules, solution},
};
use crate::heard::Heard;

type Edits = &'static [(&'static str, &'static str)];

/// Correct solutions that do more than their specifications ask for.
const THOROUGH: [(&str, u8, Edits); 3] = [
    (
        "asks-again",
        2,
        &[
            (
                "force(outcome.lower())\n        self.begin",
                "force(outcome.lower(), participants=self.participants)\n        self.begin",
            ),
            (
                "self.resend(self.missing,",
                "self.missing = set(self.participants); self.resend(self.missing,",
            ),
            (
                "elif kind in (\"COMMIT\", \"ABORT\"):",
                "elif kind == \"VOTE-REQ\" and self.state == \"READY\": self.resend(src, \"YES\")\n        \
                 elif kind in (\"COMMIT\", \"ABORT\"):",
            ),
        ],
    ),
    (
        "new-round",
        2,
        &[(
            "self.resend(self.missing, self.state)\n        self.arm(\"replies\", again=True)",
            "self.begin_round(self.state, self.state)",
        )],
    ),
    (
        "always-tombstone",
        14,
        &[(
            "self.save_and_reply(\"undid\",",
            "self.force(\"undid\", step=step); self.save_and_reply(\"tombstone\",",
        )],
    ),
];

/// A participant that aborts after five minutes in doubt.
const WALL_CLOCK: Edits = &[
    ("from coordinator import", "import time\nSTARTED = time.monotonic()\nfrom coordinator import"),
    (
        "elif self.state == \"READY\":",
        "elif self.state == \"READY\" and time.monotonic() - STARTED > 300: self.finish(\"ABORT\")\n        \
         elif self.state == \"READY\":",
    ),
];

/// Returns an orchestrator that writes `confirming` on each restart, and cancels a sold order once
/// its log has more copies than this.
fn crash_loop_guard(copies: u8) -> Project {
    let guard = format!(
        "\"confirming\":\n            self.compensate(2) if log.count(last) > {copies} else self.execute(3)"
    );
    let resume = "\"confirming\":\n            self.command(\"CONFIRMING\", INVENTORY)";
    solution(&format!("crash-loop-{copies}"), 15, &[(resume, &guard)])
}

/// Checks the rules of a task again, with other flags than `--json`.
fn recheck(project: &Project, flags: &[&str]) -> Heard {
    let task = project.main.with_file_name("task.toml");
    project.run_with(&[&["check", "--task", task.to_str().unwrap()], flags].concat())
}

#[test]
fn solutions_with_redundant_resends_or_an_extra_tombstone_break_no_rule() {
    for (name, task, edits) in THOROUGH {
        let report = check_rules(&solution(name, task, edits), task).exits(0).json();
        assert_eq!(report["has_caveats"], false, "{name}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn solutions_with_redundant_resends_or_an_extra_tombstone_pass_every_check() {
    for (name, task, edits) in THOROUGH {
        solution(&format!("whole-{name}"), task, edits)
            .run(&format!("check --task {task}"))
            .exits(0);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_unnecessary_forced_write_still_counts_towards_the_cost_limit_of_a_task() {
    let project = solution("costly", 9, &[("append(\"end\")", "force(\"end\")")]);
    let out = project.run("check --task 9").exits(1).out;
    assert!(
        out.lines().any(|line| line.contains("FAILED") && line.ends_with("(forced-writes)")),
        "{out}"
    );
}

#[test]
fn a_grading_report_prints_the_log_in_the_form_that_the_program_receives() {
    let answer = Task::numbered(2).unwrap().answer(Language::Python);
    let start = answer.find("        last = log[-1]").unwrap();
    let recovery = &answer[start..answer.find("\n    def on_start").unwrap()];
    let strings = r#"        if log:
            if log[-1] == "end":
                self.state = "END"
            elif log[-1] == "commit":
                self.begin_round("COMMIT", "COMMIT")
            elif log[-1] == "abort":
                self.begin_round("ABORT", "ABORT")
"#;
    let project = solution("log-strings", 2, &[(recovery, strings)]);
    let report = project.run("check --task 2 --json").exits(1).json();

    let broken = &report["task"]["broken_rule"];
    let (what, line) = (broken["what"].as_str().unwrap(), project.line("log[-1] == \"commit\""));
    assert!(what.contains(r#"restarted with the log `[{"type": "commit"}]`"#), "{what}");
    assert!(what.contains(&format!("Line {} did not run", line + 1)), "{what}");
    assert_eq!(broken["line"], line);
}

#[test]
fn a_grading_report_names_the_line_that_writes_an_undeclared_record_type() {
    let upper =
        ("force(outcome.lower())\n        self.begin", "force(outcome)\n        self.begin");
    let project = solution("upper-record", 2, &[upper]);
    let (line, page) = (project.line("force(outcome)"), project.main.with_extension("html"));
    let out = project
        .run_with(&["check", "--task", "2", "--report", page.to_str().unwrap()])
        .exits(1)
        .out;

    let last_screen: Vec<_> = out.lines().rev().take(24).collect();
    assert!(last_screen.iter().any(|line| line.starts_with("Broken rule")), "{out}");
    assert!(out.contains(&format!("\nLine {line}, in `decide`:")), "{out}");
    let page = fs::read_to_string(page).unwrap();
    assert!(page.contains("The record type <code>COMMIT</code> is not declared"), "{page}");
}

#[test]
fn an_exception_that_only_the_rule_check_triggers_is_reported_with_its_line() {
    let strict = (
        "discard(src)\n            if not self.missing:\n                self.disarm",
        "remove(src)\n            if not self.missing:\n                self.disarm",
    );
    let project = solution("key-error", 2, &[strict]);
    let report = check_rules(&project, 2).exits(1).json();

    let start = format!("C failed at line {}: KeyError", project.line("remove(src)"));
    assert!(report["task"]["error"].as_str().unwrap().starts_with(&start), "{report}");
}

#[test]
fn a_solution_that_reads_a_clock_is_inconclusive() {
    let project = solution("wall-clock", 2, WALL_CLOCK);
    let report = check_rules(&project, 2).exits(3).json();
    let caveat = report["task"]["caveats"][0].as_str().unwrap();
    let start = format!(
        "Line {} may read a clock, and clocks were not checked.",
        project.line("monotonic")
    );
    assert!(caveat.starts_with(&start) && caveat.contains("use a timer"), "{caveat}");
    assert_eq!(report["task"]["passed"], false);

    let page = project.main.with_extension("html");
    let out = recheck(&project, &["--no-source", "--report", page.to_str().unwrap()]).exits(3).out;
    assert!(out.starts_with(&format!("Inconclusive. {caveat}\n")), "{out}");
    assert!(fs::read_to_string(page).unwrap().contains(&format!("<h1>Inconclusive. {caveat}")));
}

#[test]
fn a_solution_that_gives_up_within_five_consecutive_restarts_fails() {
    for copies in [3, 4] {
        let report = check_rules(&crash_loop_guard(copies), 15).exits(1).json();
        let broken = &report["task"]["broken_rule"];
        let log = broken["what"].as_str().unwrap().matches(r#"{"type": "confirming"}"#).count();
        assert_eq!((&broken["function"], log), (&"on_boot".into(), usize::from(copies) + 1));
    }
}

#[test]
fn a_passing_grade_states_how_many_consecutive_restarts_were_checked() {
    let report = check_rules(&crash_loop_guard(5), 15).exits(0).json();
    let bounds = report["task"]["bounds"].as_str().unwrap();
    assert!(bounds.contains("up to 5 restarts in a row"), "{bounds}");
}

#[test]
fn consecutive_restarts_get_repeated_records_if_the_greeting_has_no_log() {
    let project = crash_loop_guard(2);
    let kit = project.main.with_file_name("coordinator.py");
    let source = fs::read_to_string(&kit).unwrap();
    let greeting = ("log=\"ignores-repeats\" if ignores_repeats else \"full\", ", "");
    fs::write(kit, edited(&source, &[greeting])).unwrap();

    check_rules(&project, 15).exits(1);
}
