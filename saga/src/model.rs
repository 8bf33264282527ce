//! The state machines of a file, as importers produce them.

use coordinator_workflow::Workflow;
use serde::{Deserialize, Serialize};

use crate::{
    AssumptionRow, Assumptions, Error,
    data_fact::DataFact,
    error::{quoted, suggestion},
};

/// The maximum number of state machines in a file.
pub(crate) const MAX_MACHINES: usize = 100;

/// The language of a definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Format {
    /// Coordinator's own saga file.
    Saga,
    /// The Amazon States Language, alone or inside a template.
    StepFunctions,
    /// The Seata state language.
    Seata,
    /// A recording of code. JSON has `saga` for it, so reading that gives [`Self::Saga`].
    #[serde(rename = "saga", skip_deserializing)]
    Code,
}

/// The contents of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Document {
    /// The language.
    pub format: Format,
    /// The state machines, in the order of the file. There is at least one.
    pub machines: Vec<Machine>,
}

/// One state machine of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Machine {
    /// The name, which is unique in the file.
    pub name: String,
    /// The line on which the definition starts.
    pub line: u32,
    /// The workflow, or the reason why there is none.
    pub model: Model,
    /// The assumption about each task. Empty if the format declares everything.
    pub assumptions: Vec<AssumptionRow>,
    /// The bounds and readings that a verdict depends on, each without a final full stop.
    pub notes: Vec<String>,
    /// The facts behind some of the notes.
    pub(crate) facts: Vec<DataFact>,
}

/// The result of importing a state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::large_enum_variant, reason = "a file has few machines, and most are sagas")]
pub enum Model {
    /// A workflow that can be checked.
    Saga(Workflow),
    /// A workflow that does not look like a saga. The text says why, and how to override that.
    NotASaga(String),
    /// A definition with an error.
    Invalid(Error),
}

impl Format {
    /// Returns the display name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Saga => "saga file",
            Self::StepFunctions => "AWS Step Functions",
            Self::Seata => "Seata",
            Self::Code => "code",
        }
    }
}

impl Machine {
    /// Returns the workflow, if this is a valid saga.
    pub const fn workflow(&self) -> Option<&Workflow> {
        if let Model::Saga(workflow) = &self.model { Some(workflow) } else { None }
    }
}

impl Assumptions {
    /// Returns every assumption of a document, inferred or not, except those that depend on an open
    /// question.
    pub fn of(document: &Document) -> Self {
        let mut all = Self::default();
        for machine in &document.machines {
            for row in machine.assumptions.iter().filter(|it| !it.is_uncertain()) {
                all.set(&machine.name, &row.task, row.assumption.clone());
            }
        }
        all
    }

    /// Adds a note for each saved name that matches nothing.
    pub(crate) fn note_unused(&self, machines: &mut [Machine]) {
        for (name, tasks) in &self.roles {
            let Some(machine) = machines.iter_mut().find(|it| it.name == *name) else {
                let hint = suggestion(name, machines.iter().map(|it| &*it.name));
                let note = unused(name, "the file has no such state machine", &hint);
                for machine in &mut *machines {
                    machine.notes.push(note.clone());
                }
                continue;
            };

            if matches!(machine.model, Model::Invalid(_)) {
                continue;
            }
            let known = || machine.assumptions.iter().map(|row| &*row.task);
            for task in tasks.keys().filter(|task| known().all(|it| it != *task)) {
                let hint = suggestion(task, known());
                machine.notes.push(unused(task, "no task with this name takes assumptions", &hint));
            }
        }
    }
}

fn unused(name: &str, reason: &str, hint: &str) -> String {
    format!("The saved assumptions about {} are not used: {reason}{hint}", quoted(name))
}
