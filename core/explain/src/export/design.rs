//! The annotations that diagrams add to the events of a service design's run.

use alloc::{format, string::String, vec::Vec};

use coordinator_design::ActKind;
use coordinator_engine::{event::Event, program::SetupExt, trace::Trace};
use coordinator_protocols::protocol::ProcessId;

use super::diagram::MarkKind;

/// Describes a step that neither sends nor saves anything, if it has a fault or changes `memory`
/// values.
pub(super) fn mark(trace: &Trace, step: u32) -> Option<(ProcessId, MarkKind, String)> {
    let (run, events) = (trace.design_run()?, trace.events_of(step));
    let is_silent = events.iter().all(|event| matches!(event, Event::Changed { .. }));
    if !is_silent {
        return None;
    }
    let act = run.acts(step).last()?;
    let id = events.first()?.process()?;

    let is_changed =
        |it: usize| run.values(step)[act.role][it] != run.values(step + 1)[act.role][it];
    Some(match act.kind {
        ActKind::TimeOut(_) => (id, MarkKind::Timeout, "times out".into()),
        ActKind::Crash(_) => (id, MarkKind::Crash, "a handler crashes".into()),
        ActKind::Fail { .. } | ActKind::Unanswered => (id, MarkKind::Other, "fails".into()),
        _ => (id, MarkKind::Other, values(trace, id, step + 1, &is_changed)?),
    })
}

/// Lists a role's values that the explained rule reads, as they were when it broke.
pub(super) fn harm(trace: &Trace, id: ProcessId) -> Option<String> {
    let (run, rules) = (trace.design_run()?, trace.setup.design()?.rules());
    let rule = run.explained(|_| false)?;
    values(trace, id, run.broken_at(rule)?, &|it| rules[rule].reads.contains(&(id.index(), it)))
}

fn values(
    trace: &Trace,
    id: ProcessId,
    cursor: u32,
    is_shown: &dyn Fn(usize) -> bool,
) -> Option<String> {
    let variables = &trace.setup.design()?.roles()[id.index()].variables;
    let values = trace.design_run()?.values(cursor)[id.index()].iter().enumerate();
    let shown = values.filter(|it| is_shown(it.0));
    let shown: Vec<_> =
        shown.map(|(it, value)| format!("{} = {value:#}", variables[it].name)).collect();
    (!shown.is_empty()).then(|| shown.join(", "))
}
