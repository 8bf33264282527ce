#![cfg(not(playground))]

use std::{fs, rc::Rc};

use coordinator_engine::{fault::FaultKind, scenario::Link};
use yew::Reducible;

use super::*;
use crate::run::{
    model::{at_cursor::AtCursor, caption::Caption},
    store::{Action, Edit, Move, Rules, State},
};

/// Returns each `break` block of the lessons, named as in `saga#break-1`.
fn exercises() -> Vec<(String, Break)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../learn/course/tasks");
    let mut found = Vec::new();
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    for path in paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")) {
        let lesson = path.file_stem().unwrap().to_str().unwrap();
        let text = fs::read_to_string(&path).unwrap().replace('\r', "");
        for (place, rest) in text.split("```break\n").enumerate().skip(1) {
            let block = rest.split_once("\n```").unwrap().0;
            found.push((format!("{lesson}#break-{place}"), toml::from_str(block).unwrap()));
        }
    }
    found.sort_by(|a: &(String, Break), b| a.0.cmp(&b.0));
    found
}

fn exercise(name: &str) -> Break {
    exercises().into_iter().find(|(other, _)| other == name).unwrap().1
}

fn opened(task: &Break) -> Rc<State> {
    let rules = Rules::exercise(task.may.as_deref(), watched_in_break(task));
    Rc::new(State::new(&Link::new(run::read(&task.start).unwrap())).with_rules(rules))
}

/// Returns `state`, and the state after each press of the arrow.
fn stops(state: Rc<State>) -> impl Iterator<Item = Rc<State>> {
    std::iter::successors(Some(state), |state| {
        (state.cursor < state.run.end())
            .then(|| state.clone().reduce(Action::Move(Move::NextPhase)))
    })
}

/// Returns the result of injecting `fault` at each stop from `state` on, where it has an effect.
fn attempts(state: Rc<State>, fault: Fault) -> impl Iterator<Item = Rc<State>> {
    stops(state).filter_map(move |before| {
        let after = before.clone().reduce(Action::Edit(Edit::Intervene(fault)));
        (after.run != before.run).then_some(after)
    })
}

fn is_solved(task: &Break, state: &State) -> bool {
    task.judge(&state.run.trace).unwrap().is_solved()
}

fn can_win(task: &Break, state: &Rc<State>, faults: &[Fault]) -> bool {
    let Some((fault, later)) = faults.split_first() else { return is_solved(task, state) };
    attempts(state.clone(), *fault).any(|state| can_win(task, &state, later))
}

fn caption(state: &State) -> String {
    Caption::of(&AtCursor::new(&state.run, state.cursor), state.playback).text
}

#[test]
fn the_arrow_reaches_the_moments_of_every_solution() {
    let exercises = exercises();
    assert!(exercises.len() >= 15);

    for (name, task) in exercises {
        let given = run::read(&task.start).unwrap().interventions.len();
        let solution = run::read(task.solution.as_ref().unwrap()).unwrap();
        let faults: Vec<_> = solution.interventions[given..].iter().map(|it| it.fault).collect();
        assert!(can_win(&task, &opened(&task), &faults), "{name}");
    }
}

#[test]
fn only_an_exercise_that_needs_more_stops_gets_them() {
    let has_more = |name| {
        let state = opened(&exercise(name));
        state.run.timeline != Run::of(state.run.scenario()).timeline
    };

    assert!(has_more("coordinator-failure#break-1") && has_more("idempotency#break-1"));
    assert!(!has_more("two-phase-commit#break-1") && !has_more("saga#break-1"));
}

#[test]
fn added_stops_survive_a_fault_and_its_undoing() {
    let start = opened(&exercise("choreography#break-1"));
    let crashed = start.clone().reduce(Action::Edit(Edit::Intervene(Fault::Crash(ProcessId(0)))));
    assert_ne!(crashed.run, start.run);
    assert_eq!(crashed.reduce(Action::Edit(Edit::Undo)).run.timeline, start.run.timeline);
}

#[test]
fn every_stop_has_a_caption_of_its_own() {
    for (name, task) in exercises() {
        let captions: Vec<_> = stops(opened(&task)).map(|state| caption(&state)).collect();
        assert!(captions.windows(2).all(|pair| pair[0] != pair[1]), "{name}: {captions:#?}");
    }
}

#[test]
fn no_caption_repeats_the_steps_of_added_stops() {
    let captions = stops(opened(&exercise("idempotency#break-1"))).map(|state| caption(&state));
    assert_eq!(captions.filter(|it| it.contains("Checkout sends Charge")).count(), 1);
}

#[test]
fn a_failed_crash_always_leaves_an_instruction() {
    for (name, task) in exercises() {
        let start = opened(&task);
        let mut states = vec![start.clone()];
        if start.rules.allows(FaultKind::Crash) {
            for id in start.run.trace.setup.ids() {
                states.extend(attempts(start.clone(), Fault::Crash(id)));
            }
        }

        for state in states.into_iter().filter(|state| !is_solved(&task, state)) {
            let act = hint(&task, &state.run.trace, state.run.end()).and_then(|hint| hint.act);
            assert!(act.is_some(), "{name}: {}", state.code());
        }
    }
}

#[test]
fn an_unforeseen_attempt_is_played_out_and_then_started_again() {
    let mut task = exercise("saga#break-1");
    task.hints.drain(..task.hints.len() - 1);
    let crashed = attempts(opened(&task), Fault::Crash(ProcessId(0))).nth(1).unwrap();
    let hint_at = |task: &Break, cursor| hint(task, &crashed.run.trace, cursor).unwrap();

    assert!(hint_at(&task, crashed.cursor).nudge.unwrap().starts_with("Play to the end"));
    let opening = task.hints[0].act.as_ref().unwrap();
    assert_eq!(hint_at(&task, crashed.run.end()).act.unwrap(), format!("Start again. {opening}"));

    // A solution of several faults can have one hint for all of them.
    task.hints[0].when = "faults <= 1".into();
    assert_eq!(hint_at(&task, crashed.cursor), task.hints[0]);
}

#[test]
fn a_late_crash_is_not_told_that_its_event_was_delivered_again() {
    let task = exercise("choreography#break-1");
    let text = format!("{}at tick 60: crash s2\nat tick 70: recover s2", task.start);
    let trace = simulate(&run::read(&text).unwrap());

    let nudge = hint(&task, &trace, trace.len()).unwrap().nudge.unwrap();
    assert_eq!(nudge, "The order completed, so your crash did not lose an event.");
}
