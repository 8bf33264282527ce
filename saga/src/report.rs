//! The verdict and the findings of a check, as plain data.

use coordinator_workflow::{ErrorNames, Finding, FindingKind, Run, Workflow};
use serde::{Deserialize, Serialize};

use crate::{Machine, encoding, importer::Importer, lasting};

/// The conclusion about one state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The search was complete, found no defect, and left nothing open.
    Passed,
    /// The search found a defect, or a strict check has an open caveat or caution.
    Defects,
    /// No defect is certain, but the search stopped early or the result depends on an open
    /// question, caveat or caution.
    Inconclusive,
    /// The workflow does not look like a saga, so it was not searched.
    NotASaga,
    /// The definition has an error, so it was not searched.
    Invalid,
}

/// A defect or a requirement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingReport {
    /// The kind of cause.
    pub kind: FindingKind,
    /// The line of the cause, or of the state machine if the cause has none.
    pub line: u32,
    /// The consequence and its cause, without a final full stop.
    pub message: String,
    /// The suggested change, without a final full stop. Code is in backticks.
    pub fix: String,
    /// The failures, interruptions and choices of the run, in order.
    pub failures: Vec<String>,
    /// The names of the choices in `run` whose conditions were not evaluated. That run is possible
    /// only if the data allows it, but other branches may lead to the same finding.
    pub depends_on: Vec<String>,
    /// A run with the fewest failures.
    pub run: Run,
    /// The address of the run. This crate leaves it to the caller.
    pub link: Option<String>,
    /// The tasks by which an acceptance would identify an open defect. Empty for any other finding.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tasks: Vec<String>,
    /// The name and the items of the state that the finding is about. Empty if there is none, or if
    /// the finding was deserialised.
    #[serde(skip)]
    pub subject: String,
}

impl FindingReport {
    pub(crate) fn new(
        importer: &dyn Importer,
        workflow: &Workflow,
        finding: &Finding,
        machine: &Machine,
    ) -> Self {
        let choices = importer.conditions(workflow, finding).into_iter();
        Self {
            kind: finding.kind,
            line: if finding.line == 0 { machine.line } else { finding.line },
            message: lasting::message(workflow, finding),
            fix: lasting::advice(workflow, finding, importer.advise(workflow, machine, finding)),
            failures: crate::importer::describe_run(workflow, &finding.run, ErrorNames::All),
            depends_on: choices.map(|it| workflow.state(it).name.clone()).collect(),
            run: finding.run.clone(),
            link: None,
            tasks: Vec::new(),
            subject: subject(workflow, finding),
        }
    }
}

/// Returns the name and the items of the state that a finding is about, or an empty string.
fn subject(workflow: &Workflow, finding: &Finding) -> String {
    let origin = finding.state.map_or_default(|it| encoding::origin(workflow, it));
    origin.items.iter().fold(origin.name, |name, item| format!("{name}[{item}]"))
}
