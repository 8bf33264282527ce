//! Input as people type and save it.

use crate::{
    bad_input::file,
    heard::{say, say_with},
};

#[test]
fn ordinary_spellings_play_the_same_run() {
    let played = |line| say(&["run", "2pc-commit", "--json", "--with", line]).exits(0).out;
    let (tick, write) = ("at tick 20: crash C", "just before C's 1st log write: crash C");
    for (typed, meant) in [
        ("At tick 20: Crash C", tick),
        ("crash C at tick 20", tick),
        ("At tick 20,  crash the Coordinator.", tick),
        ("at tick 20:crash c", tick),
        ("at tick 20: crash coordinator", tick),
        ("before C’s first log write: crash C", write),
        ("crash c just before coordinator's 1ST log write", write),
        ("Drop first YES from P1 to c at tick 20", "at tick 20: drop the 1st YES from p1 to C"),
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
            .is_refused_with(&[&format!("no process `{name}`"), "C, p1, p2, p3"]);
    }
}

#[test]
fn utf16_files_are_read() {
    let source = say(&["lab", "new", "2pc"]).out;
    let expected = say_with(&["lab", "run", "-"], &source).out;
    let saved = format!("\u{feff}{}", source.replace('\n', "\r\n"));
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let mut bytes: Vec<u8> = saved.encode_utf16().flat_map(order).collect();
        assert_eq!(say(&["lab", "run", &file("utf16.lab", &bytes)]).exits(0).out, expected);
        bytes.pop();
        say(&["run", &file("utf16.lab", &bytes)]).is_refused_with(&["not valid UTF-16"]);
    }
}

#[test]
fn an_empty_or_broken_lab_file_gets_the_errors_of_the_language() {
    for text in ["", "role participant {"] {
        let heard = say(&["check", &file("broken.LAB", text.as_bytes())]).exits(2);
        assert!(heard.err.contains("`lab 1`") && !heard.err.contains(":0:0"), "{}", heard.err);
    }
}
