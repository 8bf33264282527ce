//! Runs the steps of the tutorial's GitHub workflow, from the check to the upload. It needs Python.

use std::{env, fs, path::Path, process::Command};

use serde_json::Value;

use crate::heard::Heard;

const SAGA: &str = r#"{
  "StartAt": "ChargeCard",
  "States": {
    "ChargeCard": { "Type": "Task", "Resource": "${Charge}", "Next": "ShipOrder",
      "Catch": [{ "ErrorEquals": ["States.ALL"], "ResultPath": "$.error", "Next": "RefundCard" }] },
    "ShipOrder": { "Type": "Task", "Resource": "${Ship}", "End": true },
    "RefundCard": { "Type": "Task", "Resource": "${Refund}", "Next": "Failed" },
    "Failed": { "Type": "Fail" }
  }
}"#;

/// One entry for each defect of [`SAGA`].
const ACCEPTANCES: [&str; 3] = [
    "{ kind: uncaught-error, tasks: [ShipOrder, ChargeCard], reason: Support refunds by hand }",
    "{ kind: no-compensation, tasks: [ShipOrder], reason: Support recalls the parcel }",
    "{ kind: failed-compensation, tasks: [RefundCard, ChargeCard], reason: Support refunds by hand }",
];

/// The result of the workflow's job.
struct Job {
    has_failed: bool,
    /// The results in the file that the job uploads.
    uploaded: Vec<Value>,
}

/// Runs the job as GitHub does: after a failure, only the steps with `!cancelled()` run.
fn job(repository: &Path) -> Job {
    let tutorial = fs::read_to_string("../docs/tutorial-saga-in-ci.md").expect("it exists");
    let (_, rest) = tutorial.split_once("\n    steps:").expect("it has a workflow");
    let (steps, _) = rest.split_once("\n```").expect("the block ends");
    let steps = steps.split("\n      - ").skip_while(|step| !step.contains("saga check"));

    let mut job = Job { has_failed: false, uploaded: Vec::new() };
    for step in steps {
        assert!(!step.contains("continue-on-error"), "{step}");
        if job.has_failed && !step.contains("if: ${{ !cancelled() }}") {
            continue;
        }

        if let Some((_, rest)) = step.split_once("sarif_file: ") {
            let file = repository.join(rest.trim_end_matches([' ', '}']));
            job.uploaded = results(&fs::read_to_string(file).expect("a step wrote it"));
        } else {
            job.has_failed |= shell(&script(step), repository).status != 0;
        }
    }
    job
}

/// Returns the value of a step's `run`, which is one line or the block that ends the step.
fn script(step: &str) -> String {
    let (_, value) = step.split_once("run: ").expect("the step runs a script");
    match value.strip_prefix('|') {
        Some(block) => block.replace("\n          ", "\n"),
        None => value.lines().take(1).collect(),
    }
}

fn shell(script: &str, folder: &Path) -> Heard {
    let programs = Path::new(env!("CARGO_BIN_EXE_coordinator")).parent().expect("it is a file");
    let output = Command::new("sh")
        .args(["-ec", script])
        .env("PATH", format!("{}:{}", programs.display(), env::var("PATH").unwrap_or_default()))
        .env_remove("COORDINATOR_BASE_URL")
        .current_dir(folder)
        .output();
    output.expect("the shell starts").into()
}

fn results(sarif: &str) -> Vec<Value> {
    let log: Value = serde_json::from_str(sarif).expect("it is JSON");
    log["runs"][0]["results"].as_array().expect("it is SARIF").clone()
}

#[test]
fn the_ci_workflow_uploads_all_but_accepted_defects_and_fails_on_an_unaccepted_defect() {
    let repository = tempfile::tempdir().unwrap();
    let sagas = repository.path().join("sagas");
    fs::create_dir(&sagas).unwrap();
    fs::write(sagas.join("pay.asl.json"), SAGA).unwrap();

    for accepted in 0..=ACCEPTANCES.len() {
        if accepted > 0 {
            let entries = ACCEPTANCES[..accepted].join(", ");
            let assumptions = format!("version: 1\naccepted:\n  StateMachine: [{entries}]\n");
            fs::write(sagas.join("pay.asl.json.assumptions.yaml"), assumptions).unwrap();
        }

        let Job { has_failed, uploaded } = job(repository.path());
        let open = ACCEPTANCES.len() - accepted;
        assert_eq!(has_failed, open > 0);
        assert_eq!(uploaded.iter().filter(|result| result["level"] == "error").count(), open);

        let all = results(&shell("coordinator saga check sagas --sarif", repository.path()).out);
        assert_eq!(uploaded.len(), all.len() - accepted);
        assert!(uploaded.iter().all(|result| all.contains(result)));
    }
}

#[test]
fn the_ci_workflow_fails_on_an_invalid_file_and_uploads_the_error() {
    let repository = tempfile::tempdir().unwrap();
    let sagas = repository.path().join("sagas");
    fs::create_dir(&sagas).unwrap();
    fs::write(sagas.join("pay.asl.json"), SAGA.replace("\"Failed\": ", "\"Other\": ")).unwrap();

    let job = job(repository.path());
    assert!(job.has_failed);
    assert!(job.uploaded.iter().any(|result| result["ruleId"] == "invalid"));
}
