//! The default text of `saga check`, which groups findings and leaves details to `--verbose`.

use super::{ORDER, assert_has, findings, fixed, folder, saga, saga_in};
use crate::heard::say;

/// Returns a saga whose steps have neither timeouts nor retries.
fn careless(steps: usize) -> String {
    let step = |number| format!("  Step{number}: {{ compensation: Undo{number} }}\n");
    (0..steps).map(step).fold("version: 1\nsteps:\n".into(), |text, step| text + &step)
}

#[test]
fn the_report_of_one_defect_fits_in_32_lines_and_has_the_cause_before_the_fix() {
    for template in ["step-functions", "seata"] {
        let source = say(&["saga", "new", template]).out;
        let out = saga("check", "--base-url http://127.0.0.1:8080/", &source).exits(1).out;
        assert!(out.lines().count() <= 32, "{out}");

        let parts = ["Fail. ", "defect 1: ", "Fix for defect 1", "requirement 2", "Also: #"];
        assert!(parts.map(|part| out.find(part).unwrap()).is_sorted(), "{out}");
        let last = out.lines().last().unwrap();
        assert_has(last, &["Add --verbose for", "4 assumed roles", "bounds and notes"]);
    }
}

#[test]
fn each_cause_is_stated_once_and_each_finding_keeps_its_number_and_line() {
    let source = careless(8);
    let out = saga("check", "", &source).exits(1).out;
    assert_eq!(out.matches("has no timeout").count(), 1, "{out}");
    assert_eq!(out.matches("no retry is left").count(), 1, "{out}");
    assert_has(
        &out,
        &["Also: #2 Step1 (line 4), #3 Step2 (line 5),", "Fix for defects 1 to 8, 10,"],
    );

    let all = findings(&saga("check", "--json", &source).json());
    let verbose = saga("check", "--verbose", &source).exits(1).out;
    assert!(all.len() >= 24);
    for (number, finding) in (1..).zip(&all) {
        let (line, message) = (&finding["line"], finding["message"].as_str().unwrap());
        let is_stated = out.lines().any(|text| {
            text.contains(&format!("-:{line}: ")) && text.contains(&format!(" {number}: {message}"))
        });
        let item = out.split_once(&format!(" #{number} ")).and_then(|(_, it)| it.split_once(')'));
        let is_listed = item.is_some_and(|(item, _)| item.ends_with(&format!("(line {line}")));
        assert!(is_stated != is_listed, "finding {number}:\n{out}");
        assert_has(&verbose, &[&format!(" {number}: {message}")]);
    }
}

#[test]
fn an_omitted_timeout_is_shown_and_counted_once_but_each_task_keeps_its_defect() {
    let source = careless(4) + "handover: { name: Alert, timeout: 5s, retries: forever }\n";
    let out = saga("check", "", &source).exits(1).out;
    assert_has(&out, &["can end half done in 1 way.", "Fix for defects 1 to 8: "]);
    for text in ["has no timeout", "Fix for "] {
        assert_eq!(out.matches(text).count(), 1, "{out}");
    }

    // Step Functions has no setting for all tasks, so each gets an edit.
    let out = saga("check", "", include_str!("../sources/two-callbacks.asl.yaml")).exits(1).out;
    assert_has(&out, &["  Also: 1 more fix adds a timeout"]);
    assert_eq!(out.matches("Fix for defect").count(), 1, "{out}");

    let report = saga("check", "--json", &source).json();
    assert_eq!(report["machines"][0]["defects"].as_array().unwrap().len(), 8);
    assert_eq!(saga("check", "--sarif", &source).out.matches("has no timeout.").count(), 8);
    assert_eq!(saga("check", "--verbose", &source).out.matches(r#"kind: "no-timeout""#).count(), 8);
}

#[test]
fn defects_that_need_different_advice_are_reported_separately() {
    let out = saga("check", "", include_str!("../sources/two-lost-inputs.asl.yaml")).exits(1).out;
    assert_has(&out, &["Make `RefundCard` keep its input", "A catcher of `BookHotel`"]);
}

#[test]
fn a_passing_saga_check_prints_its_bounds_and_assumptions() {
    let out = saga("check", "", &fixed()).exits(0).out;
    let report = saga("check", "--json", &fixed()).json();
    for bound in report["machines"][0]["bounds"].as_array().unwrap() {
        assert_has(&out, &[bound.as_str().unwrap()]);
    }
    assert_has(&out, &["undoes ChargeCard", "requirement 1: "]);
}

#[test]
fn a_misspelt_task_in_the_assumptions_gets_a_suggestion_even_if_the_saga_has_a_defect() {
    let saved = "version: 1\nmachines:\n  StateMachine:\n    RefundCart: { role: step }\n";
    let folder = folder("brief", &[("a.yaml", ORDER), ("a.yaml.assumptions.yaml", saved)]);
    assert_has(&saga_in(&folder, "check a.yaml").exits(1).out, &["did you mean `RefundCard`"]);
}
