//! Judges the safety of atomic commitment from what each process has done by itself.
//!
//! Each process has its own [`Monitor`], which sees only that process's events and assumes the
//! worst of the others: none has voted, and all are in doubt. Three rules compare different
//! processes. Agreement compares their decisions, commit validity compares a commit with the votes,
//! and FORGET compares a forgotten decision with the processes in doubt. A [`Summary`] records both
//! sides of each comparison. Whenever a run violates one of these rules, the summaries at that
//! moment report it. They may also report it when the two sides were true at different times, so a
//! report is only a suspicion, to be confirmed by the simulator.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{PropertyId, Role};

use super::{BlindSpots, Monitor, PropertySet};

/// The facts about one or more processes on which the safety of atomic commitment depends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Summary {
    /// The properties that a process has violated, whatever the others did.
    pub(super) violated: PropertySet,
    pub(super) facts: u16,
}

impl Summary {
    pub(super) const COMMITTED: u16 = 1;
    pub(super) const ABORTED: u16 = 1 << 1;
    /// A participant has not voted to commit, or its vote does not match its work.
    pub(super) const LACKS_VOTE: u16 = 1 << 2;
    /// A process that does not lead has forgotten a decision other than its presumption.
    pub(super) const FORGOT: u16 = 1 << 3;
    pub(super) const IN_DOUBT: u16 = 1 << 4;
    /// A coordinator is waiting for acknowledgements.
    pub(super) const KEEPS: u16 = 1 << 5;
    /// A participant or a coordinator has left with [an undeclared decision](BlindSpots::undeclared_decider).
    /// The coordinator's matters only to a process in doubt.
    pub(super) const PARTICIPANT_LEFT: u16 = 1 << 6;
    pub(super) const COORDINATOR_LEFT: u16 = 1 << 7;
    /// Like [`Self::FORGOT`], for a leader.
    pub(super) const LEADER_FORGOT: u16 = 1 << 8;
    /// A process is in doubt, and relies on a leader's presumption.
    pub(super) const RELIES_ON_LEADER: u16 = 1 << 9;

    /// Returns the summary of both groups of processes.
    pub(crate) const fn union(self, other: Self) -> Self {
        Self { violated: self.violated | other.violated, facts: self.facts | other.facts }
    }

    /// Removes the facts that cannot contribute to a violation, given the union of every summary
    /// that can occur.
    pub(crate) const fn for_safety(self, possible: Self) -> Self {
        let needs_doubt = possible.facts & (Self::FORGOT | Self::COORDINATOR_LEFT) != 0;
        let doubt = if needs_doubt { 0 } else { Self::IN_DOUBT };
        let reliance =
            if possible.facts & Self::LEADER_FORGOT == 0 { Self::RELIES_ON_LEADER } else { 0 };
        Self { facts: self.facts & !(doubt | reliance | Self::KEEPS), ..self }
    }

    /// Like [`Monitor::blind_spots`], given the union of the summaries of all processes.
    pub(crate) fn blind_spots(self) -> BlindSpots {
        let undeclared_decider = if self.facts & Self::PARTICIPANT_LEFT != 0 {
            Some(Role::Participant)
        } else if self.facts & Self::COORDINATOR_LEFT != 0 && self.facts & Self::IN_DOUBT != 0 {
            Some(Role::Coordinator)
        } else {
            None
        };
        BlindSpots { undeclared_decider, ..BlindSpots::default() }
    }

    /// Removes everything but the facts that [`Self::is_waiting`] reads.
    pub(crate) const fn for_blocking(self) -> Self {
        Self { violated: 0, facts: self.facts & (Self::IN_DOUBT | Self::KEEPS) }
    }

    /// Returns whether a process is in doubt or waiting for acknowledgements.
    pub(crate) const fn is_waiting(self) -> bool {
        self.for_blocking().facts != 0
    }
}

/// The pairs of facts that violate a property.
#[derive(Clone)]
pub(crate) struct Conflicts(Vec<(u16, PropertySet)>);

/// Returns the pairs of facts about different processes that violate a property. A rule that
/// compares processes and has none would be proved without ever being checked.
#[allow(clippy::enum_glob_use, clippy::match_same_arms, reason = "every property is listed")]
const fn conflicts(id: PropertyId) -> &'static [u16] {
    use PropertyId::*;
    match id {
        Agreement => &[Summary::COMMITTED | Summary::ABORTED],
        CommitValidity => &[Summary::COMMITTED | Summary::LACKS_VOTE],
        Forgetting => &[
            Summary::FORGOT | Summary::IN_DOUBT,
            Summary::LEADER_FORGOT | Summary::RELIES_ON_LEADER,
        ],
        // One process can violate these by itself, or they are not about safety.
        Runs | Stability | NonTriviality | Termination | Isolation | Release => &[],
        // No protocol of atomic commitment has these.
        Serialisability | NoDirtyRead | ReadYourWrites | Durability | NoUncommittedRead
        | NoLostUpdate | NoReadSkew | NoWriteSkew | AllOrNone | AtMostOnce | ReverseOrder
        | NoLateStep | SagaTermination | SagaStability | TruthfulRecords | NoNeedlessRollback
        | Always | Eventually => &[],
    }
}

impl Conflicts {
    /// Returns the conflicts, with properties numbered as in `monitor`.
    pub(crate) fn of(monitor: &Monitor) -> Self {
        let properties = monitor.properties().into_iter().zip(0..);
        let pairs = properties.flat_map(|((info, _), bit)| {
            conflicts(info.id).iter().map(move |pair| (*pair, 1 << bit))
        });
        Self(pairs.collect())
    }

    /// Returns the properties that may be violated, given the union of the summaries of all
    /// processes.
    pub(crate) fn suspected(&self, all: Summary) -> PropertySet {
        let conflicts = self.0.iter().filter(|(pair, _)| all.facts & pair == *pair);
        conflicts.fold(all.violated, |set, (_, property)| set | property)
    }
}
