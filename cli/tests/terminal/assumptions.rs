//! The declarations of a Lab program that rule out faults, and the programs that the project offers
//! as correct.

use coordinator_lab::TEMPLATES;

use crate::heard::{Heard, say_with};

const NO_LOG: &str =
    include_str!("../../../tests/protocols/full_check/correct/no-log-no-crashes.lab");
const PIVOT: &str = include_str!("../../../tests/protocols/full_check/correct/pivot-saga.lab");
const REFERENCE: &str = include_str!("../../../learn/course/reference/lab.md");

fn check(source: &str, flags: &str) -> Heard {
    let words = "lab check -".split(' ').chain(flags.split_whitespace());
    say_with(&words.collect::<Vec<_>>(), source)
}

fn edited(source: &str, old: &str, new: &str) -> String {
    assert!(source.contains(old), "{old}");
    source.replacen(old, new, 1)
}

#[test]
fn an_assumption_leaves_its_faults_out_of_the_full_check_but_not_out_of_a_chosen_search() {
    let out = check(NO_LOG, "--participants 1").exits(0).out;
    assert!(out.lines().next().unwrap().ends_with("assuming no crashes."), "{out}");

    check(&edited(NO_LOG, "assume no crashes", ""), "--participants 1").exits(1);
    check(NO_LOG, "--participants 1 --crashes 1 --recoveries 1").exits(1);
}

#[test]
fn a_saga_that_retries_a_refused_step_is_told_to_declare_it_retriable() {
    let out = check(&edited(PIVOT, "steps { retriable 2 }", ""), "").exits(1).out;
    assert!(out.contains("add `steps { retriable 2 }`"), "{out}");

    check(PIVOT, "--crashes 0").exits(0);
    check(&edited(PIVOT, "retriable 2", "retriable 0, 1"), "--crashes 0").exits(1);
}

#[test]
fn a_saga_that_hangs_after_a_refusal_is_not_told_to_declare_the_step_retriable() {
    let hangs = edited(PIVOT, "when n > 1 { goto IDLE }", "when n > 1 {}");
    for source in [edited(&hangs, "steps { retriable 2 }", ""), hangs] {
        let out = check(&source, "").exits(1).out;
        assert!(!out.contains("add `steps"), "{out}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn templates_and_reference_programs_pass_the_full_check_unless_their_bug_is_planted() {
    for template in TEMPLATES {
        let heard = check(template.source, "--strict");
        let expected = i32::from(template.id.ends_with("-bug"));
        assert_eq!(heard.status, expected, "{}: {}", template.id, heard.out);
    }

    let blocks = REFERENCE.split("```").filter_map(|block| block.split_once('\n'));
    let programs: Vec<_> = blocks.filter(|(_, code)| code.starts_with("lab 1\n")).collect();
    assert_eq!(programs.len(), 2);
    for (_, source) in programs {
        check(source, "--strict").exits(0);
    }
}
