//! The findings of small workflows whose defects are known.

use coordinator_workflow::{
    Bounds, Catcher, Errors, FailureKind, FindingKind, Guard, Interrupt, Kind, Retrier, Role,
    Search, TaskId,
};

use crate::builder::{Builder, PIVOT, Pair, STEP, catch_all, defects, findings, only};

#[test]
fn a_well_built_saga_has_only_requirements() {
    let pair = Pair::new();
    let found = findings(&pair.builder.build(pair.calls[0]));
    let messages: Vec<&str> = found.iter().map(|it| &*it.message).collect();
    assert!(found.iter().all(|it| !it.kind.is_defect()), "{messages:?}");
    for expected in [
        "A is retried, so it must be idempotent",
        "UndoB is retried, so it must be idempotent",
        "B can arrive after UndoB, so its service must then reject it",
        "UndoA can run although A had no effect, so it must succeed with nothing to undo",
    ] {
        assert!(messages.contains(&expected), "{expected}: {messages:?}");
    }
}

#[test]
fn an_uncaught_timeout_is_one_finding_with_its_line() {
    let mut pair = Pair::new();
    pair.rules(pair.calls[1]).1[0].errors = Errors::AllExcept(vec!["Timeout".into()]);
    assert_eq!(pair.defects(), ["A and B stay applied: the timeout of B is not caught"]);
    let workflow = pair.builder.build(pair.calls[0]);
    let finding = findings(&workflow).remove(0);
    assert_eq!((finding.line, finding.failures), (workflow.state(pair.calls[1]).line, 1));
    assert_eq!(finding.errors, ["Timeout"]);
}

#[test]
fn only_a_refusal_may_skip_its_own_compensation() {
    let mut pair = Pair::new();
    let skip = Catcher { errors: only("Refused"), next: pair.undos[0] };
    pair.rules(pair.calls[1]).1.insert(0, skip);
    assert_eq!(pair.defects(), [""; 0]);
    pair.rules(pair.calls[1]).1[0].errors = only("Error");
    let expected =
        "B stays applied: the saga ends without compensating it when B fails after its effect";
    assert_eq!(pair.defects(), [expected]);
}

#[test]
fn an_earlier_attempt_may_have_taken_effect() {
    let mut pair = Pair::new();
    // Only an error before the effect skips the compensation, but a timeout may precede it.
    let failures = &mut pair.builder.task_mut(pair.tasks[1]).failures;
    failures.iter_mut().find(|it| it.kind == FailureKind::Failed).unwrap().error =
        Some("Busy".into());
    let skip = Catcher { errors: only("Busy"), next: pair.undos[0] };
    pair.rules(pair.calls[1]).1.insert(0, skip);
    assert_eq!(pair.defects().len(), 1);
    pair.rules(pair.calls[1]).0.clear();
    assert_eq!(pair.defects(), [""; 0]);
}

#[test]
fn a_compensation_needs_a_retry_or_a_handover() {
    let mut pair = Pair::new();
    pair.rules(pair.undos[1]).0.clear();
    let workflow = pair.builder.build(pair.calls[0]);
    let finding = findings(&workflow).remove(0);
    assert_eq!((finding.kind, finding.failures), (FindingKind::FailedCompensation, 2));
    assert_eq!(finding.applied.len(), 2);
    let bounds = Bounds { compensations: 0, ..Bounds::default() };
    assert!(Search::new(workflow, bounds).finish().findings.iter().all(|it| !it.kind.is_defect()));

    let page = pair.builder.task("Page", Role::Handover);
    *pair.rules(pair.undos[1]).1 = catch_all(pair.builder.call(page, 0, vec![], None));
    assert_eq!(pair.defects(), [""; 0]);
}

#[test]
fn success_after_a_caught_error_is_not_completion() {
    let mut pair = Pair::new();
    // That the notification can fail too must not become a second finding.
    let notify = pair.builder.task("Notify", Role::NoEffect);
    pair.rules(pair.calls[0]).1[0].next = pair.builder.call(notify, 0, vec![], None);
    let expected = "The saga succeeds without B, and A stays applied: an error of A is ignored";
    assert_eq!(pair.defects(), [expected]);
}

#[test]
fn a_failed_query_matters_only_while_steps_remain() {
    for (after, count) in [(0, 1), (1, 0)] {
        let mut pair = Pair::new();
        let query = pair.builder.task("Query", Role::NoEffect);
        let next = *pair.rules(pair.calls[after]).2;
        *pair.rules(pair.calls[after]).2 = Some(pair.builder.call(query, 0, vec![], next));
        assert_eq!(pair.defects().len(), count);
    }
}

#[test]
fn a_final_check_that_can_roll_back_must_pass() {
    let mut pair = Pair::new();
    let check = pair.builder.task("Check", Role::NoEffect);
    let veto = vec![Catcher { errors: only("Refused"), next: pair.undos[1] }];
    *pair.rules(pair.calls[1]).2 = Some(pair.builder.call(check, 0, veto, None));
    assert_eq!(pair.defects(), ["A and B stay applied: an error of Check is not caught"]);
}

#[test]
fn a_choice_may_skip_a_step_but_not_a_compensation() {
    let mut pair = Pair::new();
    let end = pair.builder.state("End", Kind::Pass { next: None });
    *pair.rules(pair.calls[0]).2 = Some(pair.builder.choice(&[end, pair.calls[1]]));
    assert_eq!(pair.defects(), [""; 0]);
    // The same steps are in effect as on the short path, but this run needed B.
    pair.rules(pair.calls[1]).1[0].errors = Errors::AllExcept(vec!["Refused".into()]);
    assert_eq!(pair.defects(), ["A stays applied: the refusal of B is not caught"]);

    let mut pair = Pair::new();
    let fail = pair.builder.fail();
    let choice = pair.builder.choice(&[pair.calls[1], fail]);
    *pair.rules(pair.calls[0]).2 = Some(choice);
    let finding = findings(&pair.builder.build(pair.calls[0])).remove(0);
    assert_eq!((finding.kind, finding.failures), (FindingKind::UncompensatedBranch, 0));
    assert_eq!(finding.run.choices(), [choice]);

    // If the choice tests whether A was refused, the failing branch has nothing to undo.
    pair.builder.task_mut(pair.tasks[0]).failures[0].error = None;
    let Kind::Choice { branches } = pair.builder.kind_mut(choice) else { panic!() };
    for (branch, started) in branches.iter_mut().zip([true, false]) {
        branch.guard = Some(Guard { task: pair.tasks[0], started });
    }
    assert_eq!(pair.defects(), [""; 0]);
}

#[test]
fn a_watchdog_lane_can_fail_after_any_step() {
    let mut pair = Pair::new();
    for call in pair.calls {
        pair.rules(call).1.clear();
    }
    for task in pair.tasks {
        pair.builder.task_mut(task).failures.clear();
    }
    let (end, fail) = (pair.builder.state("End", Kind::Pass { next: None }), pair.builder.fail());
    let watchdog = pair.builder.choice(&[end, fail]);
    let start = pair.builder.parallel(&[watchdog, pair.calls[0]], catch_all(pair.undos[0]), None);
    let expected =
        "B stays applied: the saga ends without compensating it when Choice chooses Fail";
    assert_eq!(defects(&pair.builder.build(start)), [expected]);
}

#[test]
fn a_step_without_a_compensation_is_blamed_once() {
    let mut builder = Builder::new();
    let [a, b, c] = ["A", "B", "C"].map(|name| builder.task(name, STEP));
    let fail = builder.fail();
    let undo_b = builder.undo(b, 1, Some(fail));
    let undo_c = builder.undo(c, 1, Some(undo_b));
    let c = builder.call(c, 0, catch_all(undo_c), None);
    let b = builder.call(b, 0, catch_all(undo_b), Some(c));
    let a = builder.call(a, 0, catch_all(fail), Some(b));
    let found = defects(&builder.build(a));
    assert!(
        matches!(&found[..], [it] if it.starts_with("A stays applied: it has no compensation")),
        "{found:?}"
    );
}

#[test]
fn a_pivot_with_an_unknown_result_must_not_be_rolled_back() {
    let mut pair = Pair::new();
    pair.builder.task_mut(pair.tasks[1]).role = PIVOT;
    pair.rules(pair.calls[1]).1[0].next = pair.undos[0];
    let workflow = pair.builder.build(pair.calls[0]);
    let kinds: Vec<_> =
        findings(&workflow).iter().map(|it| it.kind).filter(|it| it.is_defect()).collect();
    assert_eq!(kinds, [FindingKind::UnknownPivot]);
    let errors = Errors::AllExcept(vec!["Refused".into()]);
    *pair.rules(pair.calls[1]).0 = vec![Retrier { errors, retries: None }];
    assert_eq!(pair.defects(), [""; 0]);
}

#[test]
fn repeats_hangs_and_interruptions_are_defects() {
    let mut pair = Pair::new();
    pair.builder.task_mut(pair.tasks[0]).idempotent = Some(false);
    assert_eq!(pair.defects(), ["A can take effect twice: it is retried, but is not idempotent"]);

    let mut pair = Pair::new();
    let failures = &mut pair.builder.task_mut(pair.tasks[1]).failures;
    failures.iter_mut().filter(|it| it.kind.is_timeout()).for_each(|it| it.error = None);
    assert_eq!(pair.defects(), ["The saga can wait forever: B has no timeout"]);
    pair.builder.0.deadline = Some(Interrupt { line: 9, handler: Some(pair.undos[1]) });
    assert_eq!(pair.defects(), [""; 0]);
    pair.builder.0.cancellation = Some(Interrupt { line: 9, handler: Some(pair.undos[0]) });
    let expected = "B stays applied: the saga ends without compensating it when the user cancels";
    assert_eq!(pair.defects(), [expected]);
}

#[test]
fn a_search_that_runs_out_of_memory_is_incomplete() {
    let pair = Pair::new();
    let bounds = Bounds { bytes: 2_000, ..Bounds::default() };
    assert!(!Search::new(pair.builder.build(pair.calls[0]), bounds).finish().is_complete);
}

#[test]
fn a_failure_that_was_retried_does_not_multiply_the_states() {
    let states = |steps: usize| {
        let mut builder = Builder::new();
        let tasks: Vec<TaskId> =
            (0..steps).map(|step| builder.task(&format!("T{step}"), STEP)).collect();
        let mut undos = vec![builder.fail()];
        for task in &tasks {
            undos.push(builder.undo(*task, 1, undos.last().copied()));
        }
        builder.0.cancellation = Some(Interrupt { line: 1, handler: undos.last().copied() });
        let calls = tasks.iter().zip(&undos[1..]).rev();
        let start = calls
            .fold(None, |next, (task, undo)| Some(builder.call(*task, 1, catch_all(*undo), next)));
        Search::new(builder.build(start.unwrap()), Bounds::default()).finish().states
    };
    // Twice the steps may need four times the states, but not eight.
    assert!(states(20) < 5 * states(10));
}
