//! Applies the values of `--with`.

use coordinator_core::{scenario::Scenario, story::with_faults};

use crate::answer::{Problem, warn};

/// Returns the scenario with the settings and faults of `--with`.
pub(crate) fn apply(scenario: &Scenario, lines: &[String]) -> Result<Scenario, Problem> {
    let changed = with_faults(scenario, lines).map_err(Problem::new)?;
    // The lines may replace the scenario's settings, but not each other's.
    changed.overridden_settings(&lines.join("\n")).iter().for_each(warn);
    Ok(changed)
}
