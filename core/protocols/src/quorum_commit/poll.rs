//! The leader's poll of the other sites, and the termination rules that evaluate it.

use alloc::{vec, vec::Vec};

use super::{Cx, Election, Lean, Stand, is_quorum, others};
use crate::protocol::{
    Fact, FactValue, ProcessId, ProcessSet,
    tally::{Tally, TallyKind},
};

/// The leader's knowledge of all sites, including itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Lead {
    /// Has requested their states.
    Asking(Poll),
    /// Has sent PRE-COMMIT or PRE-ABORT, and counts the sites in that state.
    Preparing { lean: Lean, with: ProcessSet },
}

/// The states of the sites that have replied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Poll {
    pub(super) w: ProcessSet,
    pub(super) pc: ProcessSet,
    pub(super) pa: ProcessSet,
    /// E3PC: the latest attempt reported (`Max_Attempt`), and whether any site that reported it is
    /// in PA.
    attempt: Election,
    disputed: bool,
}

impl Poll {
    pub(super) fn note(&mut self, site: ProcessId, stand: Stand) {
        match stand.lean {
            None => self.w.insert(site),
            Some(Lean::Commit) => self.pc.insert(site),
            Some(Lean::Abort) => self.pa.insert(site),
        };

        if stand.attempt > self.attempt {
            self.attempt = stand.attempt;
            self.disputed = false;
        }
        self.disputed |= stand.attempt == self.attempt && stand.lean == Some(Lean::Abort);
    }

    pub(super) fn heard(&self) -> ProcessSet {
        self.w.union(self.pc).union(self.pa)
    }

    /// Returns the state to move the sites to, if the rules allow one.
    pub(super) fn verdict(&self, cx: Cx<'_>) -> Option<Lean> {
        if cx.config.is_e3pc() { self.keidar_dolev(cx) } else { self.skeen(cx) }
    }

    /// Sk82: no site changes from PC to PA or back. A site that answers again after a restart may
    /// count twice here. That is safe, because the decision itself still needs a quorum of distinct
    /// sites.
    fn skeen(&self, cx: Cx<'_>) -> Option<Lean> {
        if !self.pc.is_empty() && is_quorum(cx, self.pc.len() + self.w.len()) {
            Some(Lean::Commit)
        } else if is_quorum(cx, self.w.len() + self.pa.len()) {
            Some(Lean::Abort)
        } else {
            None
        }
    }

    /// KD98, `Is_Max_Attempt_Committable`: if all sites that know of the latest attempt are in PC.
    fn keidar_dolev(&self, cx: Cx<'_>) -> Option<Lean> {
        let committable = self.attempt > 0 && !self.disputed;
        let lean = if committable { Lean::Commit } else { Lean::Abort };
        is_quorum(cx, self.heard().len()).then_some(lean)
    }
}

impl Lead {
    /// Returns the processes that have not replied.
    pub(super) fn missing(&self, cx: Cx<'_>) -> ProcessSet {
        let heard = match self {
            Self::Asking(poll) => poll.heard(),
            Self::Preparing { with, .. } => *with,
        };
        others(cx).without(heard)
    }

    /// Returns the tally of the round, if a reply is missing.
    pub(super) fn tally(&self, cx: Cx<'_>) -> Option<Tally> {
        let kind = match self {
            Self::Asking(_) => TallyKind::Replies,
            Self::Preparing { .. } => TallyKind::Acks,
        };
        Tally::lacking(kind, self.missing(cx))
    }

    /// Returns the facts to display.
    pub(super) fn facts(&self, cx: Cx<'_>) -> Vec<Fact> {
        let name = match self {
            Self::Asking(_) => "states missing",
            Self::Preparing { .. } => "ACKs missing",
        };
        vec![Fact::new(name, FactValue::Processes(self.missing(cx)))]
    }
}
