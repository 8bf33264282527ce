//! The options of three-phase commit with quorums.

use crate::protocol::{OptionInfo, OptionKind, choices, options};

options! {
    /// The options of three-phase commit with quorums.
    pub struct Config {
        /// The termination rules that an elected coordinator applies.
        rules: Rules = OptionInfo {
            id: "rules",
            name: "Termination rule",
            about: "How an elected coordinator chooses the outcome, given the states that the other processes report.",
            kind: Rules::CHOICES,
            default: 0,
        };
        /// The number of elections allowed in addition to one per participant.
        elections: u8 = ELECTIONS;
    }
}

/// The limit on elections. The papers have no such limit.
pub(super) const ELECTIONS: OptionInfo = OptionInfo {
    id: "elections",
    name: "Elections",
    about: "Limits the number of elections so that a search can finish. With a value of 1, each process can be elected once. Each increase by 1 allows one more election.",
    kind: OptionKind::Number { least: 1, greatest: 8 },
    default: 1,
};

choices! {
    /// The termination rules that an elected coordinator applies.
    pub enum Rules {
        /// Sk82: a site never switches between PC and PA.
        Q3pc: "q3pc", "Q3PC: pre-commit and pre-abort are final (Skeen)";
        /// KD98: the most recent PRE-COMMIT or PRE-ABORT overrides earlier ones.
        E3pc: "e3pc", "E3PC: the latest attempt wins (Keidar, Dolev)";
    }
}

impl Config {
    /// Returns whether the run uses Keidar and Dolev's protocol.
    pub(super) fn is_e3pc(self) -> bool {
        self.rules == Rules::E3pc
    }
}
