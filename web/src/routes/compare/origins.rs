//! The setting `origins=`, which lists a comparison's faults by the runs in which they were made.
//!
//! `3,2pc-coordinator-recovers.1.2,CODE.3` is three faults: the first two interventions of a library
//! run, and the third of an encoded run. The count reveals a link that was cut short.

use coordinator_engine::scenario::{Draft, Scenario};
use coordinator_explain::compare::FaultList;

use super::address::{code, read};

/// The maximum number of runs in the setting.
pub(super) const MAX_ORIGINS: usize = 32;

/// Returns the consecutive faults of each origin.
fn groups(faults: &FaultList) -> Vec<(&Scenario, Vec<usize>)> {
    let all: Vec<_> = faults.origins().collect();
    let groups = all.chunk_by(|one, other| one.0 == other.0);
    groups.map(|group| (group[0].0, group.iter().map(|(_, place)| *place).collect())).collect()
}

/// Returns the number of runs that the setting would have.
pub(super) fn count(faults: &FaultList) -> usize {
    groups(faults).len()
}

/// Returns the value of the setting, or `None` if the faults are those of `source`.
pub(super) fn text(faults: &FaultList, source: &Scenario) -> Option<String> {
    let groups = groups(faults);
    let is_source =
        |origin: &Scenario| Draft { notes: source.notes.clone(), ..origin.draft() } == **source;
    let count = faults.origins().len();
    if count == source.interventions.len() && groups.iter().all(|(origin, _)| is_source(origin)) {
        return None;
    }

    let mut parts = vec![count.to_string()];
    for (origin, places) in groups {
        let numbers: Vec<String> = places.iter().map(|place| (place + 1).to_string()).collect();
        parts.push(format!("{}.{}", code(origin), numbers.join(".")));
    }
    Some(parts.join(","))
}

/// Parses the value of the setting. Returns `None` unless all of it can be read.
pub(super) fn parse(text: &str) -> Option<FaultList> {
    let (count, groups) = text.split_once(',')?;
    if groups.split(',').count() > MAX_ORIGINS {
        return None;
    }

    let mut faults = FaultList::default();
    for group in groups.split(',') {
        let (run, numbers) = group.split_once('.')?;
        let origin = read(run).ok()??;
        for number in numbers.split('.') {
            let place = number.parse::<usize>().ok()?.checked_sub(1)?;
            faults.insert(usize::MAX, &origin.clone().for_page(), place).ok()?;
        }
    }

    let is_whole = count.parse() == Ok(faults.origins().len());
    is_whole.then_some(faults)
}
