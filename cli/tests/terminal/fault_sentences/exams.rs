//! Fault sentences in the style of exam questions, which name states, log records and the textbooks' votes.

use std::collections::BTreeSet;

use coordinator_engine::simulate::simulate;
use coordinator_explain::fault_sentences::with_faults;

use super::{means, run};
use crate::heard::{command, say};

fn sent(message: &str, victim: &str) -> String {
    format!("once the 1st {message} is in flight: crash {victim}")
}

#[test]
fn a_crash_in_a_named_state_happens_after_the_last_send_of_the_transition_into_it() {
    let (waiting, prepared) = (sent("VOTE-REQ from C to p3", "C"), sent("YES from p1 to C", "p1"));
    means(
        "2pc",
        &[
            ("C crashes in state WAIT", &waiting),
            ("In state Waiting, the coordinator crashes", &waiting),
            ("p1 crashes while in doubt", &prepared),
            ("crash p1 when it is in state READY", &prepared),
            ("p1 crashes in state Prepared", &prepared),
            ("C crashes after p1 is in doubt", &sent("YES from p1 to C", "C")),
            ("C crashes in state COMMIT", &sent("COMMIT from C to p3", "C")),
            ("C crashes in state Finished", "just after C's 2nd log write: crash C"),
            ("C crashes in state INITIAL", "at tick 0: crash C"),
            ("p1 crashes in state INITIAL", "at tick 0: crash p1"),
            ("p1 crashes in state Working", "at tick 0: crash p1"),
            (
                "C crashes in state WAIT, and p1 crashes while in doubt",
                &format!("{waiting} & {prepared}"),
            ),
        ],
    );

    let acknowledged = sent("ACK from p1 to C", "C");
    means(
        "3pc",
        &[
            ("C crashes when p1 is in state PRECOMMIT", &acknowledged),
            ("C crashes when p1 is in state Pre-committed", &acknowledged),
            ("C crashes in state PRECOMMIT", &sent("PRE-COMMIT from C to p1", "C")),
        ],
    );
}

#[test]
fn a_2pc_crash_in_a_named_state_has_the_outcome_that_textbooks_give() {
    for (line, outcome) in [
        ("C crashes in state WAIT", "blocked(p1, p2, p3)"),
        ("p1 crashes while in doubt", "decided(commit) by p2 and decided(commit) by p3"),
    ] {
        say(&["run", "2pc", "--with", line, "--assert", outcome]).exits(0);
    }
}

#[test]
fn a_process_of_a_commit_protocol_or_a_saga_crashes_in_the_state_that_the_sentence_names() {
    for name in ["2pc-pc", "3pc-quorum", "paxos-commit", "saga-refused", "saga-choreographed"] {
        let plain = simulate(&run(name));
        let states_at =
            |cursor| plain.snapshot(cursor).processes.into_iter().zip(plain.setup.ids());
        let states: BTreeSet<_> = (1..=plain.len())
            .flat_map(states_at)
            .map(|(view, id)| (id, view.status.state))
            .collect();
        // IDLE also stands in for a first state whose record is still being written.
        for (id, state) in states.into_iter().filter(|(_, state)| state != "IDLE") {
            let line = format!("{} crashes in state {state}", plain.setup.name(id));
            let trace = simulate(&with_faults(&plain.scenario, &[&line]).expect(&line));
            let crashed = &trace.snapshot(trace.len()).processes[id.index()];
            assert_eq!((crashed.up, &crashed.status.state), (false, &state), "{line}");
        }
    }
}

#[test]
fn a_crash_with_a_named_record_in_the_log_happens_just_after_that_record_is_written() {
    let prepared = "just after p1's 1st log write: crash p1";
    let ended = "just after C's 2nd log write";
    means(
        "2pc",
        &[
            ("C crashes with commit in its log", "just after C's 1st log write: crash C"),
            ("p1 crashes with “prepare” in its log", prepared),
            (
                "p1 crashes before it votes & p1 restarts with prepare in its log",
                &format!("{prepared} & just after p1's 1st crash: recover p1"),
            ),
            (
                "the lazy writes of C reach stable storage after it logs end & C crashes with end in its log",
                &format!("{ended}: the lazy writes of C reach stable storage & {ended}: crash C"),
            ),
        ],
    );
}

#[test]
fn fault_sentences_accept_textbook_names_for_votes() {
    let voted = sent("YES from p1 to C", "p1");
    means(
        "2pc",
        &[
            ("p1 crashes after it sends VOTE_COMMIT", &voted),
            ("p1 crashes after sending a ready message", &voted),
            (
                "p1 votes no & p1 crashes after it sends VOTE_ABORT",
                &format!("votes: no, yes, yes & {}", sent("NO from p1 to C", "p1")),
            ),
            (
                "participants: 1 & drop ready",
                "participants: 1 & once the 1st VOTE-REQ from C to p1 is in flight: drop the 1st VOTE-REQ from C to p1",
            ),
        ],
    );
}

#[test]
fn dropping_ready_to_everyone_drops_the_prepare_requests_and_not_the_votes() {
    let story =
        |name| say(&["explain", "paxos-commit", "--with", &format!("drop {name} to everyone")]);
    assert_eq!(story("ready").exits(0).out, story("PREPARE").exits(0).out);
}

#[test]
fn a_crash_after_a_later_send_of_a_broadcast_suggests_naming_the_first_recipient() {
    let line = |peer| format!("C crashes after it sends PRE-COMMIT {peer}");
    let noted = say(&["explain", "3pc", "--with", &line("to p1")]).exits(0).err;
    assert!(noted.contains(&format!("write `{}`", line("to p3"))), "{noted}");

    let refused = say(&["explain", "3pc", "--with", &line("only to p1")]);
    refused.is_refused_with(&[&format!("write `{}`", line("only to p3"))]);
    assert!(!refused.err.contains("at tick"), "{}", refused.err);

    let (first, second) = (line("only to p3"), "p3 crashes after it logs pre-commit");
    say(&["run", "3pc", "--with", &first, "--with", second, "--assert", "decided(abort) by p1"])
        .exits(0);
}

#[test]
fn a_phrase_that_does_not_fit_the_run_is_refused_with_a_valid_alternative() {
    for (line, advice) in [
        ("p1 crashes in state WAIT", "`in state READY`"),
        ("C crashes while in doubt", "`in state WAIT`"),
        ("C crashes when a participant is in doubt", "name the process"),
        ("C crashes with abort in its log", "`logs commit`"),
        ("C crashes with end in its log", "reach stable storage after it logs end`"),
        ("p1 restarts with prepare in its log", "`p1 crashes with prepare in its log`"),
        ("p1 crashes in state INITIAL, then restarts with prepare in its log", "lacks `prepare`"),
        ("p2 is slow", "`slow: participant 2, 10 times`"),
        ("C times out", "`C times out waiting for votes at tick 20`"),
        ("presumed abort", "`presumption: abort`"),
        ("p4 votes no", "unknown process `p4`"),
    ] {
        say(&["run", "2pc", "--with", line]).is_refused_with(&[advice]);
    }
    say(&["check", "2pc", "--with", "p4 votes no"]).is_refused_with(&["unknown process `p4`"]);
}

#[test]
fn the_partitions_and_restarts_flags_are_aliases_of_cuts_and_recoveries() {
    let bounds = |flags| command(&format!("check 2pc --participants 1 --json {flags}")).json();
    let (typed, meant) = (
        bounds("--crashes 1 --partitions 1 --restarts 1"),
        bounds("--crashes 1 --cuts 1 --recoveries 1"),
    );
    assert!(meant["sentence"].is_string());
    assert_eq!(typed["sentence"], meant["sentence"]);
}

#[test]
fn compare_gives_a_fault_sentence_the_same_meaning_in_each_protocol() {
    let line = "the coordinator crashes in state Waiting";
    let report = say(&["compare", "2pc", "3pc", "--with", line, "--json"]).exits(0).json();
    for (place, name) in ["2pc", "3pc"].into_iter().enumerate() {
        let compared = &report["runs"][place];
        let played = |arguments: &[&str]| say(&[&["run", "--json"], arguments].concat()).json();
        assert_eq!(
            played(&[compared["link"].as_str().unwrap()])["measures"],
            played(&[name, "--with", line])["measures"]
        );
        assert!(compared["faults"][0]["step"].is_u64() && compared["not_same_test"].is_null());
    }

    say(&["compare", "2pc", "2pc-pa", "--with", "C crashes in state PRECOMMIT"])
        .is_refused_with(&["`2pc`: ", "`in state WAIT`"]);
}

#[test]
fn an_unknown_run_name_that_resembles_a_lab_template_suggests_that_template() {
    for line in ["run linear", "explain linear-2pc", "run 2pc-liner", "compare 2pc 2pc-linear"] {
        command(line).is_refused_with(&["`coordinator lab new 2pc-linear`"]);
    }
}
