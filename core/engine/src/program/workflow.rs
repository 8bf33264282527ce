//! The methods of a [`Program`] that is a saga workflow.

use alloc::{borrow::Cow, format, string::String, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{
        Costs, Process, ProgramKind, ProtocolFamily, ProtocolInfo, Role, TimerInfo, Variant,
        WORKFLOW, states,
    },
};
use coordinator_workflow::{
    Definition, Interruption, Move, Reactions, Run, StateId, TaskId, Workflow,
};
use serde::{Deserialize, Serialize};

use super::{ANY_PROGRAM, Content, Program, RunKind, STEPS};

/// The deadline and a cancellation. They run out only if nothing else can happen, but a run may fire
/// them earlier.
const INTERRUPTS: [TimerInfo; 2] =
    [TimerInfo::new("the deadline", u8::MAX), TimerInfo::new("a cancellation", u8::MAX)];

/// The metadata common to all workflows.
pub(crate) const ANY_WORKFLOW: ProtocolInfo = ProtocolInfo {
    id: WORKFLOW,
    name: "Saga workflow",
    about: "An orchestrator runs the steps, retries and compensations of a saga definition.",
    source: "The model included in this run.",
    assumptions: "The orchestrator saves its state before each call. Services are idempotent unless declared \
                  otherwise, and reject a request that its compensation has overtaken.",
    how_it_fails: "Check the saga in the Lab to see each way in which it can end half done.",
    family: ProtocolFamily::Saga,
    options: &[],
    variants: &[Variant { id: WORKFLOW, name: "Saga workflow", set: &[] }],
    states: states!["RUNNING", "COMPENSATING", "SUCCEEDED", "FAILED", "READY", "APPLIED"],
    outcomes: &STEPS,
    costs: |_| Costs::without("There are no published cost formulas for a workflow."),
    ..ANY_PROGRAM
};

/// The latest version of the model. Version 2 adds the reactions of recorded code, version 3 their
/// effects, and version 4 their lost replies.
const VERSION: u32 = 4;

/// Returns the earliest version that can store a model.
fn version_of(reactions: Option<&Reactions>) -> u32 {
    match reactions {
        None => 1,
        Some(Reactions { effects: None, .. }) => 2,
        Some(all) if all.nodes.iter().all(|node| node.lost_reply.is_none()) => 3,
        Some(_) => VERSION,
    }
}

const PLAIN_ASSUMPTIONS: &str = "The function saves no state, so it does not continue after a crash. Services are \
    idempotent unless declared otherwise, and reject a request that its compensation has overtaken.";

/// The decisions of a run that no fault expresses. They correspond to the votes of other protocols.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Decisions {
    /// Each task, attempt (counted from 0) and index of a failure. A timeout only takes its error
    /// name from here.
    pub(crate) failures: Vec<(TaskId, u16, u8)>,
    /// The branches taken. Those of one choice apply to its visits in order.
    pub(crate) choices: Vec<(StateId, u8)>,
    /// Whether the user never cancels, even if the saga hangs.
    pub(crate) never_cancels: bool,
}

/// A workflow and the decisions of one run.
pub struct Plan {
    pub workflow: Workflow,
    pub(crate) decisions: Decisions,
    text: String,
}

/// The text of a workflow in links and files.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    workflow: u32,
    definition: Definition,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    reactions: Option<Reactions>,
    decisions: Decisions,
}

impl Content for Plan {
    fn kind(&self) -> RunKind<'_> {
        RunKind::Workflow(self)
    }

    fn name(&self) -> &str {
        &self.workflow.definition().name
    }

    fn text(&self) -> &str {
        &self.text
    }
}

impl Program {
    /// Creates a program that runs a workflow.
    pub(crate) fn of_workflow(workflow: Workflow, decisions: Decisions) -> Self {
        let (definition, reactions) =
            (workflow.definition().clone(), workflow.reactions().cloned());
        let is_plain = reactions.as_ref().is_some_and(|it| !it.is_durable);
        let version = version_of(reactions.as_ref());
        let file = File { workflow: version, definition, reactions, decisions };
        let text = serde_json::to_string(&file).expect("it is plain data") + "\n";

        let reply = |id| TimerInfo {
            awaits: Cow::Owned(format!("the reply to {}", workflow.task(id).name)),
            timeouts: 1,
        };
        let timers = workflow.task_ids().map(reply).chain(INTERRUPTS).collect();

        let services = bounded(workflow.services().len());
        let assumptions = if is_plain { PLAIN_ASSUMPTIONS } else { ANY_WORKFLOW.assumptions };
        let participants = (services, services);
        let interrupts = bounded(INTERRUPTS.len());
        let info = ProtocolInfo { assumptions, timers, interrupts, participants, ..ANY_WORKFLOW };

        let plan = Plan { workflow, decisions: file.decisions, text };
        Self::new(ProgramKind::Workflow, info, plan)
    }

    /// Returns whether a text is meant as a workflow, rather than as a Lab source or a recording.
    pub(super) fn is_workflow_text(text: &str) -> bool {
        let rest = text.trim_start().strip_prefix('{');
        rest.is_some_and(|it| it.trim_start().starts_with("\"workflow\""))
    }

    /// Parses a workflow, as returned by [`Self::text`]. Other programs are rejected.
    pub(crate) fn read_workflow(text: &str) -> Result<Self, String> {
        #[derive(Deserialize)]
        struct Header {
            workflow: u32,
        }

        if !Self::is_workflow_text(text) {
            return Err("Lab programs cannot run here: open this one in the Lab".into());
        }

        let invalid =
            |why: &dyn core::fmt::Display| format!("`program` is not a valid workflow: {why}");
        let Header { workflow: version } = serde_json::from_str(text).map_err(|it| invalid(&it))?;
        if !(1..=VERSION).contains(&version) {
            return Err(invalid(&format_args!("version {version} needs a newer release")));
        }

        let file: File = serde_json::from_str(text).map_err(|it| invalid(&it))?;
        if version != version_of(file.reactions.as_ref()) {
            return Err(invalid(
                &"a model has `reactions` from version 2, `effects` from version 3, and `lost_reply` from version 4",
            ));
        }

        let workflow = match file.reactions {
            None => Workflow::new(file.definition),
            Some(reactions) => Workflow::with_reactions(file.definition, reactions),
        };
        Ok(Self::of_workflow(workflow.map_err(|it| invalid(&it))?, file.decisions))
    }

    /// Returns the workflow, if the program is one.
    pub fn workflow(&self) -> Option<&Workflow> {
        self.plan().map(|plan| &plan.workflow)
    }

    /// Describes the error replies and choices that a workflow's run prescribes. They are not
    /// interventions.
    pub fn prescribed(&self) -> Vec<String> {
        let Some(Plan { workflow, decisions, .. }) = self.plan() else { return Vec::new() };

        let is_reply = |(task, _, failure): &&(TaskId, u16, u8)| {
            let task = workflow.definition().tasks.get(usize::from(task.0));
            let failure = task.and_then(|it| it.failures.get(usize::from(*failure)));
            failure.is_some_and(|it| !it.kind.is_timeout())
        };
        let failures = decisions.failures.iter().filter(is_reply);
        let failures =
            failures.map(|&(task, _, failure)| Move::Finish { task, failure: Some(failure) });

        let states = workflow.definition().states.len();
        let choices = decisions.choices.iter().filter(|it| usize::from(it.0.0) < states);

        let moves = failures.chain(choices.map(|&(state, branch)| Move::Choose { state, branch }));
        Run { moves: moves.collect(), ..Run::default() }.describe(workflow)
    }

    pub(crate) fn plan(&self) -> Option<&Plan> {
        if let RunKind::Workflow(plan) = self.kind() { Some(plan) } else { None }
    }
}

impl Plan {
    /// Returns the orchestrator and one process for each service.
    pub(super) fn processes(&self) -> Vec<Process> {
        let orchestrator = Process { name: "O".into(), role: Role::Orchestrator, host: 0 };
        let service = |host| Process { name: format!("s{host}").into(), role: Role::Service, host };
        let services = (1..=bounded(self.workflow.services().len())).map(service);
        [orchestrator].into_iter().chain(services).collect()
    }

    /// Returns the timer of an interruption. The timer of a task has the task's number.
    pub(crate) fn timer_of(&self, interruption: Interruption) -> u8 {
        let tasks: u8 = bounded(self.workflow.definition().tasks.len());
        tasks + u8::from(interruption == Interruption::Cancellation)
    }

    /// Returns the index of the failure of an attempt, if it fails.
    pub(crate) fn failure(&self, task: TaskId, attempt: u16) -> Option<u8> {
        let known = self.decisions.failures.iter().find(|it| (it.0, it.1) == (task, attempt));
        let count = self.workflow.task(task).failures.len();
        known.map(|it| it.2).filter(|failure| usize::from(*failure) < count)
    }
}
