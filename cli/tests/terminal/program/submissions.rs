//! `program check --submissions`.

use std::{fs, path::Path};

use coordinator_program::{Language, Task};

use super::folder;
use crate::heard::{Heard, say};

/// Writes files into a new folder.
fn class(name: &str, files: &[(&str, &str)]) -> std::path::PathBuf {
    let class = folder(name);
    for (name, text) in files {
        fs::create_dir_all(class.join(name).parent().unwrap()).unwrap();
        fs::write(class.join(name), text).unwrap();
    }
    class
}

fn grade(class: &Path, flags: &str) -> Heard {
    let words = ["program", "check", "--task", "1", "--submissions", class.to_str().unwrap()];
    say(&words.into_iter().chain(flags.split_whitespace()).collect::<Vec<_>>())
}

#[test]
fn each_submission_is_graded_alone_in_a_copy_with_our_kit() {
    let task = Task::numbered(1).unwrap();
    let [python, javascript] = [Language::Python, Language::JavaScript].map(|it| task.answer(it));
    let writes = format!("{python}\n").replacen(
        "from coordinator",
        "open('litter', 'w')\nfrom coordinator",
        1,
    );
    assert!(writes.contains("litter"));
    let class = class(
        "class",
        &[
            ("ann/task1/main.py", &writes),
            ("ann/task1/coordinator.py", "raise SystemExit('their kit')"),
            ("ann/task1/coordinator/__init__.py", "raise SystemExit('their package')"),
            ("bo.mjs", javascript),
            ("cy/main.py", task.starter(Language::Python)),
            ("di.py", "raise ValueError('no idea')"),
            ("ed.zip", "PK"),
            ("fay/old/main.py", python),
            ("fay/main.py", python),
            (".DS_Store", ""),
        ],
    );

    let json = grade(&class, "--json --reply-timeout 120 --greeting-timeout 120").exits(1).json();
    let rows = json["submissions"].as_array().unwrap();
    let expected = [
        ("ann", "pass", ""),
        ("bo.mjs", "pass", ""),
        ("cy", "fail", "`"),
        ("di.py", "error", "ValueError: no idea"),
        ("ed.zip", "error", "Unpack"),
        ("fay", "error", "Remove one"),
    ];
    assert_eq!(rows.len(), expected.len());
    for (row, (name, status, details)) in rows.iter().zip(expected) {
        assert!(row["name"] == name && row["check_status"] == status, "{row}");
        assert!(row["details"].as_str().unwrap().contains(details), "{row}");
    }
    assert!(!class.join("ann/task1/litter").exists() && !Path::new("litter").exists());
}

#[test]
fn a_submission_that_hangs_gets_a_row() {
    let class = class("class-hangs", &[("ann.py", "import sys\nsys.stdin.read()")]);
    for (flag, reason) in [("greeting", "did not send its greeting"), ("submission", "did not end")]
    {
        let table = grade(&class, &format!("--{flag}-timeout 1")).exits(1).out;
        assert!(table.starts_with("Fail. Submissions that solve task 1: 0 of 1."), "{table}");
        assert!(table.contains("  ann.py      Error   0 of ") && table.contains(reason), "{table}");
    }
}

#[test]
fn a_folder_without_submissions_and_a_command_beside_it_are_refused() {
    let empty = folder("class-empty");
    grade(&empty, "").is_refused_with(&["has no submissions"]);
    grade(&empty.join("none"), "").is_refused_with(&["cannot read the folder"]);
    grade(&empty, "-- python3 main.py").is_refused_with(&["--submissions"]);
    assert!(say(&["program", "check", "--help"]).out.contains("There is no sandbox"));
}
