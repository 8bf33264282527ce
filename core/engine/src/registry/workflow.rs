//! Runs a saga workflow as a protocol: an orchestrator interprets the model, and calls one process
//! per service.
//!
//! Timeouts come from ordinary faults, such as a lost or delayed message. A deadline and a
//! cancellation are timers. Error replies and the branches of choices come from the scenario's
//! program, and a service that votes NO refuses its steps.

mod orchestrator;
mod reply;
mod service;

use alloc::{borrow::Cow, boxed::Box, string::String, vec::Vec};

use coordinator_protocols::protocol::{
    self, Input, MessageInfo, Phase, Process, ProcessId, ProcessSet, Protocol, ProtocolInfo,
    Purpose, RecordInfo, Status,
};
use coordinator_workflow::{TaskId, Workflow};

use crate::program::{ANY_WORKFLOW, Plan, Program, SetupExt};
use orchestrator::Orchestrator;
pub(crate) use reply::Reply;
use service::Service;

/// The protocol that runs any workflow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Orchestration;

type Cx<'a> = protocol::Context<'a, Orchestration>;
type Out = protocol::Outbox<Orchestration>;

const ORCHESTRATOR: ProcessId = ProcessId(0);

/// An attempt at a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Call {
    task: TaskId,
    /// The position among all calls, which a retry keeps. It orders a step and its compensation.
    number: u16,
    /// The failure that the scenario prescribes.
    failure: Option<u8>,
    /// The source line of the call, or 0.
    line: u32,
    /// In the reply to a lookup, the branch that its result selects.
    answer: Option<u8>,
}

/// A request, or its reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Message {
    /// In a reply, `failure` is the one that has occurred.
    call: Call,
    label: Label,
    phase: Phase,
}

/// The name and source line of a message or record.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Label(String, u32);

/// The whole state of a process, which makes earlier records obsolete.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Record {
    node: Node,
    label: Label,
}

/// The volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Node(Part);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Part {
    Orchestrator(Box<Orchestrator>),
    Service(Service),
}

impl Label {
    fn of(workflow: &Workflow, call: Call, suffix: &str) -> Self {
        Self([&workflow.task(call.task).name, suffix].concat(), call.line)
    }

    fn line(&self) -> Option<u32> {
        (self.1 > 0).then_some(self.1)
    }
}

impl Message {
    fn request(workflow: &Workflow, call: Call) -> Self {
        let is_forward = workflow.is_forward(call.task);
        let phase = if is_forward { Phase::Forward } else { Phase::Compensation };
        Self { call, label: Label::of(workflow, call, ""), phase }
    }

    fn reply(workflow: &Workflow, call: Call, reply: Reply) -> Self {
        let label = Label(reply.name(&workflow.task(call.task).name), call.line);
        Self { label, ..Self::request(workflow, call) }
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        self.label.0.clone().into()
    }

    fn phase(&self) -> Phase {
        self.phase
    }

    fn line(&self) -> Option<u32> {
        self.label.line()
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        self.label.0.clone().into()
    }

    fn purpose(&self) -> Purpose {
        match self.node.0 {
            Part::Orchestrator(_) => Purpose::Progress,
            Part::Service(_) => Purpose::Effect,
        }
    }

    fn line(&self) -> Option<u32> {
        self.label.line()
    }

    fn supersedes(&self, _earlier: &Self) -> bool {
        true
    }
}

impl protocol::Machine for Orchestration {
    type Config = ();
    type Node = Node;
    type Message = Message;
    type Record = Record;
    type Timer = u8;

    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Node {
        let mut node = match log.last() {
            Some(record) => record.node.clone(),
            None if cx.me == ORCHESTRATOR => Node(Part::Orchestrator(Box::default())),
            None => Node(Part::Service(Service::default())),
        };

        if let Part::Orchestrator(orchestrator) = &mut node.0 {
            orchestrator.resume(plan_of(cx), out);
        }

        node
    }

    fn step(cx: Cx<'_>, node: &mut Node, input: Input<Message, u8>, out: &mut Out) {
        match &mut node.0 {
            Part::Orchestrator(orchestrator) => orchestrator.step(plan_of(cx), &input, out),
            Part::Service(service) => service.step(&plan_of(cx).workflow, &input, out),
        }
    }

    fn status(cx: Cx<'_>, node: &Node) -> Status {
        let workflow = &plan_of(cx).workflow;
        match &node.0 {
            Part::Orchestrator(orchestrator) => orchestrator.status(workflow),
            Part::Service(service) => service.status(workflow),
        }
    }

    fn awaits(cx: Cx<'_>, _node: &Node, timer: u8) -> ProcessSet {
        let workflow = &plan_of(cx).workflow;
        let task = workflow.task_ids().nth(timer.into());
        task.map(|task| service_of(workflow, task)).into_iter().collect()
    }
}

impl protocol::Hooks for Orchestration {}

impl Protocol for Orchestration {
    const INFO: ProtocolInfo = ANY_WORKFLOW;

    /// Returns no processes, because they depend on the workflow (`Program::processes`).
    fn processes((): &(), _participants: u8) -> Vec<Process> {
        Vec::new()
    }
}

fn plan_of(cx: Cx<'_>) -> &Plan {
    let plan = cx.setup.program().and_then(Program::plan);
    plan.expect("no scenario is built without its program")
}

fn service_of(workflow: &Workflow, task: TaskId) -> ProcessId {
    ProcessId(workflow.service_of(task) + 1)
}
