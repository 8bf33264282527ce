//! Sagas without an orchestrator: services that react to each other's events.
//!
//! - **GS87**: Garcia-Molina, Salem, "Sagas", SIGMOD 1987, for the model.
//! - **Ri18**: Richardson, "Microservices Patterns", 2018, for choreography (section 4.2.1), the
//!   transactional outbox (3.3.7) and the idempotent consumer (3.3.6).
//!
//! ```text
//! service  IDLE -> WORKING -> DONE -> WORKING -> COMPENSATED
//!                          -> FAILED
//!          IDLE -> TOMBSTONE (cancelled before it was executed)
//! ```
//!
//! Ti denotes step i, and Ci its compensation. The first service starts the saga. The event "Ti
//! done" triggers the next step; "Ti failed" and "Ci done" trigger the compensation of the previous
//! step. The final event goes to the bus, which stores it. With fan-out, "Ti failed" goes to the
//! bus and all earlier services at once. Each service compensates as soon as the event arrives, so
//! compensations run in any order and must be independent. "Ci done" then goes only to the bus. The
//! bus acknowledges these events only after all of them have arrived, which marks the end of the
//! saga.
//!
//! A service writes its effect, its outgoing event (outbox) and the event that it consumed (inbox)
//! in one local transaction. It resends the outgoing event until it receives an acknowledgement,
//! called a *receipt*.
//!
//! **Costs.** A saga of n steps takes n events and n forced writes, or 2k−1 events if step k is
//! refused. Routing through the bus takes two messages for every event but the last, which has no
//! subscriber. The totals are then 2n−1 and 4k−3 messages. With fan-out, k−1 events precede the
//! failure, the failure goes to k subscribers, and k−1 events report the compensations. The total
//! is 3k−2 messages, or 4k−3 through the bus. The rollback takes 2 message delays instead of k.
//!
//! **How it fails.** Like every saga, it has no isolation and stays half done while a service is
//! down. No process knows the overall progress. If the next service crashes, its predecessor can
//! detect this only by timing out. It can then cancel the step, but the rollback cannot start until
//! the crashed service recovers and receives the cancellation.

mod bus;
mod costs;
mod info;
mod options;
mod service;
mod sheet;

use alloc::{borrow::Cow, format, string::String, vec::Vec};

use bus::Bus;
pub use info::role_states;
pub use options::Config;
use options::{Delivery, Failure};
use service::Service;
use sheet::Clause;
pub use sheet::wording;

use crate::protocol::{
    Context, Decision, MessageInfo, Outbox, Phase, Process, ProcessId, ProcessSet, Protocol,
    ProtocolInfo, Purpose, RecordInfo, Role, reword, roles, timers,
};

/// Sagas without an orchestrator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SagaChoreographed;

/// A notification about a step, or a request to cancel it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Event {
    /// The step, counted from 0.
    pub step: u8,
    /// The kind of event.
    pub what: What,
}

/// The kind of an event about a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum What {
    /// The step took effect.
    Done,
    /// The step has had no effect and never will.
    Failed,
    /// The step was compensated.
    Undone,
    /// The previous service timed out, so the step must no longer take effect.
    Cancelled,
}

/// The messages of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// An event.
    Event {
        /// The event that is published.
        event: Event,
        /// Whether this is a retransmission.
        again: bool,
    },
    /// An acknowledgement of an event, which stops the sender from resending it.
    Receipt {
        /// The event that has been received.
        event: Event,
        /// The subscriber that received the event.
        by: ProcessId,
    },
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// A service committed its change together with the incoming and outgoing events, in one local
    /// transaction.
    Did(Event),
    /// Service: the step was refused. Holds the outgoing event.
    Refused(Event),
    /// Service: the step was cancelled before it was executed. Holds the outgoing event.
    Tombstone(Event),
    /// A service's outgoing event was acknowledged.
    Sent(Event),
    /// The bus recorded the outcome of the saga.
    Ended(Decision),
}

timers! {
    /// The timers of a service.
    pub enum Wait {
        /// The service waits for its event to be acknowledged.
        Receipt: "a receipt", 1;
        /// The delay before retrying local work.
        Retry: "a better moment", 1;
    }
}

roles! {
    SagaChoreographed {
        /// The state of the bus.
        Bus => Bus,
        /// The state of a service.
        Service => Service,
    }
}

type Cx<'a> = Context<'a, SagaChoreographed>;
type Out = Outbox<SagaChoreographed>;

/// The bus is always the first process.
const BUS: ProcessId = ProcessId(0);

impl Protocol for SagaChoreographed {
    const INFO: ProtocolInfo = info::INFO;

    fn record_label(config: &Config, name: &str) -> Option<String> {
        let event = if config.makes(options::Mistake::NoOutbox) { "" } else { " + event" };
        let patterns = [
            ("", " and its event", event),
            ("the refusal of ", "", " refused"),
            ("the tombstone of ", "", " tombstone"),
        ];
        reword(name, &patterns)
    }

    fn processes(_config: &Config, participants: u8) -> Vec<Process> {
        let bus = Process { name: "bus".into(), role: Role::Bus, host: BUS.0 };
        let service = |place: u8| Process {
            name: format!("s{place}").into(),
            role: Role::Service,
            host: place,
        };

        core::iter::once(bus).chain((1..=participants).map(service)).collect()
    }
}

impl Event {
    const fn new(step: u8, what: What) -> Self {
        Self { step, what }
    }

    /// Returns the service that publishes the event.
    fn source(self) -> ProcessId {
        match self.what {
            What::Cancelled => service_of(self.step - 1),
            What::Done | What::Failed | What::Undone => service_of(self.step),
        }
    }

    /// Returns the processes that handle or store the event.
    fn subscribers(self, cx: Cx<'_>) -> ProcessSet {
        let one = match self.what {
            What::Done if self.is_last(cx) => BUS,
            What::Done => service_of(self.step + 1),
            What::Failed if is_fanned_out(cx) => {
                return (0..self.step).map(service_of).chain([BUS]).collect();
            }
            What::Undone if is_fanned_out(cx) => BUS,
            What::Failed | What::Undone if self.step == 0 => BUS,
            What::Failed | What::Undone => service_of(self.step - 1),
            What::Cancelled => service_of(self.step),
        };
        ProcessSet::one(one)
    }

    /// Returns whether the event completes the saga.
    fn is_last(self, cx: Cx<'_>) -> bool {
        self.what == What::Done && self.step + 1 == cx.setup.participants
    }
}

/// Returns the service that carries out a step.
const fn service_of(step: u8) -> ProcessId {
    ProcessId(step + 1)
}

/// Returns whether a failure is sent to all earlier services at once.
fn is_fanned_out(cx: Cx<'_>) -> bool {
    cx.config.failure == Failure::FannedOut
}

/// Returns whether messages go by way of the bus.
fn goes_through_bus(cx: Cx<'_>) -> bool {
    cx.config.delivery == Delivery::Bus
}

/// Returns the first hop of a message to these processes.
fn by_way_of(cx: Cx<'_>, to: ProcessSet) -> ProcessSet {
    if goes_through_bus(cx) { ProcessSet::one(BUS) } else { to }
}

/// Sends an event to some of its subscribers.
fn publish(cx: Cx<'_>, event: Event, to: ProcessSet, again: bool, out: &mut Out) {
    post(by_way_of(cx, to), &Message::Event { event, again }, again, out);
}

/// Tells the sender of an event that it need not be sent again.
fn confirm(cx: Cx<'_>, event: Event, out: &mut Out) {
    let to = by_way_of(cx, ProcessSet::one(event.source()));
    out.broadcast(to, &Message::Receipt { event, by: cx.me });
}

fn post(to: ProcessSet, message: &Message, again: bool, out: &mut Out) {
    if again {
        out.repeat(to, message);
    } else {
        out.broadcast(to, message);
    }
}

impl Event {
    fn name(self) -> Cow<'static, str> {
        let number = u16::from(self.step) + 1;
        match self.what {
            What::Done => format!("T{number} done").into(),
            What::Failed => format!("T{number} failed").into(),
            What::Undone => format!("C{number} done").into(),
            What::Cancelled => format!("T{number} cancelled").into(),
        }
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        match self {
            Self::Event { event, .. } => event.name(),
            Self::Receipt { event, .. } => format!("receipt of {}", event.name()).into(),
        }
    }

    fn phase(&self) -> Phase {
        match self {
            Self::Event { event: Event { what: What::Done, .. }, .. } => Phase::Forward,
            Self::Event { .. } => Phase::Compensation,
            Self::Receipt { .. } => Phase::Receipt,
        }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        match self {
            Self::Did(event) => {
                let number = u16::from(event.step) + 1;
                let effect = if event.what == What::Undone { 'C' } else { 'T' };
                format!("{effect}{number} and its event").into()
            }
            Self::Refused(event) => format!("the refusal of T{}", event.step + 1).into(),
            Self::Tombstone(event) => format!("the tombstone of T{}", event.step + 1).into(),
            Self::Sent(event) => format!("receipt of {}", event.name()).into(),
            Self::Ended(Decision::Commit) => "completed".into(),
            Self::Ended(Decision::Abort) => "compensated".into(),
        }
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Did(_) | Self::Refused(_) | Self::Tombstone(_) => Purpose::Effect,
            Self::Sent(_) => Purpose::Progress,
            Self::Ended(_) => Purpose::Receipt,
        }
    }
}
