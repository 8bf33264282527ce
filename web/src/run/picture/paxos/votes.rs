//! The votes that an acceptor holds.

use coordinator_engine::analysis::stored_votes::{Acceptor, Custody, StoredVotes, Vote};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Setup},
};

use super::{layout::Layout, text_box::TextBox};
use crate::run::picture::Part;

const HELD: &str = "An acceptor keeps a copy of each database’s vote. A ballot is a numbered attempt \
    to store the votes, and an acceptor that has promised one ignores all older ballots.";
/// The gap between two slots.
const GAP: i32 = 2;

/// The votes at one cursor.
pub(super) struct Votes<'a> {
    pub(super) setup: &'a Setup,
    pub(super) stored: &'a StoredVotes,
    pub(super) layout: &'a Layout,
}

/// A value as a chip.
#[derive(Clone, Copy, PartialEq)]
struct Chip {
    class: &'static str,
    word: &'static str,
}

impl Chip {
    const EMPTY: Self = Self { class: "is-empty", word: "–" };

    /// Only a participant votes NO; a leader proposes Abort in place of a missing vote.
    const fn of(vote: Vote) -> Self {
        match (vote.is_yes, vote.ballot) {
            (true, _) => Self { class: "is-yes", word: "YES" },
            (false, 0) => Self { class: "is-no", word: "NO" },
            (false, _) => Self { class: "is-no", word: "Abort" },
        }
    }

    fn with_text(self, text: impl Into<String>) -> Part {
        Part::text("vote-chip", text).with(self.class)
    }
}

impl Votes<'_> {
    /// Returns an acceptor's slot for each database, or the counts of its values if those do not
    /// fit.
    pub(super) fn held(&self, id: ProcessId, acceptor: &Acceptor) -> Part {
        let databases = self.setup.workers().into_iter();
        let chips: Vec<_> =
            databases.clone().map(|database| self.slot(acceptor, database)).collect();

        let line = self.layout.line(id);
        let slot =
            TextBox { width: (line.width + GAP) / bounded::<i32>(chips.len()) - GAP, ..line };
        let has_slots = slot.fits("YES") && chips.iter().all(|chip| slot.fits(chip.word));
        if !has_slots {
            return Part::group("vote-counts", counts(&chips)).hint(HELD);
        }

        let named = databases.zip(chips).map(|(database, chip)| {
            let mut parts = Vec::new();
            if !self.layout.scale.is_low {
                parts.push(Part::text("vote-name", self.abbreviation(database, slot)));
            }
            parts.push(chip.with_text(chip.word));
            Part::group("vote-slot", parts)
        });
        Part::group("vote-slots", named).hint(HELD)
    }

    fn slot(&self, acceptor: &Acceptor, database: ProcessId) -> Chip {
        let Some((vote, custody)) = acceptor.vote(database) else { return Chip::EMPTY };
        let chip = Chip::of(vote);
        match custody {
            Custody::Received | Custody::Unsaved => Chip { class: "is-pending", ..chip },
            Custody::Lost => Chip { class: "is-lost", word: "lost" },
            Custody::Stored if self.is_invented(database, vote) => {
                Chip { class: "is-wrong", ..chip }
            }
            Custody::Stored => chip,
        }
    }

    /// Returns whether a value is a YES that the database has not sent.
    fn is_invented(&self, database: ProcessId, vote: Vote) -> bool {
        vote.is_yes && self.stored.cast_by(database) != Some(true)
    }

    /// Returns a database's name, or the start of it that tells it from the others, or else its
    /// short name.
    fn abbreviation(&self, database: ProcessId, slot: TextBox) -> String {
        let name = self.setup.display_name(database);
        let others = self.setup.workers().into_iter().filter(|other| *other != database);
        let is_clear = |start: &&str| {
            let is_shared =
                others.clone().any(|other| self.setup.display_name(other).starts_with(*start));
            let is_cut_short = start.len() == 3 && start.ends_with(['a', 'e', 'i', 'o', 'u']);
            !is_shared && !is_cut_short
        };

        let start = (3..name.len()).filter_map(|end| name.get(..end)).find(is_clear);
        let short = start.map_or_else(|| name.into(), |start| format!("{start}."));
        // Names are in regular type.
        let slot = TextBox { font: 9, width: slot.width + GAP, ..slot };
        slot.choose(&[&short, self.setup.name(database)])
    }
}

/// Returns a chip with a count for each value that an acceptor holds.
fn counts(chips: &[Chip]) -> Vec<Part> {
    let mut values: Vec<Chip> = Vec::new();
    for chip in chips {
        if *chip != Chip::EMPTY && !values.contains(chip) {
            values.push(*chip);
        }
    }
    if values.is_empty() {
        return vec![Chip::EMPTY.with_text(Chip::EMPTY.word)];
    }

    let count = |value: Chip| chips.iter().filter(|chip| **chip == value).count();
    values
        .into_iter()
        .map(|chip| chip.with_text(format!("{} {}", count(chip), chip.word)))
        .collect()
}
