//! Generates sound sagas, breaks each with single edits, and compares the verdicts with the truth.
//!
//! The truth comes from the construction of a saga or from a separate simulation, never from the checker.
//! `SAGA_MUTANTS=n` sets the number of sagas in each format, and `SAGA_MUTANTS_FROM=n` the first seed.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

#[path = "../support/confirmed.rs"]
mod confirmed;
mod lasting;
mod names;
mod native;
#[path = "../../../tests/oracles/differential/node.rs"]
mod node;
#[path = "../../../tests/oracles/differential/random.rs"]
mod random;
mod repairs;
mod seata;
mod step_functions;
mod tally;

use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    ops::Range,
};

use coordinator_saga::{Assumptions, MachineReview, Settings, Verdict};

use confirmed::review;

use names::Style;
use random::Random;
use tally::Tally;

/// The number of times that the open questions are answered before a check must reach a verdict.
const MAX_ROUNDS: usize = 10;
/// The number of mutants of each saga that are checked, starting with the kinds of edit that were tried least.
const MUTANTS_PER_SAGA: usize = 4;

/// The worst thing that a definition can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Truth {
    Sound,
    /// The outage of a compensation ends the saga with a failure of its own, but alerts no one.
    Unreported,
    Broken,
}

/// A definition, and what its author knows about it.
struct Case {
    /// The kind of edit that has made it from a sound saga.
    edit: &'static str,
    source: String,
    truth: Truth,
    /// The claims to which the truthful answer is yes.
    facts: BTreeSet<String>,
}

/// Returns a sound saga and some of its mutants.
type Generator = fn(&mut Random, Style) -> (Case, Vec<Case>);

/// Keeps one item of each kind.
fn one_of_each<T>(
    random: &mut Random,
    items: impl IntoIterator<Item = (&'static str, T)>,
) -> Vec<(&'static str, T)> {
    let mut kinds: BTreeMap<_, Vec<T>> = BTreeMap::new();
    for (kind, item) in items {
        kinds.entry(kind).or_default().push(item);
    }
    let pick = |(kind, mut all): (_, Vec<T>)| (kind, all.swap_remove(random.below(all.len())));
    kinds.into_iter().map(pick).collect()
}

fn reviewed(case: &Case, saved: &Assumptions) -> MachineReview {
    let settings = Settings { strict: case.truth == Truth::Unreported, ..Settings::default() };
    review(&case.source, saved, settings).expect(&case.source).machines.remove(0)
}

/// Returns the verdict of the search. A caveat does not show the harm of a mutant, so it counts as
/// a pass.
const fn searched(result: &MachineReview) -> Verdict {
    if result.has_caveats() { Verdict::Passed } else { result.verdict }
}

/// Answers the questions truthfully until there are none, and returns the verdict.
fn answered(case: &Case, mut result: MachineReview) -> Verdict {
    let mut saved = Assumptions::default();
    for _ in 0..MAX_ROUNDS {
        if searched(&result) != Verdict::Inconclusive {
            break;
        }
        for question in &result.questions {
            let answer = case.facts.contains(&question.claim);
            saved.set_answer(&result.name, &question.claim, Some(answer));
        }
        result = reviewed(case, &saved);
    }
    searched(&result)
}

/// Returns the verdict without answers, and what is wrong with the check, if anything is.
fn judge(case: &Case, style: Style) -> (Verdict, Option<&'static str>) {
    let result = reviewed(case, &Assumptions::default());
    let (verdict, is_sound) = (searched(&result), case.truth == Truth::Sound);
    let problem = match verdict {
        Verdict::Invalid => Some("invalid"),
        Verdict::NotASaga => Some("not a saga"),
        Verdict::Passed if !is_sound => Some("false pass"),
        Verdict::Defects if is_sound => Some("false defect"),
        Verdict::Inconclusive if is_sound && style.is_conventional() => Some("needless question"),
        // The function `check` has no strict mode.
        _ => match answered(case, result) {
            Verdict::Passed => (!is_sound).then_some("false pass after answers"),
            Verdict::Defects => is_sound.then_some("false defect after answers"),
            _ => Some("no verdict after answers"),
        },
    };
    (verdict, problem)
}

/// Returns the seeds that the environment asks for, with these defaults.
fn seeds(first: u64, count: u64) -> Range<u64> {
    let number = |name, default| env::var(name).map_or(default, |it| it.parse().expect(name));
    let first = number("SAGA_MUTANTS_FROM", first);
    first..first + number("SAGA_MUTANTS", count)
}

/// Judges `sagas` sound sagas with their mutants, which must include at least `edits` kinds of edit.
fn sweep(format: &str, generate: Generator, sagas: u64, edits: usize) {
    let seeds = seeds(0, sagas);
    let (first, count) = (seeds.start, seeds.end - seeds.start);
    let mut tally = Tally::default();
    for seed in seeds {
        let style = Style::of(seed);
        let (sound, mut mutants) = generate(&mut Random(seed), style);
        assert_eq!(sound.truth, Truth::Sound, "{}", sound.source);
        mutants.sort_by_key(|it| tally.tries(it.edit));
        // Other names have many readings, which would make the default sample slow.
        let is_cheap = style.is_conventional();
        mutants.truncate(if is_cheap || count != sagas { MUTANTS_PER_SAGA } else { 1 });
        for case in [sound].into_iter().chain(mutants) {
            let result = judge(&case, style);
            tally.add(seed, case, result);
        }
    }
    tally.finish(format);
    if first == 0 && count >= sagas {
        assert!(tally.edits() >= edits, "only {} kinds of edit were tried", tally.edits());
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn step_functions_definitions_get_true_verdicts() {
    sweep("step-functions", step_functions::cases, 9, 22);
}

#[test]
fn seata_definitions_get_true_verdicts() {
    sweep("seata", seata::cases, 9, 15);
}

#[test]
fn saga_files_get_true_verdicts() {
    sweep("saga-file", native::cases, 9, 8);
}
