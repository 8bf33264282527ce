//! One process: its volatile state, the effects that it has yet to carry out, and its stable log.

use alloc::{collections::VecDeque, vec::Vec};

use coordinator_protocols::protocol::{
    Context, Effect, Hooks, Outbox, ProcessId, ProcessSet, Setup, Status, Timer, Work, recover,
    tally::Tally,
};

use super::{Observer, stable_log::StableLog};
use crate::{program::AttemptHorizons, snapshot::Rival};

/// A process in a world.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node<P: Hooks> {
    /// The volatile state, or `None` while the process is down.
    pub running: Option<Running<P>>,
    /// The log, whose stable records survive a crash.
    pub log: StableLog<P::Record>,
    /// The observable state. A new state becomes visible once the records that it depends on are
    /// written.
    pub status: Status,
    /// Another transaction that wants the same rows.
    pub rival: Rival,
}

/// The volatile state of a process, which a crash discards.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Running<P: Hooks> {
    /// The protocol's own state.
    pub state: P::Node,
    /// Effects to carry out, next first. While there are any, the process takes no input.
    pub queue: VecDeque<Effect<P::Message, P::Record>>,
    /// The local work in progress.
    pub work: Vec<Work>,
    /// The armed timers. There is at most one of each kind.
    pub timers: Vec<Timer>,
}

impl<P: Hooks> Node<P> {
    /// Returns the effect that the process carries out next.
    pub fn next_effect(&self) -> Option<&Effect<P::Message, P::Record>> {
        self.running.as_ref()?.queue.front()
    }

    /// Returns whether the process is up and could take an input now.
    pub fn is_idle(&self) -> bool {
        self.running.as_ref().is_some_and(|running| running.queue.is_empty())
    }
}

impl<P: Hooks> Running<P> {
    /// Starts a process from its log.
    pub(super) fn boot(cx: Context<'_, P>, log: &[P::Record], out: &mut dyn Observer) -> Self {
        let mut outbox = Outbox::default();
        let state = recover(cx, log, &mut outbox);
        out.see_citations(cx.me, outbox.citations());
        Self { state, queue: outbox.drain().collect(), work: Vec::new(), timers: Vec::new() }
    }

    /// Starts a process from its log after a crash.
    pub(super) fn restart(cx: Context<'_, P>, log: &[P::Record], out: &mut dyn Observer) -> Self {
        let mut running = Self::boot(cx, log, out);
        if log.is_empty() {
            let mut outbox = Outbox::default();
            P::restart_empty(cx, &mut running.state, &mut outbox);
            out.see_citations(cx.me, outbox.citations());
            running.queue.extend(outbox.drain());
        }
        running
    }

    /// Returns the processes whose replies a timer of this kind waits for.
    pub(crate) fn awaits(&self, setup: &Setup, me: ProcessId, kind: u8) -> ProcessSet {
        let timer = Timer::from(kind).typed();
        P::awaits(Context::new(setup, me), &self.state, timer.kind)
    }

    /// Returns the replies that the process is collecting, given those that its timers wait for.
    pub(crate) fn tally(&self, setup: &Setup, me: ProcessId, awaited: ProcessSet) -> Option<Tally> {
        P::tally(Context::new(setup, me), &self.state, awaited)
    }

    /// Caps the attempt of each timer at its horizon, so that endless retries have finitely many
    /// states.
    pub(crate) fn cap_attempts(&mut self, horizons: &AttemptHorizons) {
        let queued = self.queue.iter_mut().filter_map(|effect| match effect {
            Effect::Arm(timer) => Some(timer),
            _ => None,
        });
        for timer in self.timers.iter_mut().chain(queued) {
            timer.attempt = timer.attempt.min(horizons.of(timer.kind));
        }
    }

    /// Returns whether a pending write keeps the state from being observed.
    pub fn has_unwritten(&self) -> bool {
        self.queue.iter().any(|effect| matches!(effect, Effect::Force(_) | Effect::Append(_)))
    }
}
