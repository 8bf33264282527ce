//! Detects the first failure of a run, after which a protocol is allowed to abort.
//!
//! A timeout counts as a failure only if it fires early, while another event is pending or another
//! timer is due first. If every timeout counted, a protocol could satisfy non-triviality by simply
//! waiting and then aborting.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Names, ProcessId, ProcessSet, ProtocolInfo};

use super::NonTriviality;
use crate::{event::Event, heap};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Disturbance {
    /// Nothing has failed.
    None {
        /// The length of each kind of timer, in timeouts.
        lengths: Vec<u8>,
        /// For each process and kind of timer, the timeouts left until it is due; `None` if it is
        /// not armed.
        timers: Vec<Vec<Option<u8>>>,
    },
    /// A failure occurred in `step`. `timeout` equals `step` for an early timeout and is 0
    /// otherwise. A search records every step as 0, so unlike a flag, this encoding adds no search
    /// states.
    Since { step: u32, timeout: u32 },
}

impl Disturbance {
    pub(super) fn new(info: &ProtocolInfo, processes: usize) -> Self {
        let lengths: Vec<u8> = info.timers.iter().map(|timer| timer.timeouts).collect();
        Self::None { timers: alloc::vec![alloc::vec![None; lengths.len()]; processes], lengths }
    }

    pub(super) fn observe(&mut self, event: &Event, step: u32) {
        let Self::None { lengths, timers } = self else { return };
        let mut replace = |process: ProcessId, kind: u8, left| {
            core::mem::replace(timers.get_mut(process.index())?.get_mut(usize::from(kind))?, left)
        };

        match *event {
            Event::Armed { process, timer } => {
                replace(process, timer.kind, lengths.get(usize::from(timer.kind)).copied());
            }
            Event::Disarmed { process, kind } => {
                replace(process, kind, None);
            }
            Event::TimedOut { process, timer } => {
                let left = replace(process, timer.kind, None);
                if left != Some(0) {
                    *self = Self::Since { step, timeout: step };
                }
            }
            Event::Crashed { .. } | Event::Cut { .. } | Event::Lost { .. } => self.fail(step),
            _ => {}
        }
    }

    /// Records a failure, unless there was an earlier one.
    pub(super) fn fail(&mut self, step: u32) {
        if !self.has_occurred() {
            *self = Self::Since { step, timeout: 0 };
        }
    }

    /// Lets time pass until the next timer is due.
    pub(super) fn wait(&mut self) {
        let Self::None { timers, .. } = self else { return };
        let next = timers.iter().flatten().flatten().copied().min().unwrap_or(0);
        timers.iter_mut().flatten().flatten().for_each(|left| *left -= next);
    }

    pub(super) const fn has_occurred(&self) -> bool {
        matches!(self, Self::Since { .. })
    }

    /// Returns the reason why non-triviality does not apply, given the processes whose work was
    /// refused.
    pub(super) const fn excuse_with(&self, refused: ProcessSet) -> Option<NonTriviality> {
        match *self {
            Self::None { .. } if refused.is_empty() => None,
            Self::None { .. } => Some(NonTriviality::VotedNo(refused)),
            Self::Since { step, timeout: 0 } => Some(NonTriviality::Failure(step)),
            Self::Since { step, .. } => Some(NonTriviality::Timeout(step)),
        }
    }

    pub(super) fn rename(&mut self, names: &Names) {
        if let Self::None { timers, .. } = self {
            *timers = names.reordered(timers);
        }
    }

    /// Returns the bytes that this has allocated.
    pub(super) fn heap_bytes(&self) -> usize {
        match self {
            Self::None { lengths, timers } => heap::of(lengths) + heap::of_nested(timers, heap::of),
            Self::Since { .. } => 0,
        }
    }
}
