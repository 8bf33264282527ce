//! `coordinator rules`.

use coordinator_engine::{
    scenario::{LIBRARY, entry},
    simulate::simulate,
};
use coordinator_explain::{rule_sheet::RuleSheet, story::Fix};
use serde_json::{Value, json};

use crate::heard::{command, say, say_with};

/// Returns the output of a successful command, with one space between its words.
fn words(line: &str) -> String {
    command(line).exits(0).out.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the first line of a JSON sheet that has this state and condition.
fn line<'a>(sheet: &'a Value, when: &str) -> &'a Value {
    let roles = sheet["roles"].as_array().expect("it has roles");
    let mut lines = roles.iter().flat_map(|role| role["lines"].as_array().expect("it has lines"));
    lines.find(|line| line["when"] == when).expect(when)
}

#[test]
fn rules_prints_the_rules_of_a_protocol_grouped_by_role_and_state() {
    let text = words("rules 2pc");
    let parts = [
        "Checkout has the short name C.",
        "These rules assume that logs survive crashes",
        "Checkout, the coordinator",
        "Waiting for one vote from each database",
        "* All vote YES Log “commit” and its recipients, then send COMMIT → Committed",
        "* INQUIRY Say nothing",
        "Each database Working, with its row locked",
        RuleSheet::LEGEND,
        "Add --choices",
    ];
    assert!(parts.map(|part| text.find(part).expect(part)).is_sorted(), "{text}");
    assert!(!text.contains("Fired") && !text.contains("MISTAKE"), "{text}");
}

#[test]
fn the_rule_sheet_reflects_the_variant_the_votes_and_the_settings() {
    assert!(words("rules 2pc-pc").contains("Answer COMMIT (presumed commit)"));
    assert!(words("rules 2pc --votes yes,read").contains("All vote YES or READ"));

    let sheet = say(&["rules", "2pc", "--with", "mistake: m4", "--json"]).exits(0).json();
    let in_doubt = line(&sheet, "Prepared: The decision is overdue");
    assert_eq!(
        (&in_doubt["then"], &in_doubt["mistake"]),
        (&json!("Abort alone: log “abort”, and unlock → Aborted"), &json!(true))
    );
    assert_eq!(in_doubt["heading"]["states"], json!(["Prepared"]));
    assert_eq!(in_doubt["next"], json!(["Aborted"]));
    assert_eq!(in_doubt.get("fired"), None);
}

#[test]
fn the_rule_sheet_warns_about_an_option_that_gives_up_a_property() {
    let passive = say(&["rules", "2pc", "--with", "termination: nobody"]).exits(0).out;
    assert!(passive.contains("[Warning: A database can wait forever"), "{passive}");

    let sheet = command("rules 2pc --json").exits(0).json();
    assert!(sheet["assumption"].is_string());
    let in_doubt = line(&sheet, "Prepared: The decision is overdue");
    assert_eq!(in_doubt.get("warning"), None);
    assert_eq!(in_doubt["choices"][2]["warning"]["property"], "AC5");
}

#[test]
fn the_rule_sheet_calls_an_ack_for_an_unknown_transaction_wrong_only_during_recovery() {
    assert!(words("rules m25-acks-unknown").contains("Send ACK, even before it has recovered"));
    assert!(say(&["rules", "2pc", "--with", "mistake: m25"]).exits(0).out.contains("harmless"));
}

#[test]
fn rules_explain_and_check_agree_on_the_mistake_of_a_variant() {
    for (variant, run, id) in [
        ("3pc-naive", "3pc-naive-crash", "M8"),
        ("3pc-no-view", "3pc-without-view-rule", "M10"),
        ("3pc-recovered-vote", "3pc-recovered-site-votes", "M13"),
        ("3pc-course-abort", "3pc-recovering-coordinator-aborts", "X10"),
    ] {
        assert_eq!(words(&format!("rules {variant}")).matches('✗').count(), 1, "{variant}");
        assert!(
            words(&format!("check {variant} --crashes 0")).contains(&format!("{id}: ")),
            "{variant}"
        );

        let trace = simulate(&entry(run).expect(run).scenario());
        assert_eq!(Fix::of(&trace).expect(run).safeguard().expect(run).mistake, id);
    }
}

#[test]
fn the_rule_sheet_shows_which_rules_fired_when_a_no_vote_is_given() {
    assert!(words("rules 2pc --votes yes,no").contains("vote NO → Aborted [Fired once in p2]"));
}

#[test]
fn the_3pc_takeover_and_restart_rules_each_count_as_fired_once() {
    let fault = "crash C after it sends PRE-COMMIT";
    let sheet = say(&["rules", "3pc", "--with", fault, "--json"]).exits(0).json();
    let takeover = line(
        &sheet,
        "Collecting: Each reply to its STATE-REQ is in or overdue, and it or one who replied has \
         logged “pre-commit”",
    );
    assert_eq!(takeover["fired"][0]["times"], 1);

    let run = "protocol: 3pc\nparticipants: 1\nat tick 20: crash C\n\
               at tick 30: crash p1\nat tick 40: recover p1";
    let sheet = say_with(&["rules", "-", "--json"], run).exits(0).json();
    let restart = "Crashed: It restarts with “prepare” or “pre-commit” last in its log";
    assert_eq!(line(&sheet, restart)["fired"][0]["times"], 1);
}

#[test]
fn the_rule_sheet_states_the_short_names_of_its_coordinators_once() {
    for input in ["3pc", "3pc-quorum", "paxos-commit", "saga-orchestrated"] {
        assert_eq!(words(&format!("rules {input}")).matches("short name").count(), 1, "{input}");
    }
    let names = &command("rules checkout-last-item --json").json()["short_names"];
    assert_eq!(*names, json!({ "Checkout 1": "O1", "Checkout 2": "O2" }));
}

#[test]
fn the_rule_sheet_marks_a_mistaken_rule_and_shows_the_correct_rule() {
    let pair = "✗ All vote YES Send COMMIT, then log “commit” and its recipients → Committed \
                [MISTAKE. Correct: Log “commit” and its recipients, then send COMMIT → Committed]";
    assert!(words("rules m2-commit-before-force").contains(pair));

    let text = words("rules m5-majority");
    assert!(text.contains("[MISTAKE. Correct: Waiting: All vote YES. Log"), "{text}");
    assert!(text.contains("[Without the mistake: "), "{text}");
    assert_eq!(text.matches('✗').count(), 1);
}

#[test]
fn the_rule_sheet_of_a_run_says_which_process_fired_each_rule_and_which_crash_cut_it_short() {
    let text = words("rules 2pc-coordinator-crash");
    assert!(
        text.contains("Committed [Fired once in C] [Cut short: C crashed at step 23]"),
        "{text}"
    );
    assert!(text.contains("[Fired once in each of p1, p2, p3]"), "{text}");

    let fault = "crash C before it logs commit";
    let sheet = say(&["rules", "2pc", "--with", fault, "--json"]).exits(0).json();
    let fired = json!([{ "process": "C", "times": 1, "cut_short": [23] }]);
    assert_eq!(line(&sheet, "Waiting: All vote YES")["fired"], fired);
    assert_eq!(line(&sheet, "Committed or aborted: INQUIRY")["fired"], json!([]));
    assert!(
        line(&sheet, "Prepared: The decision is overdue")["fired"][0]["times"].as_u64() > Some(1)
    );
}

#[test]
fn a_rule_with_local_work_counts_as_fired_once_under_the_result_of_that_work() {
    let text = words("rules 2pc-abort");
    assert!(text.contains("[Fired once in each of p1, p2] VOTE-REQ, and it cannot"), "{text}");
    assert!(text.contains("vote NO → Aborted [Fired once in p3]"), "{text}");
    let paxos = command("rules paxos-commit-happy --json").json();
    let initiate = "Working: The order arrives at the first database, and it can commit";
    assert_eq!(line(&paxos, initiate)["fired"][0]["times"], 1);
    assert!(!words("rules saga-events-bus").contains("2 times in s1"));

    let args = ["rules", "2pc-commit", "--with", "initiator: participant", "--json"];
    let sheet = say(&args).exits(0).json();
    assert_eq!(
        line(&sheet, "Working: The order arrives at the first database")["fired"][0]["times"],
        1
    );
}

#[test]
fn a_duplicate_request_that_is_executed_again_fires_only_the_rule_for_duplicates() {
    let sheet = command("rules m14-refunded-twice --json").exits(0).json();
    let once = |process| json!({ "process": process, "times": 1, "cut_short": [] });
    assert_eq!(
        line(&sheet, "Done, refused or undone: A repeat, unrecognised")["fired"],
        json!([once("s2")])
    );
    let undo = line(&sheet, "Done or undone: An undo");
    assert_eq!(undo["fired"], json!([once("s1"), once("s2")]));
}

#[test]
fn a_run_has_the_same_rule_sheet_by_file_by_link_and_by_name() {
    let expected = command("rules 2pc-coordinator-crash").out;
    let file = command("export 2pc-coordinator-crash --format json").out;
    assert_eq!(say_with(&["rules", "-"], &file).exits(0).out, expected);
    assert_eq!(command("rules #/play/2pc-coordinator-crash@5").exits(0).out, expected);
}

#[test]
fn the_rule_sheet_of_every_mistake_fits_in_100_columns() {
    for entry in LIBRARY {
        let Some(sheet) = RuleSheet::of(&entry.scenario()) else { continue };
        if sheet.lines().any(|line| line.is_mistake) {
            let out = say(&["rules", entry.id]).exits(0).out;
            let (_, rules) = out.split_once("\n\n").expect("the settings come first");
            assert!(rules.lines().all(|row| row.chars().count() <= 100), "{out}");
            assert!(rules.contains("[MISTAKE."), "{out}");
        }
    }
}

#[test]
fn rules_refuses_a_key_value_store_and_a_users_protocol() {
    command("rules kv-lost-update --json")
        .is_refused_with(&["the key-value store has no rule sheet", "`2pc`"]);
    say_with(&["rules", "-"], &command("lab new 2pc").out)
        .is_refused_with(&["your own protocol has no rule sheet"]);
}
