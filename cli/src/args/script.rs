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
    /// For example: 'n = 5; T1: r(n) w(n = n + 1); T2: r(n for update); order: T1 T2'.
    #[arg(long, value_name = "SCRIPT", help_heading = heading::SCENARIO)]
    script: Option<String>,
}

impl StoreScript {
    pub(crate) const fn is_given(&self) -> bool {
        self.script.is_some()
    }

    /// Returns the scenario with the script replaced. Its interventions must still name existing processes.
    pub(crate) fn apply(&self, scenario: &Scenario) -> Result<Scenario, Problem> {
        let Some(argument) = &self.script else { return Ok(scenario.clone()) };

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
    // Process numbers depend on the number of transactions. The text form refers to processes by
    // name instead.
    let line = format!("script: {}", script.replace('\n', ";"));
    scenario.with_lines(&[line]).map_err(|why| Problem::new(format_args!("--script: {why}")))
}
