//! Records the replies that a run of a program in another language needs.

use super::{repairs, simulate};
use crate::{
    protocol::Program,
    scenario::{Draft, Link, MessageRef, Scenario},
    trace::Trace,
};

/// Replaces a running program with a recording of the replies that this run needs, so that the run
/// can be saved and shared. The source is omitted if it would make the link too long. Other
/// scenarios are returned unchanged.
pub fn recorded(scenario: Scenario) -> Scenario {
    let Some(program) = scenario.program.as_ref().filter(|it| !it.is_recording()) else {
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

    let whole = record(true).filter(|it| Link::new(it.clone()).shareable().is_some());
    whole.or_else(|| record(false)).unwrap_or(scenario)
}

/// Returns the scenario of a run with a recording in place of its program. A message is identified
/// by its position if its label would [mean another message](Program::is_type_label) in the
/// recording.
fn with_recording(run: &Trace, recording: &Program) -> Draft {
    let mut draft = Draft { program: Some(recording.clone()), ..run.scenario.draft() };
    let in_notes = draft.notes.list.iter_mut().map(|it| it.trigger.message_mut());
    let interventions = draft.interventions.iter_mut();
    let all = interventions.flat_map(|it| [it.trigger.message_mut(), it.fault.message_mut()]);

    for named in all.chain(in_notes).flatten() {
        let Some(label) = named.label.filter(|it| !recording.is_type_label(it.as_str())) else {
            continue;
        };
        let prefix = [label.as_str(), "("].concat();
        if run.messages.iter().any(|it| it.name.starts_with(&prefix))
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
    let Some(program) = scenario.program.as_ref().filter(|it| it.is_external()) else {
        return true;
    };
    let before = program.misses();
    simulate(scenario);
    program.misses() == before
}
