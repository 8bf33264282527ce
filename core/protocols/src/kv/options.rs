//! The options of the key-value store, and its known implementation mistakes.

use crate::protocol::{Level, OptionInfo, choices, mistakes, options};

options! {
    /// The options of the key-value store.
    pub struct Config {
        /// The deadlock policy.
        deadlock: Deadlock = OptionInfo {
            id: "deadlock",
            name: "Deadlock",
            about: "How the store stops transactions from waiting for each other forever.",
            kind: Deadlock::CHOICES,
            default: 0,
        };
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
    }
}

choices! {
    /// A policy for handling deadlock.
    pub enum Deadlock {
        /// Only older transactions wait for younger ones.
        WaitDie: "wait-die", "wait-die: the younger transaction aborts";
        /// A client that times out aborts.
        Timeout: "timeout", "timeout: abort after waiting too long";
    }
}

mistakes! {
    NoLocks {
        id: "no locks",
        choice: "no-locks",
        name: "Read and write without locks",
        about: "Reads and writes take no locks.",
        breaks: NoDirtyRead,
        scenario: "kv-dirty-read",
    }
    LocksLost {
        id: "M7",
        choice: "m7",
        name: "Restart without locks",
        about: "An in-doubt transaction does not reacquire its locks after a restart.",
        breaks: NoDirtyRead,
        scenario: "kv-m7-locks-lost",
    }
    EarlyRelease {
        id: "early release",
        choice: "early-release",
        name: "Release the locks after voting",
        about: "A shard releases its locks when it votes instead of holding them until the decision.",
        breaks: NoDirtyRead,
        scenario: "kv-early-release",
    }
}

impl Config {
    pub(super) fn level(self) -> Level {
        if self.makes(Mistake::NoLocks) { Level::NoIsolation } else { Level::Serialisable }
    }
}
