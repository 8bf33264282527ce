//! The recovery scan, with which an XA transaction manager finds the branches that wait for it.
//!
//! XA 5, `xa_recover`, lists only the prepared branches, and a real manager scans forever. A run must
//! end, so here a participant also says whether its branch is still active, and the scan stops once
//! every branch is finished.

use super::{
    COORDINATOR, Clause, Cx, Message, Out, Wait,
    coordinator::{Coordinator, State},
    mistakes::Mistake,
    participant::{self, Participant},
};
use crate::protocol::{ProcessId, ProcessSet, Role, Timer};

impl Coordinator {
    /// Starts the timer of the first scan, if the options ask for scans.
    pub(super) fn schedule_scan(&mut self, cx: Cx<'_>, out: &mut Out) {
        if cx.config.scans() {
            self.unfinished = cx.setup.with_role(Role::Participant);
            out.arm(Wait::Scan);
        }
    }

    /// XA 3.6: after a restart, the log does not name the branches that have prepared.
    pub(super) fn scan_after_restart(&mut self, cx: Cx<'_>, out: &mut Out) {
        if cx.config.scans() {
            self.unfinished = cx.setup.with_role(Role::Participant);
            self.scan(Wait::Scan.into(), out);
        }
    }

    pub(super) fn scan(&self, timer: Timer<Wait>, out: &mut Out) {
        out.cite(Clause::Scan).repeat(self.unfinished, &Message::Recover);
        out.arm(timer.again());
    }

    /// Ends a prepared branch as the log says, or else by the presumption. A branch whose votes are
    /// being collected has no record yet either, and must be left alone.
    pub(super) fn resolve(&self, cx: Cx<'_>, branch: ProcessId, out: &mut Out) {
        let presumed = cx.config.presumption.answer();
        let (clause, decision) = match self.state {
            State::Decided(decision) => (Clause::ResolveDecided, decision),
            State::Unknown | State::End(_) => (Clause::ResolveUnknown, presumed),
            State::Initial | State::Wait if cx.config.makes(Mistake::ScansLiveBranch) => {
                (Clause::SkipLive, presumed)
            }
            State::Initial | State::Wait => return out.ignore(Clause::SkipLive),
        };
        out.cite(clause).send(branch, Message::telling(decision));
    }

    /// Leaves a branch out of later scans.
    pub(super) fn strike_off(&mut self, branch: ProcessId, out: &mut Out) {
        if self.unfinished.remove(branch) && self.unfinished.is_empty() {
            out.disarm(Wait::Scan);
        }
    }
}

impl Participant {
    /// Reports the state of the branch. A finished one stays finished, because its record is forced.
    pub(super) fn report_branch(&self, out: &mut Out) {
        use participant::State;
        let (clause, report) = match self.state {
            State::Ready => (Clause::ReportPrepared, Message::Prepared),
            State::Initial | State::Preparing | State::Restarting => {
                (Clause::ReportActive, Message::Active)
            }
            State::Unknown | State::Decided(_) | State::Done => {
                (Clause::ReportFinished, Message::Finished)
            }
        };
        out.cite(clause).repeat(ProcessSet::one(COORDINATOR), &report);
    }
}
