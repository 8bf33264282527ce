//! The declarations of a program: messages, records, roles, states, variables and timers.

use alloc::{string::String, vec::Vec};

use crate::{Kind, Span};

/// The specification against which a protocol is checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Judge {
    /// Atomic commitment: all commit or all abort. `judge commit`.
    #[default]
    AtomicCommit,
    /// A saga: every step takes effect, or those that did are undone. `judge saga`.
    Saga,
}

/// A kind of fault that the author of a protocol has ruled out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assumption {
    /// `assume reliable network`
    ReliableNetwork,
    /// `assume no crashes`
    NoCrashes,
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Decision {
    /// All changes take effect.
    Commit,
    /// No change takes effect.
    Abort,
}

/// The role of a process in a protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Role {
    /// The single process that collects votes and decides.
    Coordinator,
    /// A process that holds part of the data and votes.
    Participant,
    /// A process that stores votes.
    Acceptor,
    /// The single process that sends a saga's commands.
    Orchestrator,
    /// A process that executes one step of a saga.
    Service,
}

/// The protocol phase that a message belongs to. Costs are reported per phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Phase {
    /// `request`: asks that a transaction be committed.
    Request,
    /// `voting`: requests or casts a vote.
    Voting,
    /// `pre-commit`: ensures that no process is still uncertain when one commits.
    PreCommit,
    /// `forward`: carries out a step of a saga.
    Forward,
    /// `compensation`: undoes a step of a saga.
    Compensation,
    /// `decision`: announces the decision.
    Decision,
    /// `acknowledgement`: confirms that a decision was logged.
    Acknowledgement,
    /// `recovery`: requests or reaches a decision after a failure.
    Recovery,
    /// `receipt`: confirms delivery, like a transport-level acknowledgement.
    Receipt,
}

/// The vote that a message carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Vote {
    /// A vote to commit.
    Yes,
    /// A vote to abort.
    No,
    /// A read-only vote: the outcome does not affect the sender.
    Read,
}

/// The purpose of a log record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Purpose {
    /// `begin`: a transaction began.
    Begin,
    /// `prepare`: promises to be able to commit.
    Prepare,
    /// `decision`: remembers the outcome.
    Decision,
    /// `end`: no process will ask again.
    End,
    /// `pre-commit`: every participant voted YES.
    PreCommit,
    /// `accept`: an acceptor's vote in an instance of consensus.
    Accept,
    /// `promise`: the process will not take part in older rounds.
    Promise,
    /// `progress`: records a saga's progress.
    Progress,
    /// `receipt`: records the information that a receipt confirms.
    Receipt,
    /// `applies`: the effect of a saga's step, whose number is the record's first parameter.
    Applies,
    /// `compensates`: records that a saga step was undone.
    Compensates,
    /// `refuses`: the step had no effect and never will have one.
    Refuses,
    /// `settles`: the step counts as compensated although it had no effect, and must not be applied
    /// later.
    Settles,
    /// `reserves`: the step holds a resource until it is applied, compensated or released.
    Reserves,
    /// `releases`: the step gives up its reservation.
    Releases,
}

/// A process's knowledge of the outcome in a given state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Standing {
    /// `undecided`: may abort unilaterally.
    Undecided,
    /// `in doubt`: has voted YES and does not know the outcome.
    InDoubt,
    /// `decided commit`, `decided abort`: knows the outcome.
    Decided(Decision),
    /// `not involved`: has no part in the outcome, or has forgotten it.
    NotInvolved,
    /// `parked`: the saga was handed to an operator.
    Parked,
}

/// The result of local work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Outcome {
    /// `yes`: the work succeeded, which corresponds to a YES vote.
    Done,
    /// `no`: the work was refused, which corresponds to a NO vote.
    Refused,
    /// `read`: the work wrote nothing, which corresponds to a READ vote.
    ReadOnly,
    /// `fail`: a transient failure; the work may be retried.
    Failed,
}

/// A parameter of a message or a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// The declared name.
    pub name: String,
    /// The type of the value.
    pub kind: Kind,
}

/// A message that processes may send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageInfo {
    /// The name shown in diagrams, such as `VOTE-REQ`.
    pub name: String,
    /// The protocol phase of the message.
    pub phase: Phase,
    /// The vote that the message carries, if any.
    pub vote: Option<Vote>,
    /// The message's parameters.
    pub parameters: Vec<Parameter>,
    /// The span of the declaration.
    pub span: Span,
}

/// A log record declaration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordInfo {
    /// The name shown in diagrams.
    pub name: String,
    /// The record's purpose.
    pub purpose: Purpose,
    /// The record's parameters.
    pub parameters: Vec<Parameter>,
    /// The span of the declaration.
    pub span: Span,
}

/// A role declaration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoleInfo {
    /// The declared role.
    pub role: Role,
    /// The role's states. The first is the initial state.
    pub states: Vec<StateInfo>,
    /// The role's volatile variables, in the order of [`Node::values`](crate::Node::values).
    pub variables: Vec<VariableInfo>,
    /// The span of the declaration.
    pub span: Span,
}

/// A state of a role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateInfo {
    /// The name of the state, such as `READY`.
    pub name: String,
    /// The process's knowledge of the outcome in this state.
    pub standing: Standing,
    /// Whether the transaction holds row locks in this state.
    pub locks: bool,
    /// The span of the declaration.
    pub span: Span,
}

/// A volatile variable of a role: gone after a crash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VariableInfo {
    /// The declared name.
    pub name: String,
    /// The type of the value.
    pub kind: Kind,
    /// The span of the declaration.
    pub span: Span,
}

/// A timer declaration. Timers of all roles are identified by their index in
/// [`Program::timers`](crate::Program::timers).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimerInfo {
    /// The timer's name, which completes the sentence "C times out waiting for …".
    pub name: String,
    /// The role that arms the timer.
    pub role: Role,
    /// The duration, as a multiple of the environment's timeout.
    pub timeouts: u8,
    /// The span of the declaration.
    pub span: Span,
}
