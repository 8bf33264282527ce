//! The verdict table, its bounds, and the exit status of a search.

use crate::heard::{command, say, say_with};

#[test]
fn the_verdict_lists_properties_by_name_and_id_and_then_the_bounds() {
    let text = command("check 2pc --participants 2 --crashes 0").exits(0).out;
    assert!(text.starts_with("Pass. No property can be violated without faults.\n"), "{text}");
    let (table, bounds) = text.split_once("\nBounds:\n").expect("bounds follow the table");
    let report = command("check 2pc --participants 2 --crashes 0 --json");
    for id in ["AC1", "AC5", "FORGET", "RELEASE"] {
        let row = report.property(id);
        let name = row["name"].as_str().expect("it has a name");
        assert!(table.contains(&format!("  holds        {name} ({id})")), "{id}: {table}");
    }
    for name in ["Size", "Votes", "Faults", "Timing"] {
        assert!(bounds.contains(&format!("  {name}  ")), "{name}: {bounds}");
    }
}

#[test]
fn termination_is_checked_unless_the_goal_is_narrower() {
    let check =
        |goal| command(&format!("check m21-no-outbox --crashes 1 --recoveries 1 --json {goal}"));
    check("").finds("S5");
    check("--goal violated(S5)").finds("S5");
    for goal in ["--goal safety", "--goal violated(S2)"] {
        let report = check(goal).exits(0);
        assert_eq!(report.property("S2")["result"], "holds", "{goal}");
        assert_eq!(report.property("S5")["result"], "not checked", "{goal}");
        assert!(report.property("S5")["why"].is_string(), "{goal}");
    }
}

#[test]
fn the_expect_flag_sets_the_exit_status() {
    for (query, found, none) in [
        ("2pc-commit --goal blocked", 1, 0),
        ("2pc-commit --goal blocked --crashes 1", 0, 1),
        ("m15", 0, 1),
        ("2pc-commit --crashes 2 --memory 1", 3, 3),
    ] {
        for (expect, status) in [("found", found), ("none", none)] {
            let heard = command(&format!("check {query} --expect {expect}")).exits(status);
            assert_eq!(heard.err.contains("--expect"), status == 1, "{query}: {}", heard.err);
        }
    }
}

#[test]
fn running_out_of_memory_is_status_3_and_proves_no_property() {
    let limited = "--crashes 2 --recoveries 2 --memory 1";
    let heard = command(&format!("check 2pc {limited}")).exits(3);
    assert!(heard.out.starts_with("Inconclusive. Out of memory."), "{}", heard.out);
    assert!(!heard.out.contains("  holds  "), "{}", heard.out);
    assert!(heard.err.contains(" --votes all`"), "the smaller case keeps the votes: {}", heard.err);
    let source = command("lab new 2pc").out;
    for name in ["check", "writes"] {
        let args: Vec<&str> = ["lab", name, "-"].into_iter().chain(limited.split(' ')).collect();
        say_with(&args, &source).exits(3);
    }
}

#[test]
fn the_partial_cuts_flag_increases_the_number_of_states_searched() {
    let states = |flag| {
        let heard = command(&format!("check 2pc --votes yes,yes --cuts 1 --json {flag}"));
        heard.exits(0).json()["states"].as_u64()
    };
    assert!(states("--partial-cuts") > states(""));
}

#[test]
#[cfg(feature = "stateright")]
fn the_stateright_engine_reports_unsearched_properties_as_not_checked() {
    let line = "check 2pc --participants 2 --engine stateright --json";
    command(line).is_refused_with(&["only a single search", "`--crashes 1`"]);

    let check = |more| command(&format!("{line} --crashes 0 {more}"));
    let heard = check("").exits(0);
    assert_eq!(heard.json()["goal"], "safety");
    assert!(heard.json()["sentence"].to_string().contains("YES, YES"), "{}", heard.out);
    assert_eq!(heard.property("AC1")["result"], "holds");
    assert_eq!(heard.property("AC5")["result"], "not checked");
    for more in ["--votes all", "--cuts 1 --partial-cuts", "--goal violated(AC5)"] {
        check(more).is_refused_with(&["stateright", "--engine"]);
    }
    let source = command("lab new 2pc").out;
    let heard =
        say_with(&["check", "-", "--crashes=0", "--engine=stateright", "--json"], &source).exits(3);
    assert_eq!(heard.property("AC1")["result"], "not checked");
}

#[test]
fn a_weak_isolation_level_is_reported_with_the_anomalies_that_it_allows() {
    let run = command("run kv-lost-update").exits(0).out;
    assert!(
        run.contains("Read committed is not serialisable: it prevents dirty reads, but allows"),
        "{run}"
    );
    assert!(run.contains("VIOLATED        no lost update (LOST-UPDATE)"), "{run}");
    let isolation = &command("run kv-lost-update --json").json()["isolation"];
    let violated =
        isolation["unpromised"].as_array().unwrap().iter().filter(|it| it["holds"] == false);
    assert_eq!(
        violated.map(|it| it["id"].as_str().unwrap()).collect::<Vec<_>>(),
        ["LOST-UPDATE", "SER"]
    );
    assert!(command("run kv-no-locks --json").json().get("isolation").is_none());

    let check = command("check kv-read-committed --participants 1 --crashes 0").exits(0).out;
    assert!(check.contains("`--goal 'violated(WRITE-SKEW)'`"), "{check}");
    command("check kv-lost-update --crashes 0").exits(1);
}

#[test]
fn a_pass_at_a_weak_isolation_level_says_that_it_holds_only_for_these_transactions() {
    for goal in ["violated(WRITE-SKEW)", "violated(SER)"] {
        let out = say(&["check", "kv-for-update", "--crashes", "0", "--goal", goal]).exits(0).out;
        let headline = out.lines().next().unwrap();
        assert!(headline.contains("only for these transactions: read committed allows"), "{out}");
        assert!(out.contains("T1: r(balance for update)"), "{out}");
    }
    let batch = command("batch kv-lost-update --seeds 0..2").exits(0).out;
    assert!(batch.contains("Read committed is not serialisable"), "{batch}");
    let run = say(&["run", "kv-no-locks", "--participants", "1", "--script", "T1: w(x); T2: r(x)"]);
    assert!(run.exits(0).out.contains("Anomaly (DIRTY-READ): "));
}
