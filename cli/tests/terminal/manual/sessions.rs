//! Follows each manual that has `console` blocks, in an empty folder, and compares the output. It needs Python.
//!
//! - In a `console` block, a line that starts with `$ ` is a command, and the following lines are its output.
//!   A line `[...]` stands for any lines, and `[...]` at the end of a line for the rest of that line.
//! - If the paragraph before a block ends with a file name in backticks and a colon, the block is saved as that file,
//!   or applied to it if it is a `diff`. An `sh` block is ignored.

use std::{env, fs, path::Path, process::Command};

use crate::heard::Heard;

const OMITTED: &str = "[...]";
/// The programs that a command may start with. Installations and downloads belong in `sh` blocks.
const PROGRAMS: [&str; 5] = ["coordinator", "cat", "echo", "grep", "mkdir"];

/// A reader of one page, at a terminal.
struct Reader<'a> {
    page: &'a str,
    folder: &'a Path,
    /// The exit status of the previous command, for `echo $?`.
    status: i32,
}

impl Reader<'_> {
    fn follow(&mut self, text: &str) {
        let parts: Vec<&str> = text.split("\n```").collect();
        for [prose, code] in parts.as_chunks::<2>().0 {
            let (language, block) = code.split_once('\n').unwrap_or_default();
            match (language, file_named(prose)) {
                ("console", _) => self.run_all(block),
                ("diff", Some(file)) => self.edit(file, block),
                ("diff", None) => panic!("{}: name the file before this edit:\n{block}", self.page),
                ("sh", _) | (_, None) => {}
                (_, Some(file)) => self.save(file, &format!("{block}\n")),
            }
        }
    }

    fn run_all(&mut self, block: &str) {
        let block = block.strip_prefix("$ ").expect("a console block starts with a command");
        for exchange in block.split("\n$ ") {
            let (line, expected) = exchange.split_once('\n').unwrap_or((exchange, ""));
            let actual = self.run(line);
            assert!(matches(expected, &actual), "{}: `{line}` prints:\n{actual}", self.page);
        }
    }

    fn run(&mut self, line: &str) -> String {
        let is_allowed = line.split(' ').next().is_some_and(|it| PROGRAMS.contains(&it));
        assert!(is_allowed, "{}: put `{line}` in an `sh` block", self.page);
        let programs = Path::new(env!("CARGO_BIN_EXE_coordinator")).parent().expect("it is a file");
        let output = Command::new("sh")
            .args(["-c", &format!("exec 2>&1; (exit {}); {line}", self.status)])
            .env("PATH", format!("{}:{}", programs.display(), env::var("PATH").unwrap_or_default()))
            .env_remove("COORDINATOR_BASE_URL")
            .current_dir(self.folder)
            .output();
        let heard = Heard::from(output.expect("the shell starts"));
        self.status = heard.status;
        heard.out
    }

    fn edit(&self, file: &str, diff: &str) {
        let without = |sign: char| -> String {
            let lines = diff.lines().filter(|line| !line.starts_with(sign));
            lines.flat_map(|line| [line.get(1..).unwrap_or_default(), "\n"]).collect()
        };
        let (old, new) = (without('+'), without('-'));
        let text = fs::read_to_string(self.folder.join(file)).expect(file);
        assert_eq!(text.matches(&old).count(), 1, "{}: {file} must have once:\n{old}", self.page);
        self.save(file, &text.replace(&old, &new));
    }

    fn save(&self, file: &str, text: &str) {
        let path = self.folder.join(file);
        fs::create_dir_all(path.parent().expect("it is in the folder")).expect(file);
        fs::write(path, text).expect(file);
    }
}

/// Returns the relative path with which a paragraph introduces a block.
fn file_named(prose: &str) -> Option<&str> {
    let name = prose.trim_end().strip_suffix("`:")?.rsplit('`').next()?;
    let is_plain = name.chars().all(|it| it.is_alphanumeric() || "./_-".contains(it));
    (is_plain && !name.starts_with('/') && !name.contains("..")).then_some(name)
}

fn matches(expected: &str, actual: &str) -> bool {
    let [expected, actual] = [expected, actual].map(|it| it.lines().collect::<Vec<_>>());
    lines_match(&expected, &actual)
}

fn lines_match(expected: &[&str], actual: &[&str]) -> bool {
    match (expected, actual) {
        ([], _) => actual.is_empty(),
        ([OMITTED, rest @ ..], _) => (0..=actual.len()).any(|at| lines_match(rest, &actual[at..])),
        (_, []) => false,
        ([pattern, rest @ ..], [line, others @ ..]) => {
            let start = pattern.strip_suffix(OMITTED);
            start.map_or(pattern == line, |it| line.starts_with(it)) && lines_match(rest, others)
        }
    }
}

#[test]
fn the_console_examples_in_the_manual_match_the_real_output() {
    let mut tutorials = 0;
    for entry in fs::read_dir("../docs").unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_none_or(|it| it != "md") {
            continue;
        }
        let text = fs::read_to_string(&path).unwrap();
        if text.contains("\n```console\n") {
            let page = path.file_name().unwrap().to_str().unwrap();
            let folder = tempfile::tempdir().unwrap();
            Reader { page, folder: folder.path(), status: 0 }.follow(&text);
            tutorials += usize::from(page.starts_with("tutorial-"));
        }
    }
    assert!(tutorials >= 3);
}

#[test]
fn a_console_example_may_omit_output_only_where_it_has_an_ellipsis() {
    for expected in ["one\ntwo\nthree", "[...]\nthree", "one\n[...]\ntwo\nth[...]"] {
        assert!(matches(expected, "one\ntwo\nthree\n"), "{expected}");
    }
    for expected in ["", "one\ntwo", "one\nthree", "o[...]", "[...]\ntwo", "[...]\nfour\n[...]"] {
        assert!(!matches(expected, "one\ntwo\nthree\n"), "{expected}");
    }
}
