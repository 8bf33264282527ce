//! Runs mutants before and after their fixes in the npm package `aws-local-stepfunctions`.
//!
//! The package has no JSONata, so every saga is written with JSONPath.

use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::{
    Body, Call, Machine, Retries,
    fixed::{self, Reader},
    generator::{self, ALERT, FAILED},
};
use crate::{names::Style, node::node, random::Random, seeds};

#[derive(Debug, Deserialize)]
struct Comparison {
    runs: usize,
    was_broken: bool,
    is_broken: bool,
    /// The runs that have become half done or endless.
    worse: Vec<String>,
}

/// Returns both definitions, and the real work of each task.
fn case(old: &Machine, after: &Value) -> Value {
    let reader = Reader::read(old, after);
    let work = |(id, (name, _)): (usize, &(String, _))| {
        let Body::Task(call) = reader.new.states[id].body else { return None };
        // An outage ends if the author chose to wait for that, but not if a fix did.
        let mut alike = old.states.iter().filter(|it| it.body == Body::Task(call));
        let recovers = alike.any(|it| it.retries == Retries::Unlimited);
        let (kind, id) = match call {
            Call::Do(step) => ("do", step),
            Call::Undo(step) => ("undo", step),
            Call::Query => ("query", id),
            Call::Alert => ("alert", 0),
            _ => ("other", 0),
        };
        Some((name.clone(), json!({ "kind": kind, "id": id, "recovers": recovers })))
    };
    let works: Map<_, _> = reader.states.iter().enumerate().filter_map(work).collect();
    json!({ "before": old.definition(), "after": after, "steps": old.steps.len(), "works": works })
}

/// Fixes one mutant in every `stride`, and compares the runs of those that get an edit.
fn sweep(seeds: impl Iterator<Item = u64>, stride: usize) {
    let ([mut mutants, mut edited, mut repaired, mut runs], mut problems) = ([0; 4], 0);
    for seed in seeds {
        let (mut cases, mut contexts) = (Vec::new(), Vec::new());
        for (edit, old) in fixed::mutants(seed).into_iter().step_by(stride) {
            let old = Machine { is_jsonata: false, ..old };
            let (after, diff) = fixed::fix(&old);
            mutants += 1;
            if !diff.is_empty() {
                cases.push(case(&old, &after));
                contexts.push(format!("seed {seed}, {edit}:\n{}\n{diff}", old.definition()));
            }
        }
        for (result, context) in node::<Comparison>("fixes.mjs", &cases).iter().zip(contexts) {
            if !result.was_broken || !result.worse.is_empty() {
                println!("{result:?} in {context}");
                problems += 1;
            }
            edited += 1;
            repaired += usize::from(!result.is_broken);
            runs += result.runs;
        }
        println!(
            "up to seed {seed}: {mutants} mutants, {edited} edited, {repaired} repaired, {runs} pairs of runs"
        );
    }
    assert_eq!(problems, 0, "an edit has made a run worse, or a mutant had no bad run");
    assert!(repaired > 0, "no mutant was repaired");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_edit_of_a_sample_adds_a_half_done_or_endless_run() {
    sweep(4..5, 3);
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_no_edit_that_adds_a_half_done_or_endless_run() {
    sweep(seeds(0, 9), 1);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn harmful_edits_are_detected() {
    let sound = Machine { is_jsonata: false, ..generator::machine(&mut Random(4), Style::of(4)) };
    let catch = |next| json!([{ "ErrorEquals": ["States.ALL"], "Next": sound.name(next) }]);
    let forever = json!([{ "ErrorEquals": ["States.ALL"], "MaxAttempts": 99_999_999 }]);
    let rollback = sound.states[sound.start].catcher.unwrap().next;
    let edits = [
        (ALERT, "Comment", json!("Harmless"), None),
        (ALERT, "Catch", catch(ALERT), Some("endless")),
        (ALERT, "Retry", forever, Some("endless")),
        (sound.start, "Catch", catch(FAILED), Some("half done")),
        // This catcher discards the input that the compensation needs.
        (sound.start, "Catch", catch(rollback), Some("half done")),
    ];
    let cases = edits.clone().map(|(id, key, value, _)| {
        let mut after = sound.definition();
        after["States"][sound.name(id)][key] = value;
        case(&sound, &after)
    });
    for (result, edit) in node::<Comparison>("fixes.mjs", &cases).iter().zip(edits) {
        assert!(!result.was_broken);
        assert_eq!(result.worse.first().and_then(|it| it.split(',').next()), edit.3, "{edit:?}");
    }
}
