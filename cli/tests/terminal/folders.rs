//! Checking a folder: which files are skipped, and when a skipped file makes the result inconclusive.

use crate::{
    dispatch::{SAGA, design, piped},
    heard::{Heard, command},
    several::Project,
};

/// A saga that passes `--strict`.
const SOUND: &str = "\
version: 1
defaults: { timeout: 20s, retries: 1 }
handover: PageSupport
steps:
  ReserveBike: { compensation: ReleaseBike }
  ChargeCard: { compensation: RefundCard }
";
const MACHINE: &str = r#"{ "StartAt": "A", "States": { "A": { "Type": "Task", "End": true } } }"#;
const SCENARIO: &str = "protocol: 2pc\nparticipants: 1\n";
const COMMANDS: [&str; 2] = ["check", "saga check"];

/// Returns a folder with a sound saga and some other files.
fn beside_a_saga(files: &[(&str, &str)]) -> Project {
    Project::new(&[&[("rent.yaml", SOUND)], files].concat())
}

fn skipped(heard: &Heard) -> Vec<String> {
    let report = heard.json();
    let files = report["skipped_files"].as_array().into_iter().flatten();
    files.map(|it| it["file"].as_str().expect("it is a path").replace('\\', "/")).collect()
}

#[test]
fn a_skipped_file_that_looks_like_a_saga_is_inconclusive_in_text_json_and_sarif() {
    let files = [
        ("config.yaml", "data:\n  saga: |\n    steps:\n      A: { compensation: B }\n"),
        ("fragment.yaml", &format!("Locker:\n  DefinitionString: |\n    {MACHINE}\n")),
        ("helmet.saga", "version: 1\r\nsteps: { ChargeCard: {}, ShipOrder: {} }"),
        ("indented.yaml", "version: 1\ndefaults:\n  steps:\n    A: { compensation: B }\n"),
        ("loan.yaml", "version: 1\nname: Loan\nOpenAccount:\n  compensation: CloseAccount\n"),
        ("locker.asl.json.j2", &format!("{{% set a = 1 %}}\n{MACHINE}")),
        ("main.tf", &format!("resource \"a\" \"b\" {{\n  definition = <<EOF\n{MACHINE}\nEOF\n}}")),
        ("other.tf", "definition = jsonencode({\n  StartAt = \"A\"\n  States = {}\n})"),
    ];
    let project = beside_a_saga(&files);

    for check in COMMANDS {
        let text = project.run(&format!("{check} .")).exits(3).out;
        assert!(text.starts_with("Inconclusive. Checked 1 file"), "{text}");
        assert!(files.iter().all(|(name, _)| text.contains(&format!("\n  {name}: "))), "{text}");
        assert!(text.contains("leave it out with --exclude"), "{text}");
        project.run(&format!("{check} . --strict")).exits(3);

        let heard = project.run(&format!("{check} . --json")).exits(3);
        assert_eq!(heard.json()["check_status"], "inconclusive");
        assert_eq!(skipped(&heard), files.map(|(name, _)| name));

        let log = project.run(&format!("{check} . --sarif")).exits(3).json();
        let results = log["runs"][0]["results"].as_array().unwrap().iter();
        assert_eq!(results.filter(|it| it["ruleId"] == "skipped-file").count(), files.len());
        assert_eq!(log["runs"][0]["invocations"][0]["executionSuccessful"], true);
    }
}

#[test]
fn a_yaml_file_with_an_unrelated_compensation_key_is_not_taken_for_a_saga() {
    let project = beside_a_saga(&[("pay.yaml", "version: 1\nengineer: { compensation: 90000 }\n")]);
    project.run("check . --strict").exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_file_is_listed_as_skipped_if_its_name_or_any_part_of_its_text_suggests_an_input() {
    let misspelt = "steps:\n  Reserve:\n    compensate: Release\n";
    let large = format!(r#"{{ "Padding": "{}", "Machine": {MACHINE} }}"#, "x".repeat(3 << 20));
    for file in [
        ("a.txt", misspelt),
        ("a.saga", misspelt),
        ("a.asl.json.j2", "{% include 'states.j2' %}"),
        ("a.scenario", "protocol: 2pc\nvotes: maybe"),
        ("a.tf", &format!("# @@ -1\ndefinition = <<EOF\n{MACHINE}\nEOF")),
        ("a.template.json", &large),
    ] {
        assert_eq!(skipped(&beside_a_saga(&[file]).run("check . --json").exits(3)), [file.0]);
    }
}

#[test]
fn a_saga_file_name_with_an_extra_suffix_is_listed_unless_it_is_a_backup_or_code() {
    let templates = ["order.saga.yaml.dist", "trip.asl.json.gotmpl"];
    let others = ["a.asl.json.bak", "a.asl.json~", "a.asl.json.d.ts", "a.saga.yaml.gotmpl~"];
    let files: Vec<_> = templates.into_iter().chain(others).map(|name| (name, MACHINE)).collect();
    assert_eq!(skipped(&beside_a_saga(&files).run("check . --json").exits(3)), templates);
}

#[test]
fn check_lists_skipped_files_of_every_kind_but_saga_check_lists_only_skipped_sagas() {
    let project = beside_a_saga(&[
        ("capital.txt", "Design 1\nrole A {}\n"),
        ("mine.design.j2", &design()),
        ("misspelt.txt", "protocol: 2cp\n"),
        ("run.scenario", SCENARIO),
        ("run.txt", SCENARIO),
        ("saga.txt", SOUND),
        ("script.txt", "T1: r(x)\nT2: w(x)\n"),
    ]);

    let heard = project.run("check . --json").exits(3);
    let expected = ["capital.txt", "mine.design.j2", "misspelt.txt", "run.scenario", "script.txt"];
    assert_eq!(skipped(&heard), expected);
    assert!(project.run("check .").out.starts_with("Inconclusive. Checked 3 files: 3 passed"));

    assert_eq!(skipped(&project.run("saga check . --json").exits(3)), ["saga.txt"]);
}

#[test]
fn documents_code_and_notes_in_a_checked_folder_are_neither_errors_nor_listed() {
    let outdated = SOUND.replace("steps:", "compensate: completed\nsteps:");
    let project = beside_a_saga(&[
        ("README.MD", &format!("```\n{SAGA}```\n")),
        ("README", SAGA),
        ("app.json", r#"{ "StartAtLogin": true, "Country": "United States" }"#),
        ("build.txt", "Run:\n```\nmake\n```\nThen:\n```\nmake test\n```\n"),
        ("cluster.json", r#"{"coordinator": "node1"}"#),
        ("deploy", &format!("#!/bin/sh\necho '{MACHINE}'\n")),
        ("homework.txt", "lab 2\nMeasure the latency and write it up.\n"),
        ("ideas.txt", "Design notes for the bike shop\n"),
        ("image.png", &format!("\0\0{MACHINE}")),
        ("lab.txt", "Lab 1\nWe measured the latency.\n"),
        ("meeting.txt", "Protocol: we meet on Mondays\n"),
        ("old.assumptions.yaml", "version: 1\nmachines: {}\n"),
        ("release.txt", "How we release\n\nSteps:\n1. tag\n2. push\n"),
        ("order.saga.ts", "export const steps = {};\n"),
        ("rent.yaml.bak", SAGA),
        ("report.json", &piped("check - --json", &outdated).exits(1).out),
        ("report.log", &piped("check -", &outdated).exits(1).out),
        ("schema.json", include_str!("../../../docs/saga.schema.json")),
        ("server.json", r#"{ "protocol": "https" }"#),
        ("stack.ts", &format!("import 'aws-stepfunctions';\nconst a = {MACHINE};\n")),
        ("uses.tf", "resource \"aws_sfn_state_machine\" \"a\" { definition = file(\"a.json\") }"),
    ]);

    for check in COMMANDS {
        let heard = project.run(&format!("{check} . --strict")).exits(0);
        assert!(heard.out.starts_with("Pass. Checked 1 file: 1 passed."), "{}", heard.out);
        assert_eq!(heard.err, "");
    }
}

#[test]
fn a_malformed_file_with_a_recognised_header_makes_a_folder_check_an_error() {
    for file in [
        ("a.txt", "design 1 \"A\"\nrole {"),
        ("a.txt", "// Mine\r\nlab 1\r\nrole {"),
        ("a.txt", "protocol: 2PC # Mine\nvotes: maybe"),
        ("a.txt", "protocol: kv-read-commited"),
        ("a.txt", "version: 1\nsteps:\n  A: ["),
        ("a.txt", "```\ndesign 1\nrole A {}\n```\nOr:\n```\ndesign 1\n```"),
        ("a.json", r#"{ "coordinator": 1, "protocol": "2cp", "#),
    ] {
        beside_a_saga(&[file]).run("check .").exits(2);
    }
}

#[test]
fn a_folder_check_does_not_skip_a_file_named_by_an_argument_or_a_template() {
    let template = "Resources: { M: { Type: 'AWS::Serverless::StateMachine', \
        Properties: { DefinitionUri: ./b.j2 } } }";
    let project = beside_a_saga(&[("a.saga", SOUND), ("b.j2", MACHINE), ("t.yaml", template)]);
    for check in COMMANDS {
        let heard = project.run(&format!("{check} . ./a.saga --json")).exits(2);
        assert!(skipped(&heard).is_empty() && heard.err.contains("b.j2"), "{}", heard.out);
    }

    let script = ("script.txt", "T1: r(x)\n");
    let project = Project::new(&[("a.txt", "protocol: kv-snapshot\nparticipants: 1"), script]);
    assert_eq!(skipped(&project.run("check . --script script.txt --json").exits(0)), [""; 0]);
}

#[test]
fn exclude_leaves_out_files_and_folders() {
    let project = beside_a_saga(&[("a.saga", SAGA), ("old/b.yaml", SAGA), ("older/c.saga", SAGA)]);

    for check in COMMANDS {
        let run = |flags: &str| project.run(&format!("{check} {flags}"));
        run(". --strict --exclude ./a.saga --exclude old/ --exclude old/../older").exits(0);
        assert_eq!(skipped(&run(". --json --exclude old").exits(3)), ["a.saga", "older/c.saga"]);
        run(". old/b.yaml --exclude old").exits(1);

        assert!(run(". --exclude *.saga").err.contains("`*.saga` does not exist"));
        run("rent.yaml --exclude old").is_refused_with(&["--exclude", "folder"]);
    }

    let mixed = beside_a_saga(&[("run.txt", SCENARIO), ("a.saga", SAGA)]);
    mixed.run("check . --strict --exclude a.saga").exits(0);
}

#[test]
fn the_error_for_a_folder_without_inputs_names_the_files_that_resemble_inputs() {
    let project = Project::new(&[("a.saga", SAGA)]);
    for check in COMMANDS {
        let report = project.run(&format!("{check} . --json")).exits(2).json();
        assert!(report["error"].as_str().unwrap().contains("`a.saga`"), "{report}");
    }
}

#[test]
fn a_name_that_is_both_built_in_and_on_disk_is_refused() {
    let project = Project::new(&[
        ("billing/a.yaml", SOUND),
        ("checkout/a.yaml", SAGA),
        ("2PC/a.saga", SAGA),
        ("2pc-abort", SAGA),
        ("3pc/main.py", "pass\n"),
    ]);

    project.run("check billing checkout").is_refused_with(&["`./checkout`", "`builtin:checkout`"]);
    project.run("check 2PC").is_refused_with(&["`./2PC`", "`builtin:2PC`"]);
    project.run("check 2pc-abort").is_refused_with(&["`./2pc-abort`"]);

    for line in ["check ./checkout", "check ./2pc-abort", "saga check checkout"] {
        project.run(line).exits(1);
    }
    for input in ["builtin:checkout", "3pc --participants 1"] {
        project.run(&format!("check {input} --crashes 0")).exits(0);
    }
    project.run("run checkout").exits(0);

    let bounds = |heard: Heard| heard.exits(0).json()["bounds"].clone();
    assert_eq!(
        bounds(project.run("check builtin:2PC --participants 1 --json")),
        bounds(command("check 2pc --participants 1 --json"))
    );
    project.run("check builtin:billing").is_refused_with(&["`billing`"]);
}
