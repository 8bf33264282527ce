//! The verdict of a check, as the fields that the CLI prints without `--strict`.

use coordinator_checker::{CheckStatus, CheckVerdict};
use serde::Serialize;
use tsify::Tsify;

/// The verdict of a check.
#[derive(Serialize, Tsify)]
pub(crate) struct VerdictFields {
    /// The verdict, or `null` if a finished search has only answered whether its goal is reachable.
    #[tsify(type = "\"pass\" | \"fail\" | \"inconclusive\" | null")]
    check_status: Option<CheckStatus>,
    /// Whether a strict check would reject the pass. Only a pass has this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[tsify(optional)]
    has_caveats: Option<bool>,
}

impl VerdictFields {
    pub(crate) fn new(verdict: Option<CheckVerdict>) -> Self {
        let pass = verdict.filter(|verdict| verdict.status() == CheckStatus::Fine);
        Self {
            check_status: verdict.map(CheckVerdict::status),
            has_caveats: pass.map(|pass| pass != CheckVerdict::Pass),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_fields_are_those_of_the_command_line() {
        use CheckVerdict::{Fail, Inconclusive, Pass, PassWithWarnings};

        for verdict in [Pass, PassWithWarnings, Inconclusive, Fail] {
            assert_eq!(json!(VerdictFields::new(Some(verdict))), json!(verdict));
        }
        assert_eq!(json!(VerdictFields::new(None)), json!({ "check_status": null }));
    }

    #[test]
    fn an_answer_is_declared_with_its_verdict() {
        let answer = crate::Timed::DECL;
        assert!(answer.contains("extends JobReport, VerdictFields"), "{answer}");
        assert!(VerdictFields::DECL.contains("interface VerdictFields"), "{}", VerdictFields::DECL);
        assert!(VerdictFields::DECL.contains("has_caveats?: boolean"), "{}", VerdictFields::DECL);
    }
}
