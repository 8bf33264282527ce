//! Describes what a level that is weaker than serialisable promises, so that its verdict never
//! reads as plain "safe".

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::{
    protocol::{Level, Setup},
    words::list,
};

use super::Anomaly;
use crate::{
    analysis::verdict::{ON_REQUEST, Property, Verdict},
    trace::Trace,
};

/// The guarantee of a store that allows some anomalies by design. Its verdict covers only this
/// guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promise {
    level: Level,
    shards: u8,
}

impl Promise {
    /// Returns the promise of a run's store, or `None` if the run is judged by the properties of
    /// its family.
    pub fn of(setup: &Setup) -> Option<Self> {
        let level = Level::of(setup).filter(|it| it.is_multiversion())?;
        Some(Self { level, shards: setup.participants })
    }

    /// Returns the store's level.
    pub const fn level(self) -> Level {
        self.level
    }

    /// Returns the display name of the store's level.
    pub const fn name(self) -> &'static str {
        self.level.name_with(self.shards)
    }

    /// Returns whether the store promises to prevent an anomaly.
    pub const fn prevents(self, anomaly: Anomaly) -> bool {
        anomaly.is_prevented_by(self.level, self.shards)
    }

    /// Returns the anomalies that the store allows. There is at least one.
    pub fn allowed(self) -> Vec<Anomaly> {
        Anomaly::ALL.into_iter().filter(|it| !self.prevents(*it)).collect()
    }

    /// Lists the anomalies that the store allows, as in `read skew and write skew`.
    pub fn allowed_in_words(self) -> String {
        self.listed(false)
    }

    /// States what the store prevents and what it allows, in a sentence.
    pub fn sentence(self) -> String {
        let (name, prevented, allowed) = (self.name(), self.listed(true), self.listed(false));
        format!("{name} is not serialisable: it prevents {prevented}, but allows {allowed}.")
    }

    /// Returns the counterpart of [`FamilyInfo::promise`](coordinator_protocols::protocol::FamilyInfo::promise).
    pub fn summary(self) -> String {
        format!("all or nothing, but allows {}", self.listed(false))
    }

    /// Evaluates the properties that the store does not promise, over the first `cursor` steps of
    /// its run: each allowed anomaly, and then `SER`.
    pub fn unpromised(self, trace: &Trace, cursor: u32) -> Vec<Property> {
        let verdict = Verdict::asking(trace, cursor, &ON_REQUEST);
        let is_promised = |id: &str| Anomaly::named(id).is_some_and(|it| self.prevents(it));
        let ids = ON_REQUEST.into_iter().filter(|id| !is_promised(id));
        ids.filter_map(|id| verdict.property(id).cloned()).collect()
    }

    fn listed(self, is_prevented: bool) -> String {
        let anomalies = Anomaly::ALL.into_iter().filter(|it| self.prevents(*it) == is_prevented);
        let plural = |anomaly| match anomaly {
            Anomaly::DirtyRead => "dirty reads",
            Anomaly::LostUpdate => "lost updates",
            Anomaly::ReadSkew | Anomaly::WriteSkew => anomaly.name(),
        };
        list(&anomalies.map(plural).collect::<Vec<_>>())
    }
}
