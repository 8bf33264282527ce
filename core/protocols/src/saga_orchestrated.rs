//! Orchestrated sagas: a sequence of local transactions and their compensations.
//!
//! - **GS87**: Garcia-Molina, Salem, "Sagas", SIGMOD 1987, for the model: steps T1..Tn,
//!   compensations C1..Cn, and the guarantee that either all steps take effect or those that did
//!   are undone in reverse order (section 4, backward recovery; 5, forward recovery; 6, a
//!   compensation that cannot be done).
//! - **Ri18**: Richardson, "Microservices Patterns", 2018, for the orchestrator (section 4.2.2),
//!   the pivot, the retriable steps and the semantic lock (4.3.2), and repeated messages (3.3.6).
//! - **Seata**: the fence of its TCC mode (`CommonFenceHandler`), for the record that keeps a late
//!   step from taking effect: *empty rollback* and *suspended try*.
//!
//! ```text
//! orchestrator  PENDING -> EXECUTING (step 1..n) -> COMPLETED
//!                          EXECUTING -> COMPENSATING (step k..1) -> ABORTED | DEAD LETTER
//! service       IDLE -> WORKING -> DONE -> WORKING -> COMPENSATED
//!                               -> REFUSED
//!               IDLE -> TOMBSTONE (compensated before it was executed)
//! ```
//!
//! The orchestrator writes to its saga log before each command, and resends the command until it is
//! answered. A service writes its effect and the command's key (saga, step and direction) in one
//! local transaction, and uses that record to answer duplicate commands. A refused step has no
//! effect. A step that timed out may have taken effect, so the rollback compensates it too. The
//! *pivot* is the saga's point of no return and cannot be compensated. The orchestrator retries the
//! pivot and the retriable steps after it until it gets a reply.
//!
//! **Costs.** A saga of n steps takes 2n messages and n + (n+1) forced writes, or 4k−2 messages if
//! step k is refused.
//!
//! **How it fails.** Each step is visible at once, with no isolation beyond what the services
//! provide. No lock outlives a local transaction, so no process is ever blocked, but a saga stays
//! half done while its orchestrator or a service is down.

mod costs;
mod info;
mod options;
mod orchestrator;
mod service;
mod sheet;
mod shop;

use alloc::{borrow::Cow, format, string::String, vec::Vec};

pub use info::role_states;
pub use options::{Business, Config};
use orchestrator::Orchestrator;
use service::Service;
use sheet::Clause;
pub use sheet::wording;

use crate::{
    protocol::{
        Context, MessageInfo, Outbox, Phase, Process, ProcessId, Protocol, ProtocolInfo, Purpose,
        RecordInfo, Role, StoryRole, reword, roles, timers,
    },
    vocabulary::saga::CHECKOUT_NAMES,
};

/// Sagas with an orchestrator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SagaOrchestrated;

/// A command of an orchestrator, or the reply to one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// The operation that the message concerns.
    pub call: Call,
    /// The command or reply.
    pub body: Body,
}

/// An operation requested from a service, which also serves as the command's idempotency key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    /// The business domain, which determines the step's name.
    pub business: Business,
    /// The saga, counted from 0.
    pub saga: u8,
    /// The step, counted from 0.
    pub step: u8,
    /// The action to take on the step.
    pub direction: Direction,
}

/// An action on a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// Execute the step.
    Forward,
    /// Compensate the step.
    Backward,
    /// Release the step's semantic lock, because the saga has completed.
    Release,
}

/// The content of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Body {
    /// A request to perform the operation.
    Command,
    /// The operation succeeded.
    Done,
    /// The operation was permanently refused.
    Refused,
    /// The operation failed temporarily.
    Failed,
    /// The operation must wait, because an unfinished saga holds the data.
    Busy,
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// Orchestrator: all earlier steps are done, and this one is about to be requested.
    Step(u8),
    /// The orchestrator is about to compensate `step`. `last` is the highest step in the rollback.
    Compensate {
        /// The step, counted from 0.
        step: u8,
        /// The highest step to be undone.
        last: u8,
    },
    /// Orchestrator: every step is done.
    Completed,
    /// Orchestrator: every step that may have taken effect is undone.
    Compensated,
    /// Orchestrator: an operator has to undo this step, and has been notified.
    Parked(u8),
    /// Orchestrator: every lock is released.
    End,
    /// A service committed a command's effect and its idempotency key in one local transaction.
    Did(Call),
    /// A service committed an effect without its idempotency key. Written only when a mistake is
    /// enabled.
    Effect(Call),
    /// A service committed an idempotency key without its effect. Written only when a mistake is
    /// enabled.
    Key(Call),
    /// Service: the step is permanently refused.
    Refused(Call),
    /// Service: the step was compensated before it was executed, and must not be executed.
    Tombstone(Call),
}

timers! {
    /// The timers of the orchestrator.
    pub enum Wait {
        /// The reply to a step.
        Reply: "the reply to a step", 1;
        /// The reply to a compensation.
        Undone: "the reply to a compensation", 1;
        /// The release of a semantic lock.
        Released: "the release of the lock", 1;
    }
}

roles! {
    SagaOrchestrated {
        /// The state of an orchestrator.
        Orchestrator => Orchestrator,
        /// The state of a service.
        Service => Service,
    }
}

type Cx<'a> = Context<'a, SagaOrchestrated>;
type Out = Outbox<SagaOrchestrated>;

impl Protocol for SagaOrchestrated {
    const INFO: ProtocolInfo = info::INFO;

    fn record_label(config: &Config, name: &str) -> Option<String> {
        let key = if config.makes(options::Mistake::NoKeys) { "" } else { " + key" };
        let patterns = [
            ("", " and its key", key),
            ("", " without a key", ", no key"),
            ("the key of ", "", " key"),
            ("the refusal of ", "ReserveInventory", "reservation refused"),
            ("the refusal of ", "ChargePayment", "payment declined"),
            ("the refusal of ", "CreateShipment", "shipment refused"),
            ("the refusal of ", "", " refused"),
            ("the tombstone of ", "", " tombstone"),
        ];
        reword(name, &patterns)
    }

    fn processes(config: &Config, participants: u8) -> Vec<Process> {
        let sagas = config.sagas;
        let orchestrator = |saga: u8| Process {
            name: if sagas == 1 { "O".into() } else { format!("O{}", saga + 1).into() },
            role: Role::Orchestrator,
            host: saga,
        };
        let service = |step: u8| Process {
            name: format!("s{}", step + 1).into(),
            role: Role::Service,
            host: sagas + step,
        };

        (0..sagas).map(orchestrator).chain((0..participants).map(service)).collect()
    }

    fn story(config: &Config) -> &'static [StoryRole] {
        match config.business {
            Business::Checkout => CHECKOUT_STORY,
            Business::Steps => &[],
        }
    }

    fn step_names(config: &Config, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        let name = |direction| name_of(config.business, step, direction);
        (name(Direction::Forward), name(Direction::Backward))
    }
}

const CHECKOUT_STORY: &[StoryRole] = &[
    StoryRole::new("s1", "Inventory", ("reserved", "released")),
    StoryRole::new("s2", "Payment", ("charged", "refunded")),
    StoryRole::new("s3", "Shipping", ("shipped", "cancelled")),
];

fn name_of(business: Business, step: u8, direction: Direction) -> Cow<'static, str> {
    let words = match business {
        Business::Checkout => CHECKOUT_NAMES.get(usize::from(step)),
        Business::Steps => None,
    };
    match (direction, words) {
        (Direction::Release, _) => "ReleaseLock".into(),
        (Direction::Forward, Some((forward, _))) => (*forward).into(),
        (Direction::Backward, Some((_, backward))) => (*backward).into(),
        (Direction::Forward, None) => format!("T{}", u16::from(step) + 1).into(),
        (Direction::Backward, None) => format!("C{}", u16::from(step) + 1).into(),
    }
}

impl Call {
    fn name(self) -> Cow<'static, str> {
        name_of(self.business, self.step, self.direction)
    }

    /// Returns the forward call for the same step.
    fn forward(self) -> Self {
        Self { direction: Direction::Forward, ..self }
    }
}

/// Returns the orchestrator of a saga.
fn orchestrator_of(saga: u8) -> ProcessId {
    ProcessId(saga)
}

/// Returns the service that carries out a step.
fn service_of(cx: Cx<'_>, step: u8) -> ProcessId {
    ProcessId(cx.config.sagas + step)
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        let name = self.call.name();
        match self.body {
            Body::Command => name,
            Body::Done => format!("{name} done").into(),
            Body::Refused => format!("{name} refused").into(),
            Body::Failed => format!("{name} failed").into(),
            Body::Busy => format!("{name} busy").into(),
        }
    }

    fn phase(&self) -> Phase {
        match self.call.direction {
            Direction::Forward => Phase::Forward,
            Direction::Backward => Phase::Compensation,
            Direction::Release => Phase::Decision,
        }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        match self {
            Self::Step(step) => format!("step {}", step + 1).into(),
            Self::Compensate { step, .. } => format!("compensate {}", step + 1).into(),
            Self::Completed => "completed".into(),
            Self::Compensated => "compensated".into(),
            Self::Parked(_) => "dead letter".into(),
            Self::End => "end".into(),
            Self::Did(call) => format!("{} and its key", call.name()).into(),
            Self::Effect(call) => format!("{} without a key", call.name()).into(),
            Self::Key(call) => format!("the key of {}", call.name()).into(),
            Self::Refused(call) => format!("the refusal of {}", call.name()).into(),
            Self::Tombstone(call) => format!("the tombstone of {}", call.name()).into(),
        }
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Step(_)
            | Self::Compensate { .. }
            | Self::Completed
            | Self::Compensated
            | Self::Parked(_) => Purpose::Progress,
            Self::End => Purpose::End,
            Self::Did(_)
            | Self::Effect(_)
            | Self::Key(_)
            | Self::Refused(_)
            | Self::Tombstone(_) => Purpose::Effect,
        }
    }
}
