//! Reads and resets the learner's Python and JavaScript programs in local storage.
//!
//! Each program has its own key, outside the progress record, in which two tabs on different tasks
//! would overwrite each other.

use std::collections::BTreeMap;

use coordinator_learn::{
    progress::{Record, RecordError},
    solution::{Slot, Solution},
};

use super::{
    keys::{self, Key},
    progress, storage,
};

/// The prefix of every storage key. The slot's name follows it.
const PREFIX: &str = keys::PROGRAMS.name();

/// Saved data that is not a valid solution.
pub(crate) struct Unreadable;

/// Loads a program, or returns `None` if none is saved.
pub(crate) fn load(slot: Slot) -> Result<Option<Solution>, Unreadable> {
    read(&slot.name())
}

/// Returns the storage key of the slot with this name.
pub(crate) fn key(name: &str) -> String {
    format!("{PREFIX}{name}")
}

/// Parses a stored program. Returns `None` if it is invalid or too large.
pub(crate) fn parse(text: &str) -> Option<Solution> {
    serde_json::from_str(text).ok().filter(Solution::fits)
}

fn read(name: &str) -> Result<Option<Solution>, Unreadable> {
    Key::parse(&key(name))
        .and_then(storage::read)
        .map(|text| parse(&text).ok_or(Unreadable))
        .transpose()
}

/// Saves a program, and returns whether it succeeded. Unreadable data is never overwritten.
fn write(name: &str, solution: &Solution) -> bool {
    let text = serde_json::to_string(solution).expect("a solution serialises");
    solution.fits()
        && read(name).is_ok()
        && Key::parse(&key(name)).is_some_and(|key| storage::keep(key, &text))
}

/// Returns every readable program.
fn all() -> BTreeMap<String, Solution> {
    let entry = |key: String| {
        let name = key.strip_prefix(PREFIX)?;
        Some((name.to_owned(), read(name).ok()??))
    };
    storage::keys(PREFIX).into_iter().filter_map(entry).collect()
}

/// Loads the progress record with every readable program.
pub(crate) fn load_record() -> Result<Record, RecordError> {
    Ok(progress::load()?.with_solutions(all()))
}

/// Replaces the saved progress and the readable programs with those of `record`.
///
/// # Errors
/// Returns a sentence about what was not saved.
pub(crate) fn save_record(record: &Record) -> Result<(), String> {
    for name in all().keys().filter(|name| !record.solutions().contains_key(*name)) {
        Key::parse(&key(name)).into_iter().for_each(storage::forget);
    }
    let unsaved = record.solutions().iter().filter(|(name, solution)| !write(name, solution));
    let unsaved: Vec<&str> = unsaved.map(|(name, _)| name.as_str()).collect();
    if !progress::keep(&record.clone().with_solutions(BTreeMap::new())) {
        return Err(progress::DENIED.into());
    }
    if unsaved.is_empty() {
        return Ok(());
    }
    Err(format!(
        "Could not save these programs: {}. Either browser storage is full, \
         or the copy already saved there cannot be read.",
        unsaved.join(", ")
    ))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use coordinator_learn::solution::TASKS;

    #[test]
    fn every_task_has_a_slot() {
        let tasks = Path::new(env!("CARGO_MANIFEST_DIR")).join("../program/tasks");
        let exists = |task: u8| tasks.join(format!("{task:02}.toml")).exists();
        assert!(exists(TASKS) && !exists(TASKS + 1), "update `TASKS` in learn/src/solution.rs");
    }
}
