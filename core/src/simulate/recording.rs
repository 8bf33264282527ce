//! Records the replies that a run of a program in another language needs.

use super::{repairs, simulate};
use crate::scenario::{Draft, Link, Scenario};

/// Replaces a running program with a recording of the replies that this run needs, so that the run can be saved and
/// shared. The source is omitted if it would make the link too long. Other scenarios are returned unchanged.
pub fn recorded(scenario: Scenario) -> Scenario {
    let Some(program) = scenario.program.as_ref().filter(|it| !it.is_recording()) else {
        return scenario;
    };
    let record = |with_source| {
        let recording = program.record(with_source, &mut || {
            // The page also simulates the repairs that it suggests.
            let trace = simulate(&scenario);
            repairs(&trace, trace.len());
        })?;
        Draft { program: Some(recording), ..scenario.draft() }.build().ok()
    };
    let whole = record(true).filter(|it| Link::new(it.clone()).shareable().is_some());
    whole.or_else(|| record(false)).unwrap_or(scenario)
}

/// Returns whether a run gets every reply that it needs. This can be `false` after an edit to a recorded run, which
/// [`simulate`] then cuts off. It is always `true` for built-in protocols and Lab programs.
pub fn is_recorded(scenario: &Scenario) -> bool {
    let Some(program) = scenario.program.as_ref().filter(|it| it.is_external()) else {
        return true;
    };
    let before = program.misses();
    simulate(scenario);
    program.misses() == before
}
