//! Fixes sagas in which one required step has no compensation, and follows the edited text without the checker.

use std::collections::BTreeSet;

use coordinator_saga::{Assumptions, Settings};
use serde_json::{Value, json};

use crate::confirmed::{fix_all, review};

/// Each step and its compensation.
const STEPS: [[&str; 2]; 4] = [
    ["ChargeCard", "RefundCard"],
    ["ShipParcel", "CancelParcel"],
    ["BookSeat", "CancelSeat"],
    ["ReserveRoom", "ReleaseRoom"],
];

fn fixed(source: &str, saved: &Assumptions) -> String {
    fix_all(source, saved, Settings::default(), None).unwrap().source
}

/// Returns every string in a state and in the states that it names.
fn reach(states: &Value, start: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let mut pending = vec![&states[start]];
    while let Some(value) = pending.pop() {
        match value {
            Value::String(name) if names.insert(name.clone()) => pending.push(&states[name]),
            Value::Array(items) => pending.extend(items),
            Value::Object(fields) => pending.extend(fields.values()),
            _ => {}
        }
    }
    names
}

/// Returns a definition in which only the steps up to the lasting one have a catcher.
fn step_functions(lasting: usize) -> Value {
    let mut states = json!({ "Done": { "Type": "Succeed" }, "Failed": { "Type": "Fail" } });
    let mut rollback = "Failed";
    for (index, [step, undo]) in STEPS.into_iter().enumerate().take(lasting + 2) {
        if index < lasting {
            let retry = json!([{ "ErrorEquals": ["States.ALL"] }]);
            states[undo] =
                json!({ "Type": "Task", "Resource": undo, "Retry": retry, "Next": rollback });
            rollback = undo;
        }

        let next = if index > lasting { "Done" } else { STEPS[index + 1][0] };
        states[step] = json!({ "Type": "Task", "Resource": step, "Next": next });
        if index <= lasting {
            states[step]["Catch"] =
                json!([{ "ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": rollback }]);
        }
    }
    json!({ "StartAt": STEPS[0][0], "States": states })
}

/// Returns a definition in which the step after the lasting one has no catcher.
fn seata(lasting: usize) -> Value {
    let mut states = json!({
        "Done": { "Type": "Succeed" },
        "Failed": { "Type": "Fail" },
        "Trigger": { "Type": "CompensationTrigger", "Next": "Failed" },
    });
    let call =
        |name| json!({ "Type": "ServiceTask", "ServiceName": "shop", "ServiceMethod": name });
    for (index, [step, undo]) in STEPS.into_iter().enumerate().take(lasting + 2) {
        states[step] = call(step);
        states[step]["Next"] = json!(if index > lasting { "Done" } else { STEPS[index + 1][0] });
        if index != lasting {
            states[undo] = call(undo);
            states[step]["CompensateState"] = json!(undo);
        }
        if index <= lasting {
            states[step]["Catch"] =
                json!([{ "Exceptions": ["java.lang.Throwable"], "Next": "Trigger" }]);
        }
    }
    json!({ "Name": "Shop", "StartState": STEPS[0][0], "States": states })
}

/// Returns the strings that the step after the lasting one leads to, once the definition has been fixed.
fn after_fixes(definition: &Value, lasting: usize) -> BTreeSet<String> {
    let source = fixed(&format!("{definition:#}"), &Assumptions::default());
    reach(&serde_json::from_str::<Value>(&source).unwrap()["States"], STEPS[lasting + 1][0])
}

#[test]
fn step_functions_retries_and_alerts_instead_of_undoing_an_earlier_step() {
    for lasting in 1..3 {
        let reached = after_fixes(&step_functions(lasting), lasting);
        assert!(STEPS.iter().all(|[_, undo]| !reached.contains(*undo)), "{reached:?}");
        assert!(reached.contains("arn:aws:states:::sns:publish"), "{reached:?}");
    }
}

#[test]
fn seata_gets_a_trigger_only_if_no_step_precedes_the_lasting_one() {
    for lasting in 0..3 {
        let reached = after_fixes(&seata(lasting), lasting);
        assert_eq!(reached.contains("Trigger"), lasting == 0, "{reached:?}");
    }
}

#[test]
fn a_saga_file_gets_no_compensation_before_a_step_that_keeps_none() {
    let source = "version: 1\nname: Shop\ndefaults: { timeout: 30s }\nhandover: Alert\n\
        steps: { ChargeCard: {}, ShipParcel: {}, BookSeat: {} }\n";
    let all = fixed(source, &Assumptions::default());
    assert!(all.contains("UndoChargeCard") && all.contains("UndoShipParcel"), "{all}");

    let mut saved = Assumptions::default();
    let result = review(source, &saved, Settings::default()).unwrap().machines.remove(0);
    let defects = result.defects.iter().enumerate();
    let acceptances = defects.filter_map(|(index, _)| result.acceptance(index, "It has left"));
    for acceptance in acceptances.filter(|acceptance| acceptance.tasks[0] == "ShipParcel") {
        saved.accept(&result.name, acceptance);
    }

    let some = fixed(source, &saved);
    assert!(some.contains("UndoBookSeat") && !some.contains("UndoChargeCard"), "{some}");
}

#[test]
fn the_advice_is_to_add_the_compensation_and_following_it_allows_the_rollback() {
    let mut repaired = seata(1);
    repaired["States"]["ShipParcel"]["CompensateState"] = json!("CancelParcel");
    repaired["States"]["CancelParcel"] =
        json!({ "Type": "ServiceTask", "ServiceName": "shop", "ServiceMethod": "CancelParcel" });
    assert!(after_fixes(&repaired, 1).contains("Trigger"));

    for definition in [step_functions(1), seata(1)] {
        let source = format!("{definition:#}");
        let result = review(&source, &Assumptions::default(), Settings::default()).unwrap();
        let defects = &result.machines[0].defects;
        let advice = "Add a compensation for `ShipParcel`";
        assert!(defects.iter().any(|defect| defect.fix.starts_with(advice)), "{defects:?}");
    }
}
