//! The searches of the full check.
//!
//! All faults at once would make too many states, so each row combines a few, mostly in a small
//! case. The order is that of the simplest cause: the first row that finds a violation reports it.

mod probes;
mod stores;

use alloc::vec::Vec;

use coordinator_protocols::{
    protocol::{Assumption, ProtocolFamily},
    vocabulary::replication,
};

use crate::{
    explore::{Budget, Goal, Timing},
    scenario::Scenario,
};
pub(super) use probes::{LONE_CASE, crashes, probes};
pub use stores::SHARD_SCRIPTS;

/// One search of the plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Row {
    pub(super) size: Size,
    pub(super) faults: Budget,
    pub(super) timing: Timing,
    /// The number of refusals after which a program's work succeeds, or 0 if it never does.
    pub(super) refusals: u8,
    /// The script that replaces the default one of a user's store.
    pub(super) script: Option<&'static str>,
    /// The number of receivers that each broadcast of a program serves last.
    pub(super) broadcast_shift: u8,
    /// Whether a crash may interrupt each broadcast in any order of its receivers.
    pub(super) tries_every_order: bool,
    pub(super) effort: Effort,
}

/// The case that a row searches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Size {
    Given,
    /// This many participants, or the given number if that is greater.
    AtLeast(usize),
    /// Two participants.
    Small,
    /// Two participants, with the fewest retries and acceptors that still tolerate a fault.
    SmallWithFewRetries,
    /// One participant or shard.
    One,
    /// One participant, with the fewest retries that still tolerate a fault.
    OneWithFewRetries,
}

/// The consequence of a search that does not finish.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effort {
    /// The check is inconclusive.
    Required,
    /// The check is inconclusive, unless the protocol has no small case. The row is then searched
    /// for [`WITHOUT_SMALL_CASE`] states.
    RequiredIfSmall,
    /// The search ends after this many states, and a pass does not claim it.
    Best(u32),
    /// The search ends after this many states, and can only find a violation. A pass does not list it.
    Probe(u32),
    /// The row is this many random runs, which can only find a violation.
    Random(u32),
    /// The row is one run for each action that a crash can interrupt, and otherwise like a probe.
    EachCrash,
}

/// The states that a required search may take by default. Every budget here counts all the work
/// of a search, including its reductions and each combination of votes.
pub(super) const REQUIRED: u32 = 40_000_000;
/// The states that a search may store at once by default. This bounds its memory, and ends a
/// hopeless search early.
pub(super) const STORED: u32 = 1_000_000;
/// The budget of a costly row at the given size.
pub(super) const WITHOUT_SMALL_CASE: u32 = 150_000;
/// The budget of a search that only looks for a violation, because the check can no longer pass.
pub(super) const BRIEF: u32 = 60_000;
/// The budget of a search that tests whether an assumption would be enough.
pub(super) const BEFORE_SUGGESTING: u32 = 500_000;
/// The budget of a search with restarts that is repeated with another order of broadcasts.
const ROTATED: u32 = 150_000;

const NONE: Budget = Budget::NONE;
const CRASH: Budget = Budget { crashes: 1, recoveries: 1, ..NONE };
const TWO_CRASHES: Budget = Budget { crashes: 2, recoveries: 2, ..NONE };
const ANY_NUMBER: Budget = Budget { unbounded: true, ..NONE };

pub(super) const VOTES: Row = row(Size::Given, NONE);
const WORK: Row = row(Size::Small, Budget { work_failures: 3, rivals: 1, ..NONE });
const PROOF: Row = row(Size::Small, Budget { work_failures: 1, ..ANY_NUMBER }).with_refusal();
const RESTART: Row =
    row(Size::Small, Budget { work_failures: 1, rivals: 1, ..CRASH }).with_refusal();
const REPEATS: Row = costly(Budget { losses: 1, duplicates: 1, ..NONE });
const EVERYBODY_RESTARTS: Row = costly(Budget { total_failure: true, ..TWO_CRASHES });
const GIVEN_RESTART: Row = row(Size::Given, CRASH).best_effort(600_000);
/// Without restarts, a search gets further into the elections that three crashes cause.
/// Only a reliable network needs it, because a proof otherwise covers elections.
pub(super) const GIVEN_ELECTIONS: Row =
    row(Size::Given, Budget { crashes: 3, ..NONE }).best_effort(60_000);

/// The plan of every protocol that has none of its own below.
const USUAL: [Row; 15] = [
    VOTES,
    WORK,
    PROOF,
    Row { size: Size::Given, ..PROOF }.best_effort(150_000),
    RESTART,
    EVERYBODY_RESTARTS,
    costly(Budget { cuts: 1, heals: 1, ..NONE }),
    REPEATS,
    costly(NONE).with_early_timeouts(),
    costly(Budget { losses: 1, ..CRASH }),
    GIVEN_RESTART,
    GIVEN_ELECTIONS,
    row(Size::Small, Budget { work_failures: 8, ..NONE }).best_effort(BRIEF),
    row(Size::AtLeast(4), Budget { losses: 1, ..NONE }).best_effort(30_000),
    row(Size::AtLeast(4), Budget { duplicates: 1, ..NONE }).best_effort(20_000),
];

/// The faults that a random run of a built-in protocol draws from. More would use up the elections
/// of its model. One process never crashes, so every run must finish.
const EVERY_FAULT: Budget = Budget {
    crashes: 3,
    recoveries: 3,
    losses: 4,
    duplicates: 2,
    cuts: 1,
    heals: 1,
    rivals: 1,
    work_failures: 8,
    ..NONE
};

/// The faults that a random run of a user's protocol draws from. A series can outlast 30 retries.
const LONG_SERIES: Budget = Budget {
    crashes: 8,
    recoveries: 8,
    losses: 32,
    duplicates: 4,
    cuts: 2,
    heals: 2,
    rivals: 2,
    work_failures: 32,
    ..NONE
};

/// The largest size of the random runs, unless a number in the source suggests more.
pub(super) const LARGEST: usize = 7;
/// The largest size that a number in the source can suggest.
pub(super) const MAX_SUGGESTED: usize = 12;

/// Elections multiply the states of the rows that are left out. The proof covers their safety.
const QUORUM_COMMIT: [Row; 6] = [VOTES, WORK, PROOF, RESTART, REPEATS, GIVEN_RESTART];

/// No search of competing ballots after a restart finishes, so only the proof covers restarts.
const PAXOS_COMMIT: [Row; 3] = [
    VOTES,
    row(Size::SmallWithFewRetries, ANY_NUMBER),
    row(Size::SmallWithFewRetries, Budget { crashes: 1, ..NONE }).best_effort(100_000),
];

pub(super) const EARLY_ELECTION: Row =
    row(Size::OneWithFewRetries, Budget::ELECTION).with_early_timeouts();

/// Six replicas already have more states than the other protocols at their largest. A partition
/// that heals has five times as many as one that lasts, so only the random runs heal theirs.
const REPLICATED: [Row; 6] = [
    row(Size::OneWithFewRetries, Budget { rivals: 1, ..NONE }),
    row(Size::OneWithFewRetries, CRASH),
    row(Size::OneWithFewRetries, Budget { cuts: 1, ..NONE }),
    EARLY_ELECTION,
    VOTES.best_effort(100_000),
    row(Size::SmallWithFewRetries, Budget { crashes: 1, ..NONE }).best_effort(60_000),
];

/// A shard that restarts has no proof, and concurrent transactions allow few faults on two shards.
const BUILT_IN_STORE: [Row; 4] = [
    VOTES,
    row(Size::One, CRASH),
    row(Size::One, NONE).with_early_timeouts().best_effort(100_000),
    row(Size::Given, CRASH).best_effort(100_000),
];

/// The search in which every process restarts.
const TOTAL_FAILURE: Row =
    row(Size::Small, Budget { crashes: 3, recoveries: 3, total_failure: true, ..NONE })
        .best_effort(400_000);

/// The searches of a program that take the place of the proofs on a reliable network.
///
/// Lost messages let a broadcast reach any of its receivers. Without them, only another order does.
/// Every subset of up to three receivers comes first in some rotation. Two crashes may need two
/// different orders, which the last row tries; its run shows the unsent messages as lost.
pub(super) const ON_RELIABLE_NETWORK: [Row; 7] = [
    EVERYBODY_RESTARTS.with_broadcast_shift(1).best_effort(ROTATED),
    GIVEN_RESTART.with_broadcast_shift(1).best_effort(ROTATED),
    GIVEN_RESTART.with_broadcast_shift(2).best_effort(ROTATED),
    GIVEN_ELECTIONS.with_broadcast_shift(1),
    GIVEN_ELECTIONS.with_broadcast_shift(2),
    TOTAL_FAILURE,
    Row { tries_every_order: true, ..EVERYBODY_RESTARTS }.best_effort(600_000),
];

/// Returns the runs without faults that precede the other rows of a larger size.
pub(super) const fn trial(participants: usize) -> Row {
    row(Size::AtLeast(participants), NONE).random(40)
}

/// The search that shows whether a program means anything with two participants.
pub(super) const SMALL_CASE: Row = row(Size::Small, NONE);

/// The searches that show whether a duplicate alone breaks a protocol. Any retry makes duplicates,
/// so such a protocol is never told to assume a reliable network.
pub(super) const DUPLICATES: [Row; 2] = [
    row(Size::Small, Budget { duplicates: 1, ..NONE }).best_effort(BRIEF),
    row(Size::Given, Budget { duplicates: 1, ..NONE }).best_effort(BRIEF),
];

/// Returns the rows for a scenario's protocol, in order.
pub(super) fn rows(scenario: &Scenario) -> Vec<Row> {
    let info = scenario.info();
    match (info.id, info.family) {
        (_, ProtocolFamily::Transactions) if scenario.program.is_some() => stores::rows(),
        _ if !scenario.is_built_in() => USUAL.into(),
        (_, ProtocolFamily::Transactions) => BUILT_IN_STORE.into(),
        (replication::ID, _) => REPLICATED.into(),
        ("paxos-commit", _) => PAXOS_COMMIT.into(),
        ("3pc-quorum", _) => QUORUM_COMMIT.into(),
        _ => USUAL.into(),
    }
}

/// Returns the random runs for a scenario's protocol, in order. Early timeouts abort many runs, so
/// half of the rows have none.
pub(super) fn samples(scenario: &Scenario, largest: usize) -> Vec<Row> {
    let faults = match scenario.info().family {
        ProtocolFamily::Transactions if scenario.is_built_in() => return Vec::new(),
        // A store's own transactions take the place of a rival.
        ProtocolFamily::Transactions => {
            return [row(Size::Given, Budget { rivals: 0, ..EVERY_FAULT }).random(100)].into();
        }
        _ if scenario.capabilities().has_source() => LONG_SERIES,
        _ => EVERY_FAULT,
    };

    let total = Budget { crashes: faults.crashes.max(4), total_failure: true, ..faults };
    let total = Budget { recoveries: total.crashes, ..total };
    let (mut rows, given) = (Vec::new(), scenario.votes.len());
    for (size, runs) in [
        (Size::Given, 250),
        (Size::AtLeast(given + 1), 200),
        (Size::AtLeast(given + 2), 300),
        (Size::AtLeast(largest), 60),
    ] {
        // A page may end at any size, so none is left out.
        if size == Size::AtLeast(largest) {
            rows.extend((given + 3..largest).map(trial));
        }
        let usual = row(size, faults).random(runs);
        rows.extend([usual, usual.with_early_timeouts()]);
        if size == Size::Given {
            rows.push(row(size, total).with_early_timeouts().random(runs / 2));
        }
    }
    rows
}

const fn row(size: Size, faults: Budget) -> Row {
    Row {
        size,
        faults,
        timing: Timing::Synchronous,
        refusals: 0,
        script: None,
        broadcast_shift: 0,
        tries_every_order: false,
        effort: Effort::Required,
    }
}

const fn costly(faults: Budget) -> Row {
    Row { effort: Effort::RequiredIfSmall, ..row(Size::Small, faults) }
}

impl Row {
    const fn with_refusal(self) -> Self {
        Self { refusals: 1, ..self }
    }

    const fn with_script(self, script: &'static str) -> Self {
        Self { script: Some(script), ..self }
    }

    const fn with_broadcast_shift(self, broadcast_shift: u8) -> Self {
        Self { broadcast_shift, ..self }
    }

    const fn with_early_timeouts(self) -> Self {
        Self { timing: Timing::Asynchronous, ..self }
    }

    const fn best_effort(self, states: u32) -> Self {
        Self { effort: Effort::Best(states), ..self }
    }

    const fn random(self, runs: u32) -> Self {
        Self { effort: Effort::Random(runs), ..self }
    }

    pub(super) const fn is_proof(&self) -> bool {
        self.faults.unbounded
    }

    pub(super) fn is_trial(&self) -> bool {
        matches!(self.size, Size::AtLeast(participants) if *self == trial(participants))
    }

    /// Returns whether the row takes a program where no required search does.
    pub(super) const fn is_speculative(&self) -> bool {
        matches!(self.effort, Effort::Probe(_) | Effort::Random(_) | Effort::EachCrash)
            || matches!(self.size, Size::AtLeast(_))
    }

    /// Returns the row that replaces a proof which cannot be made.
    pub(super) const fn without_proof(self) -> Self {
        let faults = Budget { losses: 1, duplicates: 1, timeouts: Some(2), ..NONE };
        Self { faults, ..self.with_early_timeouts() }
    }

    /// Returns this row with at least one work failure. A saga exists to handle failed steps, so a
    /// user's saga has one in every search.
    pub(super) fn with_work_failure(self) -> Self {
        Self {
            faults: Budget { work_failures: self.faults.work_failures.max(1), ..self.faults },
            ..self
        }
    }

    /// Returns the goal. A run that has used up its timeouts cannot finish, so a row that limits
    /// them checks only safety. So does a total failure of three or more processes, after which none
    /// may know the outcome.
    pub(super) const fn goal(&self) -> Goal {
        if self.is_proof()
            || self.faults.timeouts.is_some()
            || (self.faults.total_failure && self.faults.crashes >= TOTAL_FAILURE.faults.crashes)
        {
            Goal::Safety
        } else {
            Goal::Violated
        }
    }

    pub(super) fn disturbs_network(&self) -> bool {
        self.faults.disturbs_network() || self.timing == Timing::Asynchronous
    }

    /// Returns this row without the faults that an assumption excludes, or `None` if the other rows
    /// then cover it.
    pub(super) fn assuming(self, assumption: Assumption) -> Option<Self> {
        let is_random = matches!(self.effort, Effort::Random(_));
        match assumption {
            Assumption::ReliableNetwork if is_random => {
                let faults = Budget { losses: 0, duplicates: 0, cuts: 0, heals: 0, ..self.faults };
                // Another order of broadcasts takes the place of early timeouts.
                let broadcast_shift = u8::from(self.timing == Timing::Asynchronous);
                Some(Self { faults, timing: Timing::Synchronous, broadcast_shift, ..self })
            }
            Assumption::NoCrashes if is_random => {
                let faults =
                    Budget { crashes: 0, recoveries: 0, total_failure: false, ..self.faults };
                Some(Self { faults, ..self })
            }
            Assumption::ReliableNetwork if self.disturbs_network() => None,
            Assumption::NoCrashes if self.is_proof() => Some(self.without_proof()),
            Assumption::NoCrashes if self.faults.halts() => None,
            Assumption::ReliableNetwork | Assumption::NoCrashes => Some(self),
        }
    }
}
