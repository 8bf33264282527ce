//! The options of three-phase commit, and its known implementation mistakes.

use crate::protocol::{
    Choice, Described, Initiator, MistakeInfo, MistakeSetting, OptionInfo, OptionKind, PropertyId,
    choices, mistakes, options,
};

options! {
    /// The options of three-phase commit.
    pub struct Config {
        /// The action that a process takes on a timeout.
        rule: Rule = OptionInfo {
            id: "rule",
            name: "After a timeout",
            about: "What a participant does if it votes YES and then hears nothing.",
            kind: Rule::CHOICES,
            default: 0,
        };
        /// Whether a participant that has crashed takes part in a termination.
        recovered: Recovered = OptionInfo {
            id: "recovered",
            name: "A recovered participant",
            about: "Whether a participant that restarts in doubt may reply to a newly elected coordinator, or be elected itself.",
            kind: Recovered::CHOICES,
            default: 0,
        };
        /// The handling of a PRE-COMMIT from an earlier coordinator.
        outdated: Outdated = OptionInfo {
            id: "view-rule",
            name: "PRE-COMMIT from an earlier coordinator",
            about: "What a participant does if it answers a newly elected coordinator and then receives PRE-COMMIT from the old one.",
            kind: Outdated::CHOICES,
            default: 0,
        };
        /// Whether a participant's pre-commit record is lazy.
        pre_commit_unforced: bool = OptionInfo {
            id: "pre-commit-record",
            name: "Pre-commit record",
            about: "Whether a participant forces its pre-commit record to disk before acknowledging. An unforced \
                record can be lost in a crash.",
            kind: OptionKind::Choice(&[
                Choice { id: "forced", name: "forced" },
                Choice { id: "unforced", name: "written, not forced" },
            ]),
            default: 0,
        };
        /// The process that initiates the commit.
        initiator: Initiator = OptionInfo::INITIATOR;
        /// Whether the coordinator shares a machine with the first participant.
        colocated: bool = OptionInfo::COLOCATED;
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
    }
}

choices! {
    /// The action that a process takes on a timeout.
    pub enum Rule {
        /// Participants elect the next coordinator (Skeen; Bernstein, Hadzilacos, Goodman).
        Elected: "elected", "elect a new coordinator (as published)";
        /// A participant decides on its own: it aborts if it is in READY, and commits if it is in
        /// PRECOMMITTED.
        Naive: "naive", "commit if pre-committed, otherwise abort (naive)";
        /// A participant in PRECOMMITTED commits and notifies the others. A participant in READY
        /// keeps waiting.
        Course: "course", "commit and tell the others if pre-committed, otherwise wait";
        /// Like `Course`, but a coordinator that recovers without a logged decision aborts,
        /// whatever it had sent.
        CourseAbort: "course-abort", "wait unless pre-committed; the coordinator aborts on restart";
    }
}

choices! {
    /// The behaviour of a participant that restarts in READY or PRECOMMITTED.
    pub enum Recovered {
        /// Passive recovery: the participant only asks for the decision.
        Asks: "asks", "only asks for the decision";
        /// The participant answers an elected coordinator, and may become one.
        TakesPart: "takes-part", "helps to decide the outcome";
    }
}

choices! {
    /// The handling of a PRE-COMMIT by a participant that has already answered a later coordinator.
    pub enum Outdated {
        /// The participant ignores the outdated message, as the view rule requires.
        Ignored: "ignored", "is ignored (only the newest coordinator counts)";
        /// The participant accepts the outdated message, which breaks the view rule.
        Accepted: "accepted", "is accepted";
    }
}

mistakes! {
    TimeoutsAreTruth {
        id: "M8",
        choice: "m8",
        name: "Decide alone",
        about: "On a timeout, a participant aborts if it is only prepared and commits if it is pre-committed.",
        breaks: Agreement,
        scenario: "m8-timeouts-as-truth",
    }
    AbortsWithoutAcks {
        id: "M9",
        choice: "m9",
        name: "Abort if an ACK is overdue",
        about: "The coordinator aborts if a participant does not acknowledge PRE-COMMIT.",
        breaks: Agreement,
        scenario: "m9-aborts-without-acks",
    }
    HeedsOldCoordinator {
        id: "M10",
        choice: "m10",
        name: "Obey an old leader",
        about: "A participant accepts messages from the old coordinator after a new one has taken over.",
        breaks: Agreement,
        scenario: "m10-old-coordinator",
    }
    FreshVoter {
        id: "M13",
        choice: "m13",
        name: "Join elections after a restart",
        about: "A recovered participant helps to decide the outcome after a coordinator failure, as if it had never crashed itself.",
        breaks: Agreement,
        scenario: "m13-fresh-voter",
    }
    LeaderSkipsPreCommit {
        id: "M34",
        choice: "m34",
        name: "Commit at once as a new leader",
        about: "A new leader that is pre-committed, or hears from a participant that is, commits without first sending PRE-COMMIT to the others.",
        breaks: Agreement,
        scenario: "m34-leader-commits-at-once",
    }
}

/// The mistake of [`Rule::CourseAbort`], which the option `mistake` does not offer.
pub(super) const ABORTS_ON_RESTART: MistakeInfo = MistakeInfo {
    id: "X10",
    about: "The coordinator aborts after a restart, although it may have sent PRE-COMMIT.",
    breaks: PropertyId::Agreement,
    scenario: "3pc-recovering-coordinator-aborts",
};

/// Returns the settings that make a mistake without naming it in the option `mistake`.
pub fn unnamed_mistakes() -> impl Iterator<Item = MistakeSetting> {
    use Mistake::{FreshVoter, HeedsOldCoordinator, TimeoutsAreTruth};
    let named = |mistake: Mistake| {
        (mistake.info(), Mistake::OPTION.choice_name(mistake.choice()).unwrap_or_default())
    };
    let settings = [
        (named(TimeoutsAreTruth), "rule", Rule::Naive as u8, Rule::Elected as u8),
        (
            (&ABORTS_ON_RESTART, "Abort on restart"),
            "rule",
            Rule::CourseAbort as u8,
            Rule::Course as u8,
        ),
        (
            named(HeedsOldCoordinator),
            "view-rule",
            Outdated::Accepted as u8,
            Outdated::Ignored as u8,
        ),
        (named(FreshVoter), "recovered", Recovered::TakesPart as u8, Recovered::Asks as u8),
    ];
    settings.into_iter().filter_map(|((info, name), id, wrong, right)| {
        let option = Config::TABLE.iter().position(|option| option.id == id)?;
        Some(MistakeSetting { info, name, option, wrong, right })
    })
}

impl Mistake {
    /// Returns the mistake's entry in the catalogue.
    pub(super) const fn info(self) -> &'static MistakeInfo {
        &Self::CATALOGUE[self as usize]
    }
}

impl Rule {
    /// Returns whether a PRE-COMMIT is treated as a decision.
    pub(super) fn is_the_courses(self) -> bool {
        matches!(self, Self::Course | Self::CourseAbort)
    }
}

impl Config {
    /// Returns the effective timeout rule, taking any mistake into account.
    pub(super) fn on_timeout(self) -> Rule {
        if self.makes(Mistake::TimeoutsAreTruth) { Rule::Naive } else { self.rule }
    }

    /// Returns whether a participant that has answered a coordinator ignores earlier ones.
    pub(super) fn keeps_to_views(self) -> bool {
        self.outdated == Outdated::Ignored && !self.makes(Mistake::HeedsOldCoordinator)
    }

    /// Returns whether a participant that has crashed takes part as the others do.
    pub(super) fn lets_recovered_vote(self) -> bool {
        self.recovered == Recovered::TakesPart
            || self.makes(Mistake::FreshVoter)
            || self.on_timeout().is_the_courses()
    }

    /// Validates the combination of options.
    pub(super) fn check(self) -> Result<(), &'static str> {
        use Mistake::{
            AbortsWithoutAcks, FreshVoter, HeedsOldCoordinator, LeaderSkipsPreCommit,
            TimeoutsAreTruth,
        };
        if self.rule == Rule::Elected {
            return Ok(());
        }
        match self.mistake {
            Some(TimeoutsAreTruth | HeedsOldCoordinator | FreshVoter | LeaderSkipsPreCommit) => {
                Err(
                    "mistakes M8, M10, M13 and M34 apply only when a new coordinator is elected: set `rule` to `elected`",
                )
            }
            None | Some(AbortsWithoutAcks)
                if self.recovered != Recovered::Asks || self.outdated != Outdated::Ignored =>
            {
                Err(
                    "`recovered` and `view-rule` apply only when a new coordinator is elected: set `rule` to `elected`",
                )
            }
            None | Some(AbortsWithoutAcks) => Ok(()),
        }
    }

    /// Sets the options for a convention. Gray and Lamport assume that a participant initiates; the
    /// other conventions assume that the coordinator does.
    pub(super) fn describe(&mut self, described: Described) {
        self.initiator = Initiator::of_convention(described.convention);
        self.colocated = described.colocated;
    }
}
