//! Scenarios in the text format, or in JSON if the input starts with `{`.

use coordinator_engine::scenario::Scenario;

use crate::{Target, checks, samples};

pub(crate) const TARGET: Target = Target {
    name: "scenarios",
    run,
    seeds,
    sources: &[
        "core/engine/src/scenario",
        "core/engine/src/fault",
        "core/engine/src/registry.rs",
        "core/engine/src/program/workload",
    ],
};

/// Scripts with values, atomic updates, conditions and an order.
const SCRIPTS: [&str; 3] = [
    "n = 1; T1: w(n = n - 1 if n > 0); T2: w(n = n - 1 if n > 0) r(n)",
    "a = $9, b = $9; T1: r(a) r(b) w(a = a - 15 if a + b >= 15); T2: r(a for update) w(b = a)",
    "n = 999999; T1: r(n) w(n = n + n) w(m = -n); T2: w(n = n + 1); order: T1 T2 T1",
];
const LEVELS: [&str; 4] = ["kv", "kv-no-locks", "kv-read-committed", "kv-snapshot"];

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
    let mut scenarios = samples::scenarios();
    for level in LEVELS {
        let texts = SCRIPTS.map(|script| format!("protocol: {level}\nscript: {script}"));
        scenarios.extend(texts.map(|text| Scenario::from_text(&text).expect("it is valid")));
    }

    let files = scenarios.iter().step_by(8).map(Scenario::to_json);
    scenarios.iter().map(Scenario::to_text).chain(files).map(Vec::from).collect()
}
