//! Defects that another one stands for until it is accepted.

use coordinator_saga::{
    Assumptions, MachineReview, Verdict,
    workflow::FindingKind::{self, FailedCompensation, NotAwaited, NotIdempotent, SilentOutage},
};

use super::checked;

const RETRY: &str = "Retry: [{ ErrorEquals: [States.ALL] }]";

fn task(name: &str, next: &str, rest: &str) -> String {
    format!(
        "  {name}: {{ Type: Task, Resource: {name}, TimeoutSeconds: 5, Next: {next}, {rest} }}\n"
    )
}

fn catch(next: &str) -> String {
    format!("Catch: [{{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: {next} }}]")
}

/// Returns a saga that books a seat and a room, and goes to `refused` if no room is left.
fn trip(next: &str, refused: &str, states: &[String]) -> String {
    let refusal = format!("[{{ ErrorEquals: [RoomSoldOut], ResultPath: $.e, Next: {refused} }}, ");
    [
        "StartAt: BookSeat\nStates:\n  Failed: { Type: Fail }\n  Done: { Type: Succeed }\n".into(),
        task("BookSeat", "BookRoom", &catch("CancelSeat")),
        task("BookRoom", next, &catch("CancelRoom").replacen('[', &refusal, 1)),
        task("CancelRoom", "CancelSeat", RETRY),
        task("CancelSeat", "Failed", RETRY),
        states.concat(),
    ]
    .concat()
}

/// Accepts one defect after another, until the saga passes.
fn accept_all(source: &str) -> (Assumptions, MachineReview) {
    let mut saved = Assumptions::default();
    for _ in 0..10 {
        let own = checked(source, &saved).machines.remove(0);
        let Some(acceptance) = own.acceptance(0, "Rare") else {
            assert_eq!(own.verdict, Verdict::Passed, "{:?}", own.questions);
            assert!(own.warnings.is_empty(), "{:?}", own.warnings);
            return (saved, own);
        };
        saved.accept(&own.name, acceptance);
    }
    panic!("the defects do not end: {}", saved.to_yaml())
}

#[track_caller]
fn assert_reveals(source: &str, kind: FindingKind, task: &str) {
    let (saved, own) = accept_all(source);
    let all = own.accepted.iter().map(|it| &it.acceptance);
    let found = all.filter(|it| it.kind == kind && it.tasks[0] == task);
    assert_eq!(found.count(), 1, "{}", saved.to_yaml());
}

#[test]
fn an_ignored_failure_does_not_cover_another_missing_step() {
    let payment =
        [task("ChargeCard", "Done", &catch("RefundCard")), task("RefundCard", "CancelRoom", RETRY)];
    let (saved, _) = accept_all(&trip("ChargeCard", "ChargeCard", &payment));
    let unpaid = checked(&trip("ChargeCard", "Done", &payment), &saved);
    assert_eq!(unpaid.machines[0].verdict, Verdict::Defects);
}

#[test]
fn an_ignored_failure_does_not_hide_a_failure_after_it() {
    let source = trip("Done", "GetOffers", &[task("GetOffers", "Done", "")]);
    assert_reveals(&source, FailedCompensation, "GetOffers");
}

#[test]
fn a_skipped_compensation_does_not_hide_its_failure_on_another_branch() {
    let route = "  Route: { Type: Choice, Default: ReleaseSeat, Choices: [{ Variable: $.a, IsNull: true, Next: Failed }] }\n";
    let silent = format!("{RETRY}, {}", catch("Failed"));
    for (rest, kind) in [("", FailedCompensation), (&silent, SilentOutage)] {
        let source = trip("Done", "Route", &[route.into(), task("ReleaseSeat", "Failed", rest)]);
        assert_reveals(&source, kind, "ReleaseSeat");
    }
}

#[test]
fn a_failed_call_does_not_hide_that_its_work_is_not_awaited() {
    let start = "  CancelSeat: { Type: Task, Resource: 'arn:aws:states:::lambda:invoke', TimeoutSeconds: 5, \
                 Next: Failed, Parameters: { FunctionName: CancelSeat, InvocationType: Event } }\n";
    let source =
        trip("Done", "CancelSeat", &[]).replace(&task("CancelSeat", "Failed", RETRY), start);
    assert_reveals(&source, NotAwaited, "CancelSeat");
}

#[test]
fn a_counter_can_have_two_defects() {
    let review = checked(include_str!("retried-counter.json"), &Assumptions::default());
    let kinds: Vec<_> = review.machines[0].defects.iter().map(|it| it.kind).collect();
    assert_eq!(kinds, [NotIdempotent; 2]);
}

#[test]
fn the_steps_of_a_deadline_have_no_order() {
    let source = format!("TimeoutSeconds: 6\n{}", trip("Done", "CancelSeat", &[]));
    let (_, own) = accept_all(&source);
    let mut saved = Assumptions::default();
    for mut it in own.accepted {
        it.acceptance.tasks.reverse();
        saved.accept(&own.name, it.acceptance);
    }
    assert_eq!(checked(&source, &saved).machines[0].verdict, Verdict::Passed);
}
