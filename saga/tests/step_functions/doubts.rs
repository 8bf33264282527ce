//! Definitions that must not pass on the strength of a guess.

use coordinator_saga::{Assumptions, Verdict, workflow::FindingKind::*};
use serde_json::{Value, json};

use super::{branch, claims, defects, order, report, report_with, retried, step, task};

fn answered(definition: &Value, claim: &str, answer: bool) -> Verdict {
    let mut saved = Assumptions::default();
    saved.set_answer("StateMachine", claim, Some(answer));
    report_with(definition, &saved).verdict
}

/// Returns a task whose catcher stores the error at a path.
fn storing(next: &str, handler: &str, path: &str) -> Value {
    let catcher = json!({ "ErrorEquals": ["States.ALL"], "Next": handler, "ResultPath": path });
    task(next, json!({ "Catch": [catcher] }))
}

#[test]
fn a_catcher_cannot_store_its_error_in_an_array_or_a_scalar() {
    for mut first in [
        json!({ "Type": "Parallel", "Branches": [branch("CheckSite", retried(""))] }),
        json!({ "Type": "Map", "ItemsPath": "$.all", "Iterator": branch("CheckSite", retried("")) }),
        json!({ "Type": "Pass", "Result": [1] }),
        json!({ "Type": "Pass", "Result": "text" }),
    ] {
        first["Next"] = json!("ReserveStock");
        let reserve = storing("ChargeCard", "ReleaseStock", "$.error");
        let mut definition = order(json!({ "First": first, "ReserveStock": reserve }));
        definition["StartAt"] = json!("First");
        assert_eq!(defects(&definition), [LostInput]);
        definition["States"]["First"]["ResultPath"] = json!("$.first");
        assert_eq!(defects(&definition), []);
    }
}

#[test]
fn a_function_that_gets_only_the_error_is_questioned() {
    let pause = json!({ "Type": "Wait", "Seconds": 1, "Next": "RefundCard" });
    for definition in [
        order(json!({ "ChargeCard": storing("Done", "RefundCard", "$") })),
        order(json!({ "ChargeCard": storing("Done", "Pause", "$"), "Pause": pause })),
    ] {
        let claim = "RefundCard needs its input";
        assert_eq!(claims(&definition), [claim]);
        assert_eq!(answered(&definition, claim, true), Verdict::Defects);
        assert_eq!(answered(&definition, claim, false), Verdict::Passed);
    }
}

#[test]
fn an_overwritten_field_is_lost_whatever_the_compensation_is_called() {
    let charge = storing("Done", "SettleCard", "$.order");
    let mut definition = order(
        json!({ "ChargeCard": charge, "RefundCard": null, "SettleCard": retried("ReleaseStock") }),
    );
    for name in ["ChargeCard", "SettleCard"] {
        definition["States"][name]["Parameters"] = json!({ "order.$": "$.order" });
        definition["States"][name]["Resource"] = json!(name);
    }
    assert_eq!(answered(&definition, "SettleCard undoes ChargeCard", true), Verdict::Defects);
}

#[test]
fn a_branch_that_skips_one_step_is_questioned() {
    let rule = json!({ "Variable": "$.skip", "BooleanEquals": true, "Next": "BookHotel" });
    let definition = order(json!({
        "ReserveStock": step("Test", "ReleaseStock"),
        "Test": { "Type": "Choice", "Choices": [rule], "Default": "ChargeCard" },
        "ChargeCard": step("BookHotel", "RefundCard"),
        "BookHotel": step("Done", "CancelHotel"),
        "CancelHotel": retried("RefundCard"),
    }));
    let claim = "Test gives up at BookHotel";
    assert_eq!(claims(&definition), [claim]);
    assert_eq!(answered(&definition, claim, true), Verdict::Defects);
    assert_eq!(answered(&definition, claim, false), Verdict::Passed);
}

#[test]
fn a_no_overrides_an_inferred_pair() {
    let verdict = answered(&order(json!({})), "RefundCard undoes ChargeCard", false);
    assert_eq!(verdict, Verdict::Defects);
}

#[test]
fn a_verb_does_not_pair_a_task_that_names_another_step() {
    let definition = json!({ "StartAt": "PlaceOrder", "States": {
        "PlaceOrder": step("ApproveOrder", "CancelOrder"),
        "ApproveOrder": step("", "CancelApproveRequest"),
        "CancelApproveRequest": retried("Failed"),
        "CancelOrder": retried("Failed"),
        "Failed": { "Type": "Fail" },
    }});
    assert_eq!(report(&definition).verdict, Verdict::Inconclusive);
    assert_eq!(
        answered(&definition, "CancelApproveRequest undoes PlaceOrder", false),
        Verdict::Defects
    );

    // With only the verb, the name is clear, and needs no answer.
    let clear = definition.to_string().replace("CancelApproveRequest", "CancelApprove");
    assert_eq!(report(&serde_json::from_str(&clear).unwrap()).verdict, Verdict::Defects);
}

#[test]
fn a_catcher_does_not_choose_between_steps_with_one_subject() {
    let definition = json!({ "StartAt": "CreateOrder", "States": {
        "CreateOrder": task("DispatchOrder", json!({})),
        "DispatchOrder": step("", "CompensateOrder"),
        "CompensateOrder": retried("Failed"),
        "Failed": { "Type": "Fail" },
    }});
    assert!(claims(&definition).contains(&"CompensateOrder undoes CreateOrder".into()));
}

#[test]
fn a_counter_update_is_not_idempotent() {
    let mut definition = order(json!({}));
    for (name, update) in [("ReserveStock", "SET n = n - :n"), ("ReleaseStock", "SET n = n + :n")] {
        let state = &mut definition["States"][name];
        state["Resource"] = json!("arn:aws:states:::dynamodb:updateItem");
        state["Parameters"] =
            json!({ "TableName": "Stock", "Key": { "id": "a" }, "UpdateExpression": update });
    }
    assert!(defects(&definition).contains(&NotIdempotent));
    definition["States"]["ReleaseStock"].as_object_mut().unwrap().remove("Retry");
    assert!(defects(&definition).contains(&NotIdempotent));
}

#[test]
fn a_question_about_the_input_hides_no_other_defect() {
    let definition = order(
        json!({ "ChargeCard": storing("Done", "RefundCard", "$"), "RefundCard": retried("Failed") }),
    );
    let review = super::reviewed(&definition, &Assumptions::default());
    assert_eq!(review.verdict, Verdict::Defects);
}

#[test]
fn a_state_cannot_store_its_result_in_an_array() {
    let list = json!({ "Type": "Pass", "Result": [1], "Next": "Note" });
    let note = json!({ "Type": "Pass", "ResultPath": "$.note", "Next": "ChargeCard" });
    let reserve = step("List", "ReleaseStock");
    let mut definition = order(json!({ "ReserveStock": reserve, "List": list, "Note": note }));
    assert_eq!(defects(&definition), [LostInput]);
    definition["States"]["List"]["ResultPath"] = json!("$.list");
    assert_eq!(defects(&definition), []);
}

#[test]
fn a_single_write_is_checked_if_it_can_repeat() {
    let map =
        json!({ "Type": "Map", "End": true, "Iterator": branch("BookSeat", task("", json!({}))) });
    for definition in [branch("BookSeat", retried("")), branch("Each", map)] {
        assert!(defects(&definition).contains(&NoCompensation));
    }
}

#[test]
fn a_command_in_a_queue_may_be_a_compensation() {
    let mut send = retried("ReleaseStock");
    send["Resource"] = json!("arn:aws:states:::sqs:sendMessage");
    let charge = step("Done", "SendRefundCommand");
    let definition =
        order(json!({ "ChargeCard": charge, "RefundCard": null, "SendRefundCommand": send }));
    assert!(claims(&definition).contains(&"SendRefundCommand undoes ChargeCard".into()));
}

#[test]
fn the_opposite_of_a_step_behind_a_choice_may_be_its_compensation() {
    let rule = json!({ "Variable": "$.a", "IsNull": true, "Next": "Done" });
    let definition = json!({ "StartAt": "Debit", "States": {
        "Debit": step("Route", "Credit"),
        "Route": { "Type": "Choice", "Choices": [rule], "Default": "Credit" },
        "Credit": retried("Done"),
        "Done": { "Type": "Succeed" },
    }});
    assert!(claims(&definition).contains(&"Credit undoes Debit".into()));
}

#[test]
fn a_lock_that_every_successful_run_releases_is_questioned() {
    let update = |next, expression| {
        let request = json!({ "TableName": "t", "Key": { "id": { "S": "a" } }, "UpdateExpression": expression });
        task(
            next,
            json!({ "Resource": "arn:aws:states:::dynamodb:updateItem", "Parameters": request }),
        )
    };
    let definition = json!({ "StartAt": "AcquireLock", "States": {
        "AcquireLock": update("ReleaseLock", "SET holder = :me"),
        "ReleaseLock": update("", "REMOVE holder"),
    }});
    assert_eq!(report(&definition).verdict, Verdict::Inconclusive);
    assert_eq!(answered(&definition, "AcquireLock has an effect", true), Verdict::Defects);
}

#[test]
fn a_saved_result_and_a_message_to_a_topic_are_questioned() {
    for (name, resource) in
        [("SaveResults", "f"), ("DeliverToDoor", "arn:aws:states:::sns:publish")]
    {
        let mut last = step("Done", "RefundCard");
        last["Resource"] = json!(resource);
        let definition = order(json!({ "ChargeCard": step(name, "RefundCard"), name: last }));
        assert_eq!(report(&definition).verdict, Verdict::Inconclusive);
        assert_eq!(answered(&definition, &format!("{name} has an effect"), true), Verdict::Defects);
    }
}

#[test]
fn a_defect_without_a_cause_has_a_whole_sentence() {
    let report = report(&order(
        json!({ "ReleaseStock": retried("ChargeCard"), "Failed": null, "ReserveStock": task("ChargeCard", json!({})) }),
    ));
    let messages: Vec<_> =
        report.defects.iter().map(|it| it.message.trim_end_matches('.')).collect();
    assert!(
        messages.contains(&"ChargeCard stays applied: the saga ends without compensating it"),
        "{messages:?}"
    );
}
