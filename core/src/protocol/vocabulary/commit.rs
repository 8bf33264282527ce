//! The vocabulary that the commit protocols and the store share.

/// A name that means the same in every protocol that uses it, including users' programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Keyword {
    /// A vote that is named after its value, such as `YES`.
    Vote,
    PreCommit,
    PreAbort,
    Ack,
    /// Asks for the outcome.
    Inquiry,
    /// Asks for the receiver's state.
    Poll,
    /// Reports that the sender is in doubt.
    Uncertain,
    /// Any other answer to a poll from a process that has not decided.
    State,
    /// Asks a shard for the value of a key.
    Read,
    /// Asks a shard to change a key.
    Write,
    /// Tells a transaction to abort rather than wait for a lock.
    Die,
}

impl Keyword {
    /// Decodes the name of a message or a record.
    pub(crate) fn of(name: &str) -> Option<Self> {
        Some(match name.split_once(' ').map_or((name, false), |(word, _)| (word, true)) {
            ("YES" | "NO" | "READ", false) => Self::Vote,
            ("PRE-COMMIT" | "pre-commit", _) => Self::PreCommit,
            ("PRE-ABORT" | "pre-abort", _) => Self::PreAbort,
            ("ACK", _) => Self::Ack,
            ("INQUIRY", _) => Self::Inquiry,
            ("STATE-REQ", _) => Self::Poll,
            ("UNCERTAIN", _) => Self::Uncertain,
            ("PRE-COMMITTED", _) | ("STATE", true) => Self::State,
            ("READ", true) => Self::Read,
            ("WRITE", true) => Self::Write,
            ("DIE", _) => Self::Die,
            _ => return None,
        })
    }
}
