//! Every key of local storage. [`super::storage`] accepts no other, and a backup has each one that
//! is not a preference. `tests/stored_data/FORMATS.md` describes the values.

/// The maximum number of tasks under [`TASK_ATTEMPTS`]. The attempt that was saved longest ago makes
/// room.
pub(crate) const MAX_ATTEMPTS: usize = 100;

/// A key of local storage that is in the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Key<'a>(&'a str);

/// The kind of data under a key, which decides how an import merges it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Content {
    /// The learner's progress record.
    Progress,
    /// The learner's place in the course.
    Place,
    /// A document of the Lab, its earlier versions, the time of its last edit, or the setup of its check.
    Document,
    /// The draft of the task builder.
    Draft,
    /// Other drafts of the task builder, one on each line.
    Drafts,
    /// A student's answers to homework, one on each line.
    Attempts,
    /// Other answers to homework, one on each line.
    OtherAttempts,
    /// Runs, one on each line.
    Runs,
    /// A value that belongs to this browser, and is not exported.
    Preference,
}

/// Declares a constant for each key, and the table of all of them.
macro_rules! table {
    ($($constant:ident = $name:literal: $content:ident,)*) => {
        $(#[doc = concat!("`", $name, "`")] pub(crate) const $constant: Key<'static> = Key($name);)*
        const TABLE: &[(Key<'static>, Content)] = &[$(($constant, Content::$content),)*];
    };
}

// A name that ends in a hyphen stands for every key that begins with it.
table! {
    PROGRESS = "coordinator-learn": Progress,
    LAST_TASK = "coordinator-learn-task": Place,
    PATH = "coordinator-learn-path": Place,
    LAB_SOURCE = "coordinator-lab": Document,
    LAB_STAGE = "coordinator-lab-stage": Document,
    LAB_PROGRAM = "coordinator-lab-program": Document,
    LAB_VERSIONS = "coordinator-lab-versions": Document,
    STAGES = "coordinator-lab-solution-": Document,
    PROGRAMS = "coordinator-program-": Document,
    SAGA = "coordinator-saga": Document,
    SAGA_VERSIONS = "coordinator-saga-versions": Document,
    DESIGN = "coordinator-design": Document,
    DESIGN_VERSIONS = "coordinator-design-versions": Document,
    PATTERNS = "coordinator-design-pattern-": Document,
    HISTORIES = "coordinator-history-": Document,
    EDIT_TIMES = "coordinator-edited-": Document,
    SETUPS = "coordinator-check-": Document,
    TASK_DRAFT = "coordinator-task-draft": Draft,
    OTHER_TASK_DRAFTS = "coordinator-task-drafts": Drafts,
    TASK_ATTEMPTS = "coordinator-task-attempt": Attempts,
    OTHER_TASK_ATTEMPTS = "coordinator-task-attempts": OtherAttempts,
    RECENT_RUNS = "coordinator-runs": Runs,

    STUDENT_NAME = "coordinator-student-name": Preference,
    LAST_CHANGE = "coordinator-learn-change": Preference,
    IMPORTED = "coordinator-imported": Preference,
    THEME = "coordinator-theme": Preference,
    PLAY_DETAILS = "coordinator-details": Preference,
    LEARN_DETAILS = "coordinator-learn-details": Preference,
    LAB_DETAILS = "coordinator-lab-details": Preference,
    CHALLENGES_HIDDEN = "coordinator-challenges-hidden": Preference,
    REACTIONS_SHOWN = "coordinator-reactions-shown": Preference,
    PERSISTENCE_REQUESTED = "coordinator-persistence-requested": Preference,
}

impl<'a> Key<'a> {
    /// Returns the key with this name, if the table has it.
    pub(crate) fn parse(name: &'a str) -> Option<Self> {
        Content::of(name).map(|_| Self(name))
    }

    /// Returns the name under which the browser stores the value.
    pub(crate) const fn name(self) -> &'a str {
        self.0
    }
}

impl Content {
    /// Returns what the key with this name holds, if the table has it.
    pub(crate) fn of(name: &str) -> Option<Self> {
        let is_match = |key: &str| key == name || key.ends_with('-') && name.starts_with(key);
        TABLE.iter().find(|(key, _)| is_match(key.0)).map(|(_, content)| *content)
    }
}
