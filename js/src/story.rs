//! Explanations of a run, and its crash map.

use coordinator_engine::{scenario::Link, trace::Trace};
use coordinator_explain::{
    report::Played,
    story::{AdvisedExplanation, CrashMap},
};
use serde::Deserialize;
use tsify::Tsify;
use wasm_bindgen::prelude::*;

use crate::{limits::settings, notice::WithNotice, object, scenario};

/// The crash to try after each step.
#[derive(Default, Deserialize, Tsify)]
#[serde(deny_unknown_fields)]
pub(crate) struct CrashOptions {
    /// The process to crash, such as `"C"` or `"p1"`.
    process: String,
    /// Whether the process restarts right after the crash.
    #[serde(default)]
    restart: bool,
}

/// Explains a whole run: its outcome, the cause, its beats, and its fix or its safeguards.
///
/// Throws an `Error` if `scenario` is invalid or one of its interventions has no effect.
#[wasm_bindgen(unchecked_return_type = "Explanation & Advice & { notice?: string }")]
pub fn explain(
    #[wasm_bindgen(unchecked_param_type = "Scenario")] scenario: &JsValue,
) -> Result<JsValue, JsError> {
    let (trace, link) = play(scenario)?;
    object(&WithNotice::new(AdvisedExplanation::of(&trace), &trace, &link))
}

/// Replays a run with a crash of one process after each of its steps.
///
/// Throws an `Error` if `scenario` or `options` is invalid.
#[wasm_bindgen(unchecked_return_type = "CrashMap & { notice?: string }")]
pub fn crash_map(
    #[wasm_bindgen(unchecked_param_type = "Scenario")] scenario: &JsValue,
    #[wasm_bindgen(unchecked_param_type = "CrashOptions")] options: &JsValue,
) -> Result<JsValue, JsError> {
    // `settings` would take missing options for the defaults, but the process must be named.
    let options = if options.is_object() { settings(options) } else { None };
    let options = options
        .ok_or_else(|| JsError::new("the options must be an object, such as { process: 'C' }"))?;
    let CrashOptions { process, restart } =
        options.map_err(|why| JsError::new(&format!("invalid options: {why}")))?;
    let (trace, link) = play(scenario)?;
    object(&WithNotice::new(CrashMap::of(&trace, &process, restart)?, &trace, &link))
}

fn play(scenario: &JsValue) -> Result<(Trace, Link), JsError> {
    let link = scenario::read(scenario)?;
    Ok((Played::whole(link.clone())?.effective()?.trace, link))
}
