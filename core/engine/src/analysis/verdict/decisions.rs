//! Records when each process or transaction first committed and first aborted.

use coordinator_protocols::protocol::Decision;

/// The first commit and first abort of a process or transaction. Both are set only if a decision
/// was reversed, and both count towards uniform agreement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct DecisionTimes<At> {
    pub(super) commit: Option<At>,
    pub(super) abort: Option<At>,
}

impl<At: Copy + Ord> DecisionTimes<At> {
    pub(super) const NONE: Self = Self { commit: None, abort: None };

    /// Returns the decision that was made first.
    pub(super) fn first(self) -> Option<Decision> {
        match (self.commit, self.abort) {
            (None, None) => None,
            (Some(commit), Some(abort)) if abort < commit => Some(Decision::Abort),
            (Some(_), _) => Some(Decision::Commit),
            (None, Some(_)) => Some(Decision::Abort),
        }
    }

    /// Returns when this decision was first made.
    pub(super) const fn of(self, decision: Decision) -> Option<At> {
        match decision {
            Decision::Commit => self.commit,
            Decision::Abort => self.abort,
        }
    }

    /// Records a decision, and returns whether it is the first of its kind.
    pub(super) fn record(&mut self, decision: Decision, at: At) -> bool {
        let slot = match decision {
            Decision::Commit => &mut self.commit,
            Decision::Abort => &mut self.abort,
        };
        let first = slot.is_none();
        slot.get_or_insert(at);
        first
    }
}
