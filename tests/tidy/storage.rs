//! Every key of local storage is in the table that decides what a backup holds.
use crate::Complaint;
use crate::sources::{self, Source, code_of};

const TABLE: &str = "web/src/platform/keys.rs";
/// The only Rust file that opens local storage. Its functions accept only the table's keys.
const STORAGE: &str = "web/src/platform/storage.rs";

/// Reports each use of local storage that does not name a key of the table.
fn unlisted_keys(source: &Source, table: &str) -> Vec<Complaint> {
    let is_site = source.path.starts_with("web/") && source.is_code() && source.path != STORAGE;
    let is_listed = |rest: &str| {
        let key = rest.split_once("Item('").and_then(|(_, rest)| rest.split_once('\''));
        key.is_some_and(|(key, _)| table.contains(&format!(" = \"{key}\": ")))
    };
    let has_unlisted = |line: &str| {
        line.contains("local_storage()") || !line.split("localStorage").skip(1).all(is_listed)
    };

    let lines = source.lines().filter(|(_, line)| is_site && has_unlisted(code_of(line)));
    lines.map(|(line, _)| source.complaint(line, &format!("use a key of {TABLE}"))).collect()
}

fn table() -> String {
    sources::all().into_iter().find(|source| source.path == TABLE).expect("the file exists").text
}

#[test]
fn every_storage_key_is_work_or_a_preference() {
    let table = table();
    crate::check(|source| unlisted_keys(source, &table));
}

#[test]
fn a_new_key_is_found() {
    let table = table();
    for (file, text, count) in [
        ("a.js", "localStorage.getItem('coordinator-theme')", 0),
        ("a.js", "localStorage.setItem('coordinator-new', 'x')", 1),
        ("a.js", "localStorage[name] = 'x'", 1),
        ("a.rs", "window.local_storage()", 1),
    ] {
        let source = Source { path: format!("web/src/{file}"), text: text.into() };
        assert_eq!(unlisted_keys(&source, &table).len(), count, "{text}");
    }
}
