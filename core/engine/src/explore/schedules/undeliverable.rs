//! Recognises messages that can never arrive.
//!
//! A message is undeliverable if its receiver is down and no recovery is left, or if the link is
//! cut in both directions and no heal is left. All that can happen to it is to be lost, which has
//! two effects:
//!
//! - The monitor counts a failure. It has already counted the crash or the cut.
//! - The pair of processes is recorded, so that a synchronous timer of either one can fire. A timer
//!   already treats a process as missing if it is down, or if it cannot reach the waiting process,
//!   and a process that is down has no timers.
//!
//! The message and the record can therefore be discarded. A one-way cut does not qualify, because
//! the sender can still hear the receiver, and only the recorded loss lets the sender's timer fire.

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::conditions::Conditions;

impl Conditions {
    /// Returns whether a message can never arrive. `gone` holds the processes that are down and
    /// cannot restart.
    pub(super) fn is_undeliverable(
        &self,
        gone: ProcessSet,
        from: ProcessId,
        to: ProcessId,
    ) -> bool {
        gone.contains(to)
            || (!self.cuts.is_empty()
                && self.left.heals == 0
                && !self.connects(from, to)
                && !self.connects(to, from))
    }

    /// Returns whether a recorded loss between two processes can no longer affect a timer.
    pub(super) fn is_severed(&self, gone: ProcessSet, from: ProcessId, to: ProcessId) -> bool {
        gone.contains(from) || self.is_undeliverable(gone, from, to)
    }

    /// Returns whether a loss from `from` to `to` is recorded, or could be later, given that `to`
    /// is up and that no process can stop any more.
    pub(super) fn may_record_loss(&self, from: ProcessId, to: ProcessId) -> bool {
        self.may_lose_any() || !self.connects(from, to) || self.lost.contains(&(from, to))
    }

    /// Returns whether the budget allows a fault that loses any message.
    pub(super) const fn may_lose_any(&self) -> bool {
        self.left.losses > 0 || self.left.cuts > 0
    }
}
