//! The isolation levels of the built-in key-value stores.

/// An isolation level of the built-in key-value stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Level {
    /// No operation takes a lock, and a read returns the latest write, even if it is not committed.
    NoIsolation,
    /// A read returns the latest committed version and takes no lock. Writes lock until the
    /// transaction ends.
    ReadCommitted,
    /// Each shard takes a snapshot at the transaction's first statement there, and the first
    /// updater wins.
    ShardSnapshot,
    /// A transaction reads one snapshot of all shards, and the first updater wins.
    Snapshot,
    /// Reads and writes lock until the transaction ends.
    Serialisable,
}

impl Level {
    /// Every level, from the weakest to the strongest.
    pub const ALL: [Self; 5] = [
        Self::NoIsolation,
        Self::ReadCommitted,
        Self::ShardSnapshot,
        Self::Snapshot,
        Self::Serialisable,
    ];

    /// Returns the id of the protocol variant that implements the level.
    pub const fn variant(self) -> &'static str {
        match self {
            Self::NoIsolation => "kv-no-locks",
            Self::ReadCommitted => "kv-read-committed",
            Self::ShardSnapshot => "kv-shard-snapshot",
            Self::Snapshot => "kv-snapshot",
            Self::Serialisable => "kv",
        }
    }

    /// Returns the display name, such as `Read committed`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::NoIsolation => "No isolation",
            Self::ReadCommitted => "Read committed",
            Self::ShardSnapshot => "Snapshot per shard",
            Self::Snapshot => "Snapshot",
            Self::Serialisable => "Serialisable",
        }
    }

    /// Returns the display name in a store with this number of shards. It tells the two snapshots
    /// apart if there are several.
    pub const fn name_with(self, shards: u8) -> &'static str {
        if matches!(self, Self::Snapshot) && shards > 1 { "Global snapshot" } else { self.name() }
    }

    /// Describes the level in a sentence.
    pub const fn about(self) -> &'static str {
        match self {
            Self::NoIsolation => {
                "Nothing is locked, and a read sees the latest write, even if it is not committed."
            }
            Self::ReadCommitted => {
                "A read sees the latest committed value, and a write locks its row until the transaction ends."
            }
            Self::ShardSnapshot => {
                "A transaction sees each shard as it was when it first used that shard, and fails if it writes a row \
                 that has changed since."
            }
            Self::Snapshot => {
                "A transaction sees all data as it was when it began, and fails if it writes a row that has changed \
                 since."
            }
            Self::Serialisable => {
                "Reads and writes lock their rows until the transaction ends, so the result is that of running the \
                 transactions one at a time."
            }
        }
    }

    /// Returns whether the store keeps committed versions for its readers, who therefore take no
    /// locks.
    pub const fn is_multiversion(self) -> bool {
        matches!(self, Self::ReadCommitted | Self::ShardSnapshot | Self::Snapshot)
    }

    /// Returns the number of shards that a new script gets. That is one, like a single database,
    /// except at the level that differs from another only on several.
    pub const fn default_shards(self) -> u8 {
        if matches!(self, Self::ShardSnapshot) { 3 } else { 1 }
    }

    /// Returns whether a transaction reads from a snapshot.
    pub const fn has_snapshots(self) -> bool {
        matches!(self, Self::ShardSnapshot | Self::Snapshot)
    }
}
