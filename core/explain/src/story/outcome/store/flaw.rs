//! Selects the anomaly that the explanation of a store's run is about.

use alloc::{string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        narrate::capitalized,
        verdict::{Anomaly, Conflict, Occurrence, Reason, TransactionReason, Verdict},
    },
    trace::Trace,
};
use coordinator_protocols::protocol::{Level, PropertyId};

use crate::story::outcome::violation;

/// A failure of isolation, whether or not the level promises to prevent it.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Flaw {
    Named(Occurrence),
    /// A cycle of conflicts that is none of the named anomalies.
    Cycle(Vec<Conflict>),
}

impl Flaw {
    /// Returns the flaw of a built-in store's run. If the verdict has a violation, this is the flaw
    /// behind it, or `None` if the property is not about isolation. A run that ends blocked without
    /// a violation has no flaw, because its explanation is about the blocking.
    pub(crate) fn of(trace: &Trace, verdict: &Verdict) -> Option<Self> {
        if !verdict.blocked.is_empty() && violation(verdict).is_none() {
            return None;
        }
        Self::even_if_blocked(trace, verdict)
    }

    /// Like [`Self::of`], but also returns the flaw of a run that ends blocked.
    pub(crate) fn even_if_blocked(trace: &Trace, verdict: &Verdict) -> Option<Self> {
        Level::of(&trace.setup)?;
        let all = Occurrence::all(trace, trace.len());

        let first = |is_match: &dyn Fn(&Occurrence) -> bool| {
            let found = all.iter().copied().find(is_match)?;
            if found.anomaly != Anomaly::LostUpdate {
                return Some(Self::Named(found));
            }

            // Of several lost updates, the last one leaves the final value.
            let same =
                all.iter().filter(|other| (other.anomaly, other.key) == (found.anomaly, found.key));
            same.max_by_key(|other| other.step).copied().map(Self::Named)
        };
        let is_dirty = |found: &Occurrence| found.anomaly == Anomaly::DirtyRead;
        let among_committed = || first(&|found| !is_dirty(found)).or_else(|| Self::cycle(trace));

        let Some(property) = violation(verdict) else {
            return among_committed().or_else(|| first(&is_dirty));
        };
        match property.reason {
            Reason::Anomaly(Occurrence { anomaly, .. }) => first(&|found| found.anomaly == anomaly),
            Reason::Transactions(TransactionReason::Cycle(_)) => among_committed(),
            Reason::Transactions(TransactionReason::DirtyRead { reader, key, writer, .. }) => {
                first(&|found| {
                    is_dirty(found)
                        && (found.reader, found.key, found.writer) == (reader, key, writer)
                })
            }
            _ => None,
        }
    }

    fn cycle(trace: &Trace) -> Option<Self> {
        Verdict::asking(trace, trace.len(), &[PropertyId::Serialisability.code()])
            .property(PropertyId::Serialisability)?
            .reason
            .cycle()
            .map(Self::Cycle)
    }

    pub(crate) const fn anomaly(&self) -> Option<Anomaly> {
        if let Self::Named(occurrence) = self { Some(occurrence.anomaly) } else { None }
    }

    /// Returns the name as a label, such as `Lost update`.
    pub(crate) fn label(&self) -> String {
        capitalized(self.anomaly().map_or("not serialisable", Anomaly::name))
    }
}
