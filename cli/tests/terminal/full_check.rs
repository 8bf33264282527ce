//! The choice between the full check and a single search, and what the command line says about each.
#![cfg(test)]

use serde_json::Value;

use crate::heard::{Heard, command, say, say_with};

const SINGLE: &str = "This was a single search";
const HEALTHY: &str = "itself violates no property, but its protocol";

fn check(arguments: &str) -> Heard {
    let words = shlex::split(arguments).unwrap();
    say(&["check"].into_iter().chain(words.iter().map(String::as_str)).collect::<Vec<_>>())
}

/// Returns the template of two-phase commit with a mistake that needs a crash and a restart.
fn lazy_prepare() -> String {
    command("lab new 2pc").out.replace("force prepare", "append prepare")
}

#[test]
fn each_fault_a_timing_and_another_goal_select_a_single_search_and_the_result_says_so() {
    let help = command("check --help").out;
    let section = help.lines().skip_while(|line| *line != "Faults:").skip(1);
    let section = section.take_while(|line| line.is_empty() || line.starts_with(' '));
    let faults = section.filter(|line| line.starts_with("      --"));
    let faults: Vec<_> = faults.map(|line| line.trim().replace("<K>", "0")).collect();
    assert!(faults.len() >= 12, "{faults:?}");

    let others = ["--timing sync", "--timing async", "--unbounded", "--goal safety"];
    let source = command("lab new 2pc").out;
    for flag in faults.iter().map(String::as_str).chain(others) {
        // Without timeouts a run cannot always finish, and partial cuts need a cut.
        let flags = match flag {
            "--timeouts 0" => "--timeouts 1",
            "--partial-cuts" => "--partial-cuts --cuts 1",
            flag => flag,
        };
        let run = |format: &str| {
            let line = format!("check - --participants 1 {flags} {format}");
            say_with(&line.split_whitespace().collect::<Vec<_>>(), &source).exits(0)
        };
        assert_eq!(run("--json").json()["scope"], "single", "{flag}");
        assert!(run("").out.contains(SINGLE), "{flag}");
    }
}

#[test]
fn sizes_votes_options_scripts_expectations_and_limits_keep_the_full_check() {
    for arguments in [
        "2pc --participants 1",
        "2pc --votes no",
        "2pc --participants 1 --with 'p1 votes no'",
        "2pc --participants 1 --expect none",
        "2pc --participants 1 --goal violated",
        "2pc --participants 1 --states 100000",
        "2pc --participants 1 --memory 64",
        "2pc --participants 1 --strict",
        "kv --participants 1 --script 'T1: w(x)'",
    ] {
        assert_eq!(check(&format!("{arguments} --json")).json()["scope"], "full", "{arguments}");
        let out = check(arguments).exits(0).out;
        let headline = out.lines().next().unwrap();
        assert!(headline.contains("crash") && !out.contains(SINGLE), "{out}");
    }
}

#[test]
fn a_bug_that_needs_a_restart_fails_without_fault_flags_and_passes_the_search_without_faults() {
    for words in [&["check"][..], &["lab", "check"]] {
        let run = |flags: &[&str]| say_with(&[words, &["-"], flags].concat(), &lazy_prepare());
        run(&["--json", "--participants", "2"]).finds("AC1");
        run(&["--crashes", "0", "--participants", "2"]).exits(0);
    }
}

#[test]
fn a_link_to_a_run_of_a_lab_program_is_announced_as_containing_its_source() {
    for words in [&["check", "-"][..], &["lab", "check", "-"]] {
        let flags = ["--participants=1", "--crashes=1", "--recoveries=1"];
        let out = say_with(&[words, &flags].concat(), &lazy_prepare()).exits(1).out;
        let (before, _) = out.split_once("\nRun: ").expect(&out);
        assert!(before.ends_with("contains the protocol's source."), "{out}");
    }
    assert!(!check("m6").exits(1).out.contains("protocol's source"));
}

#[test]
fn a_failure_says_whether_the_given_run_is_the_counterexample() {
    let broken = check("m6").exits(1).out;
    assert!(broken.starts_with("Fail. The given run violates agreement (AC1)."), "{broken}");
    assert!(!broken.contains(HEALTHY), "{broken}");

    let healthy = check("3pc-commit").exits(1).out;
    assert!(healthy.split_once("\n\n").unwrap().0.contains(HEALTHY), "{healthy}");

    let protocol = check("3pc --participants 2").exits(1).out;
    assert!(!protocol.contains("given run"), "{protocol}");
}

#[test]
fn the_result_does_not_depend_on_the_number_of_threads() {
    for (arguments, status) in [
        ("2pc --participants 2 --votes yes,no", 0),
        ("3pc --participants 2", 1),
        ("2pc --participants 2 --states 2000", 3),
    ] {
        // A memory limit, even the default one, runs the searches one after another.
        let [several, one] = ["", "--memory 2048"].map(|flag| -> Value {
            let mut report = check(&format!("{arguments} {flag} --json")).exits(status).json();
            report["seconds"].take();
            report
        });
        assert_eq!(several, one, "{arguments}");
    }
}
