//! The storage keys and formats of saved documents. Browsers hold data in them, and
//! `tests/stored_data/FORMATS.md` lists them.

use std::rc::Rc;

use coordinator_core::lab;
use coordinator_design::{PATTERNS, pattern_source};
use coordinator_learn::solution::{Backup, MAX_SOURCE, Slot, Solution};
use coordinator_saga::Settings;

use super::{Draft, storage::Storage};
use crate::{
    editor::versions::{Version, Versions},
    platform::solutions,
};

/// The source in the Lab's language that was saved last. Earlier releases may have no other copy of
/// it.
const LAB_SOURCE: &str = "coordinator-lab";
/// The stage that this source belongs to. The value is empty if there is none.
const LAB_STAGE: &str = "coordinator-lab-stage";
const LAB_PROGRAM: &str = "coordinator-lab-program";
const SAGA: &str = "coordinator-saga";
const DESIGN: &str = "coordinator-design";

/// Identifies a saved document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Location {
    /// The program in the Lab's language that belongs to no stage.
    Lab,
    /// The solution of the named stage. It shares the backups of [`Self::Lab`].
    Stage(Rc<str>),
    Program(Slot),
    /// The saga, whose text is the stored form of a [`Draft`].
    Saga,
    /// The user's own design, or their version of the pattern with this id. Each has its own
    /// backups.
    Design(Option<&'static str>),
}

/// The values that are saved with a text, but never backed up.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Metadata {
    /// Whether a program has passed its task.
    pub(crate) passed: bool,
    /// The settings that the user has chosen for sagas.
    pub(crate) settings: Option<Settings>,
    /// The time of the last edit, in milliseconds since the Unix epoch.
    pub(super) edited: f64,
}

impl Metadata {
    pub(super) fn merged(self, stored: Self) -> Self {
        Self {
            passed: self.passed || stored.passed,
            settings: self.settings.or(stored.settings),
            ..stored
        }
    }
}

/// The stored backups of a location.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Backups {
    /// The value that `versions` was parsed from, if they have a key to themselves.
    data: Option<Rc<str>>,
    pub(super) versions: Rc<Versions>,
}

/// The stored state of a location.
#[derive(Default)]
pub(super) struct Record {
    pub(super) text: Option<Rc<str>>,
    pub(super) backups: Backups,
    pub(super) metadata: Metadata,
    /// A text that a write would overwrite, because [`LAB_SOURCE`] disagrees with its document's
    /// own key.
    pub(super) displaced: Option<Rc<str>>,
    /// The value of [`Location::backups_key`], if it is invalid.
    pub(super) unreadable: Option<Rc<str>>,
}

impl Location {
    /// Returns the location in the Lab's language that was saved last.
    pub(crate) fn last_in_lab(storage: &dyn Storage) -> Self {
        let stage = storage.read(LAB_STAGE).filter(|name| !name.is_empty());
        stage.map_or(Self::Lab, |name| Self::Stage(name.into()))
    }

    /// Returns whether storage holds a text for this location.
    pub(crate) fn is_saved(&self, storage: &dyn Storage) -> bool {
        storage.read(&self.key()).is_some()
            || *self == Self::last_in_lab(storage) && storage.read(LAB_SOURCE).is_some()
    }

    pub(super) const fn is_lab(&self) -> bool {
        matches!(self, Self::Lab | Self::Stage(_))
    }

    /// Returns the text of a new document, or an empty one if it has to be downloaded.
    pub(crate) fn starter(&self) -> Rc<str> {
        match self {
            Self::Lab => lab::TEMPLATES[0].source.into(),
            Self::Design(id) => {
                id.and_then(pattern_source).unwrap_or(PATTERNS[0].bugs[0].source).into()
            }
            Self::Saga => Draft::unnamed("").to_text(),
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
        !matches!(self, Self::Program(_) | Self::Design(_)) || text.len() <= MAX_SOURCE
    }

    /// Returns the key of the backups. A program has its source under the same key.
    pub(super) fn backups_key(&self) -> String {
        match self {
            Self::Lab | Self::Stage(_) => format!("{LAB_SOURCE}-versions"),
            Self::Program(slot) => solutions::key(&slot.name()),
            Self::Design(_) => format!("{}-versions", self.key()),
            Self::Saga => format!("{SAGA}-versions"),
        }
    }

    /// Returns the key of the text.
    fn key(&self) -> String {
        match self {
            Self::Lab => LAB_PROGRAM.into(),
            Self::Stage(name) => format!("{LAB_SOURCE}-solution-{name}"),
            Self::Program(_) => self.backups_key(),
            Self::Saga => SAGA.into(),
            Self::Design(None) => DESIGN.into(),
            Self::Design(Some(id)) => format!("{DESIGN}-pattern-{id}"),
        }
    }

    /// Reads the stored record. It reuses the backups in `cache` if they are still current.
    pub(super) fn read(&self, storage: &dyn Storage, cache: &Backups) -> Record {
        let parse = |data: String| {
            let with = |backups| Record { backups, ..Record::default() };
            let record = match self {
                Self::Program(_) => solutions::parse(&data).map(Record::from),
                _ if cache.data.as_deref() == Some(&data) => Some(with(cache.clone())),
                _ => Versions::from_json(&data).map(|it| {
                    with(Backups { data: Some(data.as_str().into()), versions: it.into() })
                }),
            };
            record.unwrap_or_else(|| Record { unreadable: Some(data.into()), ..Record::default() })
        };
        let mut record = storage.read(&self.backups_key()).map(parse).unwrap_or_default();

        if self.is_lab() {
            let last = Self::last_in_lab(storage);
            let [source, copy, own] =
                [LAB_SOURCE, &last.key(), &self.key()].map(|key| storage.read(key).map(Rc::from));
            let differ = source.is_some() && copy.is_some() && source != copy;
            let (text, other) = if last == *self { (source.or(own), copy) } else { (own, source) };
            record.text = text;
            record.displaced = if differ { other } else { None };
        } else if let Self::Design(_) = self {
            record.text = storage.read(&self.key()).map(Rc::from);
        } else if *self == Self::Saga
            && let Some((draft, settings)) = storage.read(SAGA).as_deref().map(Draft::decode)
        {
            (record.text, record.metadata.settings) = (Some(draft.to_text()), settings);
        }

        record
    }

    /// Saves a document, or changes nothing and returns `false`. `stored` must be the result of the
    /// latest read.
    pub(super) fn write(
        &self,
        storage: &dyn Storage,
        text: &str,
        versions: &Rc<Versions>,
        metadata: Metadata,
        stored: &Backups,
    ) -> bool {
        let entry = |key: &str, value: &str| (key.to_owned(), Some(value.to_owned()));
        if let Self::Program(_) = self {
            let solution = serde_json::to_string(&solution(text, versions, metadata));
            return storage
                .write_all(&[entry(&self.key(), &solution.expect("a solution serialises"))]);
        }

        let mut entries = vec![];
        if !Rc::ptr_eq(versions, &stored.versions) {
            entries.push((self.backups_key(), versions.all().first().map(|_| versions.to_json())));
        }

        if let Self::Design(_) = self {
            entries.push(entry(&self.key(), text));
            return storage.write_all(&entries);
        }
        if *self == Self::Saga {
            entries.push(entry(SAGA, &Draft::from_text(text).encode(metadata.settings)));
            return storage.write_all(&entries);
        }

        let last = Self::last_in_lab(storage);
        if last != *self {
            // An earlier release may not have given that document its own copy.
            if storage.read(&last.key()).is_none() {
                entries.push((last.key(), storage.read(LAB_SOURCE)));
            }
            // Other tabs can read between two entries, and must never see a source with the wrong
            // stage.
            entries.push((LAB_SOURCE.into(), None));
        }

        let stage = if let Self::Stage(name) = self { &**name } else { "" };
        entries.extend([
            entry(&self.key(), text),
            entry(LAB_STAGE, stage),
            entry(LAB_SOURCE, text),
        ]);
        storage.write_all(&entries)
    }
}

#[expect(clippy::cast_precision_loss, reason = "times in milliseconds fit in 53 bits")]
impl From<Solution> for Record {
    fn from(Solution { source, passed, edited, backups }: Solution) -> Self {
        let version = |it: Backup| Version { text: it.source, at: it.edited as f64 };
        let versions = Versions::of(backups.into_iter().map(version)).into();
        Self {
            text: Some(source.into()),
            backups: Backups { data: None, versions },
            metadata: Metadata { passed, settings: None, edited: edited as f64 },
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
