//! Fixes keep the result of an execution and the notation of a file.

use coordinator_saga::{Assumptions, Settings};
use serde_json::{Value, json};

use crate::confirmed::fix_all;
use crate::{order, retried, step};

const TRAILING_COMMA: &str = include_str!("definitions/trailing-comma.json");

#[track_caller]
fn fixed(source: &str) -> String {
    let fixed = fix_all(source, &Assumptions::default(), Settings::default(), None).unwrap();
    assert!(crate::is_repaired(&fixed.review.machines[0]), "{}", fixed.source);
    fixed.source
}

/// Fixes a saga, and returns the states that then follow the failure of a task.
#[track_caller]
fn route(changes: Value, task: &str) -> Vec<String> {
    let definition: Value = serde_json::from_str(&fixed(&order(changes).to_string())).unwrap();
    let states = &definition["States"];
    let first = states[task]["Catch"][0]["Next"].as_str();
    std::iter::successors(first, |name| states[*name]["Next"].as_str()).map(String::from).collect()
}

#[test]
fn a_new_rollback_ends_with_the_original_result() {
    let source = fixed(include_str!("definitions/fix-drops-error.asl.yaml"));
    assert!(source.contains("HoldFailed: { Type: Pass, Result: { status: failed }, End: true }"));
    assert!(source.contains("    Next: HoldFailed\n"), "{source}");

    let answer =
        json!({ "Type": "Pass", "Parameters": { "failed.$": "$$.Execution.Id" }, "End": true });
    let notified = json!({
        "ReserveStock": step("ChargeCard", "NotifyCustomer"),
        "NotifyCustomer": retried("Answer"),
        "Answer": answer,
    });
    assert_eq!(route(notified, "ReserveStock"), ["ReleaseStock2", "NotifyCustomer", "Answer"]);

    let partial = json!({ "RefundCard": retried("Answer"), "Answer": answer });
    assert_eq!(route(partial, "ChargeCard"), ["RefundCard", "ReleaseStock2", "Answer"]);

    let outage = json!({ "ReleaseStock": step("Failed", "Answer"), "Answer": answer });
    assert_eq!(route(outage, "ReleaseStock").last().unwrap(), "Answer");
}

#[test]
fn a_new_rollback_does_not_end_with_the_result_of_a_success() {
    let done = json!({ "Type": "Pass", "Result": "booked", "End": true });
    let ignored = json!({ "ReserveStock": step("ChargeCard", "Done"), "Done": done });
    assert_eq!(route(ignored, "ReserveStock"), ["ReleaseStock", "Failed"]);
}

#[test]
fn a_fix_removes_trailing_commas_from_json() {
    let expected = fixed(&TRAILING_COMMA.replace("},\n}", "}\n}"));
    serde_json::from_str::<Value>(&expected).unwrap();
    assert_eq!(fixed(TRAILING_COMMA), expected);
    assert_eq!(
        fixed(&TRAILING_COMMA.replace(" }]", ", },]").replace("\"\n    }", "\",\n    }")),
        expected
    );
}

#[test]
fn a_fix_keeps_lines_that_end_in_a_carriage_return() {
    for source in [TRAILING_COMMA, include_str!("definitions/fix-drops-error.asl.yaml")] {
        assert_eq!(fixed(&source.replace('\n', "\r")), fixed(source).replace('\n', "\r"));
    }
}
