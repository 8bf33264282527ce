use coordinator_learn::solution::Language;

use super::*;

/// Replaces the browser's storage and clock. Each test has its own, because it has its own thread.
pub(in super::super) mod solutions {
    use std::{
        cell::{Cell, RefCell},
        collections::BTreeMap,
    };

    use super::{Slot, Solution, Unreadable};

    thread_local! {
        static SAVED: RefCell<BTreeMap<String, Solution>> = RefCell::default();
        static TIME: Cell<u64> = const { Cell::new(0) };
        /// The maximum total length of a solution's sources.
        pub(crate) static ROOM: Cell<usize> = const { Cell::new(usize::MAX) };
        pub(crate) static IS_UNREADABLE: Cell<bool> = const { Cell::new(false) };
        pub(crate) static HAS_UNSAVED: Cell<bool> = const { Cell::new(false) };
    }

    pub(crate) fn load(slot: Slot) -> Result<Option<Solution>, Unreadable> {
        if IS_UNREADABLE.get() {
            return Err(Unreadable("{".into()));
        }
        Ok(SAVED.with_borrow(|saved| saved.get(&slot.name()).cloned()))
    }

    pub(crate) fn save(slot: Slot, solution: &Solution) -> bool {
        let backups: usize = solution.backups.iter().map(|backup| backup.source.len()).sum();
        let fits = solution.source.len() + backups <= ROOM.get();
        if fits {
            SAVED.with_borrow_mut(|saved| saved.insert(slot.name(), solution.clone()));
        }
        fits
    }

    pub(crate) fn delete(slot: Slot) {
        IS_UNREADABLE.set(false);
        SAVED.with_borrow_mut(|saved| saved.remove(&slot.name()));
    }

    pub(crate) fn set_unsaved(has_unsaved: bool) {
        HAS_UNSAVED.set(has_unsaved);
    }

    pub(crate) fn now() -> u64 {
        TIME.replace(TIME.get() + 1)
    }
}

pub(in super::super) const SLOT: Slot = Slot { task: None, language: Language::Python };

fn edited(source: &str) -> Document {
    let mut document = Document::load(SLOT);
    document.edit(source);
    document
}

fn saved() -> Solution {
    solutions::load(SLOT).unwrap().unwrap()
}

fn backups(solution: &Solution) -> Vec<&str> {
    solution.backups.iter().map(|backup| &*backup.source).collect()
}

#[test]
fn only_a_large_deletion_needs_a_backup() {
    let old = "self.send(src, \"YES\")\n".repeat(20);
    assert!(removes_most(&old, "") && removes_most(&old, "x"));
    assert!(!removes_most(&old, &format!("#{old}")) && !removes_most(&old, &old[..300]));
    assert!(!removes_most("short", ""));
}

#[test]
fn refused_code_is_reopened_and_saved_once_there_is_room() {
    solutions::ROOM.set(0);
    assert_eq!(edited("mine").status, Status::Refused);
    assert_eq!(Document::load(Slot { task: Some(1), ..SLOT }).source, None);
    assert_eq!(Document::load(SLOT).source.as_deref(), Some("mine"));
    assert!(solutions::HAS_UNSAVED.get());
    solutions::ROOM.set(4);
    assert_eq!(Document::load(SLOT).status, Status::Saved);
    assert_eq!((&*saved().source, solutions::HAS_UNSAVED.get()), ("mine", false));
}

#[test]
fn code_survives_the_size_limit_and_unreadable_data() {
    let large = "x".repeat(MAX_SOURCE + 1);
    assert_eq!(edited(&large).status, Status::TooLarge);
    assert_eq!(Document::load(SLOT).source.as_deref(), Some(&*large));
    solutions::IS_UNREADABLE.set(true);
    edited("mine");
    Document::load(SLOT).discard_unreadable();
    assert_eq!(saved().source, "mine");
}

#[test]
fn a_refused_save_is_retried_without_the_oldest_backups() {
    solutions::ROOM.set(2);
    let mut document = edited("a");
    document.replace("b");
    document.replace("c");
    assert_eq!((document.status, backups(&saved())), (Status::Saved, vec!["b"]));
    assert_eq!(backups(&Document::load(SLOT).solution), ["b", "a"]);
}

#[test]
fn a_pass_in_a_stale_tab_keeps_the_newer_source() {
    let mut stale = edited("old");
    edited("new");
    stale.pass();
    assert_eq!((&*saved().source, saved().passed), ("new", true));
}

#[test]
fn a_tab_adopts_saved_code_unless_it_has_an_unsaved_change() {
    let mut tab = edited("old");
    let mut other = Document::load(SLOT);
    other.edit("new");
    tab.refresh();
    assert_eq!(tab.source.as_deref(), Some("new"));
    solutions::ROOM.set(5);
    tab.edit("unsaved");
    other.edit("newer");
    tab.refresh();
    assert_eq!((tab.source.as_deref(), tab.has_conflict), (Some("unsaved"), false));
}

#[test]
fn a_conflict_keeps_the_code_and_backups_of_both_tabs() {
    let mut tab = edited("first");
    let mut other = edited("second");
    other.replace("third");
    tab.replace("fourth");
    assert!(tab.has_conflict);
    assert_eq!((&*saved().source, backups(&saved())), ("fourth", vec!["third", "second", "first"]));
}
