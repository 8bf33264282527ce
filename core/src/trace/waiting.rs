//! The timers and the missing replies of each process over time.
//!
//! They are kept beside the events, because a new event or fact would change the digests in links.

use super::{Tick, Trace};
use crate::protocol::{FactValue, OutcomeStatus, ProcessId, ProcessSet, Setup, Status};

/// The things that a process waits for at one cursor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Waiting {
    /// The armed timer that is due first.
    pub timer: Option<Countdown>,
    /// The processes that any armed timer waits for.
    pub awaits: ProcessSet,
    /// The replies that the process is collecting as a leader.
    pub tally: Option<Tally>,
}

/// An armed timer in simulated time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Countdown {
    /// The index among the protocol's timers.
    pub kind: u8,
    /// The time at which the timer was last started.
    pub started: Tick,
    /// The time at which the timer is due. It fires later if its process is busy then.
    pub deadline: Tick,
}

/// The replies that a leader has, and those that it lacks, in one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
#[non_exhaustive]
pub enum TallyKind {
    /// The participants' votes.
    Votes,
    /// Confirmations of a decision, or of PRE-COMMIT or PRE-ABORT.
    Acks,
    /// The states that an elected leader has asked for, or the replies of acceptors.
    Replies,
}

impl Tally {
    /// Returns the votes in the status of a built-in coordinator, which may outlast the voting.
    pub fn of_votes(setup: &Setup, status: &Status) -> Self {
        let no = fact(status, "votes NO");
        let read_only = fact(status, "votes READ");
        let answered = fact(status, "votes YES").union(no).union(read_only);
        let missing = setup.workers().without(answered);
        Self { kind: TallyKind::Votes, answered, missing, no, read_only }
    }

    /// Reads the round in progress from a status. `awaits` is [`Waiting::awaits`].
    pub(crate) fn of(setup: &Setup, status: &Status, awaits: ProcessSet) -> Option<Self> {
        let round = |kind, answered, missing: ProcessSet| {
            let nobody = ProcessSet::EMPTY;
            let tally = Self { kind, answered, missing, no: nobody, read_only: nobody };
            (!missing.is_empty()).then_some(tally)
        };
        let lacking = |kind, name| round(kind, ProcessSet::EMPTY, fact(status, name));

        let named = lacking(TallyKind::Acks, "ACKs missing")
            .or_else(|| lacking(TallyKind::Replies, "states missing"));
        if named.is_some() || status.outcome_status != OutcomeStatus::Undecided || status.locks {
            return named;
        }

        // The leaders of three-phase commit and Paxos Commit list only the replies that they have.
        if status.state == "WAIT" {
            let missing = fact(status, "votes missing").union(awaits).intersection(setup.workers());
            return (!missing.is_empty())
                .then(|| Self { missing, ..Self::of_votes(setup, status) });
        }
        round(TallyKind::Replies, fact(status, "answers"), awaits.intersection(setup.acceptors()))
    }

    /// Adds the replies that follow from the previous tally, because most statuses list only the
    /// missing ones. Within a round, that list only shrinks.
    pub(crate) fn after(mut self, previous: Option<Self>) -> Self {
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

/// Returns the processes in a fact, or none if the status lacks it.
fn fact(status: &Status, name: &str) -> ProcessSet {
    match status.facts.iter().find(|fact| fact.name == name).map(|fact| &fact.value) {
        Some(FactValue::Processes(processes)) => *processes,
        _ => ProcessSet::EMPTY,
    }
}

impl Trace {
    /// Returns what a process waits for after `cursor` steps. The result is empty if the process is
    /// down, or if the protocol is not built in.
    pub fn waiting(&self, process: ProcessId, cursor: u32) -> Waiting {
        let Some(changes) = self.waits.get(process.index()) else { return Waiting::default() };
        let next = changes.partition_point(|(since, _)| *since <= cursor);
        changes[..next].last().map(|(_, waiting)| *waiting).unwrap_or_default()
    }

    /// Records what a process waits for after the last step.
    pub(crate) fn set_waiting(&mut self, process: ProcessId, waiting: Waiting) {
        let cursor = self.len();
        self.waits[process.index()].push((cursor, waiting));
    }
}
