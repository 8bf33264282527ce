//! The questions that add no reading: about alarms, fields, durations, and whether a workflow is a
//! saga.

use coordinator_saga::{
    Acceptance, Assumptions, Attachment, Checker, Format, MachineReview, Question, Settings,
    Verdict, fix_all, read, review, workflow::FindingKind,
};

const ALARM: &str = "an alarm watches failed executions";
const TYPO: &str = "these fields exist: `$.orderIdx` in the execution's input";

fn sample(name: &str) -> String {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/samples/audit");
    std::fs::read_to_string(format!("{folder}/{name}")).unwrap()
}

fn checked(source: &str, saved: &Assumptions) -> MachineReview {
    review(source, saved, Settings::default()).unwrap().machines.remove(0)
}

/// Returns an answer, after its way through an assumptions file.
fn answer(machine: &str, claim: &str, answer: bool) -> Assumptions {
    let mut saved = Assumptions::default();
    saved.set_answer(machine, claim, Some(answer));
    Assumptions::parse(&saved.to_yaml()).unwrap()
}

fn claims(review: &MachineReview) -> Vec<&str> {
    review.questions.iter().map(|it| &*it.claim).collect()
}

/// Returns the attachment of a link as JSON, and the check of its recipient.
fn received(source: &str, saved: &Assumptions) -> (String, MachineReview) {
    let (machine, settings) =
        (read(source, saved).unwrap().machines.remove(0), Settings::default());
    let workflow = machine.workflow().unwrap();
    let sent = checked(source, saved);
    let attachment = Attachment::new(Format::StepFunctions, workflow, &sent, saved, settings);
    let attachment = Attachment::decode(&attachment.encode()).unwrap();
    let checker = attachment.checker(workflow.clone(), Vec::new(), settings);
    let mut own = checker.finish().machines.remove(0);
    attachment.qualify(&mut own, settings);
    (serde_json::to_string(&attachment).unwrap(), own)
}

#[test]
fn a_premise_prevents_a_pass_until_it_is_confirmed() {
    use FindingKind::{Deadline, MustAlert};
    for (name, claim, harm) in [
        ("no-alert.asl.json", ALARM, Ok(MustAlert)),
        ("no-handover.saga.yaml", ALARM, Ok(MustAlert)),
        ("forward-typo.asl.json", TYPO, Err("correct the path")),
        ("deadline-guess.asl.json", "the execution ends within 600 seconds", Ok(Deadline)),
        ("slow-service.asl.json", "the execution ends within 250 seconds", Ok(Deadline)),
        ("express-placeholder.template.json", "this is a Standard workflow", Ok(Deadline)),
        ("express-items.asl.json", "each item of All ends within 300 seconds", Err("`STANDARD`")),
    ] {
        let source = sample(name);
        let open = checked(&source, &Assumptions::default());
        assert_eq!((open.verdict, claims(&open)), (Verdict::Inconclusive, vec![claim]), "{name}");
        assert_eq!(open.readings, checked(&source, &answer(&open.name, claim, true)).readings);

        for is_confirmed in [true, false] {
            let saved = answer(&open.name, claim, is_confirmed);
            let own = checked(&source, &saved);
            assert!(own.questions.is_empty() && own.warnings.is_empty(), "{name}: {own:?}");
            match harm {
                _ if is_confirmed => assert_eq!(own.verdict, Verdict::Passed, "{name}"),
                Ok(kind) => assert_eq!(own.defects[0].kind, kind, "{name}"),
                Err(fix) => assert!(own.headline.contains(fix), "{name}: {}", own.headline),
            }
            assert_eq!(own.verdict == Verdict::Passed, is_confirmed, "{name}");
            assert_eq!(received(&source, &saved).1.verdict, own.verdict, "{name}");
        }
        assert_eq!(received(&source, &Assumptions::default()).1.verdict, open.verdict, "{name}");
    }
}

#[test]
fn a_sound_saga_and_a_documented_field_of_the_context_get_no_question() {
    let context = sample("forward-typo.asl.json").replace("$.orderIdx", "$$.Execution.Id");
    for source in [sample("sound.asl.json"), context] {
        assert_eq!(checked(&source, &Assumptions::default()).verdict, Verdict::Passed);
    }
}

#[test]
fn an_express_workflow_that_adds_to_a_counter_must_start_synchronously() {
    let (source, claim) =
        (sample("express-counter.template.json"), "the workflow is started synchronously");
    let open = checked(&source, &Assumptions::default());
    assert!(open.verdict == Verdict::Inconclusive && claims(&open).contains(&claim), "{open:?}");
    let denied = checked(&source, &answer("Saga", claim, false));
    assert!(denied.verdict == Verdict::Inconclusive && denied.headline.contains("idempotent"));
}

#[test]
fn a_new_field_is_asked_about_and_a_corrected_one_is_not() {
    let source = sample("forward-typo.asl.json");
    let other = checked(&source.replace("orderIdx", "card"), &answer("StateMachine", TYPO, true));
    assert_eq!(claims(&other), [TYPO.replace("orderIdx", "card")]);
    let corrected = source.replace("orderIdx", "orderId");
    assert_eq!(checked(&corrected, &answer("StateMachine", TYPO, false)).verdict, Verdict::Passed);
}

#[test]
fn a_link_omits_the_fields_of_a_question_and_of_its_answer() {
    let answers = [true, false].map(|it| answer("StateMachine", TYPO, it));
    for saved in answers.iter().chain([&Assumptions::default()]) {
        let (content, _) = received(&sample("forward-typo.asl.json"), saved);
        assert!(!content.contains("orderIdx"), "{content}");
    }
}

#[test]
fn an_accepted_outage_or_deadline_needs_no_answer() {
    for (name, claim) in [
        ("no-alert.asl.json", ALARM),
        ("deadline-guess.asl.json", "the execution ends within 600 seconds"),
    ] {
        let (source, mut saved) = (sample(name), answer("StateMachine", claim, false));
        for _ in 0..5 {
            let own = checked(&source, &saved);
            let all: Vec<Acceptance> =
                (0..own.defects.len()).filter_map(|it| own.acceptance(it, "Known")).collect();
            for acceptance in all {
                saved.accept("StateMachine", acceptance);
            }
        }
        saved.set_answer("StateMachine", claim, None);
        assert_eq!(checked(&source, &saved).verdict, Verdict::Passed, "{name}");
    }
}

#[test]
fn a_premise_blocks_no_fix_and_a_guess_deletes_no_timeout() {
    let fixed = |name, saved| {
        let (source, settings) = (sample(name), Settings::default());
        let checker = Checker::new(&source, &saved, settings).unwrap();
        fix_all(&source, &saved, settings, checker).unwrap()
    };
    assert!(fixed("no-alert.asl.json", Assumptions::default()).source.contains("sns:publish"));
    let slow = answer("StateMachine", "the execution ends within 600 seconds", false);
    for saved in [Assumptions::default(), slow] {
        assert_eq!(fixed("deadline-guess.asl.json", saved).applied, []);
    }
}

#[test]
fn a_workflow_without_a_compensation_is_asked_whether_it_is_a_saga() {
    for name in ["pipeline.asl.json", "no-rollback.asl.json"] {
        let source = sample(name);
        let open = checked(&source, &Assumptions::default());
        assert_eq!((open.verdict, claims(&open)), (Verdict::Inconclusive, vec![Question::IS_SAGA]));

        let [yes, no] = [true, false]
            .map(|it| checked(&source, &answer("StateMachine", Question::IS_SAGA, it)));
        assert_eq!((yes.verdict, no.verdict), (Verdict::Defects, Verdict::NotASaga), "{name}");
        let messages: Vec<_> = yes.defects.into_iter().map(|it| it.message).collect();
        assert_eq!(open.questions[0].defects, messages);
    }
}
