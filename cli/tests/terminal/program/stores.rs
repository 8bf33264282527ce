//! The full check of programs: a store, with its extra scripts and its read-back, and commit protocols.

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

const NO_WAIT: &str = include_str!("../sources/no_wait_store.py.txt");
const OPTIMISTIC: &str = include_str!("../sources/optimistic_store.mjs.txt");
const RIVALS: &str = r#"self.exclusive if kind == "READ" else"#;
const SHARD_OF: &str = r#"self.shards["xyz".index(key) % len(self.shards)]"#;
const IGNORES_READERS: (&str, &str) =
    (RIVALS, r#"self.exclusive if kind == "READ" or (txn, key) in self.shared else"#);
const PYTHON_WITHOUT_CRASHES: (&str, &str) =
    (r#"["reliable network"]"#, r#"["reliable network", "no crashes"]"#);
const JAVASCRIPT_WITHOUT_CRASHES: (&str, &str) =
    ("['reliable network']", "['reliable network', 'no crashes']");

fn no_wait(name: &str, edits: &[(&str, &str)]) -> Project {
    Project::new(name, Language::Python, &super::edited(NO_WAIT, edits))
}

fn optimistic(name: &str, edits: &[(&str, &str)]) -> Project {
    Project::new(name, Language::JavaScript, &super::edited(OPTIMISTIC, edits))
}

#[test]
fn a_store_that_loses_an_update_fails() {
    no_wait("ignores-readers", &[IGNORES_READERS]).run("check --json").finds("SER");

    let skips_written = ("every(isCurrent)", "every((key) => key in writes || isCurrent(key))");
    optimistic("skips-written", &[skips_written, JAVASCRIPT_WITHOUT_CRASHES])
        .run("check --json")
        .finds("SER");
}

#[test]
fn a_store_fails_by_a_bug_that_only_a_script_of_the_grader_shows() {
    let first_read = "(self.shared if kind";
    let second_read_unlocks = format!(
        "if kind == 'READ' and (txn, key) in self.shared - self.exclusive:
            self.shared.discard((txn, key))
            return True
        {first_read}"
    );
    no_wait("second-read", &[(first_read, &second_read_unlocks)]).run("check --json").finds("SER");
}

#[test]
fn a_store_fails_if_a_transaction_of_any_script_cannot_commit() {
    let conflicts_with_itself = ("holder != txn and locked == key", "locked == key");
    let store = no_wait("own-locks", &[conflicts_with_itself, PYTHON_WITHOUT_CRASHES]);
    let report = store.run("check --json").exits(1).json();

    let caveat = &report["caveats"][0];
    assert_eq!(caveat["kind"], "never-commits");
    let expected = "T1 and T2 commit in no run without faults of the script “T1: r(x) w(x) r(x);";
    assert!(caveat["sentence"].as_str().unwrap().starts_with(expected), "{caveat}");
    say(&["run", caveat["link"].as_str().unwrap()]).exits(0);
}

#[test]
fn a_store_may_merge_the_writes_of_a_key_but_must_report_one() {
    let check = |name, reports| {
        let flags = ["check", "--json", "--crashes", "0", "--script", "T1: w(x) w(x) r(x) w(x)"];
        optimistic(name, &[("count < work.writes[key]", reports)]).run_with(&flags)
    };
    check("merges-writes", "count < 1").exits(0);
    check("hides-writes", "count < 0").finds("RUNS");
}

#[test]
fn a_store_that_cannot_run_on_one_shard_meets_the_scripts_at_its_own_size() {
    let two_shards = (SHARD_OF, r#"self.shards[1 if key == "x" else 0]"#);
    let store = no_wait("two-shards-bug", &[two_shards, IGNORES_READERS]);
    store.run("check --json").finds("SER");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_correct_store_for_exactly_three_shards_passes() {
    let three_shards = (SHARD_OF, r#"self.shards["yzx".index(key)]"#);
    let store = no_wait("three-shards", &[three_shards, PYTHON_WITHOUT_CRASHES]);
    store.run("check --participants 3").exits(0);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn correct_stores_pass_the_full_check() {
    no_wait("no-wait", &[]).run("check").exits(0);
    optimistic("optimistic", &[]).run("check").exits(0);
}
