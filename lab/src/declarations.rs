//! What a text declares: messages, records, roles, states, variables, timers.

use alloc::{string::String, vec::Vec};

use crate::{Kind, Span};

/// What a protocol claims to be, and is judged as.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Judge {
    /// Atomic commitment: all commit or all abort. `judge commit`.
    #[default]
    AtomicCommit,
    /// A saga: every step takes effect, or those that did are undone. `judge saga`.
    Saga,
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Decision {
    /// Everything happens.
    Commit,
    /// Nothing happens.
    Abort,
}

/// What a process is in a protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Role {
    /// One process that asks for votes and decides.
    Coordinator,
    /// Each holds a part of the data and votes.
    Participant,
    /// Each remembers votes.
    Acceptor,
    /// One process that sends the commands of a saga.
    Orchestrator,
    /// Each carries out a step of a saga.
    Service,
}

/// The part of a protocol that a message belongs to; costs are split by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Phase {
    /// `request`: asks that a transaction be committed.
    Request,
    /// `voting`: asks for votes and answers them.
    Voting,
    /// `pre-commit`: makes sure that no process is uncertain any more before one commits.
    PreCommit,
    /// `forward`: carries out a step of a saga.
    Forward,
    /// `compensation`: undoes a step of a saga.
    Compensation,
    /// `decision`: tells the decision.
    Decision,
    /// `acknowledgement`: confirms that a decision was written down.
    Acknowledgement,
    /// `recovery`: asks for a decision after a failure, or brings one about.
    Recovery,
    /// `receipt`: confirms a message to its sender, as a transport does.
    Receipt,
}

/// The vote that a message is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Vote {
    /// To commit.
    Yes,
    /// To abort.
    No,
    /// Only read: commit or abort are the same to the sender.
    Read,
}

/// What a log record is for.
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
    /// `promise`: takes no part in older rounds.
    Promise,
    /// `progress`: how far a saga has come.
    Progress,
    /// `receipt`: what a receipt is given for.
    Receipt,
    /// `applies`: the effect of a saga's step, whose number is the record's first parameter.
    Applies,
    /// `compensates`: the effect of undoing that step.
    Compensates,
    /// `refuses`: the step had no effect and never will have one.
    Refuses,
    /// `settles`: the step counts as undone although there was nothing to undo; it must not come any more.
    Settles,
    /// `reserves`: the step holds a resource until it is applied, compensated or released.
    Reserves,
    /// `releases`: the step gives up its reservation.
    Releases,
}

/// What a state means for the outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Standing {
    /// `undecided`: free to abort alone.
    Undecided,
    /// `in doubt`: has promised to commit and does not know the outcome.
    InDoubt,
    /// `decided commit`, `decided abort`: knows the outcome.
    Decided(Decision),
    /// `not involved`: has no part in the outcome, or has forgotten it.
    NotInvolved,
    /// `parked`: a saga that was handed to people.
    Parked,
}

/// How local work ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Outcome {
    /// `yes`: done; as a vote, YES.
    Done,
    /// `no`: refused; as a vote, NO.
    Refused,
    /// `read`: there was nothing to write; as a vote, READ.
    ReadOnly,
    /// `fail`: not now; it may be tried again.
    Failed,
}

/// A parameter of a message or a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// Its name.
    pub name: String,
    /// What it may hold.
    pub kind: Kind,
}

/// A message that processes may send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageInfo {
    /// The word that diagrams print: `VOTE-REQ`.
    pub name: String,
    /// The part of the protocol that it belongs to.
    pub phase: Phase,
    /// The vote that its sender casts by it.
    pub vote: Option<Vote>,
    /// What it carries.
    pub parameters: Vec<Parameter>,
    /// Where it is declared.
    pub span: Span,
}

/// A record that logs may hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordInfo {
    /// The word that diagrams print.
    pub name: String,
    /// What it is for.
    pub purpose: Purpose,
    /// What it holds.
    pub parameters: Vec<Parameter>,
    /// Where it is declared.
    pub span: Span,
}

/// The processes of one role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoleInfo {
    /// What they are.
    pub role: Role,
    /// Their states; each begins in the first.
    pub states: Vec<StateInfo>,
    /// Their volatile variables, in the order of [`Node::values`](crate::Node::values).
    pub variables: Vec<VariableInfo>,
    /// Where the role is described.
    pub span: Span,
}

/// A state of a role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateInfo {
    /// The paper's word: `READY`.
    pub name: String,
    /// What it means for the outcome.
    pub standing: Standing,
    /// Whether the rows of the transaction are locked in it.
    pub locks: bool,
    /// Where it is declared.
    pub span: Span,
}

/// A volatile variable of a role: gone after a crash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VariableInfo {
    /// Its name.
    pub name: String,
    /// What it may hold.
    pub kind: Kind,
    /// Where it is declared.
    pub span: Span,
}

/// A timer. Timers of all roles have one numbering: the place in [`Program::timers`](crate::Program::timers).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimerInfo {
    /// What is missing when it fires: "C times out waiting for …".
    pub name: String,
    /// The role that arms it.
    pub role: Role,
    /// How many of the environment's timeouts it runs.
    pub timeouts: u8,
    /// Where it is declared.
    pub span: Span,
}
