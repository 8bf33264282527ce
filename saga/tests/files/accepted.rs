//! Accepted defects, and the warnings about answers and acceptances.

mod hiding;

use coordinator_saga::{
    Assumptions, Attachment, Review, SarifLog, Settings, Verdict, markdown, read,
};

use crate::confirmed::review;
use crate::origins::unguarded;

fn checked(source: &str, saved: &Assumptions) -> Review {
    review(source, saved, Settings::default()).unwrap()
}

#[test]
fn each_acceptance_covers_one_defect_in_every_output() {
    let source = unguarded();
    let mut saved = Assumptions::default();
    for left in [2, 1] {
        let own = checked(&source, &saved).machines.remove(0);
        saved.set_answer(&own.name, "an alarm watches failed executions", Some(true));
        assert_eq!((own.verdict, own.defects.len()), (Verdict::Defects, left));
        saved.accept(&own.name, own.acceptance(0, "secret: <b>").unwrap());
    }
    assert_eq!(Assumptions::parse(&saved.to_yaml()).unwrap(), saved);
    assert_eq!(serde_json::from_value::<Assumptions>(serde_json::json!(saved)).unwrap(), saved);
    let review = checked(&source, &saved);
    let own = &review.machines[0];
    assert_eq!(
        (own.verdict, &*own.headline),
        (Verdict::Passed, "This saga has 2 accepted defects")
    );
    let text = markdown("", &review);
    assert!(text.contains("Reason: secret") && !text.contains(" <b>"), "{text}");
    let mut log = SarifLog::default();
    log.add_review("a", &source, &review);
    assert_eq!(log.finish().matches("justification").count(), 2);

    let document = read(&source, &saved).unwrap();
    let workflow = document.machines[0].workflow().unwrap();
    let link = Attachment::new(review.format, workflow, own, &saved, Settings::default());
    let link = Attachment::decode(&link.encode()).unwrap();
    assert!(!format!("{link:?}").contains("secret"));
    let shared = link.checker(workflow.clone(), Vec::new(), link.settings()).finish();
    assert_eq!(shared.machines[0].headline, own.headline);
}

#[test]
fn unused_decisions_are_reported_and_a_contradiction_prevents_a_pass() {
    let source = "version: 1\ndefaults: { timeout: 5s, retries: 2 }\nsteps: { Hold: { compensation: Release } }";
    for (text, verdict, warning) in [
        ("answers: { Saga: { Release undoes Hold: no } }", Verdict::Inconclusive, "contradicts"),
        (
            "answers: { Saga: { Release undos Hold: no } }",
            Verdict::Passed,
            "is `Release undoes Hold`",
        ),
        ("answers: { Sage: { a: no } }", Verdict::Passed, "mean `Saga`"),
        (
            "accepted: { Saga: [{ kind: deadline, tasks: Hold, reason: a }] }",
            Verdict::Passed,
            "matches no defect",
        ),
    ] {
        let saved = Assumptions::parse(&format!("version: 1\n{text}")).unwrap();
        let own = checked(source, &saved).machines.remove(0);
        assert_eq!(own.verdict, verdict, "{text}");
        assert!(own.warnings.concat().contains(warning), "{:?}", own.warnings);
    }
}

#[test]
fn an_acceptance_needs_a_known_kind_and_a_reason() {
    for fields in ["kind: deadline", "kind: deadline, reason: ' '", "kind: late, reason: a"] {
        let text = format!("version: 1\naccepted: {{ Saga: [{{ tasks: [], {fields} }}] }}");
        assert_eq!(Assumptions::parse(&text).unwrap_err().line, 2);
    }
}

#[test]
fn an_acceptance_does_not_cover_a_run_that_leaves_another_step_applied() {
    let step = |name: &str| {
        format!(
            "  Book{name}: {{ Type: Task, Resource: Book{name}, TimeoutSeconds: 5, Next: ValidateOrder, \
             Catch: [{{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: Cancel{name} }}] }}\n  \
             Cancel{name}: {{ Type: Task, Resource: Cancel{name}, TimeoutSeconds: 5, Next: Failed, \
             Retry: [{{ ErrorEquals: [States.ALL] }}] }}\n"
        )
    };
    let source = format!(
        "StartAt: Route\nStates:\n  \
         Route: {{ Type: Choice, Default: BookSeat, Choices: [{{ Variable: $.a, IsNull: true, Next: BookRoom }}] }}\n{}{}  \
         ValidateOrder: {{ Type: Task, Resource: c, TimeoutSeconds: 5, Next: SaveOrder }}\n  \
         SaveOrder: {{ Type: Task, Resource: d, TimeoutSeconds: 5, End: true }}\n  Failed: {{ Type: Fail }}\n",
        step("Seat"),
        step("Room")
    );
    let mut saved = Assumptions::default();
    for _ in 0..10 {
        let own = checked(&source, &saved).machines.remove(0);
        let Some(acceptance) = own.acceptance(0, "Rare") else { break };
        saved.accept(&own.name, acceptance);
    }
    let own = checked(&source, &saved).machines.remove(0);
    assert_eq!((own.verdict, own.warnings), (Verdict::Passed, vec![]), "{:?}", own.questions);
    for step in ["BookSeat", "BookRoom"] {
        let is_listed =
            own.accepted.iter().any(|it| it.acceptance.tasks == ["ValidateOrder", step]);
        assert!(is_listed, "{step} is missing from {}", saved.to_yaml());
    }
}

#[test]
fn an_acceptance_ends_when_the_blamed_step_stays_applied_too() {
    let source = |next: &str| {
        let task = |name: &str, rest: &str| {
            format!("  {name}: {{ Type: Task, Resource: {name}, TimeoutSeconds: 5, {rest} }}\n")
        };
        let catch = |to: &str| {
            format!("Catch: [{{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: {to} }}]")
        };
        let undo = "Retry: [{ ErrorEquals: [States.ALL] }], Next: Failed";
        [
            "StartAt: BookSeat\nStates:\n  Failed: { Type: Fail }\n".into(),
            task("BookSeat", &format!("Next: BookRoom, {}", catch("CancelSeat"))),
            task("BookRoom", &format!("Next: ValidateOrder, {}", catch(next))),
            task("ValidateOrder", &format!("End: true, {}", catch("CancelRoom"))),
            task("CancelSeat", undo),
            task("CancelRoom", undo),
        ]
        .concat()
    };
    let mut saved = Assumptions::default();
    let own = checked(&source("CancelRoom"), &saved).machines.remove(0);
    let mut all = (0..own.defects.len()).filter_map(|it| own.acceptance(it, "Rare"));
    saved.accept(&own.name, all.find(|it| it.tasks[0] == "BookRoom").unwrap());
    let accepted = |next| checked(&source(next), &saved).machines[0].accepted.len();
    assert_eq!([accepted("CancelRoom"), accepted("Failed")], [1, 0]);
}

/// Each definition has gained a defect since its acceptance was written.
#[test]
fn an_acceptance_covers_no_new_defect_of_its_task() {
    for name in ["silent-outage", "second-catcher", "hidden-name", "retried-counter"] {
        let read = |extension| {
            std::fs::read_to_string(format!("tests/files/accepted/{name}.{extension}")).unwrap()
        };
        let review = checked(&read("json"), &Assumptions::parse(&read("yaml")).unwrap());
        assert_eq!(review.machines[0].verdict, Verdict::Defects, "{name}");
    }
}

#[test]
fn an_accepted_alert_gets_a_warning_only_if_a_strict_check_would_not_use_it() {
    let source = "StartAt: BookSeat\nStates:\n  Failed: { Type: Fail }\n  \
        BookSeat: { Type: Task, Resource: a, TimeoutSeconds: 5, End: true, \
        Catch: [{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: CancelSeat }] }\n  \
        CancelSeat: { Type: Task, Resource: b, TimeoutSeconds: 5, Next: Failed, Retry: [{ ErrorEquals: [States.ALL] }] }";
    for (task, strict, expected) in [
        ("CancelSeat", false, (Verdict::Passed, 0, 0)),
        ("CancelSeat", true, (Verdict::Passed, 1, 0)),
        ("CancelRoom", true, (Verdict::Defects, 0, 1)),
        ("CancelRoom", false, (Verdict::Passed, 0, 1)),
    ] {
        let text = format!(
            "version: 1\naccepted: {{ StateMachine: [{{ kind: must-alert, tasks: [{task}, BookSeat], reason: a }}] }}"
        );
        let settings = Settings { strict, ..Settings::default() };
        let own = review(source, &Assumptions::parse(&text).unwrap(), settings)
            .unwrap()
            .machines
            .remove(0);
        assert_eq!(
            (own.verdict, own.accepted.len(), own.warnings.len()),
            expected,
            "{task} {strict}"
        );
    }
}

#[test]
fn a_defect_with_a_hidden_name_has_no_acceptance() {
    let review = checked(include_str!("accepted/hidden-name.json"), &Assumptions::default());
    let own = &review.machines[0];
    assert_eq!((own.defects.len(), own.acceptance(0, "Rare")), (1, None));
}
