//! Hides the private words of assumptions and questions, which use the names in the source.

use std::collections::BTreeMap;

use coordinator_workflow::{State, Workflow};

use crate::{AssumptionRow, privacy::is_private};

/// The replacement of a word whose placeholder in the model is not known.
const UNNUMBERED: &str = "hidden";

/// The placeholder that a model has for each private word in the names of its tasks.
pub(super) struct Hiding<'a>(BTreeMap<&'a str, &'a str>);

impl<'a> Hiding<'a> {
    /// Matches each row with the state on its line, if there is only one.
    pub(super) fn new(workflow: &'a Workflow, rows: &'a [AssumptionRow]) -> Self {
        let mut words = BTreeMap::new();
        for row in rows.iter().filter(|it| it.task.split(' ').any(is_private)) {
            let is_own = |it: &&State| {
                it.line == row.line && it.name.split(' ').count() == row.task.split(' ').count()
            };
            let mut states = workflow.definition().states.iter().filter(is_own);
            if let (Some(state), None) = (states.next(), states.next()) {
                words.extend(row.task.split(' ').zip(state.name.split(' ')));
            }
        }
        Self(words)
    }

    /// Replaces each private word of a name or a sentence.
    pub(super) fn hide(&self, text: &str) -> String {
        let hide = |word: &str| {
            let stem = word.trim_matches(|it| "`\"'(),.:;?".contains(it));
            let placeholder = |it| self.0.get(it).copied();
            match (is_private(stem), is_private(word)) {
                (true, _) => word.replacen(stem, placeholder(stem).unwrap_or(UNNUMBERED), 1),
                (false, true) => placeholder(word).unwrap_or(UNNUMBERED).into(),
                (false, false) => word.into(),
            }
        };
        text.split(' ').map(hide).collect::<Vec<_>>().join(" ")
    }
}
