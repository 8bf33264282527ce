//! The grader fails solutions whose bug depends on an unusual order of events.

use super::rules::solution;

const START: &str = "    def on_message(self, src: str, body: Body) -> None:\n        # A busy";
const RESERVES_AT_START: &str = "    def on_start(self) -> None:
        if self.me == self.services[-1]:
            self.force('reserved', step=len(self.services) - 1)

    def on_message(self, src: str, body: Body) -> None:\n        # A busy";
const LOGS_BEFORE_WORK: [(&str, &str); 2] = [
    ("            self.force(\"prepare\")\n", ""),
    ("self.perform(\"prepare\")", "self.append(\"prepare\"); self.perform(\"prepare\")"),
];
const SENDS_BEFORE_LOGGING: (&str, &str) = (
    "self.force(outcome.lower())\n        self.begin_round(outcome, outcome)",
    "self.begin_round(outcome, outcome)\n        self.force(outcome.lower())",
);

#[test]
fn a_solution_that_logs_at_startup_before_its_work_or_after_sending_fails_grading() {
    for (name, task, edits) in [
        ("start", 15, &[(START, RESERVES_AT_START)][..]),
        ("early-record", 2, &LOGS_BEFORE_WORK),
        ("late-record", 2, &[SENDS_BEFORE_LOGGING]),
    ] {
        let project = solution(&format!("order-{name}"), task, edits);
        let report = project.run(&format!("check --task {task} --json")).exits(1).json();
        assert!(report["task"]["error"].is_null(), "{name}: {report}");
    }
}
