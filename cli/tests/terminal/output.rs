//! Tests that commands write complete files, escape their reports, and announce source.

use std::fs;

use crate::heard::{say, say_with};

const DESIGN: &str =
    "design 1 \"A\"\nrole A { saved n = 0 once \"go\" { n = 1 } } always \"r\": A.n == 0\n";

fn template() -> String {
    say(&["lab", "new", "2pc"]).exits(0).out
}

#[test]
fn an_export_keeps_its_input_and_an_edited_configuration() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name).to_str().unwrap().to_owned();
    fs::write(path("a.lab"), template()).unwrap();
    say(&["export", &path("a.lab"), "--format=svg", "--output", &path("./a.lab")])
        .is_refused_with(&["is the input"]);
    assert_eq!(fs::read_to_string(path("a.lab")).unwrap(), template());

    let export = |run| say(&["export", run, "--format=tla", "--output", &path("M.tla")]);
    export("2pc-abort").exits(0);
    export("2pc-abort").exits(0);
    fs::write(path("M.cfg"), "edited").unwrap();
    let module = fs::read(path("M.tla")).unwrap();
    export("paxos-commit-happy").is_refused_with(&["M.cfg` already exists"]);
    assert_eq!(fs::read(path("M.cfg")).unwrap(), b"edited");
    assert_eq!(fs::read(path("M.tla")).unwrap(), module);
}

#[test]
fn a_report_escapes_the_name_of_a_protocol_and_a_redirected_source_keeps_it() {
    let template = template();
    let (head, rest) = template.split_once("\nprotocol \"").expect(&template);
    let source = format!("{head}\nprotocol \"\u{1b}[31m\u{9b}{rest}");
    for words in [
        &["check", "-", "--participants=1", "--crashes=0"][..],
        &["run", "-"],
        &["export", "-", "--format=rust-test"],
        &["export", "-", "--format=json"],
    ] {
        let out = say_with(words, &source).exits(0).out;
        assert!(out.contains("[31m") && !out.contains(['\u{1b}', '\u{9b}']), "{words:?}: {out}");
    }
    assert!(say_with(&["lab", "fmt", "-"], &source).exits(0).out.contains("\u{1b}[31m\u{9b}"));
}

#[test]
fn a_link_or_a_file_with_source_is_announced_and_a_picture_has_neither() {
    let checked = say_with(&["design", "check", "-"], DESIGN).exits(1).out;
    let design = checked.split_whitespace().find(|it| it.starts_with("#/play/")).unwrap();
    assert!(
        checked.contains("Each link below contains the design's source.\nLink to"),
        "{checked}"
    );

    let played = say_with(&["run", "-"], &template()).exits(0).out;
    for (link, kind) in
        [(design, "design"), (played.split_whitespace().last().unwrap(), "protocol")]
    {
        let notice = format!("contains the {kind}'s source.");
        for command in ["run", "shrink"] {
            assert_eq!(say(&[command, link]).out.matches(&notice).count(), 1, "{command}");
        }
        for format in ["json", "rust-test"] {
            assert!(say(&["export", link, "--format", format]).exits(0).err.contains(&notice));
        }
        for format in ["svg", "animation"] {
            assert!(!say(&["export", link, "--format", format]).exits(0).out.contains("#/play/"));
        }
    }
    assert!(!say(&["run", "2pc-commit"]).out.contains("source"));
}

#[cfg(target_os = "linux")]
mod linux {
    use std::{
        fs,
        os::unix::fs::{PermissionsExt, symlink},
        path::Path,
        process::Command,
    };

    use crate::heard::{Heard, say};

    /// Runs a shell script in which `$0` is the program.
    fn shell(folder: &Path, script: &str) -> Heard {
        let arguments = ["-c", script, env!("CARGO_BIN_EXE_coordinator")];
        Command::new("sh").args(arguments).current_dir(folder).output().expect("sh runs").into()
    }

    #[test]
    fn a_failed_write_leaves_no_new_file_and_keeps_an_old_one() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("old.svg"), "old").unwrap();
        for command in [
            "export x1 --format svg --output old.svg",
            "lab new 2pc --output new.lab",
            "program new 2pc --output .",
        ] {
            shell(folder.path(), &format!("trap '' XFSZ; ulimit -f 1; exec \"$0\" {command}"))
                .is_refused_with(&["cannot write"]);
            assert_eq!(fs::read_dir(&folder).unwrap().count(), 1, "{command}");
        }
        assert_eq!(fs::read(folder.path().join("old.svg")).unwrap(), b"old");
    }

    #[test]
    fn an_export_reaches_every_hard_link_and_an_edit_refuses_one() {
        let folder = tempfile::tempdir().unwrap();
        let (one, other) = (folder.path().join("one"), folder.path().join("other"));
        let source = super::template() + "\n\n\n";
        fs::write(&one, &source).unwrap();
        fs::hard_link(&one, &other).unwrap();

        shell(folder.path(), "\"$0\" lab fmt one").is_refused_with(&["unchanged", "hard link"]);
        let export = "\"$0\" export x1 --output one --format";
        shell(folder.path(), &format!("trap '' XFSZ; ulimit -f 16; {export} svg"))
            .is_refused_with(&["cannot write"]);
        assert_eq!(fs::read_to_string(&one).unwrap(), source);

        for format in ["svg", "mermaid"] {
            shell(folder.path(), &format!("{export} {format}")).exits(0);
            let expected = say(&["export", "x1", "--format", format]).out;
            assert_eq!(fs::read_to_string(&other).unwrap(), expected);
        }
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 2);
    }

    #[test]
    fn an_export_replaces_a_writable_file_in_a_read_only_folder() {
        let folder = tempfile::tempdir().unwrap();
        let script = "echo old > a; chmod a-w .; \"$0\" export x1 --format mermaid --output a; chmod u+w .; cat a";
        assert_eq!(
            shell(folder.path(), script).out,
            say(&["export", "x1", "--format=mermaid"]).out
        );
    }

    #[test]
    fn a_replaced_file_keeps_its_extended_attributes() {
        use rustix::fs::{XattrFlags, getxattr, setxattr};

        let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
        let file = folder.path().join("a");
        fs::write(&file, super::template() + "\n\n\n").unwrap();
        setxattr(&file, "user.tag", b"red", XattrFlags::empty()).unwrap();
        for command in ["lab fmt a", "export x1 --format mermaid --output a"] {
            shell(folder.path(), &format!("\"$0\" {command}")).exits(0);
            let mut value = [0_u8; 3];
            assert_eq!(getxattr(&file, "user.tag", &mut value), Ok(3), "{command}");
            assert_eq!(&value, b"red");
        }
    }

    #[test]
    fn sarif_names_the_target_of_a_link_and_ends_every_region() {
        let folder = tempfile::tempdir().unwrap();
        let script = "mkdir real; ln -s real linked; echo 'steps: 1' > real/a.yaml; ln -s real/a.yaml b.yaml; \
            printf '\\0' > real/c.yaml; \"$0\" saga check --sarif b.yaml linked/c.yaml";
        let log = shell(folder.path(), script).exits(2).json();

        let results = log["runs"][0]["results"].as_array().unwrap();
        assert_eq!(results.len(), 2);
        for (result, uri) in results.iter().zip(["real/a.yaml", "real/c.yaml"]) {
            let location = &result["locations"][0]["physicalLocation"];
            assert_eq!(location["artifactLocation"]["uri"], uri);
            assert!(location["region"]["endColumn"].is_u64(), "{location}");
        }
    }

    #[test]
    fn a_folder_may_be_deeper_than_the_limit_on_open_files() {
        let folder = tempfile::tempdir().unwrap();
        let deepest = folder.path().join("a/".repeat(100));
        fs::create_dir_all(&deepest).unwrap();
        let saga = say(&["saga", "new", "order"]).exits(0).out;
        fs::write(deepest.join("order.saga.yaml"), saga).unwrap();

        shell(folder.path(), "ulimit -n 32; exec \"$0\" check a").exits(0);
    }

    #[test]
    fn a_search_to_which_the_system_refuses_memory_is_inconclusive() {
        let names = ["a", "b", "c", "d", "e", "f", "g", "h"];
        let jobs = names
            .map(|it| format!("saved {it} = 0 every \"{it}\" when {it} < 7 {{ {it} += 1 }}\n"));
        let sum = names.map(|it| format!("A.{it}")).join(" + ");
        let source =
            format!("design 1 \"A\"\nrole A {{\n{}}}\nalways \"r\": {sum} < 99\n", jobs.concat());
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("a.design"), source).unwrap();

        let script = "ulimit -v 150000; exec \"$0\" design check a.design --states 100000000";
        let out = shell(folder.path(), script).exits(3).out;
        assert!(out.contains("The states take over"), "{out}");
    }

    #[test]
    fn a_proof_and_its_tables_stop_before_the_system_refuses_memory() {
        let folder = tempfile::tempdir().unwrap();
        for check in ["2pc --unbounded --participants 6", "kv-snapshot --crashes 2"] {
            let script = format!("ulimit -v 150000; exec \"$0\" check {check}");
            let out = shell(folder.path(), &script).exits(3).out;
            assert!(out.contains("memory"), "{out}");
        }
    }

    #[test]
    fn an_export_writes_through_a_link_and_to_an_open_descriptor() {
        let folder = tempfile::tempdir().unwrap();
        let (link, file) = (folder.path().join("link"), folder.path().join("file"));
        symlink("file", &link).unwrap();
        let export = "\"$0\" export x1 --format mermaid --output";
        shell(folder.path(), &format!("umask 022; {export} link")).exits(0);
        assert!(link.is_symlink());
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o644);

        let once = fs::read_to_string(&file).unwrap();
        assert_eq!(shell(folder.path(), &format!("{export} /dev/stdout")).exits(0).out, once);
        shell(folder.path(), &format!("{export} /dev/stdout >> file")).exits(0);
        assert_eq!(fs::read_to_string(&file).unwrap(), once.repeat(2));
    }
}
