//! Retry, Catch, timeouts and the types of state.

use coordinator_saga::workflow::{
    Event, FailureKind,
    FindingKind::{
        Deadline, FailedCompensation, IgnoredFailure, NoTimeout, SilentOutage, SkippedCompensation,
        UncaughtError, UncompensatedBranch,
    },
    Injection, Script,
};
use serde_json::{Value, json};

use crate::{branch, catch, defects, machine, order, report, retried, step, task};

/// Returns the number of calls of `ChargeCard` and the state after it, if its attempts raise these errors.
fn charge(fields: Value, errors: &[&str]) -> (usize, String) {
    let mut definition = order(json!({ "ChargeCard": task("Done", fields) }));
    definition["States"]["ReserveStock"]["Catch"][0]["Next"] = json!("RefundCard");
    let machine = machine(&definition);
    let workflow = machine.workflow().unwrap();
    let task = workflow.task_ids().find(|it| workflow.task(*it).name == "ChargeCard").unwrap();
    let inject = |error: &&str| {
        let mut failures = (0..).zip(&workflow.task(task).failures);
        let (failure, _) = failures.find(|(_, it)| it.error.as_deref() == Some(error)).unwrap();
        Injection { task, failure: Some(failure), times: Some(1) }
    };
    let script = Script { failures: errors.iter().map(inject).collect(), ..Script::default() };
    let events = script.run(workflow).unwrap().outcome(workflow).events;
    let entered =
        events.iter().filter_map(|it| if let Event::Entered(id) = it { Some(*id) } else { None });
    let next = entered.map(|id| workflow.state(id).name.clone()).nth(2).unwrap_or_default();
    (events.iter().filter(|it| **it == Event::Called(task)).count(), next)
}

const OTHER: &str = "States.TaskFailed";
const TIMEOUT: &str = "States.Timeout";
const HEARTBEAT: &str = "States.HeartbeatTimeout";

#[test]
fn a_well_built_saga_passes() {
    assert_eq!(defects(&order(json!({}))), []);
}

#[test]
fn wildcards_match_as_documented() {
    for (rule, error, is_caught) in [
        ("States.ALL", OTHER, true),
        ("States.ALL", TIMEOUT, true),
        (OTHER, OTHER, true),
        (OTHER, TIMEOUT, false),
        (TIMEOUT, TIMEOUT, true),
        (TIMEOUT, OTHER, false),
        (HEARTBEAT, HEARTBEAT, true),
        (HEARTBEAT, TIMEOUT, false),
        ("states.all", OTHER, false),
    ] {
        let fields = json!({ "TimeoutSeconds": 9, "HeartbeatSeconds": 5, "Catch": [catch(rule, "RefundCard")] });
        assert_eq!(charge(fields, &[error]).1 == "RefundCard", is_caught, "{rule} and {error}");
    }
}

#[test]
fn a_missed_heartbeat_is_a_timeout() {
    let retry = json!([{ "ErrorEquals": [HEARTBEAT], "MaxAttempts": 0 }]);
    let catchers = [catch(OTHER, "Failed"), catch(TIMEOUT, "RefundCard")];
    let fields = json!({ "HeartbeatSeconds": 5, "Retry": retry, "Catch": catchers });
    assert_eq!(charge(fields, &[HEARTBEAT]), (1, "RefundCard".into()));
}

#[test]
fn only_the_first_matching_retrier_applies() {
    let fields = json!({ "TimeoutSeconds": 9, "Retry": [
        { "ErrorEquals": [TIMEOUT], "MaxAttempts": 0 },
        { "ErrorEquals": ["Busy"], "MaxAttempts": 1 },
        { "ErrorEquals": ["States.ALL"] },
    ]});
    assert_eq!(charge(fields.clone(), &[TIMEOUT]), (1, String::new()));
    assert_eq!(charge(fields.clone(), &["Busy", OTHER, "Busy"]), (3, String::new()));
    assert_eq!(charge(fields.clone(), &[OTHER; 3]), (4, "Done".into()));
    assert_eq!(charge(fields, &[OTHER; 4]), (4, String::new()));
}

#[test]
fn a_task_can_fail_with_an_unlisted_error() {
    let catchers = [catch("CardError", "RefundCard"), catch(TIMEOUT, "RefundCard")];
    let definition = order(json!({ "ChargeCard": task("Done", json!({ "Catch": catchers })) }));
    assert_eq!(defects(&definition), [UncaughtError]);
}

#[test]
fn only_errors_that_precede_the_effect_may_skip_the_compensation() {
    for (error, is_safe) in [
        ("CardDeclined", true),
        ("Lambda.TooManyRequestsException", true),
        ("States.Permissions", true),
        ("PaymentError", false),
        ("InvalidResponse", false),
        ("Lambda.ServiceException", false),
        ("Sandbox.Timedout", false),
    ] {
        let catchers = [catch(error, "ReleaseStock"), catch("States.ALL", "RefundCard")];
        let definition = order(json!({ "ChargeCard": task("Done", json!({ "Catch": catchers })) }));
        assert_eq!(
            defects(&definition),
            Vec::from_iter((!is_safe).then_some(SkippedCompensation)),
            "{error}"
        );
    }
}

#[test]
fn a_callback_needs_a_timeout() {
    let mut definition = order(json!({}));
    definition["States"]["ChargeCard"]["Resource"] =
        json!("arn:aws:states:::sqs:sendMessage.waitForTaskToken");
    definition["States"]["ChargeCard"]["Parameters"] = json!({ "MessageBody.$": "$$.Task.Token" });
    assert_eq!(defects(&definition), [NoTimeout]);
    definition["States"]["ChargeCard"]["TimeoutSeconds"] = json!(60);
    assert_eq!(defects(&definition), []);
}

#[test]
fn the_deadline_passes_only_if_the_tasks_can_take_that_long() {
    let mut definition = order(json!({}));
    for name in ["ReserveStock", "ChargeCard", "RefundCard", "ReleaseStock"] {
        definition["States"][name]["TimeoutSeconds"] = json!(10);
    }
    // Each step takes 10 seconds, and each compensation 4 × 10 + 1 + 2 + 4.
    definition["TimeoutSeconds"] = json!(115);
    assert_eq!(defects(&definition), []);
    let with_limit = |limit: Value| {
        let mut definition = definition.clone();
        definition["TimeoutSeconds"] = limit;
        definition
    };
    assert_eq!(defects(&with_limit(json!(114))), [Deadline]);
    assert_eq!(crate::denied(&with_limit(json!("${Limit}")).to_string()).defects[0].kind, Deadline);
    definition["States"]["ReserveStock"]["Next"] = json!("Pause");
    for (wait, expected) in [(json!(0), vec![]), (json!(5), vec![Deadline])] {
        definition["States"]["Pause"] =
            json!({ "Type": "Wait", "Seconds": wait, "Next": "ChargeCard" });
        assert_eq!(defects(&definition), expected);
    }
    definition["States"]["Pause"]["Seconds"] = json!("${Delay}");
    assert_eq!(crate::denied(&definition.to_string()).defects[0].kind, Deadline);
}

#[test]
fn a_choice_without_a_default_can_fail() {
    let rule =
        |value| json!({ "Variable": "$.gift", "BooleanEquals": value, "Next": "ChargeCard" });
    let mut definition = order(json!({
        "ReserveStock": step("IsGift", "ReleaseStock"),
        "IsGift": { "Type": "Choice", "Choices": [rule(true)] },
    }));
    assert_eq!(defects(&definition), [UncompensatedBranch]);
    assert_eq!(report(&definition).defects[0].depends_on, ["IsGift"]);
    definition["States"]["IsGift"]["Choices"] = json!([rule(true), rule(false)]);
    assert_eq!(defects(&definition), []);
}

/// Returns a saga whose second branch runs `Stop`, and whose Parallel state has these catchers.
fn stopped(stop: &Value, catchers: &Value) -> Value {
    let rule = json!({ "Condition": "{% $states.input.stop %}", "Next": "Stop" });
    let watchdog = json!({ "StartAt": "Watch", "States": {
        "Watch": { "Type": "Choice", "QueryLanguage": "JSONata", "Choices": [rule], "Default": "Idle" },
        "Idle": { "Type": "Succeed" },
        "Stop": stop,
    }});
    let branches = [branch("ChargeCard", task("", json!({}))), watchdog];
    order(json!({
        "ReserveStock": step("Both", "ReleaseStock"),
        "ChargeCard": null,
        "Both": { "Type": "Parallel", "Branches": branches, "Catch": catchers, "Next": "Done" },
    }))
}

#[test]
fn the_error_of_a_fail_state_reaches_the_catchers_of_its_parallel_state() {
    let catchers = json!([catch("Declined", "ReleaseStock"), catch("States.ALL", "RefundCard")]);
    for (stop, is_safe) in [
        (json!({ "Type": "Fail", "Error": "Other" }), true),
        (json!({ "Type": "Fail" }), true),
        (json!({ "Type": "Fail", "Error": "Declined" }), false),
        (json!({ "Type": "Fail", "ErrorPath": "$.error" }), false),
    ] {
        assert_eq!(defects(&stopped(&stop, &catchers)).is_empty(), is_safe, "{stop}");
    }
    let catchers = json!([catch("States.BranchFailed", "RefundCard")]);
    assert!(defects(&stopped(&json!({ "Type": "Fail" }), &catchers)).contains(&UncaughtError));
}

/// Returns a saga that reserves stock for each item, with more fields in its Map state.
fn items(fields: Value) -> Value {
    let map = |name: &str, state: Value, next: &str| {
        let processor = branch(name, state);
        json!({ "Type": "Map", "ItemProcessor": processor, "Next": next })
    };
    let mut reserve = map("ReserveStock", task("", json!({})), "ChargeCard");
    reserve["Catch"] = json!([catch("States.ALL", "UndoAll")]);
    let Value::Object(fields) = fields else { panic!("expected an object") };
    reserve.as_object_mut().unwrap().extend(fields);
    let mut definition = order(json!({
        "All": reserve,
        "UndoAll": map("ReleaseStock", retried(""), "Failed"),
        "RefundCard": retried("UndoAll"),
        "ReserveStock": null,
        "ReleaseStock": null,
    }));
    definition["StartAt"] = json!("All");
    definition
}

#[test]
fn a_map_has_two_items() {
    let bucket = json!({ "Resource": "${Action}", "Parameters": {} });
    let stored = json!({ "ItemReader": bucket, "ResultWriter": bucket });
    for fields in [json!({}), json!({ "MaxConcurrency": 1 }), stored] {
        assert_eq!(defects(&items(fields)), []);
    }
    let mut definition = items(json!({}));
    assert!(machine(&definition).notes.iter().any(|it| it.contains("2 items")));
    definition["States"]["UndoAll"]["ItemProcessor"]["States"]["ReleaseStock"]["Retry"] = json!([]);
    assert_eq!(defects(&definition), [FailedCompensation; 2]);
}

#[test]
fn a_tolerated_failure_leaves_an_item_out() {
    for fields in
        [json!({ "ToleratedFailureCount": 1 }), json!({ "ToleratedFailurePercentage": 100 })]
    {
        assert_eq!(defects(&items(fields)), [IgnoredFailure; 2]);
    }
    assert_eq!(defects(&items(json!({ "ToleratedFailureCount": 0 }))), []);
}

#[test]
fn a_distributed_map_hides_the_error_of_its_item() {
    let mut definition =
        items(json!({ "Catch": [catch("States.ExceedToleratedFailureThreshold", "UndoAll")] }));
    assert_eq!(defects(&definition), [UncaughtError; 2]);
    definition["States"]["All"]["ItemProcessor"]["ProcessorConfig"] =
        json!({ "Mode": "DISTRIBUTED", "ExecutionType": "STANDARD" });
    assert_eq!(defects(&definition), []);
    definition["States"]["All"]["ResultWriter"] = json!({ "Resource": "${Action}" });
    definition["States"]["All"]["Catch"] = json!([catch("States.ALL", "UndoAll")]);
    assert_eq!(defects(&definition), []);
}

#[test]
fn items_that_cannot_stop_each_other_are_separate_sagas() {
    let body = order(json!({ "Failed": { "Type": "Pass", "End": true } }));
    let mut definition =
        branch("Each", json!({ "Type": "Map", "ItemProcessor": body, "End": true }));
    assert_ne!(defects(&definition), []);
    definition["States"]["Each"]["ToleratedFailurePercentage"] = json!(100);
    assert!(machine(&definition).notes.iter().any(|it| it.contains("1 item is checked")));
    assert_eq!(defects(&definition), [SilentOutage; 2], "an item that is down is tolerated");
}

#[test]
fn a_step_can_fail_in_every_way() {
    let machine = machine(&order(json!({})));
    let tasks = &machine.workflow().unwrap().definition().tasks;
    assert!(tasks.iter().all(|task| {
        FailureKind::ALL.iter().all(|kind| task.failures.iter().any(|it| it.kind == *kind))
    }));
}

#[test]
fn the_model_has_no_addresses_or_payloads() {
    let arn = "arn:aws:lambda:eu-west-1:123456789012:function:secret";
    let mut definition =
        order(json!({ "Failed": { "Type": "Fail", "Error": arn, "Cause": "secret" } }));
    definition["States"]["ChargeCard"]["Resource"] = json!(arn);
    definition["States"]["ChargeCard"]["Parameters"] = json!({ "TableName": "secret" });
    let model =
        serde_json::to_string(machine(&definition).workflow().unwrap().definition()).unwrap();
    assert!(!model.contains("secret") && !model.contains("123456789012"), "{model}");
}
