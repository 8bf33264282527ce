//! The table of fault kinds, and the fault budget of a search.

use serde::{Deserialize, Serialize};

use super::{
    DiskFault,
    info::{BudgetInfo, FaultInfo, Nature, Target, row},
};

/// Defines [`FaultKind`] with its count, so that a kind without a row in [`FAULTS`] does not compile.
macro_rules! kinds {
    ($($kind:ident,)+) => {
        /// The kind of a [`Fault`](super::Fault), and its index in [`FAULTS`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
        pub enum FaultKind {
            $(#[doc = concat!("The kind of `Fault::", stringify!($kind), "`.")] $kind,)+
        }

        impl FaultKind {
            /// The number of kinds.
            pub const COUNT: usize = [$(Self::$kind),+].len();
        }
    };
}

kinds! {
    Deliver,
    Drop,
    Duplicate,
    Delay,
    Crash,
    Recover,
    Fire,
    Cut,
    Heal,
    Rival,
    Flush,
    Fail,
    Advance,
    Finish,
    LoseLog,
    SetBackLog,
    FailWrite,
    UncertainWrite,
}

/// Every kind of fault, in the order of [`FaultKind`].
pub const FAULTS: [FaultInfo; FaultKind::COUNT] = {
    use FaultKind as K;
    use Nature::{Fault, Order, Repair};
    use Target::{Log, Message, Network, Process, Worker, Write};
    [
        row(K::Deliver, "deliver", Order, Message),
        row(K::Drop, "drop", Fault, Message).budgeted(
            "losses",
            ["lost message", "lost messages"],
            "Messages that never arrive",
        ),
        row(K::Duplicate, "duplicate", Fault, Message).budgeted(
            "duplicates",
            ["duplicate", "duplicates"],
            "Messages that arrive twice",
        ),
        row(K::Delay, "delay", Order, Message),
        row(K::Crash, "crash", Fault, Process).halting().budgeted(
            "crashes",
            ["crash", "crashes"],
            "Machines that crash",
        ),
        row(K::Recover, "recover", Repair, Process).budgeted(
            "recoveries",
            ["recovery", "recoveries"],
            "Crashed machines that restart",
        ),
        row(K::Fire, "fire", Order, Process),
        row(K::Cut, "cut", Fault, Network).budgeted(
            "cuts",
            ["partition", "partitions"],
            "Partitions that split the network in two",
        ),
        row(K::Heal, "heal", Repair, Network).budgeted(
            "heals",
            ["heal", "heals"],
            "Repairs that reconnect the whole network",
        ),
        row(
            K::Rival,
            "rival",
            Fault,
            Worker { otherwise: "has no rows that another transaction could try to lock" },
        )
        .budgeted(
            "rivals",
            ["rival transaction", "rival transactions"],
            "Other transactions that try to lock a participant's rows",
        ),
        row(K::Flush, "flush", Order, Process),
        row(K::Fail, "fail", Fault, Worker { otherwise: "has no prepare or step that could fail" })
            .budgeted(
                "work-failures",
                ["work failure", "work failures"],
                "Prepares, saga steps or compensations that fail without changing any data",
            )
            .keyed("work_failures"),
        row(K::Advance, "advance", Order, Process),
        row(K::Finish, "finish", Order, Process),
        row(
            K::LoseLog,
            "lose-log",
            Fault,
            Log { make: |process, _| DiskFault::LoseLog(process), numbered: false },
        )
        .marked("log lost")
        .budgeted(
            "log-losses",
            ["lost log", "lost logs"],
            "Logs that are lost while their process is down",
        )
        .keyed("log_losses"),
        row(
            K::SetBackLog,
            "set-back-log",
            Fault,
            Log {
                make: |process, records| DiskFault::SetBackLog { process, records },
                numbered: true,
            },
        )
        .marked("older log restored")
        .budgeted(
            "log-restores",
            ["restored log", "restored logs"],
            "Logs that are restored from an older backup while their process is down",
        )
        .keyed("log_restores"),
        row(K::FailWrite, "fail-write", Fault, Write { make: DiskFault::FailWrite })
            .marked("write fails")
            .halting()
            .budgeted(
                "failed-writes",
                ["failed write", "failed writes"],
                "Forced writes that fail and crash the machine",
            )
            .keyed("failed_writes"),
        row(K::UncertainWrite, "uncertain-write", Fault, Write { make: DiskFault::UncertainWrite })
            .marked("write uncertain")
            .halting()
            .budgeted(
                "uncertain-writes",
                ["uncertain write", "uncertain writes"],
                "Forced writes that reach the disk but return an error, which crashes the machine",
            )
            .keyed("uncertain_writes"),
    ]
};

/// The number of rows with a budget, each of which [`BUDGET_ORDER`] must list.
const BUDGETED: usize = {
    let (mut count, mut place) = (0, 0);
    while place < FAULTS.len() {
        count += FAULTS[place].budget.is_some() as usize;
        place += 1;
    }
    count
};

/// The display order of a fault budget, in which each repair follows its fault.
const BUDGET_ORDER: [FaultKind; BUDGETED] = [
    FaultKind::Crash,
    FaultKind::Recover,
    FaultKind::Drop,
    FaultKind::Duplicate,
    FaultKind::Cut,
    FaultKind::Heal,
    FaultKind::Rival,
    FaultKind::LoseLog,
    FaultKind::SetBackLog,
    FaultKind::FailWrite,
    FaultKind::UncertainWrite,
    FaultKind::Fail,
];

/// The kinds of fault that a budget limits, in display order.
pub const BUDGET_KINDS: &[BudgetInfo] = &{
    let mut budgeted = [NO_BUDGET; BUDGET_ORDER.len()];
    let mut place = 0;
    while place < budgeted.len() {
        budgeted[place] = FAULTS[BUDGET_ORDER[place] as usize].budget.expect("it has one");
        place += 1;
    }
    budgeted
};

const NO_BUDGET: BudgetInfo =
    BudgetInfo { kind: FaultKind::Deliver, id: "", key: "", one: "", many: "", about: "" };

impl FaultKind {
    /// Returns the metadata of this kind.
    pub const fn info(self) -> &'static FaultInfo {
        &FAULTS[self as usize]
    }
}

/// The total number of faults and repairs that a search may inject, in any order and at any step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct Budget {
    /// The maximum number of [`FaultKind::Crash`] interventions.
    pub crashes: u8,
    /// The maximum number of [`FaultKind::Recover`] interventions.
    pub recoveries: u8,
    /// The maximum number of [`FaultKind::Drop`] interventions.
    pub losses: u8,
    /// The maximum number of [`FaultKind::Duplicate`] interventions.
    pub duplicates: u8,
    /// The maximum number of [`FaultKind::Cut`] interventions.
    pub cuts: u8,
    /// The maximum number of [`FaultKind::Heal`] interventions.
    pub heals: u8,
    /// The maximum number of [`FaultKind::Rival`] interventions.
    pub rivals: u8,
    /// The maximum number of [`FaultKind::LoseLog`] interventions.
    #[serde(default)]
    pub log_losses: u8,
    /// The maximum number of [`FaultKind::SetBackLog`] interventions.
    #[serde(default)]
    pub log_restores: u8,
    /// The maximum number of [`FaultKind::FailWrite`] interventions.
    #[serde(default)]
    pub failed_writes: u8,
    /// The maximum number of [`FaultKind::UncertainWrite`] interventions.
    #[serde(default)]
    pub uncertain_writes: u8,
    /// The maximum number of timeouts, or no limit if unset.
    pub timeouts: Option<u8>,
    /// Whether all processes may crash during a run. Most protocols assume that at least one
    /// process never crashes.
    pub total_failure: bool,
    /// The maximum number of failed attempts at local work ([`FaultKind::Fail`]).
    #[serde(default)]
    pub work_failures: u8,
    /// Whether the search tries every combination of votes instead of the scenario's own.
    #[serde(default)]
    pub all_votes: bool,
    /// Whether a cut may be one-way, separate any two groups of machines, and overlap with another
    /// cut. Otherwise a cut splits the whole network in two.
    #[serde(default)]
    pub partial_cuts: bool,
    /// Whether any number of crashes, recoveries, lost and duplicated messages, partitions and
    /// timeouts may occur, under asynchronous timing. Any other kind of fault is unlimited if its
    /// count is not 0. Only safety can be checked.
    #[serde(default)]
    pub unbounded: bool,
}

impl Default for Budget {
    fn default() -> Self {
        Self::NONE
    }
}

impl Budget {
    /// A budget that allows no faults and any number of timeouts.
    pub const NONE: Self = Self {
        crashes: 0,
        recoveries: 0,
        losses: 0,
        duplicates: 0,
        cuts: 0,
        heals: 0,
        rivals: 0,
        log_losses: 0,
        log_restores: 0,
        failed_writes: 0,
        uncertain_writes: 0,
        timeouts: None,
        total_failure: false,
        work_failures: 0,
        all_votes: false,
        partial_cuts: false,
        unbounded: false,
    };

    /// The timeouts of one election in a replicated group: a retry or a follower's wait, and then the
    /// probes of both followers.
    pub const ELECTION: Self = Self { timeouts: Some(3), ..Self::NONE };

    /// Returns the limit for a kind, or 0 if the kind is not budgeted.
    pub const fn count(&self, kind: FaultKind) -> u8 {
        let mut copy = *self;
        match copy.count_mut(kind) {
            Some(count) => *count,
            None => 0,
        }
    }

    /// Returns a mutable reference to the limit for a kind, or `None` if the kind is not budgeted.
    pub const fn count_mut(&mut self, kind: FaultKind) -> Option<&mut u8> {
        Some(match kind {
            FaultKind::Crash => &mut self.crashes,
            FaultKind::Recover => &mut self.recoveries,
            FaultKind::Drop => &mut self.losses,
            FaultKind::Duplicate => &mut self.duplicates,
            FaultKind::Cut => &mut self.cuts,
            FaultKind::Heal => &mut self.heals,
            FaultKind::Rival => &mut self.rivals,
            FaultKind::LoseLog => &mut self.log_losses,
            FaultKind::SetBackLog => &mut self.log_restores,
            FaultKind::FailWrite => &mut self.failed_writes,
            FaultKind::UncertainWrite => &mut self.uncertain_writes,
            FaultKind::Fail => &mut self.work_failures,
            FaultKind::Deliver
            | FaultKind::Delay
            | FaultKind::Fire
            | FaultKind::Flush
            | FaultKind::Advance
            | FaultKind::Finish => return None,
        })
    }

    /// Returns whether the budget allows a fault that stops a machine.
    pub fn halts(&self) -> bool {
        self.unbounded || FAULTS.iter().any(|info| info.halts && self.count(info.kind) > 0)
    }

    /// Returns whether the budget allows a message to be lost, duplicated or cut off.
    pub const fn disturbs_network(&self) -> bool {
        self.unbounded || self.losses > 0 || self.duplicates > 0 || self.cuts > 0
    }

    /// Returns whether the budget allows a forced write to fail, or to end with an unknown result.
    pub(crate) const fn fails_writes(&self) -> bool {
        self.failed_writes > 0 || self.uncertain_writes > 0
    }

    /// Returns whether the budget allows any fault or repair.
    pub fn has_faults(&self) -> bool {
        self.unbounded || BUDGET_KINDS.iter().any(|info| self.count(info.kind) > 0)
    }

    /// Returns whether the budget can cause a failure. Ignores repairs, and log faults because they
    /// require a crash.
    pub fn can_fail(&self) -> bool {
        Self { recoveries: 0, heals: 0, log_losses: 0, log_restores: 0, ..*self }.has_faults()
    }

    /// Returns the same budget without any fault or repair.
    pub(crate) const fn without_faults(self) -> Self {
        let Self { timeouts, total_failure, all_votes, partial_cuts, .. } = self;
        Self { timeouts, total_failure, all_votes, partial_cuts, ..Self::NONE }
    }

    /// Returns the budget with the largest count for every kind that is
    /// [unbounded](Self::unbounded).
    #[must_use]
    pub fn with_counts(mut self) -> Self {
        if self.unbounded {
            [self.crashes, self.recoveries, self.losses, self.duplicates, self.cuts, self.heals] =
                [1; 6];
            for info in BUDGET_KINDS {
                if let Some(count @ 1..) = self.count_mut(info.kind) {
                    *count = u8::MAX;
                }
            }
            (self.timeouts, self.total_failure, self.partial_cuts) = (None, true, true);
        }
        Self { unbounded: false, ..self }
    }

    /// Deducts one fault of this kind.
    ///
    /// # Panics
    /// If none is left. Callers must check first.
    pub(crate) fn spend(&mut self, kind: FaultKind) {
        let left = self.count_mut(kind).and_then(|count| {
            *count = count.checked_sub(1)?;
            Some(())
        });
        left.expect("only what is left is spent");
    }
}

/// Formats the non-zero counts, if any: `at most 1 crash, at most 2 lost messages`.
impl core::fmt::Display for Budget {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        self.write(f, "at most ")
    }
}

impl Budget {
    /// Lists the faults as in `1 crash, 2 lost messages`.
    pub fn counts(&self) -> alloc::string::String {
        alloc::format!("{}", core::fmt::from_fn(|f| self.write(f, "")))
    }

    /// Lists the faults, with a qualifier before each count.
    fn write(&self, f: &mut core::fmt::Formatter<'_>, qualifier: &str) -> core::fmt::Result {
        if self.unbounded {
            f.write_str("any number of ")?;
            let counts = self.with_counts();
            let kinds = BUDGET_KINDS.iter().filter(|info| counts.count(info.kind) > 0);
            for (place, info) in kinds.enumerate() {
                write!(f, "{}{}", if place == 0 { "" } else { ", " }, info.many)?;
            }
            return f.write_str(" and timeouts");
        }

        let mut separator = "";
        for info in BUDGET_KINDS {
            let count = self.count(info.kind);
            if count > 0 {
                let noun = if count == 1 { info.one } else { info.many };
                write!(f, "{separator}{qualifier}{count} {noun}")?;
                separator = ", ";
            }
        }
        Ok(())
    }
}
