//! Simulated steps and counted runs a second: the same work everywhere, counted in the same way.

use coordinator_engine::{scenario::Scenario, simulate::simulate};
use coordinator_explain::batch::{Batch, FaultRates};
use coordinator_protocols::protocol::Convention;
use coordinator_tests::{library, two_phase};

/// How long each workload is repeated, in milliseconds.
const MEASURED_MS: f64 = 1_000.0;

fn workloads() -> Vec<(&'static str, Scenario)> {
    let commit = |participants| two_phase(participants).build().expect("it is valid");
    vec![
        ("commit, 3 participants", commit(3)),
        ("commit, 8 participants", commit(8)),
        ("commit, 64 participants", commit(64)),
        ("coordinator crash, 3 participants", library("2pc-coordinator-crash")),
        ("partition, 2 participants", library("2pc-partition")),
    ]
}

/// A line a workload: `steps a second, native: commit, 3 participants: 1234567`.
pub(crate) fn speeds(platform: &str, now_ms: impl Fn() -> f64) -> Vec<String> {
    let line = |(name, scenario): (&str, Scenario)| {
        let steps = simulate(&scenario).len();
        let (start, mut taken) = (now_ms(), 0.0);
        while now_ms() - start < MEASURED_MS {
            for _ in 0..16 {
                taken += f64::from(simulate(&scenario).len());
            }
        }
        let a_second = taken * 1_000.0 / (now_ms() - start);
        format!("steps a second, {platform}: {name} ({steps} steps): {a_second:.0}")
    };
    workloads().into_iter().map(line).chain([measure_runs(platform, &now_ms)]).collect()
}

/// `runs a second, native: faults by chance, 3 participants (39 steps): 12345`: as the page counts many runs, on one core.
fn measure_runs(platform: &str, now_ms: impl Fn() -> f64) -> String {
    let scenario = two_phase(3).build().expect("it is valid");
    let rates = FaultRates { crashed: 50, lost: 10, ..FaultRates::default() };
    let batch = Batch::new(&scenario, rates, Convention::RStar).expect("the rates are valid");
    let (start, mut runs) = (now_ms(), 0);
    while now_ms() - start < MEASURED_MS {
        batch.statistics(runs..runs + 256);
        runs += 256;
    }
    let a_second = f64::from(runs) * 1_000.0 / (now_ms() - start);
    let steps = simulate(&scenario).len();
    format!(
        "runs a second, {platform}: faults by chance, 3 participants ({steps} steps): {a_second:.0}"
    )
}
