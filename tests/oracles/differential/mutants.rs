//! Compares our verdicts on one-edit mutants of seven sound sagas with their runs in the reference
//! interpreter, against services in memory. It also runs the mutants that `saga fix` has edited.
//!
//! `SAGA_MUTANT_SEEDS=5,6` checks other seeds. Add `--nocapture` for the counts.

use std::{
    collections::{BTreeMap, BTreeSet},
    env,
};

use coordinator_saga::{Assumptions, MachineReview, Settings, Verdict, fix_all, review};
use serde::Deserialize;
use serde_json::json;

use crate::node::node;

/// The number of mutants that one seed draws from each saga.
const COUNT: usize = 25;

#[derive(Deserialize)]
struct Mutant {
    saga: String,
    /// The description of the edit, or `None` for the sound saga itself.
    edit: Option<String>,
    source: String,
    truth: Truth,
    harms: Vec<Harm>,
}

/// A run that ends half done without an alert.
#[derive(Debug, PartialEq, Deserialize)]
struct Harm {
    /// The task that the first fault strikes, if there is one.
    task: Option<String>,
    /// The kind of that fault.
    kind: Option<String>,
    /// The path that the run could not read.
    missing_path: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Truth {
    /// Some run ends half done without an alert.
    Harmful,
    /// The saga never completes or never rolls back, but leaves nothing behind unnoticed.
    Broken,
    Sound,
}

#[derive(Debug, Default)]
struct Tally {
    harmful: usize,
    /// The harmful mutants that pass a strict check, which only lists their field.
    missed: usize,
    sound: usize,
    /// The sound mutants that fail a strict check.
    doubted: usize,
    /// Those of them that have a defect.
    with_defect: usize,
}

fn strict() -> Settings {
    Settings { strict: true, ..Settings::default() }
}

/// Returns the assumptions under which a sound saga passes, so that its own caveat fails no mutant.
fn saved(saga: &str) -> Assumptions {
    let entry = json!({ "kind": "rollback-input", "tasks": ["AlertOperator"], "field": "$.orderId", "reason": "Set" });
    let file = json!({ "version": 1, "accepted": { "StateMachine": [entry] } });
    if saga == "relay" {
        Assumptions::parse(&file.to_string()).unwrap()
    } else {
        Assumptions::default()
    }
}

fn strict_review(saga: &str, source: &str) -> MachineReview {
    review(source, &saved(saga), strict()).unwrap().machines.remove(0)
}

/// Checks that no mutant gains a harmful run from the fixes that make it pass.
fn check_fixes(failing: &[&Mutant]) {
    let mut passing = Vec::new();
    let mut cases = Vec::new();
    for mutant in failing {
        let fixed = fix_all(&mutant.source, &saved(&mutant.saga), strict(), None).unwrap();
        let source = fixed.source.replace("REPLACE_WITH_YOUR_TOPIC_ARN", "operators");
        if !fixed.applied.is_empty() && passes(&strict_review(&mutant.saga, &source)) {
            passing.push(mutant);
            cases.push(json!({ "saga": mutant.saga, "source": source }));
        }
    }

    let results: Vec<Vec<Harm>> = node("mutants/fixed.mjs", &cases);
    for (mutant, harms) in passing.iter().zip(&results) {
        let new = harms.iter().find(|harm| !mutant.harms.contains(harm));
        assert_eq!(new, None, "{}, {:?}", mutant.saga, mutant.edit);
    }

    let harmful = results.iter().filter(|harms| !harms.is_empty()).count();
    println!(
        "{} have a defect, {} pass once fixed, {harmful} of those stay harmful",
        failing.len(),
        passing.len()
    );
    assert!(!passing.is_empty());
}

fn passes(review: &MachineReview) -> bool {
    review.verdict == Verdict::Passed
}

/// Checks the mutants of some seeds, except those that have been `seen`.
fn check(seeds: &[u32], seen: &mut BTreeSet<String>) -> Tally {
    let samples: Vec<_> =
        seeds.iter().map(|seed| json!({ "seed": seed, "count": COUNT })).collect();
    let samples: Vec<Vec<Mutant>> = node("mutants.mjs", &samples);

    let (mut tally, mut assumptions) = (Tally::default(), BTreeMap::new());
    let mut failing = Vec::new();
    for mutant in samples
        .iter()
        .flatten()
        .filter(|it| it.edit.is_none() || seen.insert(format!("{} {:?}", it.saga, it.edit)))
    {
        let review = strict_review(&mutant.saga, &mutant.source);
        failing.extend((!review.defects.is_empty()).then_some(mutant));
        let label = format!("{}, {:?}: {:?}", mutant.saga, mutant.edit, review.summary);
        match mutant.truth {
            truth if mutant.edit.is_none() => {
                assert!(truth == Truth::Sound && passes(&review), "{label}");
                assumptions.insert(&mutant.saga, review.assumed_fields);
            }
            Truth::Sound => {
                tally.sound += 1;
                tally.doubted += usize::from(!passes(&review));
                tally.with_defect += usize::from(!review.defects.is_empty());
            }
            Truth::Harmful => {
                tally.harmful += 1;
                if passes(&review) {
                    assert_names_field(mutant, &review, assumptions[&mutant.saga].as_ref());
                    tally.missed += 1;
                }
            }
            Truth::Broken => {}
        }
    }

    println!("seeds {seeds:?}: {tally:?}");
    check_fixes(&failing);
    tally
}

/// Checks that a pass lists the field that the reference could not read, which the pass of the sound
/// saga does not rely on in the same way.
fn assert_names_field(mutant: &Mutant, review: &MachineReview, sound: Option<&String>) {
    let name = mutant.harms[0].missing_path.as_ref().and_then(|path| path.rsplit('.').next());
    let assumption = review.assumed_fields.as_ref().filter(|it| Some(*it) != sound);
    let is_named =
        assumption.zip(name).is_some_and(|(text, name)| text.contains(&format!(".{name}`")));
    assert!(is_named, "{}, {:?}: {name:?} is not in {assumption:?}", mutant.saga, mutant.edit);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_harmful_edit_fails_a_strict_check_or_has_its_field_named() {
    // The rules for caveats were chosen with these seeds.
    let mut seen = BTreeSet::new();
    let tuned = check(&[1, 2, 3, 4, 2027], &mut seen);
    assert!(tuned.harmful == 337 && tuned.missed <= 26, "{tuned:?}");
    assert!(tuned.doubted <= 18 && tuned.with_defect == 0, "{tuned:?}");

    if let Ok(seeds) = env::var("SAGA_MUTANT_SEEDS") {
        check(&seeds.split(',').map(|seed| seed.parse().unwrap()).collect::<Vec<_>>(), &mut seen);
        return;
    }

    // The bounds are the figures in docs/accuracy.md.
    let fresh = check(&[31, 32, 33, 34, 35, 36, 37, 38], &mut seen);
    assert_eq!((fresh.harmful, fresh.sound), (167, 89));
    assert!(fresh.missed <= 11 && fresh.doubted <= 9 && fresh.with_defect <= 2, "{fresh:?}");
}
