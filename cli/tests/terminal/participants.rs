//! Protocol names, `--participants` and `--votes`.

use serde_json::json;

use crate::heard::{command, say_with};

#[test]
fn a_protocol_is_played_by_name_with_a_size_or_votes() {
    let run = command("run 2pc-pa --participants 1 --json").exits(0).json();
    assert_eq!(run["protocol"], "2pc-pa");
    assert_eq!(run["decisions"], json!({ "C": "commit", "p1": "commit" }));
    let run = command("run 2pc --votes yes,no --json").exits(0).json();
    assert_eq!(run["decisions"], json!({ "C": "abort", "p1": "abort", "p2": "abort" }));
    // This is the name of both a variant and a library run.
    assert!(command("run 2pc-cooperative").out.starts_with("2pc-cooperative: "));
}

#[test]
fn a_resized_run_keeps_its_votes_and_faults() {
    let run = command("run 2pc-abort --participants 4 --json").exits(0).json();
    assert_eq!(run["decisions"]["p4"], "abort");
    command("run 2pc-coordinator-crash --participants 4 --assert down(C)").exits(0);
    command("run m16 --participants 1").is_refused_with(&["s2"]);
    command("check m16 --participants 1").exits(0);
}

#[test]
fn a_protocol_is_searched_with_all_votes_and_a_run_with_its_own() {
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
fn a_mistake_that_needs_a_refusal_is_found_with_all_votes() {
    let file = "protocol: saga-orchestrated\nmistake: m15\n";
    let own = say_with(&["check", "-"], file).exits(0).out;
    assert!(own.lines().next().is_some_and(|it| it.contains(", with ")), "{own}");
    say_with(&["check", "-", "--votes", "all", "--json"], file).finds("S1");
}

#[test]
fn invalid_sizes_and_votes_are_rejected() {
    command("run 2pc --votes all").is_refused_with(&["one set of votes", "`check`"]);
    command("check 2pc --votes yes,maybe").is_refused_with(&["`maybe`", "yes, no"]);
    command("check 2pc --votes yes --participants 2").is_refused_with(&["is 2", "lists 1"]);
    command("check 2pc --participants 0").is_refused_with(&["1 to 64"]);
    command("run 2pc --participants 4000000000").is_refused_with(&["4000000000"]);
}
