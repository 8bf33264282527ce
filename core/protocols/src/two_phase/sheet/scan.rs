//! The lines of the recovery scan in the sheet of two-phase commit.

use alloc::{format, vec, vec::Vec};

use super::{Clause, Sheet};
use crate::{
    protocol::{Initiator, MessageInfo},
    two_phase::{Message, Wait, mistakes::Mistake, options::Recovery},
    vocabulary::sheet::{
        Line,
        State::{
            Aborted, Committed, Expecting, Finished, NoRecord, Prepared, Recovering, Waiting,
            Working,
        },
        line, under, under_any,
    },
};

impl Sheet {
    /// Returns the coordinator's lines.
    pub(super) fn scanning(self) -> Vec<Line> {
        if !self.config.scans() {
            return Vec::new();
        }

        let presumed = Message::telling(self.config.presumption.answer()).name();
        let (kept, decision) = self.kept();
        let mut voting = vec![Waiting];
        if self.config.initiator == Initiator::Participant {
            voting.insert(0, Expecting);
        }
        let running = [&voting, kept, &[Finished, NoRecord]].concat();

        let scan = line(
            Clause::Scan,
            "A scan is due, or it has just restarted",
            "Send RECOVER to each database that has sent neither FINISHED nor ACK since it started",
        );
        let strike_off = line(Clause::StrikeOff, "FINISHED", "Leave the sender out of later scans");
        let skip = line(
            Clause::SkipLive,
            "PREPARED",
            "Leave the branch alone: its votes are still being collected",
        )
        .briefly("Leave a live branch alone")
        .because("found a prepared branch without a commit record, and took it for an orphan")
        .or_wrongly(self.wrong(Mistake::ScansLiveBranch), format!("Answer {presumed}"));
        let known = line(Clause::ResolveDecided, "PREPARED", format!("Answer with {decision}"));
        let unknown = line(Clause::ResolveUnknown, "PREPARED", format!("Answer {presumed}"))
            .because("found a prepared branch, and had no record of its order");

        [
            under_any(&running, ": the recovery scan")
                .has([scan.waits_for(Wait::Scan), strike_off.rare()]),
            under(&voting, ", during a scan").has([skip]),
            under(kept, ", during a scan").has([known.rare()]),
            under(&[Finished, NoRecord], ", during a scan").has([unknown]),
        ]
        .concat()
    }

    /// Returns a participant's lines.
    pub(super) fn scanned(self) -> Vec<Line> {
        if !self.config.scans() {
            return Vec::new();
        }

        let mut active = vec![Working];
        if self.config.recovery == Recovery::Serving {
            active.push(Recovering);
        }
        let report = |states: &[_], clause, answer| {
            under(states, ", during a scan").has([line(clause, "RECOVER", answer).rare()])
        };
        [
            report(&active, Clause::ReportActive, "Answer ACTIVE"),
            report(&[Prepared], Clause::ReportPrepared, "Answer PREPARED"),
            report(
                &[Committed, Aborted, Finished, NoRecord],
                Clause::ReportFinished,
                "Answer FINISHED",
            ),
        ]
        .concat()
    }
}
