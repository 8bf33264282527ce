//! Seata files that get no verdict, and the format of the first designer.

use coordinator_saga::{Assumptions, Verdict, read, workflow::FindingKind};
use serde_json::json;

use crate::{
    assert_error, checked, kinds,
    seata::{BOOLEAN, machine},
    template,
};

pub(crate) const DIAGRAM: &str = r#"{"nodes": [
{"id": "s", "stateType": "Start", "stateProps": {"StateMachine": {"Name": "Drawn"}}},
{"id": "p", "stateType": "ServiceTask", "stateId": "Pay", "x": 100, "y": 100, "size": "110*48"},
{"id": "c", "stateType": "Catch", "x": 160, "y": 120, "size": "40*40"},
{"id": "r", "stateType": "Compensation", "stateId": "Refund"},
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
