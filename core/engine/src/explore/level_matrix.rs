//! The table of isolation levels by anomalies. Each cell is one
//! [search](super::SearchSettings::of_anomaly) of the transactions of a library run.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Level, WorkOutcome};

use crate::{
    analysis::verdict::{Anomaly, Occurrence},
    scenario::{Notes, Scenario, entry},
    simulate::{at_level, in_order, simulate},
};

/// The question of whether an anomaly can occur at a level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelCell {
    /// The level of the store.
    pub level: Level,
    /// The anomaly to search for.
    pub anomaly: Anomaly,
    /// The number of shards.
    pub shards: u8,
}

impl LevelCell {
    /// The numbers of shards for which there is a table.
    pub const SHARDS: [u8; 2] = [1, 2];

    /// Returns the cells of each table in turn, row by row.
    pub fn all() -> Vec<Self> {
        let row = |shards, level| Anomaly::ALL.map(|anomaly| Self { level, anomaly, shards });
        let table = |shards| Level::ALL.into_iter().flat_map(move |level| row(shards, level));
        Self::SHARDS.into_iter().flat_map(table).collect()
    }

    /// Returns the anomaly's library run at this level and size, with its order of statements.
    ///
    /// # Panics
    /// Never: a test builds every cell.
    pub fn example(self) -> Scenario {
        let id = match (self.anomaly, self.shards) {
            (Anomaly::DirtyRead, _) => "kv-uncommitted-read",
            (Anomaly::LostUpdate, _) => "kv-lost-update",
            (Anomaly::ReadSkew, 1) => "kv-read-skew",
            (Anomaly::ReadSkew, _) => "kv-read-skew-across-shards",
            (Anomaly::WriteSkew, 1) => "kv-write-skew",
            (Anomaly::WriteSkew, _) => "kv-write-skew-across-shards",
        };

        let run = simulate(&entry(id).expect("it is in the library").scenario());
        let mut draft = at_level(&run, self.level).expect("it is a run of a built-in store").draft;
        if draft.votes.len() != usize::from(self.shards) {
            draft.votes.resize(self.shards.into(), WorkOutcome::Done);
            draft.notes = Notes::default();
        }
        draft.build().expect("every level runs the script")
    }

    /// Returns the run that best shows the anomaly, given the one that the search found.
    ///
    /// That is the [example](Self::example) if it has the anomaly, because the other cells of the
    /// column play the same order. Otherwise it is the witness, with an order of statements instead
    /// of its reorderings if that keeps the anomaly.
    pub fn shown(self, witness: Scenario) -> Scenario {
        let has_anomaly = |run: &Scenario| {
            let trace = simulate(run);
            Occurrence::all(&trace, trace.len()).iter().any(|it| it.anomaly == self.anomaly)
        };
        let example = Some(self.example()).filter(has_anomaly);
        example.or_else(|| in_order(&simulate(&witness)).filter(has_anomaly)).unwrap_or(witness)
    }
}
