//! The explanation of a wrong solution's run includes the faulty step, and uses the names in the solution's code.

use coordinator_program::{Language, Task};

use super::{Project, edited};

/// Runs a command on the model answer to a task, after one edit.
fn told(name: &str, task: u8, edit: (&str, &str), arguments: &[&str]) -> String {
    let answer = Task::numbered(task).unwrap().answer(Language::Python);
    let heard = Project::new(name, Language::Python, &edited(answer, &[edit])).run_with(arguments);
    assert!(heard.status < 2, "{}", heard.err);
    heard.out
}

#[track_caller]
fn assert_says(out: &str, phrases: &[&str]) {
    for phrase in phrases {
        assert!(out.contains(phrase), "`{phrase}` is missing from:\n{out}");
    }
}

#[test]
fn an_explanation_includes_the_message_that_made_a_participant_leave_its_decided_state() {
    let edit = ("kind == \"PRE-COMMIT\" and self.state == \"READY\"", "kind == \"PRE-COMMIT\"");
    let delay = "once the 2nd message from C to p1 is in flight: delay the 2nd message from C to p1 by 400 ticks";
    let arguments = |command| [command, "--participants", "2", "--with", delay];
    let out = told("reopens", 3, edit, &arguments("explain"));
    assert_says(&out, &["p1 received PRE-COMMIT from C in state COMMITTED"]);
    assert_says(&out, &["C timed out waiting for p1 in state PRECOMMIT"]);
    let out = told("timer", 3, edit, &arguments("run"));
    assert_says(&out, &["p1 times out on its timer “silence”."]);
}

#[test]
fn an_explanation_includes_the_undo_that_a_service_handled_while_its_step_was_running() {
    let edit = ("elif self.state == \"IDLE\":", "elif self.state in (\"IDLE\", \"WORKING\"):");
    let mut arguments = vec!["explain", "--participants", "2"];
    for intervention in [
        "after step 13: O times out waiting for reply",
        "after step 15: O times out waiting for reply",
        "after step 16: O is scheduled next",
        "after step 17: O is scheduled next",
        "after step 18: deliver the 3rd message from O to s2 next",
    ] {
        arguments.extend(["--with", intervention]);
    }
    let out = told("busy", 14, edit, &arguments);
    assert_says(&out, &["s1 compensated its step, logged “undid(0)”", "s1 executes its step"]);
    assert_says(&out, &["s2 received UNDO(1) from O in state WORKING"]);
}

#[test]
fn an_explanation_includes_the_request_that_wrongly_released_a_lock() {
    let refuse = "            self.send(txn, \"NO\")\n";
    let edit = (refuse, &*format!("{refuse}            self.release(txn)\n"));
    let script = "T1: w(y); T2: w(x) r(y); T3: r(x)";
    let check = ["check", "--participants", "1", "--crashes", "0", "--script", script];
    let out = told("released", 5, edit, &[&check[..], &["--goal", "violated(DIRTY)"]].concat());
    assert_says(&out, &["s1 received READ(false, y) from T2"]);
}

#[test]
fn an_explanation_names_the_command_that_the_orchestrator_abandoned_on_a_timeout() {
    let edit = (
        "self.resend(self.services[self.step], COMMANDS[self.state], step=self.step)",
        "self.compensate(self.step if self.state == \"EXECUTING\" else self.step - 1)",
    );
    let mut arguments = vec!["explain", "--participants", "2"];
    for fault in ["drop the 1st message from s1 to O", "drop the 2nd message from O to s1"] {
        arguments.extend(["--with", fault]);
    }
    let out = told("abandons", 11, edit, &arguments);
    assert_says(&out, &["O timed out waiting for s1 in state COMPENSATING after sending UNDO(0)"]);
}
