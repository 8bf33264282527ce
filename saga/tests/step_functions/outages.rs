//! A compensation that fails on every attempt.

use coordinator_saga::{
    Assumptions, Settings, Verdict,
    workflow::FindingKind::{self, FailedCompensation, MustAlert, SilentOutage},
};
use serde_json::{Value, json};

use crate::confirmed::review;
use crate::{catch, order, retried, step};

/// Returns a saga in which `RefundCard` is retried, and then leads to a state named `Handler`.
fn caught(name: &str, handler: &Value) -> Value {
    let mut definition = order(json!({ name: handler }));
    definition["States"]["RefundCard"]["Catch"] = json!([catch("States.ALL", name)]);
    definition["States"]["ReleaseStock"]["Retry"][0]["MaxAttempts"] = json!(99_999_999);
    definition
}

/// Returns the kinds of the defects, and whether an alert is required.
fn judged(definition: &Value, change: impl FnOnce(&mut Settings)) -> (Vec<FindingKind>, bool) {
    let mut settings = Settings::default();
    change(&mut settings);
    let machine = review(&definition.to_string(), &Assumptions::default(), settings)
        .unwrap()
        .machines
        .remove(0);
    let needs_alert = machine.requirements.iter().any(|it| it.kind == MustAlert);
    assert_ne!(machine.verdict, Verdict::Inconclusive);
    assert_eq!(
        machine.summary.contains("someone must be alerted"),
        needs_alert && machine.defects.is_empty()
    );
    (machine.defects.iter().map(|it| it.kind).collect(), needs_alert)
}

#[test]
fn an_ending_like_that_of_a_rollback_is_a_defect() {
    for handler in [
        json!({ "Type": "Succeed" }),
        json!({ "Type": "Fail" }),
        json!({ "Type": "Pass", "Next": "ReleaseStock" }),
    ] {
        assert_eq!(
            judged(&caught("Handler", &handler), |_| {}),
            (vec![SilentOutage], false),
            "{handler}"
        );
    }
}

#[test]
fn a_distinct_failure_needs_an_alert_and_is_a_defect_if_strict() {
    for field in [
        json!({ "Error": "RefundFailed" }),
        json!({ "Error": "E 42" }),
        json!({ "Cause": "Money kept" }),
    ] {
        let mut handler = field;
        handler["Type"] = json!("Fail");
        let definition = caught("Handler", &handler);
        assert_eq!(judged(&definition, |_| {}), (vec![], true), "{handler}");
        assert_eq!(judged(&definition, |it| it.strict = true), (vec![MustAlert], false));
    }
    assert_eq!(judged(&order(json!({})), |_| {}), (vec![], true));
}

#[test]
fn an_alert_excuses_an_outage_even_if_the_rollback_continues() {
    for next in ["Failed", "ReleaseStock"] {
        assert_eq!(
            judged(&caught("AlertOperator", &retried(next)), |it| it.strict = true),
            (vec![], false)
        );
    }
}

#[test]
fn the_outage_is_a_separate_setting_and_the_bound_counts_attempts() {
    let definition = caught("Handler", &json!({ "Type": "Succeed" }));
    assert_eq!(judged(&definition, |it| it.outage = false).0, []);
    assert_eq!(judged(&definition, |it| it.bounds.compensations = 0).0, []);
    assert_eq!(judged(&definition, |it| it.bounds.compensations = 4).0, [FailedCompensation]);
    let once = order(json!({ "RefundCard": step("ReleaseStock", "Failed") }));
    assert_eq!(judged(&once, |_| {}).0, [FailedCompensation]);
}
