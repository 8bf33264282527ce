//! The marked list of a task's rules, in the terminal and on the web page.

use coordinator_program::{Language, Task};

use super::{Project, endings::page, rules::solution};

fn starter(name: &str, task: u8) -> Project {
    Project::new(name, Language::Python, Task::numbered(task).unwrap().starter(Language::Python))
}

#[test]
fn the_list_precedes_the_failure() {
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
fn a_pass_ticks_every_line_and_the_whole_runs() {
    let out = solution("listing-pass", 1, &[]).run("check --task 1").exits(0).out;
    assert!(out.contains("Rules: 5 of 5 hold") && out.contains("Whole runs\n  passed"), "{out}");
    assert!(!out.contains("so far"), "{out}");
}

#[test]
fn a_pass_ends_with_its_exclusions_and_one_sentence_about_its_bounds() {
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
fn a_departure_from_the_specification_is_told_apart_from_harm() {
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
fn an_inherited_line_is_folded_unless_it_is_broken() {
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
fn the_specification_has_every_line_and_its_note() {
    for task in Task::all() {
        for line in task.checklist().unwrap().lines {
            for text in [line.when, line.then].into_iter().chain(line.note) {
                assert!(task.specification.contains(&text), "task {}: {text}", task.number);
            }
        }
    }
}

#[test]
fn the_count_mentions_a_broken_closing_line() {
    let edit = (
        "self.state = \"END\"",
        "self.state = \"END\"; self.send(src, \"COMMIT\"); self.send(src, \"ABORT\")",
    );
    let out = solution("closing", 1, &[edit]).run("check --task 1").exits(1).out;
    assert!(out.contains("so far, and the rule for every process is broken"), "{out}");
}
