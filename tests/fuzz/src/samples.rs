//! Collects seeds and keywords from the files of the repository.

use std::{collections::BTreeSet, fs, path::Path};

use coordinator_engine::scenario::{Entry, LIBRARY, Scenario};

/// The maximum length of a dictionary entry, in bytes.
const MAX_KEYWORD: usize = 32;

/// Returns the text of each file with this extension at or below `path`, which is relative to the repository.
pub(crate) fn files(path: &str, extension: &str) -> Vec<String> {
    let mut pending = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)];
    let mut texts = Vec::new();
    while let Some(path) = pending.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            pending.extend(entries.flatten().map(|entry| entry.path()));
        } else if path.extension().is_some_and(|own| own == extension) {
            texts.extend(fs::read_to_string(&path));
        }
    }
    assert!(!texts.is_empty(), "`{path}` has no `.{extension}` files");
    texts.sort();
    texts
}

/// Returns each part of a text that lies between `start` and the next `end`.
pub(crate) fn between<'a>(text: &'a str, start: &str, end: &str) -> Vec<&'a str> {
    text.split(start).skip(1).filter_map(|rest| Some(rest.split_once(end)?.0)).collect()
}

/// Returns the short string literals in Rust sources, except those that a libFuzzer dictionary would have to escape.
pub(crate) fn keywords(sources: &[&str]) -> BTreeSet<String> {
    let source = sources.iter().flat_map(|path| files(path, "rs")).collect::<String>();
    let is_plain = |byte: u8| matches!(byte, b' '..=b'~') && byte != b'\\';
    let literals = source.lines().flat_map(|line| line.split('"').skip(1).step_by(2));
    literals
        .filter(|word| (1..=MAX_KEYWORD).contains(&word.len()) && word.bytes().all(is_plain))
        .map(String::from)
        .collect()
}

/// Returns the runs of the library, a run of each kind of program that the library lacks, and a script that uses all syntax.
pub(crate) fn scenarios() -> Vec<Scenario> {
    let programs =
        crate::lab::scenarios().chain(crate::wire::scenarios()).chain(crate::designs::scenarios());
    let script = "protocol: kv\nscript: cash = -$5, n = 3; T1: r(n for update) w(cash) \
        w(n = -n + 1 if cash - $2 <= n); T2: w(other = 7); order: T2 T1 T2";
    let script = Scenario::from_text(script).expect("it is valid");
    LIBRARY.iter().map(Entry::scenario).chain(programs).chain([script]).collect()
}
