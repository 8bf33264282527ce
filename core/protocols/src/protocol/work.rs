//! The local work that a process asks for, and its results.

/// Local work that takes time and may fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Work {
    /// Prepares to commit. The result is the vote.
    Prepare,
    /// Carries out a step of a saga, counted from 0.
    Step(u8),
    /// Compensates a step of a saga, counted from 0.
    Compensate(u8),
}

/// The result of local work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum WorkOutcome {
    /// The work succeeded. A participant with this result votes YES.
    Done,
    /// The work was refused. A participant with this result votes NO.
    Refused,
    /// The work wrote nothing. A participant with this result votes READ.
    ReadOnly,
    /// The work failed without any effect, and may be retried.
    Failed,
}

impl WorkOutcome {
    /// Returns the id used in files: `yes`, `no`, `read` or `fail`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Done => "yes",
            Self::Refused => "no",
            Self::ReadOnly => "read",
            Self::Failed => "fail",
        }
    }

    /// Returns the vote for this result of [`Work::Prepare`]. A participant that fails to prepare
    /// votes NO.
    pub const fn vote(self) -> &'static str {
        match self {
            Self::Done => "YES",
            Self::Refused | Self::Failed => "NO",
            Self::ReadOnly => "READ",
        }
    }
}
