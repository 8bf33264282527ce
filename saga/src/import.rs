//! Combines the readings of a state machine into one [`Machine`].

use std::collections::BTreeSet;

use coordinator_workflow::{Definition, Kind, Origin, StateId, TaskId, Workflow};

use crate::{
    Assumptions, Error, Machine, Model, TaskRole,
    caveat::Reliance,
    encoding::UNCERTAIN,
    privacy::Lowered,
    readings::{self, Answers, Reading, Readings},
    single_write,
};

/// A state machine, and the answers that lead to its workflow and then to each of its alternatives.
pub(crate) struct Imported {
    pub(crate) machine: Machine,
    pub(crate) answers: Vec<Answers>,
    /// The claims that the importer has asked about.
    pub(crate) claims: BTreeSet<String>,
    /// The problems of the definition that do not affect its model.
    pub(crate) warnings: Vec<Error>,
    pub(crate) reliance: Reliance,
}

impl From<Machine> for Imported {
    fn from(machine: Machine) -> Self {
        let (answers, claims, warnings, reliance) = Default::default();
        Self { machine, answers, claims, warnings, reliance }
    }
}

impl Machine {
    pub(crate) fn new(name: &str, line: u32, model: Model) -> Self {
        Self {
            name: name.into(),
            line,
            model,
            assumptions: Vec::new(),
            notes: Vec::new(),
            facts: Vec::new(),
        }
    }
}

/// Gives each state that calls a task the origin of that task.
pub(crate) fn with_task_origins(
    definition: Definition,
    origin: impl Fn(TaskId) -> Option<Origin>,
) -> Lowered {
    let origins = (0..=u16::MAX).zip(&definition.states).filter_map(|(id, state)| {
        let Kind::Task { task, .. } = state.kind else { return None };
        Some((StateId(id), origin(task)?))
    });
    let origins = origins.collect();
    (definition, origins)
}

/// Imports each reading of a state machine. `model` also fills in the assumptions and notes of its
/// second argument.
pub(crate) fn readings(
    (name, line): (&str, u32),
    saved: &Assumptions,
    model: impl Fn(&Reading<'_>, &mut Machine) -> Result<Model, Error>,
) -> Imported {
    let Readings { first: (guesses, mut machine), others, mut has_more, claims } =
        readings::explore(saved, name, |reading| {
            let mut machine = Machine::new(name, line, Model::NotASaga(String::new()));
            machine.model = model(reading, &mut machine).unwrap_or_else(Model::Invalid);
            machine
        });
    machine.notes.dedup();
    machine.facts.dedup();

    let mut answers = vec![guesses];
    let mut alternatives: Vec<Workflow> = Vec::new();
    let mut varying = BTreeSet::new();
    for (own, other) in others {
        let rows = machine.assumptions.iter().zip(&other.assumptions);
        varying.extend(
            rows.filter(|(one, other)| one.assumption != other.assumption)
                .map(|it| it.0.task.clone()),
        );
        if let Model::Saga(workflow) = other.model {
            answers.push(own);
            alternatives.push(workflow);
        } else {
            has_more = true;
        }
    }

    for row in machine.assumptions.iter_mut().filter(|it| it.is_inferred) {
        let mut doubts = answers.iter().flatten().map(|(doubt, _)| doubt);
        if let Some(doubt) = doubts.find(|it| it.state == row.task) {
            row.reason = format!("{UNCERTAIN}{} {}", doubt.question, doubt.reason);
            row.is_in_doubt = true;
        } else if varying.contains(&row.task) {
            row.reason =
                format!("{UNCERTAIN}It depends on a question about another task. {}", row.reason);
            row.is_in_doubt = true;
        }
    }

    if let Model::Saga(workflow) = machine.model {
        let workflow = workflow.with_alternatives(alternatives, has_more);
        let is_declared = machine
            .assumptions
            .iter()
            .any(|it| !it.is_inferred && it.assumption.role == TaskRole::Handover);
        machine.model = if !is_declared && single_write::holds(&workflow) {
            Model::NotASaga(single_write::REASON.into())
        } else {
            Model::Saga(workflow)
        };
    }
    Imported { answers, claims, ..machine.into() }
}
