//! Imports a saga that is written as code, from the recordings of a kit
//! (`docs/recording-format.md`).

mod accepted;
mod account;
pub(crate) mod advice;
mod branches;
mod cautions;
mod duties;
pub(crate) mod endings;
pub(crate) mod findings;
mod fold;
pub(crate) mod gaps;
mod matching;
mod notes;
mod outcomes;
mod picture;
mod recording;
mod replies;
mod returns;
mod tasks;
mod tree;

use coordinator_workflow::{Bounds, Finding, Origin, Reaction, StateId, TaskId, Workflow};
use endings::Provenance;
pub use recording::MAX_RECORDING;
pub(crate) use recording::PREFIX;
use recording::{End, Kit, Recording};
use serde::{Deserialize, Serialize};
use tree::Tree;

use crate::{
    Acceptance, Assumptions, Caution, Error, Format, Machine, Model, Snippet,
    edit::{Case, Change},
    error::printable,
    importer::{Importer, requirement_fix},
    privacy::{self, Lowered},
    yaml::Node,
};

/// The origin of a saga that is written as code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Code {
    /// The kit that recorded it: `python`, `javascript` or `temporal`.
    pub kit: String,
    /// The file that the lines refer to. It is empty for the model in a link.
    pub file: String,
}

/// The reason why a kit's output has no recording that can be checked.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{error}")]
pub struct CodeError {
    /// The user's file that the error's line refers to, if it has one.
    pub file: Option<String>,
    /// The problem.
    pub error: Error,
}

/// An imported recording.
pub(crate) struct Imported {
    pub(crate) machine: Machine,
    pub(crate) code: Code,
    pub(crate) provenance: Provenance,
    pub(crate) doubts: Doubts,
    pub(crate) accepted: Vec<Acceptance>,
    /// The problems with the acceptances of cautions.
    pub(crate) warnings: Vec<String>,
    /// The failures that the declaration rules out, as a clause.
    pub(crate) waivers: Option<String>,
}

/// The parts of a [review](crate::MachineReview) that say what a recording does not show.
#[derive(Default)]
pub(crate) struct Doubts {
    pub(crate) gaps: Vec<Error>,
    pub(crate) cautions: Vec<Caution>,
    pub(crate) snippets: Vec<Snippet>,
    pub(crate) assumed_outcomes: Vec<String>,
}

impl Code {
    /// Returns the origin of a workflow that was recorded from code, without its file.
    pub(crate) fn of(workflow: &Workflow) -> Option<Self> {
        Some(Self { kit: printable(&workflow.reactions()?.kit), file: String::new() })
    }

    /// Returns the path of a [caution's file](Caution::file), given that of the saga.
    pub fn beside(saga: &str, file: &str) -> String {
        let mut parts: Vec<&str> = saga.split(['/', '\\']).collect();
        parts.pop();
        for part in file.split('/') {
            let is_folder = |last: &mut &str| !["", ".", ".."].contains(last);
            if part != ".." || parts.pop_if(is_folder).is_none() {
                parts.push(part);
            }
        }
        parts.join("/")
    }

    /// Returns the display name of the language and engine.
    pub fn name(&self) -> &'static str {
        match Kit::named(&self.kit) {
            Some(Kit::Python) => "Python",
            Some(Kit::JavaScript) => "JavaScript",
            Some(Kit::Temporal) => "Temporal (Python)",
            None => "code",
        }
    }
}

impl CodeError {
    fn new(message: impl AsRef<str>) -> Self {
        Self { file: None, error: Error::new(0, 0, message) }
    }
}

/// Imports the outputs of two processes that recorded the same function with these bounds.
pub(crate) fn import(first: &str, second: &str, bounds: Bounds) -> Result<Imported, CodeError> {
    let mut recording = Recording::parse(first)?;
    let difference = (first != second).then(|| Recording::parse(second)).transpose()?;
    let difference = difference.and_then(|second| gaps::difference(&recording, &second));

    let (accepted, accepted_cautions) = accepted::read(&recording.accepted)?;
    let has_run = outcomes::has_run(&recording);
    if !has_run {
        // A tree needs an ending, which the kit's empty root lacks.
        recording.nodes = vec![recording::Node { end: Some(End::Succeeded {}), ..<_>::default() }];
    }
    let mut recording = matching::resolve(recording)?;
    returns::resolve(&mut recording)?;
    let tree = Tree::new(&recording).map_err(recording::malformed)?;
    let gaps = gaps::find(&recording, &tree, bounds, difference);

    let file = printable(&recording.file);
    let in_file = |error| CodeError { file: Some(file.clone()), error };
    let (definition, mut reactions, values) = fold::fold(&recording, &tree).map_err(in_file)?;
    reactions.is_partial = !gaps.is_empty();
    let is_sampled = has_run && !gaps::has_bad_sample(&tree);
    if !is_sampled {
        // Every run would inherit the problem, and be reported as a defect.
        reactions.nodes = vec![Reaction::default()];
    }

    let mut cautions = cautions::all(&recording, &tree);
    // Without a successful run, most branches are untried for that reason alone.
    cautions.extend(branches::cautions(&recording).filter(|_| is_sampled));
    let (settled, mut warnings) =
        accepted::settle(&mut cautions, &accepted_cautions, recording.kit);
    warnings.retain(|_| is_sampled);
    let snippets = [outcomes::snippet(&recording), branches::snippet(&recording, &cautions)];
    let mut notes = [settled, notes::all(&recording)].concat();
    let origin = |task: TaskId| {
        let mut origin = tree.tasks.all.get(usize::from(task.0))?.origin();
        origin.is_stand_in = recording.pasted;
        Some(origin)
    };
    let is_method = |name: &str| recording.declared(name).is_some();
    let lowered = with_values(crate::import::with_task_origins(definition, origin), values);
    let picture =
        privacy::workflow_with_methods(lowered, &is_method, &mut notes).map_err(in_file)?;
    let workflow = Workflow::with_reactions(picture.definition().clone(), reactions)
        .map_err(|invalid| in_file(invalid.into()))?
        .with_origins(picture.origins().cloned().unwrap_or_default());

    let name = workflow.definition().name.clone();
    let machine = Machine { notes, ..Machine::new(&name, recording.line, Model::Saga(workflow)) };
    let code = Code { kit: recording.kit.id().into(), file };
    let provenance = Provenance::new(&recording, &tree);
    let waivers = notes::waivers(&recording);
    let doubts = Doubts {
        gaps,
        cautions,
        snippets: snippets.into_iter().flatten().collect(),
        assumed_outcomes: if has_run { outcomes::assumed(&recording) } else { Vec::new() },
    };
    Ok(Imported { machine, code, provenance, doubts, accepted, warnings, waivers })
}

/// Adds the origins of the states that stand for results.
fn with_values((definition, mut origins): Lowered, values: fold::Values) -> Lowered {
    for (state, value) in values {
        let origin = Origin::new(&definition.states[usize::from(state.0)].name, []);
        origins.insert(state, Origin { result: Some(value), ..origin });
    }
    (definition, origins)
}

/// The importer of recorded code. Its input is two recordings rather than a document, so [`import`]
/// reads it.
pub(crate) struct Recorded;

impl Importer for Recorded {
    fn format(&self) -> Format {
        Format::Code
    }

    fn detect(&self, _: &Node) -> bool {
        false
    }

    fn import(&self, root: &Node, _: &Assumptions) -> Result<Vec<crate::import::Imported>, Error> {
        Err(root.error("a recording of code is not a definition"))
    }

    fn advise(&self, workflow: &Workflow, machine: &Machine, finding: &Finding) -> String {
        advice::fix(workflow, finding)
            .or_else(|| requirement_fix(workflow, finding))
            .unwrap_or_else(|| crate::native::SagaFile.advise(workflow, machine, finding))
    }

    fn edit(&self, _: &mut Node, _: &Case<'_>, _: Option<bool>) -> Option<Change> {
        None
    }

    fn refine(&self, workflow: &Workflow, findings: &[Finding]) -> Vec<Finding> {
        findings::refine(workflow, findings)
    }

    fn limits(&self, workflow: &Workflow) -> Vec<&'static str> {
        let crash = if workflow.survives_crash() {
            "A crash of a worker only repeats an activity or times it out. The workflow is not terminated, and has no time limit"
        } else {
            "The process that runs the function does not crash"
        };
        vec![
            crash,
            "The inside of a step is not checked, nor whether its arguments are right",
            "Only the declared arguments, results and errors were tried",
            "Some mistakes can pass, such as a result or an error that the declaration omits. For the list, see docs/saga-code.md#passing-by-mistake",
        ]
    }

    fn unfinished(&self) -> &'static str {
        "the search found no defect, but it stopped early or needs runs that were not recorded"
    }

    fn conditions(&self, _: &Workflow, _: &Finding) -> Vec<StateId> {
        // The choices of code are inputs, which the run lists.
        Vec::new()
    }
}
