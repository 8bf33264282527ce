//! Tracks each participant's vote, so that it can be checked against the participant's local work
//! and log.

use coordinator_protocols::protocol::{Names, ProcessId, ProcessSet, Setup, Work, WorkOutcome};

use crate::{
    event::{Event, Planned},
    fault::Fault,
    program::SetupExt,
};

/// Returns whether a program's handler plans to send a message that is declared `vote read`.
pub(in super::super) fn has_read_vote(setup: &Setup, plan: &[Planned]) -> bool {
    let sends = |declared: &str| {
        // A plan has only labels, in which any values follow the declared name in brackets.
        plan.iter().any(|effect| {
            matches!(effect, Planned::Send { name, .. } if name.split('(').next() == Some(declared))
        })
    };
    setup.votes().any(|(name, vote)| vote == WorkOutcome::ReadOnly && sends(name))
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Votes {
    /// The processes that have sent YES.
    pub(super) yes: ProcessSet,
    /// The processes that have sent READ, and so have left the transaction.
    pub(super) read: ProcessSet,
    /// The processes that have only read, and whose running handler has yet to send its READ.
    leaving: ProcessSet,
    /// The processes whose local work was refused or failed.
    pub(super) refused: ProcessSet,
    /// The processes that voted YES, crashed before their work was logged, and have not prepared
    /// again.
    pub(super) lost_work: ProcessSet,
    /// The processes whose local work succeeded and has something to commit.
    prepared: ProcessSet,
    /// The processes whose local work only read.
    only_read: ProcessSet,
    /// The processes with a record on stable storage that they wrote after they prepared.
    logged: ProcessSet,
    /// The other processes that have appended a record since they prepared. An earlier record cannot
    /// hold the work, however late it reaches the disk.
    appended: ProcessSet,
}

impl Votes {
    pub(super) fn observe(&mut self, event: &Event) {
        if let Event::Crashed { process, .. }
        | Event::Sent { from: process, vote: Some(WorkOutcome::ReadOnly), .. } = *event
        {
            self.leaving.remove(process);
        }

        let (set, process) = match *event {
            Event::Sent { from, vote: Some(WorkOutcome::Done), .. } => (&mut self.yes, from),
            Event::Sent { from, vote: Some(WorkOutcome::ReadOnly), .. } => (&mut self.read, from),
            // A NO gives up the work, so a later YES is false unless the process prepares again.
            Event::Sent { from, vote: Some(_), .. } => return self.roll_back(from),
            Event::WorkEnded { process, work, outcome } => match (work, outcome) {
                (_, WorkOutcome::Refused | WorkOutcome::Failed) => (&mut self.refused, process),
                // A scenario's votes never make a compensation fail, so its success says nothing
                // about the vote.
                (Work::Compensate(_), _) => return,
                (_, WorkOutcome::ReadOnly) => (&mut self.only_read, process),
                (_, WorkOutcome::Done) => {
                    self.lost_work.remove(process);
                    (&mut self.prepared, process)
                }
            },
            Event::Wrote { process, forced, .. } if self.unlogged().contains(process) => {
                self.appended.remove(process);
                (if forced { &mut self.logged } else { &mut self.appended }, process)
            }
            Event::Fault { process, fault: Fault::Flush(_) } if self.appended.contains(process) => {
                self.appended.remove(process);
                (&mut self.logged, process)
            }
            Event::Crashed { process, .. } if !self.logged.contains(process) => {
                self.appended.remove(process);
                self.roll_back(process);
                return self.lost_work.set(process, self.prepared.contains(process));
            }
            _ => return,
        };
        set.insert(process);
    }

    /// Records that the running handler of a process is going to send READ.
    pub(super) fn plan_read(&mut self, process: ProcessId) {
        self.leaving.set(process, self.only_read.without(self.read).contains(process));
    }

    /// Returns whether a process has no part in the outcome. A handler shows its new state before
    /// its last sends, so a READ that it has yet to send counts too.
    pub(super) const fn has_left(&self, process: ProcessId) -> bool {
        self.read.union(self.leaving).contains(process)
    }

    /// Returns whether the work of a process has succeeded, and would survive a crash.
    pub(super) const fn is_durable(&self, process: ProcessId) -> bool {
        self.logged.union(self.only_read).contains(process)
    }

    /// Returns the processes whose prepared work is only in memory.
    const fn unlogged(&self) -> ProcessSet {
        self.prepared.without(self.lost_work).without(self.logged)
    }

    /// Discards the work of a process, unless it has already voted YES on it.
    pub(super) fn roll_back(&mut self, process: ProcessId) {
        if !self.yes.contains(process) {
            self.prepared.remove(process);
            self.logged.remove(process);
            self.appended.remove(process);
        }
    }

    /// Returns whether a process has prepared and has not voted YES yet.
    pub(super) const fn is_about_to_vote(&self, process: ProcessId) -> bool {
        self.prepared.without(self.yes).contains(process)
    }

    /// Returns the processes that voted READ and really only read.
    pub(super) const fn truly_read_only(&self) -> ProcessSet {
        self.read.intersection(self.only_read)
    }

    /// Returns the processes whose YES does not match their local work.
    pub(super) const fn untrue(&self) -> ProcessSet {
        // A process that only read has nothing to lose, so it may vote YES instead of READ.
        self.yes.without(self.prepared).without(self.only_read)
    }

    #[cfg(feature = "reference-model")]
    pub(super) fn forget_work(&mut self) {
        *self = Self { yes: self.yes, read: self.read, refused: self.refused, ..Self::default() };
    }

    pub(super) fn rename(&mut self, names: &Names) {
        let Self { yes, read, leaving, refused, lost_work, prepared, only_read, logged, appended } =
            self;
        for set in [yes, read, leaving, refused, lost_work, prepared, only_read, logged, appended] {
            *set = names.of_all(*set);
        }
    }
}
