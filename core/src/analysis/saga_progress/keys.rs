//! Reports the idempotency keys that a service of a built-in orchestration has saved, and those that it lacks.

use alloc::{string::String, vec::Vec};

use super::makes;
use crate::{
    event::{Event, Planned},
    protocol::{
        Note, ProcessId,
        vocabulary::saga::{Call, SagaRecord},
    },
    snapshot::Snapshot,
    trace::Trace,
};

/// The mistake of keeping no keys.
const NO_KEYS: &str = "M14";

/// The key of a request at a service.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Key {
    /// The name of the request, for display.
    pub label: String,
    /// What the service has stored.
    pub state: KeyState,
}

/// What a service has stored about a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyState {
    /// The key is in the log.
    Saved,
    /// The effect is in the log, and the key is about to follow.
    Saving,
    /// The effect is in the log, but its key is not.
    Unsaved,
    /// The key was saved only after the request had taken effect again.
    SavedLate,
    /// The step was compensated before it arrived, and a record keeps it from taking effect.
    Tombstone,
    /// The step was compensated before it arrived, and nothing records that.
    NoTombstone,
    /// The compensation was answered from the key of its step.
    Shared,
}

/// Returns the keys of a service, oldest first. `snapshot` must be the one at `cursor`.
///
/// Returns `None` for a user's saga, whose records have no known meaning.
pub fn keys(trace: &Trace, cursor: u32, snapshot: &Snapshot, id: ProcessId) -> Option<Vec<Key>> {
    let setup = &trace.setup;
    let view = snapshot.processes.get(id.index()).filter(|_| setup.is_built_in())?;
    let mut keys: Vec<(Call, KeyState)> = Vec::new();
    // The requests whose effect is in the log twice without a key.
    let mut repeated = Vec::new();
    let has_keys = !makes(&trace.scenario, NO_KEYS);
    for (record, call) in view.log.iter().filter_map(|it| setup.saga_record(&it.name)) {
        let unsaved = keys.iter().position(|it| *it == (call, KeyState::Unsaved));
        match (record, unsaved) {
            _ if call == Call::Unlock => {}
            (SagaRecord::Tombstone, _) => keys.push((call, KeyState::Tombstone)),
            // Two customers' requests have the same name, so each has a key of its own.
            (SagaRecord::Effect, Some(_)) if setup.leaders().len() == 1 => repeated.push(call),
            (SagaRecord::Effect, _) => keys.push((call, KeyState::Unsaved)),
            (SagaRecord::Key, Some(place)) => {
                let is_late = repeated.contains(&call);
                keys[place].1 = if is_late { KeyState::SavedLate } else { KeyState::Saved };
            }
            (_, None) if !has_keys => keys.push((call, KeyState::Unsaved)),
            (_, None) => keys.push((call, KeyState::Saved)),
            (_, Some(_)) => {}
        }
    }
    let mut planned = view.plan.iter().filter_map(|it| match it {
        Planned::Write { name, .. } => setup.saga_record(name),
        _ => None,
    });
    if let Some((SagaRecord::Key, call)) = planned.next()
        && let Some(key) = keys.iter_mut().rfind(|it| **it == (call, KeyState::Unsaved))
    {
        key.1 = KeyState::Saving;
    }
    keys.extend(unrecorded(trace, cursor, id));
    Some(keys.into_iter().map(|(call, state)| Key { label: call.label(setup), state }).collect())
}

/// Returns the compensations that a service confirmed without undoing or writing anything.
fn unrecorded(trace: &Trace, cursor: u32, id: ProcessId) -> Vec<(Call, KeyState)> {
    let (mut found, mut applied, mut has_tombstone) = (Vec::new(), Vec::new(), false);
    for event in trace.events_until(cursor).iter().filter(|it| it.process() == Some(id)) {
        match *event {
            Event::Wrote { ref name, .. } => {
                let record = trace.setup.saga_record(name);
                has_tombstone = matches!(record, Some((SagaRecord::Tombstone, _)));
            }
            Event::Noted { note: Note::Applied { saga, .. }, .. } => applied.push(saga),
            Event::Noted { note: Note::Settled { saga, step }, .. } if !has_tombstone => {
                let key = if applied.contains(&saga) {
                    (Call::Compensation(step), KeyState::Shared)
                } else {
                    (Call::Step(step), KeyState::NoTombstone)
                };
                if !found.contains(&key) {
                    found.push(key);
                }
            }
            _ => {}
        }
    }
    found
}
