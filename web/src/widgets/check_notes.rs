//! The notes on the timing that a verdict depends on, on allowed anomalies and on a store's script.

use coordinator_core::report::{NoteKind, NoteReport};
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

/// Returns the accessible name of a note's link.
fn link_name(note: &NoteReport) -> String {
    match (note.kind, &note.why) {
        (NoteKind::AllowedAnomaly | NoteKind::Caveat, Some(why)) => format!("Play the run: {why}"),
        (NoteKind::Deadlock, _) => "Play the run with the deadlock".into(),
        _ => "Play the run with an early timeout".into(),
    }
}
