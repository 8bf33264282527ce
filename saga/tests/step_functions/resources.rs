//! The evidence of resources, and the waits that they imply.

use coordinator_saga::workflow::FindingKind::{Deadline, EndlessLoop, NoCompensation, NotAwaited};
use serde_json::{Value, json};

use crate::{claims, defects, order, retried, step};

/// Returns a saga of the step `A` and the task `B` that follows its failure, with these actions and arguments.
fn pair(actions: [&str; 2], arguments: [Value; 2]) -> Value {
    let mut definition = order(json!({
        "ReserveStock": step("A", "ReleaseStock"),
        "A": step("Done", "B"),
        "B": retried("ReleaseStock"),
        "ChargeCard": null,
        "RefundCard": null,
    }));
    definition["States"]["ReleaseStock"]["Resource"] = json!("${ReleaseStock}");
    for ((name, action), arguments) in ["A", "B"].into_iter().zip(actions).zip(arguments) {
        definition["States"][name]["Resource"] = json!(format!("arn:aws:states:::{action}"));
        definition["States"][name]["Parameters"] = arguments;
        definition["States"][name]["Catch"]
            .get_mut(0)
            .into_iter()
            .for_each(|it| it["ResultPath"] = Value::Null);
        definition["States"][name].as_object_mut().unwrap().retain(|_, it| !it.is_null());
    }
    definition
}

#[test]
fn resources_pair_tasks_whose_names_say_nothing() {
    let row = |field: &str, table: &str, kind: &str| json!({ "TableName": table, field: { "id": { "S.$": "$.id" }, "kind": { "S": kind } } });
    let rows = |table, kind| {
        pair(
            ["dynamodb:putItem", "dynamodb:deleteItem"],
            [row("Item", "t", "seat"), row("Key", table, kind)],
        )
    };
    assert_eq!(defects(&rows("t", "seat")), []);
    assert_eq!(defects(&rows("other", "seat")), [NoCompensation]);
    assert_eq!(defects(&rows("t", "meal")), [NoCompensation]);
    let actions = |undo| pair(["aws-sdk:eks:createCluster", undo], [json!({}), json!({})]);
    assert_eq!(defects(&actions("aws-sdk:eks:deleteCluster")), []);
    assert_eq!(defects(&actions("aws-sdk:eks:describeCluster")), [NoCompensation]);
    assert_eq!(claims(&actions("aws-sdk:eks:deleteAddon")), ["B undoes A"]);
    let functions = ["BookSeat", "CancelSeat"].map(|it| json!({ "FunctionName": it }));
    assert_eq!(defects(&pair(["lambda:invoke"; 2], functions)), []);
}

#[test]
fn a_function_that_contradicts_the_name_is_questioned() {
    for (function, is_plain) in [
        ("refund-card", true),
        ("payments", true),
        ("release-stock", false),
        ("send-email", false),
        ("charge-card", false),
    ] {
        let mut definition = order(json!({}));
        for (name, own) in [
            ("ReserveStock", "reserve-stock"),
            ("ChargeCard", "charge-card"),
            ("ReleaseStock", "release-stock"),
            ("RefundCard", function),
        ] {
            definition["States"][name]["Resource"] =
                json!(format!("arn:aws:lambda:r:1:function:{own}"));
        }
        assert_eq!(claims(&definition).is_empty(), is_plain, "{function}");
    }
}

#[test]
fn a_call_that_only_starts_its_work_is_not_awaited() {
    for (resource, arguments, is_awaited) in [
        ("states:startExecution", json!({}), false),
        ("states:startExecution.sync:2", json!({}), true),
        ("lambda:invoke", json!({ "InvocationType": "Event" }), false),
        ("lambda:invoke", json!({ "InvocationType": "DryRun" }), false),
        ("lambda:invoke", json!({ "InvocationType": "RequestResponse" }), true),
    ] {
        for name in ["ChargeCard", "RefundCard"] {
            let mut definition = order(json!({}));
            let state = &mut definition["States"][name];
            (state["Resource"], state["Parameters"]) =
                (json!(format!("arn:aws:states:::{resource}")), arguments.clone());
            state["Parameters"]["FunctionName"] = json!("${Function}");
            state["TimeoutSeconds"] = json!(60);
            assert_eq!(
                defects(&definition),
                Vec::from_iter((!is_awaited).then_some(NotAwaited)),
                "{name}: {resource}"
            );
        }
    }
}

#[test]
fn polling_needs_a_counter() {
    let rule = |variable: &str, next: &str| json!({ "Variable": variable, "NumericGreaterThan": 9, "Next": next });
    let ready = json!({ "Variable": "$.job", "StringEquals": "ready", "Next": "Done" });
    let polling = |rules: Value| {
        order(json!({
            "ChargeCard": step("Pause", "RefundCard"),
            "Pause": { "Type": "Wait", "Seconds": 5, "Next": "GetJob" },
            "GetJob": step("Test", "RefundCard"),
            "Test": { "Type": "Choice", "Choices": rules, "Default": "Pause" },
        }))
    };
    assert_eq!(defects(&polling(json!([ready]))), [EndlessLoop]);
    assert_eq!(defects(&polling(json!([ready, rule("$.attempts", "RefundCard")]))), []);
    assert_eq!(claims(&polling(json!([ready, rule("$.n", "RefundCard")]))), ["Pause always ends"]);
}

#[test]
fn the_timeouts_of_functions_in_the_template_decide_the_deadline() {
    let mut definition = order(json!({}));
    definition["TimeoutSeconds"] = json!(120);
    let sam = |global: Value, own: Value| {
        let substitutions = json!({ "Function": { "Fn::GetAtt": ["Worker", "Arn"] } });
        json!({ "Globals": { "Function": global }, "Resources": {
            "Worker": { "Type": "AWS::Serverless::Function", "Properties": own },
            "Saga": { "Type": "AWS::Serverless::StateMachine", "Properties": {
                "Definition": definition, "DefinitionSubstitutions": substitutions,
            }},
        }})
    };
    let timeout = |seconds: Value| json!({ "Timeout": seconds });
    assert_eq!(defects(&sam(json!({}), json!({}))), []);
    assert_eq!(defects(&sam(timeout(json!(60)), timeout(json!(10)))), []);
    assert_eq!(defects(&sam(timeout(json!(60)), json!({}))), [Deadline]);
    let unknown = sam(json!({}), timeout(json!({ "Ref": "Limit" })));
    assert_eq!(crate::denied(&unknown.to_string()).defects[0].kind, Deadline);
}

#[test]
fn a_step_that_is_named_like_a_compensation_stays_on_the_successful_path() {
    let rule = json!({ "Variable": "$.isRepeat", "BooleanEquals": true, "Next": "Done" });
    let mut definition = order(json!({
        "Test": { "Type": "Choice", "Choices": [rule], "Default": "ReserveStock" },
        "ChargeCard": step("CancelReminder", "RefundCard"),
        "CancelReminder": retried("Done"),
    }));
    definition["StartAt"] = json!("Test");
    let report = crate::report(&definition);
    assert!(
        report.defects.iter().any(|it| it.message.ends_with("of CancelReminder is not caught"))
    );
}
