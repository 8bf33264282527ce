//! Limits on the values in a scenario, which ensure that every run ends.

use alloc::{format, string::String};
use core::str::FromStr;

use coordinator_protocols::protocol::{ProtocolInfo, Setup};

use super::{
    Environment, Intervention, Invalid, Latency, MAX_PATIENCE, MAX_STEPS, MAX_TICK,
    MOST_TIMES_SLOWER, MessageRef, Slow, Trigger,
};
use crate::fault::{bounded, counted, known};

/// The range of a number, and the words that describe it.
#[derive(Clone, Copy)]
pub(super) struct Limit {
    /// The kind of number, with its unit, such as `number of ticks`.
    pub(super) kind: &'static str,
    pub(super) least: u32,
    pub(super) greatest: u32,
}

impl Limit {
    pub(super) const LATENCY: Self = Self::ticks(1, 1_000);
    /// The time that a forced write or local work takes.
    pub(super) const DURATION: Self = Self::ticks(0, 1_000);
    pub(super) const TIMEOUT: Self = Self::ticks(1, 10_000);
    pub(super) const PATIENCE: Self = Self::ticks(1, MAX_PATIENCE);
    pub(super) const SLOWDOWN: Self =
        Self { kind: "number of times", least: 2, greatest: MOST_TIMES_SLOWER as u32 };

    pub(super) const fn ticks(least: u32, greatest: u32) -> Self {
        Self { kind: "number of ticks", least, greatest }
    }

    /// Returns the limit of a number without a unit.
    pub(super) const fn plain(least: u32, greatest: u32) -> Self {
        Self { kind: "number", least, greatest }
    }

    /// Parses a number. The error states the range, which is checked when the scenario is built.
    pub(super) fn parse<N: FromStr>(self, text: &str) -> Result<N, String> {
        let Self { kind, least, greatest } = self;
        text.parse()
            .map_err(|_| format!("`{text}` is not a whole {kind} from {least} to {greatest}"))
    }
}

impl Environment {
    pub(super) fn check(&self, participants: u32) -> Result<(), Invalid> {
        let within = |field, found: u32, Limit { least, greatest, .. }| {
            if (least..=greatest).contains(&found) {
                Ok(())
            } else {
                Err(Invalid::Environment { field, least, greatest, found })
            }
        };

        let (least, greatest) = match self.latency {
            Latency::Constant(ticks) => (ticks, ticks),
            Latency::Uniform(least, greatest) => (least, greatest),
            Latency::Exponential(mean) => (mean, mean),
        };
        within("latency", u32::from(least), Limit::LATENCY)?;
        within("latency", u32::from(greatest), Limit::LATENCY)?;
        if greatest < least {
            return Err(Invalid::Latency { least, greatest });
        }

        within("force-ticks", u32::from(self.force_ticks), Limit::DURATION)?;
        within("work-ticks", u32::from(self.work_ticks), Limit::DURATION)?;
        within("timeout-ticks", u32::from(self.timeout_ticks), Limit::TIMEOUT)?;
        within("patience-ticks", self.patience_ticks, Limit::PATIENCE)?;

        if let Some(Slow { participant, times }) = self.slow {
            within("slow: participant", participant.into(), Limit::plain(1, participants))?;
            within("slow: times", times.into(), Limit::SLOWDOWN)?;
        }

        Ok(())
    }
}

impl Intervention {
    pub(super) fn check(&self, setup: &Setup, info: &ProtocolInfo) -> Result<(), String> {
        self.trigger.check(setup)?;
        self.fault.check(setup, info)
    }
}

impl Trigger {
    pub(super) fn check(&self, setup: &Setup) -> Result<(), String> {
        match self {
            Self::Step(step) => bounded(*step, 0, MAX_STEPS, "a step"),
            Self::Tick(tick) => bounded(*tick, 0, MAX_TICK, "a tick"),
            Self::BeforeWrite { process, nth }
            | Self::AfterWrite { process, nth }
            | Self::AfterSend { process, nth }
            | Self::AfterVote { process, nth }
            | Self::AfterWorkStart { process, nth }
            | Self::AfterWorkEnd { process, nth }
            | Self::AfterTimeout { process, nth }
            | Self::AfterCrash { process, nth }
            | Self::AfterRecovery { process, nth } => {
                known(setup, *process)?;
                counted(*nth)
            }
            Self::Received(MessageRef { copy: 1.., .. }) => {
                Err("a fault cannot be triggered by the arrival of a duplicate: \
                    use the original message as the trigger"
                    .into())
            }
            Self::Sent(message) | Self::Received(message) => message.check(setup),
        }
    }
}
