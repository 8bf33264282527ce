//! Reads saga definitions, and reports each way in which they can end half done.
//!
//! [`read`] accepts a saga file, an AWS Step Functions definition or a Seata state machine, and [`check`] searches the
//! failures of each saga in it. [`review`] does both, and also returns the open questions.
//! [`Checker::of_code`] checks the recordings of a saga that is written as code. The crate performs no I/O.
//!
//! ```
//! use coordinator_saga::{Assumptions, Verdict, check, read, workflow::Bounds};
//!
//! let source = "
//! version: 1
//! defaults: { timeout: 30s }
//! steps:
//!   ChargeCard: {}
//!   ShipOrder: { compensation: RecallOrder }
//! ";
//! let report = check(&read(source, &Assumptions::default())?, Bounds::default());
//! assert_eq!(report.machines[0].verdict, Verdict::Defects);
//! assert!(report.machines[0].defects[0].message.starts_with("ChargeCard stays applied"));
//! # Ok::<(), coordinator_saga::Error>(())
//! ```

mod assumptions;
mod code;
mod discovery;
mod error;
mod fix;
mod import;
mod markdown;
mod names;
mod native;
mod privacy;
mod readings;
mod report;
mod review;
mod sarif;
mod seata;
mod shared;
mod skips;
mod step_functions;
mod templates;
mod unsupported;
mod yaml;

pub use assumptions::{Assumption, AssumptionRow, Assumptions, TaskRole};
pub use code::{Code, CodeError, MAX_RECORDING};
pub use coordinator_workflow as workflow;
use coordinator_workflow::Workflow;
pub use discovery::{Contents, contents};
pub use error::Error;
pub use fix::{Fix, Fixed, fix_all, suggest_fixes, unified_diff};
use import::Imported;
pub use markdown::markdown;
pub use readings::MAX_READINGS;
pub use report::{FindingReport, MachineReport, Report, Verdict, check};
pub use review::{Checker, MachineReview, Question, Review, ServiceRequirements, Settings, review};
pub use sarif::{SarifLog, sarif};
use serde::{Deserialize, Serialize};
pub use shared::Attachment;
pub use templates::{TEMPLATES, Template};
use yaml::Node;
pub use yaml::{MAX_BYTES, MAX_COPIES, MAX_DEPTH, decode};

/// The maximum number of state machines in a file.
pub const MAX_MACHINES: usize = 100;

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
        }
    }

    fn of(root: &Node) -> Option<Self> {
        if seata::detect(root) {
            Some(Self::Seata)
        } else if step_functions::detect(root) {
            Some(Self::StepFunctions)
        } else {
            native::detect(root).then_some(Self::Saga)
        }
    }
}

impl Machine {
    /// Returns the workflow, if this is a valid saga.
    pub const fn workflow(&self) -> Option<&Workflow> {
        if let Model::Saga(workflow) = &self.model { Some(workflow) } else { None }
    }
}

/// Reads a definition in any [`Format`]. The `saved` assumptions replace the inferred ones.
///
/// An error inside one state machine is returned as [`Model::Invalid`], so that it does not hide the others.
///
/// # Errors
/// If the text is not YAML or JSON, exceeds a limit, or has no definition in a supported format.
pub fn read(source: &str, saved: &Assumptions) -> Result<Document, Error> {
    read_with_answers(source, saved).map(|(document, _)| document)
}

/// Like [`read`], but also returns the answers that lead to each reading of each state machine.
fn read_with_answers(
    source: &str,
    saved: &Assumptions,
) -> Result<(Document, Vec<Vec<readings::Answers>>), Error> {
    if source.trim_start().starts_with(code::PREFIX) {
        let advice =
            "check the command that prints it, with `coordinator saga check --exec -- COMMAND`";
        return Err(Error::new(
            1,
            0,
            format!("this is a recording of code, not a definition: {advice}"),
        ));
    }
    let explain = |error| unsupported::by_text(source).unwrap_or(error);
    let roots = yaml::parse(source).map_err(explain)?;
    let first = roots.first().ok_or_else(|| Error::new(1, 0, "the file is empty"))?;
    if let Some(error) = roots.iter().find_map(unsupported::by_keys) {
        return Err(error);
    }
    let format = roots.iter().find_map(Format::of);
    let format = format.ok_or_else(|| explain(unsupported::unknown(first.line)))?;
    let mut machines: Vec<Imported> = Vec::new();
    for root in &roots {
        match Format::of(root) {
            None => return Err(unsupported::unknown(root.line)),
            Some(other) if other != format => {
                let formats = format!("{} and {}", format.name(), other.name());
                return Err(root.error(format!("the file mixes two formats, {formats}: split it")));
            }
            Some(Format::Saga) => machines.push(native::import(root).into()),
            Some(Format::StepFunctions) => machines.extend(step_functions::import(root, saved)?),
            Some(Format::Seata) => machines.push(seata::import(root, saved)),
        }
        if machines.len() > MAX_MACHINES {
            let message = format!("the file has more than {MAX_MACHINES} state machines: split it");
            return Err(root.error(message));
        }
    }
    if machines.is_empty() {
        return Err(first.error("the file has no state machine"));
    }
    let (mut machines, answers): (Vec<_>, _) =
        machines.into_iter().map(|it| (it.machine, it.answers)).unzip();
    check_names(&mut machines)?;
    saved.note_unused(&mut machines);
    Ok((Document { format, machines }, answers))
}

/// Makes the names printable, and checks that they are unique, because assumptions refer to them.
fn check_names(machines: &mut [Machine]) -> Result<(), Error> {
    for index in 0..machines.len() {
        machines[index].name = error::printable(&machines[index].name);
        let Machine { name, line, .. } = &machines[index];
        if let Some(first) = machines[..index].iter().find(|it| it.name == *name) {
            let (name, first) = (error::quoted(name), first.line);
            let message = format!(
                "the state machine on line {first} is also named {name}: rename one, or split the file"
            );
            return Err(Error::new(*line, 0, message));
        }
    }
    Ok(())
}

/// Checks the `version` of a saga file or an assumptions file.
fn check_version(version: &Node) -> Result<(), Error> {
    match version.as_u64() {
        Some(1) => Ok(()),
        Some(newer @ 2..) => Err(version.error(format!(
            "the file has version {newer}, but this release reads version 1: upgrade Coordinator"
        ))),
        _ => Err(version.expected("`version`", "`1`")),
    }
}
