//! Tests the reducer in tabs that share a storage.

use coordinator_lab::TEMPLATES;
use yew::Reducible as _;

use super::*;
use crate::{
    editor::saved::{
        Memory,
        backup::{Backup, export},
    },
    pages::lab::state::Action,
};

fn act(tab: &mut Rc<State>, action: Action) {
    *tab = tab.clone().reduce(action);
}

/// Opens a URL as the page does, and delivers the stage that it asks for.
fn visit(tab: &mut Rc<State>, url: &str) {
    act(tab, Action::Open(lab::parse(url.trim_start_matches(crate::routes::LAB_PAGE))));
    let Some(open) = tab.stage.clone() else { return };
    let stage = Stage {
        title: String::new(),
        purpose: String::new(),
        start: "starter".into(),
        answer: String::new(),
        checks: vec![],
        mistakes: vec![],
        hints: vec![],
        after: None,
        next: None,
    };
    act(tab, Action::Begin(open.name, Ok(stage.into()), 0.0));
}

fn new_tab(storage: &'static Memory, url: &str) -> Rc<State> {
    let mut tab = Rc::new(State::load(storage));
    visit(&mut tab, url);
    tab
}

#[test]
fn a_reload_opens_the_document_of_its_own_tab() {
    let storage = Memory::new();
    let mut first = new_tab(storage, "#/lab/2pc");
    assert_eq!(first.own_address(), None);
    act(&mut first, Action::Adopt(0.0));
    let mut second = new_tab(storage, "#/stage/one");
    act(&mut second, Action::Type("solution".into(), 0.0));

    for tab in [first, second] {
        let reloaded = new_tab(storage, &tab.own_address().unwrap());
        assert_eq!(
            (reloaded.document.text(), reloaded.own_address()),
            (tab.document.text(), tab.own_address())
        );
    }
}

#[test]
fn a_link_stays_open_if_there_is_no_room_for_a_copy() {
    let storage = Memory::new();
    let mut tab = new_tab(storage, "#/lab/own");
    act(&mut tab, Action::Type("mine".into(), 0.0));
    storage.quota.set(Some(storage.used()));
    visit(&mut tab, "#/lab/3pc");
    act(&mut tab, Action::Adopt(0.0));
    assert!(tab.document.is_read_only() && tab.document.saved.has_refused);
    assert_eq!(&**tab.document.saved.text(), "mine");
}

/// Imports a backup whose protocol is `text`. Returns the text that the user had.
fn import(storage: &'static Memory, text: &str) -> Rc<str> {
    let (other, own) = (Memory::new(), SavedDocument::open(storage, Location::Lab));
    SavedDocument::open(other, Location::Lab).edit(text, 0.0);
    let backup = Backup::parse(&export(other.values())).unwrap();
    assert!(storage.write_all(&backup.merge(&storage.values(), 0.0).unwrap().entries));
    own.text().clone()
}

#[test]
fn each_replaced_document_can_be_restored_after_any_sequence() {
    let body = "a line of the user's protocol\n".repeat(30);
    for seed in 0..12_u64 {
        let mut random = seed;
        let mut below = |limit: u64| {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            usize::try_from((random >> 33) % limit).unwrap()
        };
        let storage = Memory::new();
        let mut tabs = [(); 2].map(|()| new_tab(storage, "#/lab/own"));
        let mut replaced = vec![];

        for step in 0..80 {
            let (tab, text) = (
                &mut tabs[below(2)],
                body.clone() + &format!("step {step} of an edit\n").repeat(12),
            );
            match below(12) {
                0 => {
                    act(tab, Action::LeaveStage);
                    replaced.push(tab.document.saved.text().clone());
                    act(tab, Action::Replace(TEMPLATES[below(3)].source.into(), 0.0));
                }
                1 => {
                    act(tab, Action::LeaveStage);
                    replaced.push(tab.document.saved.text().clone());
                    Rc::make_mut(tab).document.read(&text);
                    act(tab, Action::Adopt(0.0));
                }
                2 => replaced.push(import(storage, &text)),
                3 => visit(tab, ["#/stage/one", "#/stage/two", "#/lab/own"][below(3)]),
                4 => *tab = new_tab(storage, &tab.own_address().unwrap()),
                5 => act(tab, Action::Replay),
                _ => act(tab, Action::Type(text, 0.0)),
            }
        }

        replaced.retain(|text| text.starts_with(&body));
        assert!(replaced.len() > 3, "seed {seed}");
        let mut tab = new_tab(storage, "#/lab/own");
        for text in replaced {
            let versions = tab.document.saved.versions.clone();
            assert!(versions.all().iter().any(|it| it.text == *text), "seed {seed}: {text}");
            act(&mut tab, Action::Replace(text.clone(), 0.0));
            assert_eq!(*tab.document.text(), text);
        }
    }
}
