//! The live line for screen readers: each step in a sentence, its note, and the notice about the last action. While the run
//! plays, only what matters is said: a step would be cut short by the next.

use yew::prelude::*;

use crate::run::model::at_cursor::AtCursor;

/// The polite live line.
pub fn live_line(at: &AtCursor, playing: bool, notice: Option<&str>) -> Html {
    let notice = notice.map(|notice| format!("{notice} "));
    let said = Some(at.run.note_at(at.cursor)).filter(|note| !note.is_empty());
    let said = said.map(|note| format!(" {note}"));
    let happened = if playing { at.headline() } else { at.sentence().to_owned() };
    html! {
        <p class="visually-hidden" role="status" aria-live="polite">{ notice }{ happened }{ said }</p>
    }
}
