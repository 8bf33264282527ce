//! Compares the search with checkers that share no code with it. tests/oracles/README.md describes the method.

mod models;
mod reference;

use coordinator_design::{Report, Ruling};

/// Returns, for each broken rule, the number of faults in its witness.
fn fewest_faults(report: &Report) -> Vec<Option<usize>> {
    let faults = |ruling: &Ruling| match ruling {
        Ruling::Broken(witness) => {
            Some(witness.moves.iter().flatten().filter(|act| act.kind.is_fault()).count())
        }
        _ => None,
    };
    report.rules.iter().map(faults).collect()
}
