//! The conflict graph, which orders transactions (BHG, section 2.3).

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

/// An operation on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Operation {
    /// The transaction that performed the operation.
    pub(super) by: ProcessId,
    /// The process that executed the operation.
    pub(super) at: ProcessId,
    /// The kind of access.
    pub(super) access: Access,
}

/// The kind of access to a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Access {
    /// A read of the value written by this transaction, or of the initial value if `None`.
    Read(Option<ProcessId>),
    Write,
}

/// An ordered pair of conflicting operations by two transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Conflict {
    /// The transaction that accessed the key first.
    pub before: ProcessId,
    /// The transaction that accessed the key later.
    pub after: ProcessId,
    /// The index of the key in the script.
    pub key: u8,
    /// Whether the first access was a write.
    pub wrote_before: bool,
    /// Whether the later access was a write.
    pub wrote_after: bool,
}

impl Conflict {
    /// Returns the conflict between two operations, if their transactions differ and at least one
    /// writes.
    pub(super) fn between(earlier: Operation, later: Operation, key: u8) -> Option<Self> {
        let wrote = |it: Operation| it.access == Access::Write;
        let (wrote_before, wrote_after) = (wrote(earlier), wrote(later));
        let conflict = Self { before: earlier.by, after: later.by, key, wrote_before, wrote_after };
        (earlier.by != later.by && (wrote_before || wrote_after)).then_some(conflict)
    }
}

/// Returns a serial order of the transactions that respects every conflict, or else a shortest
/// cycle of conflicts.
pub(super) fn order(
    transactions: ProcessSet,
    conflicts: &[Conflict],
) -> Result<Vec<ProcessId>, Vec<Conflict>> {
    let mut order = vec![];
    let mut remaining = transactions;

    while !remaining.is_empty() {
        let is_ready = |id: &ProcessId| {
            conflicts.iter().all(|it| it.after != *id || !remaining.contains(it.before))
        };
        let Some(first) = remaining.into_iter().find(is_ready) else {
            let cycles = remaining.into_iter().filter_map(|id| shortest_cycle(id, conflicts));
            let shortest = cycles.min_by_key(Vec::len);
            return Err(shortest.expect("each transaction left has one before it that is left"));
        };

        remaining.remove(first);
        order.push(first);
    }

    Ok(order)
}

/// Finds a shortest cycle through `start` by breadth-first search.
fn shortest_cycle(start: ProcessId, conflicts: &[Conflict]) -> Option<Vec<Conflict>> {
    let mut paths: Vec<Vec<Conflict>> = vec![vec![]];
    let mut visited = ProcessSet::EMPTY;

    while !paths.is_empty() {
        let mut longer = vec![];
        for path in paths {
            let end = path.last().map_or(start, |link| link.after);
            for link in conflicts.iter().filter(|link| link.before == end) {
                let path = [&path[..], &[*link]].concat();
                if link.after == start {
                    return Some(path);
                }
                if visited.insert(link.after) {
                    longer.push(path);
                }
            }
        }
        paths = longer;
    }

    None
}
