//! The verdict of a check, from which its headline, its exit status and the first fields of its
//! JSON are derived.

use alloc::{format, string::String};

/// The verdict of any check. The variants are in order of seriousness, so the verdict of several
/// checks is their maximum.
///
/// With the feature `serde`, a verdict is written as the field `check_status` and, for a pass, the
/// field `has_caveats`, which tells whether it has a warning. A report can flatten both into its
/// own fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CheckVerdict {
    /// The check is complete, and has found neither a violation nor a reason for a warning.
    Pass,
    /// A pass with a warning, on which a strict check would fail.
    PassWithWarnings,
    /// The check has found no violation, but is not complete, or has left something open.
    Inconclusive,
    /// The check has found a violation.
    Fail,
    /// The input could not be checked.
    Error,
}

/// The exit status of a command. In JSON, it is the `check_status` of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub enum CheckStatus {
    /// The check has passed, with or without warnings.
    #[cfg_attr(feature = "serde", serde(rename = "pass"))]
    Fine = 0,
    /// A property is violated, or an assertion or expectation is not met.
    #[cfg_attr(feature = "serde", serde(rename = "fail"))]
    Failed = 1,
    /// The input is invalid.
    #[cfg_attr(feature = "serde", serde(rename = "error"))]
    BadInput = 2,
    /// A search has ended without a result.
    #[cfg_attr(feature = "serde", serde(rename = "inconclusive"))]
    Inconclusive = 3,
}

impl CheckStatus {
    /// Returns [`Self::Failed`] if the condition holds, and [`Self::Fine`] otherwise.
    pub const fn failed_if(has_failed: bool) -> Self {
        if has_failed { Self::Failed } else { Self::Fine }
    }

    /// Returns [`Self::Inconclusive`] if the condition holds, and [`Self::Fine`] otherwise.
    pub const fn inconclusive_if(is_inconclusive: bool) -> Self {
        if is_inconclusive { Self::Inconclusive } else { Self::Fine }
    }
}

impl CheckVerdict {
    /// Returns the verdict of a strict check if the condition holds, and this one otherwise.
    #[must_use]
    pub const fn strict_if(self, is_strict: bool) -> Self {
        if is_strict && matches!(self, Self::PassWithWarnings) { Self::Fail } else { self }
    }

    /// Returns whether the exit status is that of a pass.
    pub const fn is_pass(self) -> bool {
        matches!(self.status(), CheckStatus::Fine)
    }

    /// Returns the exit status of the check.
    pub const fn status(self) -> CheckStatus {
        match self {
            Self::Pass | Self::PassWithWarnings => CheckStatus::Fine,
            Self::Inconclusive => CheckStatus::Inconclusive,
            Self::Fail => CheckStatus::Failed,
            Self::Error => CheckStatus::BadInput,
        }
    }

    /// Puts the verdict, such as `Pass.`, before a text.
    pub fn headline(self, text: &str) -> String {
        let words = match self {
            Self::Pass | Self::PassWithWarnings => "Pass.",
            Self::Inconclusive => "Inconclusive.",
            Self::Fail => "Fail.",
            Self::Error => "Error.",
        };
        format!("{words} {text}")
    }
}

#[cfg(feature = "serde")]
impl serde::Serialize for CheckVerdict {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeMap;

        let mut fields = serializer.serialize_map(None)?;
        fields.serialize_entry("check_status", &self.status())?;
        if self.status() == CheckStatus::Fine {
            fields.serialize_entry("has_caveats", &(*self != Self::Pass))?;
        }
        fields.end()
    }
}
