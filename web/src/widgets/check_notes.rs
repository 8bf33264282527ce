//! The notes on the timing that a verdict depends on, on allowed anomalies and on a store's script.

use coordinator_explain::report::{NoteKind, NoteReport};
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use super::verdict_table::{Counterexamples, run_link};
use crate::routes;

/// Shipped with the view rather than in the page's style sheet, to keep it out of the first load.
const STYLE: &str = include_str!("check_notes.css");

/// Renders each note as a sentence, with a link if it has a run of its own or leads to a design.
pub(crate) fn check_notes(notes: &[NoteReport], runs: &Counterexamples) -> Html {
    html! {
        <>
            if !notes.is_empty() {
                <style>{ STYLE }</style>
            }
            for note in notes {
                <p class="check-note" role="note">
                    { &note.sentence }
                    if let (NoteKind::Deadlock, Some(cycle)) = (note.kind, &note.why) {
                        { " In one run, " }{ cycle }
                    }
                    if let Some(link) = &note.link {
                        { " " }{ run_link(link_name(note), link, runs) }
                    }
                    if let Some(id) = note.pattern() {
                        { " " }<a href={routes::design::of_pattern(id)}>{ "Open the design" }</a>
                    }
                </p>
            }
        </>
    }
}

/// Renders the notes of a result, without repeating the caveat in its headline.
pub(crate) fn notes_below_headline(checked: &Checked, runs: &Counterexamples) -> Html {
    let is_new =
        |note: &&NoteReport| note.link.is_some() || Some(*note) != checked.deciding_caveat.as_ref();
    check_notes(&checked.notes.iter().filter(is_new).cloned().collect::<Vec<_>>(), runs)
}

/// Returns the accessible name of a note's link.
fn link_name(note: &NoteReport) -> String {
    match (note.kind, &note.why) {
        (NoteKind::AllowedAnomaly | NoteKind::Caveat, Some(why)) => format!("Play the run: {why}"),
        (NoteKind::Deadlock, _) => "Play the run with the deadlock".into(),
        _ => "Play the run with an early timeout".into(),
    }
}
