//! A saga's definition and assumptions, and their stored form.

use std::rc::Rc;

use coordinator_input::{self as input, Kind};
use coordinator_learn::solution::Language;
use coordinator_saga::{Assumptions, Settings, Template};
use coordinator_workflow::Bounds;
use serde::{Deserialize, Serialize};

use super::{EXERCISES, examples, roles};

/// The largest number of failures that a bound can be set to.
pub(crate) const MAX_FAILURES: u8 = 3;

/// A definition and its assumptions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Draft {
    /// The file name.
    pub(crate) name: Rc<str>,
    /// The definition or the code, with Unix line endings.
    pub(crate) source: Rc<str>,
    /// The text of the assumptions file. Empty if every assumption is inferred.
    pub(crate) assumptions: Rc<str>,
}

/// The stored form of a [`Draft`].
#[derive(Serialize, Deserialize)]
struct Stored {
    name: String,
    source: String,
    assumptions: String,
    /// The user's choices about pasted code, as JSON. Reading moves them into the source.
    #[serde(default, skip_serializing)]
    roles: String,
    /// The bounds on failing steps and compensations. Earlier versions have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    bounds: Option<[u8; 2]>,
    /// The other settings, which are stored only if they differ from the defaults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    outage: Option<bool>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    strict: Option<bool>,
}

impl Draft {
    pub(crate) fn new(name: &str, source: &str) -> Self {
        let source = input::unix_line_ends(source).into();
        Self { name: name.into(), source, assumptions: "".into() }
    }

    /// Creates a draft from text that has no file name.
    pub(crate) fn unnamed(source: &str) -> Self {
        Self::new(default_name(source), source)
    }

    pub(crate) fn of_template(template: &Template) -> Self {
        Self::new(template.file_name, template.source)
    }

    /// Reads the output of [`Self::to_text`].
    pub(crate) fn from_text(text: &str) -> Self {
        Self::decode(text).0
    }

    /// Returns the stored form without settings, which is also that of a backup.
    pub(crate) fn to_text(&self) -> Rc<str> {
        self.encode(None).into()
    }

    /// Reads a stored draft and its settings. Text in any other form becomes the source, so that it
    /// is not lost.
    pub(super) fn decode(text: &str) -> (Self, Option<Settings>) {
        let Ok(Stored { name, source, assumptions, roles, bounds, outage, strict }) =
            serde_json::from_str(text)
        else {
            return (Self::unnamed(text), None);
        };

        let settings = bounds.map(|bounds| {
            let [steps, compensations] = bounds.map(|it| it.min(MAX_FAILURES));
            let mut settings = Settings::from(Bounds { steps, compensations, ..Bounds::default() });
            (settings.outage, settings.strict) = (outage != Some(false), strict == Some(true));
            settings
        });

        let mut draft = Self { assumptions: assumptions.into(), ..Self::new(&name, &source) };
        if !roles.is_empty() {
            draft.source = roles::append(&draft.source, draft.language(), &roles).into();
        }
        (draft, settings)
    }

    pub(super) fn encode(&self, settings: Option<Settings>) -> String {
        let [name, source, assumptions] =
            [&self.name, &self.source, &self.assumptions].map(ToString::to_string);
        let roles = String::new();
        let bounds = settings.map(|it| [it.bounds.steps, it.bounds.compensations]);
        let outage = settings.map(|it| it.outage).filter(|it| !it);
        let strict = settings.map(|it| it.strict).filter(|it| *it);
        serde_json::to_string(&Stored { name, source, assumptions, roles, bounds, outage, strict })
            .expect("strings serialise")
    }

    /// Returns whether there is no definition yet.
    pub(crate) fn is_blank(&self) -> bool {
        self.source.trim().is_empty()
    }

    /// Returns the language of the source, unless it is a definition.
    pub(crate) fn language(&self) -> Option<Language> {
        language(&self.name, &self.source)
    }

    /// Returns the name of the language. TypeScript has its own, although it runs as JavaScript.
    pub(crate) fn language_name(&self) -> Option<&'static str> {
        Some(match self.language()? {
            Language::JavaScript if input::is_typescript(&self.name, &self.source) => "TypeScript",
            language => language.name(),
        })
    }

    /// Returns whether the source is code that does not use a kit.
    pub(crate) fn is_undeclared(&self) -> bool {
        matches!(Kind::of(&self.name, &self.source), Kind::Code(_) | Kind::Program(_))
    }

    /// Returns whether the source is neither supported code nor shaped like a definition.
    pub(crate) fn is_foreign(&self) -> bool {
        self.language().is_none() && input::is_not_data(&self.source)
    }

    /// Returns whether the source is an unchanged example or exercise.
    pub(crate) fn is_example(&self) -> bool {
        examples().chain(EXERCISES).any(|it| *it.source == *self.source)
    }

    /// Returns the file name after an edit. An example gives up its name, and a default name
    /// follows the syntax.
    pub(crate) fn name_after(&self, source: &str) -> Rc<str> {
        let is_example = examples().any(|it| *it.file_name == *self.name) && self.is_example();
        let is_unnamed = *self.name == *default_name(&self.source);
        if is_example || is_unnamed { default_name(source).into() } else { self.name.clone() }
    }

    /// Returns the name under which the CLI looks for the assumptions.
    pub(crate) fn assumptions_name(&self) -> String {
        format!("{}{}", self.name, Assumptions::SUFFIX)
    }

    /// Returns whether the draft contains nothing of the user's.
    pub(super) fn is_disposable(&self) -> bool {
        self.assumptions.is_empty() && (self.is_blank() || self.is_example())
    }
}

fn language(name: &str, source: &str) -> Option<Language> {
    match Kind::of(name, source).language()? {
        input::Language::Python => Some(Language::Python),
        input::Language::JavaScript => Some(Language::JavaScript),
    }
}

fn default_name(source: &str) -> &'static str {
    match language("", source) {
        Some(Language::JavaScript) if input::is_typescript("", source) => "main.ts",
        Some(language) => language.file_name(),
        None if source.trim_start().starts_with('{') => "saga.json",
        None => "saga.yaml",
    }
}
