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
    assert_eq!((merged.documents(), merged.conflicts, merged.skipped.len()), (7, 0, 0));
}

#[test]
fn a_merge_loses_neither_side_and_a_second_one_changes_nothing() {
    let (to, file) = (profile("b"), export(profile("a").values()));
    let merged = import(to, &file);
    assert_eq!((merged.documents(), merged.conflicts), (7, 7));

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
fn a_run_that_would_be_hidden_is_reported_as_left_out() {
    let storage = Memory::new();
    let runs: Vec<String> = (1..MAX_RUNS).map(|nth| format!("{nth} title")).collect();
    storage.write(keys::RECENT_RUNS.name(), Some(&runs.join("\n")));
    let work = Values::from([(
        keys::RECENT_RUNS.name().into(),
        "1 title\nlast title\nexcess title\n".into(),
    )]);

    let merged = import(storage, &export(work));
    assert_eq!((merged.left_out, merged.others), (1, [Content::Runs].into()));
    assert!(storage.read(keys::RECENT_RUNS.name()).unwrap().ends_with("\nlast title\n"));
}

#[test]
fn an_answer_without_a_place_is_set_aside_once() {
    let storage = Memory::new();
    let own = (1..keys::MAX_ATTEMPTS).map(|nth| format!("#{nth} mine")).collect::<Vec<_>>();
    storage.write(keys::TASK_ATTEMPTS.name(), Some(&own.join("\n")));
    let file = export(Values::from([
        (keys::TASK_ATTEMPTS.name().into(), "#1 theirs\n#2 mine\n#last a\n#excess b".into()),
        (keys::OTHER_TASK_ATTEMPTS.name().into(), "#1 older\n#3 mine\n".into()),
    ]));

    assert_eq!(import(storage, &file).left_out, 0);
    let read = |key: keys::Key<'_>| storage.read(key.name()).unwrap();
    assert_eq!(read(keys::TASK_ATTEMPTS), own.join("\n") + "\n#last a\n");
    assert_eq!(read(keys::OTHER_TASK_ATTEMPTS), "#1 theirs\n#excess b\n#1 older\n");
    assert_eq!(import(storage, &file).entries, []);
}

#[test]
fn a_text_that_cannot_be_saved_is_exported_and_imported() {
    let oversized = "x".repeat(MAX_SOURCE + 1);
    for location in locations() {
        let (history, backups) = (location.history_key(), location.backups_key());
        for damaged in [vec![], vec![&history], vec![&backups], vec![&history, &backups]] {
            for source in ["on screen", &oversized] {
                let (from, to) = (Memory::new(), Memory::new());
                for key in &damaged {
                    from.write(key, Some("{ damaged"));
                }
                let mut document = SavedDocument::open(from, location.clone());
                document.edit(source, 0.0);
                let file = export(with_unsaved(from));
                UNSAVED.take();

                assert!(import(to, &file).skipped.is_empty());
                let all = texts(to, &location);
                assert!(all.contains(&document.text().to_string()), "{location:?} {damaged:?}");
                assert_eq!(all.contains(&"{ damaged".into()), !damaged.is_empty());
            }
        }
    }
}

#[test]
fn a_document_is_imported_without_its_unreadable_history() {
    let (from, to) = (profile("a"), Memory::new());
    let text = texts(from, &TASK).remove(0);
    from.write(&TASK.history_key(), Some("{"));
    assert_eq!(import(to, &export(from.values())).skipped, [TASK.history_key()].into());
    assert_eq!(texts(to, &TASK), [text]);
}

#[test]
fn an_unedited_starter_is_no_work_on_either_side() {
    for location in [Location::Stage("one".into()), TASK] {
        for (own, theirs, documents) in [("mine", "starter", 0), ("starter", "mine", 1)] {
            let (from, to) = (Memory::new(), Memory::new());
            SavedDocument::open(to, location.clone()).set(own.into());
            SavedDocument::open(from, location.clone()).set(theirs.into());

            let mut backup = Backup::parse(&export(from.values())).unwrap();
            assert!(backup.locations().contains(&location));
            backup.starters = vec![(location.clone(), Some("starter".into()))];
            let merged = backup.merge(&to.values(), 0.0).unwrap();
            assert!(to.write_all(&merged.entries));
            assert_eq!(texts(to, &location), ["mine"]);
            assert_eq!((merged.documents(), merged.conflicts), (documents, 0));
        }
    }
}

/// Saves a source in a new storage, later than any before it.
fn written(location: &Location, source: &str) -> &'static Memory {
    let storage = Memory::new();
    let text = location.with_source(&location.starter(), source.into());
    SavedDocument::open(storage, location.clone()).set(text);
    storage
}

/// Imports the work of `from` into a copy of `to`, and returns the sources of the document.
fn merged_sources(to: &Memory, from: &Memory, location: &Location) -> Vec<String> {
    let copy = Memory::new();
    copy.values.replace(to.values());
    let mut backup = Backup::parse(&export(from.values())).unwrap();
    backup.starters = vec![(location.clone(), Some("the starter".into()))];
    assert!(copy.write_all(&backup.merge(&copy.values(), 0.0).unwrap().entries));

    let source = |text: String| location.source(&text.into()).to_string();
    texts(copy, location).into_iter().map(source).collect()
}

#[test]
fn the_later_edit_opens_in_both_directions() {
    for location in locations() {
        let [old, new] = ["old", "new"].map(|source| written(&location, source));
        for (to, from) in [(old, new), (new, old)] {
            assert_eq!(merged_sources(to, from, &location), ["new", "old"], "{location:?}");
        }
    }
}

#[test]
fn work_beats_a_later_starter_that_differs_in_white_space() {
    for location in locations() {
        let starter = match location {
            Location::Saga => crate::editor::saved::examples().next().unwrap().source.into(),
            Location::Lab | Location::Design(_) => location.starter(),
            Location::Stage(_) | Location::Program(_) => "the starter".into(),
        };
        let work = written(&location, "work");
        for source in [starter.to_string(), starter.replacen('e', "e ", 1) + "\n"] {
            let later = written(&location, &source);
            for (to, from) in [(work, later), (later, work)] {
                assert_eq!(merged_sources(to, from, &location)[0], "work", "{location:?}");
            }
        }
    }
}

#[test]
fn a_passing_solution_beats_a_later_one_that_has_not_passed() {
    for location in [Location::Stage("one".into()), TASK] {
        let (passing, edited) = (written(&location, "passing"), written(&location, "first"));
        SavedDocument::open(passing, location.clone()).pass("passing");
        let mut document = SavedDocument::open(edited, location.clone());
        document.pass("first");
        document.edit("unchecked", 0.0);

        for later in [edited, written(&location, "failing")] {
            for (to, from) in [(passing, later), (later, passing)] {
                assert_eq!(merged_sources(to, from, &location)[0], "passing", "{location:?}");
            }
        }
    }
}

#[test]
fn an_imported_solution_keeps_its_pass_against_an_older_one() {
    let [old, new] = ["old", "new"].map(|source| {
        let storage = written(&TASK, source);
        SavedDocument::open(storage, TASK).pass(source);
        storage
    });
    let earlier = export(old.values());
    import(old, &export(new.values()));
    import(old, &earlier);
    assert_eq!(texts(old, &TASK)[0], "new");
}

#[test]
fn a_later_draft_of_a_task_that_was_solved_elsewhere_replaces_no_solution() {
    let (passing, draft) = (written(&TASK, "passing"), Memory::new());
    SavedDocument::open(passing, TASK).pass("passing");
    let later = json!({"source": "draft", "passed": true, "edited": 2_000_000_000_000_u64});
    draft.write(&TASK.key(), Some(&later.to_string()));
    for (to, from) in [(passing, draft), (draft, passing)] {
        assert_eq!(merged_sources(to, from, &TASK)[0], "passing");
    }
}

#[test]
fn the_open_text_stays_if_either_time_is_unknown() {
    for location in locations() {
        let (undated, dated) = (Memory::new(), written(&location, "dated"));
        let text = location.with_source(&location.starter(), "undated".into());
        let value = match location {
            Location::Program(_) => {
                json!({"source": *text, "passed": false, "edited": 0}).to_string()
            }
            _ => text.to_string(),
        };
        undated.write(&location.key(), Some(&value));

        assert_eq!(merged_sources(undated, dated, &location), ["undated", "dated"]);
        assert_eq!(merged_sources(dated, undated, &location), ["dated", "undated"]);
    }
}

#[test]
fn a_later_text_that_may_be_a_starter_replaces_no_work() {
    let (to, from) = (written(&TASK, "work"), written(&TASK, "unknown"));
    let mut backup = Backup::parse(&export(from.values())).unwrap();
    backup.starters = vec![(TASK, None)];
    assert_eq!(backup.merge(&to.values(), 0.0).unwrap().kept, [TASK]);

    let [one, two] = ["one", "two"].map(|name| Location::Stage(name.into()));
    let (to, from) = (written(&two, "work"), written(&one, "carried"));
    SavedDocument::open(from, one).move_to(two.clone(), "the starter", true, 0.0);
    assert_eq!(merged_sources(to, from, &two)[0], "work");
}

#[test]
fn a_version_says_what_has_replaced_it() {
    let location = Location::Design(None);
    let [oldest, to, newest] = ["oldest", "own", "newest"].map(|it| written(&location, it));
    for from in [oldest, newest] {
        import(to, &export(from.values()));
    }
    let mut document = SavedDocument::open(to, location.clone());
    for text in ["a file", &location.starter(), "last", "own"] {
        document.replace(text, 0.0);
    }

    let causes = document.versions.all().iter().map(|it| (&*it.text, it.cause.unwrap()));
    assert_eq!(
        causes.collect::<Vec<_>>(),
        [
            ("last", Cause::Version),
            ("a file", Cause::Template),
            ("newest", Cause::Text),
            ("own", Cause::Import),
            ("oldest", Cause::Outranked),
        ]
    );
}

fn undo(storage: &Memory) -> Vec<Location> {
    let (entries, restored) = Undo::load(storage).unwrap().revert(&storage.values(), 0.0).unwrap();
    assert!(storage.write_all(&entries) && Undo::load(storage).is_none());
    restored
}

#[test]
fn undo_restores_every_document_in_every_tab_and_keeps_the_imported_texts() {
    for to in [profile("b"), Memory::new()] {
        let (before, from) = (to.values(), profile("a"));
        let mut tabs = locations().map(|location| SavedDocument::open(to, location));
        let own = tabs.clone().map(|tab| tab.text().clone());
        import(to, &export(from.values()));
        assert!(Undo::between(&before, &to.values()).unwrap().store(to));
        tabs.iter_mut().for_each(SavedDocument::refresh);

        assert_eq!(undo(to).len(), 7);
        for (mut tab, own) in tabs.into_iter().zip(own) {
            tab.refresh();
            assert_eq!(*tab.text(), own);
            let (all, theirs) = (texts(to, &tab.location), texts(from, &tab.location));
            assert!(all[0] == *own && all.contains(&theirs[0]), "{:?}", tab.location);
            assert_ne!(tab.imported(), Some(Imported::Held));
            for key in [tab.location.key(), tab.location.time_key()] {
                assert_eq!(to.read(&key).as_ref(), before.get(&key));
            }
        }
        assert_eq!(progress(&to.values()).unwrap(), progress(&before).unwrap());
        assert_eq!(to.read("coordinator-check-lab").as_ref(), before.get("coordinator-check-lab"));
    }
}

#[test]
fn undo_restores_a_program_that_was_reset_whatever_was_typed_since() {
    let solved = r#"{"source":"solved","passed":true,"edited":5}"#;
    let released = format!(
        r#"{{"before":{{"version":1,"solved":[],"solutions":{{"task/1/python":{solved}}}}},
            "after":{{"version":1,"solved":[]}}}}"#
    );
    let current = Undo::between(&[(TASK.key(), solved.into())].into(), &Values::new());
    for change in [released, json!(current).to_string()] {
        let storage = written(&TASK, "the starter ");
        storage.write(keys::LAST_CHANGE.name(), Some(&change));
        assert_eq!(undo(storage), [TASK]);
        assert_eq!(texts(storage, &TASK), ["solved", "the starter "]);
        assert_eq!(storage.read(&TASK.key()).unwrap(), solved);
    }
}

#[test]
fn an_unedited_pattern_is_no_version() {
    let (storage, location) = (Memory::new(), Location::Design(None));
    let mut document = SavedDocument::open(storage, location.clone());
    for pattern in coordinator_design::PATTERNS {
        document.replace(pattern.fix, 0.0);
        for bug in pattern.bugs {
            document.replace(bug.source, 0.0);
        }
    }
    document.replace("mine", 0.0);
    assert_eq!(texts(storage, &location), ["mine"]);
}

#[test]
fn imports_add_unknown_stages_and_versions_only_up_to_their_limits() {
    let stages = |range: std::ops::Range<usize>| -> Values {
        range.map(|nth| (format!("{}{nth}", keys::STAGES.name()), "text".into())).collect()
    };
    let history = |range: std::ops::Range<usize>| -> Values {
        let versions: Vec<_> = range.map(|nth| Version::kept(&nth.to_string(), 0.0)).collect();
        [(TASK.history_key(), json!(versions).to_string())].into()
    };

    let kinds: [(&dyn Fn(_) -> Values, usize); 2] =
        [(&stages, MAX_UNKNOWN_STAGES), (&history, MAX_VERSIONS)];
    for (work, limit) in kinds {
        let storage = Memory::new();
        import(storage, &export(work(0..limit)));
        import(Memory::new(), &export(storage.values()));

        let one_more = Backup::parse(&export(work(limit..limit + 1))).unwrap();
        let refusal = one_more.merge(&storage.values(), 0.0).unwrap_err();
        assert!(refusal.to_string().contains(&format!("more than {limit} ")), "{refusal}");
    }
}

/// Browsers and files hold these values, so this test must never be changed to suit the code.
#[test]
fn the_first_format_of_the_export_and_of_its_keys_is_read() {
    let file = r##"{"solved":["tasks/saga#break-1"],"version":1,"work":{
        "coordinator-check-lab":"n=2&crashes=0&duplicates=1&goal=violated&votes=all",
        "coordinator-history-lab":"[{\"text\":\"replaced\",\"at\":3.0},{\"text\":\"cut\",\"at\":2.0,\"automatic\":true}]",
        "coordinator-history-program-task/1/python":"[{\"text\":\"passed\",\"at\":1.0,\"automatic\":true,\"passes\":[\"coordinator-program-task/1/python\"]}]",
        "coordinator-lab":"mine","coordinator-lab-program":"mine","coordinator-lab-stage":"",
        "coordinator-program-task/1/python":"{\"source\":\"code\",\"passed\":true,\"edited\":5}",
        "coordinator-task-attempts":"#1a 1b\n"}}"##;
    let storage = Memory::new();
    assert!(import(storage, file).skipped.is_empty());
    assert!(progress(&storage.values()).unwrap().has_solved("tasks/saga#break-1"));
    assert_eq!(storage.read(keys::OTHER_TASK_ATTEMPTS.name()).unwrap(), "#1a 1b\n");

    let versions = |location| SavedDocument::open(storage, location).versions;
    let (replaced, cut) = (Version::kept("replaced", 3.0), Version::snapshot("cut", 2.0));
    assert_eq!(versions(Location::Lab).all(), [replaced, cut]);
    let passed = Version { passes: [TASK.key()].into(), ..Version::snapshot("passed", 1.0) };
    assert_eq!(versions(TASK).all(), [passed]);
    assert_eq!([Location::Lab, TASK].map(|it| texts(storage, &it).remove(0)), ["mine", "code"]);

    let setup = crate::editor::stored_setup::read(storage, &Location::Lab);
    assert_eq!(setup.query(), "n=2&crashes=0&duplicates=1&goal=violated&votes=all");

    storage.write("coordinator-edited-lab-program", Some("1700000000000"));
    let edited = SavedDocument::open(storage, Location::Lab).metadata.edited;
    assert_eq!(edited.to_string(), "1700000000000");

    let marks = r#"{"coordinator-program-task/1/python":"free","coordinator-saga":"held"}"#;
    storage.write("coordinator-imported", Some(marks));
    assert_eq!(
        [TASK, Location::Saga].map(|it| Imported::of(storage, &it)),
        [Some(Imported::Free), Some(Imported::Held)]
    );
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
    assert_eq!(to.values(), from.values());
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
