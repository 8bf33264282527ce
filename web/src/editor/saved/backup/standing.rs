//! The rule by which an import chooses which of a document's two texts opens.
//!
//! The first rule that applies decides, and the other text becomes an earlier version:
//!
//! 1. The user's work beats a starter, a template or an example, even one whose white space has
//!    changed.
//! 2. A passing solution beats an edit of one, which beats a text that has never passed.
//! 3. The later edit wins. If either time is unknown, or the starter cannot be downloaded, the open
//!    text stays.

use std::cell::RefCell;

use coordinator_learn::{course::stage_exercise, progress::Record};

use super::{Backups, Location, Stored, Values, locations};

/// The claim of a text to be the open one. Of two texts, the one with the greater claim opens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Standing {
    Missing,
    /// A blank text, a starter, a template or an example.
    Starter,
    /// One of those with other white space or with answers, or code that was carried over unchanged.
    Touched,
    Work,
    /// A text of a solved task that is not known to pass.
    PassedBefore,
    Passing,
}

/// The work of one browser.
pub(super) struct Side {
    pub(super) storage: RefCell<Values>,
    pub(super) record: Record,
}

/// The source of the starter with which a document is compared.
#[derive(Clone, Copy)]
pub(super) enum Starter<'a> {
    /// The starter is among the [templates](Location::templates).
    BuiltIn,
    Downloaded(&'a str),
    /// The download has failed, so any text may be the starter.
    Unknown,
}

impl Starter<'_> {
    pub(super) fn is(self, text: &str) -> bool {
        matches!(self, Self::Downloaded(starter) if starter == text)
    }

    /// Returns whether a text is neither this starter nor a template, and so is worth keeping.
    pub(super) fn is_work(self, location: &Location, text: &str) -> bool {
        !self.is(text) && !location.is_disposable(text)
    }
}

/// Returns whether the imported text is the one to open.
pub(super) fn prefers_import(
    location: &Location,
    starter: Starter<'_>,
    sides: [(&Side, &Stored); 2],
) -> bool {
    let [own, imported] = sides.map(|(side, stored)| side.standing(location, starter, stored));
    if own != imported {
        return imported > own;
    }

    let [own_time, imported_time] = sides.map(|(_, stored)| stored.metadata.edited);
    let is_later = own_time > 0.0 && imported_time > own_time;
    let is_other = sides[0].1.text != sides[1].1.text;
    own == Standing::Missing
        || own > Standing::Starter && is_other && is_later && !matches!(starter, Starter::Unknown)
}

impl Side {
    fn standing(&self, location: &Location, starter: Starter<'_>, stored: &Stored) -> Standing {
        let Some(text) = &stored.text else { return Standing::Missing };
        if !starter.is_work(location, text) {
            return Standing::Starter;
        }

        let mut starters = location.templates();
        starters.push(if let Starter::Downloaded(text) = starter { text } else { "" });
        let source = location.source(text);
        if starters.iter().any(|starter| visible(starter).eq(visible(&source))) {
            return Standing::Touched;
        }

        let key = location.key();
        let last_pass = stored.backups.versions.all().iter().find(|it| it.passes.contains(&key));
        let has_passed = stored.metadata.passed
            || matches!(location, Location::Stage(name) if self.record.has_solved(&stage_exercise(name)));
        match last_pass {
            Some(version) if *version.text == **text => Standing::Passing,
            Some(_) => Standing::PassedBefore,
            // Neither a link to progress nor an earlier release says which text passed.
            None if has_passed => Standing::PassedBefore,
            None if location.is_lab() && self.is_carried(stored) => Standing::Touched,
            None => Standing::Work,
        }
    }

    /// Returns whether a text in the Lab's language is a later copy of a stage's solution.
    fn is_carried(&self, stored: &Stored) -> bool {
        let stages =
            locations(&self.storage).into_iter().filter(|it| matches!(it, Location::Stage(_)));
        stages
            .map(|stage| stage.read(&self.storage, &Backups::default()))
            .any(|it| it.text == stored.text && it.metadata.edited < stored.metadata.edited)
    }
}

fn visible(text: &str) -> impl Iterator<Item = char> {
    text.chars().filter(|it| !it.is_whitespace())
}
