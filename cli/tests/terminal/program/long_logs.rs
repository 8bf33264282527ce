//! An acceptor restarts with logs in which a record is repeated many times.

use super::rules::{check_rules, solution};

const REPLAY: &str = "for record in log:\n            self.remember";
const DECLARATION: (&str, &str) = ("judge=\"commit\",", "judge=\"commit\", ignores_repeats=True,");

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_acceptor_replaying_only_the_end_of_the_log_fails_grading() {
    for tail in [10, 100] {
        let replay = REPLAY.replace("log:", &format!("log[-{tail}:]:"));
        let report = check_rules(&solution("tail", 10, &[(REPLAY, &replay)]), 10).exits(1).json();

        let broken = &report["task"]["broken_rule"];
        assert_eq!(broken["function"], "on_boot", "{}", broken["what"]);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_error_for_repeated_records_that_reorder_a_dictionary_suggests_a_working_fix() {
    check_rules(&solution("reordered", 10, &[DECLARATION]), 10).is_refused_with(&["sort the keys"]);

    let end = "record.get(\"votes\", {}))";
    let sorted = format!("{end}\n        self.accepted = dict(sorted(self.accepted.items()))");
    check_rules(&solution("reordered", 10, &[DECLARATION, (end, &sorted)]), 10).exits(0);
}
