//! Compares our verdicts on one-edit mutants of seven sound sagas with their runs in the reference
//! interpreter, against services in memory. It also runs the mutants that `saga fix` has edited.
//!
//! `SAGA_MUTANT_SEEDS=5,6` checks other seeds. Add `--nocapture` for the counts.

use std::{
    collections::{BTreeMap, BTreeSet},
    env,
};

use coordinator_saga::{
    Acceptance, Assumptions, Checker, MachineReview, Settings, Verdict, fix_all, review,
    workflow::FindingKind,
};
use serde::Deserialize;
use serde_json::json;

use crate::node::node;

/// The number of mutants that one seed draws from each saga.
const COUNT: usize = 25;
const MACHINE: &str = "StateMachine";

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
    /// The harmful mutants that pass with the answers about their sound saga.
    missed: usize,
    sound: usize,
    /// The sound mutants that get a question which their sound saga has not answered.
    with_question: usize,
    with_caveat: usize,
    with_defect: usize,
}

fn checked(source: &str, saved: &Assumptions) -> MachineReview {
    review(source, saved, Settings::default()).unwrap().machines.remove(0)
}

/// Accepts the caveats of a sound saga, and confirms its premises. The reference has no alarm.
fn settled(source: &str) -> Assumptions {
    let mut saved = Assumptions::default();
    for acceptance in checked(source, &saved).caveats.into_iter().filter_map(|it| it.acceptance) {
        saved.accept(MACHINE, Acceptance { reason: "Set".into(), ..acceptance });
    }
    for question in checked(source, &saved).questions {
        if question.is_premise && !question.claim.contains("alarm") {
            saved.set_answer(MACHINE, &question.claim, Some(true));
        }
    }
    saved
}

/// Checks that no mutant gains a harmful run from the fixes that make it pass.
fn check_fixes(failing: &[&Mutant], answers: &BTreeMap<&String, Assumptions>) {
    let mut passing = Vec::new();
    let mut cases = Vec::new();
    for mutant in failing {
        let saved = &answers[&mutant.saga];
        let checker = Checker::new(&mutant.source, saved, Settings::default()).unwrap();
        let fixed = fix_all(&mutant.source, saved, Settings::default(), checker).unwrap();
        let source = fixed.source.replace("REPLACE_WITH_YOUR_TOPIC_ARN", "operators");
        if !fixed.applied.is_empty() && passes(&checked(&source, saved)) {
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
        "{} have a defect or an unwatched outage, {} pass once fixed, {harmful} of those stay harmful",
        failing.len(),
        passing.len()
    );
    assert!(!passing.is_empty());
}

fn passes(review: &MachineReview) -> bool {
    review.verdict == Verdict::Passed
}

/// Checks the distinct mutants of some seeds.
fn check(seeds: &[u32]) -> Tally {
    let mut seen = BTreeSet::new();
    let samples: Vec<_> =
        seeds.iter().map(|seed| json!({ "seed": seed, "count": COUNT })).collect();
    let samples: Vec<Vec<Mutant>> = node("mutants.mjs", &samples);

    let (mut tally, mut answers) = (Tally::default(), BTreeMap::new());
    let mut failing = Vec::new();
    for mutant in samples
        .iter()
        .flatten()
        .filter(|it| it.edit.is_none() || seen.insert(format!("{} {:?}", it.saga, it.edit)))
    {
        if mutant.edit.is_none() {
            answers.insert(&mutant.saga, settled(&mutant.source));
        }
        let review = checked(&mutant.source, &answers[&mutant.saga]);
        let is_unwatched = review.requirements.iter().any(|it| it.kind == FindingKind::MustAlert);
        failing.extend((!review.defects.is_empty() || is_unwatched).then_some(mutant));
        let label = format!("{}, {:?}: {:?}", mutant.saga, mutant.edit, review.summary);
        match mutant.truth {
            truth if mutant.edit.is_none() => {
                assert!(truth == Truth::Sound && passes(&review), "{label}");
            }
            Truth::Sound => {
                tally.sound += 1;
                tally.with_question += usize::from(!review.questions.is_empty());
                tally.with_caveat += usize::from(review.has_caveats());
                tally.with_defect += usize::from(!review.defects.is_empty());
            }
            Truth::Harmful => {
                tally.harmful += 1;
                if passes(&review) {
                    println!("missed: {label}: {:?}", mutant.harms[0]);
                    tally.missed += 1;
                }
            }
            Truth::Broken => {}
        }
    }

    println!("seeds {seeds:?}: {tally:?}");
    check_fixes(&failing, &answers);
    tally
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_harmful_edit_passes_with_the_answers_about_its_sound_saga() {
    let seeds = match env::var("SAGA_MUTANT_SEEDS") {
        Ok(seeds) => seeds.split(',').map(|seed| seed.parse().unwrap()).collect(),
        // The rules for caveats were chosen with the first five.
        Err(_) => vec![1, 2, 3, 4, 2027, 31, 32, 33, 34, 35, 36, 37, 38],
    };
    let tally = check(&seeds);
    assert!(tally.harmful > 0 && tally.missed == 0, "{tally:?}");
    assert!(tally.with_defect * 100 <= tally.sound * 2, "{tally:?}");
}
