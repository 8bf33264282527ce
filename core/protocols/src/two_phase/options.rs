//! The options of two-phase commit.

use super::{INITIATOR, mistakes::Mistake};
use crate::protocol::{
    Choice, Decision, Described, Initiator, OptionInfo, OptionKind, ProcessId, choices, options,
};

options! {
    /// The options of two-phase commit.
    pub struct Config {
        /// The outcome assumed for a transaction that is not in the log.
        presumption: Presumption = OptionInfo {
            id: "presumption",
            name: "Presumption",
            about: "The outcome that the coordinator reports when it has no record of a transaction. Agreeing on this default saves some log writes and acknowledgements.",
            kind: Presumption::CHOICES,
            default: 0,
        };
        /// The processes that a participant in doubt asks for the decision.
        termination: Termination = OptionInfo {
            id: "termination",
            name: "When in doubt, ask",
            about: "Who a participant asks for the decision if it votes YES and then hears nothing.",
            kind: Termination::CHOICES,
            default: 0,
        };
        /// The process that initiates the commit.
        initiator: Initiator = OptionInfo::INITIATOR;
        /// Whether the coordinator shares a machine with the first participant.
        colocated: bool = OptionInfo::COLOCATED;
        /// Whether the coordinator writes a lazy record when it requests votes.
        start_record: bool = OptionInfo {
            id: "start-record",
            name: "Start record",
            about: "Whether the coordinator logs the start of voting, so that it can send ABORT after a crash. The \
                write is not forced. Under presumed commit, the coordinator always force-writes the list of \
                participants instead.",
            kind: OptionKind::Choice(&[
                Choice { id: "no", name: "none" },
                Choice { id: "yes", name: "written, not forced" },
            ]),
            default: 0,
        };
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
        /// The behaviour of a participant that restarts in doubt.
        recovery: Recovery = OptionInfo {
            id: "recovery",
            name: "While recovering",
            about: "Whether a participant loads its in-doubt transactions from the log before accepting messages. \
                If not, the participant replies with an error until recovery finishes.",
            kind: Recovery::CHOICES,
            default: 0,
        };
    }
}

choices! {
    /// The outcome that the coordinator assumes for a transaction that is not in its log (R*).
    pub enum Presumption {
        /// Every decision is logged and acknowledged. An unknown transaction counts as aborted (2P
        /// in R*, section 2).
        Nothing: "nothing", "presumed nothing";
        /// Aborts are neither forced to the log nor acknowledged (PA in R*, section 3).
        Abort: "abort", "presumed abort";
        /// Commits are not acknowledged, and the participant list is logged before voting (PC in
        /// R*, section 4).
        Commit: "commit", "presumed commit";
    }
}

choices! {
    /// The processes that a participant in doubt asks for the decision.
    pub enum Termination {
        /// The participant asks only the coordinator (R* 2.2).
        Coordinator: "coordinator", "the coordinator only";
        /// The participant asks the coordinator and every other participant (BHG 7.4).
        Cooperative: "cooperative", "everybody (cooperative termination)";
        /// The participant never asks. As in XA, it waits for the transaction manager to contact
        /// it.
        Nobody: "nobody", "nobody (like an XA resource manager)";
        /// The participant never asks, and the coordinator looks for prepared branches (XA 3.6).
        Scan: "scan", "nobody, but the coordinator scans (XA recovery)";
    }
}

choices! {
    /// The behaviour of a participant that restarts in doubt.
    pub enum Recovery {
        /// R* 2.2: the participant recovers before it handles messages.
        First: "first", "take no messages";
        /// The participant handles messages during recovery, and knows of no transaction until it
        /// has read its log.
        Serving: "serving", "take messages";
    }
}

impl Presumption {
    /// Returns the outcome assumed for a transaction that is not in the log. Presumed nothing also
    /// answers abort: it retains each decision until all have acknowledged it, so only undecided
    /// transactions are unknown.
    pub(super) const fn answer(self) -> Decision {
        match self {
            Self::Nothing | Self::Abort => Decision::Abort,
            Self::Commit => Decision::Commit,
        }
    }

    /// Returns whether participants acknowledge this decision, and the coordinator retains it until
    /// they have. A presumed decision never needs resending.
    pub(super) fn acknowledges(self, decision: Decision) -> bool {
        match self {
            Self::Nothing => true,
            Self::Abort | Self::Commit => decision != self.answer(),
        }
    }
}

impl Config {
    /// Returns whether a process is the initiating participant.
    pub(super) fn initiates(self, process: ProcessId) -> bool {
        self.initiator == Initiator::Participant && process == INITIATOR
    }

    /// Returns whether the coordinator runs recovery scans.
    pub(super) fn scans(self) -> bool {
        self.termination == Termination::Scan
    }

    /// Returns whether a participant in doubt asks anybody for the decision.
    pub(super) const fn inquires(self) -> bool {
        matches!(self.termination, Termination::Coordinator | Termination::Cooperative)
    }

    /// Returns whether a participant forces its record of a decision. R* 3 and 4: one that equals
    /// the presumption is not acknowledged, and can be asked for again. A scan, however, does not
    /// return to a branch that it has seen finished.
    pub(super) fn forces(self, decision: Decision) -> bool {
        self.presumption.acknowledges(decision) || self.scans()
    }

    /// Validates the combination of options.
    pub(super) fn check(self) -> Result<(), &'static str> {
        match (self.mistake, self.presumption) {
            (Some(Mistake::NoCollectingRecord), Presumption::Nothing | Presumption::Abort) => {
                Err("mistake M6 applies only to presumed commit: set the presumption to commit")
            }
            (Some(Mistake::ForgetsCommit), Presumption::Commit) => Err(
                "mistake M3 applies only to presumed nothing and presumed abort: under presumed commit, it is \
                    correct to forget a commit",
            ),
            (
                Some(
                    Mistake::AcksUnknown
                    | Mistake::IgnoresRead
                    | Mistake::AckBeforeForce
                    | Mistake::AbortsInPhaseTwo,
                ),
                Presumption::Commit,
            ) => Err(
                "mistakes M25, M27, M33 and M36 apply only to presumed nothing and presumed abort: under presumed commit, \
                    commits are not acknowledged",
            ),
            (Some(Mistake::ErrorAsAck), _) if self.recovery == Recovery::First => Err(
                "mistake M26 needs a participant that answers with an error: set `recovery` to serving",
            ),
            (Some(Mistake::ScansLiveBranch), _) if !self.scans() => {
                Err("mistake M37 needs a coordinator that scans: set `termination` to scan")
            }
            (Some(Mistake::ScansLiveBranch), Presumption::Commit) => Err(
                "mistake M37 applies only to presumed nothing and presumed abort: under presumed commit, a scan \
                    rolls back no unknown branch",
            ),
            _ => Ok(()),
        }
    }

    /// Sets the options for a convention. Gray and Lamport assume that a participant initiates; the
    /// other conventions assume that the coordinator does.
    pub(super) fn describe(&mut self, described: Described) {
        self.initiator = Initiator::of_convention(described.convention);
        self.colocated = described.colocated;
    }
}
