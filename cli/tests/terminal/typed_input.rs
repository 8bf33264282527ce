//! Variations in typed and saved input: letter case, punctuation and file extensions.

use crate::{
    bad_input::file,
    heard::{command, say, say_with},
};

#[test]
fn variations_in_case_word_order_and_punctuation_give_the_same_run() {
    let played = |line| say(&["run", "2pc-commit", "--json", "--with", line]).exits(0).out;
    let (tick, write) = ("at tick 20: crash C", "just before C's 1st log write: crash C");
    for (typed, meant) in [
        ("At tick 20: Crash C", tick),
        ("crash C at tick 20", tick),
        ("At tick 20,  crash the Coordinator.", tick),
        ("at tick 20:crash c", tick),
        ("crash c", "at tick 0: crash C"),
        ("crash coordinator", "at tick 0: crash C"),
        ("at tick 20: crash coordinator", tick),
        ("before C’s first log write: crash C", write),
        ("crash c just before coordinator's 1ST log write", write),
        ("Drop first YES from P1 to c at tick 20", "at tick 20: drop the 1st YES from p1 to C"),
        ("crash C\u{a0}at tick 20", tick),
        (
            "DROP THE 1ST MESSAGE FROM P1 TO C AT TICK 20",
            "at tick 20: drop the 1st message from p1 to C",
        ),
        ("Presumption: ABORT", "presumption: abort"),
        ("Votes: Yes, NO", "votes: yes, no"),
    ] {
        assert_eq!(played(typed), played(meant), "{typed}");
    }
    let json = r#"{"coordinator": 1, "protocol": "2PC", "options": {"presumption": "Abort"}}"#;
    let read = |text| say_with(&["run", "-", "--json"], text).exits(0).out;
    assert_eq!(read(json), read("# Comment\rProtocol: 2PC-PA\r"));
}

#[test]
fn an_ambiguous_or_unknown_process_is_refused() {
    for name in ["participant", "q", "é"] {
        say(&["run", "2pc-commit", "--with", &format!("crash {name} at tick 20")])
            .is_refused_with(&[&format!("unknown process `{name}`"), "C, p1, p2, p3"]);
    }
}

#[test]
fn an_empty_or_malformed_lab_file_gets_lab_syntax_errors() {
    for text in ["", "role participant {"] {
        let heard = say(&["check", &file("broken.LAB", text.as_bytes())]).exits(2);
        assert!(heard.err.contains("`lab 1`") && !heard.err.contains(":0:0"), "{}", heard.err);
    }
}

#[test]
fn option_values_and_names_may_be_in_any_case() {
    let output = |line: &str| {
        let out = command(line).exits(0).out;
        out.lines().filter(|line| !line.contains("seconds")).collect::<String>()
    };
    for line in [
        "run 2PC-PA --convention GL06 --votes YES,No",
        "cost Paxos-Commit --convention RStar",
        "compare 2PC 3PC",
        "export 2pc-commit --format SVG",
        "export 2pc-commit --format TLA",
        "check 2PC --participants 1 --votes ALL --timing ASYNC --grain Step --engine Ours --json",
        "check 2pc --participants 1 --crashes 1 --goal Blocked --expect FOUND --json",
        "spec TCOMMIT --json",
        "lab new 2PC",
    ] {
        assert_eq!(output(line), output(&line.to_lowercase()), "{line}");
    }
    let slow = "Participant 2, 3 Times";
    say(&["batch", "2PC", "--seeds=0..1", "--latency=Exponential 5", "--slow", slow]).exits(0);
}

#[test]
fn conditions_may_be_in_any_case() {
    let condition = "Blocked(P1) AND NOT Up(coordinator) and State(p1) = ready and Holds(ac1) and Messages <= 4n";
    say(&["run", "2pc-coordinator-crash", "--assert", condition]).exits(0);
    command("check 2pc --participants 1 --goal State:ready --expect found").exits(0);
    command("check 2pc --participants 1 --goal Violated(ac1) --expect none").exits(0);
}

#[test]
fn messages_and_json_faults_may_be_in_any_case() {
    let story =
        |text: &str| say_with(&["run", "-", "--json"], text).exits(0).json()["story"].take();
    let lost =
        "protocol: 2pc\nonce the 1st YES from p1 to C is in flight: drop the 1st YES from p1 to C";
    assert_eq!(story(&lost.to_lowercase()), story(lost));
    let json = r#"{"coordinator": 1, "protocol": "2pc",
        "interventions": [{"when": {"Tick": 20}, "what": {"Crash": "Coordinator"}}]}"#;
    assert_eq!(story(json), story("protocol: 2pc\nat tick 20: crash C"));
}

#[test]
fn input_of_an_unknown_format_is_not_reported_as_bad_json() {
    say_with(&["run", "-"], "\n").is_refused_with(&["it is empty"]);
    say_with(&["run", "-"], "role participant {").is_refused_with(&["`lab 1`"]);
}

#[test]
fn a_valid_scenario_is_read_whatever_its_extension() {
    say(&["run", &file("scenario.lab", b"protocol: 2pc")]).exits(0);
}
