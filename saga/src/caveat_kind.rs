//! The kinds of doubt about a definition, with their general wording.

use serde::{Deserialize, Serialize};

/// The reason for a [`Caveat`](crate::Caveat).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CaveatKind {
    /// The definition breaks the specification of its language. Only links of earlier releases
    /// have this kind, because a check reports a breach as an error.
    InvalidDefinition,
    /// A value exceeds a limit of the check.
    Limit,
    /// A value is missing in some runs, or is read by an expression that may go on without it.
    PossiblyMissing,
    /// A path is written as a constant.
    ConstantPath,
    /// A value comes from an expression that is not evaluated.
    Unevaluated,
    /// Only the rollback reads a field of the execution's input.
    RollbackInput,
    /// A compensation gets another id or place than its step.
    OtherValue,
    /// Only one of a step and its compensation gets a value that may be an id or a place.
    LoneValue,
    /// An operation gets a value that it may reject.
    InvalidValue,
    /// An alert goes to the placeholder that a fix has written.
    PlaceholderTopic,
    /// A report or a link has no room for further caveats.
    Omitted,
}

impl CaveatKind {
    /// Returns whether an assumptions file can settle the caveat. The others must be corrected.
    pub(crate) const fn is_acceptable(self) -> bool {
        !matches!(
            self,
            Self::InvalidDefinition | Self::Limit | Self::PlaceholderTopic | Self::Omitted
        )
    }

    /// Returns whether the caveat compares the arguments of a step and its compensation.
    pub(crate) const fn is_comparison(self) -> bool {
        matches!(self, Self::OtherValue | Self::LoneValue)
    }

    /// Returns the doubt in general words, and the change that settles it.
    pub(crate) const fn texts(self) -> [&'static str; 2] {
        match self {
            Self::InvalidDefinition => [
                "The definition breaks the specification",
                "Correct it, because the check may not read it as the engine does",
            ],
            Self::Limit => [
                "A value is too deep or too large for the check to follow",
                "Pass on less data, or check a part of the definition. This caveat cannot be accepted",
            ],
            Self::PossiblyMissing => [
                "A state reads a value that may be missing",
                "Set the value on every route to that state, or test whether it exists",
            ],
            Self::ConstantPath => [
                "A path is written as a constant",
                "End its key with `.$` in a JSONPath template such as `Parameters`, or write `{% … %}` in JSONata",
            ],
            Self::Unevaluated => [
                "A state reads a value that the check cannot compute",
                "Build the value with a template or an object literal, or confirm that it exists",
            ],
            Self::RollbackInput => [
                "Only the rollback reads a field of the execution's input",
                "Pass it an id that the steps read too, or confirm that every input has this field",
            ],
            Self::OtherValue => [
                "A compensation gets another id or place than its step",
                "Pass it the same value as the step, or confirm that it finds the step's effect with this one",
            ],
            Self::LoneValue => [
                "Only one of a step and its compensation gets a value that may be an id or a place",
                "Pass it to both, or confirm that the compensation finds the step's effect anyway",
            ],
            Self::InvalidValue => [
                "A state can fail on a value that it does not expect",
                "Correct the value, compute it before the first step, or confirm that it is always valid",
            ],
            Self::PlaceholderTopic => [
                "An alert goes to a placeholder, so it reaches nobody",
                "Replace it with the ARN of an SNS topic that reaches an operator. This caveat cannot be accepted",
            ],
            Self::Omitted => [
                "Further caveats are not listed",
                "Check the definition for the full list, and settle the first ones",
            ],
        }
    }
}
