//! The endings of Seata machines, and the notes on what is not checked.

use coordinator_saga::{Assumptions, Verdict, workflow::FindingKind::UncaughtError};
use serde_json::{Value, json};

use crate::{
    checked, checked_with, kinds,
    seata::{BOOLEAN, machine},
};

fn has_note(patch: &Value, text: &str) -> bool {
    checked(&machine(patch, BOOLEAN)).bounds.iter().any(|it| it.contains(text))
}

#[test]
fn a_final_check_must_succeed_but_a_notification_need_not() {
    for (method, expected) in [("checkRisk", &[UncaughtError][..]), ("notifyUser", &[])] {
        let patch = json!({ "Done": { "Type": "ServiceTask", "ServiceMethod": method } });
        assert_eq!(kinds(&machine(&patch, BOOLEAN)), expected, "{method}");
    }
}

#[test]
fn a_branch_that_skips_steps_is_questioned() {
    let choices = json!([{ "Expression": "[ok]", "Next": "Pay" }]);
    let test = json!({ "Type": "Choice", "Choices": choices, "Default": "Done" });
    let patch = json!({ "Reserve": { "Next": "Test" }, "Test": test });
    let (source, mut saved) = (machine(&patch, BOOLEAN), Assumptions::default());
    assert_eq!(checked(&source).verdict, Verdict::Inconclusive);
    saved.set_answer("M", "Test gives up at Done", Some(true));
    assert_eq!(checked_with(&source, &saved).verdict, Verdict::Defects);
    saved.set_answer("M", "Test gives up at Done", Some(false));
    let report = checked_with(&source, &saved);
    assert!(report.bounds.iter().any(|it| it.contains("from `Test` to `Done` skips steps")));
    assert!(!has_note(&json!({}), "skips steps"));
}

#[test]
fn a_rollback_that_ends_in_succeed_is_not_a_success() {
    let patch = json!({
        "Undo": { "Next": "Tell" },
        "Tell": { "Type": "ServiceTask", "ServiceMethod": "notifyUser", "Next": "Done" },
    });
    assert_eq!(kinds(&machine(&patch, BOOLEAN)), []);
}

#[test]
fn a_key_without_an_effect_is_noted() {
    let retry = json!([{ "MaxAttempts": 1 }]);
    let repeat =
        json!({ "Collection": "$.[items]", "Parallel": 1, "CompletionCondition": "[done]" });
    for (keys, text) in [
        (json!({ "Type": "ScriptTask" }), "`CompensateState`"),
        (json!({ "Type": "SubStateMachine", "Retry": retry }), "`Retry`"),
        (json!({ "IsAsync": true }), "`Status`"),
        (json!({ "IsForUpdate": "true" }), "`IsForUpdate`"),
        (json!({ "Loop": repeat }), "`CompletionCondition`"),
    ] {
        assert!(has_note(&json!({ "Pay": keys }), text), "{text}");
    }
    assert!(has_note(&json!({ "Refund": { "Next": "Failed" } }), "`Next` and `Catch` of `Refund`"));
}
