//! Applies the suggested fixes as a reader would, and checks the result.

use coordinator_saga::{Assumptions, Verdict};
use serde_json::{Value, json};

use crate::{branch, catch, order, report, report_with, retried, saved, step, task};

fn state<'a>(value: &'a mut Value, name: &str) -> Option<&'a mut Value> {
    if value["States"].get(name).is_some() {
        return value["States"].get_mut(name);
    }
    let mut branches = value["States"]
        .as_object_mut()?
        .values_mut()
        .filter_map(|it| it.get_mut("Branches")?.as_array_mut());
    branches.find_map(|all| all.iter_mut().find_map(|it| state(it, name)))
}

fn apply(definition: &mut Value, fix: &str) {
    if fix.starts_with("Remove the top-level TimeoutSeconds") {
        definition.as_object_mut().unwrap().remove("TimeoutSeconds");
        return;
    }
    let mut code: Vec<&str> = fix.split('`').skip(1).step_by(2).collect();
    if fix.starts_with("Add a task `AlertOperator`") {
        definition["States"][code.remove(0)] = retried("Failed");
    }
    let field = |text: &str| serde_json::from_str::<Value>(&format!("{{{text}}}")).unwrap();
    if fix.starts_with("Add a task `Undo") {
        definition["States"][code[0]] = retried(field(code[1])["Next"].as_str().unwrap());
        definition["States"][code[2]]["Catch"] = json!([catch("States.ALL", code[0])]);
        return;
    }
    let state = state(definition, code[0]).unwrap();

    if fix.starts_with("In the Catch of") {
        let catchers = state["Catch"].as_array_mut().unwrap().iter_mut();
        for catcher in catchers.filter(|it| it["Next"] == field(code[1])["Next"]) {
            catcher["Next"] = field(code[2])["Next"].take();
        }
    } else if fix.starts_with("Add to `") {
        state.as_object_mut().unwrap().append(field(code[1]).as_object_mut().unwrap());
    } else {
        let key = if fix.contains("the Retry of") { "Retry" } else { "Catch" };
        let rules = state.as_object_mut().unwrap().entry(key).or_insert(json!([]));
        let rule: Value = serde_json::from_str(code[1]).unwrap();
        // The branches of a Parallel state share one fix.
        if rules.as_array().unwrap().last() != Some(&rule) {
            rules.as_array_mut().unwrap().push(rule);
        }
    }
}

#[track_caller]
fn assert_fixed(mut definition: Value, saved: &Assumptions) {
    let before = report_with(&definition, saved);
    assert_eq!(before.verdict, Verdict::Defects, "{}", before.summary);
    for defect in &before.defects {
        apply(&mut definition, &defect.fix);
    }
    let after = report_with(&definition, saved);
    assert_eq!(after.verdict, Verdict::Passed, "{:#?} {}", after.defects, after.summary);
}

#[test]
fn the_fixes_remove_the_defects() {
    let catching = |next, error, handler| task(next, json!({ "Catch": [catch(error, handler)] }));
    let callback = json!({
        "Resource": "arn:aws:states:::lambda:invoke.waitForTaskToken",
        "Catch": [catch("States.ALL", "RefundCard")],
    });
    let rule = json!({ "Variable": "$.country", "StringEquals": "NZ", "Next": "ChargeCard" });
    for changes in [
        json!({ "ChargeCard": catching("Done", "States.TaskFailed", "RefundCard") }),
        json!({
            "ReserveStock": task("ChargeCard", json!({})),
            "ChargeCard": catching("Done", "CardError", "RefundCard"),
        }),
        json!({ "RefundCard": task("ReleaseStock", json!({})), "ReleaseStock": task("Failed", json!({})) }),
        json!({ "ReserveStock": step("ChargeCard", "Failed") }),
        json!({ "ReserveStock": step("ChargeCard", "ChargeCard") }),
        json!({ "ChargeCard": step("Done", "ReleaseStock"), "RefundCard": null }),
        json!({ "ChargeCard": task("Done", callback) }),
        json!({ "ReserveStock": step("Route", "ReleaseStock"), "Route": { "Type": "Choice", "Choices": [rule] } }),
    ] {
        assert_fixed(order(changes), &Assumptions::default());
    }
}

#[test]
fn the_fix_for_a_branch_goes_on_its_parallel_state() {
    let branches = ["ReserveStock", "ChargeCard"].map(|name| branch(name, task("", json!({}))));
    let catchers = [catch("States.TaskFailed", "RefundCard")];
    let both =
        json!({ "Type": "Parallel", "Branches": branches, "Catch": catchers, "Next": "Done" });
    let mut definition = order(json!({ "Both": both, "ReserveStock": null, "ChargeCard": null }));
    definition["StartAt"] = json!("Both");
    assert_fixed(definition, &Assumptions::default());
}

#[test]
fn the_fix_for_a_deadline_removes_it() {
    let mut definition = order(json!({}));
    definition["TimeoutSeconds"] = json!(30);
    assert_fixed(definition, &Assumptions::default());
}

#[test]
fn the_fix_for_a_pivot_hands_over() {
    let charge = task("Done", json!({ "Catch": [catch("CardDeclined", "ReleaseStock")] }));
    let definition = order(json!({ "ChargeCard": charge, "RefundCard": null }));
    assert_fixed(definition, &saved("ChargeCard: { role: pivot, refusals: CardDeclined }"));
}

#[test]
fn a_missing_rollback_is_described() {
    let fixes = report(&order(json!({ "RefundCard": retried("Failed") }))).defects;
    assert!(
        fixes[0].fix.contains("does the work of `RefundCard`, `ReleaseStock`"),
        "{}",
        fixes[0].fix
    );
}
