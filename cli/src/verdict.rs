//! The verdict of a check, from which its headline, its exit status and the first fields of its
//! JSON are derived.

use serde::{Serialize, Serializer, ser::SerializeMap};

use crate::answer::{self, Answer, Status};

/// The verdict of any check. The variants are in order of seriousness, so that of several checks is
/// the maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CheckVerdict {
    Pass,
    /// A pass that `--strict` would reject.
    PassWithCaveats,
    /// A pass that `--strict` has rejected, although none of its caveats is shown.
    UndecidedCaveat,
    Inconclusive,
    /// A pass that `--strict` has rejected for a caveat that is shown.
    RejectedCaveat,
    Fail,
    Error,
}

/// The extent to which a caveat is established.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Certainty {
    Undecided,
    Shown,
}

impl Certainty {
    pub(crate) const fn undecided_if(is_undecided: bool) -> Self {
        if is_undecided { Self::Undecided } else { Self::Shown }
    }
}

impl CheckVerdict {
    /// Returns the verdict of a complete check that has found no violation within its bounds.
    pub(crate) fn of_pass(caveats: impl IntoIterator<Item = Certainty>, is_strict: bool) -> Self {
        match caveats.into_iter().max() {
            None => Self::Pass,
            Some(_) if !is_strict => Self::PassWithCaveats,
            Some(Certainty::Undecided) => Self::UndecidedCaveat,
            Some(Certainty::Shown) => Self::RejectedCaveat,
        }
    }

    /// Returns the exit status that applies without `--expect`.
    pub(crate) const fn status(self) -> Status {
        match self {
            Self::Pass | Self::PassWithCaveats => Status::Fine,
            Self::UndecidedCaveat | Self::Inconclusive => Status::Inconclusive,
            Self::RejectedCaveat | Self::Fail => Status::Failed,
            Self::Error => Status::BadInput,
        }
    }

    /// Returns the headline that states a caveat, if `--strict` has rejected a pass.
    pub(crate) fn rejection(self, caveat: &str) -> Option<String> {
        matches!(self, Self::UndecidedCaveat | Self::RejectedCaveat).then(|| {
            self.headline(&format!("With --strict, this caveat prevents a pass: {caveat}"))
        })
    }

    /// Puts the verdict before a text.
    pub(crate) fn headline(self, text: &str) -> String {
        let words = match self {
            Self::Pass => "Pass.",
            Self::PassWithCaveats => "Pass, with caveats.",
            Self::UndecidedCaveat | Self::Inconclusive => "Inconclusive.",
            Self::RejectedCaveat | Self::Fail => "Fail.",
            Self::Error => "Error.",
        };
        format!("{words} {text}")
    }
}

/// Writes the fields that a report flattens into its own.
impl Serialize for CheckVerdict {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_map(None)?;
        fields.serialize_entry("check_status", &self.status())?;
        if self.status() == Status::Fine {
            fields.serialize_entry("has_caveats", &(*self == Self::PassWithCaveats))?;
        }
        fields.end()
    }
}

/// Writes the fields of a verdict. A search that has only answered whether a goal is reachable has
/// none.
#[expect(
    clippy::ref_option,
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
pub(crate) fn serialize_optional<S: Serializer>(
    verdict: &Option<CheckVerdict>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match verdict {
        Some(verdict) => verdict.serialize(serializer),
        None => serde_json::json!({ "check_status": null }).serialize(serializer),
    }
}

#[derive(Serialize)]
struct Checked<R> {
    #[serde(flatten, serialize_with = "serialize_optional")]
    verdict: Option<CheckVerdict>,
    #[serde(flatten)]
    report: R,
}

/// Formats the report of a check as JSON.
pub(crate) fn json(verdict: impl Into<Option<CheckVerdict>>, report: impl Serialize) -> String {
    answer::json(&Checked { verdict: verdict.into(), report })
}

/// The result of checking one input, for both formats.
pub(crate) struct Outcome<R> {
    pub(crate) verdict: Option<CheckVerdict>,
    /// The fields of the JSON.
    pub(crate) report: R,
    /// The text, the note and the exit status.
    pub(crate) answer: Answer,
}

impl<R: Serialize> Outcome<R> {
    pub(crate) fn into_answer(self, as_json: bool) -> Answer {
        if as_json {
            return Answer { text: json(self.verdict, &self.report), ..self.answer };
        }
        self.answer
    }
}
