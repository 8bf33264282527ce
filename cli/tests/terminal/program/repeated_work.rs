//! Proofs without a fault budget for programs that start work for every copy of a message.

use super::{Project, minimal_kit::TWO_PHASE};

const UNBOUNDED: &str = "check --participants 1 --unbounded --json";
/// Prepares again for each VOTE-REQ that arrives before the work ends.
const PREPARES_AGAIN: (&str, &str) = (
    "        if self.state == \"INITIAL\":\n            self.disarm",
    "        if self.state in ('INITIAL', 'PREPARING'):\n            self.disarm",
);
const ON_BOOT: &str =
    "        logged = {record[\"type\"] for record in log}\n        if \"commit\" in logged:";
const LATE: &str = "        if self.state != \"PREPARING\":\n";

/// Returns a program whose participants count the work that ends, as `count` says.
fn counting(name: &str, count: &str) -> Project {
    let (boot, late) =
        (format!("        self.ended = 0\n{ON_BOOT}"), format!("        {count}\n{LATE}"));
    Project::minimal(
        name,
        Some("full"),
        TWO_PHASE,
        &[PREPARES_AGAIN, (ON_BOOT, &boot), (LATE, &late)],
    )
}

#[test]
fn harmless_work_repeated_for_duplicate_messages_passes_an_unbounded_check() {
    let project = Project::minimal("work-harmless", Some("full"), TWO_PHASE, &[PREPARES_AGAIN]);
    assert_eq!(project.run(UNBOUNDED).exits(0).property("AC1")["result"], "holds");
}

#[test]
fn a_bug_that_needs_work_to_be_repeated_seven_times_does_not_pass_an_unbounded_check() {
    let heard = counting("work-seventh", "self.ended += 1; assert self.ended < 7").run(UNBOUNDED);
    assert!(heard.status == 1 || heard.status == 3, "{}{}", heard.out, heard.err);
    assert_ne!(heard.property("RUNS")["result"], "holds");
}

#[test]
fn a_counter_of_repeated_work_makes_an_unbounded_check_inconclusive_and_is_named() {
    let heard = counting("work-counter", "self.ended += 1").run(UNBOUNDED).exits(3);
    assert!(heard.err.contains("The variable `ended` of p1"), "{}", heard.err);
}
