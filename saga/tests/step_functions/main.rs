//! Tests of the Step Functions importer.
#![cfg(test)]

mod caveats;
#[path = "../support/confirmed.rs"]
mod confirmed;
mod data;
mod doubts;
mod endings;
mod fixes;
mod harmless_fixes;
mod hidden_defects;
mod invalid;
mod missing_inputs;
mod outages;
mod premises;
mod preserving_fixes;
mod questions;
mod reads;
mod resources;
mod roles;
mod safe_fixes;
mod samples;
mod semantics;
mod templates;
mod values;

use coordinator_saga::{
    Assumptions, CaveatKind, Machine, MachineReview, Model, Settings, Verdict, read,
    workflow::FindingKind,
};
use serde_json::{Value, json};

use confirmed::review;

/// Returns a task that ends its branch if `next` is empty, with some more fields.
fn task(next: &str, fields: Value) -> Value {
    let mut task = json!({ "Type": "Task", "Resource": "${Function}" });
    let end = if next.is_empty() { json!({ "End": true }) } else { json!({ "Next": next }) };
    for object in [end, fields] {
        let Value::Object(fields) = object else { panic!("expected an object") };
        task.as_object_mut().unwrap().extend(fields);
    }
    task
}

fn catch(error: &str, next: &str) -> Value {
    json!({ "ErrorEquals": [error], "Next": next, "ResultPath": null })
}

/// Returns a task that catches every error.
fn step(next: &str, handler: &str) -> Value {
    task(next, json!({ "Catch": [catch("States.ALL", handler)] }))
}

/// Returns a task that retries every error.
fn retried(next: &str) -> Value {
    task(next, json!({ "Retry": [{ "ErrorEquals": ["States.ALL"] }] }))
}

fn branch(name: &str, state: Value) -> Value {
    let mut branch = json!({ "StartAt": name });
    branch["States"][name] = state;
    branch
}

/// Returns a saga without defects, with some states replaced or added. A null removes a state.
fn order(changes: Value) -> Value {
    let mut definition = json!({ "StartAt": "ReserveStock", "States": {
        "ReserveStock": step("ChargeCard", "ReleaseStock"),
        "ChargeCard": step("Done", "RefundCard"),
        "RefundCard": retried("ReleaseStock"),
        "ReleaseStock": retried("Failed"),
        "Done": { "Type": "Succeed" },
        "Failed": { "Type": "Fail" },
    }});
    let Value::Object(changes) = changes else { panic!("expected an object") };
    let states = definition["States"].as_object_mut().unwrap();
    states.extend(changes);
    states.retain(|_, state| !state.is_null());
    definition
}

/// Makes the catcher of `ChargeCard` pass on only the error.
fn dropping_input(mut definition: Value) -> Value {
    definition["States"]["ChargeCard"]["Catch"][0].as_object_mut().unwrap().remove("ResultPath");
    definition
}

/// Parses the lines of an assumptions file for a standalone definition.
fn saved(tasks: &str) -> Assumptions {
    Assumptions::parse(&format!("{{ version: 1, machines: {{ StateMachine: {{ {tasks} }} }} }}"))
        .unwrap()
}

fn machine(definition: &Value) -> Machine {
    read(&format!("{definition:#}"), &Assumptions::default()).unwrap().machines.remove(0)
}

fn report_with(definition: &Value, saved: &Assumptions) -> MachineReview {
    reviewed(definition, saved)
}

fn report(definition: &Value) -> MachineReview {
    report_with(definition, &Assumptions::default())
}

fn reviewed(definition: &Value, saved: &Assumptions) -> MachineReview {
    review(&format!("{definition:#}"), saved, Settings::default()).unwrap().machines.remove(0)
}

/// Returns whether a saga passes once the alert that a fix may have added has a topic.
fn is_repaired(review: &MachineReview) -> bool {
    let lacks_topic = review.caveats.iter().all(|it| it.kind == CaveatKind::PlaceholderTopic);
    review.verdict == Verdict::Passed || (review.has_caveats() && lacks_topic)
}

/// Makes JSONata the language of a definition. The catchers that keep their input still do.
fn in_jsonata(mut definition: Value) -> Value {
    definition["QueryLanguage"] = json!("JSONata");
    let states = definition["States"].as_object_mut().unwrap().values_mut();
    for catcher in states.filter_map(|state| state.get_mut("Catch")?.as_array_mut()).flatten() {
        if catcher.as_object_mut().unwrap().remove("ResultPath").is_some() {
            catcher["Output"] = json!("{% $states.input %}");
        }
    }
    definition
}

/// Returns the claims of the open questions.
fn claims(definition: &Value) -> Vec<String> {
    let questions = reviewed(definition, &Assumptions::default()).questions;
    questions.into_iter().map(|it| it.claim).collect()
}

/// Returns the check of a file after a no to its only question, other than that about an alarm.
#[track_caller]
fn denied(source: &str) -> MachineReview {
    let checked = |saved: &Assumptions| {
        coordinator_saga::review(source, saved, Settings::default()).unwrap().machines.remove(0)
    };
    let mut saved = Assumptions::default();
    saved.set_answer(&checked(&saved).name, "an alarm watches failed executions", Some(true));
    let open = checked(&saved);
    let [question] = &open.questions[..] else { panic!("{open:?}") };
    saved.set_answer(&open.name, &question.claim, Some(false));
    checked(&saved)
}

/// Returns the kinds of the defects of a saga.
#[track_caller]
fn defects(definition: &Value) -> Vec<FindingKind> {
    let report = report(definition);
    let is_decided = matches!(report.verdict, Verdict::Passed | Verdict::Defects);
    assert!(is_decided || report.has_caveats(), "{}", report.summary);
    report.defects.iter().map(|it| it.kind).collect()
}

/// Returns the line and the message of the error in the first state machine of a file.
#[track_caller]
fn error(source: &str) -> (u32, String) {
    let error =
        match read(source, &Assumptions::default()).map(|mut it| it.machines.remove(0).model) {
            Err(error) | Ok(Model::Invalid(error)) => error,
            Ok(model) => panic!("expected an error, but got {model:?}"),
        };
    (error.line, error.message)
}
