//! Compares our reading of Step Functions with an independent interpreter, the npm package `aws-local-stepfunctions`.
//!
//! Both run the same generated definitions, and get the same replies in the same order. After each reply they must
//! have entered the same states and called the same tasks, and they must end alike.
//!
//! `SAGA_CASES=n` sets the number of cases, and `SAGA_CASES_FROM=n` the first seed.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

mod case;
mod data;
mod disagreements;
mod generator;
mod mutants;
mod node;
mod random;

use std::{collections::BTreeSet, env, iter, ops::Range};

use coordinator_workflow::{Kind, StateId, Workflow};
use serde_json::Value;

use case::{Case, Ours, Reply, Round, Trace, import, reference, source_name, states};
use generator::{ERRORS, STEP, TIMEOUT};
use random::Random;

/// The number of replies after which a case stops, because a definition may loop.
const MAX_ROUNDS: usize = 60;
/// The number of cases that one Node.js process replays.
const BATCH: usize = 1_000;

fn seeds() -> Range<u64> {
    let number = |name, default| env::var(name).map_or(default, |it| it.parse().expect(name));
    let first = number("SAGA_CASES_FROM", 0);
    first..first + number("SAGA_CASES", 300)
}

/// Generates a definition, and runs it with random replies.
fn generate(seed: u64) -> (Case, Trace) {
    let mut random = Random(seed);
    let definition = generator::definition(&mut random);
    let workflow = import(&definition);
    assert_every_error_is_represented(&definition, &workflow);
    let (states, mut ours) = (states(&definition), Ours::new(&definition, &workflow));
    let (mut rounds, mut reply) = (Vec::new(), None);
    let (rarity, mut error) = (2 + random.below(5), ERRORS[0]);
    loop {
        let rules = states.iter().filter_map(|(name, state)| {
            let rules = state["Choices"].as_array()?.len();
            Some((name.to_string(), random.below(rules + 1)))
        });
        let round = Round { reply, rules: rules.collect() };
        ours.play(&round);
        rounds.push(round);
        let calls = ours.calls();
        if calls.is_empty() || rounds.len() == MAX_ROUNDS {
            break;
        }
        let task = random.pick(&calls).clone();
        let can_time_out = states[source_name(&task)].get("TimeoutSeconds").is_some();
        // An error tends to repeat, so that retries run out.
        if random.one_in(3) || (error == TIMEOUT && !can_time_out) {
            error = if can_time_out && random.one_in(3) {
                TIMEOUT
            } else {
                random.pick::<&str>(&ERRORS)
            };
        }
        let fails = random.one_in(if task == STEP { 50 } else { rarity });
        reply = Some(Reply { task, error: fails.then(|| error.into()) });
    }
    let trace = ours.trace();
    (Case { definition, rounds, validates: seed.is_multiple_of(100), keeps_strays: false }, trace)
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn both_interpreters_visit_the_same_states_and_end_alike() {
    let seeds: Vec<u64> = seeds().collect();
    let mut seen = BTreeSet::new();
    for seeds in seeds.chunks(BATCH) {
        let (cases, ours): (Vec<_>, Vec<_>) = seeds.iter().map(|seed| generate(*seed)).unzip();
        for (place, theirs) in reference(&cases).iter().enumerate() {
            assert_same(seeds[place], &cases[place], &ours[place], theirs);
            let words =
                theirs.rounds.iter().flatten().map(|it| it.trim_end_matches(char::is_numeric));
            seen.extend(words.chain([&*theirs.ending]).map(String::from));
        }
    }
    if seeds.len() >= 100 {
        let kinds = ["Task", "Choice", "Parallel", "Map", "Pass", "Wait", "Succeed", "Fail"];
        let expected = kinds.map(|kind| format!("enter {kind}"));
        for word in expected.iter().map(String::as_str).chain(["succeeded", "failed"]) {
            assert!(seen.contains(word), "no case has `{word}`");
        }
    }
}

fn assert_same(seed: u64, case: &Case, ours: &Trace, theirs: &Trace) {
    let first = ours.rounds.iter().zip(&theirs.rounds).position(|(one, other)| one != other);
    let round = first.unwrap_or(ours.rounds.len() - 1);
    let replies: Vec<_> = case.rounds[..=round].iter().flat_map(|it| &it.reply).collect();
    assert!(
        ours == theirs,
        "{}\nreplies: {replies:?}\nrules: {:?}\nours:   {:?}, {}\ntheirs: {:?}, {}\n\
         Repeat this case with SAGA_CASES=1 SAGA_CASES_FROM={seed}",
        case.definition,
        case.rounds[round].rules,
        ours.rounds[round],
        ours.ending,
        theirs.rounds[round],
        theirs.ending,
    );
}

/// Needs no Node.js.
#[test]
fn generated_definitions_import_and_run() {
    for seed in 0..20 {
        assert_ne!(generate(seed).1.ending, "endless");
    }
}

/// The comparison raises every error, but a search raises only those that the importer lists for a task.
fn assert_every_error_is_represented(definition: &Value, workflow: &Workflow) {
    let states = states(definition);
    for id in workflow.task_ids().filter(|it| workflow.state(workflow.caller(*it)).line != 0) {
        let task = workflow.task(id);
        let scopes = iter::successors(Some(workflow.caller(id)), |it| parent(workflow, *it));
        let scopes: Vec<&Kind> = scopes.map(|it| &workflow.state(it).kind).collect();
        let listed = task.failures.iter().filter_map(|it| it.error.as_deref());
        let listed: Vec<_> = listed.map(|error| handling(&scopes, error)).collect();
        let timeout = states[source_name(&task.name)].get("TimeoutSeconds").map(|_| TIMEOUT);
        for error in ERRORS.into_iter().chain(timeout) {
            let is_listed = listed.contains(&handling(&scopes, error));
            assert!(is_listed, "no failure of {} is like {error} in {definition}", task.name);
        }
    }
}

/// Returns the retrier that matches an error in each state that it passes, and the state that handles it in the end.
fn handling(scopes: &[&Kind], error: &str) -> (Vec<Option<usize>>, Option<StateId>) {
    let mut retriers = Vec::new();
    let handler = scopes.iter().find_map(|kind| {
        retriers.push(kind.retriers().iter().position(|it| it.errors.contains(error)));
        kind.catchers().iter().find(|it| it.errors.contains(error)).map(|it| it.next)
    });
    (retriers, handler)
}

/// Returns the parallel state whose lane contains a state.
fn parent(workflow: &Workflow, state: StateId) -> Option<StateId> {
    let contains = |kind: &Kind| {
        let mut pending: Vec<_> = kind.lanes().iter().map(|lane| lane.start).collect();
        let mut seen = BTreeSet::new();
        while let Some(id) = pending.pop() {
            if seen.insert(id) {
                let kind = &workflow.state(id).kind;
                pending.extend(kind.catchers().iter().map(|it| it.next).chain(kind.successors()));
            }
        }
        seen.contains(&state)
    };
    let mut states = (0..).map(StateId).zip(&workflow.definition().states);
    states.find(|(_, it)| contains(&it.kind)).map(|it| it.0)
}
