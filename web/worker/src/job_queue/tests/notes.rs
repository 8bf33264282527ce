//! Tests of the notes on timing and on scripts.

use coordinator_engine::{event::Event, program::Program};
use coordinator_explain::report::NoteKind;

use super::*;
use crate::messages::Verdict;

fn check(settings: &str) -> Checked {
    let protocol = entry("3pc-commit").expect("it is in the library").scenario().protocol;
    let run = Draft::new(protocol, 2).build().expect("it is valid");
    checked(Link::new(run).code(), SearchSettings::parse(settings).expect("they are valid"))
}

#[test]
fn a_pass_keeps_its_note() {
    let Checked { report, notes, .. } = check("crashes=0&goal=safety");
    assert_eq!((report.result, notes[0].kind), (SearchResult::None, NoteKind::EarlyTimeout));
}

#[test]
fn an_early_timeout_is_only_a_warning_of_a_single_search() {
    let single = check("crashes=0&goal=safety");
    assert_eq!(single.verdict, Some(Verdict::Pass));
    assert!(single.headline().starts_with("No safety property"), "{single:?}");

    let full = check("full");
    assert_eq!((full.scope, full.verdict), (Scope::Full, Some(Verdict::Fail)));
    assert!(full.notes.iter().any(|note| note.kind == NoteKind::Assumption), "{full:?}");
}

#[test]
fn a_blind_spot_is_the_headline_of_a_search_that_found_nothing() {
    let source = include_str!("../../../../../tests/protocols/verdicts/textbook/saga-log.lab");
    let run = Draft::of_program(&Program::parse(source).expect("it is valid"), 2).build();
    let settings = SearchSettings::parse("crashes=0&goal=violated").expect("they are valid");

    let checked = checked(Link::new(run.expect("it is valid")).code(), settings);
    assert_eq!(checked.report.result, SearchResult::None);
    let caveat = checked.deciding_caveat.as_ref().expect("it has a blind spot");
    assert_eq!(checked.headline(), format!("Inconclusive. {}", caveat.sentence));
}

#[test]
fn a_note_names_a_step_of_the_minimised_run() {
    let Checked { report, notes, .. } = check("crashes=0&goal=safety&async");
    let run = Link::parse(&report.link.expect("3PC needs synchrony")).expect("it opens").scenario;
    let mut words = notes[0].sentence.split([' ', ',']);
    let step: u32 = words.find_map(|word| word.parse().ok()).expect("it names a step");
    assert!(matches!(simulate(&run).events_of(step - 1), [Event::TimedOut { .. }, ..]));
}

#[test]
fn a_counterexample_keeps_the_notes_on_its_script() {
    let store = entry("kv-lost-update").expect("it is in the library").scenario().draft();
    let script = "T1: r(x) w(y) w(x = 1 if x > 0); T2: r(x) w(x) w(y)";
    let run = store.with_script(script).expect("it is valid").build().expect("it is valid");
    let settings = SearchSettings::parse("crashes=0&goal=violated(LOST-UPDATE)");

    let Checked { report, notes, .. } =
        checked(Link::new(run).code(), settings.expect("they are valid"));
    let kinds: Vec<_> = notes.iter().map(|note| note.kind).collect();
    assert_eq!(report.result, SearchResult::Found);
    assert!(kinds.starts_with(&[NoteKind::ClientCopy, NoteKind::Deadlock]), "{kinds:?}");
}
