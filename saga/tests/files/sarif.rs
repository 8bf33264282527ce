//! The fields of SARIF that GitHub's code scanning requires.

use std::collections::BTreeSet;

use coordinator_saga::{Assumptions, Checker, SarifLog, Settings, read};
use serde_json::{Value, json};

use crate::confirmed::review;
use crate::{markdown::UNCLEAR, template};

fn run_of(files: &[(&str, &str)], settings: Settings) -> Value {
    let mut log = SarifLog::default();
    for (path, source) in files {
        log.add_review(path, source, &review(source, &Assumptions::default(), settings).unwrap());
    }
    serde_json::from_str::<Value>(&log.finish()).unwrap()["runs"][0].take()
}

fn results(source: &str) -> Vec<Value> {
    run_of(&[("a", source)], Settings::default())["results"].as_array().unwrap().clone()
}

fn fingerprints(results: &[Value]) -> BTreeSet<&str> {
    let hashes = results.iter().map(|it| &it["partialFingerprints"]["primaryLocationLineHash"]);
    hashes.map(|it| it.as_str().unwrap()).collect()
}

fn region(result: &Value) -> &Value {
    &result["locations"][0]["physicalLocation"]["region"]
}

/// Returns the text that the region of a result covers.
fn marked(source: &str, result: &Value) -> String {
    let number = |key: &str| usize::try_from(region(result)[key].as_u64().unwrap()).unwrap() - 1;
    assert_eq!(number("startLine"), number("endLine"));
    let line: Vec<u16> = source.lines().nth(number("startLine")).unwrap().encode_utf16().collect();
    String::from_utf16(&line[number("startColumn")..number("endColumn")]).unwrap()
}

#[test]
fn a_log_describes_its_rules_and_fingerprints_its_results() {
    let source = template("step-functions");
    let run = run_of(&[("a", source), ("b", source)], Settings::default());
    let results = run["results"].as_array().unwrap();
    assert!(results.len() > 4);
    assert_eq!(fingerprints(results).len(), results.len());
    for result in results {
        let rules = run["tool"]["driver"]["rules"].as_array().unwrap();
        let rule = rules.iter().find(|it| it["id"] == result["ruleId"]).unwrap();
        for key in ["shortDescription", "fullDescription", "help"] {
            assert!(rule[key]["text"].as_str().is_some_and(|it| !it.is_empty()), "{rule}");
        }
        assert!(region(result)["startColumn"].is_u64() && region(result)["endLine"].is_u64());
    }
}

#[test]
fn fingerprints_and_regions_follow_the_states_through_reformatting() {
    let source = template("step-functions");
    let mut value: Value = serde_json::from_str(source).unwrap();
    value["Comment"] = json!("😀 é");
    let original = results(source);
    let names = |source: &str, results: &[Value]| -> BTreeSet<String> {
        results.iter().map(|it| marked(source, it)).collect()
    };
    assert!(names(source, &original).iter().all(|it| value["States"].get(it).is_some()));
    let shifted = format!("\n\n{source}").replace('\n', "\r\n");
    for other in [shifted, value.to_string(), format!("{value:#}")] {
        let results = results(&other);
        assert_eq!(fingerprints(&results), fingerprints(&original));
        assert_eq!(names(&other, &results), names(source, &original));
    }
}

#[test]
fn a_fingerprint_survives_a_new_step() {
    let source = "version: 1\nsteps:\n  Hold: { timeout: 5s }\n  Take: { timeout: 5s }\n";
    let before = results(source);
    let after = results(&source.replace("steps:\n", "steps:\n  Open: { timeout: 5s }\n"));
    assert!(!before.is_empty() && after.len() > before.len());
    assert!(fingerprints(&before).is_subset(&fingerprints(&after)));
}

#[test]
fn a_question_is_a_warning_of_a_successful_run() {
    let run = run_of(&[("a", UNCLEAR)], Settings::default());
    let results = run["results"].as_array().unwrap();
    let question = results.iter().find(|it| it["ruleId"] == "open-question").unwrap();
    assert_eq!(question["level"], "warning");
    assert!(results.iter().all(|it| it["level"] != "error" && it["ruleId"] != "inconclusive"));
    assert_eq!(run["invocations"][0]["executionSuccessful"], true);
}

#[test]
fn strict_settings_make_a_missing_alert_an_error() {
    let source = "version: 1\ndefaults: { timeout: 5s, retries: 2 }\nsteps: { Hold: { compensation: Release } }";
    for (strict, level) in [(false, "note"), (true, "error")] {
        let settings = Settings { strict, ..Settings::default() };
        let run = run_of(&[("a", source)], settings);
        let alert =
            run["results"].as_array().unwrap().iter().find(|it| it["ruleId"] == "must-alert");
        assert_eq!(alert.unwrap()["level"], level);
    }
}

#[test]
fn an_error_is_marked_inside_its_file() {
    for (source, text) in [("a: 1\nb: { c: 1, c: 2 }\n", "c: 2 }"), ("a: [\n", "a: [")] {
        let mut log = SarifLog::default();
        log.add_error("a", Some(source), &read(source, &Assumptions::default()).unwrap_err());
        let log: Value = serde_json::from_str(&log.finish()).unwrap();
        assert!(text.ends_with(&marked(source, &log["runs"][0]["results"][0])), "{log}");
        assert_eq!(log["runs"][0]["invocations"][0]["executionSuccessful"], false);
    }
}

#[test]
fn braces_are_doubled() {
    let results = results("version: 1\nsteps: { 'Hold {0}': {}, Take: {} }");
    assert!(
        results.iter().any(|it| it["message"]["text"].as_str().unwrap().contains("Hold {{0}}"))
    );
}

#[test]
fn a_message_has_no_direction_override() {
    let source = template("step-functions").replace("BookHotel", "Book\u{202e}Hotel");
    let results = results(&source);
    let messages: String =
        results.iter().map(|result| result["message"]["text"].as_str().unwrap()).collect();
    assert!(messages.contains("U+202E") && !messages.contains('\u{202e}'), "{messages}");
}

#[test]
fn the_defects_of_a_recording_with_unconfirmed_roles_are_warnings() {
    let stored =
        include_str!("../../../tests/stored_data/4eb60bd6/recordings/python/unconfirmed.py.json");
    let confirmed = stored.replace(r#""unconfirmed":true"#, r#""unconfirmed":false"#);
    for (recording, expected) in [(stored, "warning"), (confirmed.as_str(), "error")] {
        let checked = Checker::of_code(recording, recording, Settings::default()).unwrap().finish();
        let mut log = SarifLog::default();
        log.add_review("main.py", "", &checked);

        let log: Value = serde_json::from_str(&log.finish()).unwrap();
        let results = log["runs"][0]["results"].as_array().unwrap();
        let defect = results.iter().find(|it| it["ruleId"] == "no-compensation").unwrap();
        assert_eq!(defect["level"], expected);
    }
}
