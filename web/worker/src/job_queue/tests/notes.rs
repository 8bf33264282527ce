//! Tests of the notes on timing.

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
fn a_note_names_a_step_of_the_minimised_run() {
    let Checked { report, notes, .. } = check("crashes=0&goal=safety&async");
    let run = Link::parse(&report.link.expect("3PC needs synchrony")).expect("it opens").scenario;
    let mut words = notes[0].sentence.split([' ', ',']);
    let step: u32 = words.find_map(|word| word.parse().ok()).expect("it names a step");
    assert!(matches!(simulate(&run).events_of(step - 1), [Event::TimedOut { .. }, ..]));
}
