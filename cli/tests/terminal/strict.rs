//! The headline, the exit status and the JSON of every check agree, with and without `--strict`.
#![cfg(test)]

use std::fs;

use coordinator_design::pattern_source;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::heard::{Heard, command, program};

/// The first words, the exit status and the `check_status` of a check.
type Verdict = (&'static str, i32, &'static str);

const PASS: Verdict = ("Pass. ", 0, "pass");
const FAIL: Verdict = ("Fail. ", 1, "fail");
const OPEN: Verdict = ("Inconclusive. ", 3, "inconclusive");

/// The verdicts without and with `--strict`.
pub(crate) type Expected = [Verdict; 2];

pub(crate) const SOUND: Expected = [PASS, PASS];
pub(crate) const WARNING: Expected = [PASS, FAIL];
const SAGA_CAVEAT: Expected = [OPEN, FAIL];
pub(crate) const BROKEN: Expected = [FAIL, FAIL];
pub(crate) const INCONCLUSIVE: Expected = [OPEN, OPEN];

const LINK: &str = include_str!("sources/defect-link.txt");
const RELEASES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/stored_data");
const VACUOUS: &str =
    r#"design 1 "T" role A { saved n = 0 once "go" { n = 1 } } always "R": A.n <= 1"#;
const ACCEPTED_FIELD: &str = "version: 1
accepted:
  StateMachine:
    - { kind: constant-path, tasks: [ReleaseStock], field: $.id, reason: The function evaluates it }
";

const OUTAGE: &str = "StartAt: ReserveStock
States:
  ReserveStock:
    Type: Task
    Resource: ${ReserveStock}
    TimeoutSeconds: 5
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: ReleaseStock }]
    End: true
  ReleaseStock:
    Type: Task
    Resource: ${ReleaseStock}
    TimeoutSeconds: 5
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: Failed
  Failed: { Type: Fail }
";
const ACCEPTED: &str = "version: 1
accepted:
  StateMachine:
    - { kind: must-alert, tasks: [ReleaseStock, ReserveStock], reason: An alarm watches it }
    - { kind: failed-compensation, tasks: [ReleaseStock, ReserveStock], reason: Reservations expire }
";

/// Asserts both verdicts, as text and as JSON. `check` runs the command with some more flags.
#[track_caller]
pub(crate) fn assert_verdicts(name: &str, expected: Expected, check: impl Fn(&str) -> Heard) {
    let is_rejected = expected[0] != expected[1];
    for (flag, (words, status, check_status)) in ["", "--strict"].into_iter().zip(expected) {
        let text = check(flag);
        assert!(text.out.starts_with(words), "{name} {flag}: {}{}", text.out, text.err);
        let headline = text.out.lines().next().unwrap();
        let claims = ["No property", "Passes", "No run", "No defect"];
        assert!(
            status == 0 || !is_rejected || !claims.iter().any(|claim| headline.contains(claim)),
            "{headline}"
        );
        text.exits(status);

        let report = check(&format!("{flag} --json")).exits(status).json();
        assert_eq!(report["check_status"], check_status, "{name} {flag}");
        if let Some([machine]) = report["machines"].as_array().map(Vec::as_slice) {
            let verdict = ["passed", "defects", "invalid", "inconclusive"];
            assert_eq!(
                machine["verdict"],
                verdict[usize::try_from(status).unwrap()],
                "{name} {flag}"
            );
        }
        assert_eq!(
            report["has_caveats"],
            json!((status == 0).then_some(is_rejected)),
            "{name} {flag}"
        );
        if status == 0 && report["caveats"].is_array() {
            let reasons = ["caveats", "warnings", "lints"].map(|field| &report[field][0]);
            assert_eq!(reasons.iter().any(|it| !it.is_null()), is_rejected, "{name} {flag}");
        }
    }
}

fn inputs() -> TempDir {
    let lab = command("lab new 2pc").out;
    let released = |path: &str| fs::read_to_string(format!("{RELEASES}/d49b9469/{path}")).unwrap();
    let current = |path: &str| released(path).replace(r#""saga-code":2"#, r#""saga-code":3"#);
    let files: &[(&str, &str)] = &[
        ("violating-run.json", include_str!("sources/violating-run.json")),
        ("skipped-write.txt", &released("caveat.txt")),
        ("sound.lab", &lab),
        (
            "lint.lab",
            &lab.replace("  timer request", "  timer spare awaits coordinator\n  timer request"),
        ),
        ("hasty.lab", &lab.replace("if yes == participants {", "if no == {} {")),
        ("sound.design", pattern_source("outbox").unwrap()),
        ("broken.design", pattern_source("outbox-dual-write").unwrap()),
        ("vacuous.design", VACUOUS),
        ("sound.yaml", &released("sagas/seat.saga.yaml")),
        ("outage.yaml", OUTAGE),
        ("broken.yaml", &OUTAGE.replace("    Retry: [{ ErrorEquals: [States.ALL] }]\n", "")),
        ("accepted.yaml", ACCEPTED),
        (
            "constant.yaml",
            &OUTAGE.replace("    Next: Failed", "    Parameters: { id: $.id }\n    Next: Failed"),
        ),
        ("accepted-field.yaml", ACCEPTED_FIELD),
        ("starter.json", &released("recordings/python/main.py.json")),
        ("sound.json", &current("recordings/python/main.py.json")),
        ("cautions.json", &current("recordings/python/cautions.py.json")),
        ("pasted.json", &released("recordings/javascript/pasted.mjs.json")),
    ];

    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        fs::write(folder.path().join(name), text).unwrap();
    }
    folder
}

fn run(folder: &TempDir, line: &str) -> Heard {
    program().current_dir(folder).args(shlex::split(line).unwrap()).output().unwrap().into()
}

/// Returns the arguments that check a script with too many conditional writes to settle.
fn unsettled_script() -> String {
    let script = format!("T1: r(n){}", " w(n = 1 if n = 1)".repeat(5));
    format!("kv-snapshot --votes yes --goal 'violated(LOST-UPDATE)' --script '{script}'")
}

/// The rows of `program check` need Python, and are in `program/timing.rs`.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn strict_mode_fails_exactly_on_a_warning_or_a_sagas_caveat() {
    let table = [
        ("check", "2pc --participants 1", SOUND),
        ("check", "3pc --participants 2", BROKEN),
        ("check", "3pc --participants 2 --crashes 0", WARNING),
        ("check", "3pc --participants 2 --timing sync", SOUND),
        ("check", "3pc --participants 2 --crashes 0 --expect none", WARNING),
        ("check", "2pc-unilateral", BROKEN),
        ("check", "m6", BROKEN),
        ("check", "m6 --timing sync", BROKEN),
        ("check", "m6 --crashes 1 --recoveries 1", BROKEN),
        ("check", "violating-run.json", BROKEN),
        ("check", &format!("'{}'", LINK.trim()), BROKEN),
        ("check", "2pc --states 10", INCONCLUSIVE),
        ("check", "2pc --crashes 1 --states 10", INCONCLUSIVE),
        ("check", "skipped-write.txt --goal 'violated(WRITE-SKEW)'", BROKEN),
        ("check", &unsettled_script(), INCONCLUSIVE),
        ("check", "lint.lab --participants 1", WARNING),
        ("check", "vacuous.design", INCONCLUSIVE),
        ("check", "outage.yaml", SAGA_CAVEAT),
        ("check", "sound.lab lint.lab --participants 1", WARNING),
        ("lab check", "sound.lab --participants 1", SOUND),
        ("lab check", "lint.lab --participants 1", WARNING),
        ("lab check", "hasty.lab --participants 1", BROKEN),
        ("lab check", "hasty.lab --participants 1 --crashes 0", WARNING),
        ("lab check", "hasty.lab --participants 1 --timing sync", SOUND),
        ("lab check", "hasty.lab --participants 1 --timing async", BROKEN),
        ("lab check", "sound.lab --participants 1 --states 2", INCONCLUSIVE),
        ("design check", "sound.design", SOUND),
        ("design check", "vacuous.design", INCONCLUSIVE),
        ("design check", "broken.design", BROKEN),
        ("design check", "sound.design --states 5", INCONCLUSIVE),
        ("design check", "sound.design vacuous.design", INCONCLUSIVE),
        ("saga check", "sound.yaml", SOUND),
        ("saga check", "outage.yaml", SAGA_CAVEAT),
        ("saga check", "outage.yaml --no-outage", SOUND),
        ("saga check", "outage.yaml --assumptions accepted.yaml", SOUND),
        ("saga check", "constant.yaml --no-outage", SAGA_CAVEAT),
        ("saga check", "constant.yaml --no-outage --assumptions accepted-field.yaml", SOUND),
        ("saga check", "broken.yaml", BROKEN),
        ("saga check", "broken.yaml --assumptions accepted.yaml", SOUND),
        ("saga check", "sound.yaml outage.yaml", SAGA_CAVEAT),
        ("saga check", "--exec -- cat starter.json", INCONCLUSIVE),
        ("saga check", "--exec -- cat sound.json", SOUND),
        ("saga check", "--exec -- cat cautions.json", SAGA_CAVEAT),
        ("saga check", "--exec -- cat pasted.json", INCONCLUSIVE),
    ];

    let folder = inputs();
    for (check, arguments, expected) in table {
        assert_verdicts(arguments, expected, |flags| {
            run(&folder, &format!("{check} {flags} {arguments}"))
        });
    }
}

#[test]
fn a_saga_data_flow_caveat_names_its_line_and_prints_an_entry_that_accepts_it() {
    let folder = inputs();
    let text = run(&folder, "saga check constant.yaml --no-outage").out;
    assert!(
        text.contains("constant.yaml:14: caveat 1: `ReleaseStock` passes on the text `$.id`"),
        "{text}"
    );

    let entry = text.lines().skip_while(|line| !line.starts_with("To accept a caveat")).skip(1);
    let entry: Vec<_> = entry.take_while(|line| !line.is_empty()).collect();
    let saved = entry.join("\n").replace("reason: \"\"", "reason: Intended");
    fs::write(folder.path().join("constant.yaml.assumptions.yaml"), saved).unwrap();
    let text = run(&folder, "saga check constant.yaml --no-outage --strict").out;
    assert!(text.starts_with("Pass. ") && text.contains("constant.yaml:14: accepted: "), "{text}");
}

#[test]
fn a_strict_saga_fix_fails_while_the_alert_that_it_adds_has_no_sns_topic() {
    let heard = run(&inputs(), "saga fix outage.yaml --write --strict");
    assert!(heard.out.contains("caveat 1: `AlertOperator` publishes to"), "{}", heard.out);
    assert_eq!(heard.status, 1);
}

#[test]
fn strict_gives_no_verdict_to_a_reachability_goal() {
    for input in ["3pc --participants 2", "m6"] {
        let report =
            command(&format!("check {input} --goal diverged --strict --json")).exits(0).json();
        assert_eq!(report.get("check_status"), Some(&Value::Null));
    }
}

#[test]
fn check_prints_the_lints_of_a_lab_program_as_lab_check_does() {
    let folder = inputs();
    let [general, own] = ["check", "lab check"].map(|check| {
        let out = run(&folder, &format!("{check} lint.lab --participants 1 --crashes 0")).out;
        out.lines().filter(|line| line.contains(": warning: ")).collect::<Vec<_>>().join("\n")
    });
    assert!(general.starts_with("lint.lab:") && general.contains("`spare`"), "{general}");
    assert_eq!(general, own);
}

#[test]
fn the_headline_does_not_claim_safety_for_a_script_with_undecided_write_conditions() {
    let folder = tempfile::tempdir().unwrap();
    for flag in ["", "--strict"] {
        let out = run(&folder, &format!("check {} {flag}", unsettled_script())).out;
        let headline = out.lines().next().unwrap();
        assert!(
            headline.starts_with("Inconclusive. ") && !headline.contains("cannot occur"),
            "{out}"
        );
    }
}

#[test]
fn a_pass_that_strict_mode_rejects_says_so_in_the_first_line() {
    let out = command("check 3pc --participants 2 --crashes 0 --strict").exits(1).out;
    assert!(out.starts_with("Fail. With --strict, a warning prevents a pass.\n"), "{out}");
    assert_eq!(out.matches("no timer fires early").count(), 1, "{out}");
    assert!(out.contains("\nApart from that: No property can be violated"), "{out}");
}

#[test]
fn a_pass_that_did_not_check_blocking_names_the_flags_that_find_it() {
    for faults in ["", "--crashes 1", "--crashes 1 --recoveries 1", "--cuts 1", "--losses 1"] {
        let line = format!("check 2pc --participants 1 --strict {faults}");
        let out = command(&line).exits(0).out;
        let (_, advice) = out.split_once("Blocking was not checked").expect(&out);
        command(&format!("{line} {} --expect found", advice.split('`').nth(1).unwrap())).exits(0);
    }
    for input in ["2pc --goal blocked", "saga-orchestrated --crashes 1"] {
        let out = command(&format!("check {input} --participants 2")).exits(0).out;
        assert!(!out.contains("Blocking was not"), "{out}");
    }
}
