//! Lets a lane that can fail before its first task do so at any time.
//!
//! States without a task take no time in the model. Such a lane, a watchdog for example, would
//! therefore always fail before the other lanes had done anything.

use alloc::{format, string::String, vec, vec::Vec};

use crate::{Definition, Kind, Lane, Role, State, StateId, Task, TaskId, Workflow};

/// Starts each such lane with a task that has no effect and never fails. The ids in the definition
/// must be valid.
pub(super) fn add(definition: &mut Definition) {
    for index in 0..definition.states.len() {
        let starts: Vec<StateId> =
            definition.states[index].kind.lanes().iter().map(|lane| lane.start).collect();
        for (lane, start) in starts.iter().copied().enumerate() {
            if starts.len() == 1 || !fails_without_task(definition, start) {
                continue;
            }

            // Beyond these sizes, the definition is about to be rejected.
            let (Ok(task), Ok(state)) =
                (u8::try_from(definition.tasks.len()), u16::try_from(definition.states.len()))
            else {
                return;
            };

            let first = definition.states[usize::from(start.0)].name.chars();
            let first: String = first.take(Workflow::MAX_NAME - 20).collect();
            let mut name = format!("Delay before {first}");
            if definition.tasks.iter().any(|it| it.name == name) {
                name = format!("{name} ({task})");
            }

            definition.tasks.push(Task {
                name: name.clone(),
                service: "Timer".into(),
                role: Role::NoEffect,
                idempotent: Some(true),
                failures: Vec::new(),
                is_check: false,
                interruptible: false,
            });

            let (retry, catch) = (Vec::new(), Vec::new());
            let kind = Kind::Task { task: TaskId(task), retry, catch, next: Some(start) };
            definition.states.push(State { name, line: 0, kind });
            if let Kind::Parallel { lanes, .. } = &mut definition.states[index].kind {
                lanes[lane].start = StateId(state);
            }
        }
    }
}

fn fails_without_task(definition: &Definition, start: StateId) -> bool {
    let (mut seen, mut pending) = (vec![false; definition.states.len()], vec![start]);
    while let Some(StateId(index)) = pending.pop() {
        match &definition.states[usize::from(index)].kind {
            _ if core::mem::replace(&mut seen[usize::from(index)], true) => {}
            Kind::Fail { .. } => return true,
            Kind::Task { .. } => {}
            kind => {
                let calls = |lane: &Lane| {
                    matches!(definition.states[usize::from(lane.start.0)].kind, Kind::Task { .. })
                };
                if !kind.lanes().iter().any(calls) {
                    pending.extend(kind.successors());
                }
                pending.extend(kind.lanes().iter().map(|lane| lane.start));
            }
        }
    }
    false
}
