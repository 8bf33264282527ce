//! The interface between a format and the later stages of a check.

mod causes;

use std::collections::BTreeSet;

use coordinator_workflow::{ErrorNames, Finding, FindingKind, Move, Run, StateId, Workflow};

use crate::{
    Assumptions, Error, Format, Machine,
    edit::{Case, Change, Hazard},
    encoding::{gated_reader, starved_at, starved_name},
    import::Imported,
    yaml::Node,
};

/// A format in which sagas are written.
pub(crate) trait Importer {
    /// Returns the format that reports name.
    fn format(&self) -> Format;

    /// Returns whether a document is in this format.
    fn detect(&self, root: &Node) -> bool;

    /// Imports every state machine of a document.
    fn import(&self, root: &Node, saved: &Assumptions) -> Result<Vec<Imported>, Error>;

    /// Describes the change that removes a finding.
    fn advise(&self, workflow: &Workflow, machine: &Machine, finding: &Finding) -> String;

    /// Changes a definition to remove a finding, if the format has an edit for it.
    fn edit(
        &self,
        definition: &mut Node,
        case: &Case<'_>,
        is_express: Option<bool>,
    ) -> Option<Change>;

    /// Returns whether a workflow of a report comes from this importer.
    fn owns(&self, format: Format, _: &Workflow) -> bool {
        format == self.format()
    }

    /// Returns the definition to edit, and whether it is an Express workflow, if the file shows
    /// that.
    fn definition(&self, roots: &[Node], machine: &Machine) -> Option<(Node, Option<bool>)> {
        Some((roots.iter().find(|it| it.line == machine.line)?.clone(), None))
    }

    /// Returns the hazards that a definition shows but a search does not find, or `None` if it is
    /// invalid.
    fn hazards(&self, _: &Node, _: &Machine) -> Option<BTreeSet<Hazard>> {
        Some(BTreeSet::new())
    }

    /// Returns the findings with their precise causes, and without repetitions.
    fn refine(&self, workflow: &Workflow, findings: &[Finding]) -> Vec<Finding> {
        causes::refine(workflow, findings)
    }

    /// Returns the limits of the model, which a report lists among its bounds.
    fn limits(&self, _: &Workflow) -> Vec<&'static str> {
        vec!["The orchestrator does not crash"]
    }

    /// Returns the clause that explains an incomplete search without a defect.
    fn unfinished(&self) -> &'static str {
        "the search found no certain defect, but stopped before it had tried every run"
    }

    /// Returns the choices whose conditions a finding depends on.
    fn conditions(&self, workflow: &Workflow, finding: &Finding) -> Vec<StateId> {
        // A loop without a limit and a missing input are choices only in the model.
        let choices = finding.run.choices().into_iter();
        choices
            .filter(|it| gated_reader(workflow, *it).is_none())
            .filter(|it| finding.kind != FindingKind::EndlessLoop || finding.state != Some(*it))
            .collect()
    }
}

/// Like [`Run::describe`], but shows a missing input as a failure instead of a choice.
pub fn describe_run(workflow: &Workflow, run: &Run, errors: ErrorNames) -> Vec<String> {
    let is_gate = |step: &Move| matches!(step, Move::Choose { state, .. } if gated_reader(workflow, *state).is_some());

    let mut lines = Vec::new();
    for part in run.moves.split_inclusive(is_gate) {
        let moves = part.iter().copied().filter(|step| !is_gate(step)).collect();
        lines.extend(Run { moves, ..Run::default() }.describe_with(workflow, errors));
        lines.extend(part.last().and_then(|step| starved_at(workflow, *step)).map(starved_name));
    }
    lines
}

/// Returns advice on how a service can meet a requirement, which is the same in every format.
pub(crate) fn requirement_fix(workflow: &Workflow, finding: &Finding) -> Option<String> {
    let task = workflow.callee(finding.state?)?;
    let (name, opposites) = (&workflow.task(task).name, workflow.names(workflow.opposites(task)));
    Some(match finding.kind {
        FindingKind::MustBeIdempotent => format!(
            "Send an idempotency key with {name}, and return the first result for a repeated key. \
             Then declare `idempotent: true`"
        ),
        FindingKind::MustTolerateNothingToUndo => {
            format!("Make {name} report success if it finds no record of {opposites}")
        }
        FindingKind::MustRejectLateRequest if !workflow.steps().contains(task) => format!(
            "Give each run of {opposites} its own id, and make {name} undo only the run whose id it is sent"
        ),
        FindingKind::MustRejectLateRequest => format!(
            "Make {opposites} record the saga's id even if there is nothing to undo, \
             and reject {name} for a recorded id"
        ),
        FindingKind::MustSucceed => {
            format!("Make sure that {name} cannot be refused for good, and alert on long retries")
        }
        _ => return None,
    })
}
