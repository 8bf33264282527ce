//! Verdicts and SARIF.

use coordinator_saga::{Assumptions, Review, SarifLog, Verdict, read, workflow::Bounds};
use serde_json::Value;

use crate::confirmed::review;
use crate::template;

fn report(source: &str, bounds: Bounds) -> Review {
    review(source, &Assumptions::default(), bounds.into()).unwrap()
}

fn run_of(path: &str, report: &Review) -> Value {
    let mut log = SarifLog::default();
    log.add_review(path, "", report);
    serde_json::from_str::<Value>(&log.finish()).unwrap()["runs"][0].take()
}

fn with_level<'a>(run: &'a Value, level: &str) -> Vec<&'a Value> {
    run["results"].as_array().unwrap().iter().filter(|it| it["level"] == level).collect()
}

#[test]
fn a_search_that_stops_early_does_not_pass() {
    let report = report(template("order"), Bounds { bytes: 1_000, ..Bounds::default() });
    assert_eq!(report.machines[0].verdict, Verdict::Inconclusive);
    let run = run_of("a", &report);
    assert_eq!(run["invocations"][0]["executionSuccessful"], false);
    assert_eq!(with_level(&run, "warning")[0]["ruleId"], "inconclusive");
}

#[test]
fn an_invalid_machine_hides_no_other() {
    let report =
        report(&format!("version: 1\nsteps: 3\n---\n{}", template("pivot")), Bounds::default());
    let verdicts: Vec<_> = report.machines.iter().map(|it| (it.verdict, it.line)).collect();
    assert_eq!(verdicts, [(Verdict::Invalid, 2), (Verdict::Defects, 5)]);
    let copy: Review = serde_json::from_str(&serde_json::to_string(&report).unwrap()).unwrap();
    assert_eq!(serde_json::json!(copy), serde_json::json!(report));
}

#[test]
fn only_defects_are_errors() {
    let run = run_of("a", &report(template("order"), Bounds::default()));
    assert!(with_level(&run, "error").is_empty() && !with_level(&run, "note").is_empty());
    assert_eq!(run["invocations"][0]["executionSuccessful"], true);

    let run = run_of("a", &report(template("pivot"), Bounds::default()));
    let [error] = with_level(&run, "error")[..] else { panic!("{run}") };
    assert_eq!(error["ruleId"], "failure-after-pivot");
    assert_eq!(error["locations"][0]["physicalLocation"]["region"]["startLine"], 18);
    assert!(
        error["message"]["text"]
            .as_str()
            .unwrap()
            .contains("Fix: Set `retries: forever` on CapturePayment")
    );
    assert!(
        run["tool"]["driver"]["rules"]
            .as_array()
            .unwrap()
            .iter()
            .any(|it| it["id"] == error["ruleId"])
    );
}

#[test]
fn paths_become_uris_and_names_stay_text() {
    let report = report("version: 1\nsteps: {'[a](b)': {timeout: 1s}}", Bounds::default());
    for (path, uri) in [
        ("./my sagas/é#.yaml", "my%20sagas/%C3%A9%23.yaml"),
        ("/a/b", "file:///a/b"),
        ("C:\\a\\b", "file:///C:/a/b"),
    ] {
        let result = &run_of(path, &report)["results"][0];
        assert_eq!(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], uri);
        assert!(result["message"]["text"].as_str().unwrap().starts_with("\\[a\\](b) stays"));
    }
}

#[test]
fn an_unreadable_file_is_an_unsuccessful_run() {
    let error = read("", &Assumptions::default()).unwrap_err();
    let mut log = SarifLog::default();
    log.add_error("a", None, &error);
    let log: Value = serde_json::from_str(&log.finish()).unwrap();
    assert_eq!(log["runs"][0]["invocations"][0]["executionSuccessful"], false);
    assert_eq!(log["runs"][0]["results"][0]["ruleId"], "invalid");
}
