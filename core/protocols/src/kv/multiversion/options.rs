//! The options of the multiversion store, and its known implementation mistake.

use crate::protocol::{Level, OptionInfo, choices, mistakes, options};

options! {
    /// The options of the multiversion store.
    pub struct Config {
        /// The isolation level.
        isolation: Isolation = OptionInfo {
            id: "isolation",
            name: "Isolation level",
            about: "Which committed version a read returns, and whether a write fails after a concurrent update.",
            kind: Isolation::CHOICES,
            default: 0,
        };
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
    }
}

choices! {
    /// An isolation level of the multiversion store.
    pub enum Isolation {
        /// [`Level::ReadCommitted`].
        ReadCommitted: "read-committed", "read committed";
        /// [`Level::ShardSnapshot`].
        ShardSnapshot: "shard-snapshot", "a snapshot for each shard";
        /// [`Level::Snapshot`].
        Snapshot: "snapshot", "one snapshot for all shards";
    }
}

mistakes! {
    NoReadWait {
        id: "no read wait",
        choice: "no-read-wait",
        name: "Read the old version while a writer is prepared",
        about: "A snapshot read does not wait for a prepared writer that may precede it.",
        breaks: NoReadSkew,
        scenario: "kv-no-read-wait",
    }
}

impl Isolation {
    pub(super) const fn level(self) -> Level {
        match self {
            Self::ReadCommitted => Level::ReadCommitted,
            Self::ShardSnapshot => Level::ShardSnapshot,
            Self::Snapshot => Level::Snapshot,
        }
    }
}

impl Config {
    /// Validates the combination of options.
    pub(super) fn check(self) -> Result<(), &'static str> {
        if self.makes(Mistake::NoReadWait) && self.isolation != Isolation::Snapshot {
            return Err(
                "readers wait only with one snapshot for all shards, so this mistake needs that level",
            );
        }
        Ok(())
    }
}
