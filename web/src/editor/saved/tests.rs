//! Tests each rule in every format.

use std::collections::BTreeMap;

use coordinator_learn::solution::{Language, MAX_SOURCE, Slot};

use super::*;

const PROGRAM: Location = Location::Program(Slot { task: None, language: Language::Python });

/// A location in an empty storage.
struct Site(&'static Memory, Location);

impl Site {
    /// Opens the document in a new tab, which knows only what is stored.
    fn tab(&self) -> SavedDocument {
        let unsaved = UNSAVED.take();
        let document = SavedDocument::open(self.0, self.1.clone());
        UNSAVED.set(unsaved);
        document
    }

    fn tab_with(&self, source: &str) -> SavedDocument {
        let mut document = self.tab();
        document.edit(source, 0.0);
        document
    }

    fn stored(&self) -> Vec<String> {
        sources(&self.tab())
    }
}

fn in_every_format(test: impl Fn(&Site)) {
    for location in [Location::Lab, Location::Stage("one".into()), PROGRAM, Location::Saga] {
        println!("{location:?}");
        UNSAVED.take();
        test(&Site(Memory::new(), location));
    }
}

/// Returns the source, followed by those of the backups.
fn sources(document: &SavedDocument) -> Vec<String> {
    let backups = document.versions.all().iter().map(|it| Rc::from(&*it.text));
    let texts = [document.text().clone()].into_iter().chain(backups);
    texts.map(|text| document.location.source(&text).to_string()).collect()
}

fn replace(document: &mut SavedDocument, source: &str) -> bool {
    document.replace(&document.location.with_source(document.text(), source.into()), 0.0)
}

fn long(name: &str) -> String {
    format!("{name} sends its vote\n").repeat(30)
}

#[test]
fn replaced_and_deleted_work_is_backed_up() {
    in_every_format(|site| {
        let mut tab = site.tab();
        assert!(!replace(&mut tab, "a"), "the starter is not work");
        assert!(replace(&mut tab, &long("b")));
        let edited = format!("new{}", &long("b")[40..]);
        tab.edit(&edited, 0.0);
        tab.edit(edited.trim_end(), 0.0);
        assert_eq!(site.stored(), [edited.trim_end(), "a"], "small edits evict no backup");
        tab.edit("", 0.0);
        assert_eq!(site.stored(), ["", edited.trim_end(), "a"]);
    });
}

#[test]
fn a_new_backup_is_kept_even_if_ten_others_have_later_times() {
    in_every_format(|site| {
        let mut tab = site.tab_with("mine");
        for number in 0..10 {
            tab.back_up(
                &tab.location.with_source(tab.text(), number.to_string().into()),
                2e12,
                Cause::Edit,
            );
        }
        tab.save();
        replace(&mut tab, "next");
        assert_eq!(site.stored()[..3], ["next", "mine", "9"]);
        assert_eq!(site.stored().len(), 12);
    });
}

#[test]
fn an_idle_tab_never_replaces_newer_work() {
    in_every_format(|site| {
        let mut idle = site.tab_with("old");
        let mut watching = site.tab();
        site.tab_with("new");
        idle.metadata.passed = true;
        idle.save();
        watching.refresh();
        assert_eq!([site.stored(), sources(&idle), sources(&watching)], [["new"]; 3]);
        assert_eq!((idle.notice, site.tab().metadata.passed), (None, site.1 == PROGRAM));
    });
}

#[test]
fn a_conflict_keeps_the_work_and_backups_of_both_tabs() {
    in_every_format(|site| {
        let mut stale = site.tab_with("first");
        replace(&mut site.tab_with("second"), "third");
        replace(&mut stale, "fourth");
        assert_eq!(stale.notice, Some(CONFLICT));
        assert_eq!(site.stored(), ["fourth", "third", "first", "second"]);
    });
}

/// Cuts some lines of a long source and pastes others, which makes a snapshot.
fn cut_and_paste(tab: &mut SavedDocument, round: usize) {
    let lines = format!("line {round:02} of the part that moves\n").repeat(8);
    tab.edit(&(long("a") + &lines), 0.0);
    tab.edit(&long("a"), 0.0);
}

#[test]
fn only_the_user_deletes_a_replaced_text() {
    in_every_format(|site| {
        let mut tab = site.tab_with("mine");
        replace(&mut tab, &long("a"));
        let mut other = site.tab();
        (0..15).for_each(|round| cut_and_paste(&mut tab, round));
        assert_eq!((site.stored().len(), site.stored().pop()), (12, Some("mine".into())));

        let mine = tab.versions.all()[10].text.as_str().into();
        tab.change_backups(&BackupChange::Delete(mine));
        replace(&mut other, "next");
        assert!(!site.stored().contains(&"mine".into()), "another tab does not bring it back");
    });
}

#[test]
fn a_text_that_is_pasted_over_is_kept_however_similar_the_next_one_is() {
    in_every_format(|site| {
        let mut tab = site.tab_with(&(long("a") + "mine"));
        tab.change_backups(&BackupChange::Keep);
        (0..15).for_each(|round| cut_and_paste(&mut tab, round));
        assert_eq!(site.stored().pop(), Some(long("a") + "mine"));
    });
}

#[test]
fn the_last_passing_solution_of_each_stage_is_kept() {
    let [_, one, two] = lab();
    one.tab_with("early").pass("early");
    one.tab_with("late").pass("late");
    let mut tab = two.tab_with("second");
    tab.pass("second");
    (0..15).for_each(|round| cut_and_paste(&mut tab, round));
    assert_eq!(one.stored()[11..], ["second", "late"]);
}

#[test]
fn a_replacement_is_refused_until_there_is_room_for_the_backup() {
    in_every_format(|site| {
        let mut tab = site.tab_with(&long("old"));
        replace(&mut tab, &long("a"));
        // There is room for the new text, but not for the backup as well.
        site.0.quota.set(Some(site.0.used()));
        assert!(!replace(&mut tab, &long("b")) && tab.has_refused && !site.0.has_unsaved.get());
        assert_eq!(
            [sources(&tab), site.stored()],
            [[long("a"), long("old")], [long("a"), long("old")]]
        );

        tab.change_backups(&BackupChange::Delete(tab.versions.all()[0].text.as_str().into()));
        assert!(replace(&mut tab, &long("b")) && !tab.has_refused);
        assert_eq!(site.stored(), [long("b"), long("a")]);
    });
}

#[test]
fn a_refused_edit_is_exported_and_is_saved_once_there_is_room() {
    in_every_format(|site| {
        let mut tab = site.tab_with("a");
        site.0.quota.set(Some(site.0.used()));
        tab.edit("a and more", 0.0);
        assert_eq!((&tab.status, site.0.has_unsaved.get()), (&Status::Refused, true));
        assert!(backup::export(backup::with_unsaved(site.0)).contains("a and more"));
        site.0.quota.set(None);
        assert_eq!(SavedDocument::open(site.0, site.1.clone()).status, Status::Saved);
        assert_eq!((site.stored(), site.0.has_unsaved.get()), (vec!["a and more".into()], false));
    });
}

#[test]
fn the_snapshots_of_any_document_make_room_only_for_a_write_that_succeeds() {
    in_every_format(|site| {
        let design = Site(site.0, Location::Design(None));
        let mut other = design.tab_with("kept");
        replace(&mut other, &long("a"));
        cut_and_paste(&mut other, 0);
        let mut tab = site.tab_with("b");
        site.0.quota.set(Some(site.0.used()));

        replace(&mut tab, &"x".repeat(9_000));
        assert_eq!((tab.has_refused, design.stored().len()), (true, 3));
        replace(&mut tab, "c");
        assert_eq!((tab.notice, site.stored()), (Some(EVICTED), vec!["c".into(), "b".into()]));
        assert_eq!(design.stored(), [long("a"), "kept".into()]);
    });
}

#[test]
fn unreadable_data_stays_until_the_user_deletes_it() {
    for key in [Location::backups_key, Location::history_key] {
        in_every_format(|site| {
            let key = key(&site.1);
            site.0.write(&key, Some("{"));
            let mut tab = site.tab_with("mine");
            assert_eq!(tab.status, Status::Unreadable("{".into()));
            assert_eq!((site.0.read(&key).as_deref(), site.0.has_unsaved.get()), (Some("{"), true));
            tab.delete_unreadable();
            tab.refresh();
            assert_eq!((tab.status, site.stored()), (Status::Saved, vec!["mine".into()]));
        });
    }
}

/// Tries every sequence of four steps by two tabs, in which each change overwrites the whole
/// source.
#[test]
#[cfg_attr(playground, ignore)]
fn work_is_always_in_storage_or_in_a_tab_that_reports_a_failure() {
    const STEPS: u32 = 7;
    let text = |step: u32| step.to_string().repeat(40);
    in_every_format(|site| {
        for sequence in 0..STEPS.pow(4) {
            let site = Site(Memory::new(), site.1.clone());
            let (mut tabs, mut written) = ([site.tab(), site.tab()], vec![]);
            for step in 0..4 {
                let choice = sequence / STEPS.pow(step) % STEPS;
                let tab = &mut tabs[choice as usize % 2];
                match choice / 2 {
                    0 => tab.edit(&text(step), 0.0),
                    1 => drop(replace(tab, &text(step))),
                    2 => tab.refresh(),
                    _ => site.0.quota.set(site.0.quota.get().xor(Some(site.0.used()))),
                }
                written.extend((choice < 2 || choice < 4 && !tab.has_refused).then(|| text(step)));
                let warned = tabs.iter().filter(|it| it.status != Status::Saved);
                let kept: Vec<_> = warned.flat_map(sources).chain(site.stored()).collect();
                assert!(written.iter().all(|it| kept.contains(it)), "{sequence}, step {step}");
            }
        }
    });
}

#[test]
fn an_oversized_program_does_not_cost_the_saved_one() {
    let site = Site(Memory::new(), PROGRAM);
    let mut tab = site.tab_with("saved");
    tab.edit(&"x".repeat(MAX_SOURCE + 1), 0.0);
    assert_eq!((&tab.status, site.stored()), (&Status::TooLarge, vec!["saved".into()]));
    assert_eq!(SavedDocument::open(site.0, PROGRAM).text(), tab.text());
    tab.edit("", 0.0);
    assert_eq!(site.stored(), ["", "saved"]);
}

#[test]
fn a_kept_backup_is_never_evicted() {
    in_every_format(|site| {
        let mut tab = site.tab_with(&long("a"));
        replace(&mut tab, "b");
        site.0.quota.set(Some(site.0.used()));
        tab.edit("bb", 0.0);
        assert_eq!((&tab.status, site.0.has_unsaved.get()), (&Status::Refused, true));
        assert_eq!(site.stored(), ["b", &long("a")]);
    });
}

#[test]
fn a_deletion_whose_backup_does_not_fit_is_reported_and_loses_nothing() {
    in_every_format(|site| {
        let mut tab = site.tab_with(&(long("a") + &long("b")));
        site.0.quota.set(Some(site.0.used()));
        let rest = long("a") + &long("b")[300..];
        tab.edit(&rest, 0.0);
        assert_eq!((&tab.status, site.0.has_unsaved.get()), (&Status::Refused, true));
        assert_eq!(site.stored(), [long("a") + &long("b")]);
        site.0.quota.set(None);
        tab.save();
        assert_eq!(site.stored(), [rest, long("a") + &long("b")]);
    });
}

#[test]
fn typing_neither_copies_nor_rewrites_the_backups() {
    let (site, data) = (Site(Memory::new(), Location::Saga), r#"[ {"text": "old", "at": 1} ]"#);
    site.0.write(&site.1.history_key(), Some(data));
    let mut tab = site.tab_with("a");
    let versions = tab.versions.clone();
    tab.edit("ab", 0.0);
    assert!(Rc::ptr_eq(&versions, &tab.versions));
    assert_eq!(site.0.read(&site.1.history_key()).unwrap(), data);
}

/// Returns the program outside the stages and two stages, in one storage.
fn lab() -> [Site; 3] {
    let storage = Memory::new();
    [Location::Lab, Location::Stage("1".into()), Location::Stage("2".into())]
        .map(|it| Site(storage, it))
}

fn leave_stage(tab: &mut SavedDocument) {
    tab.move_to(Location::Lab, &Location::Lab.starter(), true, 0.0);
}

#[test]
fn stages_and_the_program_outside_them_never_overwrite_each_other() {
    let [free, one, two] = lab();
    let mut tab = one.tab_with("solution");
    let mut other = free.tab_with("mine");
    tab.move_to(two.1.clone(), "starter", false, 0.0);
    other.refresh();
    assert_eq!(
        [one.stored(), two.stored(), sources(&other)],
        [["solution"], ["starter"], ["mine"]]
    );
    other.edit("newer", 0.0);
    leave_stage(&mut tab);
    assert_eq!([free.stored(), sources(&tab)], [["newer"]; 2]);
}

#[test]
fn the_program_of_an_earlier_release_outlasts_a_stage_in_another_tab() {
    let [free, one, _] = lab();
    free.0.write("coordinator-lab", Some("mine"));
    let (mut idle, mut tab) = (free.tab(), one.tab());
    for number in 0..12 {
        replace(&mut tab, &number.to_string());
    }
    leave_stage(&mut tab);
    idle.refresh();
    let texts = [idle, tab, SavedDocument::open_last(free.0)].map(|it| it.text().to_string());
    assert_eq!(texts, ["mine"; 3]);
}

#[test]
fn leaving_a_stage_neither_backs_it_up_nor_changes_what_another_tab_reopens() {
    let [free, one, two] = lab();
    let mut tab = one.tab_with("first");
    let mut other = two.tab_with("second");
    leave_stage(&mut tab);
    assert_eq!(sources(&tab), ["first"]);
    assert_eq!(SavedDocument::open_last(free.0).location, two.1);
    tab.move_to(two.1.clone(), "starter", false, 0.0);
    assert_eq!(two.stored(), ["second"]);
    leave_stage(&mut other);
    assert_eq!(SavedDocument::open_last(free.0).location, free.1);
}

#[test]
fn an_unsaved_stage_that_was_left_is_reopened_only_on_request() {
    let [free, one, _] = lab();
    free.0.quota.set(Some(0));
    let mut tab = one.tab_with("solution");
    leave_stage(&mut tab);
    assert!(free.0.has_unsaved.get());
    free.0.quota.set(None);
    tab.edit("mine", 0.0);
    assert!(!free.0.has_unsaved.get());
    let last = SavedDocument::open_last(free.0);
    assert_eq!((&last.location, sources(&last)), (&free.1, vec!["mine".into(), "solution".into()]));
    tab.move_to(one.1.clone(), "starter", false, 0.0);
    assert_eq!(one.stored()[0], "solution");
}

#[test]
fn a_tab_that_reads_during_a_write_never_sees_another_document() {
    /// Checks the documents of [`lab`] after each write.
    #[derive(Debug)]
    struct Watched(&'static Memory);
    impl Storage for Watched {
        fn read(&self, key: &str) -> Option<String> {
            self.0.read(key)
        }
        fn keys(&self) -> Vec<String> {
            self.0.keys()
        }
        fn write(&self, key: &str, value: Option<&str>) -> bool {
            let is_written = self.0.write(key, value);
            for Site(_, location) in lab() {
                let tab = Site(self.0, location).tab();
                assert!(!tab.has_text() || **tab.text() == format!("{:?}", tab.location), "{key}");
            }
            is_written
        }
        fn now(&self) -> f64 {
            0.0
        }
        fn set_unsaved(&self, _: bool) {}
    }
    let (storage, sites) = (&*Box::leak(Box::new(Watched(Memory::new()))), lab());
    for index in [1, 0, 1, 2, 1, 0, 2] {
        let location = &sites[index].1;
        SavedDocument::open(storage, location.clone()).set(format!("{location:?}").into());
    }
}

#[test]
fn released_data_is_read_whole_and_its_backups_count_as_kept() {
    let saga = r#"{"name":"a.yaml","source":"a","assumptions":"b","bounds":[2,3]}"#;
    let program =
        r#"{"source":"a","passed":true,"edited":5,"backups":[{"source":"b","edited":9}]}"#;
    let versions = r#"[{"text":"b","at":1.0}]"#;
    let storage = Memory::new();
    let values: BTreeMap<String, String> = [
        ("coordinator-lab", "a"),
        ("coordinator-lab-stage", "one"),
        ("coordinator-lab-versions", versions),
        ("coordinator-program-python", program),
        ("coordinator-saga", saga),
        ("coordinator-saga-versions", versions),
    ]
    .map(|(key, value)| (key.into(), value.into()))
    .into();
    storage.values.borrow_mut().clone_from(&values);
    assert_eq!(sources(&SavedDocument::open_last(storage)), ["a", "b"]);
    for location in [PROGRAM, Location::Saga] {
        assert_eq!(Site(storage, location).stored(), ["a", "b"]);
    }
    assert_eq!(*storage.values.borrow(), values);
    for site in [PROGRAM, Location::Saga].map(|it| Site(storage, it)) {
        let mut tab = site.tab();
        (0..15).for_each(|round| cut_and_paste(&mut tab, round));
        assert_eq!(site.stored()[11..], ["b"]);
        tab.change_backups(&BackupChange::Delete(tab.versions.all()[10].text.as_str().into()));
        assert_eq!(site.stored().len(), 11);
    }
    Site(storage, Location::Lab).tab_with("mine");
    assert_eq!(Site(storage, Location::Stage("one".into())).stored(), ["a", "b"]);

    let (draft, settings) =
        Draft::decode(r#"{"name":"","source":"a\r\n","assumptions":"","bounds":[200,1]}"#);
    assert_eq!((&*draft.source, settings.unwrap().bounds.steps), ("a\n", MAX_FAILURES));
    assert_eq!(&*Draft::from_text("{\"name\": 1").source, "{\"name\": 1");
}
