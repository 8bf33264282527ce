//! A function without a declaration: its survey, and the roles that are saved with its text.

use std::{collections::BTreeSet, mem, rc::Rc};

use coordinator_saga::paste::{Roles, Row, Survey};
use serde::{Deserialize, Serialize};

use super::check::Machine;
use crate::editor::saved::Draft;

/// The number of functions of one file whose roles are saved.
const MAX_FUNCTIONS: usize = 20;

/// The survey of a source, and the roles of the calls that it has found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pasted {
    source: Rc<str>,
    pub(super) survey: Rc<Survey>,
    pub(super) roles: Roles,
    pub(super) rows: Vec<Row>,
}

impl Pasted {
    pub(super) fn new(draft: &Draft, survey: Rc<Survey>) -> Self {
        let roles = SavedRoles::of(draft).select(survey.function()).clone();
        let rows = survey.rows(&draft.source, &roles);
        Self { source: draft.source.clone(), survey, roles, rows }
    }

    /// Returns whether the survey is of the draft's text and its chosen function.
    pub(super) fn describes(&self, draft: &Draft) -> bool {
        let saved = SavedRoles::of(draft);
        let chosen = saved.function().filter(|name| self.functions().any(|it| it.0 == *name));
        self.source == draft.source && (chosen.is_none() || chosen == self.survey.function())
    }

    /// Returns the name and the line of each function in the source.
    pub(super) fn functions(&self) -> impl Iterator<Item = (&str, u32)> {
        self.survey.functions().iter().map(|it| (&*it.name, it.line))
    }

    pub(super) fn is_confirmed(&self) -> bool {
        self.rows.iter().all(|it| it.is_confirmed)
    }

    /// Returns the roles marked *Check this* on which a harmful row of the result rests.
    pub(super) fn doubts(&self, machine: &Machine) -> Vec<&Row> {
        let result = machine.workflow.as_ref().zip(machine.review.table.as_ref());
        result.map_or_else(Vec::new, |(workflow, table)| {
            self.survey.doubts(&self.rows, workflow, table)
        })
    }

    /// Returns the path that a call requests, if it is known.
    pub(super) fn path(&self, call: &str) -> Option<&str> {
        self.rows.iter().find(|row| row.label == call)?.path.as_deref()
    }

    /// Returns the program that records the function, which is also its test.
    pub(super) fn program(&self) -> String {
        self.survey.program(&self.source, &self.roles)
    }
}

/// The stored form of the user's decisions about a file.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct SavedRoles {
    /// The lines with calls at the time of the last decision. They distinguish an edit from other
    /// code.
    lines: Vec<String>,
    /// The roles in each function, starting with the chosen one.
    functions: Vec<Roles>,
}

impl SavedRoles {
    /// Reads the roles of a draft. They apply only while it has most of the lines that they were
    /// chosen for.
    ///
    /// An acceptance outlasts any edit, because it names its function and calls, and holds the
    /// user's own words.
    pub(super) fn of(draft: &Draft) -> Self {
        let lines: BTreeSet<&str> =
            draft.source.lines().filter(|it| it.contains('(')).map(str::trim).collect();
        let saved: Self = serde_json::from_str(&draft.roles).unwrap_or_default();
        let kept = saved.lines.iter().filter(|it| lines.contains(it.as_str())).count();

        let mut functions = saved.functions;
        if kept * 2 <= saved.lines.len() {
            functions.retain(|it| !it.accepted.is_empty());
            for roles in &mut functions {
                let old = mem::take(roles);
                (roles.function, roles.accepted) = (old.function, old.accepted);
            }
        }

        Self { lines: lines.into_iter().map(String::from).collect(), functions }
    }

    pub(super) fn function(&self) -> Option<&str> {
        self.functions.first()?.function.as_deref()
    }

    /// Chooses a function, and returns its roles.
    pub(super) fn select(&mut self, function: Option<&str>) -> &mut Roles {
        let known = self.functions.iter().position(|it| it.function.as_deref() == function);
        let mut roles = known.map(|it| self.functions.remove(it)).unwrap_or_default();
        roles.function = function.map(String::from);
        self.functions.insert(0, roles);
        self.functions.truncate(MAX_FUNCTIONS);
        &mut self.functions[0]
    }

    pub(super) fn to_text(&self) -> Rc<str> {
        serde_json::to_string(self).expect("it is plain data").into()
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_outlast_an_edit_but_not_other_code() {
        let source = "def pay():\n  reserve()\n  charge()\n";
        let mut saved = SavedRoles::of(&Draft::unnamed(source));
        saved.select(Some("pay"));
        let applies = |source| {
            let stored = Draft { roles: saved.to_text(), ..Draft::unnamed(source) }.to_text();
            SavedRoles::of(&Draft::from_text(&stored)).function().is_some()
        };
        assert!(applies("def pay():\n  reserve()\n  try:\n    charge(1)\n  except: release()\n"));
        assert!(!applies("def pay():\n  reserve(seat)\n  charge(card)\n"));
    }

    #[test]
    fn a_draft_without_roles_keeps_its_released_form() {
        let stored = r#"{"name":"a.py","source":"def a(): b()","assumptions":""}"#;
        assert_eq!(&*Draft::from_text(stored).to_text(), stored);
    }
}
