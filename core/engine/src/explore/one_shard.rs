//! Repeats a search on one shard, after it has found an anomaly on several.

use alloc::boxed::Box;

use coordinator_checker::Progress;
use coordinator_protocols::protocol::{Level, PropertyId, WorkOutcome};

use super::{
    Check, Exploration, Query, QueryResult, Witness, early_timeouts::has_early_timeout,
    strategy::Strategy,
};
use crate::{
    analysis::verdict::Anomaly,
    fault::Nature,
    scenario::{Draft, Environment, Notes},
    simulate::{on_one_shard, simulate},
};

/// The search of a store's script on one shard, with the same goal, faults and timing.
pub struct OneShardSearch {
    /// The query, with all keys on one shard.
    pub query: Query,
    search: Option<Box<Strategy>>,
    /// The result so far.
    pub result: QueryResult,
}

impl OneShardSearch {
    /// Starts the search for a finished check, if that has found an anomaly of a built-in store
    /// with several shards. There is none if a replay already shows that one shard is enough.
    pub fn after(check: &Check) -> Option<Self> {
        let QueryResult::Found(run) = &check.result else { return None };
        let is_anomaly = run.property.is_some_and(|id| {
            id == PropertyId::Serialisability.code() || Anomaly::named(id).is_some()
        });
        let scenario = &check.query.scenario;
        if !is_anomaly
            || (check.is_replayed && has_failure(run))
            || scenario.votes.len() < 2
            || Level::of(&scenario.setup()).is_none()
        {
            return None;
        }

        let draft = Draft {
            votes: [WorkOutcome::Done].into(),
            interventions: [].into(),
            notes: Notes::default(),
            environment: Environment { slow: None, ..scenario.environment },
            ..scenario.draft()
        };
        let query = Query { scenario: draft.build().ok()?, ..check.query.clone() }.with_skip(0);
        let target = query.target().ok()?;
        let replay = on_one_shard(&simulate(&run.scenario));
        if replay.is_some_and(|replay| Witness::of(&target, replay, 0).reaches(&target)) {
            return None;
        }

        let search = Some(Box::new(Strategy::new(&query, target).ok()?));
        Some(Self { query, search, result: QueryResult::Unfinished })
    }

    /// Returns whether the search has ended.
    pub const fn is_finished(&self) -> bool {
        self.search.is_none()
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) -> Option<Progress> {
        let search = self.search.as_mut()?;
        let progress = search.advance(states);
        self.result = search.answer();
        if self.result != QueryResult::Unfinished {
            self.search = None;
        }
        Some(progress)
    }
}

/// Returns whether a run has a fault or an early timeout. The search may not allow those of a
/// replayed run, and could then miss the anomaly for that reason alone.
fn has_failure(run: &Witness) -> bool {
    let mut faults = run.scenario.interventions.iter().map(|it| it.fault.kind().info().nature);
    faults.any(|nature| nature != Nature::Order) || has_early_timeout(run)
}
