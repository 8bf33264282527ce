//! Fixes the mutants of the formats that have no second interpreter, and compares them with the sound saga.

use std::collections::BTreeSet;

use coordinator_saga::{Assumptions, Settings, Verdict, unified_diff};

use crate::confirmed::fix_all;
use crate::{Generator, names::Style, native, random::Random, seata, seeds};

/// Returns the rules of a sound saga's construction that a definition breaks.
type Flaws = fn(sound: &str, source: &str) -> BTreeSet<String>;

fn sweep(format: &str, generate: Generator, flaws: Flaws) {
    let [mut mutants, mut edited, mut repaired] = [0; 3];
    for seed in seeds(4, 1) {
        let (sound, cases) = generate(&mut Random(seed), Style::of(seed));
        assert_eq!(flaws(&sound.source, &sound.source), BTreeSet::new());
        for case in cases {
            let fixed =
                fix_all(&case.source, &Assumptions::default(), Settings::default(), None).unwrap();
            let [old, new] = [&case.source, &fixed.source].map(|it| flaws(&sound.source, it));
            let diff = unified_diff(format, &case.source, &fixed.source);
            let context = format!("seed {seed}, {}: {old:?} became {new:?}\n{diff}", case.edit);
            assert!(!old.is_empty() && new.is_subset(&old), "{context}");
            let passes = crate::searched(&fixed.review.machines[0]) == Verdict::Passed;
            assert!(new.is_empty() || !passes, "false pass in {context}");
            mutants += 1;
            edited += usize::from(!diff.is_empty());
            repaired += usize::from(new.is_empty());
        }
    }
    println!("{format}: {mutants} mutants, {edited} edited, {repaired} repaired");
    assert!(repaired > 0, "no mutant was repaired");
}

#[test]
fn no_edit_adds_a_flaw_to_a_saga_file() {
    sweep("saga-file", native::cases, native::flaws);
}

#[test]
fn no_edit_adds_a_flaw_to_a_seata_definition() {
    sweep("seata", seata::cases, seata::flaws);
}
