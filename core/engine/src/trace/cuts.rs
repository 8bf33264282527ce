//! The partitions of a run and their durations.

use alloc::vec::Vec;

use coordinator_protocols::protocol::ProcessSet;

use super::Trace;
use crate::event::Event;

/// An interval in which messages from some processes cannot reach others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cut {
    /// The senders.
    pub from: ProcessSet,
    /// The receivers.
    pub to: ProcessSet,
    /// Whether the reverse direction is cut too.
    pub both_ways: bool,
    /// The first cursor at which the cut is in effect.
    pub since: u32,
    /// The first cursor at which the cut is healed, or `None` if it lasts to the end of the run.
    pub until: Option<u32>,
}

impl Trace {
    /// Returns all cuts of the run, ordered by start.
    pub fn cuts(&self) -> Vec<Cut> {
        let mut cuts: Vec<Cut> = Vec::new();
        for step in 0..self.len() {
            let cursor = step + 1;
            for event in self.events_of(step) {
                match event {
                    Event::Cut { from, to } => match cuts.last_mut() {
                        Some(last) if (last.to, last.from, last.since) == (*from, *to, cursor) => {
                            last.both_ways = true;
                        }
                        _ => {
                            let (from, to, since) = (*from, *to, cursor);
                            cuts.push(Cut { from, to, both_ways: false, since, until: None });
                        }
                    },
                    Event::Healed => cuts.iter_mut().for_each(|cut| {
                        cut.until.get_or_insert(cursor);
                    }),
                    _ => {}
                }
            }
        }

        cuts
    }
}
