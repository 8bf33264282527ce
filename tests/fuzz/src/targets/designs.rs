//! Sources of service designs.

use coordinator_design::{Design, PATTERNS, Ruling, SearchLimits, classes};
use coordinator_engine::{scenario::Scenario, simulate::simulate};
use coordinator_explain::design::{DesignReport, DesignResult};

use super::lab::{check_diagnostics, check_span};
use crate::{Target, checks, samples};

pub(crate) const TARGET: Target =
    Target { name: "designs", run, seeds, sources: &["design/src/compile"] };

const MAX_STATES: usize = 300;
/// A witness with more acts may exceed the limits of a scenario.
const MAX_ACTS: usize = 100;

fn run(input: &[u8]) -> bool {
    let source = &*String::from_utf8_lossy(input);
    for (span, _) in classes(source) {
        check_span(source, span);
    }
    let parsed = Design::parse(source).inspect_err(|errors| check_diagnostics(source, errors));
    let Ok(design) = parsed else { return false };
    let search = match design
        .search(SearchLimits { states: MAX_STATES, ..SearchLimits::default() }, &mut |_| {})
    {
        Ok(search) => search,
        Err(error) => {
            check_diagnostics(design.source(), &[error]);
            return true;
        }
    };
    let report = DesignReport::of(&design, &search);
    for (index, (rule, ruling)) in report.rules.iter().zip(&search.rules).enumerate() {
        assert_eq!(rule.result == DesignResult::Holds, *ruling == Ruling::Holds);
        if let Some(counterexample) = &rule.counterexample {
            let trace = simulate(&counterexample.run.scenario().expect("the run opens"));
            assert!(trace.design_run().is_some_and(|run| run.broken_at(index).is_some()));
        } else if let Ruling::Broken(witness) = ruling {
            let acts = witness.moves.iter().chain(&witness.cycle).flatten().count();
            assert!(acts > MAX_ACTS, "{:?}", report.doubts);
        }
    }
    checks::save_and_play(&report.run.scenario().expect("the run opens"));
    true
}

/// Returns a run of the first bug of each pattern.
pub(crate) fn scenarios() -> impl Iterator<Item = Scenario> {
    let run = |source| coordinator_explain::design::check(source).ok()?.run.scenario();
    PATTERNS.iter().map(move |it| run(it.bugs[0].source).expect("a pattern is valid"))
}

fn seeds() -> Vec<Vec<u8>> {
    let sources = ["design/patterns", "tests/oracles/designs/seeds"]
        .map(|path| samples::files(path, "design"));
    sources.into_iter().flatten().map(Vec::from).collect()
}
