//! Reports the idempotency keys that a service of a built-in orchestration has saved, and those
//! that it lacks.

use alloc::{string::String, vec::Vec};

use coordinator_protocols::{
    protocol::{Note, ProcessId},
    vocabulary::saga::{Call, SagaRecord, ids},
};

use super::makes;
use crate::{
    event::{Event, Planned},
    fault::Fault,
    snapshot::Snapshot,
    trace::Trace,
};

/// The key of a request at a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Key {
    /// The name of the request, for display.
    pub label: String,
    /// The state of the request's key.
    pub state: KeyState,
}

/// The state of a request's idempotency key at its service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    if !setup.is_built_in() {
        return None;
    }
    let view = snapshot.processes.get(id.index())?;

    // Two customers' requests have the same name, so a request is identified by its saga too.
    let mut keys: Vec<((u8, Call), KeyState)> = Vec::new();
    // The requests whose effect is in the log twice without a key.
    let mut repeated = Vec::new();
    let has_keys = !makes(&trace.scenario, ids::NO_KEYS);
    let sagas = sagas_of_log(trace, cursor, id);
    for (entry, saga) in view.log.iter().zip(&sagas) {
        let Some((record, call)) = setup.saga_record(&entry.name) else { continue };
        let request = (*saga, call);
        let unsaved = keys.iter().position(|it| *it == (request, KeyState::Unsaved));
        match (record, unsaved) {
            _ if call == Call::Unlock => {}
            (SagaRecord::Tombstone, _) => keys.push((request, KeyState::Tombstone)),
            (SagaRecord::Effect, Some(_)) => repeated.push(request),
            (SagaRecord::Effect, None) => keys.push((request, KeyState::Unsaved)),
            (SagaRecord::Key, Some(place)) => {
                let is_late = repeated.contains(&request);
                keys[place].1 = if is_late { KeyState::SavedLate } else { KeyState::Saved };
            }
            (_, None) if !has_keys => keys.push((request, KeyState::Unsaved)),
            (_, None) => keys.push((request, KeyState::Saved)),
            (_, Some(_)) => {}
        }
    }

    let mut planned = view.plan.iter().filter_map(|it| match it {
        Planned::Write { name, .. } => setup.saga_record(name),
        _ => None,
    });
    if let (Some((SagaRecord::Key, call)), Some(saga)) = (planned.next(), sagas.last())
        && let Some(key) = keys.iter_mut().find(|it| **it == ((*saga, call), KeyState::Unsaved))
    {
        key.1 = KeyState::Saving;
    }

    let keys = keys.into_iter().map(|((_, call), state)| (call, state));
    let keys = keys.chain(unrecorded(trace, cursor, id));
    Some(keys.map(|(call, state)| Key { label: call.label(setup), state }).collect())
}

/// Returns the saga of each effect, refusal and key in a service's log, by position. A record's
/// name does not say, but a note follows each effect and refusal, and a key follows its effect.
fn sagas_of_log(trace: &Trace, cursor: u32, id: ProcessId) -> Vec<u8> {
    let mut sagas = Vec::new();
    for event in trace.events_until(cursor).iter().filter(|event| event.process() == Some(id)) {
        match *event {
            Event::Wrote { .. } => sagas.push(sagas.last().copied().unwrap_or(0)),
            Event::Noted {
                note:
                    Note::Applied { saga, .. }
                    | Note::Compensated { saga, .. }
                    | Note::Refused { saga, .. },
                ..
            } => {
                if let Some(last) = sagas.last_mut() {
                    *last = saga;
                }
            }
            // A service forces every record, so a crash loses none.
            Event::Fault { fault: Fault::LoseLog(_), .. } => sagas.clear(),
            Event::Fault { fault: Fault::SetBackLog { records, .. }, .. } => {
                sagas.truncate(records.into());
            }
            _ => {}
        }
    }
    sagas
}

/// Returns the compensations that a service confirmed without undoing or writing anything.
fn unrecorded(trace: &Trace, cursor: u32, id: ProcessId) -> Vec<(Call, KeyState)> {
    let mut found = Vec::new();
    let mut applied = Vec::new();
    let mut has_tombstone = false;
    for event in trace.events_until(cursor).iter().filter(|event| event.process() == Some(id)) {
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
