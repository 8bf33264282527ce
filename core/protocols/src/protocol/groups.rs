//! Groups of replicas, each of which acts as one process of its protocol.
//!
//! A group is identified by its first replica, which has the group's role. In a run without groups,
//! every process counts as a group by itself.

use alloc::borrow::Cow;

use super::{ProcessId, ProcessSet, Setup};

/// Some replicas, and the name of the process that they implement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// The short name, such as `p1`.
    pub name: Cow<'static, str>,
    /// The replicas.
    pub replicas: ProcessSet,
}

impl Setup {
    /// Returns the groups of replicas. Most protocols have none.
    pub fn groups(&self) -> &[Group] {
        &self.config.groups
    }

    /// Returns whether the processes are replicas.
    pub fn is_replicated(&self) -> bool {
        !self.groups().is_empty()
    }

    /// Returns the group that has a replica.
    pub fn group(&self, id: ProcessId) -> Option<&Group> {
        self.groups().iter().find(|group| group.replicas.contains(id))
    }

    /// Returns every replica in the group of a process.
    pub fn replicas_of(&self, id: ProcessId) -> ProcessSet {
        self.group(id).map_or_else(|| ProcessSet::one(id), |group| group.replicas)
    }

    /// Returns every replica in the groups of some processes.
    pub fn with_replicas(&self, ids: ProcessSet) -> ProcessSet {
        ids.into_iter().fold(ids, |all, id| all.union(self.replicas_of(id)))
    }

    /// Returns the id of a process's group.
    pub fn group_of(&self, id: ProcessId) -> ProcessId {
        self.replicas_of(id).into_iter().next().unwrap_or(id)
    }

    /// Returns whether two processes are replicas of one group.
    pub fn are_peers(&self, one: ProcessId, other: ProcessId) -> bool {
        self.group(one).is_some_and(|group| group.replicas.contains(other))
    }

    /// Returns the setup in which each first replica stands for its whole group, under the group's
    /// name. The other replicas keep their ids, and do nothing.
    #[must_use]
    pub fn of_groups(&self) -> Self {
        let mut setup = self.clone();
        for (process, group) in setup.processes.iter_mut().zip(&self.config.groups) {
            process.name.clone_from(&group.name);
        }
        setup.config.groups.clear();
        setup
    }
}
