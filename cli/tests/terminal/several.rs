//! `coordinator check` with several inputs or a folder.

use std::{fs, path::PathBuf};

use tempfile::TempDir;

use crate::{
    dispatch::{SAGA, assert_alike, design},
    heard::{Heard, command, program},
};

const SCENARIO: &str = "protocol: 2pc\nparticipants: 1\n";

/// A folder with the given files, in which commands run.
pub(crate) struct Project(TempDir);

impl Project {
    pub(crate) fn new(files: &[(&str, &str)]) -> Self {
        let folder = tempfile::tempdir().expect("the folder is created");
        for (name, text) in files {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().expect("it is in the folder")).expect(name);
            fs::write(path, text).expect(name);
        }
        Self(folder)
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub(crate) fn run(&self, line: &str) -> Heard {
        program().current_dir(&self.0).args(line.split(' ')).output().expect(line).into()
    }
}

/// Returns the name, the checker and the status of each file in a report.
fn rows(heard: &Heard) -> Vec<String> {
    let report = heard.json();
    let files = report["files"].as_array().expect(&heard.out);
    let row = |file: &serde_json::Value| {
        format!("{} {} {}", file["file"], file["checker"], file["check_status"]).replace('"', "")
    };
    files.iter().map(row).collect()
}

#[test]
fn check_with_only_sagas_or_only_designs_prints_the_report_of_saga_or_design_check() {
    let design = design();
    let project = Project::new(&[
        ("sagas/a.yaml", SAGA),
        ("sagas/a.yaml.assumptions.yaml", "version: 1\nmachines: {}\n"),
        ("sagas/b.yaml", SAGA),
        ("designs/a.design", &design),
        ("designs/b.DESIGN", &design),
    ]);

    for (own, general) in [
        ("saga check sagas --step-failures 2", "check sagas --step-failures 2"),
        ("saga check sagas --sarif", "check sagas --sarif"),
        (
            "saga check sagas/a.yaml sagas/b.yaml --json",
            "check sagas/a.yaml sagas/a.yaml.assumptions.yaml sagas/b.yaml --json",
        ),
        ("design check designs/a.design designs/b.DESIGN", "check designs"),
    ] {
        assert_alike(&project.run(general), &project.run(own));
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_folder_check_finds_designs_sagas_lab_files_and_scenarios() {
    let project = Project::new(&[
        ("broken.design", &design()),
        ("config.json", "{ \"protocol\": \"https\" }"),
        ("deep/order.yaml", SAGA),
        ("main.py", "raise SystemExit('never run')\n"),
        ("mine.lab", &command("lab new 2pc").out),
        ("node_modules/other.design", "design 1"),
        ("notes.txt", "Nothing to check.\n"),
        ("run.txt", SCENARIO),
    ]);

    let heard = project.run("check . run.txt --json").exits(1);
    assert_eq!(heard.json()["check_status"], "fail");
    assert_eq!(
        rows(&heard),
        [
            "broken.design design fail",
            "mine.lab protocol pass",
            "run.txt protocol pass",
            "deep/order.yaml saga fail"
        ]
    );

    let text = project.run("check .").exits(1).out;
    assert!(
        text.starts_with("Fail. Checked 4 files: 2 failed, 2 passed.\n\nbroken.design: Fail."),
        "{text}"
    );
}

#[test]
fn an_invalid_input_fails_the_check_without_stopping_it() {
    let project = Project::new(&[
        ("good/run.txt", SCENARIO),
        ("bad/run.txt", "protocol: 2pc\nvotes: maybe\n"),
        ("bad/empty.design", ""),
        ("nothing/notes.txt", "Nothing to check.\n"),
        ("main.py", "def pay():\n    pass\n"),
    ]);

    for other in ["bad", "nothing", "main.py", "missing.design"] {
        let heard = project.run(&format!("check good {other} --json")).exits(2);
        let rows = rows(&heard);
        assert_eq!(rows[0], "good/run.txt protocol pass");
        assert!(rows.len() > 1 && rows[1..].iter().all(|row| row.ends_with(" error")), "{rows:?}");
    }
    project.run("check nothing").is_refused_with(&["found nothing to check in `nothing`"]);
}

#[test]
fn a_folder_check_reports_a_failing_saga_and_lists_unclear_or_misspelt_inputs_as_skipped() {
    let unclear = format!("For Order(s):\n```\n{}```\n", design());
    let project = Project::new(&[
        ("chat.txt", &unclear),
        ("saga.txt", SAGA),
        ("typo.json", "{ \"coordinatr\": 1, \"protocol\": \"2pc\" }"),
    ]);

    let heard = project.run("check .").exits(1);
    assert!(heard.out.contains("saga.txt"), "{}", heard.out);
    for skipped in ["\n  chat.txt: ", "\n  typo.json: "] {
        assert!(heard.out.contains(skipped), "{}", heard.out);
    }
    project.run("check chat.txt").is_refused_with(&["line 1 may be part of the input"]);
}

#[test]
fn check_refuses_a_flag_that_does_not_apply_to_every_input() {
    let project = Project::new(&[("a.yaml", SAGA), ("b.design", &design())]);

    project.run("check . --step-failures 2").is_refused_with(&["`b.design` is a service design"]);
    project.run("check . --states 9").is_refused_with(&["`a.yaml` is a saga definition"]);
    project.run("check 2pc a.yaml --crashes 1").is_refused_with(&["--crashes", "`a.yaml`"]);
    project.run("check a.yaml missing.yaml --sarif").is_refused_with(&["`missing.yaml`"]);
    project.run("check . --strict --memory 64").exits(1);
}

#[test]
fn a_reachability_search_of_several_inputs_is_reported_as_answered_and_not_as_passed() {
    let line = "check 2pc 3pc --participants 2 --crashes 1 --goal blocked";
    assert!(command(line).exits(0).out.starts_with("Checked 2 files: 2 answered."));
    assert!(command(&format!("{line} --json")).json()["check_status"].is_null());

    let heard = command(&format!("{line} --expect none")).exits(1);
    assert!(heard.err.contains("2pc: `--expect none` failed"), "{}", heard.err);
}

#[cfg(unix)]
#[test]
fn check_accepts_several_pipes_as_inputs() {
    let script = format!("\"$0\" check <(echo '{SCENARIO}') <(echo '{SAGA}') --json");
    let mut shell = std::process::Command::new("bash");
    let output = shell.args(["-c", &script, env!("CARGO_BIN_EXE_coordinator")]).output();

    assert_eq!(rows(&Heard::from(output.unwrap()).exits(1)).len(), 2);
}
