//! Edits must also be right on AWS, in the respects that the check of the edited file does not cover.

use coordinator_saga::{Assumptions, Fixed, Settings, Verdict};
use serde_json::{Value, json};

use crate::confirmed::fix_all;
use crate::{branch, catch, order, report, retried, reviewed, step, task};

const TOPIC: &str = "REPLACE_WITH_YOUR_TOPIC_ARN";

fn fixed_with(definition: &Value, saved: &Assumptions) -> (Value, Fixed) {
    let fixed = fix_all(&format!("{definition:#}"), saved, Settings::default(), None).unwrap();
    (serde_json::from_str(&fixed.source).unwrap(), fixed)
}

/// Returns the states after the fixes, which must lead to a pass, and the steps that are left to the user.
#[track_caller]
fn fixed(definition: &Value) -> (Value, String) {
    let (mut definition, fixed) = fixed_with(definition, &Assumptions::default());
    assert!(crate::is_repaired(&fixed.review.machines[0]), "{}", fixed.source);
    (definition["States"].take(), fixed.applied.into_iter().filter_map(|it| it.remaining).collect())
}

/// Returns the state that the first catcher of another leads to.
fn handler<'a>(states: &'a Value, name: &str) -> &'a Value {
    &states[states[name]["Catch"][0]["Next"].as_str().unwrap()]
}

fn message(alert: &Value) -> &str {
    alert["Parameters"]["Message.$"].as_str().unwrap()
}

/// Returns a saga that releases the stock even if the refund fails.
fn continuing() -> Value {
    order(json!({ "RefundCard": step("ReleaseStock", "ReleaseStock") }))
}

#[test]
fn a_failing_alert_does_not_block_the_rest_of_the_rollback() {
    let expected =
        json!([{ "ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": "ReleaseStock" }]);
    assert_eq!(handler(&fixed(&continuing()).0, "RefundCard")["Catch"], expected);
    let states = fixed(&crate::in_jsonata(continuing())).0;
    assert_eq!(handler(&states, "RefundCard")["Catch"][0]["Output"], "{% $states.input %}");
}

#[test]
fn an_error_that_may_be_a_refusal_gets_no_edit_until_that_is_answered() {
    let catchers = [catch("DuplicateCharge", "Failed"), catch("States.ALL", "RefundCard")];
    let definition = order(json!({ "ChargeCard": task("Done", json!({ "Catch": catchers })) }));
    let target = |saved: &Assumptions| {
        fixed_with(&definition, saved).0["States"]["ChargeCard"]["Catch"][0]["Next"].take()
    };
    assert_eq!(target(&Assumptions::default()), "Failed");
    let claim = "ChargeCard refuses with DuplicateCharge";
    let advice = report(&definition).defects.remove(0).fix;
    assert!(advice.starts_with(&format!("First answer `{claim}`")), "{advice}");
    for (answer, next) in [("yes", "ReleaseStock"), ("no", "RefundCard")] {
        let text = format!("version: 1\nanswers:\n  StateMachine:\n    {claim}: {answer}\n");
        assert_eq!(target(&Assumptions::parse(&text).unwrap()), next);
    }
}

#[test]
fn the_error_is_stored_only_in_an_object_that_has_no_other_use_for_the_field() {
    let pass = |result| json!({ "Type": "Pass", "Result": result, "Next": "ReserveStock" });
    let items = branch("Skip", json!({ "Type": "Pass", "End": true }));
    let map = json!({ "Type": "Map", "ItemProcessor": items, "ResultPath": null, "Next": "ReserveStock" });
    let reader = json!({ "Type": "Pass", "InputPath": "$.error", "ResultPath": "$.old", "Next": "ReserveStock" });
    for (first, expected) in [
        (pass(json!({ "id": 1 })), json!("$.error")),
        (pass(json!(["A1", "A2"])), Value::Null),
        (pass(json!("A1")), Value::Null),
        (pass(json!({ "error": "none" })), Value::Null),
        (map, Value::Null),
        (reader, Value::Null),
    ] {
        let reserve = task("ChargeCard", json!({ "ResultPath": null }));
        let mut definition = order(json!({ "First": first, "ReserveStock": reserve }));
        definition["StartAt"] = json!("First");
        let states = fixed(&definition).0;
        assert_eq!(
            states["ReserveStock"]["Catch"][0].get("ResultPath"),
            Some(&expected),
            "{first}"
        );
    }
}

#[test]
fn a_placeholder_prevents_a_pass_until_it_is_replaced() {
    let (_, fixed) = fixed_with(&order(json!({})), &Assumptions::default());
    assert!(fixed.source.contains(&format!(r#""TopicArn": "{TOPIC}""#)), "{}", fixed.source);
    for (topic, is_open) in [(TOPIC, true), ("alerts", false)] {
        let definition = serde_json::from_str(&fixed.source.replace(TOPIC, topic)).unwrap();
        let own = reviewed(&definition, &Assumptions::default());
        let expected = if is_open { Verdict::Inconclusive } else { Verdict::Passed };
        assert_eq!((own.verdict, own.has_caveats()), (expected, is_open));
    }
}

#[test]
fn the_message_of_another_alert_is_not_copied_unnoticed() {
    let with_alert = |resource: &str| {
        let mut definition = continuing();
        let states = &mut definition["States"];
        states["ReleaseStock"]["Catch"] = json!([catch("States.ALL", "NotifyOperator")]);
        states["NotifyOperator"] = retried("Failed");
        states["NotifyOperator"]["Resource"] = json!(resource);
        states["NotifyOperator"]["Parameters"] =
            json!({ "TopicArn": "alerts", "Message": "Release the stock" });
        fixed(&definition)
    };
    let (states, _) = with_alert("arn:aws:states:::sns:publish");
    let alert = handler(&states, "RefundCard");
    assert_eq!(alert["Parameters"]["TopicArn"], "alerts");
    assert!(!alert.to_string().contains("Release the stock"), "{alert}");
    assert!(message(alert).contains("RefundCard failed"), "{alert}");
    let (_, remaining) = with_alert("${Pager}");
    assert!(remaining.contains("Review the payload of AlertOperator"), "{remaining}");
}

#[test]
fn a_handover_says_what_has_not_run_and_that_it_adds_retries() {
    let bare = |next| task(next, json!({}));
    let (states, remaining) = fixed(&order(
        json!({ "RefundCard": bare("ReleaseStock"), "ReleaseStock": bare("Failed") }),
    ));
    let text = message(handler(&states, "RefundCard"));
    for part in ["RefundCard or ReleaseStock failed", "compensations have not run", "$.error"] {
        assert!(text.contains(part), "{text}");
    }
    assert!(remaining.contains("retries") && remaining.contains("idempotent"), "{remaining}");
    assert!(!fixed(&order(json!({}))).1.contains("retries"));
    let states = fixed(&continuing()).0;
    assert!(message(handler(&states, "RefundCard")).contains("The rollback continues"));
}

#[test]
fn the_advice_starts_with_the_result_that_a_failed_step_does_not_leave() {
    let keeping =
        json!([{ "ErrorEquals": ["States.ALL"], "ResultPath": "$.error", "Next": "ReleaseStock" }]);
    let mut definition = order(json!({}));
    let states = &mut definition["States"];
    states["ReserveStock"] = task("ChargeCard", json!({ "ResultPath": "$.stock" }));
    states["ChargeCard"]["Catch"][0]["ResultPath"] = json!("$.error");
    states["ReleaseStock"]["Parameters"] = json!({ "id.$": "$.stock.id" });
    for catchers in [json!([]), keeping] {
        definition["States"]["ReserveStock"]["Catch"] = catchers;
        let advice = report(&definition).defects.remove(0).fix;
        let remedy = "Pass `ReleaseStock` an id that exists before `ReserveStock` runs";
        assert!(advice.starts_with(remedy), "{advice}");
    }
}

#[test]
fn waiting_for_a_job_needs_a_standard_workflow() {
    let job = json!({ "Resource": "arn:aws:states:::states:startExecution", "Catch": [catch("States.ALL", "RefundCard")] });
    let definition = order(json!({ "ChargeCard": task("Done", job) }));
    let template = |kind: Value| {
        let properties = json!({ "StateMachineType": kind, "Definition": definition });
        json!({ "Resources": { "Order": { "Type": "AWS::StepFunctions::StateMachine", "Properties": properties } } })
    };
    for (source, is_mentioned) in [
        (definition.clone(), true),
        (template(json!({ "Ref": "Kind" })), true),
        (template(json!("STANDARD")), false),
    ] {
        let fixes = fixed_with(&source, &Assumptions::default()).1.applied.into_iter();
        let step = fixes.filter_map(|it| it.remaining).find(|it| it.contains(".sync")).unwrap();
        assert_eq!(step.contains("Standard workflow"), is_mentioned, "{step}");
    }
}
