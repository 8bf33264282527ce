//! The four anomalies that tell isolation levels apart (Berenson et al., 1995; Adya, 1999).
//!
//! They are defined on the versions that reads returned, so they apply to any store. A transaction
//! *misses* a write if it reads a version of that key that is older in the
//! [version order](super::versions).

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_protocols::protocol::{ANOMALIES, Level, ProcessId, ProcessSet, Setup};

use super::{
    Promise,
    conflicts::{Access, Conflict, Operation},
    key, versions,
};
use crate::{analysis::verdict::Monitor, trace::Trace};

/// A way in which concurrent transactions interfere, which some isolation levels allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Anomaly {
    /// A read returned a value whose writer had not committed. The reader need not commit.
    DirtyRead,
    /// A committed transaction wrote a key after reading a version that another committed
    /// transaction replaced in between.
    LostUpdate,
    /// A committed transaction saw one write of another committed transaction, and missed one.
    ReadSkew,
    /// Two committed transactions each missed a write of the other, on different keys.
    WriteSkew,
}

impl Anomaly {
    /// Every anomaly, starting with the one that the weakest level prevents.
    pub const ALL: [Self; 4] = [Self::DirtyRead, Self::LostUpdate, Self::ReadSkew, Self::WriteSkew];

    /// Returns the id of the property that the anomaly violates, such as `LOST-UPDATE`.
    pub const fn id(self) -> &'static str {
        ANOMALIES[self as usize].id.code()
    }

    /// Returns the anomaly that violates the property with this id, in any case.
    pub fn named(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.id().eq_ignore_ascii_case(id))
    }

    /// Returns the name in lower case, such as `lost update`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::DirtyRead => "dirty read",
            Self::LostUpdate => "lost update",
            Self::ReadSkew => "read skew",
            Self::WriteSkew => "write skew",
        }
    }

    /// Returns the name as the object of a verb, such as `a lost update` or `read skew`.
    pub const fn phrase(self) -> &'static str {
        match self {
            Self::DirtyRead => "a dirty read",
            Self::LostUpdate => "a lost update",
            Self::ReadSkew | Self::WriteSkew => self.name(),
        }
    }

    /// Describes the anomaly in a sentence.
    pub const fn about(self) -> &'static str {
        match self {
            Self::DirtyRead => {
                "A transaction reads a value that another has not committed, and may never commit."
            }
            Self::LostUpdate => {
                "A transaction overwrites a change that it never saw, so one of two updates disappears."
            }
            Self::ReadSkew => {
                "A transaction sees only part of another's changes, such as half a transfer."
            }
            Self::WriteSkew => {
                "Two transactions each check what the other is changing, and together break a rule that each one keeps."
            }
        }
    }

    /// Returns whether a level promises to prevent the anomaly in a store with this number of
    /// shards.
    pub const fn is_prevented_by(self, level: Level, shards: u8) -> bool {
        match (level, self) {
            (Level::NoIsolation, _) => false,
            (Level::Serialisable, _) | (_, Self::DirtyRead) => true,
            (Level::ReadCommitted, _) | (_, Self::WriteSkew) => false,
            (Level::ShardSnapshot, Self::ReadSkew) => shards == 1,
            (Level::ShardSnapshot | Level::Snapshot, _) => true,
        }
    }

    /// Returns the anomalies that a run's store allows by design. There are none unless it has a
    /// [`Promise`] of its own.
    pub fn allowed(setup: &Setup) -> Vec<Self> {
        Promise::of(setup).map_or_default(Promise::allowed)
    }
}

/// An anomaly in a run, with the transactions and keys in their roles. A transaction is identified
/// by its client.
///
/// | Anomaly | `reader` | `other_key` |
/// | --- | --- | --- |
/// | Dirty read | read the uncommitted `key` of `writer` | `None` |
/// | Lost update | missed the write of `key` by `writer`, and overwrote it | `None` |
/// | Read skew | missed the write of `key` by `writer` | The key at which `reader` saw a write of `writer`; may be `key` |
/// | Write skew | missed the write of `key` by `writer` | The key that `reader` wrote, and `writer` missed |
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Occurrence {
    /// The kind of anomaly.
    pub anomaly: Anomaly,
    /// The transaction that read an uncommitted or outdated value. In write skew, the one with the
    /// lower number.
    pub reader: ProcessId,
    /// The transaction whose write was read too early, or missed.
    pub writer: ProcessId,
    /// The key of that read.
    pub key: u8,
    /// The second key of read skew or write skew.
    pub other_key: Option<u8>,
    /// The step that made the anomaly certain, counted from 0: the dirty read, or else the later of
    /// the two commits.
    pub step: u32,
}

impl Occurrence {
    /// Returns the anomalies in the first `cursor` steps of a run, whether or not its store
    /// promises to prevent them. They are sorted by kind, then by their roles. Only runs of a store
    /// have any.
    pub fn all(trace: &Trace, cursor: u32) -> Vec<Self> {
        Monitor::asked_at(trace, cursor, &Anomaly::ALL.map(Anomaly::id)).occurrences().into()
    }

    /// Returns the occurrences of the anomalies that the store [allows](Anomaly::allowed), which
    /// its verdict leaves out.
    pub fn allowed(trace: &Trace, cursor: u32) -> Vec<Self> {
        let allowed = Anomaly::allowed(&trace.setup);
        let mut all = if allowed.is_empty() { vec![] } else { Self::all(trace, cursor) };
        all.retain(|it| allowed.contains(&it.anomaly));
        all
    }

    /// Describes the occurrence in a sentence.
    pub fn sentence(&self, trace: &Trace) -> String {
        let reader = trace.setup.display_name(self.reader);
        let writer = trace.setup.display_name(self.writer);
        let at = key(trace, self.key);
        let other = key(trace, self.other_key.unwrap_or(self.key));

        match self.anomaly {
            Anomaly::DirtyRead => format!(
                "In step {}, {reader} read the value of {at} that {writer} had written but not committed.",
                self.step + 1
            ),
            Anomaly::LostUpdate => format!(
                "{reader} read {at} without seeing the write of {writer}, and then overwrote it. Both committed."
            ),
            Anomaly::ReadSkew if self.other_key == Some(self.key) => {
                format!("{reader} read {at} twice, and saw the write of {writer} only once.")
            }
            Anomaly::ReadSkew => {
                format!(
                    "{reader} saw what {writer} wrote to {other}, but not what it wrote to {at}."
                )
            }
            Anomaly::WriteSkew => format!(
                "{reader} read {at} without seeing the write of {writer}, and {writer} read {other} without \
                 seeing the write of {reader}. Both committed."
            ),
        }
    }

    /// Returns the two conflicts that put each transaction before the other. A dirty read has only
    /// one conflict, and so no cycle.
    pub(in super::super) fn cycle(self) -> Option<[Conflict; 2]> {
        let Self { reader, writer, key, .. } = self;
        let (wrote_before, wrote_after) = match self.anomaly {
            Anomaly::DirtyRead => return None,
            Anomaly::LostUpdate => (true, true),
            Anomaly::ReadSkew => (true, false),
            Anomaly::WriteSkew => (false, true),
        };

        let other = self.other_key.unwrap_or(key);
        Some([
            Conflict { before: reader, after: writer, key, wrote_before: false, wrote_after: true },
            Conflict { before: writer, after: reader, key: other, wrote_before, wrote_after },
        ])
    }
}

/// Returns the anomalies between committed transactions, which are all but dirty reads.
pub(super) fn among_committed(
    history: &[(u8, Vec<Operation>)],
    committed: ProcessSet,
    step: u32,
) -> Vec<Occurrence> {
    let mut found = vec![];
    let mut conflicts = vec![];
    let mut add = |anomaly, (reader, writer), key, other_key| {
        found.push(Occurrence { anomaly, reader, writer, key, other_key, step });
    };

    for (key, operations) in history {
        conflicts.extend(versions::conflicts(*key, operations, committed));
        for roles in overwritten(operations, committed) {
            add(Anomaly::LostUpdate, roles, *key, None);
        }
    }

    for missed in conflicts.iter().filter(|it| !it.wrote_before) {
        let roles = (missed.before, missed.after);
        for back in conflicts.iter().filter(|it| (it.after, it.before) == roles) {
            if !back.wrote_after {
                add(Anomaly::ReadSkew, roles, missed.key, Some(back.key));
            } else if !back.wrote_before && back.key != missed.key && roles.0 < roles.1 {
                add(Anomaly::WriteSkew, roles, missed.key, Some(back.key));
            }
        }
    }

    found
}

/// Returns each committed transaction that overwrote a version of one key that it had missed, with
/// that version's writer.
fn overwritten(operations: &[Operation], committed: ProcessSet) -> Vec<(ProcessId, ProcessId)> {
    let order = versions::order(operations, committed);
    let mut found = vec![];
    for (place, by) in order.iter().enumerate() {
        // The final value derives from the last read before the last write. Reading its own write
        // tells it nothing new.
        let own = operations.iter().rev().filter(|it| it.by == *by);
        let read = own.skip_while(|it| it.access != Access::Write).find_map(|it| match it.access {
            Access::Read(of) if of != Some(*by) => Some(of),
            Access::Read(_) | Access::Write => None,
        });
        let missed = read.and_then(|of| versions::newer(&order[..place], of));
        found.extend(missed.unwrap_or_default().iter().map(|writer| (*by, *writer)));
    }
    found
}

#[cfg(test)]
mod tests;
