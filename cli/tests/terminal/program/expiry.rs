//! If a solution wrongly gives up after a timeout, the grader fails it, and points to the timeout and not to correct code.

use serde_json::Value;

use super::{
    Project,
    rules::{check_rules, solution},
};

fn graded(project: &Project, task: u8, status: i32) -> Value {
    project.run(&format!("check --task {task} --json")).exits(status).json()["task"].take()
}

/// Returns a model answer in which a class arms a timer after `trigger`, and then runs `expiry`.
fn expiring(task: u8, class: &str, trigger: &str, expiry: &str) -> Project {
    let awaited = if task == 5 { "sorted(self.open)" } else { "[self.orchestrator]" };
    let handlers = format!(
        "{class}\n    timers = {{'ttl': 200}}\n\n    def on_timeout(self, timer, again):\n        \
         {expiry}\n\n    def awaits(self, timer):\n        return {awaited}\n"
    );
    solution(
        "expiring",
        task,
        &[(class, &handlers), (trigger, &format!("{trigger}; self.arm('ttl')"))],
    )
}

/// Returns a participant that aborts alone after this number of inquiries.
fn impatient(limit: u8) -> Project {
    let boot = "last = log[-1][\"type\"] if log else None\n        if last == \"commit\":\n            self.state";
    let ask = "def ask(self) -> None:";
    let counted = format!(
        "{ask}\n        self.tries = min(self.tries + 1, {limit})\n        \
         if self.tries == {limit}:\n            return self.finish('ABORT')"
    );
    solution(
        &format!("impatient-{limit}"),
        2,
        &[(boot, &format!("self.tries = 0; {boot}")), (ask, &counted)],
    )
}

/// Returns the answer of task 1 or 4, whose leader arms a timer that outlasts every ordinary run.
fn timed(name: &str, task: u8, on_timeout: &str) -> Project {
    let (start, waiting) =
        ("    def on_start(self) -> None:\n", "self.state in ('WAIT', 'EXECUTING')");
    let handlers = format!(
        "    timers = {{'patience': 20}}
    def awaits(self, timer): return []
    def on_timeout(self, timer, again):
        if {waiting}:
            {on_timeout}
    def on_start(self): self.arm('patience'); self.begin()
    def begin(self):\n"
    );
    let first = if task == 1 { "        self.begin_round(" } else { "        self.execute(0)" };
    solution(name, task, &[(&format!("{start}{first}"), &format!("{handlers}{first}"))])
}

#[test]
fn a_task_without_faults_fails_a_solution_that_is_unsafe_after_a_timeout() {
    let majority =
        "self.decide('COMMIT' if 2 * len(self.missing) < len(self.participants) else 'ABORT')";
    let patient = format!("{majority} if again else self.arm('patience', again=True)");
    for (name, task, on_timeout) in [
        ("majority", 1, majority),
        ("patient-majority", 1, &patient),
        ("silence-is-success", 4, "self.execute(self.step + 1)"),
    ] {
        let report = graded(&timed(name, task, on_timeout), task, 1);
        let checks = report["checks"].as_array().unwrap();
        let failed = checks.iter().find(|check| check["result"] == "failed").unwrap();
        assert_eq!(failed["name"], "no-faults", "{failed}");
        assert!(failed["hints"].to_string().contains("when its timer fired"), "{failed}");
    }
}

#[test]
fn a_task_without_faults_passes_a_solution_that_is_safe_after_a_timeout() {
    for (name, task, on_timeout) in [("aborts", 1, "self.decide('ABORT')"), ("waits", 4, "pass")] {
        let check = format!("check --task {task} --strict --json");
        let report = timed(name, task, on_timeout).run(&check).exits(0).json();
        let bounds = report["task"]["bounds_summary"].as_str().unwrap();
        assert!(bounds.contains("early timeouts"), "{bounds}");
    }
}

#[test]
fn the_grader_blames_the_timeout_handler_that_forgets_an_idempotency_key() {
    let trigger = r#"self.save_and_reply("tombstone", "UNDONE", step)"#;
    let project = expiring(14, "class Service(Process):", trigger, "self.state = 'IDLE'");
    let broken = &graded(&project, 14, 1)["broken_rule"];

    assert_eq!(broken["line"], project.line("self.state = 'IDLE'"), "{broken}");
    let what = broken["what"].as_str().unwrap();
    assert!(what.contains("timed out on `ttl`, and `on_timeout` changed `state`."), "{what}");
}

#[test]
fn a_grading_report_names_and_numbers_saga_steps_as_the_solutions_code_does() {
    let forgetful = (
        r#"self.save_and_reply("tombstone", "UNDONE", step)"#,
        r#"self.send(self.orchestrator, "UNDONE", step=step)"#,
    );
    let out = solution("step-names", 14, &[forgetful]).run("check --task 14").exits(1).out;

    assert!(out.contains("s2's step") && out.contains("s1 executes step 0."), "{out}");
    assert!(!out.contains(" T2 "), "{out}");
}

#[test]
fn the_grader_blames_the_timeout_handler_that_releases_a_lock() {
    let expiry = "for txn in sorted(self.open): self.release(txn)";
    let project = expiring(5, "class Shard(Storage):", r#"self.send(src, "YES")"#, expiry);
    let report = check_rules(&project, 5).exits(1).json();

    let broken = &report["task"]["broken_rule"];
    assert_eq!(broken["function"], "on_timeout", "{}", broken["what"]);
}

#[test]
fn the_grader_blames_the_timeout_handler_that_releases_a_reservation() {
    let trigger = r#"self.save_and_reply("reserved", "DONE", step)"#;
    let expiry =
        "if self.state == 'RESERVED': self.force('released', step=0); self.state = 'RELEASED'";
    let project = expiring(15, "class Service(Process):", trigger, expiry);
    let task = graded(&project, 15, 1);

    assert_eq!(task["broken_rule"]["line"], project.line(expiry));
    assert!(!task["checks"].to_string().contains("A service received CONFIRM"));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn giving_up_after_many_timeouts_is_blamed_on_the_timeout_and_not_on_a_restart() {
    let broken = &graded(&impatient(30), 2, 1)["broken_rule"];

    let what = broken["what"].as_str().unwrap();
    assert!(what.contains("timed out on `silence`") && !what.contains("after a restart"), "{what}");
    assert_eq!(broken["function"], "ask");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_retry_counter_too_large_to_search_is_inconclusive_and_names_the_timer_and_limit() {
    let checks = graded(&impatient(100), 2, 3)["checks"].to_string();
    assert!(
        checks.contains("the timer `silence`") && checks.contains("counters up to 32"),
        "{checks}"
    );
}
