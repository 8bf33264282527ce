use std::{fs, path::Path};

use coordinator_learn::solution::{Language, MAX_SOURCE, Slot};

use super::*;
use crate::editor::saved::{Memory, SavedDocument};

const TASK: Location = Location::Program(Slot { task: Some(1), language: Language::Python });

fn locations() -> [Location; 7] {
    let own = Location::Program(Slot { task: None, language: Language::JavaScript });
    let (stage, pattern) = (Location::Stage("one".into()), Location::Design(Some("inbox")));
    [Location::Lab, stage, TASK, own, Location::Saga, Location::Design(None), pattern]
}

/// Returns a storage with every kind of work, in which each value contains `owner`.
fn profile(owner: &str) -> &'static Memory {
    let storage = Memory::new();
    for location in locations() {
        let mut document = SavedDocument::open(storage, location.clone());
        for age in ["old", "new"] {
            let source = format!("{owner} {age} {location:?} \0\u{fffd}").into();
            document.replace(&location.with_source(&location.starter(), source), 1.0);
        }
    }
    SavedDocument::open(storage, TASK).pass(&format!("{owner} passed"));

    let record =
        format!(r#"{{"version":1,"solved":["{owner}"],"challenges":{{"{owner}":"solved"}}}}"#);
    storage.write(keys::PROGRESS.name(), Some(&record));
    for key in [keys::LAST_TASK, keys::PATH, keys::TASK_DRAFT] {
        storage.write(key.name(), Some(owner));
    }
    for key in [keys::RECENT_RUNS, keys::TASK_ATTEMPTS, keys::OTHER_TASK_DRAFTS] {
        storage.write(key.name(), Some(&format!("{owner} line\n")));
    }
    storage.write("coordinator-check-lab", Some(owner));
    storage
}

fn import(storage: &Memory, file: &str) -> Merged {
    let merged = Backup::parse(file).unwrap().merge(&storage.values(), 2.0).unwrap();
    assert!(storage.write_all(&merged.entries));
    merged
}

/// Returns a document's text and those of its versions.
fn texts(storage: &'static Memory, location: &Location) -> Vec<String> {
    let document = SavedDocument::open(storage, location.clone());
    let versions = document.versions.all().iter().map(|it| it.text.clone());
    [document.text().to_string()].into_iter().chain(versions).collect()
}

#[test]
fn a_fresh_profile_gets_every_key_but_the_preferences() {
    let (from, to) = (profile("a"), Memory::new());
    let mut work = from.values();
    from.write(keys::THEME.name(), Some("dark"));
    from.values.borrow_mut().insert("another-site".into(), "secret".into());
    let held = r#"{"coordinator-program-task/1/python":"held","coordinator-saga":"held"}"#;
    work.insert(keys::IMPORTED.name().into(), held.into());
    to.quota.set(Some(work.values().map(String::len).sum()));

    let merged = import(to, &export(from.values()));
    assert_eq!(to.values(), work);
    assert_eq!((merged.documents, merged.conflicts, merged.skipped.len()), (7, 0, 0));
}

#[test]
fn a_merge_loses_neither_side_and_a_second_one_changes_nothing() {
    let (to, file) = (profile("b"), export(profile("a").values()));
    let merged = import(to, &file);
    assert_eq!((merged.documents, merged.conflicts), (7, 7));

    for owner in ["a", "b"] {
        let side = profile(owner);
        for location in locations() {
            let both = texts(to, &location);
            assert!(texts(side, &location).iter().all(|it| both.contains(it)), "{location:?}");
        }
        let record = progress(&to.values()).unwrap();
        assert!(record.has_solved(owner) && record.mark(owner).is_some());
    }
    let read = |key: keys::Key<'_>| to.read(key.name()).unwrap();
    assert_eq!([keys::TASK_DRAFT, keys::OTHER_TASK_DRAFTS].map(read), ["b", "b line\na\na line\n"]);
    assert_eq!([keys::LAST_TASK, keys::TASK_ATTEMPTS].map(read), ["a", "b line\na line\n"]);
    assert_eq!(to.read("coordinator-check-lab").unwrap(), "a");
    assert_eq!(import(to, &file).entries, []);
}

#[test]
fn an_answer_or_a_run_that_would_be_hidden_is_reported_as_left_out() {
    let storage = Memory::new();
    let runs: Vec<String> = (1..MAX_RUNS).map(|nth| format!("{nth} title")).collect();
    storage.write(keys::RECENT_RUNS.name(), Some(&runs.join("\n")));
    storage.write(keys::TASK_ATTEMPTS.name(), Some("#1 mine"));
    let work = Values::from([
        (keys::RECENT_RUNS.name().into(), "1 title\nlast title\nexcess title\n".into()),
        (keys::TASK_ATTEMPTS.name().into(), "#1 theirs".into()),
    ]);

    let merged = import(storage, &export(work));
    assert_eq!((merged.left_out, merged.others), (2, [Content::Runs].into()));
    assert!(storage.read(keys::RECENT_RUNS.name()).unwrap().ends_with("\nlast title\n"));
    assert_eq!(storage.read(keys::TASK_ATTEMPTS.name()).unwrap(), "#1 mine");
}

#[test]
fn an_old_backup_does_not_reopen_a_text_that_was_replaced_since() {
    let storage = profile("a");
    let file = export(storage.values());
    SavedDocument::open(storage, Location::Lab).replace("later", 3.0);
    assert_eq!(import(storage, &file).entries, []);
}

#[test]
fn an_export_of_any_size_can_be_imported() {
    let (from, to) = (Memory::new(), Memory::new());
    let mut document = SavedDocument::open(from, TASK);
    for letter in 'a'..='l' {
        document.replace(&format!("{letter}{}", "\u{1}".repeat(MAX_SOURCE - 1)), 1.0);
    }
    let file = export(from.values());
    assert!(file.len() > 5_000_000);
    import(to, &file);
    assert!(to.write(keys::IMPORTED.name(), None));
    assert!(to.values() == from.values());
}

#[test]
fn unknown_and_unreadable_data_is_reported_and_overwrites_nothing() {
    let storage = profile("a");
    storage.write(&Location::Saga.history_key(), Some("{"));
    let work = json!({
        "coordinator-saga": "theirs",
        "coordinator-program-task/1/python": "{",
        "coordinator-program-task/16/python": "{}",
        "coordinator-theme": "dark",
        "coordinator-learn": "{",
        "another-site": "x",
    });
    let merged = import(storage, &json!({ "version": 1, "solved": [], "work": work }).to_string());
    assert_eq!((merged.entries.len(), merged.skipped.len()), (0, 6));

    for file in ["", "[]", "{}", r#"{"version":2}"#, r#"{"version":1,"solved":[],"work":{"a":1}}"#]
    {
        assert!(Backup::parse(file).is_err(), "{file}");
    }
}

#[test]
fn a_link_changes_no_document() {
    let link = Backup::parse_link(&export(profile("a").values())).unwrap();
    let entries = link.merge(&Values::new(), 0.0).unwrap().entries;
    assert!(entries.iter().map(|(key, _)| key).eq([keys::PROGRESS.name()]));
}

/// Returns the JSON file with this name of each release that has one.
fn released(name: &str) -> Vec<Value> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored_data");
    let files = fs::read_dir(folder).unwrap().map(|release| release.unwrap().path().join(name));
    let texts: Vec<_> = files.filter_map(|file| fs::read_to_string(file).ok()).collect();
    assert!(texts.len() > 10);
    texts.iter().map(|text| serde_json::from_str(text).unwrap()).collect()
}

#[test]
fn every_released_progress_file_is_imported_whole() {
    for mut file in released("coordinator-progress.json") {
        let storage = Memory::new();
        assert!(import(storage, &file.to_string()).skipped.is_empty());

        file.as_object_mut().unwrap().remove("work");
        let programs =
            file.as_object_mut().unwrap().remove("solutions").unwrap_or_else(|| json!({}));
        for (name, program) in programs.as_object().unwrap() {
            let stored = storage.read(&solutions::key(name)).unwrap();
            assert_eq!(serde_json::from_str::<Value>(&stored).unwrap(), *program);
        }
        assert_eq!(json!(progress(&storage.values()).unwrap()), file);
    }
}

#[test]
fn the_storage_of_every_release_is_in_the_table_and_moves_whole() {
    for site in released("site.json") {
        let (from, to) = (Memory::new(), Memory::new());
        for (key, value) in site["local"].as_object().unwrap() {
            from.write(key, value.as_str());
        }
        assert!(import(to, &export(from.values())).skipped.is_empty());
        for location in from.keys().iter().filter_map(|key| Location::of_key(key)) {
            assert_eq!(texts(to, &location), texts(from, &location), "{location:?}");
        }
    }
}
