//! The values that a definition sets, and the inputs that its states read.

use coordinator_saga::workflow::FindingKind::LostInput;
use serde_json::{Value, json};

use crate::{defects, dropping_input, machine, order, retried, step};

/// Returns a saga in which `RefundCard` has more fields, and so does the catcher of `ChargeCard`.
fn reading(reader: &Value, catcher: &Value) -> Value {
    let mut definition = dropping_input(order(json!({})));
    let extend = |target: &mut Value, fields: &Value| {
        target.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    };
    extend(&mut definition["States"]["RefundCard"], reader);
    extend(&mut definition["States"]["ChargeCard"]["Catch"][0], catcher);
    definition
}

#[test]
fn a_catcher_must_keep_the_input_in_json_path() {
    for reader in [
        json!({ "Parameters": { "order": { "id.$": "$.id" } } }),
        json!({ "Parameters": { "text.$": "States.Format('{}', $.items[0])" } }),
        json!({ "InputPath": "$.order" }),
    ] {
        assert_eq!(defects(&reading(&reader, &json!({}))), [LostInput], "{reader}");
        for path in [json!("$.error"), Value::Null] {
            assert_eq!(defects(&reading(&reader, &json!({ "ResultPath": path }))), [], "{reader}");
        }
    }
    let harmless = json!({ "why.$": "$.Cause", "id.$": "$$.Execution.Input.id", "text": "$.id" });
    assert_eq!(defects(&reading(&json!({ "Parameters": harmless }), &json!({}))), []);
}

#[test]
fn a_catcher_must_keep_the_input_in_jsonata() {
    let judge = |argument: &str, catcher: Value| {
        let mut definition =
            crate::in_jsonata(reading(&json!({ "Arguments": { "id": argument } }), &catcher));
        definition["States"]["ReserveStock"]["Assign"] = json!({ "id": "{% $states.input.id %}" });
        definition["States"]["ChargeCard"]["Assign"] = json!({ "charge": "{% $states.result %}" });
        defects(&definition)
    };
    let input = "{% $states.input.id %}";
    assert_eq!(judge(input, json!({})), [LostInput]);
    assert_eq!(
        judge(input, json!({ "Output": { "error": "{% $states.errorOutput %}" } })),
        [LostInput]
    );
    assert_eq!(judge(input, json!({ "Output": "{% $states.input %}" })), []);
    assert_eq!(
        judge(input, json!({ "Output": "{% $merge([$states.input, $states.errorOutput]) %}" })),
        []
    );
    assert_eq!(judge("{% $id %}", json!({})), []);
    assert_eq!(judge("{% $charge.id %}", json!({})), [LostInput]);
}

#[test]
fn a_failed_step_leaves_no_result_unless_the_input_has_that_field() {
    let reader = json!({ "Parameters": { "id.$": "$.charge.id" } });
    let mut definition = reading(&reader, &json!({ "ResultPath": "$.error" }));
    definition["States"]["ReserveStock"]["ResultPath"] = Value::Null;
    definition["States"]["ChargeCard"]["ResultPath"] = json!("$.charge");
    assert_eq!(defects(&definition), [LostInput]);
    definition["States"]["ChargeCard"]["Parameters"] = json!({ "amount.$": "$.charge.amount" });
    assert_eq!(defects(&definition), []);
}

#[test]
fn a_rollback_in_a_parallel_state_needs_its_input_too() {
    let mut refund = retried("");
    refund["Parameters"] = json!({ "id.$": "$.id" });
    let branches =
        [crate::branch("RefundCard", refund), crate::branch("ReleaseStock", retried(""))];
    let mut definition = order(json!({
        "ReserveStock": step("ChargeCard", "Both"),
        "ChargeCard": step("Done", "Both"),
        "Both": { "Type": "Parallel", "Branches": branches, "Next": "Failed" },
        "RefundCard": null,
        "ReleaseStock": null,
    }));
    definition = dropping_input(definition);
    assert_eq!(defects(&definition), [LostInput]);
}

#[test]
fn a_constant_routes_the_rollback_even_through_a_shared_task() {
    let mark = |stage: &str| json!({ "Type": "Pass", "Result": stage, "ResultPath": "$.stage", "Next": "LogFailure" });
    let rule = json!({ "Variable": "$.stage", "StringEquals": "charge", "Next": "RefundCard" });
    let mut log = retried("Route");
    log["ResultPath"] = Value::Null;
    let mut definition = order(json!({
        "ReserveStock": step("ChargeCard", "AtStock"),
        "ChargeCard": step("Done", "AtCharge"),
        "AtStock": mark("stock"),
        "AtCharge": mark("charge"),
        "LogFailure": log,
        "Route": { "Type": "Choice", "Choices": [rule], "Default": "ReleaseStock" },
    }));
    assert_eq!(defects(&definition), []);
    assert_eq!(machine(&definition).assumptions.len(), 5);
    for stage in ["Charge", "${Stage}"] {
        definition["States"]["AtCharge"] = mark(stage);
        assert_eq!(defects(&definition).len(), 1, "{stage}");
    }
}

#[test]
fn long_paths_and_values_that_multiply_are_cut_off() {
    let deep = json!({ "ResultPath": format!("${}", ".a".repeat(100_000)) });
    assert_eq!(defects(&reading(&json!({ "InputPath": "$.a" }), &deep)), []);
    let mut definition = reading(&json!({}), &json!({ "Next": "Copy0" }));
    for level in 0..8 {
        let next = if level == 7 { "RefundCard".into() } else { format!("Copy{}", level + 1) };
        let mut pass = json!({ "Type": "Pass", "Next": next });
        for key in 0..9 {
            pass["Parameters"][format!("k{key}.$")] = json!("$");
            definition["States"]["ReserveStock"]["Parameters"][format!("k{key}.$")] =
                json!(format!("$.k{key}"));
        }
        definition["States"][format!("Copy{level}")] = pass;
    }
    assert_eq!(defects(&definition), []);
}

#[test]
fn a_catcher_must_not_store_the_error_in_a_field_that_the_steps_read() {
    let reader = json!({ "Parameters": { "id.$": "$.id", "why.$": "$.error" } });
    let mut definition = reading(&reader, &json!({ "ResultPath": "$.error" }));
    definition["States"]["ReserveStock"]["Parameters"] = json!({ "order.$": "$.id" });
    definition["States"]["ReleaseStock"]["Resource"] = json!("${Release}");
    assert_eq!(defects(&definition), []);
    definition["States"]["ChargeCard"]["Catch"][0]["ResultPath"] = json!("$.id");
    assert_eq!(defects(&definition), [LostInput]);
}
