//! The findings of workflows that go on after a failure or repeat their steps.

use std::collections::BTreeMap;

use coordinator_engine::{
    explore::{Budget, Query, QueryResult, explore},
    simulate::workflow_scenario,
};
use coordinator_workflow::{
    Bounds, Branch, Catcher, Interrupt, Kind, Role, Script, Search, StateId, Workflow,
};

use crate::{
    agreement::play,
    builder::{Builder, Pair, STEP, catch_all, defects, findings, only},
};

/// Returns the only defect, after checking that the simulator reproduces it.
fn only_defect(workflow: &Workflow) -> String {
    assert_eq!(play(workflow, &findings(workflow)[0].run, 0), ["S1"]);
    let [defect] = <[String; 1]>::try_from(defects(workflow)).unwrap();
    defect
}

#[test]
fn an_abandoned_request_can_take_effect_after_the_end() {
    let mut pair = Pair::new();
    pair.builder.task_mut(pair.tasks[0]).interruptible = false;
    pair.builder.0.cancellation = Some(Interrupt { line: 1, handler: Some(pair.undos[0]) });
    pair.builder.task_mut(pair.tasks[1]).failures.clear();
    assert!(only_defect(&pair.builder.build(pair.calls[0])).starts_with("B stays applied"));
}

/// Lets a new step take the place of the one at `failed` after a refusal, and returns its state.
fn add_fallback(pair: &mut Pair, name: &str, failed: StateId) -> StateId {
    let task = pair.builder.task(name, STEP);
    let undo = pair.builder.undo(task, 1, Some(pair.undos[0]));
    let fallback = pair.builder.call(task, 0, catch_all(undo), None);
    pair.rules(failed).1.insert(0, Catcher { errors: only("Refused"), next: fallback });
    fallback
}

#[test]
fn a_fallback_replaces_a_step_that_has_had_no_effect() {
    let mut pair = Pair::new();
    let second = pair.calls[1];
    add_fallback(&mut pair, "Other", second);
    assert_eq!(pair.defects(), [""; 0]);
    pair.rules(second).1[0].errors = only("Timeout");
    assert!(only_defect(&pair.builder.build(pair.calls[0])).starts_with("B stays applied"));
}

#[test]
fn a_fallback_fails_too() {
    let mut pair = Pair::new();
    let second = pair.calls[1];
    let fallback = add_fallback(&mut pair, "Other", second);
    pair.rules(fallback).1.clear();
    let workflow = pair.builder.build(pair.calls[0]);
    assert!(only_defect(&workflow).starts_with("A and Other stay applied"));
    assert_eq!(findings(&workflow)[0].failures, 2);
}

#[test]
fn the_fallback_of_a_fallback_fails_too() {
    let mut pair = Pair::new();
    let second = pair.calls[1];
    let fallback = add_fallback(&mut pair, "Other", second);
    let last = add_fallback(&mut pair, "Last", fallback);
    assert_eq!(pair.defects(), [""; 0]);
    pair.rules(last).1.clear();
    let workflow = pair.builder.build(pair.calls[0]);
    assert!(only_defect(&workflow).starts_with("A and Last stay applied"));

    let bounds = Bounds { steps: 0, ..Bounds::default() };
    assert_eq!(Search::new(workflow, bounds).finish().findings, []);
}

/// Returns a saga in which the steps of a stage take each other's place after a refusal. The
/// rollback after the last stage leaves out the step `forgotten`.
fn staged(stages: &[&[&str]], forgotten: &str) -> Workflow {
    let mut builder = Builder::new();
    let names = stages.iter().copied().flatten();
    let tasks: BTreeMap<_, _> = names.map(|name| (*name, builder.task(name, STEP))).collect();
    let fail = builder.fail();
    let [whole, mut rollback] = ["", forgotten].map(|omitted| {
        let undone = tasks.iter().filter(|(name, _)| **name != omitted);
        undone.fold(fail, |next, (_, task)| {
            let name = format!("Undo{}", builder.0.tasks.len());
            let undo = builder.task(&name, Role::Compensation(vec![*task]));
            builder.call(undo, 1, vec![], Some(next))
        })
    });

    let mut next = None;
    for stage in stages.iter().rev() {
        let mut fallback = None;
        for name in stage.iter().rev() {
            let refusal = fallback.map(|next| Catcher { errors: only("Refused"), next });
            let catch = refusal.into_iter().chain(catch_all(rollback)).collect();
            fallback = Some(builder.call(tasks[name], 0, catch, next));
        }
        (next, rollback) = (fallback, whole);
    }
    builder.build(next.unwrap())
}

#[test]
fn the_rollback_must_undo_a_fallback_that_has_succeeded() {
    let shapes: [(&[&[&str]], &str); 4] = [
        (&[&["Fly", "Ride"], &["Pay"]], "Ride"),
        (&[&["Fly", "Ride", "Drive"], &["Pay"]], "Drive"),
        (&[&["Fly", "Ride"], &["Pay", "Bill"]], "Ride"),
        (&[&["Fly", "Ride"], &["Lodge", "Camp"], &["Pay"]], "Camp"),
    ];
    for (stages, forgotten) in shapes {
        assert_eq!(defects(&staged(stages, "")), [""; 0]);
        let broken = staged(stages, forgotten);
        assert_eq!(play(&broken, &findings(&broken)[0].run, 0), ["S1"]);
        assert!(defects(&broken)[0].starts_with(&format!("{forgotten} stays applied")));
    }
}

#[test]
fn a_later_iteration_can_be_refused() {
    let mut pair = Pair::new();
    let fail = pair.builder.fail();
    pair.rules(pair.calls[0]).1.insert(0, Catcher { errors: only("Refused"), next: fail });
    assert_eq!(pair.defects(), [""; 0]);
    *pair.rules(pair.calls[0]).2 = Some(pair.builder.choice(&pair.calls));
    assert!(only_defect(&pair.builder.build(pair.calls[0])).ends_with("when A is refused"));
}

#[test]
fn a_second_try_needs_late_compensations_to_be_rejected() {
    let mut pair = Pair::new();
    let fail = pair.builder.fail();
    let again = pair.builder.choice(&[fail]);
    let Kind::Choice { branches } = pair.builder.kind_mut(again) else { panic!() };
    branches.push(Branch { next: pair.calls[0], guard: None });
    *pair.rules(pair.undos[0]).2 = Some(again);
    let expected = "UndoB can arrive after B has run again, so its service must then reject it";
    assert!(findings(&pair.builder.build(pair.calls[0])).iter().any(|it| it.message == expected));
}

#[test]
fn success_without_any_effect_is_a_defect() {
    let mut pair = Pair::new();
    let end = pair.builder.state("End", Kind::Pass { next: None });
    pair.rules(pair.calls[0]).1.insert(0, Catcher { errors: only("Refused"), next: end });
    let expected = "The saga succeeds without A and B: the refusal of A is ignored";
    assert_eq!(only_defect(&pair.builder.build(pair.calls[0])), expected);
}

#[test]
fn a_final_check_must_succeed() {
    let mut pair = Pair::new();
    let (check, fail) = (pair.builder.task("Check", Role::NoEffect), pair.builder.fail());
    *pair.rules(pair.calls[1]).2 = Some(pair.builder.call(check, 0, catch_all(fail), None));
    assert_eq!(pair.defects(), [""; 0]);
    pair.builder.task_mut(check).is_check = true;
    assert!(only_defect(&pair.builder.build(pair.calls[0])).starts_with("A and B stay applied"));
}

#[test]
fn the_general_checker_tries_a_cancellation_but_does_not_rely_on_one() {
    let search = |pair: &Pair, losses| {
        let workflow = pair.builder.build(pair.calls[0]);
        let run = Script::default().run(&workflow).unwrap();
        let mut query = Query::new(workflow_scenario(&workflow, &run).unwrap());
        query.settings.budget = Budget { losses, ..Budget::default() };
        explore(&query).unwrap().finish().0
    };
    let mut pair = Pair::new();
    pair.builder.0.cancellation = Some(Interrupt { line: 1, handler: Some(pair.undos[0]) });
    assert!(matches!(search(&pair, 0), QueryResult::Found(_)));

    pair.builder.0.cancellation = Some(Interrupt { line: 1, handler: Some(pair.undos[1]) });
    assert_eq!(search(&pair, 0), QueryResult::None);
    for task in &mut pair.builder.0.tasks {
        task.failures.retain(|it| !it.kind.is_timeout());
        task.interruptible = true;
    }
    assert_ne!(search(&pair, 1), QueryResult::None, "a lost message blocks the saga");
}
