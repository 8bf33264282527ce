//! The processes of a run.

use alloc::{borrow::Cow, format, vec::Vec};

/// The index of a process in [`Setup::processes`](super::Setup::processes).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ProcessId(pub u8);

impl ProcessId {
    /// Returns the id as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// The role of a process in its protocol.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub enum Role {
    /// Collects votes and decides the outcome. Also called the transaction manager (TM).
    Coordinator,
    /// Holds part of the data and votes. Also called a resource manager (RM).
    Participant,
    /// Stores votes, so that they do not depend on a single process (Paxos).
    Acceptor,
    /// Sends the commands of a saga and records its progress.
    Orchestrator,
    /// Holds a part of the data and carries out steps of sagas.
    Service,
    /// Takes events and delivers them to every subscriber.
    Bus,
    /// Runs a transaction and coordinates its commit.
    Client,
    /// Issues the timestamps of a store's snapshots and commits.
    TimestampService,
    /// Keeps a copy of another process's log, and can be elected to take its place.
    Replica,
}

impl Role {
    /// Returns the name of the role.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Coordinator => "coordinator",
            Self::Participant => "participant",
            Self::Acceptor => "acceptor",
            Self::Orchestrator => "orchestrator",
            Self::Service => "service",
            Self::Bus => "event bus",
            Self::Client => "client",
            Self::TimestampService => "timestamp service",
            Self::Replica => "replica",
        }
    }

    /// Returns whether this role performs local work and stores rows. The scenario sets the result
    /// of the work, and rival transactions may request the rows.
    pub const fn works(self) -> bool {
        matches!(self, Self::Participant | Self::Service)
    }

    /// Returns whether this is a leading role: coordinator, orchestrator, bus or client.
    pub const fn leads(self) -> bool {
        matches!(self, Self::Coordinator | Self::Orchestrator | Self::Bus | Self::Client)
    }
}

/// One process of a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// A short name that is unique in the run, such as `C` or `p1`.
    pub name: Cow<'static, str>,
    /// The role in the protocol.
    pub role: Role,
    /// The machine that runs the process. Processes on one machine communicate at no cost and crash
    /// together.
    pub host: u8,
}

impl Process {
    /// Returns the coordinator `C` on machine `host`, followed by `p1` on machine 1, and so on.
    pub(crate) fn coordinator_and_participants(host: u8, participants: u8) -> Vec<Self> {
        let coordinator = Self { name: "C".into(), role: Role::Coordinator, host };
        let participant = |place: u8| Self {
            name: format!("p{place}").into(),
            role: Role::Participant,
            host: place,
        };

        core::iter::once(coordinator).chain((1..=participants).map(participant)).collect()
    }
}

/// A set of processes, iterated lowest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ProcessSet(u128);

impl ProcessSet {
    /// The maximum number of processes in a run.
    pub const CAPACITY: usize = 128;
    /// The empty set.
    pub const EMPTY: Self = Self(0);

    /// Creates a set with one process.
    pub const fn one(id: ProcessId) -> Self {
        Self(1 << id.0)
    }

    /// Adds a process, and returns whether it was newly inserted.
    pub fn insert(&mut self, id: ProcessId) -> bool {
        let missing = !self.contains(id);
        self.0 |= 1 << id.0;
        missing
    }

    /// Removes a process, and returns whether it was present.
    pub fn remove(&mut self, id: ProcessId) -> bool {
        let there = self.contains(id);
        self.0 &= !(1 << id.0);
        there
    }

    /// Returns whether a process is in the set.
    pub const fn contains(self, id: ProcessId) -> bool {
        self.0 & (1 << id.0) != 0
    }

    /// Returns the set as a bit mask, in which bit `n` represents process `n`.
    pub const fn bits(self) -> u128 {
        self.0
    }

    /// Creates a set from a bit mask.
    pub const fn from_bits(bits: u128) -> Self {
        Self(bits)
    }

    /// Returns the number of processes in the set.
    pub const fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// Returns whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the processes that are in `self` but not in `other`.
    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Returns the processes that are in either set.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Returns the processes that are in both sets.
    #[must_use]
    pub const fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Inserts or removes a process.
    pub fn set(&mut self, id: ProcessId, is_member: bool) {
        if is_member {
            self.insert(id);
        } else {
            self.remove(id);
        }
    }
}

impl FromIterator<ProcessId> for ProcessSet {
    fn from_iter<I: IntoIterator<Item = ProcessId>>(ids: I) -> Self {
        let mut set = Self::EMPTY;
        for id in ids {
            set.insert(id);
        }
        set
    }
}

impl IntoIterator for ProcessSet {
    type Item = ProcessId;
    type IntoIter = ProcessSetIter;

    fn into_iter(self) -> ProcessSetIter {
        ProcessSetIter(self.0)
    }
}

/// Iterates over a [`ProcessSet`], lowest first.
#[derive(Clone, Debug)]
pub struct ProcessSetIter(u128);

impl Iterator for ProcessSetIter {
    type Item = ProcessId;

    fn next(&mut self) -> Option<ProcessId> {
        if self.0 == 0 {
            return None;
        }
        let lowest = u8::try_from(self.0.trailing_zeros()).ok()?;
        self.0 &= self.0 - 1;
        Some(ProcessId(lowest))
    }
}
