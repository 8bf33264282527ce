//! States that lack their input, and the advice that names the cause.

use coordinator_saga::{
    Assumptions, MachineReview, Settings, Verdict, workflow::FindingKind::LostInput,
};
use serde_json::{Value, json};

use crate::confirmed::review;
use crate::{branch, claims, defects, order, report, step, task};

const PUT: &str = "arn:aws:states:::dynamodb:putItem";
const SDK_REPLY: &str = include_str!("definitions/sdk-reply-replaces-input.asl.yaml");

fn checked(source: &str) -> MachineReview {
    review(source, &Assumptions::default(), Settings::default()).unwrap().machines.remove(0)
}

fn advice(source: &str) -> String {
    checked(source).defects.remove(0).fix
}

/// Returns a saga in which the reply of `ReserveStock` replaces the input, and `ChargeCard` has one more field.
fn replacing(resource: &str, key: &str, value: Value) -> Value {
    let mut definition = order(json!({}));
    definition["States"]["ReserveStock"]["Resource"] = json!(resource);
    definition["States"]["ChargeCard"][key] = value;
    definition
}

#[test]
fn a_step_that_lacks_its_input_leaves_the_earlier_steps_applied() {
    let source = include_str!("definitions/step-lacks-input.asl.yaml");
    let found = checked(source).defects;
    let [defect] = &found[..] else { panic!("{found:?}") };
    assert_eq!((defect.kind, defect.line), (LostInput, 10));
    assert_eq!(defect.failures, ["ChargeCard lacks its input"]);
    assert!(defect.depends_on.is_empty(), "{defect:?}");
    assert!(defect.fix.contains("`HoldSeat`") && defect.fix.contains("`$.amount`"), "{defect:?}");

    let kept =
        source.replace("    Next: ChargeCard", "    ResultPath: $.result\n    Next: ChargeCard");
    assert_eq!(checked(&kept).verdict, Verdict::Passed);
}

#[test]
fn only_a_definite_path_outside_the_reply_is_missing() {
    assert_eq!(defects(&replacing(PUT, "InputPath", json!("$.order"))), [LostInput]);
    let reading = |path: &str| defects(&replacing(PUT, "Parameters", json!({ "id.$": path })));
    for path in ["$.items[0]", "States.Format('{}', $.id)"] {
        assert_eq!(reading(path), [LostInput], "{path}");
    }
    for path in ["$", "$.Attributes.id", "$$.Execution.Input.id", "States.Format('a, $.id, b')"] {
        assert_eq!(reading(path), [], "{path}");
    }
}

#[test]
fn a_branch_can_lack_its_input_and_so_can_the_state_after_a_list_of_results() {
    let mut definition = replacing(PUT, "Comment", json!(""));
    let query = |fields| json!([branch("GetPrice", task("", fields))]);
    definition["States"]["ReserveStock"]["Next"] = json!("Both");
    definition["States"]["Both"] = json!({
        "Type": "Parallel",
        "Branches": query(json!({ "InputPath": "$.id" })),
        "Catch": step("", "ReleaseStock")["Catch"],
        "Next": "ChargeCard",
    });
    assert_eq!(defects(&definition), [LostInput]);

    definition["States"]["Both"]["Branches"] = query(json!({}));
    assert_eq!(defects(&definition), []);
    definition["States"]["ChargeCard"]["InputPath"] = json!("$.id");
    assert_eq!(defects(&definition), [LostInput]);
}

#[test]
fn jsonata_can_catch_the_error_of_a_missing_value() {
    let is_blamed = |argument: &str, error: &str, undone: &str| {
        let mut definition = replacing(PUT, "Arguments", json!({ "amount": argument }));
        definition["QueryLanguage"] = json!("JSONata");
        let catch = |error, next| json!([{ "ErrorEquals": [error], "Output": "{% $states.input %}", "Next": next }]);
        let states = &mut definition["States"];
        states["ReserveStock"]["Catch"] = catch("States.ALL", "ReleaseStock");
        states["ChargeCard"]["Catch"] = catch(error, "RefundCard");
        states["RefundCard"]["Output"] = json!("{% $states.input %}");
        states["ReleaseStock"]["Arguments"] = json!({ "id": undone });
        report(&definition)
            .defects
            .iter()
            .any(|it| it.kind == LostInput && it.failures == ["ChargeCard lacks its input"])
    };
    let amount = "{% $states.input.amount %}";
    assert!(is_blamed(amount, "CardError", "constant"));
    assert!(is_blamed(amount, "States.ALL", "{% $states.input.id %}"));
    assert!(!is_blamed(amount, "States.ALL", "constant"));
    assert!(!is_blamed("{% 'EUR ' & $states.input.amount %}", "CardError", "constant"));
}

#[test]
fn a_missing_input_is_no_defect_before_the_first_effect_or_after_the_last() {
    let notify = task("Done", json!({ "InputPath": "$.email" }));
    let mut late = order(
        json!({ "ChargeCard": step("NotifyCustomer", "RefundCard"), "NotifyCustomer": notify }),
    );
    late["States"]["ChargeCard"]["ResultSelector"] = json!({ "paid": true });
    assert_eq!(defects(&late), []);

    let mut early =
        order(json!({ "Start": { "Type": "Pass", "Result": {}, "Next": "ReserveStock" } }));
    early["StartAt"] = json!("Start");
    early["States"]["ReserveStock"]["InputPath"] = json!("$.id");
    assert_eq!(defects(&early), []);
}

#[test]
fn a_choice_may_keep_the_runs_without_a_value_from_its_reader() {
    let choice = |then: &str, otherwise: &str| {
        let rule = json!({ "Variable": "$.Attributes.gift", "BooleanEquals": true, "Next": then });
        json!({ "Type": "Choice", "Choices": [rule], "Default": otherwise })
    };
    let mut definition = order(json!({
        "ReserveStock": step("First", "ReleaseStock"),
        "First": choice("Write", "Second"),
        "Write": { "Type": "Pass", "Result": {}, "ResultPath": "$.card", "Next": "Second" },
        "Second": choice("Read", "ChargeCard"),
        "Read": { "Type": "Pass", "InputPath": "$.card", "Next": "ChargeCard" },
    }));
    definition["States"]["ReserveStock"]["Resource"] = json!(PUT);
    assert_eq!(defects(&definition), []);
}

/// Returns a saga with a state between the reply of `dynamodb:putItem` and `ChargeCard`.
fn through(state: Value) -> Value {
    let mut definition = replacing(PUT, "Comment", json!(""));
    definition["States"]["ReserveStock"]["Next"] = json!("Middle");
    definition["States"]["Middle"] = state;
    definition
}

#[test]
fn outputs_assignments_and_credentials_need_their_values() {
    for (path, expected) in [("$.order", &[LostInput][..]), ("$.Attributes", &[])] {
        let mut filtered = replacing(PUT, "Comment", json!(""));
        filtered["States"]["ReserveStock"]["OutputPath"] = json!(path);
        assert!(
            report(&filtered)
                .defects
                .iter()
                .all(|it| it.fix.contains("`OutputPath` of `ReserveStock`"))
        );

        let next = "ChargeCard";
        for definition in [
            filtered,
            through(json!({ "Type": "Pass", "OutputPath": path, "Next": next })),
            through(json!({ "Type": "Wait", "Seconds": 1, "OutputPath": path, "Next": next })),
            through(
                json!({ "Type": "Pass", "Result": { "Attributes": {} }, "OutputPath": path, "Next": next }),
            ),
            through(json!({ "Type": "Pass", "Assign": { "a.$": path }, "Next": next })),
            replacing(PUT, "Credentials", json!({ "RoleArn.$": path })),
        ] {
            assert_eq!(defects(&definition), expected, "{definition}");
        }
    }
}

#[test]
fn a_null_input_path_leaves_an_empty_object() {
    for (path, expected) in [("$.amount", &[LostInput][..]), ("$", &[]), ("$$.Execution.Name", &[])]
    {
        let mut definition = order(json!({}));
        definition["States"]["ChargeCard"]["InputPath"] = Value::Null;
        definition["States"]["ChargeCard"]["Parameters"] = json!({ "a.$": path });
        assert_eq!(defects(&definition), expected, "{path}");
    }
}

#[test]
fn a_choice_needs_the_values_of_the_rules_that_it_can_evaluate() {
    let present = |path| json!({ "Variable": path, "IsPresent": true });
    let equal = json!({ "Variable": "$.amount", "NumericEquals": 1 });
    for (mut rules, expected) in [
        (vec![present("$.x"), equal.clone()], &[LostInput][..]),
        (vec![json!({ "Or": [present("$.x"), equal] })], &[LostInput]),
        (vec![json!({ "And": [present("$.amount"), equal] })], &[]),
        (vec![present("$.Attributes"), equal], &[LostInput]),
    ] {
        for rule in &mut rules {
            rule["Next"] = json!("ChargeCard");
        }
        let choice = json!({ "Type": "Choice", "Choices": rules, "Default": "ChargeCard" });
        assert_eq!(defects(&through(choice)), expected, "{rules:?}");
    }
}

#[test]
fn a_choice_is_no_guard_if_every_branch_reaches_the_reader_without_the_value() {
    let source = include_str!("definitions/unrelated-choice.asl.yaml");
    assert!(advice(source).starts_with("The output of `Shape`"), "{}", advice(source));

    let restored = source.replace("Wait, Seconds: 1", "Pass, Result: 1, ResultPath: $.amount");
    let restored = checked(&restored);
    assert_eq!(restored.defects, []);
    assert_eq!(restored.caveats[0].message, "`ChargeCard` reads `$.amount`, which may be missing");
}

#[test]
fn an_unknown_reply_that_replaces_a_needed_input_gets_a_question() {
    let open = checked(SDK_REPLY);
    assert_eq!(open.verdict, Verdict::Inconclusive);
    assert_eq!(open.questions[0].claim, "HoldSeat drops seat");
    for (answer, verdict) in [(true, Verdict::Defects), (false, Verdict::Passed)] {
        let mut saved = Assumptions::default();
        saved.set_answer("StateMachine", "HoldSeat drops seat", Some(answer));
        let report = review(SDK_REPLY, &saved, Settings::default()).unwrap().machines.remove(0);
        assert_eq!(report.verdict, verdict);
        assert!(report.defects.iter().all(|it| it.fix.starts_with("The output of `HoldSeat`")));
    }
    assert_eq!(checked(&SDK_REPLY.replace("$.seat", "$.Seat")).questions.len(), 1);

    let reading = |path| {
        claims(&replacing("arn:aws:states:::aws-sdk:s3:putObject", "InputPath", json!(path)))
    };
    assert_eq!(reading("$.order"), ["ReserveStock drops order"]);
    assert_eq!(reading("$.Amount"), ["ReserveStock drops Amount"]);
}

#[test]
fn the_advice_names_the_value_and_the_state_that_discards_it() {
    let output = include_str!("definitions/advice-blames-catchers.asl.yaml");
    let catcher = include_str!("definitions/declined-card.asl.yaml");
    let later = output
        .replace("    ResultPath: null", "    ResultSelector: { refunded: true }")
        .replace("    Next: ChargeCard", "    ResultPath: null\n    Next: ChargeCard");
    for (source, cause) in [
        (output, "The output of `HoldSeat`"),
        (catcher, "A catcher of `ChargeCard`"),
        (&later, "The output of `RefundCard`"),
    ] {
        let start = format!("{cause} replaces the input, so `ReleaseSeat` cannot read `$.seat`.");
        assert!(advice(source).starts_with(&start), "{}", advice(source));
    }
    assert!(!advice(catcher).contains("RefundCard"));
}

#[test]
fn the_advice_does_not_lead_to_a_guessed_compensation() {
    let source = include_str!("definitions/refund-is-a-pass.asl.yaml");
    assert!(advice(source).starts_with("`RefundCard` is not a Task state"), "{}", advice(source));
    for text in [advice(source), advice(&source.replace("RefundCard", "Continue"))] {
        assert!(text.contains("whether `RestoreShelf` undoes") && !text.contains("Next"), "{text}");
    }
}
