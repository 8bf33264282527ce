//! Fault sentences with names and phrases that are specific to one family of protocols.

use coordinator_explain::fault_sentences::with_faults;

use super::{means, run};
use crate::heard::say;

/// Asserts that the two sentences of each row add the same fault.
#[track_caller]
fn agree(name: &str, rows: &[(&str, &str)]) {
    let base = run(name).with_lines(&["votes: yes, yes, no"]).expect(name);
    let text = |line: &str| with_faults(&base, &[line]).map(|it| it.to_text());
    for (typed, meant) in rows {
        assert_eq!(text(typed), Ok(text(meant).expect(meant)), "{typed}");
    }
}

#[test]
fn a_sentence_sets_a_vote_or_the_result_of_a_step() {
    let refused = "votes: yes, yes, no";
    means(
        "saga-orchestrated",
        &[
            ("step 3 fails", refused),
            ("What if the last step is refused?", refused),
            ("the third step fails", refused),
            ("T3 fails", refused),
            ("s3 refuses its step", refused),
            ("s3 fails its step", refused),
            ("step 3 always fails", "votes: yes, yes, fail"),
            ("step 3 fails, then crash O at tick 9", "votes: yes, yes, no & at tick 9: crash O"),
            ("s3 fails", "at tick 0: crash s3"),
            ("crash O after step 2", "after step 2: crash O"),
        ],
    );
    means(
        "2pc",
        &[
            ("p2 votes no", "votes: yes, no, yes"),
            ("p1 votes read-only and p3 votes NO", "votes: read, yes, no"),
            ("p4 votes to abort & participants: 4", "votes: yes, yes, yes, no"),
        ],
    );
    say(&["run", "saga-orchestrated", "--with", "step 4 fails"]).is_refused_with(&["has 3 steps"]);
    say(&["run", "2pc", "--with", "C votes no"]).is_refused_with(&["only p1, p2 and p3"]);
}

#[test]
fn a_trigger_can_name_a_saga_step_or_a_compensation() {
    let undone = "crash O after it receives C2 done";
    agree(
        "saga-orchestrated",
        &[
            ("crash the orchestrator after the first compensation", undone),
            ("crash O after it compensates s2", undone),
            ("crash O after step 2 is compensated", undone),
            ("crash O after C2", undone),
            ("crash O during compensation", "crash O after it sends C2"),
            ("crash s3 while executing its step", "crash s3 after it begins its work"),
            ("drop the compensation to s2", "drop C2"),
            ("crash s2 after it commits but before it replies", "crash s2 after it logs T2 + key"),
            ("crash O after the last compensation", "crash O after it receives C1 done"),
            ("crash O after step 2 completes", "crash O after it receives T2 done"),
            ("crash O after step 3 fails", "crash O after it receives T3 refused"),
            ("crash O before it compensates", "crash O before it sends C2"),
            ("crash O after it starts compensating", "crash O after it sends C2"),
            ("crash O before step 2 starts", "crash O before it sends T2"),
            ("crash O after s2 compensates", "crash O after s2 logs C2 + key"),
            ("crash s2 after it executes its step", "crash s2 after it logs T2 + key"),
        ],
    );
    agree(
        "saga-choreographed",
        &[("crash s1 after the first compensation", "crash s1 after s2 logs C2 + event")],
    );

    let line = "crash O after it compensates";
    say(&["run", "saga-refused-late", "--with", line]).is_refused_with(&["ambiguous"]);
    say(&["run", "saga-orchestrated", "--with", line]).is_refused_with(&["--votes yes,yes,no"]);
}

#[test]
fn crashing_an_unnamed_acceptor_picks_an_acceptor_that_is_not_on_the_leaders_machine() {
    let meant = "just after a2's 1st log write: crash a2";
    means("paxos-commit", &[("crash an acceptor after it accepts a vote", meant)]);
}

#[test]
fn the_example_sentences_in_an_error_are_valid_for_the_protocol_of_the_run() {
    for name in ["2pc", "3pc", "paxos-commit", "saga-orchestrated", "saga-choreographed"] {
        let why = with_faults(&run(name), &["make trouble"]).unwrap_err();
        let (_, examples) = why.split_once("These phrases work").expect(&why);
        let phrases: Vec<_> = examples.split('`').skip(1).step_by(2).collect();

        assert!(phrases.len() >= 5, "{why}");
        assert!(why.contains("`partition ") || why.contains("`isolate "), "{why}");
        assert_eq!(why.contains("A compensation fails"), name.starts_with("saga"), "{why}");
        for phrase in phrases.iter().filter(|it| !it.starts_with("--")) {
            // The error says that a compensation needs a step that fails.
            let votes = if *phrase == "C1 fails" { "yes, yes, no" } else { "yes, yes, yes" };
            let lines = [&format!("votes: {votes}"), *phrase];
            assert!(with_faults(&run(name), &lines).is_ok(), "{name}: {phrase}");
        }
    }
}

#[test]
fn a_crash_sentence_that_is_easy_to_misread_gets_an_explanatory_note() {
    let note = |name, line| say(&["run", name, "--with", line]).err;
    assert!(note("paxos-commit", "crash L at tick 20").contains("L and a1 share a machine"));
    assert!(note("saga-orchestrated", "s3 fails").contains("`s3 refuses its step`"));
    assert!(note("saga-orchestrated", "crash O after step 2").contains("`after step 2 completes`"));
    assert!(note("2pc", "crash C and p1 after p1 receives commit").contains("its own --with"));
    assert_eq!(note("saga-orchestrated", "crash O after step 2 completes"), "");
    assert_eq!(note("2pc", "crash C at tick 20"), "");
}

#[test]
fn an_unknown_protocol_name_is_refused_with_similar_protocols() {
    for (name, words) in [
        ("saga", ["`saga-orchestrated`", "`saga-choreographed`"]),
        ("presumed-abort", ["`2pc-pa`", "presumed abort"]),
        ("presumed-abrot", ["`2pc-pa`", "presumed abort"]),
        ("paxos", ["`paxos-commit`", "`faster-paxos-commit`"]),
        ("two-phase-commit", ["`2pc`", "`2pc-pa`"]),
        ("Three-Phase", ["`3pc`", "`3pc-quorum`"]),
        ("nope", ["`2pc`", "`saga-orchestrated`"]),
    ] {
        say(&["explain", name]).is_refused_with(&words);
    }
}
