//! `coordinator check` with every kind of input, and input that is given to the wrong command.

use crate::{
    bad_input::file,
    heard::{Heard, as_suggested, command, say, say_with},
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
fn check_prints_the_same_output_as_design_check_or_saga_check_for_their_inputs() {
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
fn check_accepts_the_flags_of_the_checker_that_matches_its_input() {
    for (group, text, flags) in [
        ("saga", SAGA, "--step-failures 2 --compensation-failures 0 --no-outage"),
        ("saga", SAGA, "--sarif --strict"),
        ("saga", SAGA, "--only-sagas --json"),
        ("design", &*design(), "--states 5 --json"),
    ] {
        let expected = piped(&format!("{group} check - {flags}"), text);
        assert_alike(&piped(&format!("check - {flags}"), text), &expected);
    }

    let lab = command("lab new 2pc").out;
    let report = piped("check - --coverage --crashes 0 --participants 1", &lab).exits(0).out;
    assert!(report.contains("Never executed in any schedule"), "{report}");
    piped("check - --judge saga", &lab).is_refused_with(&["add `role service`"]);
}

#[test]
fn the_valid_values_of_a_check_flag_depend_on_the_kind_of_input() {
    command("check 2pc --states 0").exits(3);
    piped("check - --states 0", &design()).is_refused_with(&["--states", "from 1"]);
    piped("check - --memory 0", &design()).is_refused_with(&["--memory", "from 1"]);
    command("check 2pc --states many").is_refused_with(&["--states", "'many'"]);
}

#[test]
fn a_check_flag_that_does_not_apply_to_the_input_is_refused_with_an_alternative() {
    for (flags, for_design, for_saga) in [
        ("--crashes 0", "`assume no crashes`", "--step-failures"),
        ("--total-failure", "`assume no crashes`", "--step-failures"),
        ("--goal violated", "a rule", "saga run"),
        ("--expect none", "exit status", "exit status"),
        ("--participants 2", "`role`", "--step-failures"),
        ("--symmetry", "search of a protocol", "search of a protocol"),
        ("--coverage", "Lab programs", "Lab programs"),
    ] {
        piped(&format!("check - {flags}"), &design()).is_refused_with(&[for_design]);
        piped(&format!("check - {flags}"), SAGA).is_refused_with(&[for_saga]);
    }
    piped("check - --states 9", SAGA).is_refused_with(&["--memory"]);
    piped("check - --sarif", &design()).is_refused_with(&["saga definitions"]);
    command("check 2pc --step-failures 1").is_refused_with(&["saga definitions"]);
    command("check missing.yaml --step-failures 2").is_refused_with(&["cannot find"]);
}

#[test]
fn check_with_exec_is_refused_and_suggests_saga_check() {
    command("check --exec --step-failures 2 --links=never -- python3 main.py").is_refused_with(&[
        "`coordinator saga check --exec --step-failures 2 --links=never -- python3 main.py`",
    ]);
}

#[test]
fn a_misspelt_or_misplaced_command_flag_or_value_gets_a_suggestion() {
    command("chekc 2pc").is_refused_with(&["did you mean `check`?"]);
    command("check 2pc --crash 1").is_refused_with(&["did you mean `--crashes`?"]);
    command("check 2pc --timing asynk").is_refused_with(&["did you mean `async`?"]);
    command("check --task 1 main.py").is_refused_with(&["`coordinator program check`"]);
    command("check 2pc --zzz").is_refused_with(&["see `-h`"]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_oversized_file_is_refused_with_the_size_limit_of_its_format() {
    let padding = "# padding\n".repeat(300_000);
    for (text, limit) in [(&*design(), "16384 bytes"), (SAGA, "2 MiB")] {
        piped("check -", &format!("{text}{padding}")).is_refused_with(&[limit]);
    }
}

#[test]
fn a_transaction_script_given_as_input_is_refused_with_the_command_that_checks_it() {
    let path =
        file("my script.txt", b"n = 0\r\nT1: r(n) w(n = n + 1)\r\nT2: r(n) w(n = n + 1)\r\n");
    for words in ["check", "run", "saga check"] {
        let refusal = say(&words.split(' ').chain([&*path]).collect::<Vec<_>>()).exits(2).err;
        let suggestion = refusal.split('`').find(|it| it.starts_with("coordinator check"));

        let words = shlex::split(suggestion.expect(&refusal)).unwrap();
        let checked = say(&words[1..].iter().map(String::as_str).collect::<Vec<_>>());
        assert!(checked.exits(1).out.contains("Lost update: Both commit"));
    }
    command("check kv --script missing.txt").is_refused_with(&["cannot find the file"]);
}

#[test]
fn source_code_given_to_the_wrong_command_is_refused_with_advice_on_checking_it() {
    for (name, code, advice) in [
        ("a protocol.py", "from coordinator import serve\n", "program check -- python3 '"),
        ("declared.mjs", "import { Saga } from './coordinator-saga.mjs';\n", "--exec -- node "),
        ("function.py", "def checkout():\n    charge()\n", "`coordinator saga new python "),
        ("main.go", "package main\n", "program check -- COMMAND"),
    ] {
        let path = file(name, code.as_bytes());
        for words in ["check", "run", "lab fmt", "design check", "saga check", "program check"] {
            let heard = say(&words.split(' ').chain([&*path]).collect::<Vec<_>>());
            heard.is_refused_with(&[&as_suggested(advice)]);
            assert_eq!(heard.err.contains("--exec"), advice.contains("--exec"), "{}", heard.err);
        }
    }
    say(&["cost", &file("cost.yaml", SAGA.as_bytes())]).is_refused_with(&["`coordinator check "]);
    command("program run --json python3 main.py")
        .is_refused_with(&["`coordinator program run --json -- python3 main.py`"]);
}

#[test]
fn a_file_given_to_the_wrong_command_is_refused_with_the_command_that_accepts_it() {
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
fn check_refuses_a_link_with_search_settings_instead_of_ignoring_them() {
    for link in [
        "#/play/2pc-commit?crashes=2",
        "lab.html#/lab/2pc-commit?votes=all",
        "#/play/2pc-commit?utm_source=mail&amp;crashes=2",
        "%23%2Fplay%2F2pc-commit%3Fcrashes%3D2",
    ] {
        say(&["check", link, "--participants=1"]).is_refused_with(&["give them as flags"]);
        say(&["run", link]).exits(0);
    }
    command("check #/embed/2pc-commit?from=3 --participants 1 --votes all").exits(0);
    command("check #/play/2pc-commit?utm_source=mail --participants 1 --votes all").exits(0);
}

#[test]
fn embed_and_presentation_links_run_and_links_that_cannot_be_checked_are_refused_with_advice() {
    for link in ["embed.html#/embed/2pc-commit?from=3", "#/present/2pc-commit"] {
        assert_alike(&say(&["run", link]), &command("run 2pc-commit"));
    }
    for (link, advice) in [
        ("compare.html#/compare/2pc-abort,3pc?at=3", "`coordinator compare 2pc-abort 3pc`"),
        ("#/check/2pc-commit?crashes=2", "`coordinator check 2pc-commit`"),
        ("lab.html#/lab/2pc-pa", "`coordinator lab new 2pc-pa "),
        ("lab.html#/design/outbox", "`coordinator design new outbox "),
        ("https://example.org/lab.html#/saga", "stays in the browser"),
        ("https://example.org/lab.html#/lab/python/1AAAA?n=2", "a source without a run"),
    ] {
        for words in ["check", "lab check", "saga check", "design check"] {
            command(&format!("{words} {link}")).is_refused_with(&[advice]);
        }
    }
    for group in ["lab", "saga", "program"] {
        say(&[group, "check", &design_link()]).is_refused_with(&["`coordinator check LINK`"]);
    }
}

#[test]
fn the_error_for_a_step_functions_definition_embedded_in_code_names_its_line() {
    let code = "import json\n\ndef create():\n    return json.dumps({\n        'StartAt': 'A', 'States': {'A': {'Type': 'Succeed'}}})\n";
    let path = file("definition-in-code.py", code.as_bytes());
    for verb in [&["check"][..], &["saga", "check"]] {
        let error = say(&[verb, &[&*path]].concat()).exits(2).err;
        assert!(error.contains("5: a Step Functions definition starts here"), "{error}");
    }
}

#[test]
fn an_identifier_that_ends_in_start_at_is_not_taken_for_a_step_functions_definition() {
    let code = "const jobStartAt = Date.now();\nconst validStates = ['a'];\nconst jobType = 1;\n";
    let error = say(&["check", &file("no-definition.js", code.as_bytes())]).exits(2).err;
    assert!(!error.contains("Step Functions definition starts"), "{error}");
}
