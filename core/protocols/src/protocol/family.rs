//! Protocol families, which determine the properties of a run and the terms for its outcome.

use alloc::{format, string::String};

use super::{Decision, PropertyId};

/// A family of protocols with the same properties, described by a [`FamilyInfo`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProtocolFamily {
    /// Atomic commitment of one transaction.
    AtomicCommit,
    /// Concurrent transactions over a store.
    Transactions,
    /// Sagas: local transactions with compensations.
    Saga,
    /// Service designs, which have rules instead of decisions.
    Design,
}

/// The metadata shared by the protocols of a family.
#[derive(Clone, Copy, Debug)]
pub struct FamilyInfo {
    /// The properties checked for each run, in the order used in the literature.
    pub properties: &'static [PropertyInfo],
    /// A short summary of the guarantee, for comparison with other families.
    pub promise: &'static str,
    /// The unit of work: `transaction` or `saga`.
    pub unit: &'static str,
    /// The noun for a process that does the work: `participant`, `shard` or `service`.
    pub participant: &'static str,
    /// The terms for a committed, an aborted and an undecided unit of work.
    pub ended: Ended,
    /// Whether every participant decides, rather than only the leaders. A saga's services never
    /// learn its outcome, and a shard serves many transactions.
    pub participants_decide: bool,
    /// Whether participants execute compensatable steps, and hold any semantic locks until the saga
    /// ends.
    pub has_steps: bool,
    /// Whether publications count the costs of a run differently, so that a
    /// [`Convention`](super::Convention) matters.
    pub has_conventions: bool,
    /// The name for the number of participants in formulas: `participants N` or `steps n`.
    pub size: &'static str,
    /// The label for the result of a participant's local work: `Vote` or `Local work`.
    pub work: &'static str,
}

/// The past participles that describe the outcome of a transaction or saga.
#[derive(Clone, Copy, Debug)]
#[expect(missing_docs, reason = "each is the word for its decision")]
pub struct Ended {
    pub commit: &'static str,
    pub abort: &'static str,
    pub open: &'static str,
    /// The words for a run without an outcome in which no process is left waiting.
    pub idle: &'static str,
}

/// A property that runs are judged by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PropertyInfo {
    /// The property.
    pub id: PropertyId,
    /// A short name.
    pub name: &'static str,
}

impl ProtocolFamily {
    /// The families whose processes decide an outcome.
    pub const DECIDING: [Self; 3] = [Self::AtomicCommit, Self::Transactions, Self::Saga];

    /// Returns the family's metadata.
    pub const fn info(self) -> &'static FamilyInfo {
        match self {
            Self::AtomicCommit => &ATOMIC_COMMIT,
            Self::Transactions => &TRANSACTIONS,
            Self::Saga => &SAGA,
            Self::Design => &DESIGN,
        }
    }

    /// Returns the local work of a participant as a verb phrase, to follow "an attempt to".
    pub const fn work_verb(self) -> &'static str {
        if self.info().has_steps { "execute or compensate a step" } else { "prepare" }
    }

    /// Returns a property's name and code for use in a sentence, such as `agreement (AC1)`.
    ///
    /// Names of several words are quoted. A code that this family lacks is looked up in the others,
    /// and an unknown code is returned unchanged.
    pub fn property_label(self, id: &str) -> String {
        let families = [self].into_iter().chain(Self::DECIDING);
        let others = ANOMALIES.iter().chain(&DESIGN_RULES).chain([&DURABLE]);
        let mut properties = families.flat_map(|family| family.info().properties).chain(others);
        match properties.find(|property| property.id.code() == id) {
            Some(PropertyInfo { name, .. }) if name.contains(' ') => format!("“{name}” ({id})"),
            Some(PropertyInfo { name, .. }) => format!("{name} ({id})"),
            None => id.into(),
        }
    }
}

impl Decision {
    /// Returns `committed` or `aborted`, or for sagas `completed` or `compensated`.
    pub const fn past_tense(self, family: ProtocolFamily) -> &'static str {
        let ended = family.info().ended;
        match self {
            Self::Commit => ended.commit,
            Self::Abort => ended.abort,
        }
    }
}

const COMMITTED: Ended =
    Ended { commit: "committed", abort: "aborted", open: "undecided", idle: "undecided" };
const COMPLETED: Ended = Ended {
    commit: "completed",
    abort: "compensated",
    open: "not ended",
    idle: "stopped without effect",
};

const fn property(id: PropertyId, name: &'static str) -> PropertyInfo {
    PropertyInfo { id, name }
}

/// The property of a store that is judged only in a run with a read-back.
pub const DURABLE: PropertyInfo =
    property(PropertyId::Durability, "committed writes can be read back");

/// Bernstein, Hadzilacos, Goodman (1987), section 7.3; agreement in its uniform reading. When a
/// coordinator may forget: Mohan, Lindsay, Obermarck (1986).
const ATOMIC_COMMIT: FamilyInfo = FamilyInfo {
    properties: &[
        property(PropertyId::Agreement, "agreement"),
        property(PropertyId::Stability, "stability"),
        property(PropertyId::CommitValidity, "commit only if all voted YES"),
        property(PropertyId::NonTriviality, "no needless abort"),
        property(PropertyId::Termination, "all decide once failures are repaired"),
        property(PropertyId::Isolation, "isolation"),
        property(PropertyId::Forgetting, "decisions are forgotten when safe"),
        property(PropertyId::Release, "locks are eventually released"),
    ],
    promise: "all or nothing, and isolated",
    unit: "transaction",
    participant: "participant",
    ended: COMMITTED,
    participants_decide: true,
    has_steps: false,
    has_conventions: true,
    size: "participants N",
    work: "Vote",
};

/// Bernstein, Hadzilacos, Goodman (1987), chapters 2 and 7.
const TRANSACTIONS: FamilyInfo = FamilyInfo {
    properties: &[
        property(PropertyId::Agreement, "agreement on each transaction"),
        property(PropertyId::Serialisability, "serialisable"),
        property(PropertyId::NoDirtyRead, "no dirty read"),
        property(PropertyId::ReadYourWrites, "read your writes"),
        property(PropertyId::Termination, "all finish once failures are repaired"),
    ],
    promise: "all or nothing, and serialisable",
    participant: "shard",
    participants_decide: false,
    ..ATOMIC_COMMIT
};

/// The absence of each anomaly, which a store is judged by if its level promises it or a goal names
/// it. Berenson et al. (1995); Adya (1999).
pub const ANOMALIES: [PropertyInfo; 4] = [
    property(PropertyId::NoUncommittedRead, "no uncommitted read"),
    property(PropertyId::NoLostUpdate, "no lost update"),
    property(PropertyId::NoReadSkew, "no read skew"),
    property(PropertyId::NoWriteSkew, "no write skew"),
];

/// The `always` and the `eventually` rules of a service design.
pub const DESIGN_RULES: [PropertyInfo; 2] = [
    property(PropertyId::Always, "rules that must always hold"),
    property(PropertyId::Eventually, "rules that must eventually hold"),
];

/// Nothing in a design commits or votes, so no text about one uses the terms for that.
const DESIGN: FamilyInfo = FamilyInfo {
    properties: &DESIGN_RULES,
    promise: "its own rules",
    participant: "service",
    participants_decide: false,
    has_conventions: false,
    ..ATOMIC_COMMIT
};

/// Garcia-Molina, Salem (1987).
const SAGA: FamilyInfo = FamilyInfo {
    properties: &[
        property(PropertyId::AllOrNone, "all steps or none"),
        property(PropertyId::AtMostOnce, "nothing takes effect twice"),
        property(PropertyId::ReverseOrder, "compensations in reverse order"),
        property(PropertyId::NoLateStep, "no step after its compensation"),
        property(PropertyId::SagaTermination, "finishes once failures are repaired"),
        property(PropertyId::Isolation, "isolation"),
        property(PropertyId::SagaStability, "the outcome never changes"),
        property(PropertyId::TruthfulRecords, "failed work is never recorded as successful"),
        property(PropertyId::NoNeedlessRollback, "no needless rollback"),
        property(PropertyId::Release, "reservations and locks are eventually released"),
    ],
    promise: "completed or compensated, but not isolated",
    unit: "saga",
    participant: "service",
    ended: COMPLETED,
    participants_decide: false,
    has_steps: true,
    has_conventions: false,
    size: "steps n",
    work: "Local work",
};
