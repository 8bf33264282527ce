//! Runs each role of a service design as a process, which holds the role's values and logs the
//! saved ones.
//!
//! A role has many handlers in progress, and any of them can move next. An input therefore runs no
//! code: the simulator keeps the waiting frames, gives one the turn, and passes its effect to
//! [`Node::apply`].

use alloc::{borrow::Cow, format, string::String, vec::Vec};

use coordinator_design::{Advance, Design, Stop, Value};
use coordinator_protocols::{
    num::bounded,
    protocol::{
        self, Fact, FactValue, Input, MessageInfo, OutcomeStatus, Phase, Process, ProcessId,
        ProcessSet, Protocol, ProtocolInfo, Purpose, RecordInfo, Status,
    },
};

use crate::program::{ANY_DESIGN, SetupExt};

/// The protocol that runs any design.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Services;

type Cx<'a> = protocol::Context<'a, Services>;
type Out = protocol::Outbox<Services>;

/// The label of an event, a request or a reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Envelope(pub(crate) String);

/// The values with which a role restarts after a commit.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Record {
    values: Vec<Value>,
    label: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Node {
    pub(crate) values: Vec<Value>,
    /// Whether a handler is in progress.
    pub(crate) is_busy: bool,
}

impl Node {
    /// Saves and sends what one step of a handler produced.
    pub(crate) fn apply(
        &mut self,
        design: &Design,
        advance: &Advance,
        caller: Option<ProcessId>,
        out: &mut Out,
    ) {
        let handler = &design.handlers()[advance.frame.message().handler];
        let role = &design.roles()[handler.role];
        let changes: Vec<_> = (role.variables.iter().zip(self.values.iter().zip(&advance.values)))
            .filter(|(variable, (old, new))| !variable.is_memory && old != new)
            .map(|(variable, (_, new))| format!("{} = {new:#}", variable.name))
            .collect();
        if !changes.is_empty() {
            out.force(Record {
                values: role.restarted(&advance.values),
                label: changes.join(", "),
            });
        }
        self.values.clone_from(&advance.values);
        let (to, label) = match (&advance.stop, caller) {
            (Stop::Publish(it) | Stop::Call(it), _) => {
                (ProcessId(bounded(design.handlers()[it.handler].role)), design.label(it))
            }
            (Stop::Return(Some(value)), Some(to)) => (to, format!("{value:#}")),
            (Stop::Return(None), Some(to)) => (to, format!("{} done", handler.name)),
            (Stop::Fail | Stop::Unanswered, Some(to)) => (to, format!("{} failed", handler.name)),
            _ => return,
        };
        out.send(to, Envelope(label));
    }
}

impl MessageInfo for Envelope {
    fn name(&self) -> Cow<'static, str> {
        self.0.clone().into()
    }

    fn phase(&self) -> Phase {
        Phase::Forward
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        self.label.clone().into()
    }

    fn purpose(&self) -> Purpose {
        Purpose::Effect
    }
}

impl protocol::Machine for Services {
    type Config = ();
    type Node = Node;
    type Message = Envelope;
    type Record = Record;
    type Timer = u8;

    fn boot(cx: Cx<'_>, log: &[Record], _out: &mut Out) -> Node {
        let values = log.last().map_or_else(|| role(cx).initial(), |it| it.values.clone());
        Node { values, is_busy: false }
    }

    fn step(_cx: Cx<'_>, _node: &mut Node, _input: Input<Envelope, u8>, _out: &mut Out) {}

    fn status(cx: Cx<'_>, node: &Node) -> Status {
        let facts = role(cx).variables.iter().zip(&node.values).map(|(variable, value)| Fact {
            name: variable.name.clone().into(),
            value: FactValue::Word(format!("{value:#}").into()),
        });
        Status {
            state: if node.is_busy { "RUNNING" } else { "IDLE" }.into(),
            outcome_status: OutcomeStatus::NotInvolved,
            locks: false,
            facts: facts.collect(),
        }
    }

    fn awaits(_cx: Cx<'_>, _node: &Node, _timer: u8) -> ProcessSet {
        ProcessSet::EMPTY
    }
}

impl protocol::Hooks for Services {}

impl Protocol for Services {
    const INFO: ProtocolInfo = ANY_DESIGN;

    /// Returns no processes, because they depend on the design (`Program::processes`).
    fn processes((): &(), _participants: u8) -> Vec<Process> {
        Vec::new()
    }
}

fn role(cx: Cx<'_>) -> &coordinator_design::Role {
    &cx.setup.design().expect("no scenario is built without its program").roles()[cx.me.index()]
}
