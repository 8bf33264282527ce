//! The attachment of a link.

use coordinator_saga::{
    Assumptions, Attachment, Checker, Format, MachineReview, Settings, TEMPLATES, Verdict,
    workflow::Workflow,
};

/// A saga that is sound only if `Frob` has no effect.
const OPEN: &str = r#"{"StartAt": "Frob", "States": {
  "Frob": {"Type": "Task", "Resource": "${Frob}", "TimeoutSeconds": 5, "Next": "ReserveStock"},
  "ReserveStock": {"Type": "Task", "Resource": "${Reserve}", "TimeoutSeconds": 5, "End": true,
    "Catch": [{"ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": "ReleaseStock"}]},
  "ReleaseStock": {"Type": "Task", "Resource": "${Release}", "TimeoutSeconds": 5, "Next": "Failed",
    "Retry": [{"ErrorEquals": ["States.ALL"]}]},
  "Failed": {"Type": "Fail"}}}"#;

/// Returns the author's review, and the model and the attachment of its link.
fn share(source: &str, saved: &Assumptions) -> (MachineReview, Workflow, Attachment) {
    let checker = Checker::new(source, saved, Settings::default()).unwrap();
    let workflow = checker.document().machines[0].workflow().unwrap().clone();
    let mut review = checker.finish();
    let machine = review.machines.remove(0);
    let code =
        Attachment::new(review.format, &workflow, &machine, saved, Settings::default()).encode();
    let model = Workflow::new(workflow.definition().clone()).unwrap();
    (machine, model, Attachment::decode(&code).unwrap())
}

fn receive(model: &Workflow, attachment: &Attachment, settings: Settings) -> MachineReview {
    let mut review = attachment.checker(model.clone(), Vec::new(), settings).finish();
    attachment.qualify(&mut review.machines[0], settings);
    review.machines.remove(0)
}

#[test]
fn the_recipient_gets_the_same_verdict_advice_and_assumptions() {
    for source in TEMPLATES.iter().map(|it| it.source).chain([OPEN]) {
        let (own, model, attachment) = share(source, &Assumptions::default());
        let received = receive(&model, &attachment, attachment.settings());
        let advice = |review: &MachineReview| -> Vec<String> {
            let defects = review.defects.iter();
            defects.map(|defect| format!("{}: {}", defect.message, defect.fix)).collect()
        };
        assert_eq!(advice(&received), advice(&own));
        assert_eq!((received.verdict, received.headline), (own.verdict, own.headline));
        assert_eq!(received.assumptions, own.assumptions);
        assert_eq!(received.questions, own.questions);
    }
}

#[test]
fn an_open_question_prevents_a_pass_under_any_settings() {
    let (own, model, attachment) = share(OPEN, &Assumptions::default());
    assert_eq!((own.verdict, own.questions.len()), (Verdict::Inconclusive, 1));
    let mut calm = Settings::default();
    calm.bounds.steps = 0;
    assert_eq!(receive(&model, &attachment, calm).verdict, Verdict::Inconclusive);

    let mut saved = Assumptions::default();
    saved.set_answer(&own.name, &own.questions[0].claim, Some(false));
    let alarm = "an alarm watches failed executions";
    saved.set_answer(&own.name, alarm, Some(true));
    let (_, model, attachment) = share(OPEN, &saved);
    assert_eq!(receive(&model, &attachment, Settings::default()).verdict, Verdict::Passed);
    assert_eq!(
        attachment.answers().collect::<Vec<_>>(),
        [(&*own.questions[0].claim, false), (alarm, true)]
    );
}

#[test]
fn private_names_are_hidden_as_in_the_model() {
    for name in ["db.acme.com", "123456789012", "/srv", "arn:aws:sqs:eu-west-1:1:acme"] {
        let source = OPEN.replace("\"Frob\"", &format!("\"Frob {name}\""));
        let (own, _, attachment) = share(&source, &Assumptions::default());
        assert!(own.questions[0].text.contains(name));
        let json = serde_json::to_string(&attachment).unwrap();
        assert!(!json.contains(name) && json.contains("Does Frob hidden-1 "), "{json}");
    }
}

#[test]
fn a_damaged_attachment_is_an_error() {
    let code = share(OPEN, &Assumptions::default()).2.encode();
    for end in 0..code.len() - 2 {
        assert!(Attachment::decode(&code[..end]).is_err(), "{end}");
    }
    assert!(Attachment::decode(&format!("2{}", &code[1..])).unwrap_err().message.contains("later"));
    assert!(Attachment::decode(&"1".repeat(Attachment::MAX_LENGTH + 1)).is_err());
}

#[test]
fn a_large_attachment_loses_its_rows_but_not_its_questions() {
    let (mut own, model, _) = share(OPEN, &Assumptions::default());
    own.assumptions[0].reason = "x".repeat(1 << 20);
    let (saved, settings) = (Assumptions::default(), Settings::default());
    let code = Attachment::new(Format::StepFunctions, &model, &own, &saved, settings).encode();
    let received = receive(&model, &Attachment::decode(&code).unwrap(), settings);
    assert_eq!((received.assumptions.len(), received.questions.len()), (0, 1));
    assert_ne!(received.verdict, Verdict::Passed);
}

#[test]
fn a_wrong_format_changes_only_the_advice() {
    for template in TEMPLATES {
        let (saved, settings) = (Assumptions::default(), Settings::default());
        let (own, model, _) = share(template.source, &saved);
        let defects = Checker::of_workflow(model.clone(), Vec::new(), settings).finish();
        for format in [Format::Saga, Format::StepFunctions, Format::Seata] {
            let attachment = Attachment::new(format, &model, &own, &saved, settings);
            let received = receive(&model, &attachment, settings);
            assert_eq!(received.verdict, defects.machines[0].verdict);
        }
    }
}

/// A saga that can leave its stock reserved in every reading, and has another defect if `Frob` has
/// an effect.
const PARTLY_OPEN: &str = r#"{"StartAt": "Frob", "States": {
  "Frob": {"Type": "Task", "Resource": "${Frob}", "TimeoutSeconds": 5, "Next": "ReserveStock"},
  "ReserveStock": {"Type": "Task", "Resource": "${Reserve}", "TimeoutSeconds": 5, "Next": "ChargeCard"},
  "ChargeCard": {"Type": "Task", "Resource": "${Charge}", "TimeoutSeconds": 5, "End": true,
    "Catch": [{"ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": "ReleaseStock"}]},
  "ReleaseStock": {"Type": "Task", "Resource": "${Release}", "TimeoutSeconds": 5, "Next": "Failed",
    "Retry": [{"ErrorEquals": ["States.ALL"]}]},
  "Failed": {"Type": "Fail"}}}"#;

/// Returns the author's review of `PARTLY_OPEN`, and the recipient's before it is qualified.
fn share_partly_open() -> (MachineReview, MachineReview, Attachment) {
    let (own, model, attachment) = share(PARTLY_OPEN, &Assumptions::default());
    let checker = attachment.checker(model, Vec::new(), attachment.settings());
    let received = checker.finish().machines.remove(0);
    assert!((1..received.defects.len()).contains(&own.defects.len()));
    (own, received, attachment)
}

#[test]
fn findings_keep_their_subjects_when_uncertain_defects_are_withdrawn() {
    let subjects = |review: &MachineReview| -> Vec<Option<String>> {
        let count = review.defects.len() + review.requirements.len();
        (0..count).map(|index| review.subject(index).map(str::to_owned)).collect()
    };

    let (own, mut received, attachment) = share_partly_open();
    attachment.qualify(&mut received, attachment.settings());
    assert_eq!(subjects(&received), subjects(&own));
}

#[test]
fn an_unfinished_search_is_still_reported_when_uncertain_defects_are_withdrawn() {
    let (_, mut received, attachment) = share_partly_open();
    received.stopped_early = true;
    attachment.qualify(&mut received, attachment.settings());
    assert!(received.summary.contains("there may be more"), "{}", received.summary);
}

const UNWATCHED: &str = "version: 1
defaults: { timeout: 5s, retries: 2 }
steps:
  Hold: { compensation: Release }
  Charge: { compensation: Refund }
";

#[test]
fn the_recipient_gets_the_acceptance_of_an_outage_without_its_reason() {
    let saved = "version: 1
accepted:
  Saga:
    - { kind: must-alert, tasks: [Release, Hold], reason: secret }
    - { kind: must-alert, tasks: [Refund, Charge, Hold], reason: secret }
";
    let (own, model, attachment) = share(UNWATCHED, &Assumptions::parse(saved).unwrap());
    let received = receive(&model, &attachment, attachment.settings());
    assert_eq!((own.verdict, received.verdict), (Verdict::Passed, Verdict::Passed));
    assert!(!serde_json::to_string(&attachment).unwrap().contains("secret"));
}

#[test]
fn an_omitted_handover_is_one_way_to_end_half_done() {
    let source = UNWATCHED.replace(", retries: 2", "");
    let (own, model, attachment) = share(&source, &Assumptions::default());
    assert_eq!((own.defects.len(), &*own.headline), (2, "This saga can end half done in 1 way"));
    assert_eq!(receive(&model, &attachment, attachment.settings()).headline, own.headline);
}

#[test]
fn a_check_in_which_no_step_fails_never_passes_and_neither_does_its_link() {
    let mut calm = Settings::default();
    calm.bounds.steps = 0;
    for (id, source) in TEMPLATES.iter().map(|it| (it.id, it.source)) {
        let own = Checker::new(source, &Assumptions::default(), calm).unwrap().finish();
        let (_, model, attachment) = share(source, &Assumptions::default());
        for review in [&own.machines[0], &receive(&model, &attachment, calm)] {
            // A cancellation shows a defect without a failing step.
            if id == "cancellation" {
                assert_eq!(review.verdict, Verdict::Defects, "{source}");
            } else {
                assert_eq!(review.verdict, Verdict::Inconclusive, "{source}");
                assert_eq!(review.headline, "This check lets no step fail", "{source}");
            }
        }
    }
}
