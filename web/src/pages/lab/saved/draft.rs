//! A saga's definition and assumptions, and their stored form.

use std::rc::Rc;

use coordinator_core::workflow::Bounds;
use coordinator_saga::{Assumptions, TEMPLATES, Template};
use serde::{Deserialize, Serialize};

/// The largest number of failures that a bound can be set to.
pub(in crate::pages::lab) const MAX_FAILURES: u8 = 3;

/// A definition and its assumptions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::pages::lab) struct Draft {
    /// The file name.
    pub(in crate::pages::lab) name: Rc<str>,
    /// The definition, with Unix line endings.
    pub(in crate::pages::lab) source: Rc<str>,
    /// The text of the assumptions file. Empty if every assumption is inferred.
    pub(in crate::pages::lab) assumptions: Rc<str>,
}

/// The stored form of a [`Draft`].
#[derive(Serialize, Deserialize)]
struct Stored {
    name: String,
    source: String,
    assumptions: String,
    /// The bounds on failing steps and compensations. Earlier versions have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    bounds: Option<[u8; 2]>,
}

impl Draft {
    pub(in crate::pages::lab) fn new(name: &str, source: &str) -> Self {
        let source = source.replace("\r\n", "\n").replace('\r', "\n").into();
        Self { name: name.into(), source, assumptions: "".into() }
    }

    /// Creates a draft from text that has no file name.
    pub(in crate::pages::lab) fn unnamed(source: &str) -> Self {
        Self::new(
            if source.trim_start().starts_with('{') { "saga.json" } else { "saga.yaml" },
            source,
        )
    }

    pub(in crate::pages::lab) fn of_template(template: &Template) -> Self {
        Self::new(template.file_name, template.source)
    }

    /// Reads the output of [`Self::to_text`].
    pub(in crate::pages::lab) fn from_text(text: &str) -> Self {
        Self::decode(text).0
    }

    /// Returns the stored form without bounds, which is also that of a backup.
    pub(in crate::pages::lab) fn to_text(&self) -> Rc<str> {
        self.encode(None).into()
    }

    /// Reads a stored draft and its bounds. Text in any other form becomes the source, so that it is not lost.
    pub(super) fn decode(text: &str) -> (Self, Option<Bounds>) {
        let Ok(Stored { name, source, assumptions, bounds }) = serde_json::from_str(text) else {
            return (Self::unnamed(text), None);
        };
        let bounds = bounds.map(|bounds| {
            let [steps, compensations] = bounds.map(|it| it.min(MAX_FAILURES));
            Bounds { steps, compensations, ..Bounds::default() }
        });
        (Self { assumptions: assumptions.into(), ..Self::new(&name, &source) }, bounds)
    }

    pub(super) fn encode(&self, bounds: Option<Bounds>) -> String {
        let [name, source, assumptions] =
            [&self.name, &self.source, &self.assumptions].map(ToString::to_string);
        let bounds = bounds.map(|it| [it.steps, it.compensations]);
        serde_json::to_string(&Stored { name, source, assumptions, bounds })
            .expect("strings serialise")
    }

    /// Returns the name under which the CLI looks for the assumptions.
    pub(in crate::pages::lab) fn assumptions_name(&self) -> String {
        format!("{}{}", self.name, Assumptions::SUFFIX)
    }

    /// Returns whether the draft contains nothing of the user's.
    pub(super) fn is_disposable(&self) -> bool {
        self.assumptions.is_empty()
            && (self.source.trim().is_empty()
                || TEMPLATES.iter().any(|it| *it.source == *self.source))
    }
}
