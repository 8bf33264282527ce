//! Selects the properties by which a store is judged.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{
    ANOMALIES, DURABLE, PropertyId, PropertyInfo, ProtocolFamily, Setup,
};

use super::{Anomaly, Observations, Promise, RULES};
use crate::analysis::verdict::{PropertySet, rule::Rule};

/// The properties that a monitor of a store evaluates. Bit `n` of each set is rule `n` of
/// [`RULES`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in super::super) struct Judged {
    promised: PropertySet,
    /// The other properties that a goal names. They follow the promised ones, which therefore keep
    /// their places.
    asked: PropertySet,
}

impl Judged {
    /// Returns the properties that a store promises: those of the family, unless its level is
    /// weaker by design.
    pub(super) fn by_default(setup: &Setup) -> Self {
        let weak = Promise::of(setup);
        let promised = select(|id| match (Anomaly::named(id.code()), weak) {
            (Some(anomaly), Some(promise)) => promise.prevents(anomaly),
            (Some(_), None) => false,
            (None, _) if id == DURABLE.id => setup.reads_back(),
            (None, _) => weak.is_none() || id != PropertyId::Serialisability,
        });
        Self { promised, asked: 0 }
    }

    /// Adds the properties with these ids.
    pub(in super::super) fn ask(&mut self, ids: &[&str]) {
        self.asked |= select(|id| ids.contains(&id.code())) & !self.promised;
    }

    pub(super) fn includes(self, id: &str) -> bool {
        select(|it| it.code() == id) & (self.promised | self.asked) != 0
    }

    /// Returns each property with its definition.
    pub(in super::super) fn rules(self) -> Vec<(PropertyInfo, Rule<Observations>)> {
        let of = |set: PropertySet| {
            let all = (0..).zip(properties().zip(RULES));
            all.filter(move |(bit, _)| set >> bit & 1 == 1).map(|(_, rule)| rule)
        };
        of(self.promised).chain(of(self.asked)).collect()
    }
}

/// Returns every property of a store, in the order of [`RULES`].
fn properties() -> impl DoubleEndedIterator<Item = PropertyInfo> {
    ProtocolFamily::Transactions.info().properties.iter().copied().chain(ANOMALIES).chain([DURABLE])
}

fn select(is_so: impl Fn(PropertyId) -> bool) -> PropertySet {
    properties().rev().fold(0, |set, it| set << 1 | PropertySet::from(is_so(it.id)))
}
