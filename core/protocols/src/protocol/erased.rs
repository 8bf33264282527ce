//! Type erasure for protocols, so that the simulator is compiled once instead of once per protocol.
//!
//! Searches use interned ids instead (`explore/schedules/processes.rs`), and these types only for
//! custom protocols.

use alloc::{boxed::Box, sync::Arc, vec::Vec};
use core::{
    any::{Any, TypeId},
    fmt,
    hash::{Hash, Hasher},
    marker::PhantomData,
};

use super::{
    Context, Effect, Fact, Hooks, Input, Machine, MessageInfo, Outbox, Phase, Positions, Process,
    ProcessSet, Protocol, ProtocolInfo, Purpose, RecordInfo, Setup, Status, Timer, WorkOutcome,
    tally::Tally,
};

/// A state machine that delegates to the one in [`super::Setup::code`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Erased;

impl Machine for Erased {
    type Config = ();
    type Node = AnyNode;
    type Message = AnyMessage;
    type Record = AnyRecord;
    type Timer = u8;

    fn boot(cx: AnyContext<'_>, log: &[AnyRecord], out: &mut AnyOutbox) -> AnyNode {
        cx.setup.code.0.boot(cx, log, out)
    }

    fn step(cx: AnyContext<'_>, node: &mut AnyNode, input: AnyInput, out: &mut AnyOutbox) {
        cx.setup.code.0.step(cx, node, input, out);
    }

    fn status(cx: AnyContext<'_>, node: &AnyNode) -> Status {
        cx.setup.code.0.status(cx, node)
    }

    fn awaits(cx: AnyContext<'_>, node: &AnyNode, timer: u8) -> ProcessSet {
        cx.setup.code.0.awaits(cx, node, timer)
    }
}

impl Hooks for Erased {
    fn restart_empty(cx: AnyContext<'_>, node: &mut AnyNode, out: &mut AnyOutbox) {
        cx.setup.code.0.restart_empty(cx, node, out);
    }

    fn tally(cx: AnyContext<'_>, node: &AnyNode, awaited: ProcessSet) -> Option<Tally> {
        cx.setup.code.0.tally(cx, node, awaited)
    }

    fn take_passed_states(cx: AnyContext<'_>, node: &mut AnyNode) -> Vec<Status> {
        cx.setup.code.0.take_passed_states(cx, node)
    }

    fn variables(cx: AnyContext<'_>, node: &AnyNode) -> Vec<Fact> {
        cx.setup.code.0.variables(cx, node)
    }

    fn reached_by_boot(cx: AnyContext<'_>, log: &[AnyRecord]) -> Positions {
        cx.setup.code.0.reached_by_boot(cx, log)
    }

    fn reached_by_step(cx: AnyContext<'_>, node: &AnyNode, input: &AnyInput) -> Positions {
        cx.setup.code.0.reached_by_step(cx, node, input)
    }
}

/// The type with which a search runs a custom protocol.
impl Protocol for Erased {
    const INFO: ProtocolInfo = ProtocolInfo::CUSTOM;

    /// Returns no processes, because they depend on the protocol behind it.
    fn processes((): &(), _participants: u8) -> Vec<Process> {
        Vec::new()
    }
}

/// A handle to the state machine that the processes of a run execute.
#[derive(Clone, Copy)]
pub struct Code(&'static dyn Operations);

impl Code {
    /// Returns the handle for state machine `M`.
    pub const fn of<M: Hooks>() -> Self {
        Self(&Of::<M>(PhantomData))
    }

    /// Calls [`Hooks::line`].
    pub fn line(self, node: &AnyNode) -> Option<u32> {
        self.0.line(node)
    }
}

impl PartialEq for Code {
    fn eq(&self, other: &Self) -> bool {
        self.0.machine() == other.0.machine()
    }
}

impl Eq for Code {}

impl Hash for Code {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.machine().hash(state);
    }
}

impl fmt::Debug for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Code")
    }
}

/// The volatile state of a process of any protocol.
pub struct AnyNode(Box<dyn State>);

/// A message of any protocol.
#[derive(Clone)]
pub struct AnyMessage(Arc<dyn ErasedMessage>);

/// A log record of any protocol.
#[derive(Clone)]
pub struct AnyRecord(Arc<dyn ErasedRecord>);

type AnyContext<'a> = Context<'a, Erased>;
type AnyOutbox = Outbox<Erased>;
type AnyInput = Input<AnyMessage, u8>;

/// The type-erased methods of a state machine.
trait Operations: Sync {
    fn machine(&self) -> TypeId;
    fn boot(&self, cx: AnyContext<'_>, log: &[AnyRecord], out: &mut AnyOutbox) -> AnyNode;
    fn restart_empty(&self, cx: AnyContext<'_>, node: &mut AnyNode, out: &mut AnyOutbox);
    fn step(&self, cx: AnyContext<'_>, node: &mut AnyNode, input: AnyInput, out: &mut AnyOutbox);
    fn status(&self, cx: AnyContext<'_>, node: &AnyNode) -> Status;
    fn awaits(&self, cx: AnyContext<'_>, node: &AnyNode, timer: u8) -> ProcessSet;
    fn tally(&self, cx: AnyContext<'_>, node: &AnyNode, awaited: ProcessSet) -> Option<Tally>;
    fn take_passed_states(&self, cx: AnyContext<'_>, node: &mut AnyNode) -> Vec<Status>;
    fn line(&self, node: &AnyNode) -> Option<u32>;
    fn variables(&self, cx: AnyContext<'_>, node: &AnyNode) -> Vec<Fact>;
    fn reached_by_boot(&self, cx: AnyContext<'_>, log: &[AnyRecord]) -> Positions;
    fn reached_by_step(&self, cx: AnyContext<'_>, node: &AnyNode, input: &AnyInput) -> Positions;
}

struct Of<M>(PhantomData<fn() -> M>);

impl<M: Hooks> Operations for Of<M> {
    fn machine(&self) -> TypeId {
        TypeId::of::<M>()
    }

    fn boot(&self, cx: AnyContext<'_>, log: &[AnyRecord], out: &mut AnyOutbox) -> AnyNode {
        let log = known_log::<M>(log);
        let mut own = Outbox::<M>::default();
        let node = super::recover(known_context(cx), &log, &mut own);
        out.take_over(own);
        AnyNode(Box::new(node))
    }

    fn restart_empty(&self, cx: AnyContext<'_>, node: &mut AnyNode, out: &mut AnyOutbox) {
        node.with::<M, _>(out, |node, own| M::restart_empty(known_context(cx), node, own));
    }

    fn step(&self, cx: AnyContext<'_>, node: &mut AnyNode, input: AnyInput, out: &mut AnyOutbox) {
        let input = known_input::<M>(&input);
        node.with::<M, _>(out, |node, own| M::step(known_context(cx), node, input, own));
    }

    fn status(&self, cx: AnyContext<'_>, node: &AnyNode) -> Status {
        M::status(known_context(cx), state::<M>(node))
    }

    fn awaits(&self, cx: AnyContext<'_>, node: &AnyNode, timer: u8) -> ProcessSet {
        let Timer { kind, .. } = Timer::from(timer).typed();
        M::awaits(known_context(cx), state::<M>(node), kind)
    }

    fn tally(&self, cx: AnyContext<'_>, node: &AnyNode, awaited: ProcessSet) -> Option<Tally> {
        M::tally(known_context(cx), state::<M>(node), awaited)
    }

    fn take_passed_states(&self, cx: AnyContext<'_>, node: &mut AnyNode) -> Vec<Status> {
        let node: &mut dyn Any = &mut *node.0;
        M::take_passed_states(known_context(cx), node.downcast_mut().expect(ONE_RUN))
    }

    fn line(&self, node: &AnyNode) -> Option<u32> {
        M::line(state::<M>(node))
    }

    fn variables(&self, cx: AnyContext<'_>, node: &AnyNode) -> Vec<Fact> {
        M::variables(known_context(cx), state::<M>(node))
    }

    fn reached_by_boot(&self, cx: AnyContext<'_>, log: &[AnyRecord]) -> Positions {
        M::reached_by_boot(known_context(cx), &known_log::<M>(log))
    }

    fn reached_by_step(&self, cx: AnyContext<'_>, node: &AnyNode, input: &AnyInput) -> Positions {
        M::reached_by_step(known_context(cx), state::<M>(node), &known_input::<M>(input))
    }
}

fn known_log<M: Machine>(log: &[AnyRecord]) -> Vec<M::Record> {
    log.iter().map(|record| known(&*record.0)).collect()
}

fn known_input<M: Machine>(input: &AnyInput) -> Input<M::Message, M::Timer> {
    match *input {
        Input::Start => Input::Start,
        Input::Message { from, ref message } => {
            Input::Message { from, message: known(&*message.0) }
        }
        Input::Finished { work, outcome } => Input::Finished { work, outcome },
        Input::Timeout(timer) => Input::Timeout(timer.typed()),
    }
}

fn known_context<M: Machine>(cx: AnyContext<'_>) -> Context<'_, M> {
    Context::new(cx.setup, cx.me)
}

const ONE_RUN: &str = "the processes, messages and records of a run are of one machine";

fn known<T: Clone + 'static>(value: &dyn Any) -> T {
    value.downcast_ref::<T>().expect(ONE_RUN).clone()
}

fn state<M: Machine>(node: &AnyNode) -> &M::Node {
    let node: &dyn Any = &*node.0;
    node.downcast_ref().expect(ONE_RUN)
}

impl AnyOutbox {
    /// Takes the effects and citations with which machine `M` has answered one input.
    fn take_over<M: Machine>(&mut self, own: Outbox<M>) {
        self.effects.extend(own.effects.into_iter().map(erase::<M>));
        self.citations = own.citations;
    }
}

fn erase<M: Machine>(effect: Effect<M::Message, M::Record>) -> Effect<AnyMessage, AnyRecord> {
    match effect {
        Effect::Send { to, message, again } => {
            Effect::Send { to, message: AnyMessage(Arc::new(message)), again }
        }
        Effect::Force(record) => Effect::Force(AnyRecord(Arc::new(record))),
        Effect::Append(record) => Effect::Append(AnyRecord(Arc::new(record))),
        Effect::Perform(work) => Effect::Perform(work),
        Effect::Arm(timer) => Effect::Arm(timer),
        Effect::Disarm(kind) => Effect::Disarm(kind),
        Effect::Note(note) => Effect::Note(note),
    }
}

trait State: Any + Send + Sync {
    fn copy(&self) -> Box<dyn State>;
    fn is(&self, other: &dyn Any) -> bool;
    fn hash_into(&self, state: &mut dyn Hasher);
}

impl<T: Any + Send + Sync + Clone + Eq + Hash> State for T {
    fn copy(&self) -> Box<dyn State> {
        Box::new(self.clone())
    }

    fn is(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }

    fn hash_into(&self, mut state: &mut dyn Hasher) {
        self.hash(&mut state);
    }
}

trait ErasedMessage: State + MessageInfo {}
impl<T: State + MessageInfo> ErasedMessage for T {}

trait ErasedRecord: State + RecordInfo {}
impl<T: State + RecordInfo> ErasedRecord for T {}

impl AnyNode {
    /// Calls a function with the state and an outbox of machine `M`.
    ///
    /// # Panics
    /// If the state belongs to another machine.
    pub fn with<M: Machine, T>(
        &mut self,
        out: &mut AnyOutbox,
        change: impl FnOnce(&mut M::Node, &mut Outbox<M>) -> T,
    ) -> T {
        let node: &mut dyn Any = &mut *self.0;
        let mut own = Outbox::<M>::default();
        let result = change(node.downcast_mut().expect(ONE_RUN), &mut own);
        out.take_over(own);
        result
    }
}

impl AnyMessage {
    /// Erases the type of a message.
    pub fn new(message: impl Any + Send + Sync + Clone + Eq + Hash + MessageInfo) -> Self {
        Self(Arc::new(message))
    }
}

impl Clone for AnyNode {
    fn clone(&self) -> Self {
        Self(self.0.copy())
    }
}

impl MessageInfo for AnyMessage {
    fn name_in(&self, setup: &Setup) -> alloc::borrow::Cow<'static, str> {
        self.0.name_in(setup)
    }

    fn name(&self) -> alloc::borrow::Cow<'static, str> {
        self.0.name()
    }

    fn phase(&self) -> Phase {
        self.0.phase()
    }

    fn vote(&self) -> Option<WorkOutcome> {
        self.0.vote()
    }

    fn line(&self) -> Option<u32> {
        self.0.line()
    }
}

impl RecordInfo for AnyRecord {
    fn name(&self) -> alloc::borrow::Cow<'static, str> {
        self.0.name()
    }

    fn purpose(&self) -> Purpose {
        self.0.purpose()
    }

    fn line(&self) -> Option<u32> {
        self.0.line()
    }
}

/// Implements comparison and hashing by the wrapped value.
macro_rules! compare {
    ($($name:ident: $label:expr),*) => {$(
        impl PartialEq for $name {
            fn eq(&self, other: &Self) -> bool {
                let other: &dyn Any = &*other.0;
                self.0.is(other)
            }
        }

        impl Eq for $name {}

        impl Hash for $name {
            fn hash<H: Hasher>(&self, state: &mut H) {
                self.0.hash_into(state);
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.debug_tuple(stringify!($name)).field(&$label(self)).finish()
            }
        }
    )*};
}

compare!(AnyNode: |_| (), AnyMessage: MessageInfo::name, AnyRecord: RecordInfo::name);
