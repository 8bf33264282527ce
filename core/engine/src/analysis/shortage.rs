//! Finds what a blocked process of a built-in quorum protocol lacks.

use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet, Setup, Status},
    vocabulary::commit::three_phase::{QUORUM_ID, QUORUM_PRE_ABORTED, QUORUM_PRE_COMMITTED},
};

use super::stored_votes::StoredVotes;
use crate::{scenario::Scenario, snapshot::Snapshot, trace::Trace};

/// A reason to wait that no further election or ballot would remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Shortage {
    /// The process reaches only this many processes, including itself.
    Sites(u32),
    /// The best-connected leader that the process reaches, or else the process itself, reaches only
    /// `reached` acceptors.
    Acceptors { leader: Option<ProcessId>, reached: u32 },
    /// No two running replicas of this group can reach each other.
    Replicas(ProcessId),
    /// The majorities of this participant's group and of the coordinator's cannot reach each other.
    Apart(ProcessId),
    /// Q3PC: a majority is connected, but its states allow neither outcome a quorum.
    Conflict { pre_committed: ProcessSet, pre_aborted: ProcessSet },
}

/// Returns the size of a majority of `count` processes.
pub const fn majority(count: u32) -> u32 {
    count / 2 + 1
}

/// Returns whether a run is one of Q3PC or E3PC.
pub fn has_site_quorums(scenario: &Scenario) -> bool {
    scenario.is_built_in() && scenario.info().id == QUORUM_ID
}

/// Returns whether the run is one of enhanced three-phase commit.
pub fn is_e3pc(scenario: &Scenario) -> bool {
    has_site_quorums(scenario) && scenario.info().variant_of(&scenario.options).id == "e3pc"
}

/// Returns the running processes with which `id` can exchange messages, including itself.
pub fn peers(setup: &Setup, now: &Snapshot, id: ProcessId) -> ProcessSet {
    let is_linked = |other| {
        setup.share_host(id, other) || (now.connected(id, other) && now.connected(other, id))
    };
    setup.ids().filter(|other| now.processes[other.index()].up && is_linked(*other)).collect()
}

/// Returns a process, and the running ones with which it can exchange messages, directly or not.
pub fn reachable(setup: &Setup, now: &Snapshot, first: ProcessId) -> ProcessSet {
    let mut group = ProcessSet::one(first);
    let mut visited = ProcessSet::EMPTY;
    while let Some(member) = group.without(visited).into_iter().next() {
        visited.insert(member);
        group = group.union(peers(setup, now, member));
    }
    group
}

/// Returns the running replicas of a group that can exchange messages with a majority of it.
pub fn quorate(setup: &Setup, now: &Snapshot, group: ProcessId) -> ProcessSet {
    let replicas = setup.replicas_of(group);
    let is_quorate = |id: &ProcessId| {
        let reached = peers(setup, now, *id).intersection(replicas);
        reached.contains(*id) && reached.len() >= majority(replicas.len())
    };
    replicas.into_iter().filter(is_quorate).collect()
}

impl Shortage {
    /// Returns what the blocked process `id` lacks, or `None` if it has a usable quorum or its
    /// protocol needs none.
    pub fn of(trace: &Trace, now: &Snapshot, id: ProcessId) -> Option<Self> {
        if trace.setup.is_replicated() {
            return Self::of_groups(&trace.setup, now, id);
        }
        if StoredVotes::applies(&trace.setup) {
            return Self::of_acceptors(&trace.setup, now, id);
        }
        has_site_quorums(&trace.scenario).then(|| Self::of_sites(trace, now, id))?
    }

    fn of_groups(setup: &Setup, now: &Snapshot, id: ProcessId) -> Option<Self> {
        let coordinator = setup.leaders().into_iter().next()?;
        let [own, other] = [id, coordinator].map(|group| quorate(setup, now, group));
        if other.is_empty() || own.is_empty() {
            return Some(Self::Replicas(if own.is_empty() { id } else { coordinator }));
        }
        let is_apart = |id| peers(setup, now, id).intersection(other).is_empty();
        own.into_iter().all(is_apart).then_some(Self::Apart(id))
    }

    fn of_acceptors(setup: &Setup, now: &Snapshot, id: ProcessId) -> Option<Self> {
        let reached_by = |id| peers(setup, now, id).intersection(setup.acceptors()).len();
        let leaders = peers(setup, now, id).intersection(setup.leaders());
        let leader = leaders.into_iter().max_by_key(|leader| reached_by(*leader));

        let reached = reached_by(leader.unwrap_or(id));
        (reached < majority(setup.acceptors().len())).then_some(Self::Acceptors { leader, reached })
    }

    fn of_sites(trace: &Trace, now: &Snapshot, id: ProcessId) -> Option<Self> {
        let setup = &trace.setup;
        let needed = majority(setup.workers().len() + 1);
        let own = peers(setup, now, id);

        // A partial partition can leave a peer with a majority that this process lacks.
        let groups = || own.into_iter().map(|peer| peers(setup, now, peer));
        if groups().all(|group| group.len() < needed) {
            return Some(Self::Sites(own.len()));
        }

        let group = groups().fold(own, ProcessSet::union);
        Self::conflict(&trace.scenario, setup, group, |id| &now.processes[id.index()].status)
    }

    /// Returns the [conflict](Self::Conflict) of a connected group, if it has one.
    pub(crate) fn conflict<'a>(
        scenario: &Scenario,
        setup: &Setup,
        group: ProcessSet,
        status: impl Fn(ProcessId) -> &'a Status,
    ) -> Option<Self> {
        if !has_site_quorums(scenario) || is_e3pc(scenario) {
            return None;
        }

        let in_state = |state: &str| -> ProcessSet {
            group.into_iter().filter(|id| status(*id).state == state).collect()
        };
        let sides = [QUORUM_PRE_COMMITTED, QUORUM_PRE_ABORTED].map(in_state);
        let needed = majority(setup.workers().len() + 1);
        let is_split = sides.iter().all(|side| group.without(*side).len() < needed);

        let [pre_committed, pre_aborted] = sides;
        is_split.then_some(Self::Conflict { pre_committed, pre_aborted })
    }
}
