#![cfg(test)]

use coordinator_core::scenario::MAX_TITLE;
use coordinator_saga::{Assumptions, Verdict, check, read};
use coordinator_worker::{
    messages::Reply,
    saga::{Answer as SagaAnswer, MachineResult},
};

use super::*;
use crate::pages::lab::saved::Memory;

/// A saga that is safe until two attempts at a compensation fail.
const FRAGILE: &str = "version: 1
defaults: { timeout: 30s, retries: 1, idempotent: true }
steps:
  Reserve: { compensation: Release }
  Pay: { compensation: Refund }
";

fn higher() -> Bounds {
    Bounds { compensations: 2, ..Bounds::default() }
}

/// Answers in place of the worker.
fn answer(state: &mut State, source: &str) {
    let saved = Assumptions::default();
    let answer = read(source, &saved).map_or_else(SagaAnswer::BadDefinition, |document| {
        let definition = document.machines[0].workflow().map(|it| it.definition().clone());
        let report = check(&document, state.bounds).machines.remove(0);
        let machines = vec![MachineResult { definition, report, is_pending: false }];
        SagaAnswer::Read { format: Some(document.format), saved, machines }
    });
    let reply = Reply::Saga { json: serde_json::to_string(&answer).unwrap(), ended: true };
    state.update(Action::Heard(state.check.revision, Box::new(Ok(reply))));
}

fn type_in(state: &mut State, source: &str) {
    state.update(Action::Type(source.into()));
    answer(state, source);
}

fn with_defects(storage: &'static Memory) -> State {
    let mut state = State::load(storage);
    state.update(Action::SetBounds(higher()));
    type_in(&mut state, FRAGILE);
    state
}

fn verdict(state: &State) -> Verdict {
    state.check.machine().unwrap().report.verdict
}

#[test]
fn the_bounds_survive_a_reload_and_another_tab_checks_the_new_source() {
    let storage = Memory::new();
    let mut idle = State::load(storage);
    assert_eq!(verdict(&with_defects(storage)), Verdict::Defects);
    assert_eq!(State::load(storage).bounds, higher());
    idle.update(Command::Refresh.into());
    assert_eq!((&*idle.draft.source, idle.check.revision), (FRAGILE, 1));
}

#[test]
fn results_are_discarded_when_another_tab_changes_the_file_or_its_assumptions() {
    for (name, assumptions) in [(Some("other.yaml"), ""), (None, "version: 1")] {
        let storage = Memory::new();
        let mut idle = with_defects(storage);
        let draft = Draft::new(name.unwrap_or(&idle.draft.name), FRAGILE);
        let draft = Draft { assumptions: assumptions.into(), ..draft };
        State::load(storage).update(Action::Replace(draft.clone()));
        idle.update(Command::Refresh.into());
        assert!(idle.check.machine().is_none() && idle.played.is_none());
        assert_eq!(idle.draft, draft);
    }
}

#[test]
fn a_link_is_checked_with_bounds_that_cover_its_run() {
    let mut state = with_defects(Memory::new());
    let link = Link::new(state.played.as_ref().unwrap().exported().scenario().clone());
    state.update(Action::SetBounds(Bounds::default()));
    state.update(Action::Open(Content::Run(link.into())));
    assert_eq!(state.bounds, higher());

    let mut lowered = state.clone();
    lowered.update(Action::SetBounds(Bounds::default()));
    answer(&mut lowered, FRAGILE);
    assert_eq!(verdict(&lowered), Verdict::Passed);
    assert!(lowered.played.unwrap().is_unreported_violation());

    answer(&mut state, FRAGILE);
    assert_eq!(state.check.finding, Some(0));
    assert!(!state.played.as_ref().unwrap().is_unreported_violation());
    state.update(Action::SetBounds(Bounds { steps: 3, ..higher() }));
    state.update(Action::Open(Content::Saved));
    assert_eq!(state.bounds, Bounds::default());
}

#[test]
fn an_edit_keeps_the_selected_finding() {
    let mut state = with_defects(Memory::new());
    state.update(Action::SelectFinding(Some(1)));
    let before = state.check.selected_finding().unwrap().clone();
    type_in(&mut state, "steps: [");
    // This changes the message, but not the state at fault.
    let renamed = FRAGILE.replace("Reserve", "Hold");
    for source in [FRAGILE, &renamed] {
        type_in(&mut state, &format!("# A comment.\n{source}"));
        let after = state.check.selected_finding().unwrap();
        assert_eq!((after.kind, after.line), (before.kind, before.line + 1));
        assert_eq!(after.message == before.message, source == FRAGILE);
        assert_eq!(state.check.finding, Some(1));
    }
}

#[test]
fn an_exported_run_has_its_finding_as_the_title() {
    let mut state = with_defects(Memory::new());
    type_in(&mut state, &FRAGILE.replace("Re", &"Long".repeat(12)));
    let title = state.played.as_ref().unwrap().exported().title();
    assert_eq!(title.chars().count(), MAX_TITLE);
    assert!(
        state.check.selected_finding().unwrap().message.starts_with(title.trim_end_matches('…'))
    );
}

#[test]
fn replacing_a_definition_of_the_user_can_be_undone() {
    let mut state = State::load(Memory::new());
    let mine = Draft::new("mine.yaml", FRAGILE);
    state.update(Action::Replace(mine.clone()));
    assert_eq!(state.notice, None);
    state.update(Action::Replace(Draft::unnamed("a\nb")));
    assert!(state.notice.as_ref().unwrap().starts_with("Replaced mine.yaml."));
    assert_eq!(state.offer, Some(Offer::Undo(mine)));
    state.update(Command::Say("Saved.".into()).into());
    assert_eq!(state.offer, None);
}

#[test]
fn kept_assumptions_are_announced_and_can_be_reset() {
    let mut state = State::load(Memory::new());
    let open = |source, assumptions| Action::OpenFiles {
        definition: Some(Draft::new("a.json", source)),
        assumptions,
    };
    state.update(open("{}", Some("version: 1".into())));
    assert_eq!(state.offer, None);
    state.update(open("{ }", None));
    assert!(state.notice.as_ref().unwrap().ends_with("Kept your assumptions for this file name."));
    assert_eq!((&*state.draft.assumptions, &state.offer), ("version: 1", &Some(Offer::Reset)));
    state.update(Action::ResetAssumptions);
    assert_eq!((&*state.draft.assumptions, &state.notice), ("", &None));
}
