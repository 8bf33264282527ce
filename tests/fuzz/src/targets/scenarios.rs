//! Scenarios in the text format, or in JSON if the input starts with `{`.

use coordinator_core::scenario::Scenario;

use crate::{Target, checks, samples};

pub(crate) const TARGET: Target = Target {
    name: "scenarios",
    run,
    seeds,
    sources: &[
        "core/src/scenario",
        "core/src/fault",
        "core/src/protocols.rs",
        "core/src/protocol/workload",
    ],
};

fn run(input: &[u8]) -> bool {
    let text = String::from_utf8_lossy(input);
    let scenario = if text.starts_with('{') {
        checks::accepted(Scenario::from_json(&text))
    } else {
        checks::accepted(Scenario::from_text(&text))
    };
    scenario.inspect(checks::save_and_play).is_some()
}

fn seeds() -> Vec<Vec<u8>> {
    let scenarios = samples::scenarios();
    let files = scenarios.iter().step_by(8).map(Scenario::to_json);
    scenarios.iter().map(Scenario::to_text).chain(files).map(Vec::from).collect()
}
