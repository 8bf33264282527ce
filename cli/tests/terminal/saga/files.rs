//! `coordinator saga check` with several files and folders.

use serde_json::{Value, json};

use super::{ORDER, REPORT, assert_has, broken, fixed, folder, saga_in};

const OTHERS: [(&str, &str); 7] = [
    ("package.json", r#"{ "name": "shop", "version": "1.0.0" }"#),
    ("ci/test.yml", "on: push\njobs: { test: { steps: [{ run: make }] } }"),
    ("bucket.yaml", "Resources: { A: { Type: 'AWS::S3::Bucket' } }"),
    ("gone.yaml.assumptions.yaml", "version: 1\nmachines:\n"),
    ("node_modules/a/order.yaml", ORDER),
    (".cache/order.yaml", ORDER),
    ("README.md", ORDER),
];

fn statuses(report: &Value) -> Value {
    let files = report["files"].as_array().unwrap().iter();
    files.map(|it| json!([it["file"].as_str().unwrap().replace('\\', "/"), it["status"]])).collect()
}

#[test]
fn a_folder_is_checked_in_path_order_and_an_invalid_file_does_not_stop_the_check() {
    let (fixed, broken) = (fixed(), broken());
    let sagas = [
        ("d.yaml", &*fixed),
        ("b/order.yml", ORDER),
        ("a.json", "{ \"StartAt\": "),
        ("c.asl.json", ""),
        ("e.yaml", &broken),
        ("f.yaml", REPORT),
    ];
    let folder = folder("folder", &[&sagas[..], &OTHERS].concat());
    let report = saga_in(&folder, "check . d.yaml --json").exits(2).json();
    let expected = json!([
        ["a.json", 2],
        ["b/order.yml", 1],
        ["c.asl.json", 2],
        ["d.yaml", 0],
        ["e.yaml", 2],
        ["f.yaml", 3]
    ]);
    assert_eq!(statuses(&report), expected);
    assert_eq!(report["files"][0]["error"]["file"], "a.json");
    let alone = saga_in(&folder, "check d.yaml --json").exits(0).json();
    assert_eq!(report["files"][3]["machines"], alone["machines"]);

    let heard = saga_in(&folder, "check .").exits(2);
    let totals =
        "Error. Checked 6 files: 1 with defects, 3 with errors, 1 inconclusive, 1 passed.\n";
    assert!(heard.out.starts_with(totals), "{}", heard.out);
    assert!(
        heard.out.contains("  passed      d.yaml\n  error       e.yaml\n  not a saga  f.yaml\n"),
        "{}",
        heard.out
    );
    assert_has(&heard.err, &["a.json:", "c.asl.json:1", "e.yaml:9"]);

    let log = saga_in(&folder, "check . --sarif").exits(2).json();
    let [run] = &log["runs"].as_array().unwrap()[..] else { panic!("{log}") };
    let uri =
        |it: &Value| it["locations"][0]["physicalLocation"]["artifactLocation"]["uri"].clone();
    let mut uris: Vec<Value> = run["results"].as_array().unwrap().iter().map(uri).collect();
    uris.dedup();
    assert_eq!(uris, ["a.json", "b/order.yml", "c.asl.json", "d.yaml", "e.yaml", "f.yaml"]);

    for (paths, status) in
        [("d.yaml f.yaml", 3), ("f.yaml b d.yaml", 1), ("d.yaml missing.yaml", 2)]
    {
        assert_has(&saga_in(&folder, &format!("check {paths}")).exits(status).out, &["passed"]);
    }
}

#[test]
fn a_folder_without_a_definition_does_not_pass() {
    let fixed = fixed();
    let empty = folder("no-definition", &OTHERS);
    for flags in ["", "--json", "--sarif"] {
        saga_in(&empty, &format!("check . {flags}"))
            .is_refused_with(&["found no definition in `.`"]);
    }
    let folder = folder(
        "one-empty",
        &[("a/order.yaml", &fixed), ("b/nested.yaml", "a: { StartAt: A, States: {} }")],
    );
    assert_has(&saga_in(&folder, "check a b").exits(2).err, &["no definition in `b`"]);
    assert_has(&saga_in(&folder, "check .").exits(3).out, &["does not cover", "nested.yaml"]);
}

#[test]
fn each_file_has_its_own_assumptions() {
    let fixed = fixed();
    let saved =
        "version: 1\nmachines: { StateMachine: { ShipOrder: { role: step, idempotent: false } } }";
    let sagas = ["a.yaml", "b.yaml", "c.yaml"].map(|it| (it, &*fixed));
    let assumptions = [
        ("b.yaml.assumptions.yaml", saved),
        ("c.yaml.assumptions.yaml", "version: 1\nmachines: 3"),
    ];
    let folder = folder("own-assumptions", &[&sagas[..], &assumptions].concat());
    let report = saga_in(&folder, "check . --json").exits(2).json();
    assert_eq!(statuses(&report), json!([["a.yaml", 0], ["b.yaml", 1], ["c.yaml", 2]]));
    assert_eq!(report["files"][2]["error"]["file"], "c.yaml.assumptions.yaml");
    saga_in(&folder, "check a.yaml b.yaml b.yaml.assumptions.yaml").exits(1);
    for flag in ["--machine M", "--assumptions a", "--save-assumptions"] {
        saga_in(&folder, &format!("check . {flag}")).is_refused_with(&["needs one file"]);
    }
}

#[test]
fn a_sam_template_may_refer_to_a_local_definition_file_but_not_to_a_remote_file() {
    let template = |uri: &str| {
        format!(
            "Resources: {{ M: {{ Type: 'AWS::Serverless::StateMachine', Properties: {{ DefinitionUri: '{uri}' }} }} }}"
        )
    };
    let files = [
        ("local/template.yaml", &*template("./machines/order.yaml")),
        ("local/machines/order.yaml", &fixed()),
        ("remote/template.yaml", &template("s3://bucket/order.yaml")),
    ];
    let folder = folder("references", &files);
    let report = saga_in(&folder, "check local --json").exits(0).json();
    assert_eq!(statuses(&report), json!([["local/machines/order.yaml", 0]]));
    assert_has(&saga_in(&folder, "check .").exits(2).err, &["s3://bucket/order.yaml"]);
}

#[test]
fn a_file_may_be_named_like_a_flag() {
    let folder = folder("dashes", &[("--json", ORDER)]);
    let heard = saga_in(&folder, "check -- --json").exits(1);
    assert_has(&heard.out, &["--json:10: defect 1", "saga fix ./--json --write"]);
}

#[cfg(unix)]
#[test]
fn symlinks_to_files_are_followed_but_symlinks_to_folders_are_not() {
    use std::os::unix::fs::symlink;

    let folder = folder("links", &[("order.txt", ORDER)]);
    symlink(".", folder.join("loop")).unwrap();
    symlink("order.txt", folder.join("order.yaml")).unwrap();
    symlink("nowhere", folder.join(".#order.yaml")).unwrap();
    assert_eq!(
        statuses(&saga_in(&folder, "check . --json").exits(1).json()),
        json!([["order.yaml", 1]])
    );
}

#[test]
fn a_folder_with_more_than_1000_definitions_is_refused() {
    let names: Vec<String> = (0..=1_000).map(|it| format!("{it}.asl")).collect();
    let files: Vec<(&str, &str)> = names.iter().map(|it| (&**it, "")).collect();
    saga_in(&folder("limit", &files), "check .").is_refused_with(&["more than 1000 files"]);
}

#[test]
fn the_only_sagas_flag_still_checks_a_seata_saga_without_a_compensation() {
    let source = r#"{ "Name": "Order", "StartState": "A", "States": {
        "A": { "Type": "ServiceTask", "ServiceName": "a", "ServiceMethod": "a", "IsForUpdate": true, "Next": "B" },
        "B": { "Type": "ServiceTask", "ServiceName": "b", "ServiceMethod": "b", "IsForUpdate": true } } }"#;
    saga_in(&folder("only-seata", &[("a.json", source)]), "check . --only-sagas").exits(1);
}
