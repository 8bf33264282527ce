//! Protocol names, `--participants` and `--votes`.

use serde_json::json;

use crate::heard::{command, say_with};

#[test]
fn run_accepts_a_protocol_name_with_a_participant_count_or_votes() {
    let run = command("run 2pc-pa --participants 1 --json").exits(0).json();
    assert_eq!(run["protocol"], "2pc-pa");
    assert_eq!(run["decisions"], json!({ "C": "commit", "p1": "commit" }));
    let run = command("run 2pc --votes yes,no --json").exits(0).json();
    assert_eq!(run["decisions"], json!({ "C": "abort", "p1": "abort", "p2": "abort" }));
    // This is the name of both a variant and a library run.
    assert!(command("run 2pc-cooperative").out.starts_with("2pc-cooperative: "));
}

#[test]
fn every_command_that_takes_a_protocol_takes_xa() {
    for line in [
        "run xa",
        "explain xa",
        "rules xa",
        "cost xa",
        "compare xa 2pc-pa",
        "batch xa --seeds 0..1",
    ] {
        command(line).exits(0);
    }
    assert_eq!(command("run 2pc-xa-orphan --json").json()["protocol"], "xa");
    assert!(command("run xa").out.contains("XA without a recovery scan"));
    command("check xa --participants 2 --losses 1 --json").finds("AC5");
}

#[test]
fn a_library_run_keeps_its_votes_and_faults_when_the_participant_count_changes() {
    let run = command("run 2pc-abort --participants 4 --json").exits(0).json();
    assert_eq!(run["decisions"]["p4"], "abort");
    command("run 2pc-coordinator-crash --participants 4 --assert down(C)").exits(0);
    command("run m16 --participants 1").is_refused_with(&["s2"]);
    command("check m16 --participants 1 --crashes 0").exits(0);
}

#[test]
fn a_single_search_tries_all_votes_for_a_protocol_name_but_only_the_given_votes_for_a_run() {
    for (scenario, result) in [
        ("2pc", "found"),
        ("2pc --votes yes,yes", "none"),
        ("2pc-commit", "none"),
        ("2pc-commit --participants 2", "none"),
        ("2pc-commit --participants 2 --votes all", "found"),
        ("2pc-commit --work-failures 1", "found"),
    ] {
        let report = command(&format!("check {scenario} --goal abort --json")).exits(0).json();
        assert_eq!(report["result"], result, "{scenario}");
    }
}

#[test]
fn a_saga_bug_that_needs_a_refused_step_is_found_only_when_all_votes_are_searched() {
    let file = "protocol: saga-orchestrated\nmistake: m15\n";
    let own = say_with(&["check", "-", "--crashes", "0"], file).exits(0).out;
    assert!(own.lines().next().is_some_and(|it| it.contains(", with ")), "{own}");
    say_with(&["check", "-", "--crashes", "0", "--votes", "all", "--json"], file).finds("S1");
}

#[test]
fn invalid_participant_counts_and_votes_are_rejected() {
    command("run 2pc --votes all").is_refused_with(&["one set of votes", "`check`"]);
    command("check 2pc --votes yes,maybe").is_refused_with(&["`maybe`", "yes, no"]);
    command("check 2pc --votes yes --participants 2").is_refused_with(&["is 2", "lists 1"]);
    command("check 2pc --participants 0").is_refused_with(&["1 to 64"]);
    command("run 2pc --participants 4000000000").is_refused_with(&["4000000000"]);
}
