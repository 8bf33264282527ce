//! The interface that protocols implement, free of any clock, network or randomness.
//!
//! A process consumes one [`Input`] and returns an ordered list of [`Effect`]s. The order matters:
//! to write a record before sending a message, put the record first. A crash may occur between any
//! two effects. A restart is not a special case: [`Machine::boot`] always receives the stable log,
//! which is empty on the first start.

// The layers, in order. A module imports only from its own layer and earlier ones, which
// `tests/tidy/module_layers.rs` checks. `self` stands for the items of this file.
//
// - `process`, `work`, `timer`, `phase`, `script`, `level`, `story`, `options`, `assumption`, `property`: plain values
// - `config`, `status`, `tally`: typed options, and what observers see of a process
// - `cost`, `family`: published costs, and the properties to check
// - `info`: the description of a protocol
// - `program`: the traits for what a user wrote
// - `self`, `hooks`, `setup`, `groups`, `erased`, `labels`, `citation`, `compaction`: the state machine and its run.
//   They share a layer, because `Machine`, `Setup` and `Code` name each other in their signatures
// - `roles`, `refusals`, `read_back`, `broadcast_order`: helpers for protocols and for the code that runs them
mod assumption;
mod broadcast_order;
mod citation;
mod compaction;
mod config;
mod cost;
mod erased;
mod family;
mod groups;
mod hooks;
mod info;
mod labels;
mod level;
mod options;
mod phase;
mod process;
mod program;
mod property;
mod read_back;
mod refusals;
mod roles;
mod script;
mod setup;
mod status;
mod story;
pub mod tally;
mod timer;
mod work;

use alloc::{borrow::Cow, format, string::String, vec::Vec};
use core::{fmt::Debug, hash::Hash};

pub use assumption::Assumption;
pub use broadcast_order::BROADCAST_SHIFT;
pub use citation::Citation;
pub(crate) use citation::{Citations, clauses};
pub use compaction::{compacted, recover};
pub use config::{Configuration, Initiator, OptionValue};
pub(crate) use config::{choices, mistakes, options};
pub use cost::{Case, Convention, Costs, Described, Formula};
pub use erased::{AnyMessage, AnyNode, AnyRecord, Code, Erased};
pub use family::{
    ANOMALIES, DESIGN_RULES, DURABLE, Ended, FamilyInfo, PropertyInfo, ProtocolFamily,
};
pub use groups::Group;
pub use hooks::{Hooks, Positions, Runnable};
pub use info::{CUSTOM, ProtocolInfo, Variant, WORKFLOW, WorkOutcomeInfo, states};
pub use labels::{MessageInfo, RecordInfo};
pub use level::Level;
pub use options::{
    Choice, MAX_OPTIONS, MistakeInfo, MistakeSetting, OptionInfo, OptionKind, Options,
};
pub use phase::{Phase, Purpose};
pub use process::{Process, ProcessId, ProcessSet, Role};
pub use program::{ProgramKind, ScriptValues, UserProgram};
pub use property::PropertyId;
pub use read_back::READ_BACK;
pub use refusals::{MAX_REFUSALS, REFUSALS, RefusalsLeft};
pub use roles::RoleMachine;
pub(crate) use roles::roles;
pub use script::{Operation, Script, ScriptError, ScriptInfo, quoted, transaction_number};
pub(crate) use setup::join_names;
pub use setup::{Configured, Names, Setup};
pub use status::{Decision, Fact, FactValue, Note, OutcomeStatus, StateMeaning, Status};
pub use story::StoryRole;
pub(crate) use story::reword;
pub(crate) use timer::timers;
pub use timer::{Timer, TimerInfo, TimerKind};
pub use work::{Work, WorkOutcome};

/// The state machine of a protocol's processes, as pure functions.
pub trait Machine: Copy + Debug + Eq + Hash + Send + Sync + 'static {
    /// The typed options of a run.
    type Config: Copy + Debug + Send + Sync + 'static;
    /// The volatile state of one process: lost in a crash.
    type Node: Clone + Debug + Eq + Hash + Send + Sync;
    /// A message between processes.
    type Message: Clone + Debug + Eq + Hash + Send + Sync + MessageInfo;
    /// A record in the stable log of a process.
    type Record: Clone + Debug + Eq + Hash + Send + Sync + RecordInfo;
    /// The timers that processes arm.
    type Timer: TimerKind;

    /// Starts a process from its stable log, which is empty on the first start. The log omits
    /// [superseded](RecordInfo::supersedes) records.
    fn boot(cx: Context<'_, Self>, log: &[Self::Record], out: &mut Outbox<Self>) -> Self::Node;

    /// Consumes one input. Pure: no clock, no randomness, no I/O.
    fn step(
        cx: Context<'_, Self>,
        node: &mut Self::Node,
        input: Input<Self::Message, Self::Timer>,
        out: &mut Outbox<Self>,
    );

    /// Returns the observable state of a process.
    fn status(cx: Context<'_, Self>, node: &Self::Node) -> Status;

    /// Returns the processes that a timer waits for. Under synchronous timing, the timer fires only
    /// if no message can still arrive from any of them.
    fn awaits(cx: Context<'_, Self>, node: &Self::Node, timer: Self::Timer) -> ProcessSet;

    /// Renames the processes in a volatile state.
    fn rename_node(_node: &mut Self::Node, _names: &Names) {}

    /// Removes from a volatile state whatever is only kept for display, so that a search has fewer
    /// states.
    ///
    /// The result must react to every input as the original does, and its status may differ only in
    /// its facts.
    fn forget_display(_node: &mut Self::Node) {}
}

/// A protocol: a state machine and its metadata.
/// `ProtocolId::custom` lets you run and check your own.
pub trait Protocol: Machine<Config: Configuration> {
    /// Name, source, roles, options, assumptions and the published costs.
    const INFO: ProtocolInfo;

    /// Returns the processes of a run in diagram order. If the protocol has a script, they are
    /// preceded by one client per transaction, named `T1`, `T2`, …
    fn processes(config: &Self::Config, participants: u8) -> Vec<Process>;

    /// Returns whether participants with the same vote differ only in name. If so, a search may use
    /// the renaming methods for symmetry reduction.
    fn interchangeable(_setup: &Setup) -> bool {
        false
    }

    /// Renames the processes in a message.
    fn rename_message(_message: &mut Self::Message, _names: &Names) {}

    /// Renames the processes in a record.
    fn rename_record(_record: &mut Self::Record, _names: &Names) {}

    /// Returns the label for a log record, if it differs from the name. Names cannot change,
    /// because digests include them.
    fn record_label(_config: &Self::Config, _name: &str) -> Option<String> {
        None
    }

    /// Returns the display names of the processes if the options select a business example, such as
    /// a checkout.
    fn story(_config: &Self::Config) -> &'static [StoryRole] {
        &[]
    }

    /// Returns the isolation level of a built-in store. It is ignored for a custom protocol.
    fn level(_config: &Self::Config) -> Option<Level> {
        None
    }

    /// Returns the names of a saga step, counted from 0, and of its compensation.
    fn step_names(_config: &Self::Config, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        let number = u16::from(step) + 1;
        (format!("T{number}").into(), format!("C{number}").into())
    }
}

/// The identity of the running process and the setup of its run.
#[derive(Clone, Copy, Debug)]
pub struct Context<'a, M: Machine> {
    /// The process that consumes the input.
    pub me: ProcessId,
    /// The processes of the run; every process knows them.
    pub setup: &'a Setup,
    /// The options of the run.
    pub config: &'a M::Config,
}

impl<'a, M: Machine> Context<'a, M> {
    /// Creates the context of a process.
    pub fn new(setup: &'a Setup, me: ProcessId) -> Self {
        Self { me, setup, config: setup.config.get() }
    }

    /// Returns the running process.
    pub fn process(self) -> &'a Process {
        &self.setup.processes[self.me.index()]
    }
}

/// An event delivered to a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<M, T> {
    /// The transaction begins. Every process receives this once, at the start of the run. It is not
    /// repeated after a crash, so a recovered process has only its log.
    Start,
    /// A message has arrived.
    Message {
        /// The sender.
        from: ProcessId,
        /// The content.
        message: M,
    },
    /// Local work that the process asked for has ended.
    Finished {
        /// The work that ended.
        work: Work,
        /// The result of the work.
        outcome: WorkOutcome,
    },
    /// An armed timer has fired.
    Timeout(Timer<T>),
}

/// An action requested by a process. Effects are executed in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<M, R> {
    /// Sends a message.
    Send {
        /// The receiver.
        to: ProcessId,
        /// The content.
        message: M,
        /// Whether this is a retransmission. Retransmissions are counted separately.
        again: bool,
    },
    /// Writes a record and waits until it, and every record before it, is on stable storage.
    ///
    /// If the write fails, the process stops and recovers from the actual contents of its log.
    /// After a failed `fsync` the state of the disk is unknown, and a retry may report success for
    /// pages that were dropped (Rebello et al., "Can Applications Recover from fsync Failures?",
    /// USENIX ATC 2020). `PostgreSQL`, `InnoDB` and etcd also stop. Protocols therefore need not
    /// handle a failed write, which can do no more harm than a crash at the same point.
    Force(R),
    /// Writes a record without waiting. A crash may lose the record until a later write is forced.
    Append(R),
    /// Starts local work.
    Perform(Work),
    /// Starts a timer. A timer of the same kind that is armed already is replaced.
    Arm(Timer),
    /// Stops the timer of this kind, if it is armed.
    Disarm(u8),
    /// Reports a fact about the last write or input to observers. A note is invisible to processes,
    /// takes no time, and is atomic with the preceding effect.
    Note(Note),
}

/// The effects of one input, in order.
#[derive(Clone, Debug, Eq)]
pub struct Outbox<M: Machine> {
    effects: Vec<Effect<M::Message, M::Record>>,
    citations: Citations,
}

/// Compares only the effects, because other crates can neither read nor add citations.
impl<M: Machine> PartialEq for Outbox<M> {
    fn eq(&self, other: &Self) -> bool {
        self.effects == other.effects
    }
}

impl<M: Machine> Default for Outbox<M> {
    fn default() -> Self {
        Self { effects: Vec::new(), citations: Citations::new() }
    }
}

impl<M: Machine> Outbox<M> {
    /// Sends `message` to one process.
    pub fn send(&mut self, to: ProcessId, message: M::Message) {
        self.effects.push(Effect::Send { to, message, again: false });
    }

    /// Sends `message` to each process of a set, lowest first.
    pub fn broadcast(&mut self, to: ProcessSet, message: &M::Message) {
        for process in to {
            self.send(process, message.clone());
        }
    }

    /// Sends `message` again to each process of a set, lowest first. The trace counts a message as
    /// a retransmission only if the sender has sent that process a message of the same name before.
    pub fn repeat(&mut self, to: ProcessSet, message: &M::Message) {
        for process in to {
            self.effects.push(Effect::Send { to: process, message: message.clone(), again: true });
        }
    }

    /// Writes a record and waits until it is stable.
    pub fn force(&mut self, record: M::Record) {
        self.effects.push(Effect::Force(record));
    }

    /// Writes a record without waiting.
    pub fn append(&mut self, record: M::Record) {
        self.effects.push(Effect::Append(record));
    }

    /// Starts local work.
    pub fn perform(&mut self, work: Work) {
        self.effects.push(Effect::Perform(work));
    }

    /// Starts a new timer of a kind, or restarts a timer that has fired.
    pub fn arm(&mut self, timer: impl Into<Timer<M::Timer>>) {
        self.effects.push(Effect::Arm(timer.into().on_the_wire()));
    }

    /// Stops the timer of a kind.
    pub fn disarm(&mut self, kind: M::Timer) {
        self.effects.push(Effect::Disarm(kind.place()));
    }

    /// Reports a fact to observers.
    pub fn note(&mut self, note: Note) {
        self.effects.push(Effect::Note(note));
    }

    /// Returns the effects so far, in order, so that an enabled mistake can modify them.
    pub const fn effects_mut(&mut self) -> &mut Vec<Effect<M::Message, M::Record>> {
        &mut self.effects
    }

    /// Removes and returns the effects, in order.
    pub fn drain(&mut self) -> impl Iterator<Item = Effect<M::Message, M::Record>> + '_ {
        self.citations.clear();
        self.effects.drain(..)
    }
}

impl<M, R> Effect<M, R> {
    /// Returns whether the effect is a step of its own, unlike a timer or a note.
    pub(crate) const fn takes_time(&self) -> bool {
        !matches!(self, Self::Arm(_) | Self::Disarm(_) | Self::Note(_))
    }
}

impl<M: MessageInfo, R: RecordInfo> Effect<M, R> {
    /// Returns the source line of a send or write requested by a Lab program.
    pub fn line(&self) -> Option<u32> {
        match self {
            Self::Send { message, .. } => message.line(),
            Self::Force(record) | Self::Append(record) => record.line(),
            Self::Perform(_) | Self::Arm(_) | Self::Disarm(_) | Self::Note(_) => None,
        }
    }
}
