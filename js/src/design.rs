//! Checks of service designs.

use coordinator_explain::design::{self, DesignReport};
use coordinator_input::{Kind, clean};
use serde::Serialize;
use wasm_bindgen::prelude::*;

use crate::{object, verdict::VerdictFields};

/// The report on a design, and its verdict.
#[derive(Serialize)]
struct Checked {
    #[serde(flatten)]
    report: DesignReport,
    #[serde(flatten)]
    verdict: VerdictFields,
}

/// Checks the rules of a service design, with any number of faults. This call blocks until the search ends.
///
/// Throws an `Error` if the design is invalid. Its message starts with the line and column, as in `3:5: `.
#[wasm_bindgen(unchecked_return_type = "DesignReport & VerdictFields")]
pub fn check_design(
    #[wasm_bindgen(unchecked_param_type = "string")] source: &JsValue,
) -> Result<JsValue, JsError> {
    let source = source.as_string();
    let source = source.ok_or_else(|| JsError::new("the source of a design must be a string"))?;
    // Only a rejected source is cleaned, so a valid one keeps its meaning.
    let check_clean = |_| design::check(&clean(&source, Kind::Design, |_| false));
    let report = design::check(&source).or_else(check_clean).map_err(|errors| {
        JsError::new(&errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))
    })?;
    let verdict = VerdictFields::new(Some(report.verdict(false)));
    object(&Checked { report, verdict })
}
