//! `coordinator batch`.

use crate::heard::{command, say};

#[test]
fn a_batch_of_a_protocol_variant_runs_that_variant() {
    let report = say(&["batch", "2pc-pa", "--seeds", "0..1", "--json"]).json();
    assert_eq!(report["runs"][0]["protocol"], "2pc-pa");
}

#[test]
fn random_crashes_block_some_2pc_runs_but_no_3pc_run_and_the_batch_links_to_an_example() {
    let heard = say(&["batch", "2pc", "3pc", "--crash", "50", "--seeds", "0..300", "--json"]);
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    let report = heard.json();
    let [two, three] = [0, 1].map(|place| report["runs"][place].clone());
    assert!(three["blocked"].is_null(), "nobody waits for a crashed coordinator in 3PC");
    let blocked = &two["blocked"];
    assert!(blocked["runs"].as_u64().expect("a number") < 100);
    let played = say(&["run", blocked["link"].as_str().expect("a link"), "--json"]).json();
    assert_ne!(played["blocked"], serde_json::json!([]));
    let endings = two["endings"].as_array().expect("an array").iter();
    let all: u64 = endings.map(|it| it["runs"].as_u64().expect("a number")).sum();
    assert_eq!(all, 300, "every run ends somehow");
}

/// A lost message and a timeout that comes too early: few runs in ten thousand have both at the right place.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn batch_with_search_finds_a_violation_that_its_random_runs_miss() {
    let args = ["batch", "3pc", "--latency", "exponential 10", "--loss", "5", "--seeds", "0..100"];
    let alone = say(&args);
    assert_eq!((alone.status, alone.err.as_str()), (0, ""));
    let row = alone.out.lines().find_map(|it| it.trim().strip_prefix("went wrong"));
    assert_eq!(row.map(str::trim), Some("0"), "{}", alone.out);
    let with_search = say(&[&args[..], &["--search"]].concat());
    assert_eq!(with_search.status, 1);
    let verdict = "Every schedule of 1. 3pc:\nFail. A property can be violated";
    assert!(with_search.out.contains(verdict), "{}", with_search.out);
}

#[test]
fn a_batch_without_randomness_warns_that_every_seed_gives_the_same_run() {
    let heard = say(&["batch", "2pc-commit", "--seeds", "0..2"]);
    assert_eq!(heard.status, 0);
    assert!(heard.err.starts_with("coordinator: every seed gives the same run"), "{}", heard.err);
}

#[test]
fn the_run_counts_in_the_csv_of_a_batch_add_up_to_the_number_of_seeds() {
    let heard = say(&["batch", "2pc", "--loss", "20", "--seeds", "5..55", "--csv"]);
    let runs = heard.out.lines().filter_map(|line| line.strip_prefix("2pc,messages,"));
    let runs = runs.map(|line| line.split_once(',').expect("value and runs").1);
    assert_eq!(runs.map(|it| it.parse::<u32>().expect("a number")).sum::<u32>(), 50);
}

#[test]
fn batch_refuses_invalid_arguments() {
    for (args, why) in [
        (
            &["2pc", "--seeds", "5..5"][..],
            "the range is empty: its end must be greater than its start",
        ),
        (&["2pc", "--seeds", "5"], "expected a range"),
        (&["2pc", "--seeds", "0..2000000"], "a batch has at most 1000000 seeds"),
        (&["2pc", "--loss", "1001"], "from 0 to 1000, per 1000 messages"),
        (&["2pc", "--partition", "1001"], "from 0 to 1000, per 1000 runs"),
        (&["2pc", "--crash", "1", "--recover-after", "0"], "of ticks from 1 to"),
        (&["2pc", "--latency", "soon"], "`soon` is not a whole number"),
        (&["2pc", "--latency", "9 to 3"], "latency"),
        (&["2pc"; 5], "expected 1 to 4 runs, found 5"),
    ] {
        let heard = say(&[&["batch"], args].concat());
        assert_eq!((heard.status, heard.out.as_str()), (2, ""), "{args:?}");
        assert!(heard.err.contains(why), "{args:?}: {}", heard.err);
    }
}

/// The links, which include a checksum of the run, come from a build without `--partition`.
#[test]
fn batch_draws_the_same_random_faults_as_an_earlier_release() {
    let flags = ["--crash=200", "--loss=20", "--latency=exponential 10", "--seeds=0..60", "--json"];
    for (variant, link) in [
        ("2pc", "1QPzzTgUEAgoJEwoBGAQAEAUDAAEAAQMAAQABB0lOUVVJUlkBB0lOUVVJUlkOnpqoyQU"),
        (
            "paxos-commit-replicated",
            "1rlP3VQgADHBheG9zLWNvbW1pdAICAAIDAwQCCgkKCgE1BAAKAREEBg7djd2_AQ",
        ),
    ] {
        let report = say(&[&["batch", variant], &flags[..]].concat()).json();
        assert_eq!(report["runs"][0]["blocked"]["link"], format!("#/play/{link}"));
    }
}

#[test]
fn a_batch_with_partitions_reports_violations_for_3pc_but_not_for_2pc() {
    let text = command("batch 2pc 3pc --partition 1000 --seeds 0..40").exits(1).out;
    assert!(text.starts_with("Only 3PC went wrong. 2PC waited most often."), "{text}");
}

#[test]
fn the_batch_table_lists_final_acks_separately_while_the_json_has_the_total() {
    let text = command("batch 2pc --seeds 0..1").out;
    for cell in ["9 / 9 (9 to 9)", "+ 3 final ACKs", "3 / 3 (3 to 3)", "4 / 4 (4 to 4)"] {
        assert!(text.contains(cell), "{cell}: {text}");
    }
    let report = command("batch 2pc --seeds 0..1 --json").json();
    assert_eq!(report["runs"][0]["costs"][0]["median"], 12);
}

#[test]
fn batch_leaves_blocked_runs_out_of_the_latency_statistics() {
    // Three of these five runs block, one of them after a process has decided.
    let csv = command("batch paxos-commit --seeds 35..40 --crash 300 --csv").out;
    let delays: Vec<_> = csv.lines().filter(|line| line.contains(",delays,")).collect();
    assert_eq!(delays, ["paxos-commit,delays,5,2"]);
}

#[test]
fn batch_does_not_rank_scenarios_that_have_different_faults() {
    let text = say(&["batch", "2pc-coordinator-crash", "3pc", "--seeds", "0..2"]).out;
    assert!(text.contains("not comparable") && !text.contains("most often"), "{text}");
}

/// Returns a link to a saga whose second compensation fails a number of times.
fn failing_compensation(protocol: &str, times: u16) -> String {
    let failure =
        format!("just after s2's 1st log write: the next {times} pieces of local work of s2 fail");
    let run = say(&["run", protocol, "--votes", "yes,yes,no", "--with", &failure, "--json"]).json();
    run["link"].as_str().expect("a link").to_owned()
}

/// Asserts that all the runs of a batch have one fate, and returns their summary.
#[track_caller]
fn assert_fate(batch: &[&str], fate: &str) -> serde_json::Value {
    let report = say(&[&["batch", "--seeds", "0..3", "--json"], batch].concat()).json();
    let summary = report["runs"][0].clone();
    assert_eq!(summary["fates"][0]["ending"], fate, "{batch:?}");
    assert_eq!(summary["fates"][0]["runs"], 3, "{batch:?}");
    summary
}

#[test]
fn both_saga_protocols_finish_compensating_after_five_failed_attempts_in_a_batch() {
    for protocol in ["saga-orchestrated", "saga-choreographed"] {
        assert_fate(&[&failing_compensation(protocol, 5)], "abort");
    }
}

#[test]
fn batch_counts_a_run_with_too_many_retries_to_finish_as_limited() {
    assert_fate(&[&failing_compensation("saga-choreographed", u16::MAX)], "limited");
}

#[test]
fn batch_counts_a_run_that_reaches_the_maximum_number_of_faults_as_limited() {
    for protocol in ["saga-orchestrated", "saga-choreographed"] {
        let summary = assert_fate(&[protocol, "--loss", "1000"], "limited");
        assert_eq!(summary["endings"], serde_json::json!([]));
    }
}
