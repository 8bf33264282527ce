//! The multiversion serialisation graph (BHG, section 5.2), for stores that may return an old
//! version.
//!
//! The locking store writes in place, so the order of operations determines what each read returns.
//! A multiversion store or a user's program may return an old value, so its conflicts come from the
//! version that each read reports. Versions are ordered by each transaction's last write. If the
//! graph is acyclic for any order, the history is serialisable.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{Level, ProcessId, ProcessSet, Setup};

use super::conflicts::{Access, Conflict, Operation};

/// Returns whether the reads of a run's store may return an old version.
pub(super) fn apply_to(setup: &Setup) -> bool {
    Level::of(setup).map_or_else(|| setup.program.is_some(), Level::is_multiversion)
}

/// Returns the writers of a key's committed versions, the oldest first.
pub(super) fn order(operations: &[Operation], committed: ProcessSet) -> Vec<ProcessId> {
    let mut versions: Vec<ProcessId> = vec![];
    for write in
        operations.iter().filter(|it| committed.contains(it.by) && it.access == Access::Write)
    {
        versions.retain(|writer| *writer != write.by);
        versions.push(write.by);
    }
    versions
}

/// Returns the versions that follow the one that a read returned, or `None` if that one is not
/// among them.
pub(super) fn newer(versions: &[ProcessId], read: Option<ProcessId>) -> Option<&[ProcessId]> {
    let Some(writer) = read else { return Some(versions) };
    versions.iter().position(|it| *it == writer).map(|place| &versions[place + 1..])
}

/// Returns the conflicts between committed transactions on one key.
pub(super) fn conflicts(key: u8, operations: &[Operation], committed: ProcessSet) -> Vec<Conflict> {
    let versions = order(operations, committed);
    let edge = |before, after, (wrote_before, wrote_after)| Conflict {
        before,
        after,
        key,
        wrote_before,
        wrote_after,
    };

    let mut edges: Vec<_> =
        versions.windows(2).map(|pair| edge(pair[0], pair[1], (true, true))).collect();
    for read in operations.iter().filter(|it| committed.contains(it.by)) {
        let Access::Read(of) = read.access else { continue };
        // A read of the transaction's own write depends on no other transaction.
        if of == Some(read.by) {
            continue;
        }
        // A value that is not committed is a dirty read, which is another property.
        let Some(newer) = newer(&versions, of) else { continue };
        edges.extend(of.map(|writer| edge(writer, read.by, (true, false))));
        let others = newer.iter().filter(|writer| **writer != read.by);
        edges.extend(others.map(|writer| edge(read.by, *writer, (false, true))));
    }

    edges
}

#[cfg(test)]
mod tests {
    use super::{super::conflicts::order, conflicts, *};

    const ONE: ProcessId = ProcessId(0);
    const TWO: ProcessId = ProcessId(1);
    const INITIAL: Access = Access::Read(None);

    fn serial_order(keys: &[&[(ProcessId, Access)]]) -> Option<Vec<ProcessId>> {
        let committed = [ONE, TWO].into_iter().collect();
        let edges = (0..).zip(keys).flat_map(|(key, history)| {
            let operation = |&(by, access): &_| Operation { by, at: ProcessId(2), access };
            conflicts(key, &history.iter().map(operation).collect::<Vec<_>>(), committed)
        });
        order(committed, &edges.collect::<Vec<_>>()).ok()
    }

    #[test]
    fn a_stale_read_loses_an_update_even_in_a_serial_schedule() {
        let deposits =
            |second| [(ONE, INITIAL), (ONE, Access::Write), (TWO, second), (TWO, Access::Write)];
        assert_eq!(serial_order(&[&deposits(Access::Read(Some(ONE)))]), Some(vec![ONE, TWO]));
        assert_eq!(serial_order(&[&deposits(INITIAL)]), None);
    }

    #[test]
    fn write_skew_is_a_cycle() {
        let key = |writer, reader| [(writer, Access::Write), (reader, INITIAL)];
        assert_eq!(serial_order(&[&key(ONE, TWO), &key(TWO, ONE)]), None);
    }

    #[test]
    fn a_snapshot_that_is_read_after_a_write_comes_first() {
        let x = [(ONE, INITIAL), (TWO, Access::Write)];
        let y = [(TWO, Access::Write), (ONE, INITIAL)];
        assert_eq!(serial_order(&[&x, &y]), Some(vec![ONE, TWO]));
    }
}
