//! The questions that `saga check` asks when a task's role is unclear, and the flags that decide whether an
//! outage is a defect.

use std::fs;

use super::{assert_has, findings, folder, saga, saga_in, unwatched};

/// A saga that is sound only if `Beta` undoes `Alpha`, which nothing in it settles.
const UNCLEAR: &str = "\
StartAt: Alpha
States:
  Alpha:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:one
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: Beta }]
    End: true
  Beta:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:two
    Retry: [{ ErrorEquals: [States.ALL] }]
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: AlertOperator }]
    Next: Failed
  AlertOperator: { Type: Task, Resource: 'arn:aws:states:::sns:publish', Next: Failed }
  Failed: { Type: Fail }
";

/// A workflow with several effects and no compensation.
const PIPELINE: &str = "\
StartAt: ReserveSeat
States:
  ReserveSeat: { Type: Task, Resource: '${Reserve}', Next: ChargeCard }
  ChargeCard: { Type: Task, Resource: '${Charge}', Next: BookHotel }
  BookHotel: { Type: Task, Resource: '${Book}', End: true }
";

#[test]
fn an_unanswered_question_makes_saga_check_inconclusive_without_a_memory_warning() {
    let heard = saga("check", "", UNCLEAR).exits(3);
    assert_has(heard.out.lines().next().unwrap(), &["The verdict depends on"]);
    assert_has(&heard.out, &[": question 1: Does ", "--save-assumptions"]);
    assert_eq!(heard.err, "");
    assert_has(&saga("check", "--memory 0", UNCLEAR).exits(3).err, &["memory limit"]);
    assert_has(&saga("fix", "", UNCLEAR).exits(3).err, &[": question 1: Does "]);
    assert_has(&saga("check", "--sarif", UNCLEAR).exits(3).out, &["open-question"]);
}

#[test]
fn the_headline_of_an_open_question_is_not_repeated() {
    for source in [UNCLEAR, PIPELINE] {
        let text = saga("check", "", source).exits(3).out;
        assert!(!text.contains("  Inconclusive"), "{text}");
    }
}

#[test]
fn the_question_whether_a_workflow_is_a_saga_lists_each_defect_on_a_line() {
    let report = saga("check", "--json", PIPELINE).exits(3).json();
    let defects = report["machines"][0]["questions"][0]["defects"].as_array().unwrap();
    let [text, sarif] = ["", "--sarif"].map(|flag| saga("check", flag, PIPELINE).exits(3).out);
    assert!(defects.len() > 1, "{text}");
    for defect in defects.iter().map(|it| it.as_str().unwrap()) {
        assert_has(&text, &[&format!("\n  - {defect}.\n")]);
    }
    assert_eq!(sarif.matches("\\n- ").count(), defects.len(), "{sarif}");
}

#[test]
fn a_question_saved_in_the_assumptions_file_stays_open_until_it_is_answered() {
    let folder = folder("questions", &[("a.yaml", UNCLEAR)]);
    let beside = folder.join("a.yaml.assumptions.yaml");
    let first = saga_in(&folder, "check a.yaml --save-assumptions --json").exits(3).json();
    let again = saga_in(&folder, "check a.yaml --json").exits(3).json();
    assert_eq!(again["machines"][0]["questions"], first["machines"][0]["questions"]);
    let saved = fs::read_to_string(&beside).unwrap();
    fs::write(&beside, saved.replace("# \"", "\"").replace("yes or no", "yes")).unwrap();
    saga_in(&folder, "check a.yaml").exits(0);
}

#[test]
fn the_answers_block_that_saga_check_prints_can_be_pasted_into_an_assumptions_file() {
    let text = saga("check", "", UNCLEAR).out;
    let lines = text.lines().skip_while(|it| *it != "  answers:").take_while(|it| !it.is_empty());
    let answers =
        lines.map(|it| it[2..].replace("yes or no", "yes")).collect::<Vec<_>>().join("\n");
    let saved = format!("version: 1\n{answers}");
    let folder = folder("pasted", &[("a.yaml", UNCLEAR), ("a.yaml.assumptions.yaml", &saved)]);
    saga_in(&folder, "check a.yaml").exits(0);
}

#[test]
fn the_question_about_a_saga_files_alarm_is_saved_and_answered() {
    let source = include_str!("../../../../saga/tests/samples/audit/no-handover.saga.yaml");
    let folder = folder("alarm", &[("a.yaml", source)]);
    saga_in(&folder, "check a.yaml --save-assumptions").exits(3);
    let beside = folder.join("a.yaml.assumptions.yaml");
    let saved = fs::read_to_string(&beside).unwrap().replace("# \"", "\"");
    for (answer, status) in [("yes", 0), ("no", 1)] {
        fs::write(&beside, saved.replace("yes or no", answer)).unwrap();
        saga_in(&folder, "check a.yaml").exits(status);
    }
}

#[test]
fn an_outage_of_a_compensation_fails_a_strict_check_except_with_the_no_outage_flag() {
    let source = unwatched();
    assert_has(&saga("check", "", &source).exits(3).out, &["Does an alarm watch failed"]);
    assert_has(
        &saga("check", "--strict", &source).exits(1).out,
        &["saga fix FILE --strict --write"],
    );
    assert!(!saga("check", "--strict --no-outage", &source).exits(0).out.contains("alerted"));
}

#[test]
fn saga_check_and_saga_run_number_findings_alike_with_strict_or_no_outage() {
    for flags in ["--strict", "--no-outage"] {
        let findings = findings(&saga("check", &format!("{flags} --json"), &unwatched()).json());
        assert!(findings.len() > 1);
        for (number, finding) in (1..).zip(&findings) {
            let run =
                saga("run", &format!("{flags} --finding {number} --json"), &unwatched()).json();
            assert_eq!(run["failures"], finding["failures"]);
        }
    }
}
