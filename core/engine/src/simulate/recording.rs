//! Records the replies that a run of a program in another language needs.

use super::{repairs, simulate};
use crate::{
    program::Program,
    scenario::{Draft, Intervention, Link, MessageRef, Scenario},
    trace::Trace,
};

/// Replaces a running program with a recording of the replies that this run needs, so that the run
/// can be saved and shared. The source is omitted if it would make the link too long. Other
/// scenarios are returned unchanged.
pub fn recorded(scenario: Scenario) -> Scenario {
    let Some(program) = scenario.program.as_ref().filter(|program| !program.is_recording()) else {
        return scenario;
    };

    let record = |with_source| {
        let mut run = None;
        let recording = program.record(with_source, &mut || {
            // The page also simulates the repairs that it suggests.
            let trace = run.insert(simulate(&scenario));
            repairs(trace, trace.len());
        })?;
        with_recording(&run?, &recording).build().ok()
    };

    if let Some(whole) = record(true)
        && Link::new(whole.clone()).shareable().is_some()
    {
        return whole;
    }
    record(false).unwrap_or(scenario)
}

/// Returns the scenario of a run with a recording in place of its program. A message is identified
/// by its position if its label would [mean another message](Program::is_type_label) in the
/// recording.
fn with_recording(run: &Trace, recording: &Program) -> Draft {
    let mut draft = Draft { program: Some(recording.clone()), ..run.scenario.draft() };
    let in_notes = draft.notes.list.iter_mut().map(|note| note.trigger.message_mut());
    let in_interventions = draft
        .interventions
        .iter_mut()
        .flat_map(|Intervention { trigger, fault }| [trigger.message_mut(), fault.message_mut()]);

    for named in in_interventions.chain(in_notes).flatten() {
        let Some(label) = named.label else { continue };
        if recording.is_type_label(label.as_str()) {
            continue;
        }
        let prefix = [label.as_str(), "("].concat();
        if run.messages.iter().any(|message| message.name.starts_with(&prefix))
            && let Some(id) = run.message(MessageRef { copy: 0, ..*named })
        {
            *named = MessageRef { copy: named.copy, ..run.messages[id.index()].named() };
        }
    }

    draft
}

/// Returns whether a run gets every reply that it needs. This can be `false` after an edit to a
/// recorded run, which [`simulate`] then cuts off. It is always `true` for built-in protocols and
/// Lab programs.
pub fn is_recorded(scenario: &Scenario) -> bool {
    let Some(program) = scenario.program.as_ref().filter(|program| program.is_external()) else {
        return true;
    };
    let before = program.misses();
    simulate(scenario);
    program.misses() == before
}
