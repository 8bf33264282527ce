//! The semantics of Seata's engine, and the suggested fixes.

use coordinator_saga::{
    Assumptions, TaskRole, Verdict,
    workflow::FindingKind::{self, *},
};
use serde_json::{Value, json};

use crate::{checked, checked_with, kinds, template};

const UNKNOWN: &str = r#""$Exception{java.lang.Throwable}": "UN""#;

/// Returns a correct machine of two steps after a merge patch of its states. The status map of Pay is given as text,
/// because its order matters.
pub(crate) fn machine(patch: &Value, status: &str) -> String {
    let task = |next: &str, undo: &str| {
        let rules = json!([{ "Exceptions": ["java.lang.Throwable"], "Next": "Undo" }]);
        json!({ "Type": "ServiceTask", "CompensateState": undo, "Catch": rules, "Next": next })
    };
    let mut all = json!({
        "Reserve": task("Pay", "Release"),
        "Pay": task("Paid", "Refund"),
        "Paid": {
            "Type": "Choice",
            "Choices": [{ "Expression": "[paid] == true", "Next": "Done" }],
            "Default": "Undo",
        },
        "Release": { "Type": "ServiceTask" },
        "Refund": { "Type": "ServiceTask" },
        "Undo": { "Type": "CompensationTrigger", "Next": "Failed" },
        "Done": { "Type": "Succeed" },
        "Failed": { "Type": "Fail" },
    });
    all["Pay"]["Output"] = json!({ "paid": "$.#root" });
    all["Pay"]["Status"] = json!({ "STATUS": 0 });
    for (name, keys) in patch.as_object().unwrap() {
        keys.as_object().unwrap().iter().for_each(|(key, value)| all[name][key] = value.clone());
    }
    for (name, state) in all.as_object_mut().unwrap() {
        let keys: &[&str] = match state["Type"].as_str().unwrap() {
            "ServiceTask" => &["ServiceName", "ServiceMethod"],
            "ScriptTask" => &["ScriptContent"],
            "SubStateMachine" => &["StateMachineName"],
            _ => &[],
        };
        for key in keys {
            let value = if *key == "ServiceName" { "shop" } else { name };
            state.as_object_mut().unwrap().entry(*key).or_insert_with(|| value.into());
        }
    }
    let text = format!("{:#}", json!({ "Name": "M", "StartState": "Reserve", "States": all }));
    text.replace("\"STATUS\": 0", status)
}

pub(crate) const BOOLEAN: &str = r##""#root == true": "SU", "#root == false": "FA""##;

#[track_caller]
fn assert_kinds(patch: &Value, status: &str, expected: &[FindingKind]) {
    assert_eq!(kinds(&machine(patch, status)), expected, "{patch} {status}");
}

fn first_fix(source: &str) -> String {
    checked(source).defects.remove(0).fix
}

fn paid_if(expression: &str) -> Value {
    json!({ "Paid": { "Choices": [{ "Expression": expression, "Next": "Done" }] } })
}

fn catch(class: &str, next: &str) -> Value {
    json!({ "Pay": { "Catch": [{ "Exceptions": [class], "Next": next }] } })
}

#[test]
fn a_refusal_that_reaches_succeed_is_found_and_fixed() {
    let report = checked(template("seata"));
    let [defect] = &report.defects[..] else { panic!("{report:?}") };
    assert_eq!(
        (defect.kind, &defect.failures[..]),
        (IgnoredFailure, &["Deposit is refused".to_owned()][..])
    );
    let code: Vec<&str> = defect.fix.split('`').skip(1).step_by(2).collect();
    let fixed = template("seata")
        .replace("\"Next\": \"Done\"", &format!("\"Output\": {{{}}}, \"Next\": \"Test\"", code[0]))
        .replace("\"Done\": {", &format!("\"Test\": {}, \"Done\": {{", code[3]));
    assert_eq!(checked(&fixed).verdict, Verdict::Passed, "{fixed}");
}

#[test]
fn a_choice_follows_the_status_of_the_task_that_it_tests() {
    for expression in [
        "[paid]",
        "true==#root['paid']",
        "[paid] != false",
        "!([paid] == false)",
        "[paid] && [other] > 1",
    ] {
        assert_kinds(&paid_if(expression), BOOLEAN, &[]);
    }
    for expression in [
        "[paid] == false",
        "[paid] != null",
        "[other] == true",
        "[paid] || [other] > 1",
        "f([paid])",
        "[a] ? true : [b] && [paid]",
    ] {
        assert_kinds(&paid_if(expression), BOOLEAN, &[IgnoredFailure]);
    }
    let codes = format!(r##"{UNKNOWN}, "#root.code == 'OK'": "SU", "#root.code != 'OK'": "FA""##);
    assert_kinds(&paid_if("[paid].code == 'OK'"), &codes, &[]);
    assert_kinds(&paid_if("[paid].code != 'DECLINED'"), &codes, &[IgnoredFailure]);
    assert_kinds(
        &json!({ "Pay": { "Output": { "paid": "$.#root.other" } } }),
        BOOLEAN,
        &[IgnoredFailure],
    );
}

#[test]
fn a_choice_that_an_exception_also_reaches_can_take_any_branch() {
    let mut patch = catch("java.lang.Throwable", "Paid");
    patch["Paid"] = json!({ "Default": "Failed" });
    let defects = checked(&machine(&patch, BOOLEAN)).defects;
    assert!(
        defects.iter().any(|it| it.message.starts_with("Reserve and Pay stay applied")),
        "{defects:?}"
    );
}

#[test]
fn a_branch_must_compensate() {
    for (default, fix) in [
        (json!("Failed"), "In Paid, replace `\"Failed\"` with `\"Undo\"`"),
        (json!(null), "Add `\"Default\": \"Undo\"` to Paid"),
    ] {
        let source = machine(&json!({ "Paid": { "Default": default } }), BOOLEAN);
        assert_eq!((kinds(&source), &*first_fix(&source)), (vec![SkippedCompensation], fix));
    }
    let both = json!([{ "Expression": "[paid]", "Next": "Done" }, { "Expression": "![paid]", "Next": "Undo" }]);
    assert_kinds(&json!({ "Paid": { "Choices": both, "Default": null } }), BOOLEAN, &[]);
}

#[test]
fn a_result_with_the_status_un_may_have_taken_effect() {
    let status = r##""#root == true": "SU", "#root == false": "UN""##;
    assert_kinds(&json!({}), status, &[]);
    assert_kinds(&paid_if("[paid] != null"), status, &[IgnoredFailure]);
    let source = machine(&json!({ "Paid": { "Default": "Failed" } }), status);
    assert_eq!(first_fix(&source), "In Paid, replace `\"Failed\"` with `\"Undo\"`");
}

#[test]
fn a_result_without_a_status_bypasses_catch() {
    let source = machine(&json!({}), r##""#root == true": "SU""##);
    assert_eq!(kinds(&source), [UncaughtError]);
    assert!(first_fix(&source).contains(r##""#root == false": "FA""##));
}

#[test]
fn catch_follows_the_class_hierarchy() {
    assert_kinds(&catch("java.lang.Exception", "Undo"), BOOLEAN, &[]);
    for class in ["java.lang.RuntimeException", "java.io.IOException", "shop.Declined", "Throwable"]
    {
        let source = machine(&catch(class, "Undo"), BOOLEAN);
        assert_eq!(kinds(&source), [UncaughtError], "{class}");
        assert!(
            first_fix(&source)
                .ends_with(r#"`{"Exceptions": ["java.lang.Throwable"], "Next": "Undo"}`"#)
        );
    }
    let rule = |class: &str, next: &str| json!({ "Exceptions": [class], "Next": next });
    let (narrow, wide) = (rule("shop.Declined", "Failed"), rule("java.lang.Exception", "Undo"));
    assert_kinds(&json!({ "Pay": { "Catch": [wide, narrow] } }), BOOLEAN, &[]);
    let source = machine(&json!({ "Pay": { "Catch": [narrow, wide] } }), BOOLEAN);
    assert_eq!(
        first_fix(&source),
        "In the `Catch` of Pay, replace `\"Next\": \"Failed\"` with `\"Next\": \"Undo\"`"
    );
}

#[test]
fn an_exception_must_not_get_the_status_fa() {
    let retry = json!({ "Pay": { "Retry": [{ "MaxAttempts": 1 }] } });
    for (patch, status, kind) in [
        (
            json!({}),
            format!(r#"{BOOLEAN}, "$Exception{{java.lang.Exception}}": "FA""#),
            SkippedCompensation,
        ),
        (
            json!({}),
            format!(r#"{BOOLEAN}, "$Exception{{java.io.IOException}}": "FA""#),
            SkippedCompensation,
        ),
        // The result is null after an exception.
        (
            paid_if("[paid] != null"),
            r##""#root != null": "SU", "#root == null": "FA""##.into(),
            SkippedCompensation,
        ),
        (paid_if("[paid].ok"), r##""#root.ok": "SU", "!#root.ok": "FA""##.into(), UncaughtError),
        // Only the last attempt counts, and a failure to connect is FA by default.
        (retry, BOOLEAN.into(), SkippedCompensation),
    ] {
        let source = machine(&patch, &status);
        assert_eq!(kinds(&source), [kind], "{status}");
        assert!(first_fix(&source).starts_with(&format!("Make `{UNKNOWN}` the first entry")));
        assert_kinds(&patch, &format!("{UNKNOWN}, {status}"), &[]);
    }
    assert_kinds(&json!({}), &format!(r#""$Exception{{shop.Declined}}": "FA", {BOOLEAN}"#), &[]);
}

#[test]
fn an_update_without_a_compensation_blocks_the_whole_rollback() {
    let applied = |is_for_update: bool| {
        let source = machine(
            &json!({ "Pay": { "CompensateState": "", "IsForUpdate": is_for_update } }),
            BOOLEAN,
        );
        checked(&source)
            .defects
            .iter()
            .any(|it| it.message.starts_with("Reserve stays") && it.fix.contains("IsForUpdate"))
    };
    assert_eq!((applied(false), applied(true)), (false, true));
}

#[test]
fn only_the_server_or_a_retry_repeats_a_failed_compensation() {
    let volatile =
        |patch: Value| machine(&patch, BOOLEAN).replacen('{', "{\"IsPersist\": false,", 1);
    assert_eq!(kinds(&volatile(json!({}))), [FailedCompensation]);
    let caught = json!({ "Catch": [{ "Exceptions": ["java.lang.Throwable"], "Next": "Undo" }] });
    assert_eq!(
        kinds(&volatile(json!({ "Release": caught, "Refund": caught }))),
        [FailedCompensation]
    );
    let fix = first_fix(&volatile(json!({})));
    let retry = json!({ "Retry": [serde_json::from_str::<Value>(fix.split('`').nth(3).unwrap()).unwrap()] });
    assert_eq!(kinds(&volatile(json!({ "Release": retry, "Refund": retry }))), []);
}

#[test]
fn a_shared_compensation_undoes_each_step_separately() {
    let shared = json!({ "Pay": { "CompensateState": "Release" } });
    assert_kinds(&shared, BOOLEAN, &[]);
    assert_kinds(
        &shared,
        &format!(r#"{BOOLEAN}, "$Exception{{java.lang.Exception}}": "FA""#),
        &[SkippedCompensation],
    );
}

#[test]
fn an_asynchronous_failure_goes_unnoticed() {
    let source = machine(&json!({ "Reserve": { "IsAsync": true } }), BOOLEAN);
    assert_eq!(kinds(&source), [IgnoredFailure]);
    assert!(first_fix(&source).starts_with("Remove `IsAsync` from Reserve"));
}

#[test]
fn a_script_can_fail_but_is_not_retried() {
    let script = json!({ "Type": "ScriptTask", "Next": "Pay", "Retry": [{ "MaxAttempts": 1 }] });
    assert_kinds(
        &json!({ "Reserve": { "Next": "Price" }, "Price": script }),
        BOOLEAN,
        &[UncaughtError],
    );
}

#[test]
fn a_loop_has_two_items() {
    let each = json!({ "Collection": "$.[items]", "Parallel": 1 });
    assert_kinds(&json!({ "Reserve": { "Loop": each } }), BOOLEAN, &[]);
    let report = checked(&machine(&json!({ "Reserve": { "Loop": each, "Catch": null } }), BOOLEAN));
    assert!(
        report.defects.iter().any(|it| it.message.starts_with("Reserve[1] and Reserve[2] stay"))
    );
    assert!(report.bounds.iter().any(|it| it.contains("2 items")));
}

#[test]
fn a_sub_machine_compensates_itself_but_its_status_must_be_tested() {
    let mut patch =
        json!({ "Pay": { "Type": "SubStateMachine", "CompensateState": null, "Next": "Done" } });
    let fix = first_fix(&machine(&patch, ""));
    let code: Vec<&str> = fix.split('`').skip(1).step_by(2).collect();
    patch["Pay"]["Output"] = serde_json::from_str(&format!("{{{}}}", code[0])).unwrap();
    patch["Pay"]["Next"] = json!("Test");
    patch["Test"] = serde_json::from_str(code[3]).unwrap();
    assert_kinds(&patch, "", &[]);
}

#[test]
fn a_task_without_a_compensation_has_an_effect_unless_something_says_otherwise() {
    let source = |method: &str| {
        machine(
            &json!({ "Reserve": { "CompensateState": null, "ServiceMethod": method } }),
            BOOLEAN,
        )
    };
    for method in ["issueTicket", "getOrCreateCart", "checkOut", "loadFunds"] {
        assert_eq!(kinds(&source(method)), [NoCompensation], "{method}");
    }
    assert_eq!(kinds(&source("getStock")), []);
    let mut saved = Assumptions::default();
    saved.set("M", "Reserve", TaskRole::NoEffect.into());
    assert_eq!(checked_with(&source("issueTicket"), &saved).verdict, Verdict::Passed);
    saved.set("M", "Pay", TaskRole::NoEffect.into());
    assert_eq!(checked_with(&source("issueTicket"), &saved).verdict, Verdict::Invalid);
}

#[test]
fn the_tasks_after_a_trigger_may_be_skipped() {
    let patch = json!({
        "Reserve": { "CompensateState": null },
        "Undo": { "Next": "Release" },
        "Release": { "Next": "Failed" },
    });
    let saved = Assumptions::parse(
        "version: 1\nmachines: {M: {Release: {role: compensation, undoes: Reserve}}}",
    );
    let report = checked_with(&machine(&patch, BOOLEAN), &saved.unwrap());
    assert!(report.defects.iter().any(|it| it.fix.contains("skip the states after a trigger")));
}
