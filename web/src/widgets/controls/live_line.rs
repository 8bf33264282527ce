//! The live region for screen readers. During playback it announces each beat.

use yew::prelude::*;

use crate::run::{
    model::{at_cursor::AtCursor, caption::Caption},
    store::Playback,
};

/// Renders the polite live region. It is not atomic, so that a notice is not repeated at each step.
pub(crate) fn live_line(at: &AtCursor, playback: Playback, notice: Option<&str>) -> Html {
    let notice = notice.map(|notice| format!("{notice} "));
    let authors_note = at.run.note_at(at.cursor);
    let said = if authors_note.is_empty() { None } else { Some(format!(" {authors_note}")) };
    let happened = Caption::of(at, playback).text;
    html! {
        <p class="visually-hidden" role="status" aria-live="polite" aria-atomic="false">{ notice }{ happened }{ said }</p>
    }
}
