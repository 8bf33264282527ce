//! Replays a store's anomaly on one database, to tell whether it needs several shards.

use alloc::string::String;

use coordinator_engine::{
    analysis::verdict::Verdict,
    fault::Nature,
    simulate::{on_one_shard, simulate},
    trace::Trace,
};
use coordinator_protocols::protocol::{Level, ProcessSet, WorkOutcome};
use serde::Serialize;

use crate::story::{
    facts::mistake,
    outcome::{
        Ending,
        store::{Flaw, Store},
    },
    replay::link,
};

/// A replay on one shard, which lacks the anomaly of the original run. It covers one order of statements, not all of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct OneShard {
    /// The result of the replay, as a sentence.
    pub sentence: String,
    /// A link to the replay.
    pub link: String,
}

impl OneShard {
    /// Replays a run of a built-in store. Returns `None` unless it has ended at `cursor`, with an anomaly that the
    /// replay lacks.
    pub fn at(trace: &Trace, cursor: u32) -> Option<Self> {
        if cursor != trace.len() || Level::of(&trace.setup).is_none() {
            return None;
        }
        Self::of(&Store::of(trace, &Verdict::at(trace, cursor))?)
    }

    pub(crate) fn of(run: &Store<'_>) -> Option<Self> {
        let scenario = &run.trace.scenario;
        let shards: ProcessSet = run.history.rows.iter().map(|row| row.shard).collect();
        // The cause of a mistake's anomaly is the mistake.
        if run.harm.is_none() || shards.len() < 2 || mistake::has_bug(run.trace) {
            return None;
        }

        let trace = simulate(&on_one_shard(run.trace)?);
        let verdict = Verdict::at(&trace, trace.len());
        let is_clean = trace.refused.is_empty()
            && Ending::of(&trace, &verdict).is_settled()
            && Flaw::even_if_blocked(&trace, &verdict).is_none();

        // A fault or a refusal hits other transactions on one shard, which could remove the anomaly
        // by itself.
        let is_calm = scenario.votes.iter().all(|vote| *vote == WorkOutcome::Done)
            && scenario.interventions.iter().all(|own| own.fault.nature() == Nature::Order);
        let is_comparable =
            is_calm || Store::of(&trace, &verdict)?.history.committed() == run.history.committed();

        if !is_clean || !is_comparable {
            return None;
        }

        Some(Self {
            sentence: "On one database, the same order of statements has no anomaly.".into(),
            link: link(&trace.scenario, &trace),
        })
    }
}
