//! Encodings, byte order marks and line ends, in the files that commands read and edit.

use std::fs;

use crate::{
    dispatch::design,
    heard::{command, say_with},
    several::Project,
};

const MARK: &str = "\u{feff}";
const ADVICE: &str = "the text has a NUL or an unreadable character: save the file as UTF-8";
const SCENARIO: &str = "protocol: 2pc\n# The coordinator stops\nat tick 25: crash C\n";
/// A saga that `saga fix` edits.
const SAGA: &str = "version: 1\ndefaults: { timeout: 5s, retries: 2 }\nsteps:\n  \
    Book: { compensation: Cancel }\n  Pay:\n    timeout: 9s\n  Ship: { compensation: Recall }\n";

fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(order).collect()
}

fn with_file(name: &str, bytes: impl AsRef<[u8]>) -> Project {
    let project = Project::new(&[]);
    fs::write(project.path(name), bytes).expect("the folder is writable");
    project
}

/// Returns a command, and the name and the text of its file, for several kinds of input.
fn inputs() -> [(&'static str, &'static str, String); 4] {
    [
        ("run", "a.txt", SCENARIO.into()),
        ("lab run", "a.lab", command("lab new 2pc").out),
        ("design check", "a.design", design()),
        ("saga check", "a.yaml", SAGA.into()),
    ]
}

/// Returns each command that edits a file, the name of a file, and a text that it changes.
fn edits() -> [(&'static str, &'static str, String); 2] {
    let untidy = command("lab new 2pc").out.replace("  var yes = {}", "var   yes={}");
    [("lab fmt a.lab", "a.lab", untidy), ("saga fix a.yaml --write", "a.yaml", SAGA.into())]
}

/// Returns the text that a command leaves in a file, and its standard error.
fn edited(line: &str, name: &str, bytes: impl AsRef<[u8]>) -> (String, String) {
    let project = with_file(name, bytes);
    let err = project.run(line).err;
    (fs::read_to_string(project.path(name)).expect("the file is UTF-8"), err)
}

#[test]
fn marks_utf_16_and_line_ends_do_not_change_a_result() {
    for (verb, name, text) in inputs() {
        let result = |bytes: &[u8]| {
            let heard = with_file(name, bytes).run(&format!("{verb} {name}"));
            (heard.status, heard.out, heard.err)
        };
        let expected = result(text.as_bytes());
        assert_ne!(expected.0, 2, "{}", expected.2);

        let marked = |end| format!("{MARK}{}", text.replace('\n', end));
        for bytes in [
            marked("\r\n").into_bytes(),
            utf16(&marked("\r\n"), u16::to_le_bytes),
            utf16(&marked("\r"), u16::to_be_bytes),
        ] {
            assert_eq!(result(&bytes), expected, "{name}: {:?}", &bytes[..30]);
        }
    }
}

#[test]
fn a_lone_carriage_return_ends_a_comment_among_other_line_ends() {
    let run = |text: &str| say_with(&["run", "-", "--json"], text).json();
    assert_eq!(run(&SCENARIO.replace("stops\n", "stops\r")), run(SCENARIO));

    for (line, name, text) in edits() {
        let mixed = |text: &str| text.replacen('\n', "\r", 1);
        assert_eq!(edited(line, name, mixed(&text)).0, mixed(&edited(line, name, &text).0));
    }
}

#[test]
fn an_input_in_another_encoding_gets_the_same_error_alone_and_in_a_folder() {
    for (verb, name, text) in inputs() {
        let marked = format!("{MARK}{text}");
        for bytes in [
            [text.as_bytes(), b"# S\xe9jour"].concat(),
            format!("{text}# S\u{fffd}jour").into_bytes(),
            utf16(&text, u16::to_le_bytes),
            [utf16(&marked, u16::to_be_bytes), vec![b'#']].concat(),
            marked.chars().flat_map(|it| u32::from(it).to_le_bytes()).collect(),
        ] {
            let project = with_file(name, bytes);
            project.run(&format!("{verb} {name}")).is_refused_with(&[name, ADVICE]);
            let heard = project.run("check .").exits(2);
            assert!((heard.out + &heard.err).contains(ADVICE), "{name}");
        }
    }
}

#[test]
fn an_unrelated_file_in_another_encoding_does_not_affect_the_check_of_its_folder() {
    let project = Project::new(&[("a.txt", "protocol: 2pc\nparticipants: 1\n")]);
    let expected = project.run("check . --json").exits(0).json();
    fs::write(project.path("notes.txt"), b"Caf\xe9 at noon\r\n").unwrap();
    fs::write(project.path("menu.yaml"), b"drink: caf\xe9\r\n").unwrap();
    fs::write(project.path("app.json"), utf16(r#"{ "port": 80 }"#, u16::to_le_bytes)).unwrap();
    let report = project.run("check . --json").exits(0).json();
    assert_eq!(report["files"].as_array().unwrap().len(), 1);
    assert_eq!(report["skipped_files"], expected["skipped_files"]);
}

#[test]
fn an_edit_keeps_the_line_ends_and_the_utf_8_mark() {
    for (line, name, text) in edits() {
        let (expected, _) = edited(line, name, &text);
        assert_ne!(expected, text);
        for (mark, end) in [(MARK, "\n"), ("", "\r\n"), (MARK, "\r\n"), ("", "\r")] {
            let saved = |text: &str| format!("{mark}{}", text.replace('\n', end));
            let (written, err) = edited(line, name, saved(&text));
            assert_eq!(written, saved(&expected));
            assert!(!err.contains("UTF"), "{err}");
        }
    }
}

#[test]
fn an_edit_says_that_it_writes_utf_16_back_as_utf_8() {
    for (line, name, text) in edits() {
        let windows = text.replace('\n', "\r\n");
        let (written, err) =
            edited(line, name, utf16(&format!("{MARK}{windows}"), u16::to_le_bytes));
        assert_eq!(written, edited(line, name, windows).0);
        assert!(err.contains(&format!("`{name}` was UTF-16, and is now UTF-8")), "{err}");
    }
}

#[test]
fn lab_fmt_judges_only_the_layout_and_keeps_mixed_line_ends() {
    let neat = command("lab new 2pc").out;
    let mixed = format!("{MARK}{}", neat.replacen('\n', "\r\n", 2));
    let untidy = mixed.replace("  var yes = {}", "var   yes={}");
    assert_eq!(say_with(&["lab", "fmt", "-"], &untidy).out, mixed);

    let bytes = utf16(&mixed, u16::to_le_bytes);
    let project = with_file("a.lab", &bytes);
    project.run("lab fmt a.lab --check").exits(0);
    assert_eq!(project.run("lab fmt a.lab").exits(0).err, "");
    assert_eq!(fs::read(project.path("a.lab")).unwrap(), bytes);
}

#[cfg(unix)]
#[test]
fn an_edit_that_cannot_be_written_leaves_the_file_unchanged() {
    for (line, name, text) in edits() {
        let project = with_file(name, &text);
        // A file size limit stands in for a full disk.
        let script = format!("trap '' XFSZ; ulimit -f 0; exec \"$0\" {line}");
        let mut shell = std::process::Command::new("sh");
        shell
            .args(["-c", &script, env!("CARGO_BIN_EXE_coordinator")])
            .current_dir(project.path(""));
        crate::heard::Heard::from(shell.output().unwrap()).is_refused_with(&["which is unchanged"]);
        assert_eq!(fs::read_to_string(project.path(name)).unwrap(), text);
    }
}
