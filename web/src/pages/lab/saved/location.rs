//! The keys and formats of saved documents. They are released, and listed in `docs/compatibility.md`.

use std::rc::Rc;

use coordinator_core::{lab, workflow::Bounds};
use coordinator_learn::solution::{Backup, MAX_SOURCE, Slot, Solution};

use super::{
    Draft,
    storage::{Entry, Storage},
};
use crate::{
    pages::lab::versions::{Version, Versions},
    platform::solutions,
};

/// The source in the Lab's language that was open last.
const LAB_SOURCE: &str = "coordinator-lab";
/// The stage that this source belongs to. The value is empty if there is none.
const LAB_STAGE: &str = "coordinator-lab-stage";
const SAGA: &str = "coordinator-saga";

fn solution_key(stage: &str) -> String {
    format!("coordinator-lab-solution-{stage}")
}

/// Identifies a saved document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::pages::lab) enum Location {
    /// The program in the Lab's language that belongs to no stage. Opening a stage turns it into a backup.
    Lab,
    /// The solution of the named stage. It shares the backups of [`Self::Lab`].
    Stage(Rc<str>),
    Program(Slot),
    /// The saga, whose text is the stored form of a [`Draft`].
    Saga,
}

/// The values that are saved with a text, but never backed up.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(in crate::pages::lab) struct Metadata {
    /// Whether a program has passed its task.
    pub(in crate::pages::lab) passed: bool,
    /// The bounds that the user has chosen for sagas.
    pub(in crate::pages::lab) bounds: Option<Bounds>,
    /// The time of the last edit, in milliseconds since the Unix epoch.
    pub(super) edited: f64,
}

impl Metadata {
    pub(super) fn merged(self, stored: Self) -> Self {
        Self {
            passed: self.passed || stored.passed,
            bounds: self.bounds.or(stored.bounds),
            ..stored
        }
    }
}

/// The stored state of a location.
#[derive(Default)]
pub(super) struct Record {
    pub(super) text: Option<Rc<str>>,
    pub(super) versions: Versions,
    pub(super) metadata: Metadata,
    /// Another text whose only copy a write would overwrite.
    pub(super) displaced: Option<Rc<str>>,
    /// The value of [`Location::backups_key`], if it is invalid.
    pub(super) unreadable: Option<Rc<str>>,
}

impl Location {
    /// Returns the location in the Lab's language that was saved last.
    pub(super) fn last_in_lab(storage: &dyn Storage) -> Self {
        let stage = storage.read(LAB_STAGE).filter(|name| !name.is_empty());
        stage.map_or(Self::Lab, |name| Self::Stage(name.into()))
    }

    pub(super) const fn is_lab(&self) -> bool {
        matches!(self, Self::Lab | Self::Stage(_))
    }

    /// Returns the text of a new document, or an empty one if it has to be downloaded.
    pub(in crate::pages::lab) fn starter(&self) -> Rc<str> {
        match self {
            Self::Lab => lab::TEMPLATES[0].source.into(),
            // This template has a defect, so that a first visit shows a finding.
            Self::Saga => Draft::of_template(&coordinator_saga::TEMPLATES[1]).to_text(),
            Self::Stage(_) | Self::Program(_) => "".into(),
        }
    }

    /// Returns the part of a text that the editor shows.
    pub(super) fn source(&self, text: &Rc<str>) -> Rc<str> {
        if *self == Self::Saga { Draft::from_text(text).source } else { text.clone() }
    }

    /// Returns `text` with another [source](Self::source).
    pub(super) fn with_source(&self, text: &str, source: Rc<str>) -> Rc<str> {
        if *self == Self::Saga {
            Draft { source, ..Draft::from_text(text) }.to_text()
        } else {
            source
        }
    }

    /// Returns whether a text is blank or an unchanged template.
    pub(super) fn is_disposable(&self, text: &str) -> bool {
        match self {
            Self::Saga => Draft::from_text(text).is_disposable(),
            _ => text.trim().is_empty() || lab::TEMPLATES.iter().any(|it| it.source == text),
        }
    }

    pub(super) const fn fits(&self, text: &str) -> bool {
        !matches!(self, Self::Program(_)) || text.len() <= MAX_SOURCE
    }

    /// Returns the key of the backups. A program has its source under the same key.
    pub(super) fn backups_key(&self) -> String {
        match self {
            Self::Lab | Self::Stage(_) => format!("{LAB_SOURCE}-versions"),
            Self::Program(slot) => solutions::key(&slot.name()),
            Self::Saga => format!("{SAGA}-versions"),
        }
    }

    pub(super) fn read(&self, storage: &dyn Storage) -> Record {
        let parse = |data: String| {
            let record = if let Self::Program(_) = self {
                solutions::parse(&data).map(Record::from)
            } else {
                Versions::from_json(&data).map(|versions| Record { versions, ..Record::default() })
            };
            record.unwrap_or_else(|| Record { unreadable: Some(data.into()), ..Record::default() })
        };
        let mut record = storage.read(&self.backups_key()).map(parse).unwrap_or_default();
        if self.is_lab() {
            let last = Self::last_in_lab(storage);
            let source = storage.read(LAB_SOURCE).map(Rc::from);
            let copy = last.solution(storage);
            (record.text, record.displaced) = if last == *self {
                (
                    source.clone().or_else(|| copy.clone()),
                    copy.filter(|it| Some(it) != source.as_ref()),
                )
            } else {
                (self.solution(storage), source.filter(|it| Some(it) != copy.as_ref()))
            };
        } else if *self == Self::Saga
            && let Some((draft, bounds)) = storage.read(SAGA).as_deref().map(Draft::decode)
        {
            (record.text, record.metadata.bounds) = (Some(draft.to_text()), bounds);
        }
        record
    }

    fn solution(&self, storage: &dyn Storage) -> Option<Rc<str>> {
        let Self::Stage(name) = self else { return None };
        storage.read(&solution_key(name)).map(Rc::from)
    }

    /// Returns the entries that save a document. Backups come first, and the order of the others ensures that no tab
    /// mistakes a stage's solution for the program outside the stages.
    pub(super) fn entries(
        &self,
        text: &str,
        versions: &Versions,
        metadata: Metadata,
    ) -> Vec<Entry> {
        let entry = |key: &str, value: &str| (key.to_owned(), Some(value.to_owned()));
        let backups = || (self.backups_key(), versions.all().first().map(|_| versions.to_json()));
        match self {
            Self::Lab => vec![backups(), entry(LAB_SOURCE, text), entry(LAB_STAGE, "")],
            Self::Stage(name) => {
                let solution = entry(&solution_key(name), text);
                vec![backups(), solution, entry(LAB_STAGE, name), entry(LAB_SOURCE, text)]
            }
            Self::Saga => {
                vec![backups(), entry(SAGA, &Draft::from_text(text).encode(metadata.bounds))]
            }
            Self::Program(_) => {
                let solution = serde_json::to_string(&solution(text, versions, metadata));
                vec![entry(&self.backups_key(), &solution.expect("a solution serialises"))]
            }
        }
    }
}

#[expect(clippy::cast_precision_loss, reason = "times in milliseconds fit in 53 bits")]
impl From<Solution> for Record {
    fn from(Solution { source, passed, edited, backups }: Solution) -> Self {
        let version = |it: Backup| Version { text: it.source, at: it.edited as f64 };
        Self {
            text: Some(source.into()),
            versions: Versions::of(backups.into_iter().map(version)),
            metadata: Metadata { passed, bounds: None, edited: edited as f64 },
            ..Self::default()
        }
    }
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "times are positive")]
fn solution(source: &str, versions: &Versions, metadata: Metadata) -> Solution {
    let backup = |it: &Version| Backup { source: it.text.clone(), edited: it.at as u64 };
    Solution {
        source: source.into(),
        passed: metadata.passed,
        edited: metadata.edited as u64,
        backups: versions.all().iter().map(backup).collect(),
    }
}
