//! The meanings and display words of the built-in protocols' messages and records, with one module
//! for each family.
//!
//! A trace stores only names, and they cannot change because digests and links include them. These
//! modules decode a name for the core. The web crate also matches names, to link them to the
//! glossary (`web/src/widgets/panels/event_terms.rs`). Users' programs are never translated, since
//! their names can mean anything.
#![expect(missing_docs, reason = "most constants and variants are the words that they stand for")]

pub mod commit;
pub mod names;
pub mod paxos;
pub mod replication;
pub mod saga;
pub mod sheet;
pub mod store;

use alloc::{borrow::Cow, format};

use crate::protocol::Setup;

impl Setup {
    /// Returns the label to show for the message with this name.
    ///
    /// With the shop's names, a built-in protocol's `T2` is `Charge`, and its `2a(0, prepared)` is
    /// `store YES`. Otherwise the label is the name, which is what faults, goals and files use.
    pub fn message_label<'a>(&self, name: &'a str) -> Cow<'a, str> {
        let saga = || Some(self.saga_message(name)?.label(self));
        let paxos = || Some(self.paxos_message(name)?.label());
        let replica = || Some(self.replica_message(name)?.label());
        let label = self
            .is_shop()
            .then(|| saga().or_else(paxos).or_else(replica).or_else(|| store::label(self, name)))
            .flatten();
        label.map_or(Cow::Borrowed(name), Cow::Owned)
    }

    /// Returns the label of a message for use in a sentence. A label of several words is quoted.
    pub fn message_noun<'a>(&self, name: &'a str) -> Cow<'a, str> {
        match self.message_label(name) {
            Cow::Owned(label) if label.contains(' ') => format!("“{label}”").into(),
            label => label,
        }
    }

    /// Returns the label to show for the log record with this name, such as `payment declined`.
    pub fn record_label<'a>(&self, name: &'a str) -> Cow<'a, str> {
        let translate = || {
            saga::record_name(self, name)
                .or_else(|| paxos::record_name(self, name))
                .or_else(|| store::label(self, name))
        };
        let name = self.is_shop().then(translate).flatten().map_or(Cow::Borrowed(name), Cow::Owned);
        (self.config.record_label)(&self.config, &name).map_or(name, Cow::Owned)
    }
}
