//! Edits the notes of a run.

use coordinator_engine::scenario::{Note, Notes};

use super::run::Run;

/// Returns the run's notes with the note at `cursor` set to `text`, or removed if `text` is empty.
///
/// A new note is anchored to the latest event, so that it follows that event when the run is
/// edited.
pub(crate) fn with_text_at(run: &Run, cursor: u32, text: &str) -> Notes {
    let mut notes = run.scenario().notes.clone();
    let stands_here = |note: &Note| run.trace.cursor_of(&note.trigger) == Some(cursor);
    let place = notes.list.iter().position(stands_here);
    let trigger = match place {
        Some(place) => notes.list[place].trigger.clone(),
        None => run.trace.trigger_at(cursor),
    };

    notes.list.retain(|note| !stands_here(note));
    if !text.trim().is_empty() {
        notes.list.insert(place.unwrap_or(notes.list.len()), Note { trigger, text: text.into() });
    }
    notes
}

/// Returns each note's index and the cursor at which it appears. Notes whose event never occurs
/// come first.
pub(crate) fn in_order(run: &Run) -> Vec<(usize, Option<u32>)> {
    let list = run.scenario().notes.list.iter().enumerate();
    let mut notes: Vec<_> =
        list.map(|(place, note)| (place, run.trace.cursor_of(&note.trigger))).collect();
    notes.sort_by_key(|(_, cursor)| *cursor);
    notes
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Draft, Trigger, entry};

    use super::*;

    fn with(run: &Run, cursor: u32, text: &str) -> Run {
        let notes = with_text_at(run, cursor, text);
        Run::of(&Draft { notes, ..run.scenario().draft() }.build().expect("it is valid"))
    }

    #[test]
    fn a_step_has_one_text_that_can_be_changed_and_taken_away() {
        let calm = Run::of(&entry("2pc-commit").expect("it is in the library").scenario());
        let noted = with(&with(&calm, 7, "Second."), 3, "First.");
        assert_eq!(noted.notes, [(3, "First.".into()), (7, "Second.".into())]);
        assert_eq!(in_order(&noted), [(1, Some(3)), (0, Some(7))]);
        let other = with(&noted, 7, "Other.");
        assert_eq!((other.note_at(7), other.note_at(3)), ("Other.".into(), "First.".into()));
        assert_eq!(with(&with(&other, 3, ""), 7, " ").scenario(), calm.scenario());
    }

    #[test]
    fn two_notes_at_one_step_are_edited_as_one() {
        let calm = Run::of(&entry("2pc-commit").expect("it is in the library").scenario());
        let mut draft = with(&calm, 7, "One.").scenario().draft();
        draft.notes.list.push(Note { trigger: Trigger::Step(7), text: "Two.".into() });
        let both = Run::of(&draft.build().expect("it is valid"));
        assert_eq!(both.note_at(7), "One. Two.");
        assert_eq!(with(&both, 7, "Three.").notes, [(7, "Three.".into())]);
    }
}
