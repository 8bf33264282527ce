//! `rules --choices`, which lists alternative rules, and the `--with` flags that select them in other commands.

use coordinator_engine::scenario::{Link, Scenario};
use coordinator_explain::rule_sheet::{RuleChoice, RuleSheet};
use serde_json::Value;

use crate::heard::{Heard, say};

fn shell(line: &str) -> Heard {
    let words = shlex::split(line).expect("its quotes match");
    say(&words.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Returns the part of a command's JSON that depends on the rules, and not on the form of the input.
fn result(command: &str, input: &str) -> Value {
    let json = shell(&format!("{command} {input} --json")).json();
    let part = if command.starts_with("check") { &json["bounds"] } else { &json };
    assert!(!part.is_null() && json.get("error").is_none(), "{command} {input}: {json}");
    part.clone()
}

/// Compares the effect of each printed row of flags with that of the same choice in a menu.
fn assert_flags_make_their_choices(settings: &str) {
    let run =
        Scenario::from_text(&format!("participants: 2\nprotocol: {settings}")).expect(settings);
    let input = Link::new(run.clone()).code();
    let sheet = RuleSheet::of(&run).expect("it has a sheet");
    let choices: Vec<&RuleChoice> =
        sheet.lines().flat_map(|line| &line.choices).filter(|choice| !choice.is_current).collect();

    let listing = shell(&format!("rules {input} --choices")).exits(0).out;
    assert!(listing.lines().skip(1).all(|row| row.chars().count() <= 100), "{listing}");
    let rows: Vec<_> = listing.lines().filter(|row| row.trim().starts_with("--with")).collect();
    assert!(!rows.is_empty() && rows.len() == choices.len(), "{listing}");

    for (flags, choice) in rows.into_iter().zip(choices) {
        let chosen = choice.applied_to(&run).draft.build().expect("a choice is valid");
        assert_ne!(chosen, run);
        let chosen = Link::new(chosen).code();
        for command in ["rules", "explain", "check --states 1 --no-reduction --timing sync"] {
            let actual = result(command, &format!("{input} {flags}"));
            assert_eq!(actual, result(command, &chosen), "{command} {settings} {flags}");
        }
    }
}

#[test]
fn the_flags_printed_for_each_alternative_2pc_rule_select_that_rule() {
    assert_flags_make_their_choices("2pc");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_flags_printed_for_each_alternative_rule_of_the_other_protocols_select_that_rule() {
    for settings in [
        "3pc",
        "3pc-course-abort",
        "3pc-quorum",
        "paxos-commit",
        "saga-orchestrated\npivot: 1\nretriable-from: 2",
        "checkout\nparticipants: 3",
        "saga-choreographed",
    ] {
        assert_flags_make_their_choices(settings);
    }
}

#[test]
fn rule_choices_are_printed_as_differences_in_text_and_as_whole_rules_in_json() {
    let listing = shell("rules 2pc --choices").exits(0).out;
    assert!(listing.contains("  - Abort alone [MISTAKE]\n"), "{listing}");
    assert!(!listing.contains("Send VOTE-REQ to every database"), "{listing}");

    let sheet = shell("rules 2pc --choices --json").json();
    let choice = &sheet["roles"][0]["lines"][0]["choices"][1];
    assert_eq!(choice["when"], "At the start: An order arrives");
    assert_eq!(
        choice["then"],
        "Lazily log “start”, then send VOTE-REQ to every database → Waiting"
    );
    assert_eq!(choice["label"], "Checkout starts, and “start” is logged");
}

#[test]
fn check_applies_a_mistake_and_votes_given_in_with_flags() {
    shell("check 2pc --participants 2 --json --with 'mistake: m4' --crashes 1").finds("AC1");

    let check = |flags| shell(&format!("check 2pc --participants 2 --crashes 0 --json {flags}"));
    check("--with 'mistake: m27' --with 'p2 votes read'").finds("FORGET");

    // Every vote is searched unless one is set, even if that one is the default.
    check("--with 'mistake: m27'").finds("FORGET");
    check("--with 'mistake: m27' --with 'p2 votes yes'").exits(0);
}

#[test]
fn check_refuses_with_flags_that_the_search_would_ignore() {
    let ignored = [
        "crash C",
        "crash p1 after it votes",
        "at tick 5: crash C",
        "p2 votes no and C crashes at tick 30",
        "latency: 10",
        "seed: 3",
        "p2 votes no, seed: 3",
        "mistak: m1",
        "title: Mine",
        "# mistake: m4",
        "----",
        "",
    ];
    for line in ignored {
        say(&["check", "2pc", &format!("--with={line}"), "--with", "mistake: m4"])
            .is_refused_with(&["is not an option or a vote", "--crashes 1"]);
    }

    for (arguments, why) in [
        ("2pc --with 'mistake: m4' --with 'mistake: m1'", "`mistake: m4` would not be checked"),
        ("2pc --with 'p1 votes no' --with 'p1 votes yes'", "`p1 votes no` would not be checked"),
        ("2pc --with 'votes: no,no' --with 'participants: 2'", "would not be checked"),
        ("2pc --with 'p1 votes no' --votes all", "remove one"),
        ("2pc --with 'participants: 2' --participants 3", "remove one"),
        ("2pc --with 'mistake: abort alone'", "m4 is “Abort alone”"),
    ] {
        shell(&format!("check {arguments}")).is_refused_with(&[why]);
    }
}

#[test]
fn check_warns_when_a_with_flag_removes_the_mistake_of_its_input() {
    let heard = shell("check m4 --crashes 0 --with 'mistake: none'").exits(0);
    assert!(heard.err.contains("removes the mistake “Abort alone”"), "{}", heard.err);
}
