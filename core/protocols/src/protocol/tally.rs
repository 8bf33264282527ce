//! The replies that a leader collects. The public paths of these types are in `trace`.

use super::ProcessSet;

/// The replies that a leader has, and those that it lacks, in one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tally {
    /// The kind of reply.
    pub kind: TallyKind,
    /// The processes that have replied.
    pub answered: ProcessSet,
    /// The processes that have not replied. A leader that needs only a quorum may go on without them.
    pub missing: ProcessSet,
    /// The processes whose reply is a NO vote.
    pub no: ProcessSet,
    /// The processes whose reply is a READ vote.
    pub read_only: ProcessSet,
}

/// The kind of reply that a [`Tally`] counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TallyKind {
    /// The participants' votes.
    Votes,
    /// The ACKs of a decision, or of PRE-COMMIT or PRE-ABORT.
    Acks,
    /// The states that an elected leader has asked for, or the replies of acceptors.
    Replies,
    /// The DONE messages with which three-phase commit confirms a decision.
    Done,
}

impl Tally {
    /// Returns the tally of a round, or `None` if no reply is missing.
    pub(crate) fn of(kind: TallyKind, answered: ProcessSet, missing: ProcessSet) -> Option<Self> {
        if missing.is_empty() {
            return None;
        }
        Some(Self { kind, answered, missing, no: ProcessSet::EMPTY, read_only: ProcessSet::EMPTY })
    }

    /// Like [`Self::of`], for a leader that keeps only the missing replies. [`Self::after`] adds
    /// the others.
    pub(crate) fn lacking(kind: TallyKind, missing: ProcessSet) -> Option<Self> {
        Self::of(kind, ProcessSet::EMPTY, missing)
    }

    /// Adds the replies that follow from the previous tally, because most leaders keep only the
    /// missing ones. Within a round, that set only shrinks.
    #[must_use]
    pub fn after(mut self, previous: Option<Self>) -> Self {
        if let Some(previous) = previous
            && previous.kind == self.kind
            && self.answered.is_empty()
            && self.missing.without(previous.missing).is_empty()
        {
            self.answered = previous.answered.union(previous.missing).without(self.missing);
        }
        self
    }
}
