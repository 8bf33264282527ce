//! Definitions whose result depends on a detail of Step Functions or of Seata.

use coordinator_saga::{
    Assumptions, MachineReview, Settings, Verdict,
    workflow::FindingKind::{self, *},
};
use serde_json::{Value, json};

use crate::assert_error;
use crate::confirmed::review;

fn source(name: &str) -> String {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/samples/audit");
    std::fs::read_to_string(format!("{folder}/{name}.json")).unwrap()
}

/// Returns a sample in which one state has other values for some keys.
fn edited(name: &str, state: &str, keys: &Value) -> String {
    let mut definition: Value = serde_json::from_str(&source(name)).unwrap();
    for (key, value) in keys.as_object().unwrap() {
        definition["States"][state][key] = value.clone();
    }
    format!("{definition:#}")
}

fn reviewed(source: &str, saved: &Assumptions) -> MachineReview {
    review(source, saved, Settings::default()).unwrap().machines.remove(0)
}

#[track_caller]
fn defects_with(source: &str, saved: &Assumptions) -> Vec<FindingKind> {
    let machine = reviewed(source, saved);
    assert!(matches!(machine.verdict, Verdict::Passed | Verdict::Defects), "{}", machine.summary);
    machine.defects.iter().map(|it| it.kind).collect()
}

#[track_caller]
fn defects(source: &str) -> Vec<FindingKind> {
    defects_with(source, &Assumptions::default())
}

/// Asserts that a sample has one defect, with some text in its message and in its advice.
#[track_caller]
fn assert_defect(name: &str, kind: FindingKind, message: &str, advice: &str) {
    let machine = reviewed(&source(name), &Assumptions::default());
    let [defect] = &machine.defects[..] else {
        panic!("{}: {:?}", machine.summary, machine.defects)
    };
    assert_eq!((machine.verdict, defect.kind), (Verdict::Defects, kind), "{defect:?}");
    assert!(defect.message.contains(message) && defect.fix.contains(advice), "{defect:?}");
    assert_eq!(machine.caveats, []);
}

/// Asserts that a sample asks one question, passes after a yes, and has a defect after a no.
#[track_caller]
fn assert_question(name: &str, claim: &str, kind: FindingKind) {
    let (source, mut saved) = (source(name), Assumptions::default());
    let machine = reviewed(&source, &saved);
    let claims: Vec<&str> = machine.questions.iter().map(|it| &*it.claim).collect();
    assert_eq!((machine.verdict, claims), (Verdict::Inconclusive, vec![claim]));

    for (answer, expected) in [(true, vec![]), (false, vec![kind])] {
        saved.set_answer(&machine.name, claim, Some(answer));
        assert_eq!(defects_with(&source, &saved), expected);
    }
}

#[test]
fn the_controls_pass() {
    assert_eq!(defects(&source("sound.asl")), []);
    assert_eq!(defects(&source("seata-sound")), []);
}

#[test]
fn a_definition_that_cannot_work_is_an_error() {
    for (name, culprit, message) in [
        ("sdk-sync.asl", ".sync", "has no `.sync`"),
        ("callback-without-token.asl", "waitForTaskToken", "does not send"),
        ("assign-same-state.asl", "$ref", "`Output` reads `$ref`"),
        ("express-distributed.template", "\"All\":", "runs a distributed Map"),
        ("seata-class-without-package", "{Throwable}", "cannot load the class `Throwable`"),
        ("seata-loop-no-parallel", "\"Loop\"", "without `Parallel`"),
    ] {
        let source = source(name);
        let (line, _) = (1..).zip(source.lines()).find(|it| it.1.contains(culprit)).unwrap();
        assert_error(&source, line, message);
    }
}

#[test]
fn a_callback_may_send_its_token_inside_the_context() {
    for (path, is_valid) in
        [("$$.Task.Token", true), ("$$.Task", true), ("$$", true), ("$$.Execution.Id", false)]
    {
        let keys =
            json!({ "Parameters": { "FunctionName": "ChargeCard", "Payload": { "it.$": path } } });
        let source = edited("callback-without-token.asl", "ChargeCard", &keys);
        let verdict = reviewed(&source, &Assumptions::default()).verdict;
        assert_eq!(verdict != Verdict::Invalid, is_valid, "{path}");
    }
}

#[test]
fn an_output_may_read_the_old_value_of_a_variable() {
    let mut definition: Value = serde_json::from_str(&source("assign-same-state.asl")).unwrap();
    definition["StartAt"] = json!("Begin");
    definition["States"]["Begin"] = json!({ "Type": "Pass", "Assign": { "ref": "{% $states.input.orderId %}" }, "Next": "ReserveStock" });
    assert_eq!(defects(&definition.to_string()), []);
}

#[test]
fn only_an_inline_map_reads_outer_variables() {
    let source = source("distributed-undo-variable.asl");
    let machine = reviewed(&source, &Assumptions::default());
    assert_eq!(machine.verdict, Verdict::Defects);
    assert!(machine.defects.iter().any(|it| it.fix.contains("`$ref`")), "{:?}", machine.defects);

    let inline = source.replace("DISTRIBUTED", "INLINE");
    assert_eq!(defects(&inline), []);
}

#[test]
fn a_retried_write_is_refused_because_of_its_own_effect() {
    let name = "conditional-put-retried.asl";
    assert_defect(name, SkippedCompensation, "ReserveStock stays applied", "refuse the retry");

    let retry = |error, attempts| json!([{ "ErrorEquals": [error], "MaxAttempts": attempts }]);
    for retry in [json!([]), retry("States.ALL", 0), retry("DynamoDB.ThrottlingException", 3)] {
        assert_eq!(defects(&edited(name, "ReserveStock", &json!({ "Retry": retry }))), []);
    }
}

#[test]
fn only_a_condition_that_the_write_falsifies_refuses_its_retry() {
    let id = json!({ "id": { "S.$": "$.orderId" } });
    for (update, condition, is_refused) in [
        (None, "attribute_not_exists(id) OR execution = :name", false),
        (None, "attribute_not_exists(cancelled)", false),
        (None, "attribute_exists(id)", false),
        (Some("SET held = :yes"), "attribute_exists(id) AND attribute_not_exists(held)", true),
        (Some("SET held = :yes"), "attribute_not_exists(id)", true),
        (Some("SET held = :yes"), "held = :no", true),
        (Some("SET held = :yes"), "held = :yes", false),
        (Some("SET held = :yes"), "kind = :seat", false),
    ] {
        let mut request = json!({ "TableName": "Holds", "ConditionExpression": condition });
        request[if update.is_some() { "Key" } else { "Item" }] = id.clone();
        let mut action = "putItem";
        if let Some(update) = update {
            (request["UpdateExpression"], action) = (json!(update), "updateItem");
        }

        let resource = format!("arn:aws:states:::dynamodb:{action}");
        let keys = json!({ "Resource": resource, "Parameters": request });
        let found = defects(&edited("conditional-put-retried.asl", "ReserveStock", &keys));
        assert_eq!(found, Vec::from_iter(is_refused.then_some(SkippedCompensation)), "{condition}");
    }
}

#[test]
fn an_sdk_integration_reports_a_failure_in_its_reply() {
    assert_defect("sdk-lambda.asl", NotAwaited, "without ChargeCard", "`FunctionError`");
    assert_eq!(defects(&source("sdk-lambda.asl").replace("aws-sdk:", "")), []);

    let mut saved = Assumptions::default();
    saved.set_answer("StateMachine", "ChargeCard can fail later", Some(false));
    for (service, expected) in [("aws-sdk:eventbridge", vec![NotAwaited]), ("events", vec![])] {
        let resource = format!("arn:aws:states:::{service}:putEvents");
        let source = edited("sdk-lambda.asl", "ChargeCard", &json!({ "Resource": resource }));
        assert_eq!(defects_with(&source, &saved), expected, "{service}");
    }
}

#[test]
fn an_http_status_that_blames_the_request_may_be_a_refusal() {
    let claim = "ChargeCard refuses with States.Http.StatusCode.402";
    assert_question("http-402.asl", claim, SkippedCompensation);
    for status in ["408", "502"] {
        assert_eq!(defects(&source("http-402.asl").replace("402", status)), [SkippedCompensation]);
    }
}

#[test]
fn whether_the_wildcard_catches_a_large_payload_is_a_question() {
    let (name, error) = ("data-limit-not-retried.asl", "States.DataLimitExceeded");
    assert_question(name, &format!("States.ALL catches {error}"), UncaughtError);

    let catch = [error, "States.ALL"]
        .map(|it| json!({ "ErrorEquals": [it], "ResultPath": null, "Next": "RefundCard" }));
    assert_eq!(defects(&edited(name, "ChargeCard", &json!({ "Catch": catch }))), []);
}

#[test]
fn seata_cannot_compensate_with_the_output_of_a_task_that_threw() {
    let name = "seata-own-output";
    assert_defect(name, LostInput, "RefundCard lacks its input", "an id that exists before");

    // With another id, the compensation may do without the receipt.
    let keys = json!({ "Input": ["$.[orderId]", "$.[receipt]"] });
    let machine = reviewed(&edited(name, "RefundCard", &keys), &Assumptions::default());
    assert_eq!((machine.defects.len(), machine.caveats.len()), (0, 1));

    let entry =
        "{ kind: possibly-missing, tasks: [RefundCard], field: '$.[receipt]', reason: Known }";
    let saved = Assumptions::parse(&format!("{{ version: 1, accepted: {{ Saga: [{entry}] }} }}"));
    assert_eq!(defects_with(&source(name), &saved.unwrap()), []);
}

#[test]
fn seata_does_not_retry_a_compensation_with_the_status_su() {
    let name = "seata-swallowing-compensation";
    assert_defect(name, FailedCompensation, "ChargeCard stays applied", "does not retry");

    for (status, expected) in [
        (json!({ "true": "SU" }), vec![FailedCompensation]),
        (json!({ "$Exception{java.lang.Throwable}": "UN", "true": "SU" }), vec![]),
        (json!({ "$Exception{shop.NothingToRefund}": "SU", "#root != null": "SU" }), vec![]),
    ] {
        let source = edited(name, "RefundCard", &json!({ "Status": status }));
        assert_eq!(defects(&source), expected, "{status}");
    }
}

#[test]
fn seata_recovers_forward_while_the_execution_has_the_status_un() {
    let name = "seata-forward";
    assert_defect(name, NoCompensation, "ReserveStock", "ends the server's forward recovery");
    let machine = reviewed(&source(name), &Assumptions::default());
    let run = machine.defects[0].failures.join(", ");
    assert!(run.contains("after its effect") && run.contains("ConnectException"), "{run}");

    let status = json!({ "$Exception{java.lang.Throwable}": "UN", "true": "SU" });
    let sound = edited(name, "ReserveStock", &json!({ "Status": status }));
    let machine = reviewed(&sound, &Assumptions::default());
    assert_eq!(machine.verdict, Verdict::Passed, "{}", machine.summary);
    assert_eq!(machine.requirements.iter().filter(|it| it.kind == MustSucceed).count(), 2);

    for (old, new) in [
        ("\"Forward\"", "\"Compensate\""),
        ("\"Forward\"", "\"Forward\", \"IsPersist\": false"),
        (
            "\"chargeCard\"",
            r#""chargeCard", "Status": { "$Exception{shop.Declined}": "FA", "true": "SU" }"#,
        ),
    ] {
        assert!(defects(&sound.replace(old, new)).contains(&NoCompensation), "{new}");
    }
}

#[test]
fn a_variable_without_its_prefix_in_a_compensation_prevents_a_pass() {
    for (text, is_open) in
        [("[orderId]", true), (".[order].id", true), ("[]", false), ("undo", false)]
    {
        let source =
            edited("seata-sound", "RefundCard", &json!({ "Input": ["$.[orderId]", text] }));
        let machine = reviewed(&source, &Assumptions::default());
        assert_eq!(machine.verdict != Verdict::Passed, is_open, "{text}");
        assert_eq!(machine.caveats.iter().any(|it| it.fix.contains("`$.[name]`")), is_open);
    }
}
