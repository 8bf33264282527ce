//! The full check of Python programs: a store, with its extra scripts and its read-back, and commit protocols.

use std::fs;

use coordinator_program::{Language, Task};

use super::Project;
use crate::heard::say;

fn planted(file: &str) -> Project {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/protocols/full_check");
    let source = fs::read_to_string(format!("{folder}/{file}.py")).unwrap();
    Project::new(&file.replace('/', "-"), Language::Python, &source)
}

/// Asserts the cause as well, because each of these stores would also fail by a lost message.
fn assert_fails(file: &str, property: &str, words: &str) {
    let heard = planted(file).run("check --json");
    assert!(heard.property(property)["why"].to_string().contains(words), "{file}: {}", heard.out);
    heard.finds(property);
}

#[test]
fn the_full_check_finds_the_bugs_of_a_store_that_need_no_fault() {
    for (file, property, words) in [
        ("bugs/store_always_aborts", "DURABLE", "but it aborted"),
        ("bugs/store_applies_aborts", "DIRTY", "T3 read"),
        ("bugs/store_applies_first_write", "SER", "T2 read z"),
        ("bugs/store_drops_commit", "SER", "without seeing"),
        ("bugs/store_no_read_locks", "SER", "without seeing"),
        ("bugs/store_no_write_locks", "SER", "wrote"),
        ("trusted/store_undeclared_outcome", "DURABLE", "but it aborted"),
    ] {
        assert_fails(file, property, words);
    }
}

#[test]
fn the_full_check_finds_the_bugs_of_a_store_that_need_a_crash() {
    assert_fails("bugs/store_forgets_values", "SER", "without seeing");
    assert_fails("bugs/store_prepare_not_forced", "AC1", "aborted by");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_full_check_finds_the_bugs_of_commit_protocols() {
    for file in [
        "bugs/py_counts_repeated_yes",
        "bugs/py_failed_prepare_votes_yes",
        "bugs/py_majority_of_acks",
        "bugs/py_prepare_not_forced",
        "bugs/py_recovery_raises",
        "bugs/py_votes_in_a_list",
        "trusted/py_gives_up_after_two_inquiries",
    ] {
        let report = planted(file).run("check --json").json();
        assert_eq!(report["check_status"], "fail", "{file}");
    }
}

#[test]
fn a_given_script_replaces_the_scripts_of_the_full_check() {
    let flags = ["check", "--json", "--participants", "1", "--script", "T1: w(x)"];
    let heard = planted("bugs/store_no_write_locks").run_with(&flags);
    assert!(!heard.out.contains("T2: w(y)"), "{}", heard.out);
    assert_ne!(heard.property("SER")["result"], "violated");
}

#[test]
fn a_read_back_after_four_transactions_is_told_and_replays_from_its_link() {
    let script = "T1: w(x); T2: r(y); T3: r(y); T4: r(y)";
    let flags = ["check", "--participants", "1", "--crashes", "0", "--script", script];
    let mode = [("MODE = set()", "MODE = {'drops', 'silent'}")];
    let source = super::edited(include_str!("../sources/small_store.py.txt"), &mode);

    let out = Project::new("four", Language::Python, &source).run_with(&flags).exits(1).out;
    assert!(out.contains("T5 starts to read every key back"), "{out}");
    let link = out.lines().find_map(|line| line.strip_prefix("Run: ")).unwrap();
    assert!(say(&["explain", link]).out.contains("T5 read x after"));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_model_store_passes_the_full_check_on_a_reliable_network() {
    let answer = Task::numbered(5).unwrap().answer(Language::Python);
    let declared = r#"judge="store", assume=["reliable network"],"#;
    let source = super::edited(answer, &[(r#"judge="store","#, declared)]);
    let out = Project::new("model-store", Language::Python, &source).run("check").exits(0).out;
    assert!(out.contains("script “T1: w(x) w(y); T2: w(y) w(x)”; 1 crash"), "{out}");
}
