//! Reports what a weak isolation level leaves out of a run's verdict.

use alloc::{string::String, vec::Vec};

use coordinator_engine::analysis::verdict::{Promise, Ruling};
use serde::Serialize;

use super::Played;

/// The promise of a level that is weaker than serialisable, and the properties that it does not include.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(rename = "Isolation"))]
pub struct IsolationReport {
    /// The display name of the level.
    pub level: &'static str,
    /// A sentence that states which anomalies the level prevents, and which it allows.
    pub promise: String,
    /// The property of each allowed anomaly, and then `SER`.
    pub unpromised: Vec<UnpromisedProperty>,
}

/// A property that a level does not promise, and whether a run keeps it anyway.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct UnpromisedProperty {
    /// The id, such as `LOST-UPDATE`.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
    /// `true` unless the run violates the property.
    pub holds: bool,
    /// The reason, as a sentence.
    pub why: String,
}

impl IsolationReport {
    /// Creates the report for a run, or returns `None` if the run's verdict leaves nothing out.
    pub fn of(Played { trace, cursor, .. }: &Played) -> Option<Self> {
        let promise = Promise::of(&trace.setup)?;
        let unpromised = promise.unpromised(trace, *cursor).into_iter().map(|it| {
            let holds = it.ruling != Ruling::Violated;
            UnpromisedProperty { id: it.id, name: it.name, holds, why: it.why }
        });
        let level = promise.name();
        Some(Self { level, promise: promise.sentence(), unpromised: unpromised.collect() })
    }
}
