//! `coordinator check` with every kind of input, and input that is given to the wrong command.

use crate::{
    bad_input::file,
    heard::{Heard, command, say, say_with},
};

pub(crate) const SAGA: &str = "\
version: 1
defaults: { timeout: 30s }
steps:
  ChargeCard: { compensation: RefundCard }
  ShipOrder: { compensation: RecallOrder }
";

pub(crate) fn design() -> String {
    command("design new outbox-dual-write").exits(0).out
}

/// Runs a command line with a text on standard input.
pub(crate) fn piped(line: &str, text: &str) -> Heard {
    say_with(&line.split_whitespace().collect::<Vec<_>>(), text)
}

#[track_caller]
pub(crate) fn assert_alike(one: &Heard, other: &Heard) {
    assert_ne!(other.status, 2, "{}", other.err);
    assert_eq!((one.status, &one.out, &one.err), (other.status, &other.out, &other.err));
}

fn design_link() -> String {
    let report = piped("design check - --json", &design()).json();
    report["run"]["link"].as_str().expect("it is short").into()
}

#[test]
fn check_answers_as_the_checker_of_the_input() {
    for (group, text) in [("design", &*design()), ("saga", SAGA)] {
        for flags in ["", "--json --strict", "--memory=64 --base-url https://example.org/"] {
            let expected = piped(&format!("{group} check - {flags}"), text);
            assert_alike(&piped(&format!("check {flags} -"), text), &expected);
        }
        let path = file(&format!("dispatch {group}"), text.as_bytes());
        assert_alike(&say(&["check", &path]), &say(&[group, "check", &path]));
    }
    piped("check - --states 1", &design()).exits(3);
    piped("check -", "version: 1\nsteps:\n  A: { pivott: true }").is_refused_with(&["-:3:"]);
}

#[test]
fn a_link_or_a_scenario_with_a_design_is_checked_as_a_design() {
    let (link, expected) = (design_link(), piped("design check -", &design()));
    for route in ["#/play/", "lab.html#/lab/", "#/embed/", ""] {
        assert_alike(&say(&["check", &link.replace("#/play/", route)]), &expected);
    }
    assert_alike(&piped("check -", &say(&["export", &link, "--format=json"]).out), &expected);
}

#[test]
fn a_flag_that_does_not_apply_names_its_replacement() {
    for (flags, for_design, for_saga) in [
        ("--crashes 0", "`assume no crashes`", "--step-failures"),
        ("--goal violated", "a rule", "saga run"),
        ("--expect none", "exit status", "exit status"),
        ("--participants 2", "`role`", "--step-failures"),
        ("--symmetry", "design check --help", "saga check --help"),
        ("--sarif", "only `coordinator saga check`", "`coordinator saga check --sarif -`"),
    ] {
        piped(&format!("check - {flags}"), &design()).is_refused_with(&[for_design]);
        piped(&format!("check - {flags}"), SAGA).is_refused_with(&[for_saga]);
    }
    piped("check - --states 9", SAGA).is_refused_with(&["--memory"]);
    command("check 2pc --only-sagas").is_refused_with(&["`coordinator saga check`"]);
    piped("check - --coverage", &command("lab new 2pc").out)
        .is_refused_with(&["`coordinator lab check --coverage -`"]);
}

#[test]
fn several_files_a_folder_and_exec_get_the_whole_command() {
    let saga = file("it's a saga.yaml", SAGA.as_bytes());
    say(&["check", &saga, &saga, "--json"])
        .is_refused_with(&["`coordinator saga check --json '", r"it'\''s a saga.yaml'`"]);
    say(&["check", &saga, "2pc"]).is_refused_with(&["once for each"]);
    command("check src").is_refused_with(&["`coordinator saga check src`"]);
    command("check --exec -- python3 main.py")
        .is_refused_with(&["`coordinator saga check --exec -- python3 main.py`"]);
}

#[test]
fn every_command_names_the_place_of_source_code() {
    for (name, code, advice) in [
        ("a protocol.py", "from coordinator import serve\n", "program check -- python3 '"),
        ("declared.mjs", "import { Saga } from './coordinator-saga.mjs';\n", "--exec -- node "),
        ("function.py", "def checkout():\n    charge()\n", "`lab.html#/saga`"),
        ("main.go", "package main\n", "program check -- COMMAND"),
    ] {
        let path = file(name, code.as_bytes());
        for words in ["check", "run", "lab fmt", "design check", "saga check", "program check"] {
            let heard = say(&words.split(' ').chain([&*path]).collect::<Vec<_>>());
            heard.is_refused_with(&[advice]);
            assert_eq!(heard.err.contains("--exec"), advice.contains("--exec"), "{}", heard.err);
        }
    }
    say(&["cost", &file("cost.yaml", SAGA.as_bytes())]).is_refused_with(&["`coordinator check "]);
    command("program run --json python3 main.py")
        .is_refused_with(&["`coordinator program run --json -- python3 main.py`"]);
}

#[test]
fn every_command_names_the_place_of_another_file() {
    let lab = command("lab new 2pc").out;
    for (commands, text, advice) in [
        (
            &["shrink", "compare 2pc", "batch", "lab run", "design check"][..],
            SAGA,
            "`coordinator check FILE`",
        ),
        (&["saga check", "saga fix", "design check"], &lab, "`coordinator check FILE`"),
        (&["saga run", "lab check"], "protocol: 2pc\n", "coordinator run FILE"),
        (&["check", "saga check"], "version: 1\nmachines: {}\n", "--assumptions FILE"),
    ] {
        for words in commands {
            piped(&format!("{words} -"), text).is_refused_with(&[advice]);
        }
    }
}

#[test]
fn a_check_does_not_ignore_the_settings_of_a_link() {
    for link in ["#/play/2pc-commit?crashes=2", "lab.html#/lab/2pc-commit?votes=all"] {
        say(&["check", link, "--participants=1"]).is_refused_with(&["give them as flags"]);
        say(&["run", link]).exits(0);
    }
    command("check #/embed/2pc-commit?from=3 --participants 1 --votes all").exits(0);
}

#[test]
fn the_link_of_any_page_gets_an_answer() {
    for link in ["embed.html#/embed/2pc-commit?from=3", "#/present/2pc-commit"] {
        assert_alike(&say(&["run", link]), &command("run 2pc-commit"));
    }
    for (link, advice) in [
        ("compare.html#/compare/2pc-abort,3pc?at=3", "`coordinator compare 2pc-abort 3pc`"),
        ("#/check/2pc-commit?crashes=2", "`coordinator check 2pc-commit`"),
        ("lab.html#/lab/2pc-pa", "`coordinator lab new 2pc-pa "),
        ("lab.html#/design/outbox", "`coordinator design new outbox "),
        ("https://example.org/lab.html#/saga", "stays in the browser"),
    ] {
        for words in ["check", "lab check", "saga check", "design check"] {
            command(&format!("{words} {link}")).is_refused_with(&[advice]);
        }
    }
    for group in ["lab", "saga", "program"] {
        say(&[group, "check", &design_link()]).is_refused_with(&["`coordinator check LINK`"]);
    }
}
