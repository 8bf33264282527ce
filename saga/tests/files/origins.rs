//! Findings do not depend on names that look generated, nor on the layout.

use coordinator_saga::{Assumptions, read, workflow::FindingKind};
use serde_json::{Value, json};

use crate::{checked_with, template};

const NAMES: [&str; 7] =
    ["X", "X (1)", "X (2)", "X[1]", "X[2]", "wait for a signal", "X (without an id)"];

/// A step that is followed by two unguarded checks.
pub(crate) fn unguarded() -> String {
    let task = |name: &str, next: &str| json!({ "Type": "Task", "Resource": format!("${{{name}}}"), "TimeoutSeconds": 9, "Next": next });
    let mut states = json!({ "Done": { "Type": "Succeed" }, "Failed": { "Type": "Fail" } });
    states["ReserveStock"] = task("a", "ValidateCard");
    states["ValidateCard"] = task("b", "ValidateAddress");
    states["ValidateAddress"] = task("c", "Done");
    states["ReleaseStock"] = task("d", "Failed");
    states["ReleaseStock"]["Retry"] = json!([{ "ErrorEquals": ["States.ALL"] }]);
    states["ReserveStock"]["Catch"] =
        json!([{ "ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": "ReleaseStock" }]);
    format!("{:#}", json!({ "StartAt": "ReserveStock", "States": states }))
}

fn kinds(source: &str, saved: &Assumptions) -> Vec<FindingKind> {
    let report = checked_with(source, saved);
    let mut kinds: Vec<_> =
        report.defects.iter().chain(&report.requirements).map(|it| it.kind).collect();
    kinds.sort();
    kinds
}

#[test]
fn renaming_and_minifying_keep_the_findings() {
    for source in [&unguarded(), template("step-functions"), template("seata")] {
        let document = read(source, &Assumptions::default()).unwrap();
        let machine = &document.machines[0];
        let expected = kinds(source, &Assumptions::of(&document));
        for shift in 0..NAMES.len() {
            let rename = |name: &str| {
                let index =
                    machine.assumptions.iter().take(NAMES.len()).position(|it| it.task == name);
                index.map_or(name, |it| NAMES[(it + shift) % NAMES.len()]).to_owned()
            };
            let mut text = serde_json::from_str::<Value>(source).unwrap().to_string();
            let mut saved = Assumptions::default();
            for row in &machine.assumptions {
                text = text
                    .replace(&json!(row.task).to_string(), &json!(rename(&row.task)).to_string());
                let mut assumption = row.assumption.clone();
                assumption.undoes = assumption.undoes.iter().map(|it| rename(it)).collect();
                saved.set(&machine.name, &rename(&row.task), assumption);
            }
            assert_eq!(kinds(&text, &saved), expected, "{text}");
        }
    }
}

#[test]
fn renaming_and_minifying_a_saga_file_keep_the_findings() {
    let source = |shift: Option<usize>, defaults: &Value, is_parallel: bool| {
        let name = |index: usize| {
            let plain = || format!("Task{index}");
            json!(shift.map_or_else(plain, |it| NAMES[(index + it) % NAMES.len()].into()))
        };
        let mut steps = [json!({}), json!({}), json!({}), json!({}), json!({ "effect": false })];
        steps[0]["compensation"] = name(5);
        steps[1]["compensation"] = name(6);
        if is_parallel {
            steps[1]["after"] = json!([]);
        }
        let steps: Vec<_> = steps
            .iter()
            .enumerate()
            .map(|(index, step)| format!("{}: {step}", name(index)))
            .collect();
        let steps = steps.join(if shift.is_some() { "," } else { ",\n " });
        format!(r#"{{"version": 1, "defaults": {defaults}, "steps": {{{steps}}}}}"#)
    };
    let saved = Assumptions::default();
    for defaults in [json!({}), json!({ "timeout": "9s", "retries": 1 })] {
        for is_parallel in [false, true] {
            let expected = kinds(&source(None, &defaults, is_parallel), &saved);
            assert!(expected.windows(2).any(|it| it[0] == it[1]), "no findings could be merged");
            for shift in 0..NAMES.len() {
                let text = source(Some(shift), &defaults, is_parallel);
                assert_eq!(kinds(&text, &saved), expected, "{text}");
            }
        }
    }
}

#[test]
fn a_seata_state_may_have_the_name_of_an_added_one() {
    let advice = |name: &str| {
        let source = template("seata")
            .replace("[withdrawn] == true", "[amount] > 5")
            .replace("Failed", name);
        let report = checked_with(&source, &Assumptions::default());
        report.defects.iter().map(|it| it.fix.replace(name, "Failed")).collect::<Vec<_>>()
    };
    let expected = advice("Failed");
    assert_ne!(expected, [""; 0]);
    for name in ["GaveUp", "RolledBack", "NoChoiceMatched", "CompensationStateNotFound"] {
        assert_eq!(advice(name), expected, "{name}");
    }
}
