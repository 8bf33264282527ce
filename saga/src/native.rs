//! Imports the saga file, which `docs/saga-file.md` describes and `docs/saga.schema.json`
//! specifies.

mod fix;
mod lower;
mod order;
mod parse;

use coordinator_workflow::{Finding, Scope, Workflow};
use fix::{edit, fix};

pub(crate) use parse::STEP_KEYS;

use crate::{
    Assumptions, Error, Format, Machine, Model,
    edit::{Case, Change},
    import::Imported,
    importer::{Importer, requirement_fix},
    yaml::Node,
};

/// The number of retries above which a limit is checked as this one. Further attempts reach no new
/// outcome.
pub(crate) const MAX_RETRIES: u8 = 10;

/// A saga file whose names have not been resolved.
struct Saga<'a> {
    steps: Vec<Step<'a>>,
    /// The steps that are compensated after a failure.
    scope: Scope,
    handover: Option<Call<'a>>,
    deadline: Option<Stop>,
    cancellation: Option<Stop>,
}

struct Step<'a> {
    call: Call<'a>,
    after: Option<&'a Node>,
    compensation: Option<Call<'a>>,
    is_pivot: bool,
    has_effect: bool,
}

/// A step, a compensation or the handover.
struct Call<'a> {
    name: &'a str,
    line: u32,
    service: &'a str,
    policy: Policy,
}

/// The settings that a call inherits from its service and from `defaults`.
#[derive(Clone, Copy, Default)]
struct Policy {
    /// `None` stands for `forever`.
    retries: Option<u64>,
    has_timeout: bool,
    idempotent: Option<bool>,
}

/// The response to a deadline or a cancellation.
#[derive(Clone, Copy)]
struct Stop {
    line: u32,
    /// The steps that are compensated, if any.
    scope: Option<Scope>,
}

impl Saga<'_> {
    fn calls(&self) -> impl Iterator<Item = &Call<'_>> {
        let steps = self.steps.iter().flat_map(|it| [Some(&it.call), it.compensation.as_ref()]);
        steps.chain([self.handover.as_ref()]).flatten()
    }

    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.calls().any(|it| it.policy.retries > Some(MAX_RETRIES.into())) {
            notes.push(format!("More than {MAX_RETRIES} retries are checked as {MAX_RETRIES}"));
        }
        if self.deadline.is_some() {
            notes.push("Durations are not compared: the deadline may pass during any step".into());
        }
        let stops = [self.deadline, self.cancellation];
        if stops.iter().flatten().any(|it| it.scope.is_some())
            && let Some(pivot) = self.steps.iter().find(|it| it.is_pivot)
        {
            let pivot = pivot.call.name;
            notes.push(format!(
                "Once {pivot} has been called, no deadline or cancellation starts a rollback"
            ));
        }
        notes
    }
}

/// Accepts a misspelt `steps` too, so that the importer can say what is wrong.
pub(crate) fn detect(root: &Node) -> bool {
    let keys = root.entries().iter().map(|entry| &*entry.key);
    crate::error::nearest("steps", keys).is_some()
}

fn import(root: &Node) -> Machine {
    let name = root.get("name").and_then(Node::as_str).unwrap_or("Saga");
    let (model, notes) = match workflow(root, name) {
        Ok((workflow, _)) if workflow.steps().is_empty() => {
            let reason = "Every step has `effect: false`, so nothing can be left half done";
            (Model::NotASaga(reason.into()), Vec::new())
        }
        Ok((workflow, notes)) => (Model::Saga(workflow), notes),
        Err(error) => (Model::Invalid(error), Vec::new()),
    };
    Machine { notes, ..Machine::new(name, root.line, model) }
}

fn workflow(root: &Node, name: &str) -> Result<(Workflow, Vec<String>), Error> {
    let saga = parse::saga(root)?;
    let order = order::Order::new(&saga.steps)?;
    let mut notes = saga.notes();
    Ok((
        crate::privacy::workflow((lower::definition(name, &saga, &order), [].into()), &mut notes)?,
        notes,
    ))
}

/// The importer of saga files.
pub(crate) struct SagaFile;

impl Importer for SagaFile {
    fn format(&self) -> Format {
        Format::Saga
    }

    fn detect(&self, root: &Node) -> bool {
        detect(root)
    }

    fn import(&self, root: &Node, _: &Assumptions) -> Result<Vec<Imported>, Error> {
        Ok(vec![import(root).into()])
    }

    fn advise(&self, workflow: &Workflow, _: &Machine, finding: &Finding) -> String {
        requirement_fix(workflow, finding).unwrap_or_else(|| fix(workflow, finding))
    }

    fn edit(&self, definition: &mut Node, case: &Case<'_>, _: Option<bool>) -> Option<Change> {
        edit(definition, case)
    }
}
