//! Families of protocols: which properties a run is judged by, and the words for its outcome.

use alloc::{format, string::String};

use super::Decision;

/// A family of protocols that make the same promises. What depends on it is in its [`FamilyInfo`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProtocolFamily {
    /// Atomic commitment of one transaction.
    AtomicCommit,
    /// Concurrent transactions over a store.
    Transactions,
    /// Sagas: local transactions with compensations.
    Saga,
}

/// What protocols of a family have in common.
#[derive(Clone, Copy, Debug)]
pub struct FamilyInfo {
    /// What a run is judged by, in the literature's order.
    pub properties: &'static [PropertyInfo],
    /// What the protocols promise, in a few words, for who compares them with others.
    pub promise: &'static str,
    /// What is decided: `transaction` or `saga`.
    pub unit: &'static str,
    /// What becomes of it, in the past participle: by commit, by abort, and as long as it is neither.
    pub ended: Ended,
    /// Whether every participant decides the outcome. Else only the leaders do: the services of a saga never hear
    /// how it ends, and a shard serves many transactions.
    pub participants_decide: bool,
    /// Whether the participants carry out steps with compensations, and lock semantically until the end.
    pub has_steps: bool,
    /// Whether publications count the costs of a run differently, so that a [`Convention`](super::Convention)
    /// matters.
    pub has_conventions: bool,
    /// What the number of participants is called in formulas: `participants N`, `steps n`.
    pub size: &'static str,
    /// What the end of a participant's local work is called: its `Vote`, or just its `Local work`.
    pub work: &'static str,
}

/// Past participles of what may become of a transaction or a saga.
#[derive(Clone, Copy, Debug)]
#[expect(missing_docs, reason = "each is the word for its decision")]
pub struct Ended {
    pub commit: &'static str,
    pub abort: &'static str,
    pub open: &'static str,
}

/// A property that runs are judged by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PropertyInfo {
    /// As the literature numbers it: `AC1`.
    pub id: &'static str,
    /// In a few words.
    pub name: &'static str,
}

impl ProtocolFamily {
    /// Every family.
    pub const ALL: [Self; 3] = [Self::AtomicCommit, Self::Transactions, Self::Saga];

    /// Its row of the table.
    pub const fn info(self) -> &'static FamilyInfo {
        match self {
            Self::AtomicCommit => &ATOMIC_COMMIT,
            Self::Transactions => &TRANSACTIONS,
            Self::Saga => &SAGA,
        }
    }

    /// Returns a property's name and code for use in a sentence, such as `agreement (AC1)`.
    ///
    /// Names of several words are quoted. A code that this family lacks is looked up in the others, and an
    /// unknown code is returned unchanged.
    pub fn property_label(self, id: &str) -> String {
        let families = [self].into_iter().chain(Self::ALL);
        match families.flat_map(|it| it.info().properties).find(|it| it.id == id) {
            Some(PropertyInfo { name, .. }) if name.contains(' ') => format!("“{name}” ({id})"),
            Some(PropertyInfo { name, .. }) => format!("{name} ({id})"),
            None => id.into(),
        }
    }
}

impl Decision {
    /// The past participle in a family's words: `committed` or `aborted`, of sagas `completed` or `compensated`.
    pub const fn past_tense(self, family: ProtocolFamily) -> &'static str {
        let ended = family.info().ended;
        match self {
            Self::Commit => ended.commit,
            Self::Abort => ended.abort,
        }
    }
}

const COMMITTED: Ended = Ended { commit: "committed", abort: "aborted", open: "undecided" };
const COMPLETED: Ended = Ended { commit: "completed", abort: "compensated", open: "not ended" };

const fn property(id: &'static str, name: &'static str) -> PropertyInfo {
    PropertyInfo { id, name }
}

/// Bernstein, Hadzilacos, Goodman (1987), section 7.3; agreement in its uniform reading. When a coordinator may
/// forget: Mohan, Lindsay, Obermarck (1986).
const ATOMIC_COMMIT: FamilyInfo = FamilyInfo {
    properties: &[
        property("AC1", "agreement"),
        property("AC2", "stability"),
        property("AC3", "commit only if all voted YES"),
        property("AC4", "no needless abort"),
        property("AC5", "all decide once failures are repaired"),
        property("ISO", "isolation"),
        property("FORGET", "safe forgetting"),
        property("RELEASE", "locks are eventually released"),
    ],
    promise: "all or nothing, and isolated",
    unit: "transaction",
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
        property("AC1", "agreement on each transaction"),
        property("SER", "serialisable"),
        property("DIRTY", "no dirty read"),
        property("RYW", "read your writes"),
        property("AC5", "all finish once failures are repaired"),
    ],
    promise: "all or nothing, and serialisable",
    participants_decide: false,
    ..ATOMIC_COMMIT
};

/// Garcia-Molina, Salem (1987).
const SAGA: FamilyInfo = FamilyInfo {
    properties: &[
        property("S1", "all steps or none"),
        property("S2", "each effect at most once"),
        property("S3", "compensations in reverse order"),
        property("S4", "no step after its compensation"),
        property("S5", "finishes once failures are repaired"),
        property("ISO", "isolation"),
        property("S6", "the outcome never changes"),
        property("S7", "only successful work counts"),
        property("S8", "no needless rollback"),
        property("RELEASE", "reservations and locks are eventually released"),
    ],
    promise: "completed or compensated, but not isolated",
    unit: "saga",
    ended: COMPLETED,
    participants_decide: false,
    has_steps: true,
    has_conventions: false,
    size: "steps n",
    work: "Local work",
};
