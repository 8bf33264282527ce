//! A setting that is given twice, with different values, is never dropped silently.
#![cfg(test)]

use crate::heard::{command, say, say_with};

const TWO_MISTAKES: &str = "protocol: 2pc\nparticipants: 2\nmistake: m4\nmistake: m25\n";

fn warnings(settings: &str) -> String {
    say_with(&["run", "-"], &format!("protocol: 2pc\n{settings}")).exits(0).err
}

#[test]
fn check_refuses_to_pass_a_scenario_whose_mistake_setting_a_later_line_overrides() {
    let check = |text: &str| say_with(&["check", "-", "--losses", "1"], text);
    let heard = check(TWO_MISTAKES).exits(2);
    assert_eq!(heard.out, "");
    assert!(heard.err.contains("`mistake: m4` on line 3 was not checked"), "{}", heard.err);
    // A violation is true whatever was dropped, and `none` is no mistake.
    check(&format!("{TWO_MISTAKES}mistake: m4\n")).exits(1);
    check(&TWO_MISTAKES.replace("m4", "none")).exits(0);
    check("protocol: 2pc\nparticipants: 2\nmistake: m4\nmistake: none\n").exits(2);
}

#[test]
fn a_text_scenario_with_conflicting_settings_runs_with_a_warning() {
    assert_eq!(
        warnings("seed: 2\nSeed: 3\n"),
        "coordinator: warning: standard input: line 2: `seed: 2` is ignored, because `Seed: 3` replaces it: remove one.\n"
    );
    for settings in [
        "votes: yes, no\nparticipants: 2\n",
        "participants: 3\nvotes: yes, no\n",
        "title: a\ntitle: b\n",
        "mistake: m4\nmistake: m25\n",
    ] {
        assert!(warnings(settings).contains("line 2: "), "{settings}");
    }
    for settings in [
        "seed: 2\nseed: 02\n",
        "participants: 2\nvotes: yes, no\n",
        "at tick 1: crash p1\nat tick 1: crash p2\n",
        "seed: 2\n----\n# seed: 3\n",
    ] {
        assert_eq!(warnings(settings), "", "{settings}");
    }
}

#[test]
fn a_flag_overrides_the_scenario_silently_but_conflicting_flags_are_reported() {
    assert_eq!(say(&["run", "2pc", "--with", "participants: 2"]).exits(0).err, "");
    let err = say(&["run", "2pc", "--with", "seed: 2", "--with", "seed: 3"]).exits(0).err;
    assert!(err.contains("warning: `seed: 2` is ignored"), "{err}");
    command("check 2pc --crashes 1 --crashes 2").is_refused_with(&["--crashes", "multiple times"]);
}

#[test]
fn json_and_yaml_reject_a_repeated_key() {
    for fields in [r#""seed":1,"seed":2"#, r#""options":{"mistake":"m4","mistake":"m25"}"#] {
        let file = format!(r#"{{"coordinator":1,"protocol":"2pc",{fields}}}"#);
        say_with(&["run", "-"], &file).is_refused_with(&["duplicate field"]);
    }
    let saga = command("saga new order").out + "version: 1\n";
    let heard = say_with(&["saga", "check", "-"], &saga).exits(2);
    assert!(heard.err.contains("duplicate key"), "{}", heard.err);
}

#[test]
fn a_lab_declaration_with_conflicting_attributes_is_accepted_with_a_warning() {
    let source = include_str!("sources/retried-prepare.lab");
    for (old, new, what) in [
        ("YES: vote yes", "YES: vote no, vote yes", "vote"),
        ("YES: vote yes", "YES: decision, voting, vote yes", "phase"),
        ("DONE: decided", "DONE: decided abort, decided", "outcome"),
        ("BUSY: undecided", "BUSY: undecided, presumes abort, presumes commit", "presumption"),
    ] {
        let (source, warning) = (source.replace(old, new), format!("more than one {what},"));
        let err = say_with(&["lab", "run", "-", "--participants", "1"], &source).err;
        assert!(err.contains(&warning), "{err}");
        let out = say_with(&["lab", "check", "-", "--participants", "1"], &source).out;
        assert!(out.contains(&warning), "{out}");
    }
    let same = source.replace("YES: vote yes", "YES: vote yes, vote yes");
    assert_eq!(say_with(&["lab", "run", "-", "--participants", "1"], &same).exits(0).err, "");
}
