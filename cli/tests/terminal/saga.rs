//! `coordinator saga new` and `saga check`.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

mod bad_input;
mod brief;
#[cfg(unix)]
mod code;
mod files;
mod fix;
mod projects;
mod questions;
mod run;

use std::{
    fs,
    path::{Path, PathBuf},
};

use coordinator_engine::scenario::Link;
use serde_json::{Value, json};

use crate::heard::{Heard, program, say, say_with};

/// A Step Functions saga with one defect: the timeout of `ShipOrder`, on line 10, is not caught.
const ORDER: &str = "\
Comment: secret-comment
StartAt: ChargeCard
States:
  ChargeCard:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:secret-function
    Parameters: { token: secret-payload }
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: RefundCard }]
    Next: ShipOrder
  ShipOrder:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:secret-function
    TimeoutSeconds: 30
    Retry: [{ ErrorEquals: [Busy, Overloaded], MaxAttempts: 2 }]
    Catch: [{ ErrorEquals: [States.TaskFailed], ResultPath: null, Next: CancelShipOrder }]
    End: true
  CancelShipOrder:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:secret-function
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: RefundCard
  RefundCard:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:secret-function
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: Failed
  Failed: { Type: Fail, Cause: secret-cause }
";

/// A workflow that is not a saga.
const REPORT: &str = "\
StartAt: GetReport
States:
  GetReport: { Type: Task, Resource: '${Function}', End: true }
";

/// Returns the saga without its defect. If a compensation keeps failing, it alerts nobody.
fn unwatched() -> String {
    ORDER.replace("States.TaskFailed", "States.ALL")
}

fn fixed() -> String {
    let retry = "    Retry: [{ ErrorEquals: [States.ALL] }]\n";
    let catch =
        "    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: AlertOperator }]\n";
    unwatched().replace(retry, &[retry, catch].concat())
        + "  AlertOperator: { Type: Task, Resource: 'arn:aws:states:::sns:publish', Next: Failed }\n"
}

fn broken() -> String {
    ORDER.replace("Next: ShipOrder", "Next: Nowhere")
}

/// Returns the fixed saga with a Choice that can end it after the payment.
fn with_choice() -> String {
    let choice = "  IsFraud:\n    Type: Choice\n    Default: ShipOrder\n    \
        Choices: [{ Variable: $.secret, StringEquals: secret-value, Next: Failed }]\n";
    fixed().replace("Next: ShipOrder", "Next: IsFraud") + choice
}

/// Returns a SAM template with the machines `M0`, `M1` and so on.
fn template(definitions: &[&str]) -> String {
    let mut lines = vec!["Resources:".to_owned()];
    for (number, definition) in definitions.iter().enumerate() {
        lines.push(format!("  M{number}:\n    Type: AWS::Serverless::StateMachine"));
        lines.push("    Properties:\n      Definition:".into());
        lines.extend(definition.lines().map(|line| format!("        {line}")));
    }
    lines.join("\n")
}

/// Runs `saga COMMAND - FLAGS` with a definition on standard input.
fn saga(command: &str, flags: &str, source: &str) -> Heard {
    let args: Vec<&str> =
        ["saga", command, "-"].into_iter().chain(flags.split_whitespace()).collect();
    say_with(&args, source)
}

/// Returns the path of a file in a new, empty folder.
fn path(test: &str, name: &str) -> String {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("saga-{test}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    folder.join(name).to_str().unwrap().into()
}

/// Writes files to a new folder, and returns that folder.
fn folder(test: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = PathBuf::from(path(test, ""));
    for (name, text) in files {
        let file = folder.join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    folder
}

/// Runs `saga ARGUMENTS` in a folder.
fn saga_in(folder: &Path, arguments: &str) -> Heard {
    let mut program = program();
    program.current_dir(folder).arg("saga").args(shlex::split(arguments).unwrap());
    program.output().unwrap().into()
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in:\n{text}");
    }
}

fn findings(report: &Value) -> Vec<Value> {
    let list = |key| report["machines"][0][key].as_array().unwrap().clone();
    [list("defects"), list("requirements")].concat()
}

#[test]
fn every_saga_template_runs_and_only_the_first_passes_the_check() {
    let list = say(&["saga", "new"]).exits(0).out;
    assert!(list.lines().count() >= 3);
    for (place, line) in list.lines().filter(|it| !it.contains("--output")).enumerate() {
        let source = say(&["saga", "new", line.split(' ').next().unwrap()]).exits(0).out;
        saga("check", "", &source).exits(i32::from(place > 0));
        assert_eq!(saga("run", "--json", &source).exits(0).json()["ending"], "succeeded");
    }
}

#[test]
fn saga_new_does_not_overwrite_a_file() {
    let file = path("new", "mine.yaml");
    say(&["saga", "new", "--output", &file]).exits(0);
    say(&["saga", "new", "pivot", "--output", &file]).is_refused_with(&["cannot write"]);
    assert_eq!(fs::read_to_string(&file).unwrap(), say(&["saga", "new", "order"]).out);
    say(&["saga", "new", "odrer"]).is_refused_with(&["unknown template `odrer`", "order"]);
}

#[test]
fn a_saga_defect_is_reported_with_its_line_its_triggering_failures_a_fix_and_a_link() {
    let heard = saga("check", "--verbose --base-url http://127.0.0.1:8080/", ORDER).exits(1);
    let expected = [
        "-:10: defect 1: ChargeCard",
        "the timeout of ShipOrder is not caught.\n  When: ShipOrder times out",
        "\nFix for defect 1",
        "\n  @@ -",
        "To apply the fixes: coordinator saga fix FILE --write",
        "\n  Payment\n    -:4: requirement ",
        "\n  Run:  http://127.0.0.1:8080/#/play/",
        ": requirement 2: ",
        "undoes ChargeCard",
        "at most 1 forward task fails",
    ];
    assert_has(&heard.out, &expected);
    assert!(!heard.out.contains("  Fix:"));
    assert_eq!(heard.err, "");
}

#[test]
fn requirements_such_as_idempotency_are_listed_but_do_not_fail_saga_check() {
    let heard = saga("check", "", &fixed()).exits(0);
    assert_has(&heard.out, &["requirement 1: ", "ShipOrder is retried, so it must be idempotent"]);
    assert!(!heard.out.contains(": defect "), "{}", heard.out);
}

#[test]
fn a_saga_defect_names_the_choice_branch_taken_without_claiming_to_depend_on_it() {
    let heard = saga("check", "", &with_choice()).exits(1);
    assert_has(&heard.out, &["IsFraud chooses Failed"]);
    assert!(!heard.out.contains("Depends on"), "{}", heard.out);
}

#[test]
fn the_step_and_compensation_failure_flags_set_the_bounds_of_saga_check() {
    assert_has(&saga("check", "--step-failures 0", ORDER).exits(3).out, &["no step may fail"]);
    saga("check", "--compensation-failures 3 --no-outage", &unwatched()).exits(0);
    saga("check", "--compensation-failures 4", &unwatched()).exits(1);
}

#[test]
fn saga_check_is_inconclusive_for_a_non_saga_workflow_or_when_out_of_memory() {
    for (flags, source, verdict) in
        [("", REPORT, "not-a-saga"), ("--memory 0", &fixed(), "inconclusive")]
    {
        let report = saga("check", &format!("{flags} --json"), source).exits(3).json();
        assert_eq!(report["machines"][0]["verdict"], verdict);
        saga("check", flags, source).exits(3);
        saga("check", &format!("{flags} --sarif"), source).exits(3);
    }
}

#[test]
fn a_file_with_several_state_machines_exits_with_the_most_serious_status() {
    let (fixed, broken) = (&*fixed(), &*broken());
    saga("check", "", &template(&[fixed, fixed])).exits(0);
    saga("check", "", &template(&[fixed, REPORT])).exits(3);
    saga("check", "", &template(&[REPORT, ORDER, fixed])).exits(1);
    let all = template(&[broken, ORDER, fixed, REPORT]);
    let heard = saga("check", "", &all).exits(2);
    assert_has(&heard.err, &["coordinator: -:14:", "Nowhere"]);
    assert_has(
        &heard.out,
        &["defect 1", "M0  not checked: invalid", "M1  has defects", "M2  passed"],
    );
    for (machine, status) in [("M0", 2), ("M1", 1), ("M2", 0), ("M3", 3)] {
        saga("check", &format!("--machine {machine}"), &all).exits(status);
    }
    saga("check", "--machine M9", &all).is_refused_with(&["unknown state machine `M9`", "M0, M1"]);
    saga("run", "", &all).is_refused_with(&["several state machines", "--machine"]);
    saga("run", "--machine M2", &all).exits(0);
}

#[test]
fn saga_links_replay_their_defects_and_contain_no_arns_or_payloads() {
    for source in [ORDER, &with_choice(), &template(&[ORDER])] {
        let report = saga("check", "--json", source).exits(1).json();
        let defects = report["machines"][0]["defects"].as_array().unwrap().len();
        for (place, finding) in findings(&report).iter().enumerate() {
            let link = finding["link"].as_str().unwrap();
            let decoded = Link::parse(link).unwrap().scenario.to_json();
            assert_has(&decoded, &["ChargeCard", "RefundCard"]);
            for secret in ["secret", "arn:", "123456789012", "eu-west-1"] {
                assert!(!decoded.contains(secret), "the link contains `{secret}`: {decoded}");
            }
            if place < defects {
                say(&["run", link]).exits(1);
            }
        }
    }
}

#[test]
fn sarif_locates_defects_and_errors() {
    let file = path("sarif", "order.yaml");
    for (source, status, level, line) in
        [(ORDER, 1, "error", 10), (&broken(), 2, "warning", 9), ("a: 1\na: 2", 2, "warning", 2)]
    {
        fs::write(&file, source).unwrap();
        let log = say(&["saga", "check", &file, "--sarif"]).exits(status).json();
        let result = &log["runs"][0]["results"][0];
        let location = &result["locations"][0]["physicalLocation"];
        assert_eq!(
            (&result["level"], &location["region"]["startLine"]),
            (&json!(level), &json!(line))
        );
        assert!(location["artifactLocation"]["uri"].as_str().unwrap().ends_with("/order.yaml"));
    }
}

#[test]
fn save_assumptions_never_overwrites_its_file_and_later_checks_read_that_file() {
    let file = path("assumptions", "order.yaml");
    let beside = format!("{file}.assumptions.yaml");
    let check = |flags: &[&str]| say(&[&["saga", "check", &file], flags].concat());
    fs::write(&file, fixed()).unwrap();
    assert_has(&check(&["--save-assumptions"]).exits(0).err, &["saved", &beside]);
    let saved = fs::read_to_string(&beside).unwrap();
    let edited =
        saved.replace("ShipOrder: { role: step", "ShipOrder: { idempotent: false, role: step");
    assert_ne!(edited, saved);
    fs::write(&beside, &edited).unwrap();
    assert_has(&check(&[]).exits(1).out, &["ShipOrder can take effect twice", &beside]);

    check(&["--save-assumptions"]).is_refused_with(&["already exists"]);
    assert_eq!(fs::read_to_string(&beside).unwrap(), edited);

    let other = format!("{file}.other");
    check(&["--assumptions", &other]).is_refused_with(&["cannot find the file"]);
    check(&["--assumptions", &other, "--save-assumptions"]).exits(0);
    check(&["--assumptions", &other]).exits(0);

    fs::write(&beside, "version: 1\nmachines: 3\n").unwrap();
    check(&[]).is_refused_with(&[&format!("{beside}:2:")]);
}
