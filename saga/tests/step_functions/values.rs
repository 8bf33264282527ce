//! The values that a compensation gets, and those that an operation can reject.

use coordinator_saga::CaveatKind;
use serde_json::{Value, json};

use crate::{in_jsonata, order, report};

fn has(definition: &Value, kind: CaveatKind) -> bool {
    report(definition).caveats.iter().any(|it| it.kind == kind)
}

#[test]
fn only_the_ids_and_places_of_a_step_and_its_compensation_are_compared() {
    let key = |name: &str, path: &str| json!({ name: { "orderId": { "S.$": path } } });
    let ids =
        |one: &str, other: &str| json!({ "order": { "id.$": one }, "user": { "id.$": other } });
    let transfer = |from: &str, to: &str| json!({ "fromAccount.$": from, "toAccount.$": to });
    for (step, undo, differs) in [
        (json!({ "warehouse": "north" }), json!({ "warehouse": "south" }), true),
        (json!({ "orderId.$": "$.a" }), json!({ "orderId": "a" }), true),
        (json!({ "bookingRef": "a" }), json!({ "bookingRef": "b" }), true),
        (json!({ "warehouseCode": "a" }), json!({ "warehouseCode": "b" }), true),
        (json!({ "warehouseStatus": "a" }), json!({ "warehouseStatus": "b" }), false),
        (json!({ "attemptNumber": 1 }), json!({ "attemptNumber": 2 }), false),
        (key("Item", "$.a"), key("Key", "$.b"), true),
        (ids("$.a", "$.b"), ids("$.b", "$.a"), true),
        (transfer("$.a", "$.b"), transfer("$.c", "$.a"), true),
        (key("Item", "$.a"), key("Key", "$$.Execution.Input.a"), false),
        (transfer("$.a", "$.b"), transfer("$.b", "$.a"), false),
        (json!({ "status": "held", "delta": 1 }), json!({ "status": "free", "delta": -1 }), false),
        (json!({ "traceId": "a" }), json!({ "traceId": "b" }), false),
    ] {
        let mut definition = order(json!({}));
        definition["States"]["ReserveStock"]["ResultPath"] = Value::Null;
        definition["States"]["ChargeCard"]["ResultPath"] = Value::Null;
        definition["States"]["RefundCard"]["ResultPath"] = Value::Null;
        definition["States"]["ReserveStock"]["Parameters"] = step;
        definition["States"]["ChargeCard"]["Parameters"] = json!({ "b.$": "$.b", "c.$": "$.c" });
        definition["States"]["ReleaseStock"]["Parameters"] = undo.clone();
        assert_eq!(has(&definition, CaveatKind::OtherValue), differs, "{undo}");
    }
}

/// Returns a saga that assigns a constant to `$value` and then runs a state, before or after its first step.
fn using(value: &Value, mut state: Value, is_early: bool) -> Value {
    state["Next"] = json!(if is_early { "ReserveStock" } else { "ChargeCard" });
    let assign = json!({ "Type": "Pass", "Assign": { "value": value }, "Next": "Use" });
    let mut definition = order(json!({ "Assign": assign, "Use": state }));
    if is_early {
        definition["StartAt"] = json!("Assign");
    } else {
        definition["States"]["ReserveStock"]["Next"] = json!("Assign");
    }
    definition
}

#[test]
fn a_value_that_an_operation_may_reject_matters_after_an_effect() {
    let call = |text: &str| json!({ "Type": "Pass", "Assign": { "result.$": text } });
    let expression = |text: &str| json!({ "Type": "Pass", "Assign": { "result": text } });
    let wait = |key: &str, value: &str| json!({ "Type": "Wait", key: value });
    for (state, wrong, right) in [
        (wait("TimestampPath", "$value"), json!("soon"), Some(json!("2030-01-31T12:00:00Z"))),
        (wait("SecondsPath", "$value"), json!(-1), Some(json!(5))),
        (wait("Seconds", "{% $value %}"), json!({}), Some(json!(5))),
        (call("States.MathAdd(1, $value)"), json!("one"), Some(json!(1))),
        (call("States.ArrayLength($value)"), json!("a"), Some(json!(["a"]))),
        (call("States.Hash('a', $value)"), json!("SHA256"), Some(json!("SHA-256"))),
        (expression("{% 2 * $value %}"), json!("one"), Some(json!(1))),
        (expression("{% $uppercase($value) %}"), json!(1), Some(json!("a"))),
        (call("States.Format('{}', States.StringToJson($value))"), json!("{"), None),
        (call("States.ArrayGetItem($value, 1)"), json!([1]), None),
        (expression("{% $number($value) + 1 %}"), json!("one"), None),
    ] {
        let is_doubtful = |value: &Value, is_early| {
            let definition = using(value, state.clone(), is_early);
            let is_jsonata = state.to_string().contains("{%");
            has(
                &if is_jsonata { in_jsonata(definition) } else { definition },
                CaveatKind::InvalidValue,
            )
        };
        assert!(is_doubtful(&wrong, false) && !is_doubtful(&wrong, true), "{state}");
        assert!(right.is_none_or(|value| !is_doubtful(&value, false)), "{state}");
    }
}
