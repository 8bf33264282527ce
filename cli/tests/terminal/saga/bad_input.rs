//! `coordinator saga` with invalid, unusual and hostile files.

use std::fs;

use super::{ORDER, REPORT, broken, path, saga};
use crate::heard::say;

#[test]
fn errors_name_the_file_and_the_line() {
    let duplicate = ORDER.replace("    End: true", "    End: true\n    End: true");
    let bpmn = "<?xml version=\"1.0\"?>\n<bpmn:definitions xmlns:bpmn=\"http://www.omg.org/spec/BPMN/20100524/MODEL\"/>";
    for command in ["check", "fix", "run"] {
        saga(command, "", &broken()).is_refused_with(&["-:9:", "Nowhere"]);
        saga(command, "", &duplicate).is_refused_with(&["-:17:", "`End`"]);
        saga(command, "", bpmn).is_refused_with(&["BPMN"]);
        saga(command, "", "").is_refused_with(&["empty"]);
        saga(command, "", &"[".repeat(100_000)).is_refused_with(&["-:1"]);
        saga(command, "", &"#".repeat(3 << 20)).is_refused_with(&["larger than"]);
        say(&["saga", command, "missing.yaml"]).is_refused("cannot find the file `missing.yaml`.");
        say(&["saga", command, "src"]).is_refused_with(&["`src`"]);
    }
}

#[test]
fn invalid_flags_are_explained() {
    for (flags, words) in [
        ("--json --sarif", "cannot be used with"),
        ("--step-failures -1", "expected a whole number"),
        ("--compensation-failures 300", "attempts from 0 to 100"),
        ("--save-assumptions", "use --assumptions"),
        ("--assumptions -", "needs a file"),
    ] {
        saga("check", flags, ORDER).is_refused_with(&[words]);
    }
    let source = say(&["saga", "new", "order"]).out;
    saga("check", "--save-assumptions", &source).is_refused_with(&["needs no assumptions"]);
}

#[test]
fn encodings_and_line_endings_do_not_change_the_result() {
    let (file, expected) = (path("encodings", "order.yaml"), saga("check", "--json", ORDER).out);
    let windows = format!("\u{feff}{}", ORDER.replace('\n', "\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [windows.as_bytes(), &utf16] {
        fs::write(&file, bytes).unwrap();
        // A diff has the line endings of its file.
        let report = say(&["saga", "check", &file, "--json"]).exits(1).out;
        assert_eq!(report.replace("\\r", ""), expected);
    }
    fs::write(&file, b"StartAt: A\n\xff").unwrap();
    say(&["saga", "check", &file]).is_refused_with(&["order.yaml:2", "UTF-8"]);
}

#[test]
fn control_characters_in_saga_names_do_not_reach_the_terminal() {
    for escape in [r"\e[2J", r"\nforged line", r"\rforged line", r"\u009b2J", r"\u202e"] {
        let hostile = format!("\"{escape}X\"");
        let sources = [
            ORDER
                .replace("Failed:", &format!("{hostile}:"))
                .replace(" Failed", &format!(" {hostile}")),
            ORDER.replace(" ShipOrder", &format!(" {hostile}")),
            ORDER.replace("Next: ShipOrder", &format!("Next: {hostile}")),
            ORDER.replace("Busy", &hostile),
            REPORT.replace("GetReport", &hostile),
        ];
        for source in sources {
            for (command, flags) in [("check", ""), ("run", ""), ("run", "--fail Unknown:failed")] {
                let heard = saga(command, flags, &source);
                let text = heard.out + &heard.err;
                assert!(heard.status <= 3 && !text.is_empty(), "{text}");
                assert!(!text.contains(['\x1b', '\r', '\u{9b}', '\u{202e}']), "{text:?}");
                assert!(!text.contains("\nforged"), "{text}");
            }
        }
    }
}
