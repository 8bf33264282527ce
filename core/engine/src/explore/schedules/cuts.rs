//! Enumerates the network cuts that a search may inject.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use crate::{explore::QueryError, fault::Budget};

/// The maximum number of machines for which all partitions are tried. Beyond it, only single
/// machines and whole groups of replicas are isolated.
pub const MAX_SPLIT_MACHINES: usize = 8;
/// The maximum number of machines in a search with partial cuts. Six machines already allow 903
/// cuts.
const MAX_PARTIAL_MACHINES: usize = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Cut {
    pub(super) from: ProcessSet,
    pub(super) to: ProcessSet,
    pub(super) both_ways: bool,
}

impl Cut {
    pub(super) fn separates(self, from: ProcessId, to: ProcessId) -> bool {
        let stops = |from, to| self.from.contains(from) && self.to.contains(to);
        stops(from, to) || (self.both_ways && stops(to, from))
    }
}

pub(super) fn check_size(setup: &Setup, budget: &Budget) -> Result<(), QueryError> {
    if budget.partial_cuts && budget.cuts > 0 && setup.machines().len() > MAX_PARTIAL_MACHINES {
        return Err(QueryError::PartialCuts(MAX_PARTIAL_MACHINES));
    }
    Ok(())
}

/// Returns every cut that a budget allows.
pub(super) fn possible(setup: &Setup, budget: &Budget) -> Vec<Cut> {
    let (machines, all) = (setup.machines(), setup.ids().collect::<ProcessSet>());
    let split = |from| Cut { from, to: all.without(from), both_ways: true };

    if budget.cuts == 0 {
        return vec![];
    }
    if machines.len() > MAX_SPLIT_MACHINES {
        let groups = setup.groups().iter().map(|group| group.replicas);
        return machines.into_iter().chain(groups).map(split).collect();
    }
    if !budget.partial_cuts {
        return groups(&machines[1..]).into_iter().map(split).collect();
    }

    let (groups, mut cuts) = (groups(&machines), vec![]);
    for &from in &groups {
        for &to in groups.iter().filter(|to| to.intersection(from).is_empty()) {
            cuts.push(Cut { from, to, both_ways: false });
            cuts.extend((from.bits() > to.bits()).then_some(Cut { from, to, both_ways: true }));
        }
    }
    cuts
}

/// Returns every non-empty union of machines.
fn groups(machines: &[ProcessSet]) -> Vec<ProcessSet> {
    let group = |mask: u32| {
        let chosen = (0..).zip(machines).filter(|(bit, _)| mask & (1 << bit) != 0);
        chosen.fold(ProcessSet::EMPTY, |group, (_, machine)| group.union(*machine))
    };
    (1..1 << machines.len()).map(group).collect()
}
