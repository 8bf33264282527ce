//! Applies the values of `--with`.

use coordinator_engine::{
    analysis::narrate,
    fault::Nature,
    scenario::{Fault, Scenario, Trigger},
};
use coordinator_explain::fault_sentences::with_faults_noting;
use coordinator_protocols::protocol::Role;

use crate::answer::{Problem, note, warn};

/// The maximum number of a run's own faults that a note lists.
const MAX_LISTED: usize = 4;

/// Returns the scenario with the settings and faults of `--with`.
pub(crate) fn apply(scenario: &Scenario, lines: &[String]) -> Result<Scenario, Problem> {
    let inherited = inherited_faults(scenario);
    let changed =
        with_faults_noting(scenario, lines, |remark| note(format_args!("note: {remark}")));
    let changed = changed.map_err(|why| match &inherited {
        Some(faults) => Problem::new(format_args!("{why} (the run already has {faults})")),
        None => Problem::new(why),
    })?;

    // A user who adds only a repair or a setting already knows the run's faults.
    let mut added = changed.interventions.iter().skip(scenario.interventions.len());
    if let Some(faults) = inherited
        && added.any(|added| added.fault.nature() == Nature::Fault)
    {
        note(format_args!("note: --with adds to the faults that the run already has: {faults}"));
    }

    // The lines may replace the scenario's settings, but not each other's.
    changed.overridden_settings(&lines.join("\n")).iter().for_each(warn);
    explain_crashes(&changed, scenario.interventions.len());
    explain_moments(&changed, scenario.interventions.len());
    Ok(changed)
}

/// Lists the faults of a run, if it has any. The name of a run may look like that of a protocol.
fn inherited_faults(scenario: &Scenario) -> Option<String> {
    let setup = scenario.setup();
    let mut faults =
        scenario.interventions.iter().filter(|own| own.fault.nature() == Nature::Fault);
    let phrase = |fault| format!("`{}`", narrate::intervention(&setup, scenario.info(), fault));

    let mut listed: Vec<_> = faults.by_ref().take(MAX_LISTED).map(phrase).collect();
    listed.extend(faults.next().map(|_| "and more".into()));
    (!listed.is_empty()).then(|| listed.join(", "))
}

/// Prints a note for each crash, from intervention `first` on, that may not be what the user meant.
fn explain_crashes(scenario: &Scenario, first: usize) {
    let setup = scenario.setup();
    let mut explained = Vec::new();
    for intervention in scenario.interventions.iter().skip(first) {
        let Fault::Crash(id) = intervention.fault else { continue };
        let (name, machine) = (setup.name(id), setup.on_host_of(id));
        if explained.contains(&machine) {
            continue;
        }
        explained.push(machine);

        let is_service = setup.with_role(Role::Service).contains(id) && scenario.design().is_none();
        if machine.len() > 1 {
            let names = setup.names(machine);
            note(format_args!("note: {names} share a machine, so they crash together"));
        } else if is_service && intervention.trigger == Trigger::Tick(0) {
            note(format_args!(
                "note: {name} crashes at tick 0; to make its step fail instead, write `{name} refuses its step`"
            ));
        }
    }
}

/// Prints a note for each kind of moment, from intervention `first` on, that is easy to misread.
fn explain_moments(scenario: &Scenario, first: usize) {
    let added = scenario.interventions.get(first..).unwrap_or_default();
    let services = scenario.setup().with_role(Role::Service).len();
    let is_saga_step = |step: &u32| (1..=services).contains(step) && scenario.design().is_none();

    let mut steps = added.iter().filter_map(|intervention| match intervention.trigger {
        Trigger::Step(step) => Some(step),
        _ => None,
    });
    if let Some(step) = steps.find(is_saga_step) {
        note(format_args!(
            "note: `after step {step}` counts the lines of the run; for the saga's step, write `after step {step} completes`"
        ));
    }

    let crashes: Vec<_> = added.iter().filter(|it| matches!(it.fault, Fault::Crash(_))).collect();
    let is_shared = |trigger| crashes.iter().filter(|crash| crash.trigger == trigger).count() > 1;
    if crashes.iter().any(|crash| is_shared(crash.trigger.clone())) {
        note(
            "note: several crashes happen at one moment; to separate them, give each its own --with",
        );
    }
}
