//! The edits and the written advice for Step Functions.

use coordinator_saga::{Assumptions, Fixed, Settings, Verdict, workflow::FindingKind};
use serde_json::{Value, json};

use crate::confirmed::fix_all;
use crate::{
    branch, catch, dropping_input, order, report, report_with, retried, saved, step, task,
};

fn fixed_with(definition: &Value, saved: &Assumptions) -> Fixed {
    fix_all(&format!("{definition:#}"), saved, Settings::default(), None).unwrap()
}

/// Asserts that a definition has a defect, and that the fixes leave none and no silent outage. Returns its states.
#[track_caller]
fn assert_fixed_with(definition: &Value, saved: &Assumptions) -> Value {
    let before = report_with(definition, saved);
    assert_eq!(before.verdict, Verdict::Defects, "{}: {definition}", before.summary);
    let Fixed { source, review, .. } = fixed_with(definition, saved);
    let after = &review.machines[0];
    let messages: Vec<_> = after.defects.iter().map(|it| &it.message).collect();
    assert!(crate::is_repaired(after), "{messages:?} {source}");
    assert!(after.requirements.iter().all(|it| it.kind != FindingKind::MustAlert), "{source}");
    serde_json::from_str::<Value>(&source).unwrap()["States"].take()
}

#[track_caller]
fn assert_fixed(definition: &Value) -> Value {
    assert_fixed_with(definition, &Assumptions::default())
}

fn catching(next: &str, error: &str, handler: &str) -> Value {
    task(next, json!({ "TimeoutSeconds": 5, "Catch": [catch(error, handler)] }))
}

/// Returns the first error and the target of each catcher of a state.
fn routes(state: &Value) -> Vec<(&str, &str)> {
    let rules = state["Catch"].as_array().unwrap().iter();
    rules.map(|it| (it["ErrorEquals"][0].as_str().unwrap(), it["Next"].as_str().unwrap())).collect()
}

#[test]
fn the_fixes_remove_the_defects() {
    let callback = json!({
        "Resource": "arn:aws:states:::lambda:invoke.waitForTaskToken",
        "Parameters": { "FunctionName": "${Function}", "Payload": { "token.$": "$$.Task.Token" } },
        "Catch": [catch("States.TaskFailed", "RefundCard")],
    });
    let job = json!({ "Resource": "arn:aws:states:::states:startExecution", "Catch": [catch("States.ALL", "RefundCard")] });
    let rule = json!({ "Variable": "$.country", "StringEquals": "NZ", "Next": "ChargeCard" });
    for changes in [
        json!({ "ChargeCard": catching("Done", "States.TaskFailed", "RefundCard") }),
        json!({ "ReserveStock": task("ChargeCard", json!({})), "ChargeCard": catching("Done", "CardError", "RefundCard") }),
        json!({ "RefundCard": task("ReleaseStock", json!({})), "ReleaseStock": task("Failed", json!({})) }),
        json!({ "ReserveStock": step("ChargeCard", "Failed") }),
        json!({ "ReserveStock": step("ChargeCard", "ChargeCard") }),
        json!({ "RefundCard": retried("Failed") }),
        json!({ "ChargeCard": task("Done", callback) }),
        json!({ "ChargeCard": task("Done", job) }),
        json!({ "ReserveStock": step("Route", "ReleaseStock"), "Route": { "Type": "Choice", "Choices": [rule] } }),
        json!({ "ReserveStock": step("Route", "ReleaseStock"), "Route": { "Type": "Choice", "Choices": [rule], "Default": "Failed" } }),
    ] {
        assert_fixed(&order(changes));
    }
}

#[test]
fn a_state_that_nothing_leads_to_any_more_is_removed() {
    let states = assert_fixed(&order(
        json!({ "ReserveStock": step("ChargeCard", "Stop"), "Stop": { "Type": "Pass", "Next": "Failed" } }),
    ));
    assert_eq!(
        (routes(&states["ReserveStock"]), &states["Stop"]),
        (vec![("States.ALL", "ReleaseStock")], &Value::Null)
    );
}

#[test]
fn a_task_that_handles_the_error_still_runs() {
    let states = assert_fixed(&order(
        json!({ "ReserveStock": step("ChargeCard", "LogError"), "LogError": retried("Failed") }),
    ));
    assert_eq!(routes(&states["ReserveStock"]), [("States.ALL", "LogError")]);
    assert_eq!(states["LogError"]["Next"], "ReleaseStock");
}

#[test]
fn an_alert_does_not_cut_the_rollback_short() {
    let states =
        assert_fixed(&order(json!({ "RefundCard": step("ReleaseStock", "ReleaseStock") })));
    let alert = &states[routes(&states["RefundCard"])[0].1];
    assert_eq!(
        (&alert["Next"], alert.get("ResultPath")),
        (&json!("ReleaseStock"), Some(&Value::Null))
    );
}

#[test]
fn a_catcher_keeps_the_input_in_either_language() {
    let mut refund = retried("ReleaseStock");
    refund["Arguments"] = json!({ "id": "{% $states.input.id %}" });
    let definition = crate::in_jsonata(dropping_input(order(json!({ "RefundCard": refund }))));
    let states = assert_fixed(&definition);
    assert_eq!(states["ChargeCard"]["Catch"][0]["Output"], "{% $states.input %}");
    assert!(states["AlertOperator"]["Arguments"].is_object());
    let mut refund = retried("ReleaseStock");
    refund["Parameters"] = json!({ "id.$": "$.id" });
    let states = assert_fixed(&dropping_input(order(json!({ "RefundCard": refund }))));
    assert_eq!(states["ChargeCard"]["Catch"][0].get("ResultPath"), Some(&Value::Null));
}

#[test]
fn a_compensation_passes_its_input_on() {
    let mut definition = order(json!({}));
    let states = &mut definition["States"];
    states["RefundCard"]["Resource"] = json!("arn:aws:states:::lambda:invoke");
    states["RefundCard"]["Parameters"] = json!({ "FunctionName": "RefundCard" });
    states["ReleaseStock"]["Parameters"] = json!({ "id.$": "$.id" });
    let entry = "{ kind: rollback-input, tasks: [ReleaseStock], field: $.id, reason: Always set }";
    let saved = format!("{{ version: 1, accepted: {{ StateMachine: [{entry}] }} }}");
    let states = assert_fixed_with(&definition, &Assumptions::parse(&saved).unwrap());
    assert_eq!(states["RefundCard"].get("ResultPath"), Some(&Value::Null));
}

#[test]
fn a_refusal_is_not_sent_to_its_own_compensation() {
    let mut named = step("ChargeCard", "Failed");
    named["Retry"] = json!([{ "ErrorEquals": ["OutOfStock"], "MaxAttempts": 0 }]);
    let mut conditional = step("ChargeCard", "Failed");
    conditional["Resource"] = json!("arn:aws:states:::dynamodb:updateItem");
    conditional["Parameters"] = json!({ "ConditionExpression": "stock > :zero" });
    for (state, error) in
        [(named, "OutOfStock"), (conditional, "DynamoDB.ConditionalCheckFailedException")]
    {
        let definition = order(json!({ "ReserveStock": state }));
        let advice = report(&definition).defects.remove(0).fix;
        assert!(advice.contains(&format!("lead `{error}` to a Fail state")), "{advice}");
        let states = assert_fixed(&definition);
        assert_eq!(
            routes(&states["ReserveStock"]),
            [(error, "Failed"), ("States.ALL", "ReleaseStock")]
        );
    }
    let definition =
        order(json!({ "ChargeCard": catching("Done", "States.Timeout", "RefundCard") }));
    let states =
        assert_fixed_with(&definition, &saved("ChargeCard: { role: step, refusals: E42 }"));
    assert_eq!(
        routes(&states["ChargeCard"])[1..],
        [("E42", "ReleaseStock"), ("States.ALL", "RefundCard")]
    );
}

#[test]
fn a_refusal_of_dynamodb_is_caught_under_its_full_name() {
    let mut reserve = step("ChargeCard", "Failed");
    reserve["Resource"] = json!("arn:aws:states:::dynamodb:updateItem");
    reserve["Retry"] =
        json!([{ "ErrorEquals": ["ConditionalCheckFailedException"], "MaxAttempts": 0 }]);
    let states = assert_fixed(&order(json!({ "ReserveStock": reserve })));
    let rule = &states["ReserveStock"]["Catch"][0];
    assert_eq!(rule["ErrorEquals"][1], "DynamoDB.ConditionalCheckFailedException");
    assert_eq!(rule["Next"], "Failed");
}

#[test]
fn the_fix_for_a_branch_goes_on_its_parallel_state() {
    let branches = ["ReserveStock", "ChargeCard"]
        .map(|name| branch(name, task("", json!({ "TimeoutSeconds": 5 }))));
    let catchers = [catch("States.TaskFailed", "RefundCard")];
    let both =
        json!({ "Type": "Parallel", "Branches": branches, "Catch": catchers, "Next": "Done" });
    let mut definition = order(json!({ "Both": both, "ReserveStock": null, "ChargeCard": null }));
    definition["StartAt"] = json!("Both");
    assert_eq!(routes(&assert_fixed(&definition)["Both"])[1], ("States.ALL", "RefundCard"));
    assert_eq!(fixed_with(&definition, &Assumptions::default()).applied[0].defects, [0, 1]);
}

#[test]
fn the_fix_for_a_deadline_removes_it() {
    let mut definition = order(json!({}));
    definition["TimeoutSeconds"] = json!(30);
    definition["States"]["ChargeCard"]["TimeoutSeconds"] = json!(60);
    assert_fixed(&definition);
}

#[test]
fn the_fix_for_a_pivot_hands_over() {
    let charge = task("Done", json!({ "Catch": [catch("CardDeclined", "ReleaseStock")] }));
    let definition = order(json!({ "ChargeCard": charge, "RefundCard": null }));
    let states = assert_fixed_with(
        &definition,
        &saved("ChargeCard: { role: pivot, refusals: CardDeclined }"),
    );
    assert_eq!(
        routes(&states["ChargeCard"]),
        [("CardDeclined", "ReleaseStock"), ("States.ALL", "AlertOperator")]
    );
}

#[test]
fn a_step_is_undone_before_its_fallback() {
    let catchers = [catch("Lambda.Unknown", "ChargePaypal"), catch("States.ALL", "RefundStripe")];
    let states = assert_fixed(&order(json!({
        "ReserveStock": step("ChargeStripe", "ReleaseStock"),
        "ChargeStripe": task("Done", json!({ "Catch": catchers })),
        "RefundStripe": retried("ChargePaypal"),
        "ChargePaypal": step("Done", "RefundPaypal"),
        "RefundPaypal": retried("ReleaseStock"),
        "ChargeCard": null,
        "RefundCard": null,
    })));
    assert_eq!(routes(&states["ChargeStripe"])[0], ("Lambda.Unknown", "RefundStripe"));
}

#[test]
fn no_compensation_is_invented() {
    let definition =
        order(json!({ "ChargeCard": step("Done", "ReleaseStock"), "RefundCard": null }));
    let result = fixed_with(&definition, &Assumptions::default());
    let [defect] = &result.review.machines[0].defects[..] else { panic!("{}", result.source) };
    assert!(defect.fix.starts_with("Add a task `UndoChargeCard`"), "{}", defect.fix);
}

#[test]
fn a_missing_rollback_is_described() {
    let fix = report(&order(json!({ "RefundCard": retried("Failed") }))).defects.remove(0).fix;
    assert!(fix.contains("does the work of `RefundCard`, `ReleaseStock`"), "{fix}");
}

#[test]
fn the_advice_says_whether_redrive_can_finish_a_rollback() {
    let advice = |definition: &Value| {
        let mut requirements = report(definition).requirements.into_iter();
        requirements
            .find(|it| it.kind == FindingKind::MustAlert && it.message.contains("RefundCard"))
            .unwrap()
            .fix
    };
    let mut definition = order(json!({}));
    assert!(advice(&definition).contains("redrive resumes a Standard workflow at `RefundCard`"));
    definition["States"]["RefundCard"]["Catch"] = json!([catch("States.ALL", "Stuck")]);
    definition["States"]["Stuck"] = json!({ "Type": "Fail", "Error": "Stuck" });
    assert!(advice(&definition).contains("Redrive cannot finish"));
}
