//! Writes the verdict of a check as the first fields of its JSON.

pub(crate) use coordinator_checker::CheckVerdict;
use serde::{Serialize, Serializer};

use crate::answer::{self, Answer};

/// The reason in the headline of a check that fails only because of `--strict`.
pub(crate) const STRICT_FAILURE: &str = "With --strict, a warning prevents a pass.";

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
