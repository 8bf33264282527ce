//! The protocols in `tests/protocols/verdicts`, which are easy to misjudge. The first lines of each
//! file state the expected result.

use crate::heard::{Heard, say};

/// Runs a command on a sample, with two participants to keep the search small.
fn sample(command: &str, file: &str) -> Heard {
    let path = format!("{}/../tests/protocols/verdicts/samples/{file}", env!("CARGO_MANIFEST_DIR"));
    say(&command.split_whitespace().chain([&path, "--participants", "2"]).collect::<Vec<_>>())
}

fn lab_check(name: &str, flags: &str) -> Heard {
    sample(&format!("lab check --json {flags}"), &format!("{name}.lab"))
}

#[test]
fn an_abort_that_is_never_acknowledged_is_found() {
    lab_check("abort-never-acked", "--losses 1").finds("FORGET");
}

#[test]
fn a_protocol_that_aborts_on_its_third_timeout_violates_agreement() {
    lab_check("aborts-on-third-timeout", "--crashes 1").finds("AC1");
}

#[test]
fn voting_no_without_a_reason_is_a_violation_with_or_without_crashes() {
    lab_check("always-no", "").finds("AC4");
    lab_check("always-no", "--crashes 1").finds("AC4");
}

#[test]
fn a_saga_is_searched_with_one_work_failure_by_default() {
    lab_check("failed-step-says-done", "").finds("S1");
    let file = "failed-step-says-done.lab";
    sample("check --json", file).finds("S1");
    sample("lab check --work-failures 0", file).exits(0);
    sample("check --work-failures 0", file).exits(0);
    sample("lab writes --duplicates 1", file).is_refused_with(&["already violates a property"]);
    sample("lab writes --duplicates 1 --work-failures 0", file).exits(0);
}

#[test]
fn the_last_resource_protocol_passes_without_crashes_and_violates_agreement_with_a_crash() {
    lab_check("last-resource", "--crashes 0").exits(0);
    lab_check("last-resource", "--crashes 1").finds("AC1");
}

#[test]
fn locks_that_are_never_released_are_found() {
    lab_check("locks-for-ever", "--rivals 1").finds("RELEASE");
}

#[test]
fn a_protocol_that_never_asks_for_votes_fails() {
    lab_check("never-asks", "").finds("AC4");
    lab_check("never-asks", "--expect found").exits(0);
}

#[test]
fn check_and_lab_check_both_find_a_protocol_that_never_decides() {
    sample("check --json", "never-decides.lab").finds("AC5");
    lab_check("never-decides", "").finds("AC5");
}

#[test]
fn independent_steps_may_be_compensated_in_any_order() {
    lab_check("parallel-saga-right", "--crashes 0").exits(0);
}

#[test]
fn an_ignored_read_vote_is_found() {
    sample("check --json", "read-ignored.txt").finds("FORGET");
}

#[test]
fn a_saga_that_never_completes_fails() {
    lab_check("saga-always-aborts", "").finds("S8");
}

#[test]
fn a_saga_whose_read_only_step_logs_no_effect_passes() {
    lab_check("saga-read-only-step", "--crashes 0").exits(0);
}

#[test]
fn reservations_that_are_never_cancelled_are_found() {
    lab_check("tcc-never-cancels", "").finds("RELEASE");
}

#[test]
fn a_reservation_after_the_cancellation_is_found() {
    lab_check("tcc-no-fence", "").finds("RELEASE");
}

#[test]
fn the_prepare_record_is_needed_even_if_the_restart_state_is_declared_not_involved() {
    let text = sample("lab writes", "unknown-not-involved.lab").exits(0).out;
    assert!(
        text.lines().any(|it| it.contains("force prepare") && it.contains("Needed with ")),
        "{text}"
    );
}

#[test]
fn an_orphaned_xa_branch_is_found_as_a_violation_of_termination() {
    sample("check --losses 1 --json", "xa-orphan.txt").finds("AC5");
}

#[test]
fn a_yes_vote_after_refused_local_work_is_found_as_a_violation() {
    lab_check("yes-despite-no", "").finds("AC3");
    sample("check --json", "yes-despite-no.lab").finds("AC3");
}

#[test]
fn a_printed_counterexample_ends_at_the_step_that_violates_the_property() {
    let report = lab_check("aborts-on-third-timeout", "--crashes 1").exits(1).json();
    let steps = report["story"].as_array().expect("it has a story").len();
    let link = report["link"].as_str().expect("it has a link");
    let holds_after = |steps: usize| {
        say(&["run", link, "--json", "--until", &steps.to_string()]).property("AC1")["holds"]
            == true
    };
    assert!(holds_after(steps - 1) && !holds_after(steps));
    assert_eq!(report["endless"], false);
}

#[test]
fn a_printed_endless_counterexample_shows_each_retry_once() {
    let text = sample("lab check", "never-decides.lab").exits(1).out;
    assert_eq!(text.matches("p1 sends INQUIRY to C again.").count(), 1, "{text}");
    assert!(text.contains("The run continues like this and never finishes.\n"), "{text}");
}

/// Checks each protocol of a folder with the flags on its first line, against the result on its second.
fn check_folder(folder: &str, least: usize) {
    let folder = format!("{}/../tests/protocols/verdicts/{folder}", env!("CARGO_MANIFEST_DIR"));
    let entries = std::fs::read_dir(folder).expect("it exists").flatten();
    let mut files: Vec<_> = entries.map(|entry| entry.path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "lab"));
    assert!(files.len() >= least);
    for path in files.iter().map(|file| file.display().to_string()) {
        let text = std::fs::read_to_string(&path).expect("it is text");
        let header = |key| text.lines().find_map(|it| it.strip_prefix(key)).expect(&path).trim();
        // The expected result is that of a single search, even if the file names no fault.
        let flags = header("// Check:");
        let has_crashes = flags.contains("--crashes") || flags.contains("--unbounded");
        let flags = flags.split_whitespace().chain((!has_crashes).then_some("--crashes=0"));
        let report =
            say(&["lab", "check", "--json", &path].into_iter().chain(flags).collect::<Vec<_>>())
                .json();
        match header("// Expected:") {
            "holds" => assert_eq!(report["result"], "none", "{path}"),
            "inconclusive" => assert_eq!(report["result"], "limit", "{path}"),
            id => {
                let mut rows = report["properties"].as_array().expect("it is a table").iter();
                assert!(rows.any(|it| it["id"] == id && it["result"] == "violated"), "{path}");
            }
        }
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_wrong_protocol_passes() {
    check_folder("wrong", 30);
}

#[test]
fn no_correct_protocol_is_rejected() {
    check_folder("correct", 10);
}
