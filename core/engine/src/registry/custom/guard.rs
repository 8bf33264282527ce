//! Stops a process of a custom protocol when it does something that the simulator or the search
//! cannot follow.

use alloc::vec::Vec;
use core::marker::PhantomData;

use coordinator_protocols::protocol::{
    Context, Effect, Hooks, Input, Machine, Note, Outbox, ProcessSet, Protocol, Setup, Status,
    Timer, Work,
};

const NO_RECEIVER: &str = "It sent a message to a process that `processes` did not return.";
const NO_TIMER: &str = "It used a timer that `ProtocolInfo::timers` does not declare.";
const WRONG_WORK: &str = "It started the work of a saga, but may only perform `Work::Prepare`.";
const WRONG_NOTE: &str = "It emitted a note other than `Keeps`, `Forgot` and `Broken`.";
const COUNTS_ATTEMPTS: &str = "It distinguishes retries by `Timer::attempt`, but a search treats all \
    retries as identical. Count them in the state of the process instead.";

/// The state machine of `P`, with every reaction validated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Guarded<P>(PhantomData<P>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Node<N> {
    state: N,
    /// Whether the process ignores all input until it restarts.
    is_halted: bool,
}

type Effects<P> = Vec<Effect<<P as Machine>::Message, <P as Machine>::Record>>;

impl<P: Protocol> Machine for Guarded<P> {
    type Config = P::Config;
    type Node = Node<P::Node>;
    type Message = P::Message;
    type Record = P::Record;
    type Timer = P::Timer;

    fn boot(cx: Context<'_, Self>, log: &[P::Record], out: &mut Outbox<Self>) -> Self::Node {
        let mut own = Outbox::default();
        let state = P::boot(inner(cx), log, &mut own);
        let effects = validated::<P>(cx.setup, own.drain().collect());
        Node { state, is_halted: !Self::emit(effects, out) }
    }

    fn step(
        cx: Context<'_, Self>,
        node: &mut Self::Node,
        input: Input<P::Message, P::Timer>,
        out: &mut Outbox<Self>,
    ) {
        if node.is_halted {
            return;
        }

        let counts = matches!(input, Input::Timeout(timer) if counts_attempts::<P>(inner(cx), &node.state, timer));
        let (state, effects) = react::<P>(inner(cx), &node.state, input);
        let effects = if counts { Err(COUNTS_ATTEMPTS) } else { validated::<P>(cx.setup, effects) };

        if Self::emit(effects, out) {
            node.state = state;
        } else {
            node.is_halted = true;
        }
    }

    fn status(cx: Context<'_, Self>, node: &Self::Node) -> Status {
        P::status(inner(cx), &node.state)
    }

    fn awaits(cx: Context<'_, Self>, node: &Self::Node, timer: P::Timer) -> ProcessSet {
        P::awaits(inner(cx), &node.state, timer).intersection(cx.setup.ids().collect())
    }
}

impl<P: Protocol> Hooks for Guarded<P> {}

impl<P: Protocol> Guarded<P> {
    /// Emits the effects or their error, and returns whether they were valid.
    fn emit(effects: Result<Effects<P>, &'static str>, out: &mut Outbox<Self>) -> bool {
        let is_valid = effects.is_ok();
        match effects {
            Ok(effects) => out.effects_mut().extend(effects),
            Err(why) => out.note(Note::Broken { line: 0, column: 0, why }),
        }
        is_valid
    }
}

fn inner<P: Protocol>(cx: Context<'_, Guarded<P>>) -> Context<'_, P> {
    Context::new(cx.setup, cx.me)
}

fn react<P: Protocol>(
    cx: Context<'_, P>,
    state: &P::Node,
    input: Input<P::Message, P::Timer>,
) -> (P::Node, Effects<P>) {
    let (mut state, mut out) = (state.clone(), Outbox::default());
    P::step(cx, &mut state, input, &mut out);
    (state, out.drain().collect())
}

fn validated<P: Protocol>(setup: &Setup, effects: Effects<P>) -> Result<Effects<P>, &'static str> {
    let timers = const { &P::INFO }.timers.len();
    let error = effects.iter().find_map(|effect| match *effect {
        Effect::Send { to, .. } => (to.index() >= setup.processes.len()).then_some(NO_RECEIVER),
        Effect::Arm(Timer { kind, .. }) | Effect::Disarm(kind) => {
            (usize::from(kind) >= timers).then_some(NO_TIMER)
        }
        Effect::Force(_)
        | Effect::Append(_)
        | Effect::Perform(Work::Prepare)
        | Effect::Note(Note::Keeps | Note::Forgot { .. } | Note::Broken { .. }) => None,
        Effect::Perform(_) => Some(WRONG_WORK),
        Effect::Note(_) => Some(WRONG_NOTE),
    });
    error.map_or(Ok(effects), Err)
}

/// Returns whether the reaction to a retry depends on its number. A search caps that number at 1,
/// so it would miss a protocol that gives up at the third retry.
fn counts_attempts<P: Protocol>(
    cx: Context<'_, P>,
    state: &P::Node,
    timer: Timer<P::Timer>,
) -> bool {
    let capped = |attempt| {
        let (state, mut effects) = react(cx, state, Input::Timeout(Timer { attempt, ..timer }));
        for effect in &mut effects {
            if let Effect::Arm(armed) = effect {
                armed.attempt = armed.attempt.min(1);
            }
        }
        (state, effects)
    };

    timer.attempt > 0 && {
        let first = capped(1);
        (2..=u8::MAX).any(|attempt| capped(attempt) != first)
    }
}
