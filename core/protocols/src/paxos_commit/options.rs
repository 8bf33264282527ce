//! The options of Paxos Commit, and its known implementation mistakes.

use super::INITIATOR;
use crate::protocol::{
    Choice, Described, Initiator, OptionInfo, OptionKind, ProcessId, choices, mistakes, options,
};

options! {
    /// The options of Paxos Commit.
    pub struct Config {
        /// The recipients of the acceptors' 2b messages in ballot 0.
        learners: Learners = OptionInfo {
            id: "learners",
            name: "Acceptors tell",
            about: "Where acceptors report the votes that they have accepted (Paxos phase 2b). Normally they report \
                to the leader, which announces the outcome. Reporting to every participant saves one \
                    message delay but takes more messages.",
            kind: Learners::CHOICES,
            default: 0,
        };
        /// The number of tolerated failures, F. There are 2F+1 acceptors.
        faults: u8 = OptionInfo {
            id: "faults",
            name: "Faulty acceptors, F",
            about: "There are 2F+1 acceptors, and any F of them may be down. One of the leaders must be up too. With F = 0, Paxos Commit reduces to two-phase commit.",
            kind: OptionKind::Number { least: 0, greatest: 4 },
            default: 1,
        };
        /// The process that initiates the commit.
        initiator: Initiator = OptionInfo {
            id: "initiator",
            name: "Who initiates",
            about: "Who starts the commit. In Gray and Lamport's paper, one participant \
                    prepares first and notifies the leader. Alternatively, the leader asks all \
                    participants at once.",
            kind: OptionKind::Choice(&[
                Choice { id: "coordinator", name: "the leader" },
                Choice { id: "participant", name: "participant p1" },
            ]),
            default: Initiator::Participant as u8,
        };
        /// The placement of processes on machines.
        machines: Machines = OptionInfo {
            id: "machines",
            name: "Machines",
            about: "Which processes share a machine. Such processes crash together, and the cost excludes messages between them. With a leader beside each of F+1 acceptors, every majority has one. The other placements have two leaders for every F.",
            kind: Machines::CHOICES,
            default: Machines::Shared as u8,
        };
        /// The maximum number of ballots per leader.
        rounds: u8 = ROUNDS;
        /// The processes that a participant notifies of a unilateral abort.
        aborting: Aborting = OptionInfo {
            id: "abort",
            name: "Send NO votes to",
            about: "Where a participant sends a NO vote: straight to the leader, which \
                    announces the abort immediately, or to the acceptors like any other vote.",
            kind: Aborting::CHOICES,
            default: Aborting::ShortCut as u8,
        };
        /// The enabled mistake, if any.
        mistake: Option<Mistake> = Mistake::OPTION;
    }
}

/// The limit on ballots. The paper has no such limit.
pub(super) const ROUNDS: OptionInfo = OptionInfo {
    id: "rounds",
    name: "Ballots per leader",
    about: "The maximum number of ballots (rounds of Paxos) that each leader can start. The limit \
            keeps an exhaustive search finite.",
    kind: OptionKind::Number { least: 1, greatest: 16 },
    default: 3,
};

choices! {
    /// The recipients of the acceptors' 2b messages in ballot 0.
    pub enum Learners {
        /// Acceptors reply to the leader, which announces the outcome.
        Leader: "leader", "the leader";
        /// Acceptors reply directly to every participant.
        Participants: "participants", "the participants (Faster Paxos Commit)";
    }
}

choices! {
    /// The placement of processes on machines.
    pub enum Machines {
        /// The leader shares a machine with the first acceptor.
        Shared: "shared", "the leader with acceptor a1";
        /// As in GL06, the leader shares a machine with p1, and each active acceptor shares one
        /// with a participant.
        Colocated: "colocated",
            "the leader with p1, and each active acceptor with a participant";
        /// Every process has a machine of its own.
        Separate: "separate", "none";
        /// Each of the first F+1 acceptors shares a machine with a leader, so every majority has one.
        Replicated: "replicated", "a leader with each of F+1 acceptors";
    }
}

choices! {
    /// The processes that a participant notifies of a unilateral abort.
    pub enum Aborting {
        /// The participant notifies the leader, which announces the abort without consulting the
        /// acceptors.
        ShortCut: "leader", "the leader (faster abort)";
        /// The participant sends its abort to the acceptors, like any other vote.
        Acceptors: "acceptors", "the acceptors";
    }
}

mistakes! {
    IgnoresMbal {
        id: "M10",
        choice: "m10",
        name: "Store an older ballot",
        about: "An acceptor accepts a proposal from an old ballot, breaking the promise that it made in a newer ballot.",
        breaks: Agreement,
        scenario: "m10-ignores-mbal",
    }
    AnswersBeforeWrite {
        id: "M11",
        choice: "m11",
        name: "Say “stored”, then log",
        about: "An acceptor answers before its write is on disk.",
        breaks: Agreement,
        scenario: "m11-answer-before-force",
    }
    FreeIsPrepared {
        id: "M12",
        choice: "m12",
        name: "Propose YES for a missing vote",
        about: "A new leader proposes a YES vote for a participant that never prepared.",
        breaks: CommitValidity,
        scenario: "m12-free-choice-prepared",
    }
    IgnoresReports {
        id: "M35",
        choice: "m35",
        name: "Ignore the reported votes",
        about: "A new leader ignores the votes that the acceptors report, and proposes Abort for every participant.",
        breaks: Agreement,
        scenario: "m35-ignores-reported-votes",
    }
}

impl Config {
    /// Returns the number of leaders, including the first.
    pub(super) fn leaders(self) -> u8 {
        if self.machines == Machines::Replicated { self.faults + 1 } else { 2 }
    }

    /// Returns whether the acceptors notify the participants instead of the leader.
    pub(super) fn tells_participants(self) -> bool {
        self.learners == Learners::Participants
    }

    /// Returns whether a process is the initiating participant.
    pub(super) fn initiates(self, process: ProcessId) -> bool {
        self.initiator == Initiator::Participant && process == INITIATOR
    }

    /// Validates the combination of options.
    pub(super) fn check(self, participants: u8) -> Result<(), &'static str> {
        if self.machines == Machines::Colocated && participants <= self.faults {
            return Err(
                "co-location needs at least F+1 participants, because each of F+1 acceptors \
                 shares a machine with a different participant",
            );
        }
        Ok(())
    }

    /// Sets the options for a convention. Gray and Lamport assume that a participant initiates; the
    /// other conventions assume that the coordinator does.
    pub(super) fn describe(&mut self, described: Described) {
        self.initiator = Initiator::of_convention(described.convention);
        self.machines = match self.machines {
            _ if described.colocated => Machines::Colocated,
            Machines::Replicated => Machines::Replicated,
            Machines::Shared | Machines::Colocated | Machines::Separate => Machines::Shared,
        };
    }
}
