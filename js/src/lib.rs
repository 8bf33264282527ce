//! JavaScript bindings for the simulator and the model checker. Results are plain data with the same fields as the
//! CLI's JSON output; see `docs/javascript.md`. `coordinator.d.ts` is generated from the input and output types.
//!
//! Scenarios use the scenario file format. Invalid input throws an `Error` that describes the problem.

mod design;
mod limits;
mod notice;
mod participants;
mod scenario;
mod story;
mod types;
mod verdict;

use coordinator_engine::analysis::script_warning::ScriptWarning;
use coordinator_explain::{
    job::{Job, JobReport},
    report::{self, IsolationReport, Played},
    story::{AdvisedExplanation, Explanation, OneShard},
};
use js_sys::{Date, JSON};
use serde::Serialize;
use tsify::Tsify;
use wasm_bindgen::prelude::*;

pub use design::check_design;
use notice::WithNotice;
pub use story::{crash_map, explain};
use verdict::VerdictFields;

/// The number of states to search between checks for a result.
const SLICE: u32 = 100_000;

/// Simulates a run and reports its final state. If `scenario` is a link to a specific step, the report ends at that
/// step. `options` overrides the script, the number of participants and their votes.
///
/// Throws an `Error` if `scenario` is invalid or one of its interventions has no effect.
#[wasm_bindgen(
    unchecked_return_type = "Run & { isolation?: Isolation; warnings?: ScriptWarning[]; one_shard?: OneShard; notice?: string }"
)]
pub fn simulate(
    #[wasm_bindgen(unchecked_param_type = "Scenario")] scenario: &JsValue,
    #[wasm_bindgen(unchecked_optional_param_type = "RunOptions")] options: &JsValue,
) -> Result<JsValue, JsError> {
    let mut link = scenario::read(scenario)?;
    // `names.map(simulate)` passes an index here.
    if options.as_f64().is_none() {
        let changed = participants::Participants::read(options).and_then(|options| {
            let scripted = options.with_script(link, scenario::names_protocol(scenario))?;
            options.for_run(scripted, scenario::is_file(scenario))
        });
        link = changed.map_err(|why| JsError::new(&why))?;
    }
    let played = Played::new(link.clone())?;
    let result = Simulated {
        run: report::Run::of(&played),
        isolation: IsolationReport::of(&played),
        warnings: ScriptWarning::of_run(&played.trace, played.cursor),
        one_shard: OneShard::at(&played.trace, played.cursor),
    };
    object(&WithNotice::new(result, &played.trace, &link))
}

/// A run, and the properties that its isolation level does not promise.
#[derive(Serialize)]
struct Simulated<'a> {
    #[serde(flatten)]
    run: report::Run<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    isolation: Option<IsolationReport>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<ScriptWarning>,
    #[serde(skip_serializing_if = "Option::is_none")]
    one_shard: Option<OneShard>,
}

/// Runs the full check or, if `limits` names a fault, a timing or a goal, a single search. This call blocks until the
/// check ends; use `Search` for one that can be interrupted.
///
/// Throws an `Error` if `scenario` or `limits` is invalid.
#[wasm_bindgen(unchecked_return_type = "Answer")]
pub fn check(
    #[wasm_bindgen(unchecked_param_type = "Scenario")] scenario: &JsValue,
    #[wasm_bindgen(unchecked_optional_param_type = "Limits")] limits: &JsValue,
) -> Result<JsValue, JsError> {
    let mut search = Search::new(scenario, limits)?;
    while !search.job.is_finished() {
        search.go_on(SLICE);
    }
    search.answer()
}

/// An incremental search. It runs only during calls to `advance`, so the page can do other work in between.
#[wasm_bindgen]
pub struct Search {
    job: Job,
    /// Whether the scenario was only the name of a protocol.
    is_protocol: bool,
    seconds: f64,
}

/// The progress of a search. The counts can decrease when the search changes its method or starts a smaller case.
#[derive(Serialize, Tsify)]
#[tsify(rename = "Progress")]
struct Told {
    /// Whether the search has ended.
    done: bool,
    /// The number of distinct states found.
    states: u64,
    /// The number of transitions explored.
    transitions: u64,
    /// The number of states on a shortest path to the deepest state; 0 during a proof.
    depth: u32,
    /// The depth up to which every state has been found.
    complete_depth: u32,
    /// States found whose successors are not known yet.
    frontier: u64,
    /// The number of bytes allocated.
    bytes: u64,
    /// Seconds spent in `advance`.
    seconds: f64,
}

/// A finished search and its duration.
#[derive(Serialize, Tsify)]
#[tsify(rename = "Answer")]
struct Timed {
    #[serde(flatten)]
    search: JobReport,
    #[serde(flatten)]
    verdict: VerdictFields,
    /// Seconds spent searching.
    seconds: f64,
    /// The explanation of the run that was found, if there is one.
    #[tsify(type = "(Explanation & Advice) | null")]
    explanation: Option<AdvisedExplanation>,
}

#[wasm_bindgen]
impl Search {
    /// Starts a search with the same arguments as `check`.
    ///
    /// Throws an `Error` if `scenario` or `limits` is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_param_type = "Scenario")] scenario: &JsValue,
        #[wasm_bindgen(unchecked_optional_param_type = "Limits")] limits: &JsValue,
    ) -> Result<Self, JsError> {
        let is_protocol = scenario::protocol(scenario).is_some();
        let job = limits::job(scenario, is_protocol, limits)?.start()?;
        Ok(Self { job, is_protocol, seconds: 0.0 })
    }

    /// Searches up to `states` more states and returns the progress.
    ///
    /// Throws an `Error` if `states` is not an integer from 1 to 4294967295.
    #[wasm_bindgen(unchecked_return_type = "Progress")]
    pub fn advance(&mut self, states: f64) -> Result<JsValue, JsError> {
        let slice = limits::whole(states).filter(|states| *states > 0).ok_or_else(|| {
            JsError::new(&format!(
                "`states` must be a whole number from 1 to {}, not {states}",
                u32::MAX
            ))
        })?;
        self.go_on(slice);
        self.progress()
    }

    /// Returns the progress of the search.
    #[wasm_bindgen(getter, unchecked_return_type = "Progress")]
    pub fn progress(&self) -> Result<JsValue, JsError> {
        let progress = self.job.progress();
        object(&Told {
            done: self.job.is_finished(),
            states: progress.states,
            transitions: progress.transitions,
            depth: progress.depth,
            complete_depth: progress.complete_depth,
            frontier: progress.frontier,
            bytes: progress.bytes,
            seconds: self.seconds,
        })
    }

    /// Returns the smaller cases that have been answered so far, the smallest first. Their results do not apply to the
    /// search itself.
    #[wasm_bindgen(getter, unchecked_return_type = "CaseReport[]")]
    pub fn smaller_cases(&self) -> Result<JsValue, JsError> {
        object(&self.job.smaller_cases())
    }

    /// Returns the result once the search has ended.
    #[wasm_bindgen(getter, unchecked_return_type = "Answer | undefined")]
    pub fn answer(&self) -> Result<JsValue, JsError> {
        if !self.job.is_finished() {
            return Ok(JsValue::UNDEFINED);
        }
        let run = self.job.witness().map(|it| coordinator_engine::simulate::simulate(&it.scenario));
        let mut search = self.job.report();
        if self.is_protocol {
            search.omit_given_run();
        }
        let explanation = run.map(|run| {
            let asked = search.check.search.asked_properties(&run.scenario);
            AdvisedExplanation::new(Explanation::about(&run, &asked), &run)
        });
        let verdict = VerdictFields::new(search.verdict(self.job.query(), false));
        object(&Timed { search, verdict, seconds: self.seconds, explanation })
    }

    fn go_on(&mut self, states: u32) {
        if self.job.is_finished() {
            return;
        }
        let start = Date::now();
        self.job.advance(states);
        // The system clock may have been set back.
        self.seconds += (Date::now() - start).max(0.0) / 1000.0;
    }
}

/// Converts a value to a JavaScript object.
fn object(value: &impl Serialize) -> Result<JsValue, JsError> {
    Ok(value.serialize(&serde_wasm_bindgen::Serializer::json_compatible())?)
}

/// Returns the result of `JSON.stringify`, or `None` if the value has no JSON representation.
fn text(value: &JsValue) -> Option<String> {
    JSON::stringify(value).ok()?.as_string()
}
