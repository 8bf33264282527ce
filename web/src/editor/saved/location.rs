//! The storage keys and formats of saved documents. Browsers hold data in them, and
//! `tests/stored_data/FORMATS.md` lists them.

use std::rc::Rc;

use coordinator_design::{PATTERNS, find_pattern, pattern_source};
use coordinator_lab as lab;
use coordinator_learn::solution::{Backup, MAX_SOURCE, Slot, Solution};
use coordinator_saga::Settings;

use super::{
    Draft, EXERCISES, examples,
    storage::{Entry, Storage},
};
use crate::{
    editor::versions::{Version, Versions},
    platform::{keys, solutions},
};

/// The source in the Lab's language that was saved last. Earlier releases may have no other copy of
/// it.
const LAB_SOURCE: &str = keys::LAB_SOURCE.name();
/// The stage that this source belongs to. The value is empty if there is none.
const LAB_STAGE: &str = keys::LAB_STAGE.name();
const LAB_PROGRAM: &str = keys::LAB_PROGRAM.name();
const SAGA: &str = keys::SAGA.name();
const DESIGN: &str = keys::DESIGN.name();
/// The beginning of every key, which the key of a history does not repeat.
const SITE: &str = "coordinator-";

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
    /// The settings that the user has chosen for the open saga.
    pub(crate) settings: Option<Settings>,
    /// The time of the last edit, in milliseconds since the Unix epoch, or 0 if it is unknown.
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
    /// The value that `versions` was parsed from, unless some are in the format of earlier releases.
    data: Option<Rc<str>>,
    /// Whether some are under [`Location::backups_key`], from where the next write moves them.
    is_outdated: bool,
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
    /// A key whose value is invalid, and that value.
    pub(super) unreadable: Option<(String, Rc<str>)>,
}

impl Location {
    /// Returns the location in the Lab's language that was saved last.
    pub(crate) fn last_in_lab(storage: &dyn Storage) -> Self {
        let stage = storage.read(LAB_STAGE).filter(|name| !name.is_empty());
        stage.map_or(Self::Lab, |name| Self::Stage(name.into()))
    }

    /// Returns a location whose text, backups, time or setup are stored under `key`.
    pub(super) fn of_key(key: &str) -> Option<Self> {
        if let Some(name) = key.strip_prefix(keys::SETUPS.name()) {
            let location = Slot::parse(name).map_or(Self::Lab, Self::Program);
            return (location.setup_key().as_deref() == Some(key)).then_some(location);
        }

        let name =
            [keys::HISTORIES, keys::EDIT_TIMES].iter().find_map(|it| key.strip_prefix(it.name()));
        let key = match name {
            Some(name) => &format!("{SITE}{name}"),
            None => key.strip_suffix("-versions").unwrap_or(key),
        };
        if let Some(name) = key.strip_prefix(keys::STAGES.name()) {
            return (!name.is_empty()).then(|| Self::Stage(name.into()));
        }
        if let Some(name) = key.strip_prefix(keys::PROGRAMS.name()) {
            return Slot::parse(name).filter(|_| Slot::exists(name)).map(Self::Program);
        }
        if let Some(id) = key.strip_prefix(keys::PATTERNS.name()) {
            let (pattern, bug) = find_pattern(id)?;
            return Some(Self::Design(Some(bug.map_or(pattern.id, |bug| bug.id))));
        }
        match key {
            LAB_SOURCE | LAB_STAGE | LAB_PROGRAM => Some(Self::Lab),
            SAGA => Some(Self::Saga),
            DESIGN => Some(Self::Design(None)),
            _ => None,
        }
    }

    /// Returns the name of the document within a sentence.
    pub(crate) fn name(&self) -> String {
        match self {
            Self::Lab => "your protocol in the Lab’s language".into(),
            Self::Stage(name) => format!("the stage “{name}”"),
            Self::Program(Slot { task: Some(task), language }) => {
                format!("task {task} in {}", language.name())
            }
            Self::Program(Slot { task: None, language }) => {
                format!("your {} program", language.name())
            }
            Self::Saga => "your saga".into(),
            Self::Design(None) => "your design".into(),
            Self::Design(Some(id)) => format!("the pattern “{id}”"),
        }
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

    /// Returns all that the user has written in a text.
    pub(crate) fn content(&self, text: &str) -> String {
        if *self != Self::Saga {
            return text.into();
        }
        let draft = Draft::from_text(text);
        format!("{}\n{}", draft.source, draft.assumptions)
    }

    /// Returns the built-in sources that the document can start from.
    pub(super) fn templates(&self) -> Vec<&'static str> {
        match self {
            Self::Lab | Self::Stage(_) => lab::TEMPLATES.iter().map(|it| it.source).collect(),
            Self::Program(_) => vec![],
            Self::Saga => examples().chain(EXERCISES).map(|it| it.source).collect(),
            Self::Design(_) => PATTERNS
                .iter()
                .flat_map(|it| it.bugs.iter().map(|bug| bug.source).chain([it.fix]))
                .collect(),
        }
    }

    /// Returns whether a text is blank or an unchanged template.
    pub(super) fn is_disposable(&self, text: &str) -> bool {
        match self {
            Self::Saga => Draft::from_text(text).is_disposable(),
            _ => text.trim().is_empty() || self.templates().contains(&text),
        }
    }

    pub(super) const fn fits(&self, text: &str) -> bool {
        !matches!(self, Self::Program(_) | Self::Design(_)) || text.len() <= MAX_SOURCE
    }

    /// Returns the key of the backups.
    pub(super) fn history_key(&self) -> String {
        let key = if self.is_lab() { LAB_SOURCE.into() } else { self.key() };
        key.replacen(SITE, keys::HISTORIES.name(), 1)
    }

    /// Returns the key of the time of the last edit. A program has it beside its source instead.
    pub(super) fn time_key(&self) -> String {
        self.key().replacen(SITE, keys::EDIT_TIMES.name(), 1)
    }

    /// Returns the key of the backups of earlier releases. A program has its source under the same
    /// key.
    pub(super) fn backups_key(&self) -> String {
        match self {
            Self::Lab | Self::Stage(_) => format!("{LAB_SOURCE}-versions"),
            Self::Program(slot) => solutions::key(&slot.name()),
            Self::Design(_) => format!("{}-versions", self.key()),
            Self::Saga => format!("{SAGA}-versions"),
        }
    }

    /// Returns the key of the size and the settings of the check. A stage or a task prescribes its
    /// checks, and has none.
    pub(crate) fn setup_key(&self) -> Option<String> {
        let name = match self {
            Self::Lab => "lab",
            Self::Program(Slot { task: None, language }) => language.id(),
            _ => return None,
        };
        Some(format!("{}{name}", keys::SETUPS.name()))
    }

    /// Returns the key of the text.
    pub(super) fn key(&self) -> String {
        match self {
            Self::Lab => LAB_PROGRAM.into(),
            Self::Stage(name) => format!("{}{name}", keys::STAGES.name()),
            Self::Program(_) => self.backups_key(),
            Self::Saga => SAGA.into(),
            Self::Design(None) => DESIGN.into(),
            Self::Design(Some(id)) => format!("{}{id}", keys::PATTERNS.name()),
        }
    }

    /// Reads the stored record. It reuses the backups in `cache` if they are still current.
    pub(super) fn read(&self, storage: &dyn Storage, cache: &Backups) -> Record {
        let mut record = self.read_backups(storage, cache);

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

        if let Some(time) = storage.read(&self.time_key()).and_then(|it| it.parse::<f64>().ok())
            && time.is_finite()
        {
            record.metadata.edited = time;
        }
        record
    }

    /// Reads the backups, and whatever shares a key with them.
    fn read_backups(&self, storage: &dyn Storage, cache: &Backups) -> Record {
        let parse = |data: String| {
            let record = match self {
                Self::Program(_) => solutions::parse(&data).map(Record::from),
                _ => Versions::from_json(&data)
                    .map(|it| Record { backups: Backups::outdated(it), ..Record::default() }),
            };
            let unreadable = || Some((self.backups_key(), data.as_str().into()));
            record.unwrap_or_else(|| Record { unreadable: unreadable(), ..Record::default() })
        };
        let mut record = storage.read(&self.backups_key()).map_or_default(parse);

        let Some(data) = storage.read(&self.history_key()) else { return record };
        let backups = &mut record.backups;
        if !backups.is_outdated && cache.data.as_deref() == Some(&data) {
            *backups = cache.clone();
        } else if let Some(history) = Versions::from_json(&data) {
            backups.versions = Versions::join(&[&history, &backups.versions]).into();
            backups.data = (!backups.is_outdated).then(|| data.into());
        } else {
            record.unreadable = Some((self.history_key(), data.into()));
        }
        record
    }

    /// Returns the writes that save the backups. `stored` must be the result of the latest read.
    pub(super) fn backup_entries(
        &self,
        storage: &dyn Storage,
        versions: &Rc<Versions>,
        stored: &Backups,
    ) -> Vec<Entry> {
        let mut entries = vec![];
        // This comes first, because storage may have no room for both formats.
        if stored.is_outdated {
            let program =
                storage.read(&self.backups_key()).filter(|_| matches!(self, Self::Program(_)));
            let rest = program.and_then(|data| solutions::parse(&data));
            entries.push((
                self.backups_key(),
                rest.map(|it| json(&Solution { backups: vec![], ..it })),
            ));
        }
        if stored.is_outdated || !Rc::ptr_eq(versions, &stored.versions) {
            entries.push(history_entry(self.history_key(), versions));
        }
        entries
    }

    /// Returns the writes that save a document. `stored` must be the result of the latest read.
    pub(super) fn entries(
        &self,
        storage: &dyn Storage,
        text: &str,
        versions: &Rc<Versions>,
        metadata: Metadata,
        stored: &Backups,
    ) -> Vec<Entry> {
        let entry = |key: &str, value: &str| (key.to_owned(), Some(value.to_owned()));
        let mut entries = self.backup_entries(storage, versions, stored);
        if let Self::Program(_) = self {
            entries.push(entry(&self.key(), &json(&solution(text, metadata))));
            return entries;
        }

        let time = (metadata.edited > 0.0).then(|| metadata.edited.to_string());
        entries.push((self.time_key(), time));
        if let Self::Design(_) = self {
            entries.push(entry(&self.key(), text));
            return entries;
        }
        if *self == Self::Saga {
            entries.push(entry(SAGA, &Draft::from_text(text).encode(metadata.settings)));
            return entries;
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
        entries
    }

    /// Returns the writes that delete the text, but not its backups.
    pub(super) fn removal_entries(&self, storage: &dyn Storage) -> Vec<Entry> {
        let mut keys = vec![self.key(), self.time_key()];
        if *self == Self::last_in_lab(storage) {
            keys.extend([LAB_SOURCE.into(), LAB_STAGE.into()]);
        }
        keys.into_iter().map(|key| (key, None)).collect()
    }
}

impl Backups {
    fn outdated(versions: Versions) -> Self {
        Self { data: None, is_outdated: !versions.all().is_empty(), versions: versions.into() }
    }
}

fn history_entry(key: String, versions: &Versions) -> Entry {
    (key, versions.all().first().map(|_| versions.to_json()))
}

/// Returns the writes that delete the snapshots of every document.
pub(super) fn without_snapshots(storage: &dyn Storage) -> Vec<Entry> {
    let histories =
        storage.keys().into_iter().filter(|key| key.starts_with(keys::HISTORIES.name()));
    let entry = |key: String| {
        let versions = Versions::from_json(&storage.read(&key)?)?;
        Some(history_entry(key, &versions.without(Version::is_snapshot)))
    };
    histories.filter_map(entry).collect()
}

fn json(solution: &Solution) -> String {
    serde_json::to_string(solution).expect("a solution serialises")
}

#[expect(clippy::cast_precision_loss, reason = "times in milliseconds fit in 53 bits")]
impl From<Solution> for Record {
    fn from(Solution { source, passed, edited, backups }: Solution) -> Self {
        let version = |it: Backup| Version::kept(&it.source, it.edited as f64);
        let versions = Versions::of(backups.into_iter().map(version));
        Self {
            text: Some(source.into()),
            backups: Backups::outdated(versions),
            metadata: Metadata { passed, settings: None, edited: edited as f64 },
            ..Self::default()
        }
    }
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "times are positive")]
fn solution(source: &str, metadata: Metadata) -> Solution {
    Solution {
        source: source.into(),
        passed: metadata.passed,
        edited: metadata.edited as u64,
        backups: vec![],
    }
}
