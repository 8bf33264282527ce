//! Published cost formulas and their counting conventions.

use alloc::string::String;

use super::{Initiator, Options, Phase, Purpose};

/// A convention for counting costs. It never affects the run itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Convention {
    /// Gray and Lamport, "Consensus on Transaction Commit", 2006. A participant initiates the
    /// commit. Costs include its first message but not final acknowledgements. Only prepare and
    /// decision records count as stable writes.
    GrayLamport,
    /// Mohan, Lindsay, Obermarck (R*), 1986. The coordinator is a separate process. Costs include
    /// final acknowledgements and all forced writes.
    RStar,
    /// Bernstein, Hadzilacos, Goodman, 1987. The coordinator is a separate process. Costs include
    /// all forced writes but not final acknowledgements.
    Bernstein,
}

impl Convention {
    /// Every convention.
    pub const ALL: [Self; 3] = [Self::RStar, Self::Bernstein, Self::GrayLamport];

    /// Returns the id used on the command line.
    pub const fn id(self) -> &'static str {
        match self {
            Self::GrayLamport => "gl06",
            Self::RStar => "rstar",
            Self::Bernstein => "bhg",
        }
    }

    /// Returns the convention with this id.
    pub fn named(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|convention| convention.id().eq_ignore_ascii_case(id))
    }

    /// Returns the short name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::GrayLamport => "GL06",
            Self::RStar => "R*",
            Self::Bernstein => "BHG",
        }
    }

    /// Returns the authors or system, and the year of publication.
    pub const fn citation(self) -> &'static str {
        match self {
            Self::GrayLamport => "Gray & Lamport 2006",
            Self::RStar => "R* 1986",
            Self::Bernstein => "Bernstein et al. 1987",
        }
    }

    /// Describes the initiator and the counting rules in one sentence.
    pub const fn about(self) -> &'static str {
        match self {
            Self::GrayLamport => {
                "a participant starts the transaction, and its first message is counted; final ACKs are not counted, \
                    and the only writes counted are prepare and decision records (Gray and Lamport 2006)"
            }
            Self::RStar => {
                "the coordinator is a separate process, and final ACKs and all forced writes are counted (Mohan, \
                    Lindsay and Obermarck 1986)"
            }
            Self::Bernstein => {
                "the coordinator is a separate process and final ACKs are not counted (Bernstein, Hadzilacos and \
                    Goodman 1987); all forced writes are counted, although that book gives no formula for them"
            }
        }
    }

    /// Returns whether final acknowledgements count.
    pub const fn counts_acknowledgements(self) -> bool {
        matches!(self, Self::RStar)
    }

    /// Returns whether messages of a phase count.
    pub const fn counts_messages(self, phase: Phase) -> bool {
        match phase {
            Phase::Acknowledgement => self.counts_acknowledgements(),
            Phase::Receipt => false,
            _ => true,
        }
    }

    /// Returns whether a forced write counts. Gray and Lamport count only writes that must be
    /// stable before the outcome is known, which excludes participants' decision records. Other
    /// conventions count all.
    pub const fn counts(self, purpose: Purpose, by_a_leader: bool) -> bool {
        match purpose {
            Purpose::Decision => by_a_leader || !matches!(self, Self::GrayLamport),
            Purpose::Begin | Purpose::End => !matches!(self, Self::GrayLamport),
            Purpose::Prepare
            | Purpose::PreCommit
            | Purpose::Accept
            | Purpose::Promise
            | Purpose::Effect
            | Purpose::Progress => true,
            Purpose::Receipt => false,
        }
    }
}

impl Initiator {
    /// Returns a convention's initiator: a participant for Gray and Lamport, otherwise a separate
    /// coordinator.
    pub fn of_convention(convention: Convention) -> Self {
        match convention {
            Convention::GrayLamport => Self::Participant,
            Convention::RStar | Convention::Bernstein => Self::Coordinator,
        }
    }
}

/// The configuration that a counting convention assumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Described {
    /// The convention.
    pub convention: Convention,
    /// Whether processes share a machine where the convention allows it.
    pub colocated: bool,
}

/// The parameters of a failure-free run, as input to cost formulas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Case {
    /// The options of the protocol.
    pub options: Options,
    /// The number of participants (N in formulas).
    pub participants: u32,
    /// The number of participants that vote NO (k in formulas).
    pub no_votes: u32,
    /// The number of read-only participants (r in formulas).
    pub read_only: u32,
    /// The first participant whose work is refused, counted from 1. In a saga this is the failing
    /// step, k.
    pub refused_at: Option<u32>,
    /// The counting convention.
    pub convention: Convention,
}

/// The published costs of a case. A quantity without a published formula is `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Costs {
    /// Messages between machines.
    pub messages: Option<Formula>,
    /// Messages on the longest causal chain.
    pub delays: Option<Formula>,
    /// Forced log writes.
    pub forced_writes: Option<Formula>,
    /// Forced log writes on the longest causal chain.
    pub write_delays: Option<Formula>,
    /// A sentence explaining any missing formula.
    pub remark: Option<&'static str>,
}

/// A published formula, and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formula {
    /// The formula as published, such as `4N`.
    pub expression: &'static str,
    /// The formula with values substituted, such as `4·5`.
    pub substituted: String,
    /// The result.
    pub value: u32,
}

impl Costs {
    /// Creates costs with no formulas, and a remark explaining why.
    pub fn without(remark: &'static str) -> Self {
        Self { remark: Some(remark), ..Self::default() }
    }
}

impl Formula {
    /// Creates a formula from its expression, its substituted form and its value.
    pub const fn new(expression: &'static str, substituted: String, value: u32) -> Self {
        Self { expression, substituted, value }
    }

    /// Creates a constant formula.
    ///
    /// # Panics
    /// If `value` is greater than 9.
    pub fn constant(value: u32) -> Self {
        const DIGITS: [&str; 10] = ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"];
        let expression = DIGITS[value as usize];
        Self::new(expression, expression.into(), value)
    }
}
