//! Readings, questions and their answers.

use coordinator_saga::{
    AssumptionRow, Assumptions, Checker, MAX_READINGS, Settings, Verdict,
    workflow::FindingKind::{NoTimeout, UncaughtError},
};
use serde_json::{Value, json};

use crate::{catch, claims, order, retried, reviewed, step, task};

/// Returns a sound saga of the steps `T1`, `T2` and so on, which `U1`, `U2` and so on undo.
fn meaningless(steps: usize) -> Value {
    let mut definition = json!({ "StartAt": "T1", "States": { "U0": { "Type": "Fail" } } });
    for number in 1..=steps {
        let next = if number == steps { String::new() } else { format!("T{}", number + 1) };
        definition["States"][format!("T{number}")] = step(&next, &format!("U{number}"));
        definition["States"][format!("U{number}")] = retried(&format!("U{}", number - 1));
    }
    definition
}

fn answered(claims: &[(&str, bool)]) -> Assumptions {
    let mut saved = Assumptions::default();
    for (claim, answer) in claims {
        saved.set_answer("StateMachine", claim, Some(*answer));
    }
    saved
}

#[test]
fn the_position_of_a_task_suggests_the_step_to_ask_about() {
    assert_eq!(claims(&meaningless(2)), ["U1 undoes T1", "U2 undoes T2"]);
    let saved = answered(&[("U1 undoes T1", true), ("U2 undoes T2", true)]);
    assert_eq!(reviewed(&meaningless(2), &saved).verdict, Verdict::Passed);
}

#[test]
fn a_no_leads_to_the_next_question_and_at_last_to_a_defect() {
    let mut answers = vec![("U1 undoes T1", true)];
    for (claim, answer) in
        [("U2 undoes T2", false), ("U1 undoes T2", false), ("T2 has an effect", true)]
    {
        let machine = reviewed(&meaningless(2), &answered(&answers));
        assert_eq!((machine.verdict, &*machine.questions[0].claim), (Verdict::Inconclusive, claim));
        answers.push((claim, answer));
    }
    assert_eq!(reviewed(&meaningless(2), &answered(&answers)).verdict, Verdict::Defects);
}

#[test]
fn readings_that_agree_need_no_question() {
    let definition = order(
        json!({ "ChargeCard": step("Frobnicate", "RefundCard"), "Frobnicate": step("Done", "Escalate"), "Escalate": retried("Failed") }),
    );
    let machine = reviewed(&definition, &Assumptions::default());
    assert!(machine.readings > 1 && machine.assumptions.iter().any(AssumptionRow::is_uncertain));
    assert_eq!((machine.verdict, machine.questions.len()), (Verdict::Passed, 0));
}

#[test]
fn a_defect_of_every_reading_is_certain() {
    let charge = task("Frobnicate", json!({ "Catch": [catch("CardError", "RefundCard")] }));
    let definition =
        order(json!({ "ChargeCard": charge, "Frobnicate": step("Done", "RefundCard") }));
    let machine = reviewed(&definition, &Assumptions::default());
    let kinds: Vec<_> = machine.defects.iter().map(|it| it.kind).collect();
    assert_eq!((machine.verdict, kinds), (Verdict::Defects, vec![UncaughtError]));
    assert_eq!(machine.questions[0].claim, "Frobnicate has an effect");
}

#[test]
fn too_many_readings_never_pass_but_hide_no_certain_defect() {
    let mut definition = meaningless(5);
    let machine = reviewed(&definition, &Assumptions::default());
    assert_eq!((machine.verdict, machine.readings), (Verdict::Inconclusive, MAX_READINGS));
    assert_eq!(machine.questions.len(), 5);
    definition["States"]["T3"]["Resource"] =
        json!("arn:aws:states:::sqs:sendMessage.waitForTaskToken");
    definition["States"]["T3"]["Parameters"] = json!({ "MessageBody.$": "$$.Task.Token" });
    let defects = reviewed(&definition, &Assumptions::default()).defects;
    assert_eq!(defects.iter().map(|it| it.kind).collect::<Vec<_>>(), [NoTimeout]);
}

#[test]
fn a_check_that_is_stopped_between_readings_does_not_pass() {
    let mut checker =
        Checker::new(&meaningless(1).to_string(), &Assumptions::default(), Settings::default())
            .unwrap();
    while !checker.advance(5) {
        assert_eq!(checker.review().machines[0].verdict, Verdict::Inconclusive);
    }
    assert_eq!(checker.review().machines[0].questions.len(), 1);
}

#[test]
fn answers_survive_files_and_serialization() {
    let saved = answered(&[("A: b undoes #c", true), ("no has an effect", false)]);
    assert_eq!(Assumptions::parse(&saved.to_yaml()).unwrap(), saved);
    assert_eq!(serde_json::from_value::<Assumptions>(json!(saved)).unwrap(), saved);
    let file = |answer: &str| {
        Assumptions::parse(&format!("version: 1\nanswers: {{ M: {{ A undoes B: {answer} }} }}"))
    };
    assert_eq!(file("Yes").unwrap().answer("M", "A undoes B"), Some(true));
    assert!(file("yes or no").unwrap_err().message.contains("must be `yes` or `no`"));
}
