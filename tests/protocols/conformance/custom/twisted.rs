//! The example's custom protocol, with hooks through which a test changes its behaviour.

use std::{borrow::Cow, fmt::Debug, hash::Hash, marker::PhantomData};

use coordinator_protocols::protocol::{
    Context, Effect, Input, Machine, Outbox, Process, ProcessId, ProcessSet, Protocol,
    ProtocolInfo, Setup, Status, TimerInfo,
};

use crate::examples::own_protocol::{Message, PresumedAbort, Record, State};

pub(super) type Correct = PresumedAbort<true>;
pub(super) type Event = Input<Message, u8>;
pub(super) type Out = Outbox<Correct>;

pub(super) const BASE: ProtocolInfo = ProtocolInfo {
    timers: Cow::Borrowed(&[
        TimerInfo { awaits: Cow::Borrowed("the votes"), timeouts: 1 },
        TimerInfo { awaits: Cow::Borrowed("the decision"), timeouts: 2 },
    ]),
    ..ProtocolInfo::CUSTOM
};

/// A change to the correct protocol.
pub(super) trait Twist: Copy + Debug + Eq + Hash + Send + Sync + 'static {
    const INFO: ProtocolInfo = BASE;

    fn processes(_processes: &mut Vec<Process>) {}

    fn boot(_log: &[Record], _out: &mut Out) {}

    /// Runs before the correct handler, and returns the input for it, if any.
    fn step(_me: ProcessId, _state: &mut State, input: Event, _out: &mut Out) -> Option<Event> {
        Some(input)
    }

    fn status(_status: &mut Status) {}
}

/// Defines a [`Twist`].
macro_rules! twist {
    ($name:ident { $($item:item)* }) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        struct $name;
        impl $crate::custom::twisted::Twist for $name { $($item)* }
    };
}
pub(super) use twist;

/// A protocol with a twist. Every declaration that a reduction could use is false.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Twisted<T>(PhantomData<T>);

impl<T: Twist> Protocol for Twisted<T> {
    const INFO: ProtocolInfo = T::INFO;

    fn processes((): &(), participants: u8) -> Vec<Process> {
        let mut processes = Correct::processes(&(), participants);
        T::processes(&mut processes);
        processes
    }

    fn interchangeable(_: &Setup) -> bool {
        true
    }
}

impl<T: Twist> Machine for Twisted<T> {
    type Config = ();
    type Node = State;
    type Message = Message;
    type Record = Record;
    type Timer = u8;

    fn boot(cx: Context<'_, Self>, log: &[Record], out: &mut Outbox<Self>) -> State {
        let mut own = Out::default();
        T::boot(log, &mut own);
        let state = Correct::boot(Context::new(cx.setup, cx.me), log, &mut own);
        forward(own, out);
        state
    }

    fn step(cx: Context<'_, Self>, state: &mut State, input: Event, out: &mut Outbox<Self>) {
        let mut own = Out::default();
        if let Some(input) = T::step(cx.me, state, input, &mut own) {
            Correct::step(Context::new(cx.setup, cx.me), state, input, &mut own);
        }
        forward(own, out);
    }

    fn status(cx: Context<'_, Self>, state: &State) -> Status {
        let mut status = Correct::status(Context::new(cx.setup, cx.me), state);
        T::status(&mut status);
        status
    }

    fn awaits(_: Context<'_, Self>, _: &State, _: u8) -> ProcessSet {
        ProcessSet::one(ProcessId(100))
    }

    fn forget_display(state: &mut State) {
        *state = State::Idle;
    }
}

fn forward<T: Twist>(mut from: Out, to: &mut Outbox<Twisted<T>>) {
    for effect in from.drain() {
        match effect {
            Effect::Send { to: receiver, message, .. } => to.send(receiver, message),
            Effect::Force(record) => to.force(record),
            Effect::Append(record) => to.append(record),
            Effect::Perform(work) => to.perform(work),
            Effect::Arm(timer) => to.arm(timer),
            Effect::Disarm(kind) => to.disarm(kind),
            Effect::Note(note) => to.note(note),
        }
    }
}
