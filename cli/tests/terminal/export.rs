//! `coordinator export`.

use std::fs;

use coordinator_explain::export::Format;

use crate::heard::{say, say_with};

#[test]
fn an_exported_json_file_plays_the_same_run() {
    let exported = say(&["export", "x12", "--format", "json"]);
    assert_eq!((exported.status, exported.err.as_str()), (0, ""));
    assert_eq!(exported.json()["protocol"], "2pc");
    let again = say_with(&["export", "-", "--format", "json"], &exported.out);
    assert_eq!(again.out, exported.out);
    let played = say_with(&["run", "-", "--json"], &exported.out);
    assert_eq!(played.out, say(&["run", "x12", "--json"]).out);
}

#[test]
fn every_export_format_is_the_same_on_standard_output_and_in_a_file() {
    for info in Format::ALL.iter().map(|format| format.info()) {
        let heard = say(&["export", "2pc-commit", "--format", info.id]);
        assert_eq!((heard.status, heard.err.as_str()), (0, ""));
        assert!(heard.out.len() > 100, "{}", heard.out);
        let path = format!("{}/commit.{}", env!("CARGO_TARGET_TMPDIR"), info.extension);
        let written = say(&["export", "2pc-commit", "--format", info.id, "--output", &path]);
        assert_eq!((written.status, written.out.as_str(), written.err.as_str()), (0, "", ""));
        assert_eq!(fs::read_to_string(&path).expect("it was written"), heard.out);
    }
}

#[test]
fn export_refuses_an_unwritable_path_and_an_unknown_format() {
    say(&["export", "x1", "--format", "svg", "--output", "no/such/folder/x1.svg"])
        .is_refused_with(&["cannot write `no/such/folder/x1.svg`"]);
    let heard = say(&["export", "x1", "--format", "pdf"]);
    assert_eq!(heard.status, 2);
    assert!(heard.err.starts_with("coordinator: invalid value 'pdf'"), "{}", heard.err);
}

#[test]
fn a_tla_export_writes_the_module_and_its_configuration_to_two_files_or_prints_both() {
    let heard = say(&["export", "2pc-abort", "--format", "tla"]);
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    let path = format!("{}/my_run.tla", env!("CARGO_TARGET_TMPDIR"));
    let written = say(&["export", "2pc-abort", "--format", "tla", "--output", &path]);
    assert_eq!((written.status, written.out.as_str(), written.err.as_str()), (0, "", ""));
    let module = fs::read_to_string(&path).expect("it was written");
    let config = fs::read_to_string(path.replace(".tla", ".cfg")).expect("it was written");
    assert!(module.contains(" MODULE my_run "), "{module}");
    assert_eq!(
        config,
        "\\* 2PC; p1 YES, p2 YES, p3 NO.\n\
         \\* To check it: java -cp tla2tools.jar tlc2.TLC my_run\n\n\
         CONSTANTS\n    Refusing = {p3}\n    Reading = {}\n    RM = {p1, p2, p3}\n\n\
         SPECIFICATION TPSpec\n\nINVARIANTS\n    TPTypeOK\n    TCConsistent\n    NoIsFinal\n"
    );
    let both = heard.out.replace("TwoPhase", "my_run");
    let config = format!("(* my_run.cfg:\n\n{config}\n*)\n");
    let (first, rest) = both.split_once('\n').expect("it has lines");
    assert_eq!(first.trim_matches('-'), " MODULE my_run ");
    let body = module.split_once('\n').expect("it has lines").1;
    assert_eq!(rest, format!("{body}\n{config}"));
}

#[test]
fn the_tla_export_of_paxos_commit_has_three_acceptors_to_tolerate_one_fault() {
    let out = say(&["export", "paxos-commit-happy", "--format", "tla"]).out;
    assert!(out.contains(" MODULE PaxosCommit "), "{out}");
    assert!(out.contains("\n    Acceptor = {a1, a2, a3}\n    Ballot = {0, 1}\n"), "{out}");
}

#[test]
fn a_store_run_exports_as_sql_only_if_postgresql_has_its_isolation_level() {
    let out = say(&["export", "kv-lost-update", "--format", "SQL"]).out;
    assert!(out.ends_with("-- It returns balance | 110.\n"), "{out}");
    say(&["export", "kv-no-locks", "--format", "sql"]).is_refused_with(&["uncommitted data"]);
}

#[test]
fn a_tla_export_refuses_unsupported_runs_and_invalid_file_names() {
    let saga = ["export", "saga-completed", "--format", "tla"];
    say(&saga).is_refused_with(&["there is no TLA+ module for"]);
    say(&["export", "m4", "--format", "tla"]).is_refused_with(&["set `mistake` to `none`"]);
    let args = ["export", "x1", "--format", "tla", "--output"];
    say(&[&args[..], &["my-run.tla"]].concat())
        .is_refused_with(&["`my-run` is not a valid TLA+ module name"]);
    say(&[&args[..], &["run.txt"]].concat()).is_refused_with(&["a file name that ends in .tla"]);
}

#[test]
fn exported_sequence_diagrams_escape_markup_in_the_title_and_notes() {
    let run = "protocol: 2pc\ntitle: A; B\njust after C's 1st log write: note <b>--now";
    for (format, title, note) in [
        ("mermaid", "title A#59; B\n", "Note over C,p3: #60;b#62;-#45;now\n"),
        ("plantuml", "title A<U+003B> B\n", "note over C, p3 : <U+003C>b<U+003E>-<U+002D>now\n"),
    ] {
        let text = say_with(&["export", "-", "--format", format], run).exits(0).out;
        let (before, after) = text.split_once(note).expect(&text);
        assert!(before.contains(title) && before.contains("logs commit (forced)"), "{text}");
        assert!(!before.contains("COMMIT") && after.contains("COMMIT"), "{text}");
    }
}

#[test]
fn a_rust_test_escapes_the_direction_marks_that_rustc_rejects() {
    let run = "protocol: 2pc\ntitle: \u{202b}שלום\u{202c}";
    let test = say_with(&["export", "-", "--format", "rust-test"], run).exits(0).out;
    assert!(test.contains(r"title: \u{202b}שלום\u{202c}"), "{test}");
}
