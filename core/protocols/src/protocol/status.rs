//! The observable state of a process, and the notes that it reports to observers.

use alloc::{borrow::Cow, vec::Vec};

use super::{OptionInfo, ProcessSet};

/// The observable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Status {
    /// The name of the state, as in the paper.
    pub state: Cow<'static, str>,
    /// The process's knowledge of the outcome.
    pub outcome_status: OutcomeStatus,
    /// Whether the process holds the locks of the transaction.
    pub locks: bool,
    /// Other volatile state, for display.
    pub facts: Vec<Fact>,
}

impl Status {
    /// The state shown for a restarting process until its recovered state becomes observable.
    pub const RECOVERING: &str = "RECOVERING";

    /// Returns the status of a process whose state has not been observed yet.
    pub const fn unobserved(state: &'static str) -> Self {
        let outcome_status = OutcomeStatus::Undecided;
        Self { state: Cow::Borrowed(state), outcome_status, locks: false, facts: Vec::new() }
    }
}

/// A process's knowledge of the outcome, and whether it may still decide unilaterally.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum OutcomeStatus {
    /// Undecided, and free to abort unilaterally.
    Undecided,
    /// Has voted YES and does not know the outcome, so may not decide unilaterally.
    InDoubt,
    /// Knows the outcome.
    Decided(Decision),
    /// Does not need the outcome, because it is read-only, only relays messages or has left the
    /// transaction.
    NotInvolved,
}

impl OutcomeStatus {
    /// Returns whether the process is undecided or in doubt.
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Undecided | Self::InDoubt)
    }
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Decision {
    /// All changes take effect.
    Commit,
    /// No change takes effect.
    Abort,
}

impl Decision {
    /// Returns `commit` or `abort`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Commit => "commit",
            Self::Abort => "abort",
        }
    }
}

/// A named value in the volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fact {
    /// The display name.
    pub name: Cow<'static, str>,
    /// The value.
    pub value: FactValue,
}

impl Fact {
    /// The name of the fact that holds the error message of a program in another language.
    pub const ERROR: &str = "runtime error";

    /// Creates a fact with a static name.
    pub const fn new(name: &'static str, value: FactValue) -> Self {
        Self { name: Cow::Borrowed(name), value }
    }
}

/// The value of a [`Fact`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum FactValue {
    /// Some processes.
    Processes(ProcessSet),
    /// A number.
    Number(u32),
    /// A word.
    Word(Cow<'static, str>),
    /// The process has reached the limit set by this option. The paper has no such limit.
    Spent(&'static OptionInfo),
}

/// A fact that is needed to evaluate properties but cannot be inferred from messages or record
/// names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Note {
    /// The local transaction of a saga's step took effect.
    Applied {
        /// The saga, counted from 0.
        saga: u8,
        /// The step, counted from 0.
        step: u8,
    },
    /// The compensation of a saga's step took effect.
    Compensated {
        /// The saga, counted from 0.
        saga: u8,
        /// The step, counted from 0.
        step: u8,
    },
    /// A service marked a step as compensated before it took effect. The step must not be applied
    /// later.
    Settled {
        /// The saga, counted from 0.
        saga: u8,
        /// The step, counted from 0.
        step: u8,
    },
    /// A service permanently refused a step, which has had no effect and never will.
    Refused {
        /// The saga, counted from 0.
        saga: u8,
        /// The step, counted from 0.
        step: u8,
    },
    /// A compensation was abandoned, and an operator was notified to take over.
    Parked {
        /// The saga, counted from 0.
        saga: u8,
    },
    /// A service took a semantic lock, which marks a step's writes as pending so that other sagas
    /// do not use them. The lock is stored with the writes, and a compensation removes both.
    Marked {
        /// The saga, counted from 0.
        saga: u8,
        /// The step, counted from 0.
        step: u8,
    },
    /// A service released a semantic lock because the saga completed.
    Unmarked {
        /// The saga, counted from 0.
        saga: u8,
        /// The step, counted from 0.
        step: u8,
    },
    /// A transaction read a value.
    Read {
        /// The transaction, counted from 0.
        transaction: u8,
        /// The key, counted from 0.
        key: u8,
        /// The transaction that wrote the value, or `None` for the initial value.
        of: Option<u8>,
    },
    /// A transaction wrote a value, which is in the store from now on unless it is undone.
    Wrote {
        /// The transaction, counted from 0.
        transaction: u8,
        /// The key, counted from 0.
        key: u8,
    },
    /// A transaction waits for the lock on a key.
    Waits {
        /// The transaction, counted from 0.
        transaction: u8,
        /// The key, counted from 0.
        key: u8,
    },
    /// A process undid all of its unprepared work for a transaction, or lost it in a crash.
    Undid {
        /// The transaction, counted from 0.
        transaction: u8,
    },
    /// A coordinator retains a decision until every notified participant has acknowledged it.
    Keeps,
    /// A coordinator has forgotten the transaction, and now answers inquiries with the presumed
    /// outcome.
    Forgot {
        /// The presumption.
        presumption: Decision,
    },
    /// A Lab program had a runtime error, and the process halts until it restarts.
    Broken {
        /// The line of the statement, counted from 1.
        line: u32,
        /// The column, counted from 1.
        column: u32,
        /// The error message.
        why: &'static str,
    },
    /// A transaction or saga ended at this process.
    Ended {
        /// The transaction or saga, counted from 0.
        transaction: u8,
        /// The outcome.
        decision: Decision,
    },
    /// A majority has stored the log of a replica that won an election, and it now acts for its group.
    Leads {
        /// The term that it leads.
        term: u8,
    },
    /// A leader has heard of a newer one, and no longer acts for its group.
    StepsDown,
}

/// What a state means, in terms that several protocols share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateMeaning {
    /// A leader has not started yet.
    Expecting,
    /// A participant is doing its local work.
    Working,
    /// A leader collects the votes.
    CollectingVotes,
    /// A participant has voted YES.
    Prepared,
    /// The process knows that all have voted YES.
    PreCommitted,
    /// The process has promised not to help a commit.
    PreAborted,
    /// A restarted process takes no part, and only asks for the outcome.
    Asking,
    /// A restarted process is not ready yet.
    Recovering,
    /// A leader leaves the work to another.
    Idle,
    /// The process keeps no record of the transaction.
    NoRecord,
    /// The process has nothing left to do.
    Finished,
    /// A compensation has arrived before its step.
    Cancelled,
    /// A saga has been handed to an operator.
    Parked,
}
