//! `--script`, which `run`, `check`, `explain` and `crash-map` share.

use clap::Args as Arguments;
use coordinator_engine::scenario::Scenario;

use super::heading;
use crate::{answer::Problem, input};

/// Overrides the transactions of a key-value store.
#[derive(Debug, Arguments)]
pub(crate) struct StoreScript {
    /// The transactions of a key-value store, or their file.
    ///
    /// For example: 'n = 5; T1: r(n) w(n = n + 1); T2: r(n for update); order: T1 T2'. With the name of a protocol,
    /// the script runs on 1 shard, or on 3 at kv-shard-snapshot. A run, a link or a file keeps its own number.
    #[arg(long, value_name = "SCRIPT", help_heading = heading::SCENARIO)]
    script: Option<String>,
}

impl StoreScript {
    pub(crate) const fn is_given(&self) -> bool {
        self.script.is_some()
    }

    /// Replaces the script of the scenario that was read from `source`. Its interventions must still
    /// name existing processes.
    pub(crate) fn apply(&self, source: &str, scenario: &Scenario) -> Result<Scenario, Problem> {
        let Some(argument) = &self.script else { return Ok(scenario.clone()) };
        let scenario =
            if input::names_protocol(source) { &scenario.for_new_script() } else { scenario };

        // A script has a bracket, so one word without any can only be the name of a file.
        let is_file =
            || input::is_path(argument) || !argument.contains(['(', ' ']) && argument.contains('.');
        match with_script(scenario, argument) {
            Err(_) if is_file() => with_script(scenario, &input::script(argument)?),
            result => result,
        }
    }
}

fn with_script(scenario: &Scenario, script: &str) -> Result<Scenario, Problem> {
    scenario.with_transactions(script).map_err(|why| Problem::new(format_args!("--script: {why}")))
}
