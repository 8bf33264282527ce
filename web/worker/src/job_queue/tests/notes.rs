//! Tests of the notes on timing and on scripts.

use coordinator_core::{event::Event, report::NoteKind};

use super::*;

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
fn only_a_pass_that_a_strict_check_rejects_says_with_caveats() {
    let headline = check("crashes=0&goal=safety").headline();
    assert!(headline.starts_with("Pass, with caveats. No safety property"), "{headline}");

    for settings in ["crashes=0&goal=safety&async", "crashes=0&goal=diverged"] {
        assert!(!check(settings).has_caveats, "{settings}");
    }
    assert!(!checked(code("2pc-commit"), SearchSettings::default()).has_caveats);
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
