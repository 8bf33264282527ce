//! A defect that every step has costs a fixed number of checks.

use std::fmt::Write;

use coordinator_saga::{Assumptions, Fixed, Settings, suggest_fixes};
use serde_json::{Value, json};

use crate::confirmed::review;
use crate::{checked, fixes::fixed};

fn draft(steps: usize) -> String {
    (0..steps).fold("version: 1\nsteps:\n".into(), |mut text, step| {
        writeln!(text, "  S{step}: {{ service: V{step} }}").unwrap();
        text
    })
}

fn next(step: usize, steps: usize) -> String {
    if step + 1 < steps { format!("BookItem{}", step + 1) } else { "Done".into() }
}

/// Returns a definition in which only the last step has a catcher, and no step has a timeout.
fn step_functions(steps: usize) -> Value {
    let mut states = json!({ "Done": { "Type": "Succeed" }, "Failed": { "Type": "Fail" } });
    for step in 0..steps {
        let (book, cancel) = (format!("BookItem{step}"), format!("CancelItem{step}"));
        let earlier =
            step.checked_sub(1).map_or_else(|| "Failed".into(), |it| format!("CancelItem{it}"));
        states[&book] = json!({
            "Type": "Task",
            "Resource": "arn:aws:states:::lambda:invoke.waitForTaskToken",
            "Parameters": { "FunctionName": book, "Payload": { "token.$": "$$.Task.Token" } },
            "ResultPath": null,
            "Next": next(step, steps),
        });
        let function = format!("arn:aws:lambda:r:1:function:{cancel}");
        states[&cancel] =
            json!({ "Type": "Task", "Resource": function, "ResultPath": null, "Next": earlier });
        if step + 1 == steps {
            states[&book]["Catch"] =
                json!([{ "ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": cancel }]);
        }
    }
    json!({ "StartAt": "BookItem0", "States": states })
}

/// Returns a state machine without catchers.
fn seata(steps: usize) -> Value {
    let mut states = json!({ "Done": { "Type": "Succeed" } });
    for step in 0..steps {
        let task = |method| json!({ "Type": "ServiceTask", "ServiceName": format!("s{step}"), "ServiceMethod": method });
        let (mut book, cancel) = (task("book"), format!("CancelItem{step}"));
        book["CompensateState"] = json!(cancel);
        book["Next"] = json!(next(step, steps));
        states[format!("BookItem{step}")] = book;
        states[cancel] = task("cancel");
    }
    json!({ "Name": "Long", "StartState": "BookItem0", "States": states })
}

#[track_caller]
fn assert_fixed_within(source: &str, checks: u32) -> Fixed {
    let result = fixed(source);
    let titles: Vec<_> = result.applied.iter().map(|it| &it.title).collect();
    assert!(!titles.is_empty() && result.checks <= checks, "{} checks: {titles:?}", result.checks);
    assert_eq!(checked(&result.source).defects, []);
    result
}

#[test]
fn a_long_saga_file_gets_its_compensations_at_once_and_one_default_timeout() {
    let source = assert_fixed_within(&draft(12), 2).source;
    assert_eq!((source.matches("UndoS").count(), source.matches("timeout").count()), (12, 1));
}

#[test]
fn a_long_step_functions_definition_gets_its_catchers_and_timeouts_at_once() {
    assert_fixed_within(&format!("{:#}", step_functions(8)), 3);
}

#[test]
fn a_long_seata_machine_gets_its_catchers_at_once() {
    assert_fixed_within(&format!("{:#}", seata(12)), 1);
}

#[test]
fn one_suggestion_removes_the_same_defect_of_every_step() {
    let (source, saved) = (format!("{:#}", seata(12)), Assumptions::default());
    let mut review = review(&source, &saved, Settings::default()).unwrap();
    suggest_fixes(&source, &saved, Settings::default(), &mut review);
    let [fix] = &review.machines[0].fixes[..] else { panic!("{:#?}", review.machines[0].fixes) };
    assert_eq!(fix.defects.len(), 12);
    assert_eq!(checked(&fix.apply(&source).unwrap()).defects, []);
}

#[test]
fn a_step_that_cannot_be_edited_does_not_keep_the_others_from_their_fix() {
    let source = draft(12).replace("{ service: V0 }", "&first { service: V0 }");
    let result = fixed(&source.replace("{ service: V1 }", "*first"));
    assert!((2..12).all(|it| result.source.contains(&format!("UndoS{it}"))), "{}", result.source);
    assert!(result.checks <= 6, "{} checks", result.checks);
}

#[test]
fn a_shared_fix_does_not_roll_back_past_a_step_without_a_compensation() {
    let source = draft(7).replace("{ service: V0 }", "&first { service: V0 }") + "  Last: *first\n";
    let result = fixed(&source);
    assert!(!result.source.contains("compensation"), "{}", result.source);
}
