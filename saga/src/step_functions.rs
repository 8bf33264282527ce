//! Imports AWS Step Functions definitions, which are written in the Amazon States Language.
//!
//! `template` finds the definitions in a file, `parse` validates each, `roles` infers what its tasks do, and `lower`
//! translates it into the workflow model.

mod choices;
mod errors;
mod fields;
mod fix;
mod lower;
mod pairing;
mod parse;
mod roles;
mod syntax;
mod template;
mod timing;

pub(crate) use fix::fix;
use roles::Roles;
use template::Source;

use crate::{Assumptions, Error, MAX_MACHINES, Machine, Model, privacy, yaml::Node};

/// Returns whether a document is a definition, or a template that may contain some.
pub(crate) fn detect(root: &Node) -> bool {
    template::is_definition(root) || template::is_template(root)
}

/// Imports every state machine of a document.
pub(crate) fn import(root: &Node, saved: &Assumptions) -> Result<Vec<Machine>, Error> {
    // The caller reports that there are too many.
    let sources = template::sources(root)?.into_iter().take(MAX_MACHINES + 1);
    let import = |source: Source<'_>| {
        let mut machine = Machine {
            name: source.name.clone(),
            line: source.line,
            model: Model::NotASaga(String::new()),
            assumptions: Vec::new(),
            notes: Vec::new(),
        };
        machine.model = model(&source, saved, &mut machine).unwrap_or_else(Model::Invalid);
        machine.notes.dedup();
        machine
    };
    Ok(sources.map(import).collect())
}

/// Returns the model of a definition, and adds its assumptions and notes to `result`.
fn model(source: &Source<'_>, saved: &Assumptions, result: &mut Machine) -> Result<Model, Error> {
    let mut notes = Vec::new();
    let mut machine = parse::state_machine(&*source.definition()?, &mut notes)?;
    if let Some(limit) = source.limit {
        machine.deadline = machine.deadline.filter(|it| it.seconds < limit.seconds).or(Some(limit));
        notes.push(
            "An Express workflow ends after 300 seconds. It may also run twice, which is not checked".into(),
        );
    }
    if source.has_computed_type() {
        notes.push(
            "The type is a placeholder, so this is checked as a Standard workflow, \
             without the limit of an Express one"
                .into(),
        );
    }
    let roles = Roles::new(&machine, &|task| saved.get(&source.name, task));
    result.assumptions = roles.rows.values().cloned().collect();
    roles.validate()?;
    if let Some(reason) = roles.why_not_a_saga() {
        return Ok(Model::NotASaga(reason.into()));
    }
    let definition = lower::definition(&source.name, &machine, &roles, &mut notes)?;
    notes.extend(choices::early_endings(&machine, &roles));
    notes.extend(roles.unpaired());
    notes.push(
        "Any task can time out, or fail with an error that the definition does not list. Errors in paths, \
         expressions and payload sizes are checked only where a rule names them".into(),
    );
    let workflow = privacy::workflow(definition, &mut notes);
    result.notes = notes;
    workflow.map(Model::Saga)
}
