//! Follows the leaders of replicated groups, and translates the events of replicas into events of
//! their groups.
//!
//! A group has the status of its *latest established leader*: the replica with the highest term that
//! has stored its log at a majority. A deposed leader may not know it yet, but nothing that it shows
//! counts. A group that loses its leader is like a crashed process, and it restarts with the next one.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Note, OutcomeStatus, ProcessId, ProcessSet, Setup, Status};

use crate::event::Event;

/// The leader of each group. It is empty for a run without groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Leadership(Vec<Term>);

/// The latest term of a group in which a leader was established.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Term {
    number: u8,
    /// The leader, until it crashes or steps down.
    leader: Option<ProcessId>,
    /// Whether the last status of a leader was in doubt.
    is_in_doubt: bool,
}

impl Leadership {
    /// Returns the leadership at the start of a run, when each group's first replica leads term 1.
    pub fn new(setup: &Setup) -> Self {
        let first = |id| Term { number: 1, leader: Some(id), is_in_doubt: false };
        Self(setup.ids().take(setup.groups().len()).map(first).collect())
    }

    /// Returns the process that acts for a group, unless the group has no leader. A process that is
    /// no replica acts for itself.
    pub fn leader_of(&self, group: ProcessId) -> Option<ProcessId> {
        self.0.get(group.index()).map_or(Some(group), |term| term.leader)
    }

    /// Returns the groups that are in doubt and have a replica that `is_up`. Unlike a crashed process,
    /// a group without a leader is expected to decide without a repair.
    pub(crate) fn in_doubt(&self, setup: &Setup, is_up: impl Fn(ProcessId) -> bool) -> ProcessSet {
        let groups = setup.ids().zip(&self.0).filter(|(_, term)| term.is_in_doubt);
        groups
            .map(|(id, _)| id)
            .filter(|id| setup.replicas_of(*id).into_iter().any(&is_up))
            .collect()
    }

    /// Follows an event.
    pub fn follow(&mut self, setup: &Setup, event: &Event) {
        if !self.0.is_empty() {
            self.observe(setup, event, &mut |_| {});
        }
    }

    /// Follows an event, and passes `emit` the events that it amounts to for the groups.
    pub fn observe(&mut self, setup: &Setup, event: &Event, emit: &mut dyn FnMut(Event)) {
        let Some(replica) = event.process() else { return emit(event.clone()) };
        let process = setup.group_of(replica);
        let Some(term) = self.0.get_mut(process.index()) else { return emit(event.clone()) };
        let is_leader = term.leader == Some(replica);

        match *event {
            Event::Noted { note: Note::Leads { term: number }, .. } => {
                if number > term.number {
                    term.vacate(process, emit);
                    (term.number, term.leader) = (number, Some(replica));
                    emit(Event::Recovered { process });
                    let status = Status::unobserved(Status::RECOVERING);
                    emit(Event::Changed { process, status, was: OutcomeStatus::Undecided });
                }
            }
            Event::Noted { note: Note::StepsDown, .. } | Event::Crashed { .. } if is_leader => {
                term.vacate(process, emit);
            }
            Event::Changed { ref status, was, .. } if is_leader => {
                term.is_in_doubt = status.outcome_status == OutcomeStatus::InDoubt;
                emit(Event::Changed { process, status: status.clone(), was });
            }
            Event::Noted { note, .. } if is_leader => emit(Event::Noted { process, note }),
            Event::Wrote { ref name, purpose, forced, .. } if is_leader => {
                emit(Event::Wrote { process, name: name.clone(), purpose, forced });
            }
            // Only a first leader works, and it has the id of its group.
            Event::WorkBegan { .. } | Event::WorkEnded { .. } if is_leader => emit(event.clone()),
            // A message from a deposed leader counts, because its receiver cannot tell.
            Event::Sent { message, to, ref name, phase, vote, again, local, .. }
                if !setup.are_peers(replica, to) =>
            {
                let (to, name) = (setup.group_of(to), name.clone());
                emit(Event::Sent { message, from: process, to, name, phase, vote, again, local });
            }
            Event::RivalWaits { .. } => emit(Event::RivalWaits { process }),
            Event::RivalWrote { .. } => emit(Event::RivalWrote { process }),
            _ => {}
        }
    }

    /// Returns the bytes that this has allocated.
    pub(crate) fn heap_bytes(&self) -> usize {
        crate::heap::of(&self.0)
    }
}

impl Term {
    fn vacate(&mut self, group: ProcessId, emit: &mut dyn FnMut(Event)) {
        if self.leader.take().is_some() {
            emit(Event::Crashed { process: group, lost_records: 0 });
        }
    }
}
