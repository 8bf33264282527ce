//! Looks for the anomalies that a level allows, after a check has shown that the level keeps its
//! promises.
//!
//! Only runs without faults are searched, each anomaly for a fixed amount of work. Finding nothing
//! therefore proves nothing, and is not reported.

use alloc::{boxed::Box, vec::Vec};

use super::{
    Budget, Check, Exploration, Goal, Method, Query, QueryResult, Target, Timing, Witness,
    strategy::Strategy,
};
use crate::analysis::verdict::Anomaly;

/// The limit on the work for each anomaly, in states.
const STATES: u64 = 50_000;

/// The searches for the anomalies that a level allows.
#[derive(Default)]
pub struct AllowedAnomalies {
    /// The searches that have not finished, last first.
    searches: Vec<(Anomaly, Box<Strategy>)>,
    /// A run for each anomaly that has been found, and whether it is the run of the query's own
    /// scenario.
    pub found: Vec<(Anomaly, Witness, bool)>,
}

impl AllowedAnomalies {
    /// Starts the searches for a finished check. There are none unless it has found no violation of
    /// any property.
    pub fn after(Check { query, target, result, .. }: &Check) -> Self {
        let mut all = Self::default();
        if *result != QueryResult::None || !matches!(target, Target::Violated | Target::Safety) {
            return all;
        }

        for anomaly in Anomaly::allowed(&query.scenario.setup()) {
            let target = Target::Properties([anomaly.id()].into());
            let own = Witness::of(&target, query.scenario.clone(), 0);
            let calm = Query { method: Method::Automatic, ..query.clone() }
                .with_budget(Budget::NONE)
                .with_timing(Timing::Synchronous)
                .with_goal(Goal::of_property(anomaly.id()))
                .with_skip(0);

            if own.reaches(&target) {
                all.found.push((anomaly, own, true));
            } else if let Ok(search) = Strategy::new(&calm, target) {
                all.searches.insert(0, (anomaly, Box::new(search)));
            }
        }
        all
    }

    /// Returns whether the search has ended.
    pub const fn is_finished(&self) -> bool {
        self.searches.is_empty()
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) {
        let Some((anomaly, mut search)) = self.searches.pop() else { return };

        // A fixed slice size makes the result independent of how the caller divides the work.
        for _ in 0..states.div_ceil(256) {
            search.advance(256);
            match search.answer() {
                QueryResult::Unfinished if search.work() < STATES => {}
                QueryResult::Found(run) => return self.found.push((anomaly, *run, false)),
                _ => return,
            }
        }

        self.searches.push((anomaly, search));
    }
}
