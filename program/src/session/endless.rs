//! Detects a run that never ends while it is recorded, by the number of replies that it uses.

use std::collections::BTreeMap;

use coordinator_engine::program::wire::Exchange;

use super::describe::situation;
use crate::rules::MAX_STEPS;

/// The number of times that a recording may use one reply, including the simulator's look-aheads.
const MAX_USES: u32 = 10_000;
/// The number of distinct replies of a recording, which a counter would otherwise increase without
/// end.
const MAX_ROWS: usize = 5_000;

/// The state of the detection in one session.
#[derive(Default)]
pub(super) struct EndlessRuns {
    pub(super) is_enabled: bool,
    /// A description of the latest run that was cut off.
    pub(super) message: Option<String>,
    /// The number of uses of each row by the current recording.
    uses: BTreeMap<usize, u32>,
    /// The number of uses since the current recording exceeded a limit.
    excess: u32,
}

impl EndlessRuns {
    /// Counts a use of a row by the current recording.
    pub(super) fn count(&mut self, row: usize, request: &str) {
        if self.excess > 0 {
            self.excess = self.excess.saturating_add(1);
            return;
        }

        let uses = self.uses.entry(row).or_default();
        *uses += 1;
        if self.is_enabled && (*uses > MAX_USES || self.uses.len() > MAX_ROWS) {
            self.excess = 1;
            self.message = Some(format!(
                "A run never ends, so the check was stopped: {} again and again. Look for handlers that keep \
                 answering each other.",
                situation(request)
            ));
        }
    }

    /// Returns the number of uses to report as misses, which make the simulator stop. Their replies
    /// are still given, because it replays its steps.
    pub(super) const fn misses(&self) -> u32 {
        self.excess
    }

    /// Ends the current recording. If it was cut off, returns the line that limits its replays.
    pub(super) fn finish(&mut self) -> Option<Exchange> {
        self.uses.clear();
        let limit =
            || (r#"{"limit":"steps"}"#.into(), format!(r#"{{"steps":{MAX_STEPS}}}"#).into());
        (std::mem::take(&mut self.excess) > 0).then(limit)
    }
}
