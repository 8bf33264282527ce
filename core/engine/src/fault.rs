//! Defines each kind of fault, including its name, target and search budget.
//!
//! A [`Fault`] is the action of an intervention. Worlds ([`crate::world::Action::Fault`]), traces
//! and searches use the same type, and differ only in how they refer to messages. Budgets, the CLI
//! and the JavaScript module read the list of kinds from [`FAULTS`]. Searches and the web menu use
//! that table to find the disk faults ([`Target::Log`], [`Target::Write`]). The behaviour, wording
//! and drawing of each kind are implemented in code; core/RECIPES.md lists the places to change.
//!
//! Some kinds are not failures: a [`Nature::Repair`] ends a failure, and a [`Nature::Order`]
//! changes the timing of an event that would have happened anyway.
//!
//! The docs of [`Fault`] are the descriptions in `docs/scenario.schema.json`.

mod action_error;
mod check;
mod info;
mod kinds;
mod message_ref;

use core::convert::Infallible;

use coordinator_protocols::protocol::{ProcessId, ProcessSet};
use serde::{Deserialize, Serialize};

pub use action_error::ActionError;
pub(crate) use check::{bounded, counted, known};
pub use info::{BudgetInfo, FaultInfo, Nature, Target};
pub use kinds::{BUDGET_KINDS, Budget, FAULTS, FaultKind};
pub use message_ref::{Label, MessageRef};

/// The latest time that an intervention may name, and the longest delay, in ticks.
pub const MAX_TICK: u32 = 10_000_000;

/// The action that an intervention performs. `P` identifies a process, `S` a set of processes and `M` a message.
///
/// Links encode the variant order, so only append new variants. The variant names are scenario file keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(
    test,
    derive(schemars::JsonSchema),
    schemars(description = "The action that an intervention performs.")
)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields, rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum Fault<P = ProcessId, S = ProcessSet, M = MessageRef<P>> {
    /// Delivers a message now, ahead of messages that were due earlier.
    Deliver(M),
    /// Drops a message.
    Drop(M),
    /// Duplicates a message.
    Duplicate(M),
    /// Delays a message.
    Delay {
        /// The message to delay.
        message: M,
        /// The extra delay, in ticks.
        ticks: u32,
    },
    /// Crashes a process and all other processes on its machine.
    Crash(P),
    /// Restarts a crashed process, and all other processes on its machine, from their logs.
    Recover(P),
    /// Fires an armed timer now.
    Fire {
        /// The process that owns the timer.
        process: P,
        /// The index of the timer in the protocol's list of timers.
        timer: u8,
    },
    /// Cuts the network links between two groups of processes.
    Cut {
        /// The senders whose messages are blocked.
        from: S,
        /// The receivers that they can no longer reach.
        to: S,
        /// Whether the opposite direction is also cut.
        both_ways: bool,
    },
    /// Restores all network links.
    Heal,
    /// Starts a rival transaction that requests the same rows and waits while they are locked.
    Rival(P),
    /// Flushes a process's unforced writes to stable storage.
    Flush(P),
    /// Makes a process's next attempts at local work fail. A failed attempt has no effect and can be retried.
    Fail {
        /// The process whose work fails.
        process: P,
        /// The number of attempts that fail, or 0 for all future attempts.
        times: u16,
    },
    /// Executes a process's next effect now, ahead of effects that were due earlier.
    Advance(P),
    /// Finishes a process's oldest pending local work now.
    Finish(P),
    /// Erases the log of a crashed process, so that it restarts with no records.
    LoseLog(P),
    /// Truncates the log of a crashed process, as if an older backup had been restored.
    SetBackLog {
        /// The process that owns the log.
        process: P,
        /// The number of records to keep, from the start of the log.
        records: u16,
    },
    /// Fails the forced write that a process is about to perform, which crashes the process.
    FailWrite(P),
    /// Reports a pending forced write as failed although it reaches the disk. The process crashes and finds the
    /// record when it restarts.
    UncertainWrite(P),
}

impl<P, S, M> Fault<P, S, M> {
    /// Returns whether this is a fault, a repair or a reordering.
    pub const fn nature(&self) -> Nature {
        self.kind().info().nature
    }

    /// Returns the kind of fault.
    pub const fn kind(&self) -> FaultKind {
        match self {
            Self::Deliver(_) => FaultKind::Deliver,
            Self::Drop(_) => FaultKind::Drop,
            Self::Duplicate(_) => FaultKind::Duplicate,
            Self::Delay { .. } => FaultKind::Delay,
            Self::Crash(_) => FaultKind::Crash,
            Self::Recover(_) => FaultKind::Recover,
            Self::Fire { .. } => FaultKind::Fire,
            Self::Cut { .. } => FaultKind::Cut,
            Self::Heal => FaultKind::Heal,
            Self::Rival(_) => FaultKind::Rival,
            Self::Flush(_) => FaultKind::Flush,
            Self::Fail { .. } => FaultKind::Fail,
            Self::Advance(_) => FaultKind::Advance,
            Self::Finish(_) => FaultKind::Finish,
            Self::LoseLog(_) => FaultKind::LoseLog,
            Self::SetBackLog { .. } => FaultKind::SetBackLog,
            Self::FailWrite(_) => FaultKind::FailWrite,
            Self::UncertainWrite(_) => FaultKind::UncertainWrite,
        }
    }

    /// Returns the numeric argument, if any: ticks, a timer index, a repeat count or a record count.
    pub const fn number(&self) -> Option<u32> {
        match self {
            Self::Delay { ticks, .. } => Some(*ticks),
            Self::Fire { timer, .. } => Some(*timer as u32),
            Self::Fail { times: number, .. } | Self::SetBackLog { records: number, .. } => {
                Some(*number as u32)
            }
            Self::Deliver(_)
            | Self::Drop(_)
            | Self::Duplicate(_)
            | Self::Crash(_)
            | Self::Recover(_)
            | Self::Cut { .. }
            | Self::Heal
            | Self::Rival(_)
            | Self::Flush(_)
            | Self::Advance(_)
            | Self::Finish(_)
            | Self::LoseLog(_)
            | Self::FailWrite(_)
            | Self::UncertainWrite(_) => None,
        }
    }

    /// Returns the target process, if any.
    pub const fn process(&self) -> Option<&P> {
        match self {
            Self::Crash(process)
            | Self::Recover(process)
            | Self::Fire { process, .. }
            | Self::Rival(process)
            | Self::Flush(process)
            | Self::Fail { process, .. }
            | Self::Advance(process)
            | Self::Finish(process)
            | Self::LoseLog(process)
            | Self::SetBackLog { process, .. }
            | Self::FailWrite(process)
            | Self::UncertainWrite(process) => Some(process),
            Self::Deliver(_)
            | Self::Drop(_)
            | Self::Duplicate(_)
            | Self::Delay { .. }
            | Self::Cut { .. }
            | Self::Heal => None,
        }
    }

    /// Returns the target message, if any.
    pub const fn message(&self) -> Option<&M> {
        match self {
            Self::Deliver(message)
            | Self::Drop(message)
            | Self::Duplicate(message)
            | Self::Delay { message, .. } => Some(message),
            Self::Crash(_)
            | Self::Recover(_)
            | Self::Fire { .. }
            | Self::Cut { .. }
            | Self::Heal
            | Self::Rival(_)
            | Self::Flush(_)
            | Self::Fail { .. }
            | Self::Advance(_)
            | Self::Finish(_)
            | Self::LoseLog(_)
            | Self::SetBackLog { .. }
            | Self::FailWrite(_)
            | Self::UncertainWrite(_) => None,
        }
    }

    /// Returns a mutable reference to the target message, if any.
    pub const fn message_mut(&mut self) -> Option<&mut M> {
        match self {
            Self::Deliver(message)
            | Self::Drop(message)
            | Self::Duplicate(message)
            | Self::Delay { message, .. } => Some(message),
            Self::Crash(_)
            | Self::Recover(_)
            | Self::Fire { .. }
            | Self::Cut { .. }
            | Self::Heal
            | Self::Rival(_)
            | Self::Flush(_)
            | Self::Fail { .. }
            | Self::Advance(_)
            | Self::Finish(_)
            | Self::LoseLog(_)
            | Self::SetBackLog { .. }
            | Self::FailWrite(_)
            | Self::UncertainWrite(_) => None,
        }
    }

    /// Converts the fault's references to processes, process sets and messages.
    ///
    /// # Errors
    /// Returns the first error from the three conversions.
    pub fn try_map<Q, T, N, E>(
        &self,
        process: &impl Fn(&P) -> Result<Q, E>,
        set: &impl Fn(&S) -> Result<T, E>,
        message: &impl Fn(&M) -> Result<N, E>,
    ) -> Result<Fault<Q, T, N>, E> {
        Ok(match self {
            Self::Deliver(it) => Fault::Deliver(message(it)?),
            Self::Drop(it) => Fault::Drop(message(it)?),
            Self::Duplicate(it) => Fault::Duplicate(message(it)?),
            Self::Delay { message: it, ticks } => {
                Fault::Delay { message: message(it)?, ticks: *ticks }
            }
            Self::Crash(it) => Fault::Crash(process(it)?),
            Self::Recover(it) => Fault::Recover(process(it)?),
            Self::Fire { process: it, timer } => {
                Fault::Fire { process: process(it)?, timer: *timer }
            }
            Self::Cut { from, to, both_ways } => {
                Fault::Cut { from: set(from)?, to: set(to)?, both_ways: *both_ways }
            }
            Self::Heal => Fault::Heal,
            Self::Rival(it) => Fault::Rival(process(it)?),
            Self::Flush(it) => Fault::Flush(process(it)?),
            Self::Fail { process: it, times } => {
                Fault::Fail { process: process(it)?, times: *times }
            }
            Self::Advance(it) => Fault::Advance(process(it)?),
            Self::Finish(it) => Fault::Finish(process(it)?),
            Self::LoseLog(it) => Fault::LoseLog(process(it)?),
            Self::SetBackLog { process: it, records } => {
                Fault::SetBackLog { process: process(it)?, records: *records }
            }
            Self::FailWrite(it) => Fault::FailWrite(process(it)?),
            Self::UncertainWrite(it) => Fault::UncertainWrite(process(it)?),
        })
    }
}

/// A disk fault, which never refers to a message.
pub type DiskFault = Fault<ProcessId, ProcessSet, Infallible>;

impl DiskFault {
    /// Converts a disk fault to a fault with any message type.
    pub fn widened<M>(&self) -> Fault<ProcessId, ProcessSet, M> {
        match self.try_map_message(|never| match *never {}) {
            Ok(fault) => fault,
            Err::<_, Infallible>(never) => match never {},
        }
    }
}

impl<M> Fault<ProcessId, ProcessSet, M> {
    /// Converts the fault's message reference.
    ///
    /// # Errors
    /// Returns any error from `message`.
    pub fn try_map_message<N, E>(
        &self,
        message: impl Fn(&M) -> Result<N, E>,
    ) -> Result<Fault<ProcessId, ProcessSet, N>, E> {
        self.try_map(&|process| Ok(*process), &|set| Ok(*set), &message)
    }
}

#[cfg(test)]
mod tests {
    use alloc::{format, string::ToString};

    use super::*;

    #[test]
    fn every_kind_stands_at_its_place_and_has_its_own_names() {
        for (place, info) in FAULTS.iter().enumerate() {
            assert_eq!(info.kind as usize, place);
            assert!(FAULTS[..place].iter().all(|other| other.id != info.id), "{}", info.id);
            let budgeted = BUDGET_KINDS.iter().filter(|it| it.kind == info.kind).count();
            assert_eq!(budgeted, usize::from(info.budget.is_some()), "{}", info.id);
            let counted = Budget::default().count_mut(info.kind).is_some();
            assert_eq!(counted, info.budget.is_some(), "{}", info.id);
        }
    }

    #[test]
    fn a_key_of_a_file_is_the_id_of_its_kind() {
        let (p, s) = (ProcessId(1), ProcessSet::one(ProcessId(2)));
        let m = MessageRef::new(ProcessId(0), p, 1);
        let all: [Fault; FaultKind::COUNT] = [
            Fault::Deliver(m),
            Fault::Drop(m),
            Fault::Duplicate(m),
            Fault::Delay { message: m, ticks: 1 },
            Fault::Crash(p),
            Fault::Recover(p),
            Fault::Fire { process: p, timer: 0 },
            Fault::Cut { from: ProcessSet::one(p), to: s, both_ways: true },
            Fault::Heal,
            Fault::Rival(p),
            Fault::Flush(p),
            Fault::Fail { process: p, times: 1 },
            Fault::Advance(p),
            Fault::Finish(p),
            Fault::LoseLog(p),
            Fault::SetBackLog { process: p, records: 1 },
            Fault::FailWrite(p),
            Fault::UncertainWrite(p),
        ];
        for (fault, info) in all.iter().zip(&FAULTS) {
            assert_eq!(fault.kind(), info.kind);
            let named: Result<Fault<u8, u128>, ()> =
                fault.try_map(&|id| Ok(id.0), &|set| Ok(set.bits()), &|message| {
                    message.try_map(&|id| Ok(id.0))
                });
            let text = serde_json::to_string(&named.expect("everything has a number"));
            let text = text.expect("it is data");
            assert!(
                text.starts_with(&format!("{{\"{}\"", info.id)) || text == "\"heal\"",
                "{text}"
            );
        }
    }

    #[test]
    fn the_fields_of_a_budget_are_its_keys() {
        let text = serde_json::to_string(&Budget::default()).expect("it is data");
        for info in BUDGET_KINDS {
            assert!(text.contains(&format!("\"{}\":0", info.key)), "{}", info.key);
            assert_eq!(info.id.replace('-', "_"), info.key);
        }
    }

    #[test]
    fn a_budget_says_what_it_allows() {
        let budget = Budget { crashes: 1, losses: 2, ..Budget::default() };
        assert_eq!(budget.to_string(), "at most 1 crash, at most 2 lost messages");
        assert_eq!(Budget::default().to_string(), "");
    }
}
