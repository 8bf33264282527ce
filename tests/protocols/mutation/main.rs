//! Simulator against checker: if a random run of a mutated protocol violates a property, the search must not pass. The
//! reduced searches must also agree with the exact one.
//!
//! `cargo test` runs a small seeded sample. For a sweep:
//!
//! ```sh
//! MUTANTS=5000 MUTANTS_OUT=$PWD/target/mutants cargo test --test mutation -- --nocapture
//! ```
//!
//! | variable | meaning |
//! | --- | --- |
//! | `MUTANTS` | The number of mutants |
//! | `MUTANTS_FROM` | The number of the first mutant. With `MUTANTS=1`, this repeats a single one |
//! | `MUTANTS_SEED` | Selects another sequence of mutants |
//! | `MUTANTS_STATES` | The state limit of each search |
//! | `MUTANTS_OUT` | A folder for each mutant's source, diff, bounds and links, sorted by result |
//!
//! A survivor passes under the one set of bounds chosen for it. It may still be wrong under others.

mod bounds;
mod causes;
mod coverage;
mod live;
mod mutants;
mod operators;
mod programs;
mod random;
mod report;
mod runs;
mod spellings;
mod systems;
mod trial;

use std::{
    env,
    panic::{self, AssertUnwindSafe},
    str::FromStr,
};

use coordinator_engine::{
    explore::Query,
    fault::{BUDGET_KINDS, Budget},
    program::Program,
    scenario::Draft,
};
use coordinator_lab::TEMPLATES;

use crate::{random::Random, report::Tally, trial::Trial};

const QUICK_SAMPLE: usize = 20;
const GATE_SAMPLE: usize = 80;
/// The number of mutants from which every operator and every kind of fault must occur.
const SAMPLE: usize = 200;
const STATES: u32 = 100_000;

fn setting<T: FromStr>(name: &str, default: T) -> T {
    let parse = |text: String| {
        text.parse().unwrap_or_else(|_| panic!("{name} must be a whole number, not `{text}`"))
    };
    env::var(name).map_or(default, parse)
}

#[test]
fn the_search_finds_every_violation_that_a_random_run_of_a_mutant_shows() {
    compare_on_mutants(setting("MUTANTS", QUICK_SAMPLE));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_search_finds_every_violation_in_a_larger_sample_of_mutants() {
    compare_on_mutants(GATE_SAMPLE);
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_every_violation_in_mutants_with_every_operator_and_fault() {
    compare_on_mutants(SAMPLE);
}

fn compare_on_mutants(count: usize) {
    let states = setting("MUTANTS_STATES", STATES);
    let originals = mutants::originals();
    let mutants = mutants::mutants(&originals, setting("MUTANTS_SEED", 1)).enumerate();
    let (mut tally, mut failed) = (Tally::default(), vec![]);
    for (number, mutant) in mutants.skip(setting("MUTANTS_FROM", 0)).take(count) {
        let mut random = Random(mutant.seed);
        let query = bounds::query(&mutant.program, states, &mut random);
        let mut trial = Trial::default();
        // A panic is reported with its mutant and does not end the sweep.
        let compare = AssertUnwindSafe(|| {
            trial = Trial::play(&query, &mut random);
            trial.search(&query);
            trial.compare_methods(&query);
        });
        if panic::catch_unwind(compare).is_err() {
            trial.disagreements.push("a run or a search panicked".into());
        }
        tally.add(&mutant, &trial);
        if let Some(folder) = env::var_os("MUTANTS_OUT") {
            report::save(folder.as_ref(), number, &mutant, &query, &trial)
                .expect("MUTANTS_OUT is writable");
        }
        if !trial.disagreements.is_empty() {
            println!("{}", report::describe(number, &mutant, &query, &trial));
            failed.push(number);
        }
    }
    println!("{tally}");
    assert!(
        failed.is_empty(),
        "disagreement on mutants {failed:?}; repeat one with MUTANTS=1 MUTANTS_FROM=<number>"
    );
    if count >= SAMPLE {
        assert_coverage(&tally, count);
    }
}

/// Fails if the agreement means little, because something was never tried or too many searches gave up.
fn assert_coverage(tally: &Tally, count: usize) {
    let budgeted = BUDGET_KINDS.iter().map(|info| info.kind.info().id);
    for kind in budgeted.chain(["flush", "delay", "fire", trial::ONE_WAY_CUT]) {
        assert!(tally.get(&format!("played: {kind}")) > 0, "no run played `{kind}`");
    }
    for (name, _) in operators::OPERATORS {
        assert!(tally.get(&format!("operator: {name}")) > 0, "no mutant was made by `{name}`");
    }
    assert!(tally.get("comparisons of methods") > 2 * count, "too few exact searches finished");
    assert!(tally.get("mutants: killed-by-both") > count / 6, "too few mutants were killed");
    assert!(tally.get("mutants: survivor") > count / 6, "too few searches passed");
    assert!(
        tally.get("mutants: inconclusive-but-violated") < count / 20,
        "too many searches gave up"
    );
}

#[test]
fn the_comparison_with_the_simulator_detects_a_search_that_omits_a_fault() {
    let template = TEMPLATES.iter().find(|template| template.id == "2pc").unwrap();
    let program = Program::parse(&template.source.replace(", locks", "")).unwrap();
    let without = Query::new(Draft::of_program(&program, 2).build().unwrap());
    let with = without.clone().with_budget(Budget { rivals: 2, ..Budget::NONE });
    let mut trial = Trial::play(&with, &mut Random(1));
    trial.search(&with);
    assert_eq!((trial.witnesses, trial.disagreements.len()), (2, 0));
    trial.search(&without);
    assert_eq!(
        trial.disagreements,
        [
            "`violated` passes, but a run violates it",
            "`violated(ISO)` passes, but a run violates it"
        ]
    );
}
