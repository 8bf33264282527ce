//! The endings that count as a success, and those that do not.

use coordinator_saga::{
    Verdict,
    workflow::FindingKind::{IgnoredFailure, UncaughtError, UncompensatedBranch},
};
use serde_json::{Value, json};

use crate::{catch, defects, machine, order, report, report_with, retried, saved, step, task};

fn choice(next: &str, otherwise: &str) -> Value {
    let rule = json!({ "Variable": "$.score", "NumericEquals": 1, "Next": next });
    json!({ "Type": "Choice", "Choices": [rule], "Default": otherwise })
}

fn pass(next: &str) -> Value {
    json!({ "Type": "Pass", "Next": next })
}

/// Returns a saga in which a Choice can lead to `OrderRejected` instead of `ChargeCard`. Both lead to `Last`.
fn rejected(rejection: &Value, last: &Value) -> Value {
    order(json!({
        "ReserveStock": step("Test", "ReleaseStock"),
        "Test": choice("ChargeCard", "OrderRejected"),
        "OrderRejected": rejection,
        "ChargeCard": step("Last", "RefundCard"),
        "Last": last,
    }))
}

fn has_note(definition: &Value, text: &str) -> bool {
    machine(definition).notes.iter().any(|it| it.contains(text))
}

#[test]
fn a_rejection_fails_the_saga_although_a_notification_follows() {
    let mut definition = rejected(&pass("Last"), &pass("NotifyCustomer"));
    definition["States"]["NotifyCustomer"] = retried("Done");
    assert_eq!(defects(&definition), [UncompensatedBranch]);
    assert!(has_note(&definition, "`OrderRejected` counts as a failed saga"));

    definition["States"]["OrderRejected"] = pass("Which");
    definition["States"]["Which"] = choice("Last", "Done");
    assert!(defects(&definition).contains(&UncompensatedBranch));
}

#[test]
fn a_rejection_in_a_branch_bypasses_the_catchers() {
    let branch = json!({ "StartAt": "ReserveStock", "States": {
        "ReserveStock": task("Test", json!({})),
        "Test": choice("ChargeCard", "OrderRejected"),
        "OrderRejected": { "Type": "Succeed" },
        "ChargeCard": task("", json!({})),
    }});
    let all = [catch("States.ALL", "RefundCard")];
    let work = json!({ "Type": "Parallel", "Branches": [branch], "Catch": all, "Next": "Done" });
    let mut definition = order(json!({ "Try": work, "ReserveStock": null, "ChargeCard": null }));
    definition["StartAt"] = json!("Try");
    assert_eq!(defects(&definition), [UncompensatedBranch]);
    assert!(report(&definition).defects[0].fix.contains("Fail state"));
    definition["States"]["Try"]["Branches"][0]["States"]["OrderRejected"]["Type"] = json!("Fail");
    assert_eq!(defects(&definition), []);
}

#[test]
fn a_branch_that_skips_only_some_steps_is_noted() {
    let mut definition = rejected(&pass("Last"), &step("Done", "RefundCard"));
    assert!(has_note(&definition, "from `Test` to `OrderRejected` skips steps"));
    definition["States"]["Test"] = choice("ChargeCard", "Last");
    definition["States"].as_object_mut().unwrap().remove("OrderRejected");
    assert!(has_note(&definition, "from `Test` to `Last` skips steps"));
}

#[test]
fn a_refusal_that_ends_in_a_named_failure_is_not_ignored() {
    for (name, expected) in [("NotifyFailure", &[][..]), ("NotifyCustomer", &[IgnoredFailure])] {
        let catchers = [catch("OutOfStock", name), catch("States.ALL", "ReleaseStock")];
        let reserve = task("ChargeCard", json!({ "Catch": catchers }));
        let definition = order(json!({ "ReserveStock": reserve, name: retried("") }));
        assert_eq!(defects(&definition), expected, "{name}");
    }
}

#[test]
fn a_final_check_must_succeed_but_a_notification_need_not() {
    let last = |name: &str| {
        order(json!({ "ChargeCard": step(name, "RefundCard"), name: task("Done", json!({})) }))
    };
    for name in ["CheckFraud", "VerifyEmail", "CheckFraudAlert"] {
        assert_eq!(defects(&last(name)), [UncaughtError], "{name}");
    }
    for name in ["NotifyCustomer", "SendReceipt", "LogOrder"] {
        assert_eq!(defects(&last(name)), [], "{name}");
    }
    let optional = report_with(&last("GetSummary"), &saved("GetSummary: optional"));
    assert_eq!(optional.verdict, Verdict::Passed);
}

#[test]
fn a_fallback_replaces_a_step_that_is_undone() {
    let mut definition = order(json!({
        "ReserveStock": step("ChargeStripe", "ReleaseStock"),
        "ChargeStripe": step("Done", "RefundStripe"),
        "RefundStripe": retried("ChargePaypal"),
        "ChargePaypal": step("Done", "RefundPaypal"),
        "RefundPaypal": retried("ReleaseStock"),
        "ChargeCard": null,
        "RefundCard": null,
    }));
    assert_eq!(defects(&definition), []);
    let catchers =
        [catch("Lambda.ServiceException", "ChargePaypal"), catch("States.ALL", "RefundStripe")];
    definition["States"]["ChargeStripe"]["Catch"] = json!(catchers);
    assert!(report(&definition).defects[0].fix.contains(r#"with `"Next": "RefundStripe"`"#));
    definition["States"]["ChargeStripe"] = step("Done", "ChargePaypal");
    definition["States"].as_object_mut().unwrap().remove("RefundStripe");
    assert!(report(&definition).defects[0].fix.contains("before its fallback runs"));
}

#[test]
fn the_fix_keeps_a_query_that_decides_the_recovery() {
    let definition = order(json!({
        "ChargeCard": step("Done", "GetPaymentStatus"),
        "GetPaymentStatus": retried("Paid"),
        "Paid": choice("Done", "RefundCard"),
    }));
    let fix = report(&definition).defects.remove(0).fix;
    assert!(fix.starts_with("Check that `Paid` chooses `Done` only"), "{fix}");
}

#[test]
fn a_late_compensation_is_rejected_by_attempt() {
    let again = choice("ChargeCard", "ReleaseStock");
    let definition = order(json!({ "RefundCard": retried("Again"), "Again": again }));
    let requirements = report(&definition).requirements;
    let late = requirements.iter().find(|it| it.message.contains("has run again")).unwrap();
    assert!(late.fix.contains("make RefundCard undo only"), "{}", late.fix);
}

#[test]
fn a_time_limit_that_is_not_checked_is_asked_about() {
    let mut processor = crate::branch("ChargeCard", task("", json!({})));
    processor["ProcessorConfig"] = json!({ "Mode": "DISTRIBUTED", "ExecutionType": "EXPRESS" });
    let catchers = [catch("States.ALL", "RefundCard")];
    let map =
        json!({ "Type": "Map", "ItemProcessor": processor, "Next": "Done", "Catch": catchers });
    let first = step("Each", "ReleaseStock");
    let mut definition = order(json!({ "ReserveStock": first, "ChargeCard": null, "Each": map }));
    assert!(crate::denied(&definition.to_string()).headline.contains("300 seconds"));
    definition["States"]["Each"]["ItemProcessor"]["ProcessorConfig"]["mode"] = json!("INLINE");
    assert_eq!(report(&definition).verdict, Verdict::Invalid);
    let unknown = json!({ "type": "${self:custom.type}", "definition": order(json!({})) });
    let express = crate::denied(&unknown.to_string());
    assert_eq!(express.questions[0].claim, "the execution ends within 300 seconds");
}
