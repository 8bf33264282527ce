#![cfg(not(playground))]

use coordinator_engine::scenario::{Draft, Link};
use coordinator_learn::solution::MAX_SOURCE;

use super::{played::not_repeated, *};
use crate::{
    editor::{document::DocumentCommand, saved::Memory},
    run::model::run::Run,
};

const CONTENT: Content = Content::Saved(Slot { task: None, language: Language::Python });

fn after(storage: &'static Memory, actions: impl IntoIterator<Item = Action>) -> Rc<State> {
    actions.into_iter().fold(Rc::new(State::new(storage, &CONTENT)), Reducible::reduce)
}

#[test]
fn the_goal_is_reset_only_when_the_family_changes() {
    let mut state = State::new(Memory::new(), &CONTENT);
    state.settings.goal = Goal::Blocked;
    state.set_family(ProtocolFamily::AtomicCommit);
    assert_eq!(state.settings.goal, Goal::Blocked);
    state.set_family(ProtocolFamily::Saga);
    assert_eq!(state.settings.goal, Goal::Violated);
}

#[test]
fn previous_code_is_called_saved_only_if_it_is() {
    let storage = Memory::new();
    let notice = |source: &str| {
        after(storage, [Action::Replace(source.into())]).document.notice.clone().unwrap()
    };
    after(storage, [Action::Type("a".into())]);
    assert!(notice("b").starts_with("Your previous code is saved"));
    storage.quota.set(Some(0));
    let refused = after(storage, [Action::Replace("c".into())]);
    assert!(refused.is_current("b") && refused.document.notice.is_none());

    storage.values.borrow_mut().clear();
    let blocked = after(storage, [Action::Type("d".into()), Action::Replace("e".into())]);
    assert!(
        blocked
            .document
            .notice
            .as_ref()
            .unwrap()
            .starts_with("Your previous code could not be backed up")
    );
}

#[test]
fn oversized_code_is_not_replaced_even_if_the_stored_data_is_unreadable() {
    let (storage, code) = (Memory::new(), "x".repeat(MAX_SOURCE + 1));
    storage.write("coordinator-program-python", Some("{"));
    let state = after(storage, [Action::Type(code.clone()), Action::Replace("starter".into())]);
    assert!(state.is_current(&code));
    assert!(state.document.notice.as_ref().unwrap().starts_with("Your code is too large"));
}

#[test]
fn a_conflict_is_reported_once() {
    let storage = Memory::new();
    let stale = after(storage, []);
    after(storage, [Action::Type("other".into())]);
    let told = stale.reduce(Action::Type("mine".into()));
    assert!(told.document.notice.as_ref().unwrap().contains("another tab"));
    assert_eq!(told.reduce(Command::Document(DocumentCommand::Hush).into()).document.notice, None);
}

#[test]
fn only_an_edit_keeps_the_owner_of_a_program() {
    let storage = Memory::new();
    let first = after(storage, [Action::Type("first".into())]);
    let owner_after = |action| first.clone().reduce(action).owner();
    assert_eq!(owner_after(Action::Type("edited".into())), first.owner());
    assert_ne!(owner_after(Action::Replace("other".into())), first.owner());
    // Storage now holds the other text, as if another tab had copied a link.
    assert_ne!(owner_after(Command::Document(DocumentCommand::Refresh).into()), first.owner());
    assert_ne!(after(storage, []).owner(), after(storage, []).owner());
}

#[test]
fn the_run_of_a_replaced_program_keeps_its_owner() {
    let mut state = State::new(Memory::new(), &CONTENT);
    let recorded = Played::recorded(&Link::parse("2pc-coordinator-crash").unwrap());
    state.played = Some(Played { source: "copied".into(), ..recorded });
    let copied = Rc::new(state).reduce(Action::Replace("copied".into()));

    let restored = copied.clone().reduce(Action::Replace("mine".into()));
    assert_eq!(restored.owner_of("copied"), copied.owner());
    assert_ne!(restored.owner_of("mine"), copied.owner());
}

#[test]
fn pasting_over_a_program_changes_its_owner() {
    let copied = after(Memory::new(), [Action::Replace("copied\n".repeat(50).into())]);
    assert_ne!(copied.clone().reduce(Action::Type("mine\n".repeat(50))).owner(), copied.owner());
}

#[test]
fn pasting_a_similar_program_changes_the_owner_once() {
    let copied = after(Memory::new(), [Action::Replace("copied".into())]);
    let pasted = copied.clone().reduce(Action::PasteOver).reduce(Action::Type("copies".into()));
    assert_ne!(pasted.owner(), copied.owner());
    assert_eq!(pasted.clone().reduce(Action::Type("edited".into())).owner(), pasted.owner());
}

#[test]
fn a_late_result_has_the_owner_of_its_request() {
    for change in [Action::Type("edited".into()), Action::Replace("other".into())] {
        let sent = after(Memory::new(), [Action::Type("sent".into()), Action::Start(Work::Check)]);
        let changed = sent.clone().reduce(change).reduce(Action::Start(Work::Run));

        let recorded = Played::recorded(&Link::parse("2pc-coordinator-crash").unwrap());
        let mut shown = (*changed).clone();
        shown.played = Some(Played { source: "sent".into(), ..recorded });
        shown.update_owners(&changed, false);
        assert_eq!(shown.owner_of("sent"), sent.owner());
    }
}

#[test]
fn tasks_share_an_owner_only_with_each_other() {
    let owner = |task| {
        let slot = Slot { task, language: Language::Python };
        State::new(Memory::new(), &Content::Saved(slot)).owner()
    };
    assert_eq!(owner(Some(2)), owner(Some(7)));
    assert_ne!(owner(Some(2)), owner(None));
}

#[test]
fn missing_python_is_looked_up_again() {
    let error = Error { needs_python: true, ..Error::new("Download Python.") };
    let state = after(
        Memory::new(),
        [Action::Python(Python::Ready), Action::Finish("".into(), Err(error))],
    );
    assert_eq!(state.python, Python::Unknown);
    assert_eq!(state.reduce(Action::Python(Python::Ready)).error, None);
}

#[test]
fn a_run_reports_the_faults_that_it_does_not_repeat() {
    let like = Link::parse("2pc-coordinator-crash").unwrap().scenario;
    let with = |interventions| Run::of(&Draft { interventions, ..like.draft() }.build().unwrap());
    assert_eq!(not_repeated(&like, &Run::of(&like)), None);
    assert!(not_repeated(&like, &with(vec![])).unwrap().starts_with("This run leaves out"));
    let twice = with(vec![like.interventions[0].clone(); 2]);
    assert!(not_repeated(twice.scenario(), &twice).is_some());
}
