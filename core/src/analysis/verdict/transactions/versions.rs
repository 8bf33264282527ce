//! The multiversion serialisation graph (BHG, section 5.2), for stores that users write.
//!
//! The built-in store writes in place, so the order of operations determines what each read returns. A program may
//! buffer writes or return an old value, so its conflicts come from the version that each read reports. Versions are
//! ordered by each transaction's last write. If the graph is acyclic for any order, the history is serialisable.

use alloc::{vec, vec::Vec};

use super::conflicts::{Access, Conflict, Operation};
use crate::protocol::{ProcessId, ProcessSet};

/// Returns the conflicts between committed transactions on one key.
pub(super) fn conflicts(key: u8, operations: &[Operation], committed: ProcessSet) -> Vec<Conflict> {
    let operations = || operations.iter().filter(|it| committed.contains(it.by));
    let mut versions: Vec<ProcessId> = vec![];
    for write in operations().filter(|it| it.access == Access::Write) {
        versions.retain(|writer| *writer != write.by);
        versions.push(write.by);
    }
    let edge = |before, after, (wrote_before, wrote_after)| Conflict {
        before,
        after,
        key,
        wrote_before,
        wrote_after,
    };
    let mut edges: Vec<_> =
        versions.windows(2).map(|it| edge(it[0], it[1], (true, true))).collect();
    for read in operations() {
        let newer = match read.access {
            Access::Read(None) => &versions[..],
            Access::Read(Some(writer)) if writer != read.by => {
                // A value that is not committed is a dirty read, which is another property.
                let Some(index) = versions.iter().position(|it| *it == writer) else { continue };
                edges.push(edge(writer, read.by, (true, false)));
                &versions[index + 1..]
            }
            Access::Read(Some(_)) | Access::Write => continue,
        };
        let others = newer.iter().filter(|writer| **writer != read.by);
        edges.extend(others.map(|writer| edge(read.by, *writer, (false, true))));
    }
    edges
}

#[cfg(test)]
mod tests {
    use super::{super::conflicts::order, *};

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
