//! The checklist of a task's rules with the status of each, in the terminal and in the HTML report.

use coordinator_program::{Language, Task};

use super::{Project, endings::page, rules::solution};

fn starter(name: &str, task: u8) -> Project {
    Project::new(name, Language::Python, Task::numbered(task).unwrap().starter(Language::Python))
}

#[test]
fn a_grading_report_prints_the_rule_checklist_before_the_details_of_the_failure() {
    let project = starter("listing-text", 1);
    let out = project.run("check --task 1").exits(1).out;
    let line = project.line("pass  # Abort.");
    let parts = [
        "\nRules: 1 of 5 holds so far\n\nThe coordinator\n",
        "  holds so far  It starts → Enter WAIT",
        "  BROKEN        NO arrives in WAIT → ",
        &format!("See line {line}, in `on_message`."),
        "  not reached   A vote arrives after the decision → Ignore it.\n                To reach it, fix “",
        "\nWhole runs\n  FAILED  ",
        "Broken rule: “When all have voted YES: enter COMMIT",
        "send COMMIT to p1 and p2.",
    ];
    let offsets = parts.map(|part| out.find(part).unwrap_or_else(|| panic!("no {part} in {out}")));
    assert!(offsets.is_sorted(), "{out}");
}

#[test]
fn a_passing_grade_says_that_all_rules_hold_and_that_the_whole_runs_passed() {
    let out = solution("listing-pass", 1, &[]).run("check --task 1").exits(0).out;
    assert!(out.contains("Rules: 5 of 5 hold") && out.contains("Whole runs\n  passed"), "{out}");
    assert!(!out.contains("so far"), "{out}");
}

#[test]
fn a_passing_grade_prints_a_summary_of_its_bounds_and_leaves_the_details_to_json() {
    let field =
        ("self.send(self.participants, message)", "self.send(self.participants, message, id=1)");
    let project = solution("listing-bounds", 1, &[field]);
    let report = project.run("check --task 1 --json").exits(0).json();
    let [summary, bounds] =
        ["bounds_summary", "bounds"].map(|it| report["task"][it].as_str().unwrap());
    assert!(bounds.starts_with(&format!("{summary} The rules were checked")), "{bounds}");

    let out = project.run("check --task 1").exits(0).out;
    assert!(out.contains(&format!("Every check passed.\n{summary}\n")), "{out}");
    assert!(!out.contains("every sequence of inputs"), "{out}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_grader_distinguishes_a_harmless_deviation_from_the_specification_from_a_real_bug() {
    let departs = |name, edit| {
        let report = solution(name, 2, &[edit]).run("check --task 2 --json").exits(1).json();
        let checks = report["task"]["checks"].as_array().unwrap().iter();
        let hints: String = checks.map(|check| check["hints"].to_string()).collect();
        let what = report["task"]["broken_rule"]["what"].as_str().unwrap();
        [what.contains("found no run in which your code does harm"), hints.contains("Real systems")]
    };
    let log = "self.force(outcome.lower())\n        self.begin_round";
    let timeout = "if self.state == \"WAIT\":\n            self.decide(\"ABORT\")";
    let ask_again = |condition| {
        format!(
            "if self.state == 'WAIT' and {condition}:\n            self.resend(self.missing, 'VOTE-REQ')\n            \
             self.arm('replies', again=True)\n        el{timeout}"
        )
    };

    let presumed_abort = "if outcome == 'COMMIT': self.force('commit')\n        self.begin_round";
    assert_eq!(departs("presumed-abort", (log, presumed_abort)), [true; 2]);
    let once = ask_again("not again");
    // The broken rule ends the grading before the slowest searches, so nothing is claimed about harm.
    assert_eq!(departs("asks-twice", (timeout, &once)), [false, true]);
    let lazy = "self.append(outcome.lower())\n        self.begin_round";
    assert_eq!(departs("lazy-decision", (log, lazy)), [false; 2]);
}

#[test]
fn the_html_report_collapses_rules_from_earlier_tasks_unless_they_are_broken() {
    let html = page(&starter("listing-folded", 11), &["--task", "11"], 1);
    assert!(html.contains("<details><summary>The orchestrator, as in task 4: "));

    let project = solution("listing-open", 11, &[("if step < 0:", "if step < 1:")]);
    let html = page(&project, &["--task", "11"], 1);
    let (list, printed) = html.split_once("full report").unwrap();
    assert!(list.contains("<details open><summary>The orchestrator, as in task 4: "));
    assert!(list.contains("It starts → ") && !printed.contains("It starts → "), "{printed}");
    assert!(printed.contains("BROKEN        REFUSED arrives"), "{printed}");
}

#[test]
fn the_specification_of_each_task_contains_every_checklist_rule_and_its_note() {
    for task in Task::all() {
        for line in task.checklist().unwrap().lines {
            for text in [line.when, line.then].into_iter().chain(line.note) {
                assert!(task.specification.contains(&text), "task {}: {text}", task.number);
            }
        }
    }
}

#[test]
fn the_count_of_rules_that_hold_mentions_a_broken_catch_all_rule() {
    let edit = (
        "self.state = \"END\"",
        "self.state = \"END\"; self.send(src, \"COMMIT\"); self.send(src, \"ABORT\")",
    );
    let out = solution("closing", 1, &[edit]).run("check --task 1").exits(1).out;
    assert!(out.contains("so far, and the rule for every process is broken"), "{out}");
}
