//! `--unbounded`, `--no-reduction` and the smaller cases of an inconclusive check.

use crate::heard::{Heard, command, say_with};

fn lab_check(flags: &str) -> Heard {
    let args: Vec<&str> = ["lab", "check", "-"].into_iter().chain(flags.split(' ')).collect();
    say_with(&args, &command("lab new 2pc").out)
}

#[test]
fn an_unbounded_check_proves_safety_but_not_termination() {
    let flags = "--participants 2 --unbounded --json";
    for heard in [command(&format!("check 2pc {flags}")), lab_check(flags)] {
        let heard = heard.exits(0);
        assert_eq!(heard.property("AC1")["result"], "holds");
        assert_eq!(heard.property("AC5")["result"], "not checked");
        assert!(heard.out.contains("any number of crashes"), "{}", heard.out);
    }
    let implied = "--timing async --total-failure --partial-cuts";
    let heard = command(&format!("check 2pc --participants 2 --unbounded {implied}")).exits(0);
    assert!(!heard.out.contains("depth 0"), "{}", heard.out);
}

#[test]
fn an_unbounded_check_finds_a_violation_that_replays() {
    command("check 2pc-unilateral --participants 2 --unbounded --json").finds("AC1");
}

#[test]
fn the_no_reduction_flag_searches_more_states_for_the_same_result() {
    let flags = "--votes yes,yes,yes --crashes 1 --recoveries 1 --json";
    let built_in = |flags: &str| command(&format!("check 2pc {flags}"));
    for check in [built_in, lab_check] {
        let reduced = check(flags).exits(0).json();
        let exact = check(&format!("{flags} --no-reduction")).exits(0).json();
        assert_eq!(reduced["properties"], exact["properties"]);
        assert!(reduced["states"].as_u64() < exact["states"].as_u64(), "{reduced}\n{exact}");
    }
}

#[test]
fn the_coverage_flag_turns_off_state_space_reduction() {
    let states = |flag| {
        let heard =
            lab_check(&format!("--votes yes,yes,yes --crashes 1 --goal safety --json {flag}"));
        heard.exits(0).json()["states"].clone()
    };
    assert_eq!(states("--coverage"), states("--no-reduction"));
}

#[test]
fn flags_that_conflict_with_unbounded_or_no_reduction_are_refused() {
    for (flags, named) in [
        ("--no-reduction", "--no-reduction"),
        ("--symmetry", "--symmetry"),
        ("--timeouts 2", "--timeouts"),
        ("--grain step", "--grain step"),
        ("--timing sync", "--timing sync"),
        ("--crashes 1", "--crashes"),
        ("--losses 0", "--losses"),
        ("--heals 1", "--heals"),
        ("--work-failures 2", "--work-failures 1"),
    ] {
        let flags = format!("--unbounded {flags}");
        command(&format!("check 2pc {flags}")).is_refused_with(&["--unbounded", named]);
        lab_check(&flags).is_refused_with(&["--unbounded", named]);
    }
    lab_check("--unbounded --coverage").is_refused_with(&["--unbounded", "remove --coverage"]);
    for (flags, words) in [
        ("--unbounded --engine stateright", "remove --engine or --unbounded"),
        ("--unbounded --goal blocked", "checks only safety"),
        ("--unbounded --skip 1", "cannot skip"),
        ("--no-reduction --symmetry", "remove --no-reduction or --symmetry"),
    ] {
        command(&format!("check 2pc {flags}")).is_refused_with(&[words]);
    }
}

#[test]
fn an_unbounded_check_that_runs_out_of_memory_suggests_a_smaller_check_that_passes() {
    let heard = command("check 2pc --unbounded --memory 0").exits(3);
    let hint = heard.err.split('`').find_map(|it| it.strip_prefix("coordinator "));
    let smaller = command(hint.expect("it names a command")).exits(0).out;
    assert!(smaller.contains("any number of crashes") && smaller.contains("N = 2"), "{smaller}");
    let heard = command("check 2pc --crashes 2 --no-reduction --memory 1").exits(3);
    assert!(heard.err.contains("remove --no-reduction"), "{}", heard.err);
}

#[test]
fn an_inconclusive_check_lists_the_results_of_smaller_configurations() {
    let heard = command("check 3pc-commit --participants 5 --crashes 1 --goal blocked --memory 32")
        .exits(3);
    assert!(heard.out.starts_with("Inconclusive. "), "{}", heard.out);
    let passes: Vec<&str> = heard.out.lines().filter(|it| it.contains("No process")).collect();
    assert!(passes.iter().all(|it| it.starts_with("  Smaller case (")), "{}", heard.out);
    assert!(passes.first().is_some_and(|it| it.contains("(2 participants)")), "{}", heard.out);
    assert!(!heard.err.contains("searches a smaller case"), "{}", heard.err);
}

#[test]
fn a_run_found_in_a_smaller_configuration_has_a_link_with_the_base_url() {
    let check = "check 2pc --participants 7 --crashes 1 --recoveries 1 --goal blocked --memory 32 \
        --base-url http://site.test/";
    let report = command(&format!("{check} --json")).exits(3).json();
    let link = report["smaller_cases"][0]["link"].as_str().expect("two participants can block");
    assert!(link.starts_with("http://site.test/#/play/"), "{link}");
    assert!(command(check).exits(3).out.contains(&format!("Run: {link}\n")));
}
