//! `saga check --exec` with given recordings, and the templates for code. These tests need Python and Node.js.

mod processes;

use std::{fs, path::PathBuf};

use coordinator_program::SagaKit;
use serde_json::{Value, json};

use super::{ORDER, assert_has, findings, folder, saga_in};
use crate::heard::{Heard, as_suggested, say};

const SOURCE: &str = "\
def checkout(order):
    try:
        charge(order)
    except Error:
        refund(order)
        raise
";

const CAT: &str = "--exec -- cat recording";

/// Returns a recording of [`SOURCE`], in which `nodes` follow a failure of `charge`. No compensation fails in it.
fn recording(nodes: &[Value]) -> String {
    let failures = json!([{ "name": "Error", "kind": "error" }]);
    let start = [
        json!({ "starts": [0], "edges": [
            { "on": "result", "call": 0, "to": 1 },
            { "on": "failure", "call": 0, "index": 0, "to": 2 },
        ] }),
        json!({ "end": { "kind": "succeeded" } }),
    ];
    let fields = json!({
        "kit": "python", "name": "checkout", "file": "shop.py", "line": 1,
        "declared": [
            { "name": "charge", "role": "step", "compensation": "refund" },
            { "name": "refund", "role": "compensation" },
        ],
        "calls": [{ "name": "charge", "line": 3, "failures": failures }, { "name": "refund", "line": 5 }],
        "nodes": ([&start[..], nodes].concat()),
    });
    format!("{{\"saga-code\":3,{}\n", &fields.to_string()[1..])
}

fn failed() -> Value {
    json!({ "end": { "kind": "failed", "label": "error", "line": 6 } })
}

fn refund_then(node: Value) -> String {
    recording(&[json!({ "starts": [1], "edges": [{ "on": "result", "call": 1, "to": 3 }] }), node])
}

fn project(test: &str, recording: &str) -> PathBuf {
    folder(&format!("code-{test}"), &[("shop.py", SOURCE), ("recording", recording)])
}

/// Checks a recording with these flags.
fn check(test: &str, flags: &str, recording: &str) -> Heard {
    saga_in(&project(test, recording), &format!("check {flags} {CAT}"))
}

#[test]
fn a_defect_has_its_line_of_code_and_a_link() {
    let flags = "--base-url http://127.0.0.1:8080/";
    let out = check("defect", flags, &recording(&[failed()])).exits(1).out;
    let link = "\n  Run:  http://127.0.0.1:8080/#/play/";
    assert_has(
        &out,
        &["shop.py:3: defect 1: If charge", "\n  Code: charge(order)\n", "  Fix:", link],
    );
    assert!(!out.contains("saga run") && !out.contains("saga fix"), "{out}");

    let report = check("defect", "--json", &recording(&[failed()])).exits(1).json();
    assert_eq!(report["code"], json!({ "kit": "python", "file": "shop.py" }));
    say(&["run", findings(&report)[0]["link"].as_str().unwrap()]).exits(1);
}

#[test]
fn the_failure_table_is_in_the_text_and_in_json() {
    let out = check("table", "", &recording(&[failed()])).exits(1).out;
    assert_has(&out, &["The failure table has ", "1 harmful", "the failure table, and"]);
    let out = check("table", "--verbose", &recording(&[failed()])).exits(1).out;
    let row = "  charge works, but reports an error (line 3): harmful, see defect 1\n      \
        left behind: charge\n      the caller gets a failure (line 6)\n";
    assert_has(&out, &["After each failure (2 tried):", row]);

    let report = check("table", "--json", &recording(&[failed()])).exits(1).json();
    assert_eq!(report["machines"][0]["table"]["rows"][0]["cells"][0]["kind"], "left-behind");
}

#[test]
fn a_pass_of_saga_code_warns_about_crashes_and_lists_what_was_not_checked() {
    let sound = format!("other output\n{}more output\n", refund_then(failed()));
    let report = check("pass", "--json", &sound).exits(0).json();
    assert_eq!(report["machines"][0]["gaps"], json!([]));
    let crash = findings(&report).into_iter().find(|it| it["kind"] == "must-not-crash").unwrap();
    let out = check("pass", "", &sound).exits(0).out;
    assert_has(out.lines().next().unwrap(), &["shop.py:1: checkout: ", "crash"]);
    let [message, link] = ["message", "link"].map(|key| crash[key].as_str().unwrap());
    assert_has(&out, &[message, "not declared", "inside of a step"]);
    assert_has(&check("pass", "--verbose", &sound).exits(0).out, &[link]);
}

#[test]
fn unsupported_saga_code_is_reported_as_not_checked_in_text_json_and_sarif() {
    let end = json!({ "kind": "unsupported", "line": 6, "message": "It starts a thread" });
    let partial = refund_then(json!({ "end": end }));
    let out = check("gap", "", &partial).exits(3).out;
    assert_has(&out, &["shop.py:6: not checked: It starts a thread.\n  Code: raise\n"]);
    assert_eq!(out.matches("It starts a thread").count(), 1, "{out}");
    let report = check("gap", "--json", &partial).exits(3).json();
    assert_eq!(report["machines"][0]["gaps"][0]["line"], 6);
    assert_has(&check("gap", "--sarif", &partial).exits(3).out, &["It starts a thread"]);
}

#[test]
fn sarif_locates_defects_and_errors_at_their_line_of_saga_code() {
    let error = r#"{"saga-code":3,"error":{"file":"shop.py","line":5,"message":"Two roles"}}"#;
    check("sarif", "", error).is_refused("shop.py:5: Two roles.");
    for (recording, status, level, line) in
        [(&*recording(&[failed()]), 1, "error", 3), (error, 2, "warning", 5)]
    {
        let log = check("sarif", "--sarif", recording).exits(status).json();
        let results = log["runs"][0]["results"].as_array().unwrap();
        let result = results.iter().find(|it| it["level"] == level).unwrap();
        let location = &result["locations"][0]["physicalLocation"];
        assert_eq!(location["artifactLocation"]["uri"], "shop.py");
        assert_eq!(location["region"]["startLine"], line);
        assert_eq!(location["region"]["startColumn"], 9);
    }
}

#[test]
fn quoted_saga_code_has_its_control_characters_escaped_and_is_omitted_if_missing() {
    let folder = project("source", &recording(&[failed()]));
    let check = || saga_in(&folder, &format!("check {CAT}")).exits(1).out;
    fs::write(folder.join("shop.py"), b"\n\ncharge('\x1b[2J\xff')").unwrap();
    assert_has(&check(), &["  Code: charge('\\u{1b}[2J\u{fffd}')\n"]);
    fs::write(folder.join("shop.py"), "").unwrap();
    let unquoted = check();
    assert!(unquoted.contains("shop.py:3: defect 1") && !unquoted.contains("Code:"), "{unquoted}");
    fs::remove_file(folder.join("shop.py")).unwrap();
    assert_eq!(check(), unquoted);
}

#[test]
fn a_damaged_recording_is_an_error() {
    check("damaged", "", "{\"saga-code\":3,\"kit\":").is_refused_with(&["recording"]);
}

#[test]
fn without_exec_the_arguments_after_two_dashes_are_files() {
    let code = format!("from coordinator_saga import Saga\n{SOURCE}");
    let folder = folder("code-files", &[("-a.yaml", ORDER), ("b.yaml", ORDER), ("shop.py", &code)]);
    let report = saga_in(&folder, "check --json -- -a.yaml").exits(1).json();
    assert!(report.get("code").is_none(), "{report}");
    assert_has(&saga_in(&folder, "check b.yaml -- -a.yaml").exits(1).out, &["Checked 2 files"]);
    for command in ["check", "fix", "run"] {
        saga_in(&folder, &format!("{command} shop.py")).is_refused_with(&[&as_suggested(
            "`coordinator saga check --exec -- python3 shop.py`",
        )]);
    }
}

#[test]
fn invalid_uses_of_the_exec_flag_are_refused() {
    let folder = project("flags", "");
    for (arguments, words) in [
        ("", "<FILE>"),
        ("--exec", "needs a command after `--`"),
        ("--exec cat recording", "write `--exec -- COMMAND`"),
        ("order.yaml --exec -- cat recording", "`order.yaml` comes before `--`"),
        ("--machine M --exec -- cat recording", "cannot be used with"),
        ("--assumptions a.yaml --exec -- cat recording", "cannot be used with"),
        ("--save-assumptions --exec -- cat recording", "cannot be used with"),
        ("--exec-timeout 5 order.yaml", "--exec"),
        ("--exec-timeout 0 --exec -- cat recording", "invalid value"),
        ("--exec -- not-installed main.py", "cannot find the command `not-installed`"),
        ("--exec -- shop.py", "try `coordinator saga check --exec -- python3 shop.py`"),
        ("--exec -- check.mts", "try `coordinator saga check --exec -- node check.mts`"),
    ] {
        saga_in(&folder, &format!("check {arguments}")).is_refused_with(&[&as_suggested(words)]);
    }
}

// The template for Temporal needs its SDK, so `tests/sagas/saga_code` checks it.
#[test]
fn the_python_and_javascript_saga_templates_pass_the_check_that_saga_new_prints() {
    for id in ["python", "javascript"] {
        let folder = folder(&format!("code-new-{id}"), &[]);
        let out = saga_in(&folder, &format!("new {id} --output 'my shop'")).exits(0).out;
        let command = out.lines().find_map(|it| it.strip_prefix("  coordinator saga ")).unwrap();
        assert_has(
            &saga_in(&folder, command).exits(0).out,
            &["my shop/main.", ": requirement 1: "],
        );
        let verbose = command.replacen("check", "check --verbose", 1);
        assert_has(&saga_in(&folder, &verbose).exits(0).out, &["  Code: "]);
    }
}

#[test]
fn a_template_for_code_needs_a_folder_and_overwrites_nothing() {
    let list = say(&["saga", "new"]).out;
    for SagaKit { id, template, files, .. } in SagaKit::ALL {
        assert_has(&list, &[&format!("\n{id} ")]);
        say(&["saga", "new", id]).is_refused_with(&["--output FOLDER"]);
        for (name, _) in [template, files.last().unwrap()] {
            let folder = folder("code-overwrite", &[(name, "mine")]);
            saga_in(&folder, &format!("new {id} --output ."))
                .is_refused_with(&[name, "already exists"]);
            assert_eq!(fs::read_to_string(folder.join(name)).unwrap(), "mine");
            assert_eq!(fs::read_dir(folder).unwrap().count(), 1);
        }
    }
}

#[test]
fn a_pass_of_saga_code_links_to_the_manual_section_on_false_passes() {
    let sound = refund_then(failed());
    let out = check("mistakes", "", &sound).exits(0).out;
    assert_has(&out, &["docs/saga-code.md#passing-by-mistake"]);
    assert!(!out.contains("pasted"), "{out}");
}

#[test]
fn a_recording_with_unconfirmed_roles_lists_its_defects_but_is_inconclusive() {
    let stored = include_str!(
        "../../../../tests/stored_data/4eb60bd6/recordings/python/unconfirmed.py.json"
    );
    for flags in ["", "--verbose", "--strict"] {
        let out = check("unconfirmed", flags, stored.trim()).exits(3).out;
        assert!(out.starts_with("Inconclusive."), "{out}");
        assert_has(&out, &["only guessed", "declare the calls", "defect 1: "]);
    }
}

#[test]
fn the_report_of_pasted_code_has_a_warning_and_names_the_stubbed_functions() {
    for (recording, status) in [(refund_then(failed()), 0), (recording(&[failed()]), 1)] {
        let pasted = recording.replacen(',', r#","pasted":true,"replaced":["refund"],"#, 1);
        for flags in ["", "--verbose"] {
            let out = check("pasted", flags, &pasted).exits(status).out;
            let (verdict, _) = out.split_once("\n\n").unwrap();
            assert_has(verdict, &["can report a false defect or miss a real one"]);
            assert_has(&out, &["taken to work whatever their pasted code does: refund."]);
        }
    }
}
