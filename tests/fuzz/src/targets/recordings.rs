//! Recordings of saga code. A separator and the recording of a second process may follow the first.

use coordinator_engine::simulate::workflow_scenario;
use coordinator_saga::{Checker, SarifLog, Settings, workflow::Bounds};
use serde_json::Value;

use super::{
    SEPARATOR,
    sagas::{SEARCH_BYTES, check_message},
    split_once,
};
use crate::{Target, checks, samples};

pub(crate) const TARGET: Target =
    Target { name: "recordings", run, seeds, sources: &["saga/src/code"] };

fn run(input: &[u8]) -> bool {
    let (first, second) = split_once(input, SEPARATOR).unwrap_or((input, input));
    let [first, second] = [first, second].map(String::from_utf8_lossy);
    let settings = Settings::from(Bounds { bytes: SEARCH_BYTES, ..Bounds::default() });
    let checker = match Checker::of_code(&first, &second, settings) {
        Ok(checker) => checker,
        Err(error) => {
            check_message(&error.to_string());
            return false;
        }
    };
    let workflow = checker.document().machines[0].workflow().cloned().expect("code has a model");
    let review = checker.finish();
    let mut log = SarifLog::default();
    log.add_review("file", "", &review);
    serde_json::from_str::<Value>(&log.finish()).expect("SARIF is JSON");
    let report = &review.machines[0];
    check_message(&report.summary);
    for finding in report.defects.iter().chain(&report.requirements) {
        check_message(&finding.message);
        check_message(&finding.fix);
    }
    if let Some(defect) = report.defects.first()
        && let Some(scenario) = checks::accepted(workflow_scenario(&workflow, &defect.run))
    {
        checks::save_and_play(&scenario);
    }
    true
}

/// Returns the recordings in the importer's tests.
fn seeds() -> Vec<Vec<u8>> {
    let sources = samples::files("saga/tests", "rs").concat();
    let samples = samples::files("saga/tests/samples", "jsonl").concat();
    let texts = samples::between(&sources, "r#\"", "\"#").into_iter().chain(samples.lines());
    texts
        .filter(|it| it.starts_with("{\"saga-code\":"))
        .map(|it| it.replace('\n', "").into())
        .collect()
}
