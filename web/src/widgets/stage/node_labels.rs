//! The notes on a process card, and its accessible name, which repeats the visible text in order.

use coordinator_core::{protocol::OutcomeStatus, snapshot::Rival};

use super::view_model::{News, NodeModel};
use crate::{run::diagram::nodes::Density, widgets::controls::icon::Icon};

/// The maximum combined length of two notes on a card.
const ROOM_OF_NOTES: usize = 18;

impl NodeModel {
    /// Returns the card's accessible name.
    pub(super) fn label(&self) -> String {
        let mut words = vec![format!("Process {}", self.name)];
        let in_full = self.density == Density::Full;
        words.extend(
            self.title.as_deref().or_else(|| in_full.then_some(self.role)).map(String::from),
        );
        let state = if self.up { &self.state } else { "down" };
        // The visible words must be adjacent (WCAG 2.5.3), and a small card does not show its state.
        let hides_state = self.votes.is_none() && self.density > Density::Dense;
        let place = words.len();
        words.extend(self.consequence.clone());
        let place = if hides_state { words.len() } else { place };
        words.insert(place, self.votes.as_deref().unwrap_or(state).into());
        words.extend(self.notes().into_iter().map(|(_, _, words)| words));
        if in_full {
            words.extend((self.older > 0).then(|| format!("+{}", self.older)));
            words.extend(self.log.iter().map(|(name, ..)| name.clone()));
        } else {
            words.push(self.role.into());
        }
        if self.locks {
            words.push(if self.up { "holds locks" } else { "held locks" }.into());
        }
        words.join(", ")
    }

    /// Returns the most important notes that fit on the card.
    pub(super) fn notes(&self) -> Vec<(&'static str, Option<Icon>, String)> {
        let mut notes: Vec<(&'static str, Option<Icon>, String)> = Vec::new();
        if self.consequence.is_some() {
            return notes;
        }
        if !self.up {
            notes.push(("bad", None, format!("was {}", self.state)));
        }
        if self.blocked {
            notes.push(("blocked", None, "blocked".into()));
        }
        if self.news == Some(News::TimedOut) {
            notes.push(("warn", Some(Icon::Timer), "timeout".into()));
        }
        if self.writing.is_some() {
            notes.push(("busy", Some(Icon::Writing), "writing…".into()));
        }
        if !self.blocked && self.up && self.outcome_status == OutcomeStatus::InDoubt {
            notes.push(("warn", None, "in doubt".into()));
        }
        if self.working {
            notes.push(("busy", Some(Icon::Working), "working…".into()));
        }
        match self.rival {
            Rival::Absent => {}
            Rival::Waiting => notes.push(("warn", Some(Icon::Rival), "other waits".into())),
            Rival::Wrote => notes.push(("plain", Some(Icon::Rival), "other wrote".into())),
        }
        if self.pending > 0 {
            notes.push(("plain", None, format!("{} pending", self.pending)));
        }
        // Show two notes side by side if they are short enough.
        let letters: usize = notes
            .iter()
            .take(2)
            .map(|(_, icon, words)| words.chars().count() + if icon.is_some() { 3 } else { 0 })
            .sum();
        notes.truncate(if self.density == Density::Full && letters <= ROOM_OF_NOTES {
            2
        } else {
            1
        });
        notes
    }
}
