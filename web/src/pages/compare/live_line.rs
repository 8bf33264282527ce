//! Announces each step of a comparison to screen readers.

use coordinator_engine::analysis::narrate;
use yew::prelude::*;

use super::{caveat, name_of, state::State};

/// Renders the polite live region.
pub(super) fn live_line(state: &State) -> Html {
    html! { <p class="visually-hidden" role="status" aria-live="polite">{ spoken(state) }</p> }
}

/// Describes each run's latest step, the author's note and any missing fault.
/// Returns nothing during playback, when announcements would interrupt each other.
fn spoken(state: &State) -> String {
    if state.is_playing() {
        return String::new();
    }
    let before = state.row.checked_sub(1).and_then(|row| state.rows.get(row));
    let of_run = |(place, pane): (usize, &super::state::Pane)| {
        let before = before.map(|cursors| cursors[place]);
        let moved = before != Some(pane.state.cursor);
        let step = match before {
            Some(step) if moved => Some(narrate::step(&pane.state.run.trace, step)),
            _ => None,
        };
        let note = Some(state.note_of(place)).filter(|note| moved && !note.is_empty());

        let words: Vec<String> = [step, note, caveat(pane)].into_iter().flatten().collect();
        (!words.is_empty()).then(|| format!("{}: {}", name_of(pane), words.join(" ")))
    };

    let nothing = before.is_none().then(|| "Nothing has happened yet.".to_owned());
    let said = state.panes.iter().enumerate().filter_map(of_run);
    nothing.into_iter().chain(said).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::compare::state::tests::noted;

    #[test]
    fn notes_are_heard_once_where_they_are_seen() {
        let mut state = State::of(&format!("#/compare/{},3pc", noted("2pc-coordinator-crash", 4)));
        let heard = (0..=state.end()).map(|row| {
            state.stand(row);
            spoken(&state)
        });
        let heard: Vec<String> = heard.collect();
        assert!(heard[0].starts_with("Nothing has happened yet."));
        let rows = |words: &str| -> Vec<usize> {
            (0..heard.len()).filter(|row| heard[*row].contains(words)).collect()
        };
        assert_eq!(rows(" Look."), [state.row_of(0, 4)]);
    }
}
