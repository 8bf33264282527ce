//! `coordinator saga run`.

use serde_json::json;

use super::{ORDER, REPORT, assert_has, findings, fixed, path, saga, with_choice};
use crate::heard::{say, say_with};

#[test]
fn a_run_without_failures_completes() {
    let run = saga("run", "--json", ORDER).exits(0).json();
    let steps = json!(["ChargeCard", "ShipOrder"]);
    assert_eq!([&run["visited"], &run["applied"]], [&steps; 2]);
    assert_eq!(run["ending"], "succeeded");
    let expected = ["No failures.", "Visited: ChargeCard, ShipOrder\n", "Link: #/play/"];
    assert_has(&saga("run", "", ORDER).exits(0).out, &expected);
}

#[test]
fn saga_run_applies_the_retry_and_catch_rules_to_injected_failures() {
    let completed = json!(["ChargeCard", "ShipOrder"]);
    let undone = json!(["ChargeCard", "ShipOrder", "CancelShipOrder", "RefundCard", "Failed"]);
    let stuck = json!(["ChargeCard", "ShipOrder", "CancelShipOrder", "RefundCard"]);
    for (flags, visited, ending, status) in [
        ("--fail ShipOrder:failed:Busy:2", &completed, "succeeded", 0),
        // The importer lists only `Busy`, because the two errors behave alike.
        ("--fail ShipOrder:failed:Overloaded:2", &completed, "succeeded", 0),
        ("--fail ShipOrder:failed:Busy:3", &undone, "failed", 0),
        ("--fail ShipOrder:refused --fail RefundCard:failed:3", &undone, "failed", 0),
        ("--fail ShipOrder:refused --fail RefundCard:failed:always", &stuck, "failed", 1),
        ("--fail ShipOrder:timed-out", &completed, "failed", 1),
    ] {
        let run = saga("run", &format!("{flags} --json"), ORDER).exits(status).json();
        assert_eq!((&run["visited"], &run["ending"]), (visited, &json!(ending)), "{flags}");
        assert_eq!(run["half_done"], status == 1);
        say(&["run", run["link"].as_str().unwrap()]).exits(status);
    }
    let heard = saga("run", "--fail ShipOrder:timed-out", ORDER).exits(1);
    assert_has(&heard.out, &["In effect: ChargeCard\n", "HALF DONE"]);
}

#[test]
fn the_choose_flag_selects_the_branch_of_a_choice_state() {
    let run = saga("run", "--choose IsFraud=Failed --json", &with_choice()).exits(1).json();
    assert_eq!(run["visited"], json!(["ChargeCard", "IsFraud", "Failed"]));
    saga("run", "", &with_choice()).exits(0);
}

#[test]
fn a_deadline_or_a_cancellation_can_be_injected_during_a_named_task() {
    let source = format!("TimeoutSeconds: 5\n{}", fixed());
    let run = saga("run", "--deadline-during ShipOrder --json", &source).exits(1).json();
    assert_eq!(run["failures"], json!(["the deadline passes"]));
    let source = say(&["saga", "new", "cancellation"]).out;
    let steps = saga("run", "--json", &source).json();
    let flags = format!("--cancel-during {} --json", steps["applied"][0].as_str().unwrap());
    assert_eq!(saga("run", &flags, &source).json()["failures"], json!(["the user cancels"]));
}

#[test]
fn the_finding_flag_replays_the_finding_with_that_number_in_saga_check() {
    let findings = findings(&saga("check", "--json", ORDER).json());
    for (number, finding) in (1..).zip(&findings) {
        let run = saga("run", &format!("--finding {number} --json"), ORDER).json();
        assert_eq!(run["link"], finding["link"]);
    }
    saga("run", "--finding 1", ORDER).exits(1);
    for number in [0, findings.len() + 1] {
        saga("run", &format!("--finding {number}"), ORDER).is_refused_with(&["numbered from 1"]);
    }
}

#[test]
fn a_run_saved_by_saga_run_can_be_replayed_exported_and_compared() {
    let file = path("output", "run.json");
    let args = ["saga", "run", "-", "--finding", "1", "--output", &file];
    say_with(&args, ORDER).exits(1);
    say_with(&args, ORDER).is_refused_with(&["cannot write"]);
    say(&["run", &file]).exits(1);
    assert_has(&say(&["export", &file, "--format", "svg"]).exits(0).out, &["ShipOrder"]);
    let calm = saga("run", "--json", ORDER).json();
    say(&["compare", &file, calm["link"].as_str().unwrap()]).exits(1);
}

#[test]
fn the_fail_flag_accepts_a_task_name_with_colons_and_equals_signs() {
    let source = ORDER.replace("ShipOrder", "ChargeCard:late=2");
    let run = saga("run", "--fail ChargeCard:late=2:timed-out --json", &source).exits(1).json();
    assert_has(run["failures"][0].as_str().unwrap(), &["ChargeCard:late=2 times out"]);
}

#[test]
fn saga_run_refuses_a_flag_that_is_invalid_or_has_no_effect() {
    for (flags, words) in [
        ("--fail Ship:failed", "unknown task `Ship`; expected one of ChargeCard, ShipOrder"),
        ("--fail ShipOrder", "KIND is one of refused, failed"),
        ("--fail ShipOrder:lost", "KIND is one of refused, failed"),
        ("--fail ShipOrder:failed:0", "TIMES must be"),
        ("--fail ShipOrder:failed:70000", "TIMES must be"),
        ("--fail RefundCard:failed", "the run never calls the task"),
        ("--fail ShipOrder:ok --fail ShipOrder:failed", "`--fail ShipOrder:failed` has no effect"),
        ("--choose IsFraud=Nowhere", "unknown branch `Nowhere`; expected one of"),
        ("--choose ShipOrder=Failed", "unknown choice `ShipOrder`; expected one of IsFraud"),
        ("--choose IsFraud=Failed --fail ChargeCard:refused", "never reaches the choice"),
        ("--cancel-during ShipOrder", "cannot be cancelled"),
        ("--deadline-during ShipOrder", "has no deadline"),
        ("--finding 1 --fail ShipOrder:failed", "cannot be used with"),
    ] {
        saga("run", flags, &with_choice()).is_refused_with(&[words]);
    }
    saga("run", "", REPORT).is_refused_with(&["saga"]);
}

#[test]
fn an_endless_run_is_an_error() {
    let source = ORDER.replace("MaxAttempts: 2", "MaxAttempts: 99999999");
    saga("run", "--fail ShipOrder:failed:Busy:always", &source).is_refused_with(&["has not ended"]);
}

#[test]
fn general_commands_describe_a_workflow_run_with_its_own_task_and_service_names() {
    let refusal = "AuthorizeCard is refused";
    assert_has(&say(&["run", "workflow-parallel"]).out, &[refusal, "s1 is Inventory"]);
    assert_has(&say(&["shrink", "workflow-parallel"]).out, &[refusal]);
    let check = say(&["check", "workflow-parallel"]).exits(1).out;
    assert_has(&check, &[refusal, "s2 is Payments"]);
    assert!(!check.contains("without faults"), "{check}");
    let picture = say(&["export", "workflow-parallel", "--format", "svg"]).out;
    assert_has(&picture, &["Inventory: not compensated"]);
    assert_has(
        &say(&["export", "workflow-cancellation", "--format", "svg"]).out,
        &[">interrupted<"],
    );
    let batch = say(&["batch", "workflow-parallel", "--seeds", "0..3"]).out;
    assert!(batch.contains("failed") && !batch.contains("compensated"), "{batch}");
    say(&["check", "workflow-parallel", "--participants", "2"]).is_refused_with(&["exactly 3"]);
    say_with(&["run", "-"], ORDER)
        .is_refused_with(&["is a saga definition", "`coordinator check FILE`"]);
}

#[test]
fn the_fail_flag_refuses_states_timeout_as_the_name_of_an_error_reply() {
    saga("run", "--fail ShipOrder:failed:States.Timeout", ORDER)
        .is_refused_with(&["cannot fail with"]);
}

#[test]
fn sarif_links_to_a_run_only_if_a_base_url_is_given() {
    assert!(!saga("check", "--sarif", ORDER).out.contains("Watch the run"));
    let linked = saga("check", "--sarif --base-url http://127.0.0.1:8080/", ORDER).out;
    assert_has(&linked, &["[Watch the run](http://127.0.0.1:8080/#/play/", "?autoplay)"]);
}
