//! Solutions of tasks whose searches would never end, or only after minutes.

use coordinator_engine::{scenario::Link, simulate::simulate, trace::End};
use coordinator_program::{Language, Task};
use serde_json::Value;

use super::{Project, edited};

const TIMEOUT: &str = "    def on_timeout(self, timer: str, again: bool) -> None:\n";
const FIRST_STEP: &str = "        self.step = 0  # the step whose reply is awaited\n";
const CAPPED: &str = "self.tries = min(self.tries + 1, 3)";

fn solution(name: &str, task: u8, edits: &[(&str, &str)]) -> Project {
    let answer = Task::numbered(task).unwrap().answer(Language::Python);
    Project::new(&format!("endless-{name}"), Language::Python, &edited(answer, edits))
}

/// Grades a saga that runs this statement on every timeout.
fn grade_counter(name: &str, statement: &str, status: i32) -> Value {
    let boot = format!("{FIRST_STEP}        self.tries = 0\n");
    let timeout = format!("{TIMEOUT}        {statement}\n");
    let project = solution(name, 11, &[(FIRST_STEP, &boot), (TIMEOUT, &timeout)]);
    project.run("check --task 11 --json").exits(status).json()["task"].take()
}

fn check<'a>(report: &'a Value, field: &str, value: &str) -> &'a Value {
    let found = report["checks"].as_array().unwrap().iter().find(|check| check[field] == value);
    found.unwrap_or_else(|| panic!("no check has the {field} {value}: {report}"))
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_unbounded_counter_makes_grading_inconclusive_and_the_suggested_cap_passes() {
    let report = grade_counter("growing", "self.tries += 1", 3);
    let why = check(&report, "result", "inconclusive")["why"].as_str().unwrap();
    assert!(why.contains("The variable `tries` of O") && why.contains(CAPPED), "{why}");
    assert_eq!(report["passed"], false);
    assert_eq!(check(&report, "name", "rules")["result"], "passed");

    grade_counter("capped", CAPPED, 0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_scripted_scenario_still_finds_a_bug_after_an_unbounded_counter_stops_the_search() {
    let field = "        self.yes: set[str] = set()\n";
    let retry = "            self.arm(\"acknowledgements\", again=True)\n";
    let counter = format!("{field}        self.retries = 0\n");
    let increment = format!("{retry}            self.retries += 1\n");
    let edits = [(field, counter.as_str()), (retry, increment.as_str()), super::LAZY[0]];
    let project = Project::example("endless-directed", &edits);

    let queries = ["crashes=1&goal=safety", super::grading::DIRECTED];
    let report = super::grading::grade(&project, "--json", &queries).exits(1).json();
    assert_eq!(report["task"]["checks"][0]["result"], "inconclusive");
    assert_eq!(report["task"]["checks"][1]["result"], "failed");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_livelock_fails_with_its_rule_and_a_short_run() {
    let settled = "if self.state == \"SETTLING\":\n            self.finish(\"COMMIT\")";
    let project = solution("livelock", 7, &[(settled, "if False:\n            pass")]);
    let report = project.run("check --task 7 --json").exits(1).json()["task"].take();
    let failed = check(&report, "result", "failed");
    assert_eq!(failed["name"], "silence");
    assert!(!report["checks"].to_string().contains("Use asynchronous timing"), "{report}");

    let run = simulate(&Link::parse(failed["link"].as_str().unwrap()).unwrap().scenario);
    assert_eq!((run.end, run.len()), (End::StepLimit, 1_500));
    assert!(report["broken_rule"]["sentence"].is_string(), "{report}");
}
