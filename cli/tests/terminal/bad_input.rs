//! Invalid input is refused with one sentence that names the error and its place, and nothing is run.

use std::fs;

use coordinator_engine::scenario::{Link, entry};
use serde_json::{Value, json};

use crate::heard::{Heard, say, say_with};

/// Runs a file of two-phase commit that somebody edited.
fn edited(field: &str, value: Value) -> Heard {
    let mut file = json!({ "coordinator": 1, "protocol": "2pc" });
    file[field] = value;
    say_with(&["run", "-"], &file.to_string())
}

pub(crate) fn file(name: &str, bytes: &[u8]) -> String {
    let path = format!("{}/{name}", env!("CARGO_TARGET_TMPDIR"));
    fs::write(&path, bytes).expect("it can be written");
    path
}

#[test]
fn cost_refuses_an_unknown_protocol_and_invalid_counts() {
    say(&["cost", "9pc"]).is_refused_with(&["unknown protocol `9pc`", "`2pc`", "`2pc-pa`"]);
    for count in ["0", "65", "4294967295"] {
        say(&["cost", "2pc", "--participants", count])
            .is_refused(&format!("Two-phase commit supports 1 to 64 participants, not {count}."));
    }
    say(&["cost", "2pc", "--no-votes", "2", "--read-only", "2"])
        .is_refused("--no-votes 2 and --read-only 2 add up to more than the 3 participants.");
    say(&["cost", "2pc", "--no-votes", "4294967295", "--read-only", "4294967295"])
        .is_refused_with(&["add up to more than the 3 participants"]);
    for (line, why) in [
        (["--fail-at", "4", "--no-votes", "0"], "--fail-at must be between 1 and 3"),
        (["--fail-at", "0", "--no-votes", "0"], "--fail-at must be between 1 and 3"),
        (["--fail-at", "2", "--no-votes", "1"], "cannot be combined with --no-votes"),
    ] {
        let args: Vec<&str> = ["cost", "saga-orchestrated"].into_iter().chain(line).collect();
        say(&args).is_refused_with(&[why]);
    }
    say(&["cost", "2pc", "--faults", "1"]).is_refused(
        "--faults 1 does not apply to Two-phase commit, whose fault tolerance is fixed: remove the option.",
    );
}

#[test]
fn a_usage_error_prints_one_line_and_exits_with_2() {
    for args in [
        &["cost", "2pc", "--participants", "-1"][..],
        &["cost", "2pc", "--participants", "many"],
        &["cost", "2pc", "--convention", "ours"],
        &["run", "x1", "--until", "soon"],
        &["run"],
        &["walk"],
    ] {
        let heard = say(args);
        assert_eq!((heard.status, heard.out.as_str()), (2, ""), "{args:?}");
        assert!(heard.err.starts_with("coordinator: "), "{args:?}: {}", heard.err);
        assert_eq!(heard.err.lines().count(), 1, "{args:?}: {}", heard.err);
    }
    say(&[]).is_refused_with(&["missing command", "check, explain, run, rules, list"]);
    for group in ["lab", "program", "saga", "design"] {
        say(&[group]).is_refused_with(&["subcommand", "check", "new"]);
    }
    assert_eq!(say(&["--help"]).status, 0);
}

#[test]
fn an_unknown_run_name_or_a_malformed_link_is_refused_with_the_reason() {
    say(&["run", "2pc-comit"])
        .is_refused_with(&["no run in the library is called `2pc-comit`", "`2pc-commit`"]);
    say(&["run", "#/play/2abC0defG"]).is_refused_with(&["version `2`", "only version `1`"]);
    say(&["run", "https://example.org/#/play/"]).is_refused_with(&["this link contains no run"]);
    say(&["run", "https://example.org/"])
        .is_refused_with(&["`https://example.org/`", "must contain `#/play/`"]);
    say(&["run", "#/check/2pc"]).is_refused_with(&["must contain `#/play/`"]);
    say(&["run", "2pc-commit@five"]).is_refused_with(&["`five` after the `@`"]);
    say(&["shrink", "2pc"])
        .is_refused_with(&["`2pc` is a protocol, not a run", "library run `2pc-commit`"]);
    for name in ["NOSUCHNAME", "nope", "@5"] {
        say(&["run", name]).is_refused_with(&["or anything similar"]);
    }
    say(&["run", "2PC-PARTITIONX"]).is_refused_with(&["the nearest name is `2pc-partition`"]);
    say(&["run", "2pc-linear"]).is_refused_with(&["`coordinator lab new 2pc-linear`"]);
    say(&["run", "1pc-commit"]).is_refused_with(&["the nearest name is `2pc-commit`"]);
    // What came from outside cannot break out of its sentence.
    say(&["run", "a\u{1b}[31m"]).is_refused_with(&["`a<U+001B>[31m`"]);
    let heard = say(&["run", "a\nb\u{1b}[31m.json"]);
    heard.is_refused_with(&["`a\\nb\\u{1b}[31m.json`"]);
    assert_eq!(heard.err.lines().count(), 1, "{}", heard.err);
    say(&["run", ""]).is_refused_with(&["this link contains no run"]);
}

#[test]
fn a_truncated_or_altered_link_is_refused() {
    let cost = say(&["cost", "2pc", "--participants", "7", "--json"]).json();
    let link = cost["link"].as_str().expect("a link").to_string();
    assert_eq!(say(&["run", &link]).status, 0);
    let cut = &link[..link.len() - 3];
    say(&["run", cut]).is_refused_with(&["is incomplete or was changed"]);
    let (head, tail) = link.split_at(link.len() - 5);
    say(&["run", &format!("{head}+{tail}")])
        .is_refused_with(&["invalid character `+` at position"]);
}

#[test]
fn a_link_mangled_by_chat_or_mail_still_opens_its_run() {
    let code = Link::new(entry("m12").expect("it is in the library").scenario()).code();
    let (start, end) = code.split_at(9);
    let expected = say(&["run", &code]);
    for text in [
        format!("#/play/{code}."),
        format!("`{code}`"),
        format!("https://example.org/%23%2Fplay%2F{code}"),
        format!("> [run](https://example.org/?fbclid=1#/play/{start}\n> {end}\u{200b}/)"),
    ] {
        let heard = say(&["run", &text]);
        assert_eq!((heard.status, &heard.out), (expected.status, &expected.out), "{text}");
    }

    // `m1` is another run.
    say(&["run", "<#/play/m1…>"]).is_refused_with(&["was cut short"]);
    say(&["run", "#/play/m1 2"]).is_refused_with(&["no run in the library is called `m1 2`"]);
}

#[test]
fn a_link_whose_checksum_differs_from_the_simulated_run_is_refused() {
    let entry = entry("x1").expect("it is in the library");
    let elsewhere = Link { check: Some(0xc0ff_ee00), ..Link::new(entry.scenario()) }.code();
    let words = ["simulates the run differently", "expected c0ffee00"];
    say(&["run", &elsewhere]).is_refused_with(&words);
    for format in ["json", "svg", "mermaid", "tla"] {
        say(&["export", &elsewhere, "--format", format]).is_refused_with(&words);
    }
}

#[test]
fn a_step_number_beyond_the_end_of_the_run_is_refused() {
    say(&["run", "2pc-commit", "--until", "40"])
        .is_refused("--until is 40, but this run has only 39 steps.");
    say(&["run", "2pc-commit@40"])
        .is_refused("the link points to step 40, but this run has only 39 steps.");
    assert_eq!(say(&["run", "2pc-commit@40", "--until", "39"]).status, 0);
    for format in ["json", "svg"] {
        say(&["export", "2pc-commit@40", "--format", format])
            .is_refused("the link points to step 40, but this run has only 39 steps.");
    }
}

#[test]
fn a_missing_unreadable_or_malformed_scenario_file_is_refused() {
    say(&["run", "no-such-run.json"]).is_refused("cannot find the file `no-such-run.json`.");
    say(&["run", "no/such/run"]).is_refused("cannot find the file `no/such/run`.");
    say(&["run", env!("CARGO_TARGET_TMPDIR")]).is_refused_with(&["is a folder, not a file"]);
    say(&["run", &file("latin.json", b"{\"coordinator\": \"\xe9\"}")])
        .is_refused_with(&["latin.json`: line 1: ", "save the file as UTF-8"]);
    say(&["run", &file("long.json", &vec![b' '; 1024 * 1024 + 1])])
        .is_refused_with(&["long.json` is too large: the limit is 1048576 bytes"]);
    say(&["run", "no-such-run.txt"]).is_refused("cannot find the file `no-such-run.txt`.");
    say(&["run", &file("tea.txt", b"# why\nprotocol: 2pc\nat tick 5: crash q")])
        .is_refused_with(&["tea.txt`: line 3: unknown process `q`"]);
    say(&["run", &file("not-json.json", b"2pc")])
        .is_refused_with(&["not-json.json`: not a scenario file", "must begin with `{`"]);
}

#[test]
fn an_invalid_field_in_a_json_scenario_is_refused_with_the_reason() {
    edited("speed", json!(2)).is_refused_with(&["standard input: ", "unknown field `speed`"]);
    edited("coordinator", json!(2)).is_refused_with(&["this file uses format version 2"]);
    edited("protocol", json!("9pc")).is_refused_with(&["`protocol`", "no protocol `9pc`"]);
    edited("participants", json!(0)).is_refused_with(&["supports 1 to 64 participants, not 0"]);
    edited("participants", json!(65)).is_refused_with(&["supports 1 to 64 participants, not 65"]);
    edited("votes", json!(["maybe"])).is_refused_with(&["`maybe`", "`yes`, `no`, `read`"]);
    edited("options", json!({ "presumption": "both" })).is_refused_with(&[
        "`options.presumption` cannot be `both`",
        "`nothing`, `abort`, `commit`",
    ]);
    let twice =
        r#"{"coordinator":1,"protocol":"2pc","options":{"colocated":"yes","colocated":"no"}}"#;
    say_with(&["run", "-"], twice).is_refused_with(&["duplicate field `colocated`", "line 1"]);
    for number in ["-1", "1.5", "5000000000"] {
        let file =
            format!(r#"{{"coordinator":1,"protocol":"2pc","options":{{"mistake":{number}}}}}"#);
        say_with(&["run", "-"], &file).is_refused_with(&["a small non-negative integer"]);
    }
    edited("votes", json!([1]))
        .is_refused_with(&["`votes[0]`: invalid type: integer `1`, expected a string"]);
    edited("environment", json!({ "latency": { "constant": 65_536 } }))
        .is_refused_with(&["`environment.latency.constant`: ", "a whole number from 0 to 65535"]);
    edited("environment", json!({ "latency": 5 }))
        .is_refused_with(&["`environment.latency`: ", "expected `constant`, `uniform` or"]);
    edited("options", json!({ "colour": "red" })).is_refused_with(&[
        "`options.colour`: Two-phase commit has no such option",
        "`presumption`",
    ]);
    edited("environment", json!({ "force-ticks": 5000 }))
        .is_refused_with(&["`force-ticks` must be 0 to 1000, not 5000"]);
    edited("interventions", json!([{ "when": { "step": 3 }, "what": { "crash": "p9" } }]))
        .is_refused_with(&["`interventions[0].what.crash`", "no process `p9`", "`p3`"]);
    let fire = json!([{ "when": { "step": 3 }, "what": { "fire": "O" } }]);
    edited("interventions", fire).is_refused_with(&[
        "`interventions[0].what.fire`: ",
        "expected an object with `process` and `timer`",
        "at line 1 column ",
    ]);
}

/// A run in which somebody drops a message that has not been sent then.
fn drops_too_early() -> String {
    let message = json!({ "from": "p1", "to": "C", "nth": 9 });
    json!({
        "coordinator": 1,
        "protocol": "2pc",
        "interventions": [{ "when": { "step": 3 }, "what": { "drop": message } }],
    })
    .to_string()
}

#[test]
fn dropping_a_message_that_has_not_been_sent_is_reported_as_an_error() {
    let run = drops_too_early();
    let words = [
        "Intervention 1 (after step 3: drop the 9th message from p1 to C)",
        "has no effect after step 3",
        "message 9 from p1 to C has not been sent yet",
    ];
    say_with(&["run", "-"], &run).is_refused_with(&words);
    say_with(&["run", "-", "--json", "--until", "4"], &run).is_refused_with(&words);
    say_with(&["export", "-", "--format", "svg"], &run).is_refused_with(&words);
    // What comes after the step that is asked for does not matter.
    let before = say_with(&["run", "-", "--until", "3"], &run);
    assert_eq!((before.status, before.err.as_str()), (0, ""));
    // The file is written, to be mended, and the sentence is said.
    let file = say_with(&["export", "-", "--format", "json"], &run);
    assert_eq!((file.status, file.json()["protocol"].as_str()), (0, Some("2pc")));
    assert!(words.iter().all(|words| file.err.contains(words)), "{}", file.err);
}

#[test]
fn an_intervention_whose_trigger_never_occurs_is_refused() {
    let message = json!({ "from": "p1", "to": "C", "nth": 9 });
    let never = json!([{ "when": { "sent": message }, "what": "heal" }]);
    edited("interventions", never).is_refused_with(&["Intervention 1", "never occurs in this run"]);
    let twice = json!([
        { "when": { "step": 2 }, "what": { "recover": "C" } },
        { "when": { "step": 3 }, "what": { "recover": "p1" } },
    ]);
    let heard = edited("interventions", twice);
    heard.is_refused_with(&["Intervention 1", "1 other intervention also has no effect."]);
    assert_eq!(heard.err.lines().count(), 1, "{}", heard.err);
    // It never comes before a step that is asked for either.
    let message = json!({ "from": "p1", "to": "C", "nth": 9 });
    let file = json!({
        "coordinator": 1,
        "protocol": "2pc",
        "interventions": [{ "when": { "sent": message }, "what": "heal" }],
    });
    say_with(&["run", "-", "--until", "3"], &file.to_string())
        .is_refused_with(&["never occurs in this run"]);
}
