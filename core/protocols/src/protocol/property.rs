//! The ids of the properties that runs are judged by.

use core::fmt;

/// Declares each property with the code by which goals, reports and the literature name it.
macro_rules! properties {
    ($($(#[$doc:meta])+ $variant:ident = $code:literal,)+) => {
        /// A property that runs are judged by. Families may share one, and name it differently.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum PropertyId {
            $($(#[$doc])+ $variant,)+
        }

        impl PropertyId {
            /// Every property.
            pub const ALL: &[Self] = &[$(Self::$variant),+];

            /// Returns the code, such as `AC1`.
            pub const fn code(self) -> &'static str {
                match self {
                    $(Self::$variant => $code,)+
                }
            }
        }
    };
}

properties! {
    /// A user's program runs without failing.
    Runs = "RUNS",
    /// No two processes decide differently.
    Agreement = "AC1",
    /// No process reverses its decision.
    Stability = "AC2",
    /// A commit needs every vote.
    CommitValidity = "AC3",
    /// A run without failures or refusals commits.
    NonTriviality = "AC4",
    /// Every process decides once the failures are repaired.
    Termination = "AC5",
    /// No other transaction uses unfinished changes.
    Isolation = "ISO",
    /// A decision is kept for as long as it is needed.
    Forgetting = "FORGET",
    /// Locks are eventually released.
    Release = "RELEASE",
    /// The result is that of some serial order.
    Serialisability = "SER",
    /// No committed transaction has read an uncommitted value.
    NoDirtyRead = "DIRTY",
    /// A transaction sees its own writes.
    ReadYourWrites = "RYW",
    /// Committed writes can be read back.
    Durability = "DURABLE",
    /// The anomaly of a dirty read is absent.
    NoUncommittedRead = "DIRTY-READ",
    /// No update is lost.
    NoLostUpdate = "LOST-UPDATE",
    /// No read skew occurs.
    NoReadSkew = "READ-SKEW",
    /// No write skew occurs.
    NoWriteSkew = "WRITE-SKEW",
    /// A saga applies all of its steps or none.
    AllOrNone = "S1",
    /// Nothing takes effect twice.
    AtMostOnce = "S2",
    /// Compensations run in reverse order.
    ReverseOrder = "S3",
    /// No step takes effect after its compensation.
    NoLateStep = "S4",
    /// A saga finishes once the failures are repaired.
    SagaTermination = "S5",
    /// The outcome of a saga never changes.
    SagaStability = "S6",
    /// Failed work is never recorded as successful.
    TruthfulRecords = "S7",
    /// A saga without failures or refusals completes.
    NoNeedlessRollback = "S8",
    /// The `always` rules of a design hold.
    Always = "ALWAYS",
    /// The `eventually` rules of a design hold.
    Eventually = "EVENTUALLY",
}

impl PropertyId {
    /// Returns the property with this code.
    pub fn of_code(code: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|id| id.code() == code)
    }
}

impl fmt::Display for PropertyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.code())
    }
}

/// Lets a function take either a property or a code that a user has given.
impl AsRef<str> for PropertyId {
    fn as_ref(&self) -> &str {
        self.code()
    }
}
