//! Files that were copied from a web page or a chat.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use crate::{
    dispatch::{SAGA, assert_alike, design, piped},
    heard::{Heard, command, program, say},
};

const STATE_MACHINE: &str = "\
StartAt: ChargeCard
States:
  ChargeCard:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:1:function:shop
    Catch: [{ ErrorEquals: [States.ALL], Next: RefundCard }]
    Next: ShipOrder
  RefundCard: { Type: Task, Resource: 'arn:aws:lambda:eu-west-1:1:function:shop', Next: Failed }
  Failed: { Type: Fail }
  ShipOrder: { Type: Task, Resource: 'arn:aws:lambda:eu-west-1:1:function:shop', End: true }
";

/// Adds a fence, a zero-width space, and non-breaking spaces in the indentation.
fn pasted(text: &str) -> String {
    format!("```text\n\u{200b}{}\n```\n", text.trim_end().replace("\n  ", "\n\u{a0} "))
}

/// Puts a text into a fence on line 3, between two sentences.
fn in_answer(text: &str) -> String {
    format!("Here is the `file`:\n\n```text\n{text}```\n\nLet me know!\n")
}

fn without_links(heard: &Heard) -> Vec<&str> {
    heard.out.lines().filter(|line| !line.contains("#/")).collect()
}

fn folder(test: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("pasted-{test}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    folder
}

fn run_in(folder: &Path, line: &str) -> Heard {
    program().current_dir(folder).args(line.split(' ')).output().unwrap().into()
}

#[test]
fn pasted_inputs_may_have_code_fences_and_invisible_spaces_and_keep_their_line_numbers() {
    let lab = command("lab new 2pc").out;
    for (line, text) in [
        ("run -", &*command("export 2pc-commit --format json").out),
        ("run -", "protocol: 2pc\nat tick 5: crash C\n"),
        ("lab run - --until 0", &lab),
        ("explain -", &lab),
        ("saga check - --sarif", STATE_MACHINE),
        ("check - --json", SAGA),
    ] {
        let (heard, expected) = (piped(line, &pasted(text)), piped(line, &format!("\n{text}")));
        assert_ne!(expected.status, 2, "{line}: {}", expected.err);
        assert_eq!(heard.status, expected.status, "{line}: {}", heard.err);
        assert_eq!(without_links(&heard), without_links(&expected), "{line}");
    }
    let design = design();
    assert_alike(
        &piped("check -", &pasted(&design)),
        &piped("design check -", &format!("\n{design}")),
    );
    piped("run -", &pasted("protocol: 2pc\ncrash q")).is_refused_with(&["line 3"]);
}

#[test]
fn a_folder_check_accepts_pasted_definitions_and_pasted_assumptions_files() {
    let folder = folder("folder");
    fs::write(folder.join("a.yaml"), pasted(STATE_MACHINE)).unwrap();
    run_in(&folder, "saga check a.yaml --save-assumptions").exits(1);
    let assumptions = folder.join("a.yaml.assumptions.yaml");
    fs::write(&assumptions, pasted(&fs::read_to_string(&assumptions).unwrap())).unwrap();
    fs::write(folder.join("b.yaml"), SAGA.replace(' ', "\u{a0}")).unwrap();
    let report = run_in(&folder, "saga check . --json").exits(1).json();
    assert_eq!(report["files"].as_array().unwrap().len(), 2);
}

#[test]
fn saga_fix_keeps_the_rest_of_a_pasted_file_unchanged_and_its_diff_applies() {
    let folder = folder("fix");
    let path = folder.join("a.yaml");
    let original = format!("\u{feff}{}", pasted(STATE_MACHINE).replacen('\n', "\r\n", 3));
    fs::write(&path, &original).unwrap();
    fs::write(folder.join("fix.diff"), run_in(&folder, "saga fix a.yaml").exits(1).out).unwrap();
    let status = run_in(&folder, "saga fix a.yaml --write").status;
    let written = fs::read_to_string(&path).unwrap();
    run_in(&folder, "saga check a.yaml").exits(status);

    assert!(written != original && written.ends_with("\n```\n"), "{written}");
    let untouched = &original[..original.find("Resource").unwrap()];
    assert!(written.starts_with(untouched), "{written:?}");
    assert_eq!(written.matches('\u{a0}').count(), original.matches('\u{a0}').count());

    fs::write(&path, &original).unwrap();
    let mut git = Command::new("git");
    // Inside a repository, the paths of a diff would start at its root.
    git.env("GIT_CEILING_DIRECTORIES", folder.parent().unwrap()).current_dir(&folder);
    assert!(git.args(["apply", "fix.diff"]).output().unwrap().status.success());
    assert_eq!(fs::read_to_string(&path).unwrap(), written);
}

#[test]
fn a_pasted_input_may_start_on_the_line_of_the_opening_code_fence() {
    let lab = command("lab new 2pc").out;
    for (line, text) in [
        ("run - --json", &*command("export 2pc-commit --format json").out),
        ("check - --goal safety", "mistake: m33\nprotocol: 2pc\nparticipants: 1\n"),
        ("lab run - --until 0", &lab[lab.find("lab 1").unwrap()..]),
        ("check -", &design()),
        ("saga check -", STATE_MACHINE),
        ("check -", SAGA),
    ] {
        let (heard, expected) = (piped(line, &format!("```{text}```\n")), piped(line, text));
        assert_ne!(expected.status, 2, "{line}: {}", expected.err);
        assert_eq!(heard.status, expected.status, "{line}: {}", heard.err);
        assert_eq!(heard.out.lines().next(), expected.out.lines().next(), "{line}");
    }
}

#[test]
fn saga_fix_keeps_content_on_the_line_of_the_opening_code_fence() {
    let folder = folder("first-line");
    fs::write(folder.join("plain.yaml"), STATE_MACHINE).unwrap();
    fs::write(folder.join("fenced.yaml"), format!("```{STATE_MACHINE}```\n")).unwrap();

    let [plain, fenced] = ["plain.yaml", "fenced.yaml"].map(|name| {
        run_in(&folder, &format!("saga fix {name} --write"));
        fs::read_to_string(folder.join(name)).unwrap()
    });
    assert_ne!(plain, STATE_MACHINE);
    assert_eq!(fenced, format!("```{plain}```\n"));
}

#[test]
fn the_code_fence_of_a_pasted_input_may_have_a_title_or_close_on_the_last_line_of_the_input() {
    for (line, text) in [
        ("run - --json", &*command("export 2pc-commit --format json").out),
        ("run - --json", "protocol: 2pc\nvotes: yes, no\n"),
        ("lab run - --until 0", &command("lab new 2pc").out),
        ("check -", &design()),
        ("saga check -", STATE_MACHINE),
        ("check -", SAGA),
    ] {
        for text in [text, text.trim_end()] {
            let expected = piped(line, &format!("\n{text}"));
            assert_ne!(expected.status, 2, "{line}: {}", expected.err);

            let heard = piped(line, &format!("```text Crash the coordinator\n{text}```\n"));
            assert_eq!(heard.status, expected.status, "{line}: {}", heard.err);
            assert_eq!(without_links(&heard), without_links(&expected), "{line}");
            assert!(heard.err.contains("the title `Crash the coordinator`"), "{}", heard.err);
        }
    }
}

#[test]
fn saga_fix_and_lab_fmt_keep_a_code_fence_with_a_title_that_closes_on_the_last_line() {
    let fenced = |text: &str| format!("```text My first try\n{}```\nThanks!\n", text.trim_end());
    let folder = folder("last-line");
    fs::write(folder.join("plain.yaml"), STATE_MACHINE.trim_end()).unwrap();
    fs::write(folder.join("fenced.yaml"), fenced(STATE_MACHINE)).unwrap();

    let [plain, in_fence] = ["plain.yaml", "fenced.yaml"].map(|name| {
        run_in(&folder, &format!("saga fix {name} --write"));
        fs::read_to_string(folder.join(name)).unwrap()
    });
    assert_ne!(plain, STATE_MACHINE.trim_end());
    assert_eq!(in_fence, format!("```text My first try\n{plain}```\nThanks!\n"));

    let source = command("lab new 2pc").out;
    let formatted = piped("lab fmt -", &fenced(&source)).exits(0).out;
    assert_eq!(formatted, format!("```text My first try\n{source}```\nThanks!\n"));
}

#[test]
fn lab_fmt_keeps_the_markdown_code_fence() {
    let source = command("lab new 2pc").out;
    let formatted = piped("lab fmt -", &pasted(&source)).exits(0).out;
    assert_eq!(formatted, format!("```text\n{source}```\n"));
    piped("lab fmt - --check", &formatted).exits(0);
}

#[test]
fn prose_around_one_code_block_is_ignored_and_two_code_blocks_are_refused() {
    let (lab, design) = (command("lab new 2pc").out, design());
    for (line, text) in [
        ("run -", "votes: yes, no\nprotocol: 2pc\n"),
        ("explain -", &lab),
        ("check -", &design),
        ("saga check - --sarif", STATE_MACHINE),
    ] {
        let (heard, expected) =
            (piped(line, &in_answer(text)), piped(line, &format!("\n\n\n{text}")));
        assert_ne!(expected.status, 2, "{line}: {}", expected.err);
        assert_eq!(heard.status, expected.status, "{line}: {}", heard.err);
        assert_eq!(without_links(&heard), without_links(&expected), "{line}");

        let twice = piped(line, &in_answer(text).repeat(2)).exits(2);
        assert!(twice.err.contains("Markdown fence on lines 3 to"), "{line}: {}", twice.err);
    }
}

#[test]
fn commands_warn_once_about_ignored_lines_outside_the_code_fence() {
    let lab = command("lab new 2pc").out;
    let run = piped("check - --json", &design()).json()["run"]["link"].clone();
    let saved_design = say(&["export", run.as_str().unwrap(), "--format", "json"]).exits(0).out;

    for (line, text) in [
        ("explain -", "protocol: 2pc\n"),
        ("check -", "protocol: 2pc\nparticipants: 1\n"),
        ("run -", &lab),
        ("lab fmt -", &lab),
        ("check - --json", &design()),
        ("design check -", &saved_design),
        ("check - --sarif", SAGA),
        ("saga fix -", STATE_MACHINE),
        ("run kv-lost-update --script -", "T1: r(x)\nT2: w(x)\n"),
    ] {
        let heard = piped(line, &in_answer(text));
        let last = text.lines().count() + 6;
        let warning = format!("warning: standard input: ignored lines 1 and {last}, which");
        assert_eq!(heard.err.matches(&warning).count(), 1, "{line}: {}", heard.err);

        let bare = piped(line, &format!("\n```\n{text}```\n\n"));
        assert!(!bare.err.contains("ignored line"), "{line}: {}", bare.err);
    }
}

#[test]
fn a_folder_check_warns_about_lines_outside_a_code_fence_only_in_files_that_it_checks() {
    let folder = folder("ignored");
    for (name, text) in [
        ("a.yaml", format!("```\n{SAGA}```\n  UnlockBike:\n")),
        ("a.yaml.assumptions.yaml", in_answer("version: 1\nmachines: {}\n")),
        ("notes.txt", in_answer("make all\n")),
    ] {
        fs::write(folder.join(name), text).unwrap();
    }

    let errors = run_in(&folder, "check .").exits(1).err;
    assert!(errors.contains("`a.yaml`: ignored line 8, which is outside"), "{errors}");
    assert!(errors.contains("`a.yaml.assumptions.yaml`: ignored lines 1 and 8"), "{errors}");
    assert_eq!(errors.lines().count(), 2, "{errors}");
}

#[test]
fn two_links_in_one_argument_are_refused() {
    for text in [
        "#/embed/2pc-abort\n#/play/3pc-commit",
        "#/play/2pc-abort #/play/3pc-commit",
        "#/play/2pc-abort?autoplay\n#/play/3pc-commit",
        "#/play/2pc-abort?utm_source=mail\n#/play/3pc-commit",
        "https://a.org/#/present/2pc-abort\r\nhttps://a.org/%23/play/3pc-commit",
        "[a](#/embed/2pc-abort) [b](#/play/3pc-commit)",
    ] {
        for words in [&["explain"][..], &["check"], &["design", "check"], &["saga", "check"]] {
            say(&[words, &[text]].concat()).is_refused_with(&["more than one link"]);
        }
    }
    say(&["explain", "[#/play/2pc-abort](#/play/2pc-abort)"]).exits(0);
}

#[test]
fn a_code_block_inside_an_invalid_file_is_not_checked_in_place_of_the_file() {
    let example = format!("```\n{SAGA}\n```").replace('\n', "\n  ");
    piped("check -", &format!("Comment: |\n  {example}\nStartAt: [\n")).exits(2);
    let rule = in_answer(&design()) + "always \"Never\": false\n";
    piped("check -", &rule).is_refused_with(&["outside the Markdown fence"]);
}

#[test]
fn saga_fix_and_lab_fmt_keep_the_prose_around_a_code_block() {
    let folder = folder("prose");
    for (name, text) in [("a.yaml", STATE_MACHINE), ("b.yaml", &in_answer(STATE_MACHINE))] {
        fs::write(folder.join(name), text).unwrap();
        run_in(&folder, &format!("saga fix {name} --write"));
    }
    let fixed = fs::read_to_string(folder.join("a.yaml")).unwrap();
    assert_ne!(fixed, STATE_MACHINE);
    assert_eq!(fs::read_to_string(folder.join("b.yaml")).unwrap(), in_answer(&fixed));

    let source = command("lab new 2pc").out;
    let untidy = in_answer(&source.replace("\n  ", "\n     "));
    assert_eq!(piped("lab fmt -", &untidy).exits(0).out, in_answer(&source));
}

#[test]
fn a_duplicate_comment_key_in_a_saga_is_a_warning_and_saga_fix_keeps_it() {
    let folder = folder("comments");
    let comments = r#""Comment": "one", "Comment": "two""#;
    for template in ["step-functions", "seata"] {
        let source = command(&format!("saga new {template}")).out;
        // The comments are the first entries of each state, or the last of each that ends the saga.
        let repeat = |text: &str| {
            text.replace(r#""Type": "Task""#, &format!(r#"{comments}, "Type": "Task""#))
                .replace(
                    r#""Type": "ServiceTask""#,
                    &format!(r#"{comments}, "Type": "ServiceTask""#),
                )
                .replace(r#""End": true"#, &format!(r#""End": true, {comments}"#))
        };
        let fixed = |text: &str| {
            fs::write(folder.join("a.json"), text).unwrap();
            let status = run_in(&folder, "saga fix a.json --write").status;
            (status, fs::read_to_string(folder.join("a.json")).unwrap())
        };

        let repeated = repeat(&source);
        let heard = piped("saga check -", &repeated).exits(piped("saga check -", &source).status);
        assert!(heard.out.contains(": warning: `Comment` is already on line"), "{}", heard.out);
        let report = piped("check - --json", &repeated).json();
        assert!(report["machines"][0]["source_warnings"][0]["line"].is_u64(), "{report}");

        let (plain, commented) = (fixed(&source), fixed(&repeated));
        let data = |text: &str| {
            let text =
                text.replace(&format!("{comments},"), "").replace(&format!(", {comments}"), "");
            serde_json::from_str::<serde_json::Value>(&text).unwrap()
        };
        assert_eq!((commented.0, data(&commented.1)), (plain.0, data(&plain.1)));
        assert_eq!(commented.1.matches(comments).count(), repeated.matches(comments).count());
    }
}
