//! The checklist row *Whole runs* shows only the result of the searches, not of the rules, and safe code does not
//! fail it.

use super::rules::solution;

const UNDOES_REFUSED: (&str, &str) = (
    "\"REFUSED\":\n            self.compensate(self.step - 1)",
    "\"REFUSED\":\n            self.compensate(self.step)",
);

/// Returns the mark of the row.
fn mark(out: &str) -> &str {
    let (_, row) = out.split_once("\nWhole runs\n").expect("the checklist has the row");
    row.split_once("Together").expect("the row has its text").0.trim()
}

#[test]
fn the_whole_runs_row_of_a_grade_passes_if_a_solution_breaks_a_rule_but_no_property() {
    let late = ("\"NO\" and self.state == \"WAIT\"", "\"NO\" and self.state != \"ABORT\"");
    let out = solution("runs-pass", 1, &[late]).run("check --task 1").exits(1).out;
    assert_eq!(mark(&out), "passed", "{out}");
}

fn assert_only_warns(task: u8) {
    let project = solution("undoes-refused", task, &[UNDOES_REFUSED]);
    let report = project.run(&format!("check --task {task} --json")).exits(0).json();
    let warning = report["task"]["warning"]["what"].as_str().unwrap();
    assert!(warning.contains("safe only because these services confirm an UNDO"), "{warning}");
    assert!(report["task"]["caveats"].is_null(), "{report}");
}

#[test]
fn an_orchestrator_that_also_compensates_the_refused_step_gets_only_a_warning() {
    assert_only_warns(4);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn compensating_the_refused_step_is_also_only_a_warning_in_the_tasks_with_faults() {
    for task in [11, 13, 15] {
        assert_only_warns(task);
    }
}

#[test]
fn a_coordinator_of_3pc_that_presumes_abort_fails() {
    let decided = "kind == \"INQUIRY\" and self.state in (\"COMMIT\", \"ABORT\"):";
    let presumes = format!(
        "kind == \"INQUIRY\" and self.state == \"INITIAL\": self.send(src, \"ABORT\")
        elif {decided}"
    );
    let out = solution("presumes", 6, &[(decided, &presumes)]).run("check --task 6").exits(1).out;
    assert_eq!(mark(&out), "FAILED", "{out}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_solution_with_an_unbounded_queue_is_graded_inconclusive() {
    let done = "self.save_and_reply(\"did\", \"DONE\", step)";
    let replays = format!(
        "{done}
        queued, self.queued = self.queued, []
        for body in queued: self.on_message(self.orchestrator, body)"
    );
    let edits = [
        ("if log:", "self.queued = []\n        if log:"),
        (
            "# A busy service ignores commands.",
            "if self.state in (\"WORKING\", \"UNDOING\"): self.queued.append(body) #",
        ),
        (done, &replays),
    ];
    let out = solution("list-queue", 14, &edits).run("check --task 14").exits(3).out;
    assert_eq!(mark(&out), "inconclusive", "{out}");
}
