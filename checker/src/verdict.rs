//! The verdict of a check, from which its headline, its exit status and the first fields of its
//! JSON are derived.

use alloc::{format, string::String};

/// The verdict of any check. The variants are in order of seriousness, so the verdict of several
/// checks is their maximum.
///
/// A *caveat* is a reason to doubt a pass, and a *strict* check passes only if it has none. With the
/// feature `serde`, a verdict is written as the field `check_status` and, for a pass, the field
/// `has_caveats`, so that a report can flatten it into its own fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CheckVerdict {
    /// The check is complete, and has found neither a violation nor a caveat.
    Pass,
    /// A pass with a warning, on which a strict check would fail.
    PassWithWarnings,
    /// A saga's pass that a strict check would reject.
    PassWithCaveats,
    /// A pass that a strict check has rejected, although none of its caveats is shown.
    UndecidedCaveat,
    /// The check has found no violation, but is not complete.
    Inconclusive,
    /// A pass that a strict check has rejected for a caveat that is shown.
    RejectedCaveat,
    /// The check has found a violation.
    Fail,
    /// The input could not be checked.
    Error,
}

/// The extent to which a caveat is established.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Certainty {
    /// The caveat is neither shown nor ruled out.
    Undecided,
    /// The check has shown that the caveat applies.
    Shown,
}

/// The exit status of a command. In JSON, it is the `check_status` of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub enum CheckStatus {
    /// The check has passed, with or without caveats.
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

impl Certainty {
    /// Returns [`Self::Undecided`] if the condition holds, and [`Self::Shown`] otherwise.
    pub const fn undecided_if(is_undecided: bool) -> Self {
        if is_undecided { Self::Undecided } else { Self::Shown }
    }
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
    /// Returns the verdict of a complete check that has found no violation within its bounds.
    pub fn of_pass(caveats: impl IntoIterator<Item = Certainty>, is_strict: bool) -> Self {
        match caveats.into_iter().max() {
            None => Self::Pass,
            Some(_) if !is_strict => Self::PassWithCaveats,
            Some(Certainty::Undecided) => Self::UndecidedCaveat,
            Some(Certainty::Shown) => Self::RejectedCaveat,
        }
    }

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
            Self::Pass | Self::PassWithWarnings | Self::PassWithCaveats => CheckStatus::Fine,
            Self::UndecidedCaveat | Self::Inconclusive => CheckStatus::Inconclusive,
            Self::RejectedCaveat | Self::Fail => CheckStatus::Failed,
            Self::Error => CheckStatus::BadInput,
        }
    }

    /// Returns the command line's headline for a caveat, if a strict check has rejected a pass.
    pub fn rejection(self, caveat: &str) -> Option<String> {
        matches!(self, Self::UndecidedCaveat | Self::RejectedCaveat).then(|| {
            self.headline(&format!("With --strict, this caveat prevents a pass: {caveat}"))
        })
    }

    /// Puts the verdict, such as `Pass, with caveats.`, before a text.
    pub fn headline(self, text: &str) -> String {
        let words = match self {
            Self::Pass | Self::PassWithWarnings => "Pass.",
            Self::PassWithCaveats => "Pass, with caveats.",
            Self::UndecidedCaveat | Self::Inconclusive => "Inconclusive.",
            Self::RejectedCaveat | Self::Fail => "Fail.",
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
