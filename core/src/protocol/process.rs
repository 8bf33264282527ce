//! The processes of a run.

use alloc::{borrow::Cow, string::String, vec::Vec};

use crate::{num::bounded, words};

use super::{Code, Configured, Level, Options, Program, Script};

/// The index of a process in [`Setup::processes`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ProcessId(pub u8);

impl ProcessId {
    /// Returns the id as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// The role of a process in its protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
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

/// The static configuration of a run, known to every process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Setup {
    /// The state machine that the processes execute.
    pub code: Code,
    /// The options of the protocol.
    pub options: Options,
    /// The typed form of `options`.
    pub config: Configured,
    /// The number of participants.
    pub participants: u8,
    /// The transactions. The nth process runs the nth transaction.
    pub script: Script,
    /// The user's code that the processes run, if any. It is never a script with values.
    pub program: Option<Program>,
    /// All processes, indexed by [`ProcessId`].
    pub processes: Vec<Process>,
}

impl Setup {
    /// Returns every process with this role.
    pub fn with_role(&self, role: Role) -> ProcessSet {
        self.ids().filter(|id| self.processes[id.index()].role == role).collect()
    }

    /// Returns the processes that perform local work. The scenario's nth work outcome belongs to
    /// the nth of them.
    pub fn workers(&self) -> ProcessSet {
        self.ids().filter(|id| self.processes[id.index()].role.works()).collect()
    }

    /// Returns every process that leads others.
    pub fn leaders(&self) -> ProcessSet {
        self.ids().filter(|id| self.processes[id.index()].role.leads()).collect()
    }

    /// Returns the acceptors of a consensus protocol. A store's timestamp service only borrows
    /// their role.
    pub fn acceptors(&self) -> ProcessSet {
        self.with_role(Role::Acceptor).without(self.timestamp_service().into_iter().collect())
    }

    /// Returns the process that issues timestamps, if the run is one of a built-in store that has
    /// one.
    pub fn timestamp_service(&self) -> Option<ProcessId> {
        Level::of(self).and_then(|_| self.with_role(Role::Acceptor).into_iter().next())
    }

    /// Returns the name of a process's role, such as `participant` or `timestamp service`.
    pub fn role_name(&self, id: ProcessId) -> &'static str {
        if self.timestamp_service() == Some(id) {
            return "timestamp service";
        }
        let name = |role| {
            if self.is_shop() && self.is_order_log(role) { "order log" } else { role.name() }
        };
        self.processes.get(id.index()).map_or("", |process| name(process.role))
    }

    /// Returns the process with this name.
    pub fn named(&self, name: &str) -> Option<ProcessId> {
        self.ids().find(|id| self.processes[id.index()].name == name)
    }

    /// Looks up a process by name, ignoring case, or by role if only one process has that role.
    pub(crate) fn meant_by(&self, word: &str) -> Option<ProcessId> {
        if let Some(exact) = self.named(word) {
            return Some(exact);
        }
        let word = word.to_ascii_lowercase();
        let word = word.strip_prefix("the ").unwrap_or(&word);
        let mut meant = self.ids().filter(|id| {
            self.name(*id).eq_ignore_ascii_case(word)
                || self.display_name(*id).eq_ignore_ascii_case(word)
                || self.shop_role(*id).is_some_and(|it| it.name.eq_ignore_ascii_case(word))
                || self.role_name(*id) == word
        });
        meant.next().filter(|_| meant.next().is_none())
    }

    /// Returns the process in `other` with the same name, or else with the same role and position
    /// within that role.
    pub fn counterpart(&self, id: ProcessId, other: &Self) -> Option<ProcessId> {
        other.named(self.name(id)).or_else(|| {
            let role = self.processes[id.index()].role;
            let place = self.with_role(role).into_iter().position(|it| it == id)?;
            other.with_role(role).into_iter().nth(place)
        })
    }

    /// Returns the name of a process.
    pub fn name(&self, id: ProcessId) -> &str {
        self.processes.get(id.index()).map_or("?", |process| process.name.as_ref())
    }

    /// Formats the names of a set as a list: `p1`, `p1 and p2`, `p1, p2 and p3`.
    pub fn names(&self, set: ProcessSet) -> String {
        join_names(set, &|id| self.name(id))
    }

    /// Returns every process, in order.
    pub fn ids(&self) -> impl Iterator<Item = ProcessId> + use<> {
        (0..bounded(self.processes.len())).map(ProcessId)
    }

    /// Returns all processes on the same machine as `id`, including `id`.
    pub fn on_host_of(&self, id: ProcessId) -> ProcessSet {
        self.ids().filter(|other| self.share_host(id, *other)).collect()
    }

    /// Returns the processes of each machine.
    pub(crate) fn machines(&self) -> Vec<ProcessSet> {
        let machines = self.ids().map(|id| (id, self.on_host_of(id)));
        machines
            .filter(|(id, all)| all.into_iter().next() == Some(*id))
            .map(|(_, all)| all)
            .collect()
    }

    /// Returns whether a message stays on one machine. Even a design's message to its own role
    /// crosses the network.
    pub(crate) fn is_local(&self, from: ProcessId, to: ProcessId) -> bool {
        self.share_host(from, to) && self.design().is_none()
    }

    /// Returns whether two processes run on one machine.
    pub fn share_host(&self, a: ProcessId, b: ProcessId) -> bool {
        self.processes[a.index()].host == self.processes[b.index()].host
    }
}

/// Joins the names of a set with commas and a final "and".
pub(super) fn join_names<'a>(set: ProcessSet, name: &dyn Fn(ProcessId) -> &'a str) -> String {
    let names: Vec<&str> = set.into_iter().map(name).collect();
    if names.is_empty() { "nobody".into() } else { words::list(&names) }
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
    pub(crate) fn set(&mut self, id: ProcessId, is_member: bool) {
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

/// A permutation of the processes of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names(Vec<ProcessId>);

impl Names {
    /// Returns the identity permutation.
    pub fn same(setup: &Setup) -> Self {
        Self(setup.ids().collect())
    }

    /// Swaps the new names of two processes.
    #[must_use]
    pub fn swapped(mut self, one: ProcessId, other: ProcessId) -> Self {
        self.0.swap(one.index(), other.index());
        self
    }

    /// Returns the new name of a process.
    pub fn of(&self, id: ProcessId) -> ProcessId {
        self.0.get(id.index()).copied().unwrap_or(id)
    }

    /// Returns the new names of a set.
    pub fn of_all(&self, set: ProcessSet) -> ProcessSet {
        set.into_iter().map(|id| self.of(id)).collect()
    }

    /// Reorders a per-process list by the new names.
    pub fn reordered<T: Clone>(&self, list: &[T]) -> Vec<T> {
        let mut reordered = list.to_vec();
        for (entry, name) in list.iter().zip(&self.0) {
            reordered[name.index()] = entry.clone();
        }
        reordered
    }
}
