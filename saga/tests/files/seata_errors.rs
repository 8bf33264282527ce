//! Seata files that get no verdict, and the format of the first designer.

use coordinator_saga::{Assumptions, Model, Verdict, read, workflow::FindingKind};
use serde_json::json;

use crate::{
    assert_error, checked, kinds,
    seata::{BOOLEAN, machine},
    template,
};

pub(crate) const DIAGRAM: &str = r#"{"nodes": [
{"id": "s", "stateType": "Start", "stateProps": {"StateMachine": {"Name": "Drawn"}}},
{"id": "p", "stateType": "ServiceTask", "stateId": "Pay", "stateProps": {"ServiceName": "shop", "ServiceMethod": "pay"}, "x": 100, "y": 100, "size": "110*48"},
{"id": "c", "stateType": "Catch", "x": 160, "y": 120, "size": "40*40"},
{"id": "r", "stateType": "Compensation", "stateId": "Refund", "stateProps": {"ServiceName": "shop", "ServiceMethod": "refund"}},
{"id": "q", "stateType": "Choice", "stateId": "Keep"},
{"id": "t", "stateType": "CompensationTrigger", "stateId": "Undo"},
{"id": "d", "stateType": "Succeed", "stateId": "Done"}
], "edges": [
{"source": "s", "target": "p"},
{"source": "p", "target": "r"},
{"source": "p", "target": "q"},
{"source": "q", "target": "d", "stateProps": {"Expression": "[keep]"}},
{"source": "q", "target": "t", "stateProps": {"Default": true}},
{"source": "c", "target": "t", "stateProps": {"Exceptions": ["java.lang.Throwable"]}}
]}"#;

#[test]
fn a_diagram_is_read_like_its_states() {
    let report = checked(DIAGRAM);
    assert_eq!((&*report.name, report.verdict), ("Drawn", Verdict::Passed));
    let narrow = DIAGRAM.replace("java.lang.Throwable", "shop.Declined");
    assert_eq!(
        (kinds(&narrow), checked(&narrow).defects[0].line),
        (vec![FindingKind::UncaughtError], 3)
    );
    assert_error(&DIAGRAM.replace("160", "180"), 4, "touches no `ServiceTask`");
    assert_error(&DIAGRAM.replace("\"target\": \"r\"", "\"target\": \"x\""), 11, "not a node");
    assert_error(&DIAGRAM.replace("Refund", "Pay"), 5, "duplicate state `Pay`");
}

#[test]
fn an_unsupported_or_wrong_construct_is_an_error_on_its_line() {
    for (patch, marker, text) in [
        (json!({ "Split": { "Type": "Fork" } }), "Fork", "`Fork` is not supported"),
        (json!({ "Pay": { "Next": "Payd" } }), "Payd", "not a state; did you mean"),
        (json!({ "Pay": { "CompensateState": "Gone" } }), "Gone", "not a state"),
        (json!({ "Pay": { "CompensateState": "Done" } }), "\"Pay\": {", "not a task"),
        (json!({ "Paid": { "Next": "Refund" } }), "\"Next\": \"Refund", "overrides its `Choices`"),
        (json!({ "Pay": { "Retry": [{}] } }), "{}", "needs the key `MaxAttempts`"),
        (json!({ "Pay": { "Catch": "all" } }), "all", "must be a list"),
        (json!({ "Reserve": { "Status": { "true": "OK" } } }), "OK", "`SU`, `FA` or `UN`"),
        (
            json!({ "Refund": { "Status": { "$Exception{a.B}": "SU" } } }),
            "a.B",
            "maps no result to `SU`",
        ),
    ] {
        let source = machine(&patch, BOOLEAN);
        let (_, line) = source.lines().zip(1..).find(|(text, _)| text.contains(marker)).unwrap();
        assert_error(&source, line - u32::from(marker == "a.B"), text);
    }
    assert_error(
        &template("seata").replace("StartState", "Start"),
        1,
        "needs the key `StartState`",
    );
}

/// Returns the message of a machine's error, which is empty if it has none.
fn error(source: &str) -> String {
    match read(source, &Assumptions::default()).unwrap().machines.remove(0).model {
        Model::Invalid(error) => error.message,
        _ => String::new(),
    }
}

#[test]
fn a_machine_that_seata_cannot_run_is_an_error() {
    let script = |key: &str, value: &str| json!({ "Type": "ScriptTask", key: value });
    let call = |name: &str| json!({ "Type": "SubStateMachine", "StateMachineName": name });
    for (state, keys, expected) in [
        ("Pay", json!({ "ServiceName": null }), "without `ServiceName`"),
        ("Refund", json!({ "ServiceMethod": " " }), "without `ServiceMethod`"),
        ("Refund", json!({ "ServiceMethod": "TODO" }), "not a placeholder"),
        ("Refund", json!({ "ServiceName": "-" }), "not a placeholder"),
        ("Pay", json!({ "ServiceType": "SpringBean", "ServiceMethod": "" }), "`ServiceMethod`"),
        ("Pay", json!({ "ServiceName": 7 }), "`ServiceName` must be a string"),
        ("Pay", json!({ "ServiceMethod": ["pay"] }), "`ServiceMethod` must be a string"),
        ("Pay", json!({ "Comment": true }), "`Comment` must be a string"),
        ("Failed", json!({ "ErrorCode": 500 }), "`ErrorCode` must be a string"),
        ("Failed", json!({ "Message": {} }), "`Message` must be a string"),
        ("Failed", json!({ "Next": "Gone" }), "not a state"),
        ("Pay", json!({ "Input": "$.[id]" }), "`Input` must be a list"),
        ("Pay", json!({ "Input": [{ "id": "$id" }] }), "cannot evaluate `$id`"),
        ("Pay", json!({ "Output": { "paid": "$#root" } }), "cannot evaluate"),
        ("Pay", json!({ "Output": [] }), "`Output` must be"),
        ("Pay", json!({ "ParameterTypes": "int" }), "`ParameterTypes` must be a list"),
        ("Pay", json!({ "Extensions": [] }), "`Extensions` must be"),
        ("Pay", json!({ "Retry": [{ "MaxAttempts": "3" }] }), "without quotes"),
        ("Pay", json!({ "Catch": [{ "Next": "Undo" }] }), "needs the key `Exceptions`"),
        ("Pay", json!({ "Catch": [{ "Exceptions": [] }] }), "needs the key `Next`"),
        ("Pay", json!({ "Loop": {} }), "without `Parallel`"),
        ("Pay", json!({ "Loop": { "Parallel": 1, "Collection": [1] } }), "`Collection` must be"),
        ("Paid", json!({ "Choices": null }), "`Choices` must be a list"),
        ("Paid", json!({ "Choices": [{ "Next": "Done" }] }), "needs the key `Expression`"),
        ("Pay", script("ScriptContent", ""), "without `ScriptContent`"),
        ("Pay", script("ScriptType", "python"), "`groovy`, `js` or `javascript`"),
        ("Pay", call(""), "without `StateMachineName`"),
        ("Pay", call("M"), "calls its own machine"),
    ] {
        let message = error(&machine(&json!({ state: keys }), BOOLEAN));
        assert!(message.contains(expected), "{keys}: {message}");
    }

    for (state, keys) in [
        ("Pay", json!({ "ServiceType": "Http", "ServiceMethod": null })),
        ("Pay", script("ScriptType", "Groovy")),
        ("Unused", json!({ "Type": "ServiceTask", "ServiceMethod": null })),
    ] {
        assert_eq!(error(&machine(&json!({ state: keys }), BOOLEAN)), "", "{keys}");
    }

    for (entry, is_valid) in [
        (r#""RecoverStrategy": "forward""#, false),
        (r#""RecoverStrategy": "Compensate""#, true),
        (r#""RecoverStrategy": """#, true),
        (r#""Version": 1"#, false),
        (r#""Version": "1""#, true),
    ] {
        let source = machine(&json!({}), BOOLEAN).replacen('{', &format!("{{{entry},"), 1);
        assert_eq!(error(&source).is_empty(), is_valid, "{entry}");
    }
}

#[test]
fn an_unknown_key_has_no_effect_but_is_reported() {
    let report = checked(
        &template("seata").replace("\"Catch\"", "\"catches\"").replace("\"Output", "\"Outpt"),
    );
    assert!(report.defects.iter().any(|it| it.kind == FindingKind::UncaughtError));
    assert!(
        report
            .bounds
            .iter()
            .any(|it| it.contains("`Outpt` on line 12") && it.contains("mean `Output`"))
    );
}

#[test]
fn two_writes_without_compensations_are_defects() {
    let patch =
        json!({ "Reserve": { "CompensateState": null }, "Pay": { "CompensateState": null } });
    let report = checked(&machine(&patch, BOOLEAN));
    assert_eq!((report.verdict, report.assumptions.len()), (Verdict::Defects, 2));
}

#[test]
fn the_model_has_no_expressions_or_comments() {
    let document = read(template("seata"), &Assumptions::default()).unwrap();
    let model =
        serde_json::to_string(document.machines[0].workflow().unwrap().definition()).unwrap();
    assert!(
        ["#root", "withdrawn", "Moves money", "TRANSFER_FAILED"]
            .iter()
            .all(|it| !model.contains(it))
    );
}
