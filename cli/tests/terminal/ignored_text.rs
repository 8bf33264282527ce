//! Text that a user means as input is read or refused, and never ignored.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

use std::{fs, path::Path};

use coordinator_engine::scenario::{Link, Scenario};
use serde_json::json;

use crate::{
    dispatch::SAGA,
    heard::{Heard, command, program, say, say_with},
};

const SEPARATORS: [char; 5] = ['\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];
const DESIGN: &str =
    "design 1 \"A\"\nrole A { saved n = 0 once \"go\" { n = 1 } } always \"r\": A.n < 2\n";

fn run_among(files: &[(&str, &str)], line: &str) -> Heard {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        fs::write(folder.path().join(name), text).unwrap();
    }
    program().current_dir(&folder).args(line.split(' ')).output().unwrap().into()
}

#[test]
fn a_setting_or_a_fault_after_the_divider_is_refused() {
    let run = |rest: &str| say_with(&["run", "-"], &format!("protocol: 2pc\n----\n\n{rest}\n"));
    for line in [
        "mistake: m4",
        "mistak: m4",
        "  Seed: x",
        "protocol: 3pc",
        "at tick 25: crash C",
        "at tick 25: crahs C",
        "at tick 25: note Look",
        "crash the coordinator at tick 25",
    ] {
        run(line).is_refused_with(&["line 4", line.trim(), "before line 2"]);
    }
    run("Notes: ask about this.\n# mistake: m4\n----").exits(0);
}

#[test]
fn every_golden_run_opens_with_its_trace() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/protocols/scenarios");
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let runs: Vec<_> = paths.filter(|path| path.extension() == Some("txt".as_ref())).collect();
    assert!(runs.len() > 100);
    for path in runs {
        let text = fs::read_to_string(&path).unwrap();
        let (head, _) = text.split_once("\n----\n").unwrap();
        assert_eq!(Scenario::from_text(&text), Scenario::from_text(head), "{}", path.display());
    }
}

#[test]
fn a_comment_cannot_swallow_the_text_after_another_line_separator() {
    let lab = command("lab new 2pc").exits(0).out;
    for separator in SEPARATORS {
        for (name, text, comment) in [
            ("a.txt", "protocol: 2pc\n", "#"),
            ("a.design", DESIGN, "//"),
            ("a.lab", &lab, "//"),
            ("a.saga.yaml", SAGA, "#"),
        ] {
            let source = format!("{text}{comment} note{separator}more\n");
            let err = run_among(&[(name, &source)], &format!("check {name}")).exits(2).err;
            assert!(err.contains(&format!("U+{:04X}", u32::from(separator))), "{err}");
            assert!(err.contains(&format!("{}:", text.lines().count() + 1)), "{err}");
        }
    }
}

#[test]
fn another_line_separator_ends_a_line_of_a_script() {
    let check = |end: char| {
        let script = format!("r(x) w(x){end}r(x) w(x)");
        let heard = run_among(&[("a.script", &script)], "run kv-no-locks --script a.script");
        (heard.status, heard.out)
    };
    for separator in SEPARATORS {
        assert_eq!(check(separator), check('\n'), "{separator:?}");
    }
    assert_ne!(check(' '), check('\n'));
}

#[test]
fn a_stored_run_keeps_a_line_separator_in_a_comment() {
    for (protocol, source) in [("design", DESIGN.into()), ("lab", command("lab new 2pc").out)] {
        let source = format!("{source}// note\u{2028}more\n");
        let file =
            json!({ "coordinator": 1, "protocol": protocol, "votes": ["yes"], "program": source });
        let link = Link::new(Scenario::from_json(&file.to_string()).unwrap());
        assert!(link.scenario.to_text().contains("// note\u{2028}more"));
        assert_eq!(say(&["run", &link.code()]).err, "");
    }
}

#[test]
fn assumptions_may_end_in_yml() {
    let saved = |name| (name, "version: 1\nmachines: 3");
    let (short, long) = (saved("a.yaml.assumptions.yml"), saved("a.yaml.assumptions.yaml"));
    for line in ["check a.yaml", "check .", "check a.yaml a.yaml.assumptions.yml"] {
        let err = run_among(&[("a.yaml", SAGA), short], line).exits(2).err;
        assert!(err.starts_with("coordinator: a.yaml.assumptions.yml:2:"), "{err}");
        assert_eq!(err.lines().count(), 1, "{err}");
    }
    run_among(&[("a.yaml", SAGA), short, long], "check a.yaml").is_refused_with(&[short.0, long.0]);
}

#[test]
fn the_companion_files_of_macos_are_skipped() {
    let files = [("a.saga.yaml", SAGA), ("._a.saga.yaml", "\0\x05\x16\x07\0\x02\0\0Mac OS X")];
    let (both, alone) = (run_among(&files, "check ."), run_among(&files[..1], "check ."));
    assert_eq!((both.status, both.out, both.err), (alone.status, alone.out, String::new()));
}

#[test]
fn an_error_names_the_comment_or_the_colour_code_before_a_header() {
    let json = "// A run\n{ \"coordinator\": 1, \"protocol\": \"2pc\" }";
    say_with(&["run", "-"], json).is_refused_with(&["cannot have a comment"]);

    let coloured = command("lab new 2pc").out.replace("lab 1", "\u{1b}[32mlab 1\u{1b}[0m");
    let err = run_among(&[("a.lab", &coloured)], "lab run a.lab").exits(2).err;
    assert!(err.contains("U+001B") && !err.contains("must begin"), "{err}");
}
