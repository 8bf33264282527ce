//! The result of a check, as plain data.

pub(crate) mod causes;

use coordinator_workflow::{Bounds, Finding, FindingKind, Run, SearchResult, Workflow};
use serde::{Deserialize, Serialize};

use crate::{
    AssumptionRow, Document, Format, Machine, Settings, code, native, review::conclusion, seata,
    step_functions,
};

/// The result of checking a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The format of the file.
    pub format: Format,
    /// The result for each state machine, in the order of the file.
    pub machines: Vec<MachineReport>,
}

/// The conclusion about one state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The search was complete and found no defect.
    Passed,
    /// The search found a defect.
    Defects,
    /// No defect is certain, but the search stopped early or the result depends on an open question.
    Inconclusive,
    /// The workflow does not look like a saga, so it was not searched.
    NotASaga,
    /// The definition has an error, so it was not searched.
    Invalid,
}

/// The result of checking one state machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MachineReport {
    /// The name of the state machine.
    pub name: String,
    /// The line of the state machine, or of its error if it is [invalid](Verdict::Invalid).
    pub line: u32,
    /// The conclusion.
    pub verdict: Verdict,
    /// The conclusion as text, without a final full stop.
    pub summary: String,
    /// The bounds and readings that the verdict depends on, each without a final full stop.
    pub bounds: Vec<String>,
    /// The assumption about each task. Empty if the format declares everything.
    pub assumptions: Vec<AssumptionRow>,
    /// The defects in the definition, with the fewest failures first.
    pub defects: Vec<FindingReport>,
    /// The requirements on the services. They do not fail the check.
    pub requirements: Vec<FindingReport>,
    /// The number of states that the search visited.
    pub states: u32,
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
    /// The names of the choices whose conditions were not evaluated. The run is possible only if the data allows it.
    pub depends_on: Vec<String>,
    /// A run with the fewest failures.
    pub run: Run,
    /// The address of the run. This crate leaves it to the caller.
    pub link: Option<String>,
}

/// Searches every saga of a document. The memory limit applies to each in turn.
pub fn check(document: &Document, bounds: Bounds) -> Report {
    let report = |machine: &Machine| {
        let result = machine.workflow().map(|it| Settings::from(bounds).search(it).finish());
        MachineReport::new(document.format, machine, bounds, result.as_ref())
    };
    Report { format: document.format, machines: document.machines.iter().map(report).collect() }
}

impl MachineReport {
    /// Describes the result of a search. A saga without a result is inconclusive.
    ///
    /// If the workflow has [alternatives](Workflow::alternatives), this searches them too.
    pub fn new(
        format: Format,
        machine: &Machine,
        bounds: Bounds,
        result: Option<&SearchResult>,
    ) -> Self {
        let settings = Settings::from(bounds);
        let others = conclusion::readings(machine).skip(1).filter(|_| result.is_some());
        let others = others.map(|it| settings.search(it).finish());
        let results: Vec<SearchResult> = result.cloned().into_iter().chain(others).collect();
        conclusion::conclude((format, machine), settings, &results, &[]).report
    }
}

impl FindingReport {
    pub(crate) fn new(
        format: Format,
        workflow: &Workflow,
        finding: &Finding,
        machine: &Machine,
    ) -> Self {
        // A loop without a limit is a choice only in the model.
        let choices = finding.run.choices().into_iter();
        let choices = choices
            .filter(|it| finding.kind != FindingKind::EndlessLoop || finding.state != Some(*it));
        // The choices of code are inputs, which the run lists, and not conditions.
        let choices = choices.filter(|_| workflow.reactions().is_none());
        let fix =
            code::advice::fix(workflow, finding).or_else(|| requirement_fix(workflow, finding));
        Self {
            kind: finding.kind,
            line: if finding.line == 0 { machine.line } else { finding.line },
            message: finding.message.clone(),
            fix: fix.unwrap_or_else(|| match format {
                Format::Saga => native::fix(workflow, finding),
                Format::StepFunctions => step_functions::fix(workflow, machine, finding),
                Format::Seata => seata::fix(workflow, finding),
            }),
            failures: finding.run.describe(workflow),
            depends_on: choices.map(|it| workflow.state(it).name.clone()).collect(),
            run: finding.run.clone(),
            link: None,
        }
    }
}

/// Returns how a service meets a requirement, which is the same in every format.
fn requirement_fix(workflow: &Workflow, finding: &Finding) -> Option<String> {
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
