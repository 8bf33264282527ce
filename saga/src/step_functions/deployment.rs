//! Applies the time limits of the templates that deploy a standalone definition as an Express
//! workflow.

use super::{
    functions,
    resource::Pattern,
    syntax::{Body, Deadline, StateMachine, Tolerance},
    template::{self, EXPRESS_LIMIT},
};
use crate::{
    Assumptions, Error,
    error::{printable, quoted},
    yaml,
};

/// Returns the time limit of a definition that starts on `line`, if a template makes it an Express
/// workflow.
pub(super) fn limit(saved: &Assumptions, line: u32) -> Option<Deadline> {
    (!saved.express_in.is_empty()).then_some(Deadline { line, seconds: EXPRESS_LIMIT })
}

/// Returns an error if a state does what an Express workflow does not support, according to
/// "Service integration patterns" and "Distributed mode" in AWS's guide.
pub(super) fn check_express(machine: &StateMachine) -> Result<(), Error> {
    for state in &machine.states {
        let action = match &state.body {
            Body::Task(task) if task.resource.pattern != Pattern::Response => {
                "waits for a job or a task token"
            }
            Body::Map(map) if map.tolerance != Tolerance::Inline => "runs a distributed Map",
            _ => continue,
        };
        let name = quoted(&state.name);
        let why = format!(
            "{name} {action}, which an Express workflow cannot do: use a Standard workflow"
        );
        return Err(Error::new(state.line, 1, why));
    }
    Ok(())
}

/// Gives each task the timeout of its function. With several deployments, the timeouts may differ
/// and stay unknown.
pub(super) fn resolve_functions(saved: &Assumptions, machine: &mut StateMachine) {
    let [(text, name)] = &saved.express_in[..] else { return };
    for root in &yaml::parse(text).unwrap_or_default() {
        let sources = template::sources(root).unwrap_or_default();
        if let Some(source) = sources.iter().find(|it| printable(&it.name) == *name) {
            functions::resolve(root, source, machine);
        }
    }
}
