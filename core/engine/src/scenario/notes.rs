//! The author's title and per-step notes, which do not affect the run.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_protocols::protocol::{ProcessId, Setup};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{Draft, MessageRef, Scenario, Trigger};

/// The maximum length of a title, in characters.
pub const MAX_TITLE: usize = 120;
/// The maximum length of a note, in characters: short enough to read while a step is shown.
pub const MAX_NOTE: usize = 300;
/// The maximum number of notes in a run.
pub const MAX_NOTES: usize = 100;
/// The maximum total size of the notes in UTF-8 bytes, so that they fit in a link with all
/// interventions.
pub const MAX_NOTES_BYTES: usize = 12_000;

/// An error from validating the notes of a draft.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum InvalidNotes {
    /// The title is too long.
    #[error("a title can have at most {MAX_TITLE} characters, not {0}")]
    Title(usize),
    /// There are too many notes.
    #[error("a run can have at most {MAX_NOTES} notes, not {0}")]
    TooMany(usize),
    /// All notes together are too long.
    #[error("the notes can total at most {MAX_NOTES_BYTES} bytes, not {0}")]
    Long(usize),
    /// A note is empty or too long, or has an impossible trigger.
    #[error("note {place}: {why}")]
    Note {
        /// The position in the list, counted from 1.
        place: usize,
        /// The reason, as a sentence without a full stop.
        why: String,
    },
}

/// The title of a run, and the notes at its steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Notes {
    /// The title, or an empty string if there is none.
    pub title: String,
    /// The notes, in no particular order.
    pub list: Vec<Note>,
}

/// A note shown at one step of a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(deny_unknown_fields)]
pub struct Note<P = ProcessId, M = MessageRef<P>> {
    /// The event, step or tick at which the note appears. A note attached to an event follows it when the run
    /// changes.
    #[serde(rename = "when")]
    pub trigger: Trigger<P, M>,
    /// The text of the note, on one line.
    pub text: String,
}

impl Scenario {
    /// Returns whether two scenarios are equal apart from their titles and notes.
    pub fn plays_as(&self, other: &Self) -> bool {
        let without_notes = |scenario: &Self| Draft { notes: Notes::default(), ..scenario.draft() };
        without_notes(self) == without_notes(other)
    }
}

impl<P, M> Note<P, M> {
    /// Tries to convert the note's references to processes and messages.
    pub(super) fn try_rename<Q, N, E>(
        &self,
        name: &impl Fn(&P) -> Result<Q, E>,
        message: &impl Fn(&M) -> Result<N, E>,
    ) -> Result<Note<Q, N>, E> {
        Ok(Note { trigger: self.trigger.try_map(name, message)?, text: self.text.clone() })
    }
}

impl Note {
    /// Returns the note with process names in place of ids.
    pub(super) fn rename(&self, setup: &Setup) -> Note<String> {
        let name = |id: &ProcessId| setup.name(*id).to_string();
        let trigger = self.trigger.map(&name, &|message| message.map(&name));
        Note { trigger, text: self.text.clone() }
    }
}

impl Notes {
    /// Returns whether there is no title and no note.
    pub const fn is_empty(&self) -> bool {
        self.title.is_empty() && self.list.is_empty()
    }

    /// Trims each text and collapses it to one line.
    pub(super) fn tidy(&mut self) {
        let texts = self.list.iter_mut().map(|note| &mut note.text);
        for text in texts.chain([&mut self.title]) {
            *text = one_line(text);
        }
    }

    pub(super) fn check(&self, setup: &Setup) -> Result<(), InvalidNotes> {
        title(&self.title)?;
        if self.list.len() > MAX_NOTES {
            return Err(InvalidNotes::TooMany(self.list.len()));
        }

        let bytes = self.list.iter().map(|note| note.text.len()).sum();
        if bytes > MAX_NOTES_BYTES {
            return Err(InvalidNotes::Long(bytes));
        }

        for (place, note) in self.list.iter().enumerate() {
            let length = note.text.chars().count();
            let text_check = match length {
                0 => Err("the text is empty".to_string()),
                1..=MAX_NOTE => Ok(()),
                _ => Err(format!("the text has {length} characters, but the limit is {MAX_NOTE}")),
            };
            text_check
                .and_then(|()| note.trigger.check(setup))
                .map_err(|why| InvalidNotes::Note { place: place + 1, why })?;
        }
        Ok(())
    }
}

/// Trims a title and collapses it to one line.
///
/// # Errors
/// If it has more than [`MAX_TITLE`] characters.
pub fn title(text: &str) -> Result<String, InvalidNotes> {
    let title = one_line(text);
    match title.chars().count() {
        0..=MAX_TITLE => Ok(title),
        length => Err(InvalidNotes::Title(length)),
    }
}

/// Removes line breaks, control characters and redundant spaces.
fn one_line(text: &str) -> String {
    let words = text.split(|char: char| char.is_whitespace() || char.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::{
        registry::ProtocolId,
        scenario::{Fault, Invalid, Label, Link, MAX_INTERVENTIONS},
        simulate::simulate,
    };

    fn run(title: &str, notes: &[(Trigger, &str)]) -> Result<Scenario, Invalid> {
        let mut draft = Draft::new(ProtocolId::named("2pc").expect("it is in the registry"), 3);
        draft.notes.title = title.into();
        let note = |(trigger, text): &(Trigger, &str)| Note {
            trigger: trigger.clone(),
            text: (*text).into(),
        };
        draft.notes.list = notes.iter().map(note).collect();
        draft.build()
    }

    const VOTED: Trigger = Trigger::AfterVote { process: ProcessId(0), nth: 3 };

    #[test]
    fn notes_travel_in_link_file_and_text_and_change_nothing_in_the_run() {
        let said = run(
            " Why 2PC:\nblocks ",
            &[(VOTED, "All votes: are in; \"now\" # it decides"), (Trigger::Step(0), "note it")],
        )
        .expect("it is valid");
        assert_eq!(said.notes.title, "Why 2PC: blocks");
        let calm = run("", &[]).expect("it is valid");
        assert_eq!(simulate(&said).digest(), simulate(&calm).digest());
        let link = Link::new(said.clone());
        assert_eq!(Link::parse(&link.address()), Ok(link));
        assert_eq!(Scenario::from_json(&said.to_json()), Ok(said.clone()));
        assert_eq!(Scenario::from_text(&said.to_text()), Ok(said));
    }

    #[test]
    fn a_link_has_room_for_as_much_as_a_run_may_have() {
        let full = "a".repeat(MAX_NOTE);
        let said = run(&full[..MAX_TITLE], &vec![(VOTED, &*full); 40]).expect("it is valid");
        let mut draft = said.draft();
        let sent = MessageRef::new(ProcessId(1), ProcessId(0), 1);
        let sent = MessageRef { label: Label::new("YES"), ..sent };
        while draft.interventions.len() < MAX_INTERVENTIONS {
            draft = draft.with(Trigger::Sent(sent), Fault::Drop(sent));
        }
        let link = Link::new(draft.build().expect("it is valid"));
        assert!(link.shareable().is_some(), "{} characters", link.address().len());
    }

    #[test]
    fn what_is_too_long_or_empty_or_about_nobody_is_refused_with_a_sentence() {
        let why = |result: Result<Scenario, Invalid>| result.expect_err("it is wrong").to_string();
        assert_eq!(
            why(run(&"a".repeat(121), &[])),
            "a title can have at most 120 characters, not 121"
        );
        let long = "ä".repeat(301);
        assert_eq!(
            why(run("", &[(VOTED, &long)])),
            "note 1: the text has 301 characters, but the limit is 300"
        );
        assert_eq!(why(run("", &[(VOTED, "a"), (VOTED, " \n")])), "note 2: the text is empty");
        let nobody = Trigger::AfterVote { process: ProcessId(9), nth: 1 };
        assert!(why(run("", &[(nobody, "a")])).starts_with("note 1: "));
        assert_eq!(
            why(run("", &vec![(VOTED, "a"); 101])),
            "a run can have at most 100 notes, not 101"
        );
        let full = "a".repeat(MAX_NOTE);
        assert_eq!(
            why(run("", &vec![(VOTED, &*full); 41])),
            "the notes can total at most 12000 bytes, not 12300"
        );
    }
}
