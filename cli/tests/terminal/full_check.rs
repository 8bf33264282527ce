//! The choice between the full check and a single search, and what the command line says about each.
#![cfg(test)]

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
        let claim = out.lines().nth(1).unwrap();
        assert!(
            claim.starts_with("  - Checked with ")
                && claim.contains("crash")
                && !out.contains(SINGLE),
            "{out}"
        );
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

    // Without flags, the scenario of `3pc` equals the library run above.
    for arguments in ["3pc", "3pc --participants 2"] {
        let protocol = check(arguments).exits(1).out;
        assert!(!protocol.contains("given run") && !protocol.contains(HEALTHY), "{protocol}");
    }
}

/// Returns the path of a Lab program with a planted bug.
fn planted(file: &str) -> String {
    format!("{}/tests/terminal/sources/{file}.lab", env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn a_failure_has_the_timing_of_an_assumption_only_if_the_program_declares_it() {
    const LENGTHS: &str = "in the order of their declared lengths";
    let source = std::fs::read_to_string(planted("timeout-skips-the-step-in-doubt")).unwrap();
    let run = |source: &str| say_with(&["check", "-", "--participants", "2"], source).exits(1).out;

    let plain = run(&source);
    assert!(plain.contains("timer lengths are ignored") && !plain.contains(LENGTHS), "{plain}");
    let assuming = run(&source.replace("judge saga", "judge saga\nassume reliable network"));
    assert!(assuming.contains(LENGTHS), "{assuming}");
}

#[test]
fn the_report_on_a_lab_saga_numbers_only_the_steps_of_the_run() {
    let file = planted("timeout-skips-the-step-in-doubt");
    let report = say(&["check", &file, "--participants", "2", "--json"]).exits(1).json();
    let why = report["why"].as_str().unwrap();
    assert!(why.contains("of the run, s1's step had taken effect once"), "{why}");

    let story = say(&["explain", report["link"].as_str().unwrap()]).out;
    assert!(story.contains("s1's step was not undone"), "{story}");
    let words: Vec<_> = story.split_whitespace().collect();
    let is_numbered = |pair: &[&str]| {
        pair[0].eq_ignore_ascii_case("step") && pair[1].starts_with(|it: char| it.is_ascii_digit())
    };
    assert!(!words.windows(2).any(is_numbered), "{story}");
}

#[test]
fn the_advice_about_presumptions_names_a_coordinator_only_if_the_protocol_has_one() {
    let why = |source: &str| {
        let heard = say_with(&["check", "-", "--participants=2", "--crashes=0", "--json"], source);
        heard.property("FORGET")["why"].to_string()
    };
    let with =
        why(&command("lab new 2pc").out.replace(", presumes abort", "").replace(", keeps", ""));
    assert!(with.contains("in which the coordinator has forgotten"), "{with}");

    let without = why(include_str!("sources/decentralised.lab"));
    assert!(without.contains("trivially") && !without.contains("coordinator"), "{without}");
}

#[test]
fn an_explanation_includes_the_reaction_in_which_the_bug_acts() {
    for (file, flags, reaction) in [
        ("prepares-after-abort", "--crashes 0", "p1 received ABORT from C in state IDLE"),
        ("refusal-not-logged", "--participants 2", "s2 refused to execute its step"),
        ("rolls-back-after-the-pivot", "--crashes 0", "O received REFUSED(2) from s3"),
    ] {
        let out = check(&format!("'{}' {flags}", planted(file))).exits(1).out;
        assert!(out.contains(reaction), "{out}");
    }
}
