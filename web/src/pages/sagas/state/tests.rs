#![cfg(not(playground))]
#![cfg(test)]

use coordinator_engine::scenario::MAX_TITLE;
use coordinator_saga::{TEMPLATES, TaskRole, Verdict};
use coordinator_worker::JobQueue;

use super::*;
use crate::{
    editor::{
        document::{DocumentCommand, Revision},
        saved::Memory,
    },
    pages::sagas::{
        check::Problem,
        headline::{self, Tone},
        played,
    },
    routes::{lab::Opened, saga::Content},
};

/// A saga that is safe until two attempts at a compensation fail.
const FRAGILE: &str = "version: 1
defaults: { timeout: 30s, retries: 1, idempotent: true }
steps:
  Reserve: { compensation: Release }
  Pay: { compensation: Refund }
";

/// A saga that is sound only if `Frob` has no effect.
const OPEN: &str = r#"{"StartAt": "Frob", "States": {
  "Frob": {"Type": "Task", "Resource": "${Frob}", "TimeoutSeconds": 5, "Next": "ReserveStock"},
  "ReserveStock": {"Type": "Task", "Resource": "${Reserve}", "TimeoutSeconds": 5, "End": true,
    "Catch": [{"ErrorEquals": ["States.ALL"], "ResultPath": null, "Next": "ReleaseStock"}]},
  "ReleaseStock": {"Type": "Task", "Resource": "${Release}", "TimeoutSeconds": 5, "Next": "Failed",
    "Retry": [{"ErrorEquals": ["States.ALL"]}]},
  "Failed": {"Type": "Fail"}}}"#;

fn without_outage(compensations: u8) -> Settings {
    let mut settings = Settings::default();
    (settings.bounds.compensations, settings.outage) = (compensations, false);
    settings
}

/// Runs the worker's check of the current revision.
fn answer(state: &mut State) {
    for reply in JobQueue::replies(request::Saga { input: state.input(), settings: state.settings })
    {
        state.update(Action::Heard(state.document.revision(), Box::new(reply)));
    }
}

fn perform(state: &mut State, action: Action) {
    state.update(action);
    answer(state);
}

fn type_in(state: &mut State, source: &str) {
    perform(state, Action::Type(source.into()));
}

fn opened(source: &str) -> State {
    let mut state = State::load(Memory::new());
    perform(&mut state, Action::Replace(Draft::unnamed(source)));
    state
}

fn with_defects(storage: &'static Memory) -> State {
    let mut state = State::load(storage);
    state.update(Action::Replace(Draft::unnamed(FRAGILE)));
    perform(&mut state, Action::Configure(without_outage(2)));
    state
}

/// Opens a shared URL in another browser.
fn received(url: &str) -> State {
    let fragment = &url[url.find('#').unwrap()..];
    let Opened::Saga(content) = routes::lab::parse(fragment) else { panic!("{url}") };
    let mut state = State::load(Memory::new());
    perform(&mut state, Action::Open(content));
    state
}

fn without_attachment(url: &str) -> &str {
    url.split('?').next().unwrap()
}

fn verdict(state: &State) -> Verdict {
    state.check.machine().unwrap().review.verdict
}

#[test]
fn the_settings_survive_a_reload_and_another_tab_checks_the_new_source() {
    let storage = Memory::new();
    let mut idle = State::load(storage);
    assert_eq!(idle.front, Pane::Start);
    assert_eq!(verdict(&with_defects(storage)), Verdict::Defects);
    assert_eq!(State::load(storage).settings, without_outage(2));
    idle.update(Command::Document(DocumentCommand::Refresh).into());
    assert_eq!((&*idle.draft.source, idle.front), (FRAGILE, Pane::Findings));
    assert_ne!(idle.document.revision(), Revision::default());
}

#[test]
fn an_edited_example_loses_its_name_but_a_file_keeps_it() {
    let mut state = State::load(Memory::new());
    state.update(Action::Replace(Draft::of_template(&TEMPLATES[1])));
    for (source, name) in [("", "saga.yaml"), (OPEN, "saga.json")] {
        state.update(Action::Type(source.into()));
        assert_eq!((&*state.draft.name, state.front), (name, Pane::Findings));
        assert_eq!(Draft::from_text(state.document.saved.text()), state.draft);
    }
    state.update(Action::Replace(Draft::new(TEMPLATES[1].file_name, FRAGILE)));
    state.update(Action::Type(OPEN.into()));
    assert_eq!(&*state.draft.name, TEMPLATES[1].file_name);
}

#[test]
fn a_fix_can_be_undone_and_applies_only_to_its_own_source() {
    let source = TEMPLATES[1].source;
    let mut state = opened(source);
    perform(&mut state, Action::Answer("an alarm watches failed executions".into(), Some(true)));
    let mut edited = state.clone();
    perform(&mut state, Action::ApplyFix(0));
    assert_eq!(verdict(&state), Verdict::Passed);
    assert_eq!(Draft::from_text(&state.document.saved.versions.all()[0].text), edited.draft);
    let mut typed = state.clone();
    state.update(Action::UndoFix);
    assert_eq!(&*state.draft.source, source);

    edited.update(Action::Type(FRAGILE.into()));
    edited.update(Action::ApplyFix(0));
    typed.update(Action::Type(FRAGILE.into()));
    typed.update(Action::UndoFix);
    assert_eq!([&*edited.draft.source, &*typed.draft.source], [FRAGILE; 2]);
}

#[test]
fn only_what_the_user_states_is_saved() {
    let mut state = opened(OPEN);
    let claim = state.check.machine().unwrap().review.questions[0].claim.clone();
    perform(&mut state, Action::Answer("an alarm watches failed executions".into(), Some(true)));
    perform(&mut state, Action::Assume("ReserveStock".into(), TaskRole::Step.into()));
    let file = state.check.assumptions_file().unwrap();
    assert!(file.lines().all(|it| !it.contains("Frob") || it.trim().starts_with('#')), "{file}");
    assert_eq!(verdict(&state), Verdict::Inconclusive);
    for (given, expected) in [
        (Some(true), Verdict::Defects),
        (None, Verdict::Inconclusive),
        (Some(false), Verdict::Passed),
    ] {
        perform(&mut state, Action::Answer(claim.clone(), given));
        let mut other = opened(OPEN);
        let assumptions = state.check.assumptions_file().map(Rc::from);
        perform(&mut other, Action::OpenFiles { definition: None, assumptions });
        assert_eq!([verdict(&state), verdict(&other)], [expected; 2]);
    }
}

#[test]
fn an_outage_that_alerts_nobody_is_open_and_fails_a_strict_check() {
    let states: Vec<_> = OPEN.lines().skip(2).collect();
    let mut state =
        opened(&format!(r#"{{"StartAt": "ReserveStock", "States": {{{}"#, states.join("\n")));
    let (tone, text) = headline::of(&state);
    assert!(tone == Tone::Open && text.starts_with("The verdict depends on "), "{text}");

    let strict = Settings { strict: true, ..Settings::default() };
    perform(&mut state, Action::Configure(strict));
    assert_eq!(headline::of(&state).0, Tone::Failed);
}

#[test]
fn the_page_opens_on_the_first_defect_or_question_and_not_on_a_note() {
    let mut state = opened(OPEN);
    assert_ne!(state.check.machine().unwrap().cards().len(), 0);
    assert_eq!(state.check.finding, None);

    perform(&mut state, Action::Answer("Frob has an effect".into(), Some(false)));
    perform(&mut state, Action::Answer("Frob has an effect".into(), Some(true)));
    assert_eq!((verdict(&state), state.check.finding), (Verdict::Defects, Some(0)));
}

#[test]
fn the_missing_timeouts_share_a_card() {
    let state = opened(&FRAGILE.replace("timeout: 30s, ", ""));
    let machine = state.check.machine().unwrap();
    let omissions = machine.review.missing_timeouts();
    assert_eq!(omissions.len(), 4);
    assert!(machine.cards().contains(&omissions), "{:?}", machine.cards());
}

#[test]
fn a_template_opens_at_the_state_machine_that_has_a_caveat() {
    let resource = |name: &str, definition: &str| {
        format!(
            r#""{name}": {{ "Type": "AWS::StepFunctions::StateMachine", "Properties": {{ "Definition": {definition} }} }}"#
        )
    };
    let sound = include_str!("../../../../../saga/tests/samples/reads/sound.json");
    let doubtful = sound.replace(r#""Message": "A rollback failed""#, r#""Message.$": "$.note""#);
    let resources = [resource("Sound", sound), resource("Doubtful", &doubtful)].join(",\n");

    let state = opened(&format!(r#"{{ "Resources": {{ {resources} }} }}"#));
    assert!(headline::of(&state).1.starts_with("The verdict depends on 1 caveat"));
}

#[test]
fn a_link_under_an_open_question_is_never_a_plain_pass() {
    let url = opened(OPEN).share().unwrap().0;
    assert_eq!(verdict(&received(&url)), Verdict::Inconclusive);
    for url in [&url, &url[..url.len() - 20], without_attachment(&url)] {
        let mut state = received(url);
        let mut calm = Settings::default();
        calm.bounds.steps = 0;
        perform(&mut state, Action::Configure(calm));
        assert_eq!(headline::of(&state).0, Tone::Open, "{url}");
    }
    assert!(received(&url[..url.len() - 20]).document.notice.unwrap().contains("damaged"));
}

#[test]
fn an_outage_in_a_link_counts_as_one_attempt() {
    let mut state = opened(&FRAGILE.replace("retries: 1", "retries: 4"));
    perform(&mut state, Action::Answer("an alarm watches failed executions".into(), Some(true)));
    let other = received(without_attachment(&state.share().unwrap().0));
    assert_eq!(other.settings, Settings::default());
    let message = |it: &State| it.check.selected_finding().unwrap().message.clone();
    assert_eq!(message(&other), message(&state));
    assert!(message(&other).contains("keeps failing"));
}

#[test]
fn results_are_discarded_when_another_tab_changes_the_file_or_its_assumptions() {
    for (name, assumptions) in [(Some("other.yaml"), ""), (None, "version: 1")] {
        let storage = Memory::new();
        let mut idle = with_defects(storage);
        let draft = Draft::new(name.unwrap_or(&idle.draft.name), FRAGILE);
        let draft = Draft { assumptions: assumptions.into(), ..draft };
        State::load(storage).update(Action::Replace(draft.clone()));
        idle.update(Command::Document(DocumentCommand::Refresh).into());
        assert!(idle.check.machine().is_none() && idle.played.is_none());
        assert_eq!(idle.draft, draft);
    }
}

#[test]
fn a_link_is_checked_with_bounds_that_cover_its_run() {
    let mut state = with_defects(Memory::new());
    let link = Link::new(state.played.as_ref().unwrap().exported().scenario().clone());
    perform(&mut state, Action::Configure(without_outage(1)));
    let url = routes::saga::of_run(&link, state.check.machine().unwrap().attachment.as_deref());
    let other = received(&url.unwrap());
    assert_eq!((other.settings, other.check.finding), (without_outage(2), Some(0)));
    assert!(!other.is_run_outside());

    let attachment = state.check.machine().unwrap().attachment.as_deref().map(Into::into);
    state.update(Action::Open(Content::Run(link.into(), attachment)));
    perform(&mut state, Action::Configure(without_outage(0)));
    assert_eq!(verdict(&state), Verdict::Passed);
    assert!(headline::report(&state).unwrap().contains("but this run goes wrong"));
    state.update(Action::Open(Content::Saved));
    assert_eq!(state.settings, without_outage(1));
}

#[test]
fn an_edit_keeps_the_selected_finding() {
    let mut state = with_defects(Memory::new());
    state.update(Action::SelectFinding(1));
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
    assert_eq!(state.document.notice, None);
    state.update(Action::Replace(Draft::unnamed("a\nb")));
    assert!(state.document.notice.as_ref().unwrap().starts_with("Replaced mine.yaml."));
    assert_eq!(state.offer, Some(Offer::Undo(mine)));
    state.update(Command::say("Saved.".into()).into());
    assert_eq!(state.offer, None);
}

#[test]
fn a_side_effect_of_saving_is_announced_instead_of_the_action() {
    let mut state = opened(FRAGILE);
    state.document.saved.notice = Some("The snapshots were deleted.");
    state.update(Action::Replace(Draft::unnamed("a\nb")));
    assert_eq!(state.document.notice.as_deref(), Some("The snapshots were deleted."));
    assert_eq!(state.offer, None);
}

#[test]
fn the_failures_of_a_run_omit_an_error_that_only_repeats_its_kind() {
    let state = with_defects(Memory::new());
    let finding = state.check.machine().unwrap().findings().next().unwrap();
    let sentence = played::failures(&state.workflow().unwrap(), &finding.run).unwrap();
    assert!(finding.failures.iter().all(|it| it.contains('(')), "{:?}", finding.failures);
    assert!(sentence.contains(", then ") && !sentence.contains('('), "{sentence}");
}

#[test]
fn a_file_with_the_same_name_is_offered_the_assumptions_of_the_one_before() {
    let mut state = State::load(Memory::new());
    let open = |source, assumptions| Action::OpenFiles {
        definition: Some(Draft::new("a.json", source)),
        assumptions,
    };
    state.update(open("{}", Some("version: 1".into())));
    assert_eq!(state.offer, None);
    state.update(open("{ }", None));
    assert!(state.document.notice.as_ref().unwrap().ends_with("you can use its answers."));
    let offer = Some(Offer::Reuse("version: 1".into()));
    assert_eq!((&*state.draft.assumptions, &state.offer), ("", &offer));
    state.update(Action::OpenFiles { definition: None, assumptions: Some("version: 1".into()) });
    assert_eq!((&*state.draft.source, &*state.draft.assumptions), ("{ }", "version: 1"));
}

#[test]
fn code_that_cannot_be_recorded_has_no_earlier_verdict() {
    let mut state = opened(TEMPLATES[0].source);
    assert_eq!(headline::of(&state).0, Tone::Passed);
    let earlier = state.document.revision();
    state.update(Action::Type("def checkout(): pass".into()));
    assert_eq!((&*state.draft.name, state.language()), ("main.py", Some(Language::Python)));
    let (revision, problem) = (state.document.revision(), Problem::Worker("stopped".into()));
    state.update(Action::Unrecorded(earlier, problem.clone()));
    assert_eq!(headline::of(&state).0, Tone::Pending);
    state.update(Action::Unrecorded(revision, problem));
    assert_eq!(headline::of(&state).0, Tone::Failed);
    assert!(state.check.machine().is_none() && state.played.is_none());
}

#[test]
fn no_code_runs_while_a_link_is_open() {
    let url = opened(TEMPLATES[0].source).share().unwrap().0;
    let mut state = received(&url);
    state.draft = Draft::unnamed("def checkout(): pass");
    assert_eq!(state.language(), None);
}
