//! Draws a bar on a lane while its process is in doubt or blocked.

use alloc::vec;

use super::{Drawing, GAP, STEP, column, width};
use crate::protocol::ProcessId;

/// The distance between repeated labels on a long span.
const AGAIN: u32 = 12 * STEP;

impl Drawing<'_> {
    /// Draws a labelled bar on a lane while its process is in doubt or blocked.
    pub(super) fn spans(&mut self) {
        let trace = self.trace;
        let mut since = vec![(0, None); trace.setup.processes.len()];
        let mut snapshot = trace.snapshot(0);
        for cursor in 0..=trace.len() + 1 {
            if let Some(step) = cursor.checked_sub(1).filter(|step| *step < trace.len()) {
                trace.events_of(step).iter().for_each(|event| snapshot.apply(event));
            }
            for id in trace.setup.ids() {
                let now = if cursor > trace.len() {
                    None
                } else if trace.blocked_at(cursor).contains(id) {
                    Some(("blocked", "blocked"))
                } else {
                    snapshot.processes[id.index()].in_doubt().then_some(("doubt", "in doubt"))
                };
                let (from, was) = since[id.index()];
                if now != was {
                    since[id.index()] = (cursor, now);
                    if let Some((class, words)) = was {
                        self.span(id, (column(from), column(cursor)), class, words);
                    }
                }
            }
        }
    }

    fn span(&mut self, process: ProcessId, (from, to): (u32, u32), class: &str, words: &str) {
        let y = self.lane(process);
        self.put(format_args!(
            "<rect class=\"{class}\" x=\"{from}\" y=\"{}\" width=\"{}\" height=\"6\"/>",
            y - 3,
            to - from
        ));
        let mut x = from + GAP;
        while x + width(words) <= to {
            x += if self.try_label(x, (x, y + 4), "", words) { AGAIN } else { GAP };
        }
    }
}
