//! An edit follows no guess, adds no loop, keeps Fail states, and corrupts no counter.

use coordinator_saga::{Assumptions, Settings};
use serde_json::{Value, json};

use crate::confirmed::fix_all;
use crate::{catch, claims, order, report, report_with, retried, saved, step, task};

fn fixed(definition: &Value, saved: &Assumptions) -> Value {
    let fixed = fix_all(&format!("{definition:#}"), saved, Settings::default(), None).unwrap();
    serde_json::from_str::<Value>(&fixed.source).unwrap()["States"].take()
}

fn counting(update: &str, condition: &str) -> Value {
    let request = json!({ "Resource": "arn:aws:states:::dynamodb:updateItem", "Parameters": {
        "TableName": "Stock", "UpdateExpression": update, "ConditionExpression": condition,
        "ExpressionAttributeNames": { "#f": "free" },
        "ExpressionAttributeValues": { ":n": { "N": "1" }, ":s": { "SS": ["a"] } },
    }});
    let mut reserve = task("ChargeCard", request.clone());
    reserve["Parameters"]["UpdateExpression"] = json!("SET free = free - :n");
    reserve["Catch"] = json!([catch("States.ALL", "Failed")]);
    order(json!({ "ReserveStock": reserve, "ReleaseStock": task("Failed", request) }))
}

#[test]
fn only_an_update_that_can_be_repeated_gets_retries() {
    for (update, condition, is_retried) in [
        ("SET free = free + :n", "free >= :n", false),
        ("set a=:n,#f=if_not_exists(free,:n)-:n", "attribute_exists(id)", false),
        ("SET a = :n ADD #f :n", "attribute_exists(id)", false),
        ("SET log = list_append(log, :n)", "attribute_exists(id)", false),
        ("SET free = total - :n", "attribute_exists(id)", true),
        ("ADD tags :s", "attribute_exists(id)", true),
        ("ADD free :n REMOVE holder", "attribute_exists(holder)", true),
        ("ADD free :n", "#f = :n", true),
    ] {
        let mut saved = Assumptions::default();
        saved.set_answer("StateMachine", "ReleaseStock undoes ReserveStock", Some(true));
        let states = fixed(&counting(update, condition), &saved);
        assert_eq!(states["ReleaseStock"].get("Retry").is_some(), is_retried, "{update}: {states}");
    }
}

#[test]
fn the_failure_of_a_step_is_not_led_to_its_counter() {
    let definition = counting("ADD free :n", "attribute_exists(id)");
    assert_eq!(
        fixed(&definition, &Assumptions::default())["ReserveStock"],
        definition["States"]["ReserveStock"]
    );
}

#[test]
fn an_alert_is_not_linked_back_into_the_rollback() {
    let mut release = retried("Failed");
    release["Catch"] = json!([catch("States.ALL", "RecoveryFailed")]);
    let definition = order(json!({
        "ChargeCard": step("Done", "ReleaseStock"), "RefundCard": null, "ReleaseStock": release,
        "RecoveryFailed": task("Failed", json!({})),
    }));
    let wrong = saved("RecoveryFailed: { role: compensation, undoes: [ChargeCard] }");
    for saved in [Assumptions::default(), wrong] {
        assert_eq!(fixed(&definition, &saved)["RecoveryFailed"]["Next"], "Failed");
    }
}

#[test]
fn a_guessed_compensation_is_used_only_after_the_answer() {
    let definition = order(json!({
        "ChargeCard": task("GetReceipt", json!({})), "GetReceipt": step("Done", "Zorble"),
        "RefundCard": null, "Zorble": retried("ReleaseStock"),
    }));
    let claim = "Zorble undoes ChargeCard";
    assert!(claims(&definition).contains(&claim.into()), "{:?}", claims(&definition));
    let mut saved = Assumptions::default();
    assert_eq!(fixed(&definition, &saved)["ChargeCard"].get("Catch"), None);
    saved.set_answer("StateMachine", claim, Some(true));
    assert_eq!(fixed(&definition, &saved)["ChargeCard"]["Catch"][0]["Next"], "Zorble");
}

#[test]
fn a_new_rollback_ends_in_the_fail_state_of_the_author() {
    let definition = order(json!({
        "ReserveStock": step("ChargeCard", "NoStock"), "NoStock": { "Type": "Fail", "Error": "NoStock" },
    }));
    let states = fixed(&definition, &Assumptions::default());
    assert_eq!(states["ReserveStock"]["Catch"][0]["Next"], "ReleaseStock2");
    assert_eq!(states["ReleaseStock2"]["Next"], "NoStock");
}

#[test]
fn advice_names_the_data_that_the_compensation_would_lack() {
    let mut definition = order(json!({
        "ReserveStock": step("GetPrice", "Failed"),
        "GetPrice": task("ChargeCard", json!({ "ResultPath": "$.look" })),
    }));
    definition["States"]["ReleaseStock"]["Parameters"] = json!({ "id.$": "$.look.id" });
    let defects = report(&definition).defects;
    assert_eq!(
        defects.iter().filter(|it| it.fix.contains("It reads `$.look`")).count(),
        2,
        "{defects:?}"
    );
}

#[test]
fn advice_warns_of_a_compensation_that_is_not_idempotent() {
    let definition = order(
        json!({ "ReserveStock": step("ChargeCard", "Failed"), "ReleaseStock": task("Failed", json!({})) }),
    );
    let saved =
        saved("ReleaseStock: { role: compensation, undoes: [ReserveStock], idempotent: false }");
    let defects = report_with(&definition, &saved).defects;
    for warning in ["such as throttling", "apply it twice"] {
        assert!(defects.iter().any(|it| it.fix.contains(warning)), "{defects:?}");
    }
}

#[test]
fn an_answer_that_advice_asks_for_is_a_question() {
    let catchers = json!({ "Catch": [catch("CardAuthError", "ReleaseStock")] });
    let definition = order(
        json!({ "ChargeCard": task("GetReceipt", catchers), "GetReceipt": step("Done", "RefundCard") }),
    );
    assert!(claims(&definition).contains(&"ChargeCard refuses with CardAuthError".into()));
}

#[test]
fn only_arithmetic_gives_back_what_was_never_taken() {
    for (update, gives_back) in [
        ("SET log = list_append(log, :n)", false),
        ("SET log = list_append(log, :n), free = free + :n", true),
        ("ADD free :n", true),
    ] {
        let mut definition = counting(update, "attribute_exists(id)");
        definition["States"]["ReserveStock"]["Catch"] =
            json!([catch("States.ALL", "ReleaseStock")]);
        let mut saved = Assumptions::default();
        saved.set_answer("StateMachine", "ReleaseStock undoes ReserveStock", Some(true));

        let defects = report_with(&definition, &saved).defects;
        let is_found = defects.iter().any(|defect| defect.message.contains("never taken"));
        assert_eq!(is_found, gives_back, "{update}");
    }
}
