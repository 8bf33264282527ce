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
        (json!({ "lager": "nord" }), json!({ "lager": "sued" }), true),
        (json!({ "lager": 1 }), json!({ "lager": 2 }), true),
        (json!({ "lager.$": "$.a" }), json!({ "lager.$": "$.b" }), true),
        (json!({ "eventId": "a" }), json!({ "eventId": "b" }), true),
        (json!({ "url": "/north/hold" }), json!({ "url": "/south/release" }), true),
        (json!({ "url": "/north/hold" }), json!({ "url": "/north/release" }), false),
        (json!({ ":s": "HELD", ":n": 1 }), json!({ ":s": "CANCELLED", ":n": -1 }), false),
        (json!({ "Payload.$": "$" }), json!({ "Payload.$": "$.a" }), false),
        (json!({ "seats": ["12A", "12B"] }), json!({ "seats": ["12A"] }), true),
        (json!({ "seats": ["12A", "12B"] }), json!({ "seats": ["12A", "12B"] }), false),
        (json!({ "seats.$": "$.a" }), json!({ "seat.$": "$.a[0]" }), true),
        (json!({ "warehouse": "north" }), json!({ "id.$": "$.a" }), true),
        (json!({ "id.$": "$.a" }), json!({ "id.$": "$.a", "warehouse.$": "$.b" }), true),
        (json!({ "warehouse": { "id": "north" } }), json!({ "warehouse": "south" }), true),
        (json!({ "warehouse": { "id": "north" } }), json!({ "warehouse": "north" }), false),
        (json!({ "warehouse.$": "$.a.b" }), json!({ "order.$": "$.a" }), false),
        (json!({ "warehouse.$": "$.a" }), json!({ "kind": "undo", "Payload.$": "$" }), false),
        (json!({ "sku.$": "$.a", "id.$": "$.b" }), json!({ "id.$": "$.b" }), true),
        (json!({ "city": "Oslo", "id.$": "$.b" }), json!({ "id.$": "$.b" }), true),
        (json!({ "amount": 5, "gift": true, "id.$": "$.b" }), json!({ "id.$": "$.b" }), false),
        (json!({ "holdId.$": "States.UUID()" }), json!({ "holdId.$": "States.UUID()" }), true),
        (json!({ "id.$": "$$.State.Name" }), json!({ "id.$": "$$.State.Name" }), true),
        (json!({ "id.$": "$$.Execution.Id" }), json!({ "id.$": "$$.Execution.Id" }), false),
        (json!({ "traceId.$": "States.UUID()" }), json!({ "traceId.$": "States.UUID()" }), false),
        (json!({ "traceId": "a" }), json!({ "traceId": "b" }), false),
    ] {
        let mut definition = order(json!({}));
        definition["States"]["ReserveStock"]["ResultPath"] = Value::Null;
        definition["States"]["ChargeCard"]["ResultPath"] = Value::Null;
        definition["States"]["RefundCard"]["ResultPath"] = Value::Null;
        definition["States"]["ReserveStock"]["Parameters"] = step;
        definition["States"]["ChargeCard"]["Parameters"] =
            json!({ "b.$": "$.b", "c.$": "$.c", "d.$": "$.a[0]" });
        definition["States"]["ReleaseStock"]["Parameters"] = undo.clone();
        // With the same function and parameters, it would repeat the step.
        definition["States"]["ReleaseStock"]["Resource"] = json!("${Release}");
        let own = report(&definition);
        let is_lone = own.accepted_caveats.iter().any(|it| it.kind == CaveatKind::LoneValue);
        assert_eq!(is_lone || has(&definition, CaveatKind::OtherValue), differs, "{undo}");
    }
}

#[test]
fn an_id_from_the_reply_of_a_later_task_is_doubtful() {
    for (charged, read, is_doubtful) in [
        (json!("$.site"), "$.site.id", true),
        (json!("$.hold"), "$.hold.id", true),
        (json!("$.payment"), "$.site.id", false),
        (Value::Null, "$.site.id", false),
    ] {
        let mut definition = order(json!({}));
        let states = &mut definition["States"];
        states["ReserveStock"]["Parameters"] = json!({ "siteId.$": "$.site.id" });
        states["ReserveStock"]["ResultPath"] = json!("$.hold");
        states["ChargeCard"]["ResultPath"] = charged.clone();
        states["ShipOrder"] = states["ChargeCard"].clone();
        states["ShipOrder"]["ResultPath"] = Value::Null;
        states["ChargeCard"]["Next"] = json!("ShipOrder");
        states["RefundCard"]["ResultPath"] = Value::Null;
        let name = if read.contains("site") { "siteId.$" } else { "holdId.$" };
        states["ReleaseStock"]["Parameters"] = json!({ "siteId.$": "$.site.id", name: read });
        states["ReleaseStock"]["Resource"] = json!("${Release}");
        assert_eq!(has(&definition, CaveatKind::OtherValue), is_doubtful, "{charged}");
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
    let branch = json!({ "StartAt": "Item", "States": { "Item": { "Type": "Succeed" } } });
    let map = json!({ "Type": "Map", "Items": "{% $value %}", "ItemProcessor": branch });
    for (state, wrong, right) in [
        (wait("TimestampPath", "$value"), json!("soon"), Some(json!("2030-01-31T12:00:00Z"))),
        (wait("SecondsPath", "$value"), json!(-1), Some(json!(5))),
        (wait("Seconds", "{% $value %}"), json!({}), Some(json!(5))),
        (map, json!(1), Some(json!([1]))),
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

/// Returns whether the expression has a caveat after an effect, when `$value` has been assigned.
fn is_doubtful(value: &str, expression: &str) -> bool {
    let state = json!({ "Type": "Pass", "Assign": { "result": format!("{{% {expression} %}}") } });
    !report(&in_jsonata(using(&json!(value), state, false))).caveats.is_empty()
}

#[test]
fn an_expression_that_jsonata_rejects_is_a_caveat() {
    let lines = include_str!("expressions.txt").lines().filter(|it| !it.starts_with('#'));
    let cases = lines.flat_map(|line| {
        let (wrong, right) = line.split_once(" | ").unwrap();
        [(wrong, true), (right, false)]
    });
    let misjudged: Vec<_> =
        cases.filter(|(text, fails)| is_doubtful("a", text) != *fails).collect();
    assert_eq!(misjudged, []);
}

#[test]
fn a_computed_value_keeps_its_type_in_later_states() {
    for (value, wrong, right) in [
        ("{% 'a' & 1 %}", "$value * 2", "$trim($value)"),
        ("{% $string(1) %}", "$value * 2", "$trim($value)"),
        ("{% 1 + 1 %}", "$trim($value)", "$value * 2"),
        ("{% $split('a', ',') %}", "$sum($value)", "$join($value)"),
        ("{% {'a': 1 = 1, 'b': 1 + 1} %}", "$value.a * 2", "$value.b * 2"),
    ] {
        assert!(is_doubtful(value, wrong) && !is_doubtful(value, right), "{value}");
    }
}

#[test]
fn an_expression_that_is_too_deep_is_a_caveat() {
    for start in ["-", "(1 + ", "$x := ", "[1 + "] {
        assert!(is_doubtful("a", &format!("1 + {}1", start.repeat(3_000))), "{start}");
    }
}

#[test]
fn an_intrinsic_function_needs_its_arguments() {
    for (wrong, right) in [
        ("States.UUID(1)", "States.UUID()"),
        ("States.MathAdd(1)", "States.MathRandom(1, 2, 3)"),
        (
            "States.MathAdd(1, States.UUID())",
            "States.MathAdd(1, States.ArrayLength(States.Array()))",
        ),
        ("States.Format('{} {}', $value)", r"States.Format('\{\} it\'s {}', $value)"),
    ] {
        let is_doubtful = |text: &str| {
            let state = json!({ "Type": "Pass", "Assign": { "result.$": text } });
            has(&using(&json!("a"), state, false), CaveatKind::InvalidValue)
        };
        assert!(is_doubtful(wrong) && !is_doubtful(right), "{wrong}");
    }
}
