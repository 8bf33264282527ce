//! Validates faults independently of any run, and enforces limits so that every run ends.

use alloc::{format, string::String};

use coordinator_protocols::{
    num,
    protocol::{ProcessId, ProcessSet, ProtocolInfo, Setup},
};

use super::{Fault, MAX_TICK, MessageRef, Target};
use crate::program::SetupExt;

impl Fault {
    /// Checks that the fault is possible in some run of the protocol. The error is a sentence
    /// without a full stop.
    pub(crate) fn check(&self, setup: &Setup, info: &ProtocolInfo) -> Result<(), String> {
        if let Some(message) = self.message() {
            message.check(setup)?;
        }

        if let Some(process) = self.process() {
            known(setup, *process)?;
            let works = setup.processes[process.index()].role.works();
            let starts_read_back =
                matches!(self, Self::Rival(_)) && setup.last_reader() == Some(*process);
            if let Target::Worker { otherwise } = self.kind().info().target
                && !works
                && !starts_read_back
            {
                return Err(format!("{} {otherwise}", setup.name(*process)));
            }
        }

        if let Some(design) = setup.design() {
            let applies = match self {
                Self::Fail { process, times } => {
                    *times > 0 && !design.roles()[process.index()].has_memory()
                }
                Self::Deliver(_) | Self::Drop(_) | Self::Duplicate(_) | Self::Delay { .. } => true,
                _ => matches!(
                    self,
                    Self::Crash(_) | Self::Recover(_) | Self::Cut { .. } | Self::Heal
                ),
            };
            if !applies {
                return Err("a design allows only network faults and crashes, and a role with `memory` crashes as a whole".into());
            }
        }

        match self {
            Self::Delay { ticks, .. } => bounded(*ticks, 1, MAX_TICK, "a delay in ticks"),
            Self::Fire { timer, .. } => {
                let timers: u32 = num::bounded(info.timers.len());
                bounded(u32::from(*timer), 0, timers.saturating_sub(1), "a timer index")
            }
            Self::Cut { from, to, .. } => {
                from.into_iter().chain(*to).try_for_each(|process| known(setup, process))?;
                cuts_something(setup, *from, *to)
            }
            Self::Deliver(_)
            | Self::Drop(_)
            | Self::Duplicate(_)
            | Self::Crash(_)
            | Self::Recover(_)
            | Self::Heal
            | Self::Rival(_)
            | Self::Flush(_)
            | Self::Fail { .. }
            | Self::Advance(_)
            | Self::Finish(_)
            | Self::LoseLog(_)
            | Self::SetBackLog { .. }
            | Self::FailWrite(_)
            | Self::UncertainWrite(_) => Ok(()),
        }
    }
}

impl MessageRef {
    /// Checks that the message could exist in some run. The error is a sentence without a full
    /// stop.
    pub(crate) fn check(self, setup: &Setup) -> Result<(), String> {
        known(setup, self.from)?;
        known(setup, self.to)?;
        counted(self.nth)
    }
}

/// Checks that a process belongs to the run.
pub(crate) fn known(setup: &Setup, process: ProcessId) -> Result<(), String> {
    let count = setup.processes.len();
    if process.index() < count {
        return Ok(());
    }
    Err(format!("process number {} is out of range: the run has {count} processes", process.0))
}

pub(crate) fn counted(nth: u16) -> Result<(), String> {
    if nth == 0 {
        return Err("`nth` must be at least 1".into());
    }
    Ok(())
}

pub(crate) fn bounded(found: u32, least: u32, greatest: u32, what: &str) -> Result<(), String> {
    if (least..=greatest).contains(&found) {
        return Ok(());
    }
    Err(format!("{what} must be {least} to {greatest}, not {found}"))
}

fn cuts_something(setup: &Setup, from: ProcessSet, to: ProcessSet) -> Result<(), String> {
    if from.is_empty() || to.is_empty() {
        return Err("a partition needs at least one process on each side".into());
    }

    let mut pairs = from.into_iter().flat_map(|a| to.into_iter().map(move |b| (a, b)));
    if pairs.all(|(a, b)| setup.share_host(a, b)) {
        return Err("processes on the same machine cannot be partitioned from each other".into());
    }
    Ok(())
}
