//! `coordinator cost`: measured and published numbers, side by side.

use serde_json::{Value, json};

use crate::heard::say;

fn cost(line: &str) -> Value {
    let args: Vec<&str> =
        ["cost"].into_iter().chain(line.split_whitespace()).chain(["--json"]).collect();
    let heard = say(&args);
    assert_eq!((heard.status, heard.err.as_str()), (0, ""), "{line}");
    heard.json()
}

#[test]
fn measured_messages_and_forced_writes_match_the_published_formulas() {
    // Arguments, then messages and forced writes; PROTOCOLS of R*, GL06 and BHG.
    let table = [
        ("2pc --participants 5", 20, Some(11)),
        ("2pc --participants 5 --convention rstar --no-votes 2", 16, Some(9)),
        ("2pc --participants 5 --convention gl06", 14, Some(6)),
        ("2pc --participants 5 --convention gl06 --colocated", 12, Some(6)),
        ("2pc --participants 5 --convention bhg", 15, None),
        ("2pc-pa --participants 5", 20, Some(11)),
        ("2pc-pa --participants 5 --no-votes 2", 13, Some(3)),
        ("2pc-pa --participants 5 --read-only 2", 16, Some(7)),
        ("2pc-pa --participants 5 --read-only 5", 10, Some(0)),
        ("2pc-pc --participants 5", 15, Some(7)),
        ("2pc-pc --participants 5 --no-votes 2", 16, Some(9)),
        ("2pc-pc --participants 5 --read-only 2", 13, Some(5)),
        ("2pc --participants 1", 4, Some(3)),
        ("2pc --participants 64", 256, Some(129)),
        ("2pc --faults 0", 12, Some(7)),
        ("paxos-commit --participants 5 --faults 1 --convention gl06 --colocated", 17, Some(7)),
        ("faster-paxos-commit --participants 5 --faults 2 --convention gl06", 34, Some(8)),
        ("saga-orchestrated --participants 3", 6, Some(7)),
        ("saga-orchestrated --participants 3 --fail-at 2", 6, None),
        ("saga-orchestrated --participants 64 --fail-at 64 --convention gl06", 254, None),
        ("checkout", 8, Some(8)),
        ("saga-choreographed --participants 3", 3, Some(3)),
        ("saga-choreographed --participants 3 --fail-at 2", 3, None),
        ("saga-choreographed-bus --participants 3", 5, Some(3)),
    ];
    for (line, messages, forced_writes) in table {
        let cost = cost(line);
        assert_eq!(cost["measured"]["messages"], messages, "{line}");
        assert_eq!(cost["formula"]["messages"], messages, "{line}");
        assert_eq!(cost["formula"]["forced_writes"], json!(forced_writes), "{line}");
        if let Some(forced_writes) = forced_writes {
            assert_eq!(cost["measured"]["forced_writes"], forced_writes, "{line}");
        }
    }
}

#[test]
fn colocating_the_coordinator_with_a_participant_saves_one_message_delay() {
    let apart = cost("2pc --participants 5 --convention gl06");
    let together = cost("2pc --participants 5 --convention gl06 --colocated");
    for (cost, delays) in [(apart, 4), (together, 3)] {
        assert_eq!(cost["measured"]["delays"], delays);
        assert_eq!(cost["formula"]["delays"], delays);
    }
}

#[test]
fn the_json_of_cost_has_the_convention_the_measurements_and_the_formulas() {
    let cost = cost("2pc --participants 5");
    assert_eq!(cost["protocol"], "2pc");
    assert_eq!(cost["convention"]["id"], "rstar");
    assert_eq!(cost["convention"]["name"], "R*");
    assert!(cost["convention"]["about"].is_string());
    let measured = json!({ "messages": 20, "delays": 4, "forced_writes": 11, "write_delays": 3 });
    assert_eq!(cost["measured"], measured);
    let formula = json!({ "messages": 20, "delays": 4, "forced_writes": 11, "write_delays": null });
    assert_eq!(cost["formula"], formula);
    let expression =
        json!({ "messages": "4N", "delays": "4", "forced_writes": "2N+1", "write_delays": null });
    assert_eq!(cost["expression"], expression);
    assert_eq!(cost["substituted"]["forced_writes"], "2·5+1");
    assert_eq!(cost["remark"], Value::Null);
}

#[test]
fn the_link_from_cost_opens_the_run_that_was_measured() {
    for line in ["2pc-pa --participants 5 --no-votes 2", "2pc --convention gl06 --colocated"] {
        let cost = cost(line);
        let run = say(&["run", cost["link"].as_str().expect("a link"), "--json"]).json();
        assert_eq!(run["protocol"], cost["protocol"]);
        assert_eq!(run["measures"]["convention"], cost["convention"]["id"]);
        for quantity in ["messages", "delays", "forced_writes", "write_delays"] {
            assert_eq!(run["measures"][quantity], cost["measured"][quantity], "{quantity}");
        }
    }
}

#[test]
fn cost_gives_no_formula_for_a_configuration_that_its_convention_does_not_cover() {
    let cost = cost("2pc --participants 5 --colocated");
    assert_eq!(cost["measured"]["messages"], 16);
    for quantity in ["messages", "delays", "forced_writes", "write_delays"] {
        assert_eq!(cost["formula"][quantity], Value::Null, "{quantity}");
        assert_eq!(cost["expression"][quantity], Value::Null, "{quantity}");
    }
    assert!(cost["remark"].is_string());
}

#[test]
fn the_text_of_cost_names_the_counting_convention_beside_the_numbers() {
    let text = say(&["cost", "2pc-pa", "--participants", "5", "--no-votes", "2"]).out;
    for words in [
        "2PC, presumed abort (2pc-pa), failure-free: N = 5, 2 voting NO, 0 read-only",
        "Counting convention R* (rstar): the coordinator is a separate process",
        "  messages            13  2N+(N−k) = 2·5+(5−2) = 13",
        "  delays               3  none",
    ] {
        assert!(text.contains(words), "`{words}` is not in:\n{text}");
    }
    assert!(!text.contains("differs"), "{text}");
}

#[test]
fn the_text_of_cost_lists_the_acks_and_writes_that_the_paxos_commit_model_omits() {
    let note = "leaves out the final ACKs and the participants' forced records of the outcome";
    for (variant, has_note) in
        [("paxos-commit", true), ("faster-paxos-commit", true), ("2pc", false), ("3pc", false)]
    {
        let text = say(&["cost", variant]).out;
        assert_eq!(text.contains(note), has_note, "{text}");
        assert_eq!(cost(variant)["note"].to_string().contains(note), has_note, "{variant}");
    }
}

#[test]
fn cost_labels_formulas_that_are_derived_rather_than_published() {
    for (line, is_ours) in [
        ("cost 2pc --convention gl06", false),
        ("cost paxos-commit --convention gl06", false),
        ("cost 3pc --convention bhg", false),
        ("cost paxos-commit", false),
        ("cost 3pc --convention gl06", true),
        ("cost 2pc-pa --no-votes 1", true),
        ("cost saga-orchestrated", true),
    ] {
        let text = say(&line.split(' ').collect::<Vec<_>>()).out;
        assert_eq!(text.contains("formula (ours)"), is_ours, "{line}:\n{text}");
        assert_eq!(cost(line.trim_start_matches("cost "))["is_derived"], is_ours, "{line}");
    }
}

#[test]
fn cost_explains_why_a_paxos_commit_configuration_has_no_formula() {
    for (line, reason) in [
        ("cost paxos-commit-replicated --no-votes 1", "only if every participant votes YES"),
        ("cost paxos-commit --convention rstar", "only if its machines are replicated"),
    ] {
        let text = say(&line.split(' ').collect::<Vec<_>>()).out;
        assert!(text.replace('\n', " ").contains(reason), "{line}:\n{text}");
    }
}
