//! The rows and columns of the overview's table, with a reason and an example run for each cell.
//!
//! The verdicts are not stored here. They come from the fault matrix.

use coordinator_engine::{
    explore::fault_matrix::FaultClass,
    scenario::{Entry, Scenario, entry},
};

use crate::routes::variants::offered_for;

/// A column.
pub(super) struct Failure {
    pub(super) class: FaultClass,
    pub(super) name: &'static str,
}

/// The columns. The first names one crash, because that is the most for which every row was
/// searched at every size.
pub(super) static FAILURES: [Failure; 4] = [
    Failure { class: FaultClass::CrashStop, name: "One process crashes" },
    Failure { class: FaultClass::Omission, name: "Up to two messages are lost" },
    Failure { class: FaultClass::Partition, name: "The network splits" },
    Failure { class: FaultClass::Asynchrony, name: "Messages are slow" },
];

/// A row.
pub(super) struct Protocol {
    /// The id in links. The row shows the variant that is [offered for](offered_for) it.
    pub(super) variant: &'static str,
    pub(super) name: &'static str,
    /// The name within a sentence.
    pub(super) noun: &'static str,
    /// The cells, in the order of [`FAILURES`].
    pub(super) cases: [Case; 4],
}

/// The explanation of a cell.
pub(super) struct Case {
    pub(super) reason: &'static str,
    /// The name of a library run, or else a fault in the text format of scenarios.
    example: &'static str,
}

impl Case {
    /// Returns the run that illustrates the reason.
    pub(super) fn example(&self, variant: &str) -> Scenario {
        let variant = offered_for(variant);
        let written = || {
            let text = format!("protocol: {variant}\nparticipants: 3\n{}\n", self.example);
            Scenario::from_text_without_program(&text).expect("the examples are valid scenarios")
        };
        entry(self.example).map_or_else(written, Entry::scenario)
    }
}

pub(super) static PROTOCOLS: [Protocol; 5] =
    [TWO_PHASE, THREE_PHASE, PAXOS_COMMIT, REPLICATED, SAGA];

const TWO_PHASE: Protocol = Protocol {
    variant: "2pc",
    name: "Two-phase commit",
    noun: "two-phase commit",
    cases: [
        Case {
            reason: "A participant that has voted YES may not decide alone. If the coordinator crashes then, the \
                     participant keeps its locks until the coordinator returns.",
            example: "2pc-coordinator-crash",
        },
        Case {
            reason: "If a vote is lost, the coordinator times out and aborts. If the decision is lost, the \
                     participant asks for it again.",
            example: "once the 2nd message from C to p2 is in flight: drop the 2nd message from C to p2",
        },
        Case {
            reason: "A participant that has voted YES and is cut off from the coordinator does not guess. It keeps \
                     its locks until the network heals.",
            example: "just after C's 1st log write: cut the network between C and p1, p2, p3",
        },
        Case {
            reason: "A late vote can make the coordinator abort needlessly. A participant that has voted YES never \
                     decides on a timeout, so everyone still agrees.",
            example: "once the 1st message from p2 to C is in flight: delay the 1st message from p2 to C by 300 ticks",
        },
    ],
};

const THREE_PHASE: Protocol = Protocol {
    variant: "3pc",
    name: "Three-phase commit",
    noun: "three-phase commit",
    cases: [
        Case {
            reason: "An extra round, PRE-COMMIT, announces a commit before it happens. The survivors can therefore \
                     elect a new coordinator and finish. This relies on a timeout always meaning a crash.",
            example: "3pc-coordinator-crash",
        },
        Case {
            reason: "If PRE-COMMIT is lost, the participants take the silence for a crash and abort. The \
                     coordinator takes their silence for a crash too, and commits.",
            example: "3pc-two-lost-messages",
        },
        Case {
            reason: "One side has seen PRE-COMMIT and commits. The other has not, takes the silence for a crash, \
                     and aborts.",
            example: "3pc-split-brain",
        },
        Case {
            reason: "A participant cannot tell a slow process from a crashed one. It times out and aborts, while \
                     the coordinator commits.",
            example: "3pc-only-slow",
        },
    ],
};

const PAXOS_COMMIT: Protocol = Protocol {
    variant: "paxos-commit",
    name: "Paxos Commit",
    noun: "Paxos Commit",
    cases: [
        Case {
            reason: "The votes are stored on three servers, called acceptors. A standby, which is a spare \
                     coordinator, can read them from any two (a quorum) and finish. If two acceptors are down, it blocks.",
            example: "paxos-commit-replicated-leader-crash",
        },
        Case {
            reason: "A vote counts only once a majority of the servers that store the votes has accepted it. After \
                     a loss, the coordinator asks them again, and cannot overturn a vote that counts.",
            example: "once the 1st message from p2 to a2 is in flight: drop the 1st message from p2 to a2",
        },
        Case {
            reason: "Only a side with a majority of the servers that store the votes can decide. A participant on \
                     the other side keeps its locks until the network heals.",
            example: "just after a2's 1st log write: cut the network between L, p1, a1 and p2, p3, a2, a3, L2",
        },
        Case {
            reason: "An early timeout can start a second coordinator. Both need a majority of the servers that \
                     store the votes, and any two majorities overlap, so they reach the same outcome. The search \
                     gives each one attempt; two that keep competing can delay the outcome.",
            example: "just after p1's 2nd message: p1 times out waiting for the outcome",
        },
    ],
};

const REPLICATED: Protocol = Protocol {
    variant: "2pc-replicated",
    name: "Replicated 2PC",
    noun: "replicated 2PC",
    cases: [
        Case {
            reason: "The coordinator and each database is a group of three replicas, as in Spanner. If a leader \
                crashes, the other two elect a new one, which has every record that counts. If two are down, it blocks.",
            example: "2pc-replicated-crash-after",
        },
        Case {
            reason: "A record counts once any follower has stored it, so one lost copy does not matter. Between \
                groups, a lost message is sent again or makes the transaction abort, as in 2PC.",
            example: "once the 1st message from Ca to Cb is in flight: drop the 1st message from Ca to Cb",
        },
        Case {
            reason: "A group elects a new leader on the side that has two of its replicas. But if the majorities of \
                two groups end up on different sides, a database keeps its locks until the network heals.",
            example: "just after Ca receives its 3rd vote: cut the network between Ca, Cb, Cc and p1a, p1b, p1c, \
                p2a, p2b, p2c, p3a, p3b, p3c",
        },
        Case {
            reason: "A slow leader can be replaced while it still believes that it leads. It can then get no record \
                stored by a majority, so it cannot contradict its successor.",
            example: "once the 1st message from Ca to Cb is in flight: delay the 1st message from Ca to Cb by 100 ticks",
        },
    ],
};

const SAGA: Protocol = Protocol {
    variant: "saga-orchestrated",
    name: "Saga",
    noun: "a saga",
    cases: [
        Case {
            reason: "No service waits with a lock, because each step commits at once. If the process that runs the \
                     saga crashes, the finished steps stay visible and nothing undoes them until it returns.",
            example: "saga-orchestrator-gone",
        },
        Case {
            reason: "A step that gets no reply is sent again, and the service recognises the duplicate. Each step \
                     commits at once, so other transactions can see a half-done order.",
            example: "once the 1st message from s2 to O is in flight: drop the 1st message from s2 to O",
        },
        Case {
            reason: "No service waits with a lock. But a service that is cut off can neither run its step nor undo \
                     it, so the half-done order stays visible until the network heals.",
            example: "just after O's 2nd log write: cut the network between O and s1, s2, s3",
        },
        Case {
            reason: "A slow step is retried or undone, and a service refuses a step that arrives after its undo. \
                     Each step commits at once, so other transactions can see a half-done order.",
            example: "saga-late-step",
        },
    ],
};
