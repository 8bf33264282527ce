//! Implements [`Processes`] by running a protocol in a [`World`]. This module and [`replay`] are
//! the only parts of the search that are compiled for each protocol.

use alloc::{rc::Rc, vec::Vec};
use core::cell::RefCell;

use coordinator_protocols::protocol::{
    Context, Effect, Input, Names, Outbox, OutcomeStatus, Positions, ProcessId, ProcessSet,
    RefusalsLeft, Runnable, Setup, Status,
};

use super::{
    interner::Interner,
    local::Local,
    pause::{pauses, splits_broadcast},
    processes::{
        Activity, Beginning, Detail, Envelope, NodeView, Processes, Reaction, SharedProcesses,
        Stimulus,
    },
    repeated_records::{CappedLog, RepeatRule},
    repeated_work::UncountedWork,
};
use crate::{
    event::Event,
    explore::{
        query::Query,
        replay::{self, Plan, rival_flush},
    },
    fault::{Budget, Fault},
    heap,
    program::{self, AttemptHorizons, Reached, SetupExt, wire::EXTERNAL},
    scenario::{Invalid, Scenario},
    world::{Action, World},
};

/// The processes of a run of one protocol.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(in crate::explore) struct ProcessesOf<P: Runnable> {
    nodes: Interner<Local<P>>,
    /// The size of the logs, facts, pending work and pending effects of all states, which a protocol
    /// may let grow without a bound.
    owned_bytes: u64,
    horizons: AttemptHorizons,
    repeat_rule: RepeatRule,
    /// Whether [repeated work](super::repeated_work) is limited, which is sound only in a proof of
    /// safety.
    caps_work: bool,
    has_capped_log: bool,
    has_split_broadcast: bool,
    compacts: bool,
    detail: Detail,
    envelopes: Interner<Envelope<P::Message>>,
    /// A scratch world for computing transitions.
    bench: World<P>,
}

impl<P: Runnable> ProcessesOf<P> {
    /// See [`MakeProcesses`](super::MakeProcesses).
    pub(in crate::explore) fn shared(
        setup: &Setup,
        budget: &Budget,
        detail: Detail,
    ) -> SharedProcesses {
        Rc::new(RefCell::new(Self {
            nodes: Interner::new(),
            owned_bytes: 0,
            horizons: setup.attempt_horizons(),
            repeat_rule: RepeatRule::new(setup, budget),
            caps_work: budget.unbounded && !setup.is_built_in(),
            has_capped_log: false,
            has_split_broadcast: false,
            compacts: detail == Detail::Relevant && budget.log_restores == 0,
            detail,
            envelopes: Interner::new(),
            bench: World::new(setup),
        }))
    }

    /// Interns the state of a process and returns its id.
    fn node_number(&mut self, mut local: Local<P>) -> u32 {
        if let Some(running) = &mut local.node.running {
            running.cap_attempts(&self.horizons);
            running.timers.sort_unstable();
        }

        let records = size_of_val(local.node.log.records())
            + local.node.running.as_ref().map_or(0, |it| size_of_val(&*it.work));
        let queued = local.node.running.as_ref().map_or(0, |it| it.queue.len());
        let effects = queued * size_of::<Effect<P::Message, P::Record>>();
        let owned = records + effects + heap::of(&local.node.status.facts);

        // Only a new state adds to the memory in use.
        let known = self.nodes.len();
        let number = self.nodes.number(local);
        self.owned_bytes += (owned * (self.nodes.len() - known)) as u64;
        number
    }

    /// Limits the repeated records and work of a process that has reacted, so that a program has
    /// finitely many states.
    fn limit_repeats(&mut self, cx: Context<'_, P>, local: &mut Local<P>) {
        let Local { node, uncounted_work, capped_log, .. } = local;
        self.repeat_rule.apply(cx.setup, &mut node.log);
        *capped_log = None;
        if let Some(running) = &mut node.running {
            if self.caps_work {
                uncounted_work.absorb(&mut running.work);
            }
        } else {
            *uncounted_work = UncountedWork::default();
            // The comparison is constant, so the other protocols do not link the probe.
            if P::INFO.id == EXTERNAL && self.repeat_rule == RepeatRule::Capped {
                *capped_log = CappedLog::probe(cx, node.log.records());
            }
        }
        self.has_capped_log |= capped_log.is_some();
    }

    /// Returns the parts of a Lab program that a stimulus executes.
    fn reached_by(&self, cx: Context<'_, P>, node: u32, stimulus: Stimulus) -> Positions {
        let node = &self.nodes.value(node).node;
        let input = match (stimulus, &node.running) {
            _ if cx.setup.program.is_none() => None,
            (Stimulus::Restart, None) => {
                return P::reached_by_boot(cx, node.log.records());
            }
            (Stimulus::Receive(envelope), Some(_)) => {
                let Envelope { from, message, .. } = self.envelopes.value(envelope).clone();
                Some(Input::Message { from, message })
            }
            (Stimulus::Finish(work, outcome), Some(_)) => Some(Input::Finished { work, outcome }),
            (Stimulus::Fire(kind), Some(running)) => {
                let timer = running.timers.iter().find(|timer| timer.kind == kind);
                timer.map(|timer| Input::Timeout(timer.typed()))
            }
            _ => None,
        };
        match (input, &node.running) {
            (Some(input), Some(running)) => P::reached_by_step(cx, &running.state, &input),
            _ => Positions::new(),
        }
    }

    /// Returns whether the handler of a message leaves the state as it is, and has no effect.
    fn has_idle_handler(&self, cx: Context<'_, P>, node: u32, envelope: u32) -> bool {
        let Some(running) = &self.nodes.value(node).node.running else { return false };
        let Envelope { from, message, .. } = self.envelopes.value(envelope).clone();
        let (mut state, mut out) = (running.state.clone(), Outbox::default());
        P::step(cx, &mut state, Input::Message { from, message }, &mut out);
        out.drain().next().is_none() && state == running.state
    }

    /// Returns whether a stimulus is a message that a Lab program ignores, as most are in a table.
    /// The client of the read-back and a process in RECOVERING report their status even then.
    fn is_ignored_by_lab(&self, cx: Context<'_, P>, node: u32, stimulus: Stimulus) -> bool {
        cx.setup.lab().is_some()
            && cx.setup.last_reader() != Some(cx.me)
            && self.nodes.value(node).node.status.state != Status::RECOVERING
            && stimulus.message().is_some_and(|it| self.has_idle_handler(cx, node, it))
    }
}

impl<P: Runnable> Processes for ProcessesOf<P> {
    fn begin(&mut self, setup: &Setup) -> Beginning {
        let (mut world, mut reached) = (self.bench.clone(), Reached::new());
        for id in setup.ids() {
            if let Some(running) = &world.node(id).running {
                let cx = Context::new(setup, id);
                reached.extend(program::reached(P::reached_by_step(
                    cx,
                    &running.state,
                    &Input::Start,
                )));
            }
        }

        let mut events: Vec<Event> = Vec::new();
        let begun = world.apply(setup, &Action::Begin, &mut events);
        debug_assert!(begun.is_ok(), "every world begins once");

        let local = |id| Local {
            node: world.node(id).clone(),
            is_paused: pauses(&[Event::Began], world.node(id)),
            overdue: Vec::new(),
            survivors: Vec::new(),
            ages: Vec::new(),
            refusals: RefusalsLeft::new(setup),
            uncounted_work: UncountedWork::default(),
            capped_log: None,
        };
        let nodes = setup.ids().map(|id| self.node_number(local(id))).collect();
        Beginning { nodes, events, reached }
    }

    fn react(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        node: u32,
        mut stimulus: Stimulus,
    ) -> Option<Reaction> {
        let cx = Context::new(setup, id);
        if self.is_ignored_by_lab(cx, node, stimulus) {
            let reached = self.reached_by(cx, node, stimulus);
            return Some(Reaction { node, sent: Vec::new(), events: Vec::new(), reached });
        }

        let mut local = self.nodes.value(node).clone();
        if let Stimulus::Finish(work, outcome) = &mut stimulus {
            *outcome = local.finish(*work, *outcome);
        }
        let reached = self.reached_by(cx, node, stimulus);

        let (mut events, mut sent) = (Vec::new(), Vec::new());
        if stimulus == Stimulus::Wait {
            local.wait(setup);
        } else if stimulus == Stimulus::Tick {
            local.tick(setup);
        } else {
            // A crash changes the other processes too, so it needs its own copy of the world.
            let halts = matches!(stimulus, Stimulus::Stop { .. } | Stimulus::Disk(_));
            let mut copy = halts.then(|| alone(self.bench.clone(), setup, id));
            let world = copy.as_mut().unwrap_or(&mut self.bench);

            let original = world.put(id, local.node);
            let is_done = apply(world, setup, id, stimulus, &self.envelopes, &mut events);
            local.node = world.put(id, original);
            if !is_done {
                return None;
            }

            sent.extend(world.take_network().flights().iter().map(|flight| {
                let message = flight.message.clone();
                self.envelopes.number(Envelope { from: flight.from, to: flight.to, message })
            }));

            local.follow(stimulus, &events);
            if local.is_paused && !setup.is_built_in() {
                self.has_split_broadcast |= splits_broadcast(&events, &local.node);
            }
            self.limit_repeats(cx, &mut local);
            if self.detail == Detail::Relevant && setup.is_built_in() {
                local.forget_display(cx);
            }
        }

        // The log of every known state is compact already.
        if self.compacts && local.node.log != self.nodes.value(node).node.log {
            local.node.log.compact();
        }
        Some(Reaction { node: self.node_number(local), sent, events, reached })
    }

    fn ignores(&self, setup: &Setup, id: ProcessId, node: u32, envelope: u32) -> bool {
        // A handler of a Lab program counts as having run, even if it does nothing.
        setup.program.is_none() && self.has_idle_handler(Context::new(setup, id), node, envelope)
    }

    fn is_obsolete(&self, node: u32, envelope: u32) -> bool {
        let running = self.nodes.value(node).node.running.as_ref();
        running.is_some_and(|it| P::is_obsolete(&it.state, &self.envelopes.value(envelope).message))
    }

    fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet {
        let running = self.nodes.value(node).node.running.as_ref();
        running.map_or(ProcessSet::EMPTY, |running| running.awaits(setup, id, kind))
    }

    fn broadcast(&self, node: u32) -> Vec<ProcessId> {
        let node = &self.nodes.value(node).node;
        let effects = node.running.iter().flat_map(|running| &running.queue);
        let receivers = effects.map_while(|effect| match effect {
            Effect::Send { to, .. } if node.next_effect()?.is_broadcast_with(effect) => Some(*to),
            _ => None,
        });
        receivers.collect()
    }

    fn node(&self, number: u32) -> NodeView {
        let local @ Local { node, .. } = self.nodes.value(number);
        let running = node.running.as_ref();
        let counted = running.map_or(&[][..], |running| &running.work);
        let uncounted = || local.uncounted_work.beyond(counted);
        NodeView {
            activity: match running.map(|running| running.queue.is_empty()) {
                None => Activity::Down,
                Some(true) => Activity::Idle,
                Some(false) if local.is_paused => Activity::Paused,
                Some(false) => Activity::Busy,
            },
            in_doubt: running.is_some() && node.status.outcome_status == OutcomeStatus::InDoubt,
            status: node.status.clone(),
            work: counted.iter().copied().chain(uncounted()).collect(),
            uncounted_work: uncounted().count(),
            timers: local.timers(),
            overdue: local.overdue.clone(),
            survivors: local.survivors.clone(),
            steady: running
                .iter()
                .flat_map(|it| &it.timers)
                .filter(|it| it.attempt == 0)
                .map(|it| it.kind)
                .collect(),
            next_write_is_forced: match node.next_effect() {
                Some(Effect::Force(_)) => Some(true),
                Some(Effect::Append(_)) => Some(false),
                _ => None,
            },
            records: node.log.records().len(),
            capped_log: local.capped_log,
            lazy: node.log.stable() < node.log.records().len(),
            rival: node.rival,
        }
    }

    fn ends(&self, number: usize) -> Option<(ProcessId, ProcessId)> {
        self.envelopes.get(number).map(|envelope| (envelope.from, envelope.to))
    }

    fn without_repeats(&mut self, node: u32) -> u32 {
        let mut local = Local { capped_log: None, ..self.nodes.value(node).clone() };
        local.node.log.remove_repeats();
        self.node_number(local)
    }

    fn has_capped_log(&self) -> bool {
        self.has_capped_log
    }

    fn has_split_broadcast(&self) -> bool {
        self.has_split_broadcast
    }

    fn renamed_node(&mut self, node: u32, names: &Names) -> u32 {
        let mut local = self.nodes.value(node).clone();
        local.node.rename(names);
        self.node_number(local)
    }

    fn renamed_envelope(&mut self, envelope: u32, names: &Names) -> u32 {
        let Envelope { from, to, mut message } = self.envelopes.value(envelope).clone();
        P::rename_message(&mut message, names);
        self.envelopes.number(Envelope { from: names.of(from), to: names.of(to), message })
    }

    fn scenario(&self, query: &Query, plan: &Plan) -> Result<Scenario, Invalid> {
        let plan = plan.map_message(|it| self.envelopes.value(*it).clone());
        replay::scenario::<P>(query, &plan, self.has_capped_log || self.caps_work)
    }

    fn bytes(&self) -> u64 {
        // The heap allocations of states are estimated to double their size.
        2 * (self.nodes.bytes() + self.owned_bytes) + self.envelopes.bytes()
    }
}

/// Applies a stimulus to a process. Returns `false` for a disk fault that is impossible.
fn apply<P: Runnable>(
    world: &mut World<P>,
    setup: &Setup,
    id: ProcessId,
    stimulus: Stimulus,
    envelopes: &Interner<Envelope<P::Message>>,
    events: &mut Vec<Event>,
) -> bool {
    let action = match stimulus {
        Stimulus::Advance => Action::Advance(id),
        Stimulus::Receive(envelope) => {
            let Envelope { from, to, message } = envelopes.value(envelope).clone();
            Action::Deliver(world.put_in_flight(from, to, message))
        }
        Stimulus::Finish(work, outcome) => Action::Finish(id, work, outcome),
        Stimulus::Fire(kind) => Action::Fire(id, kind),
        Stimulus::Stop { kept } => {
            if kept {
                // The flush fails harmlessly if there are no lazy records.
                let _ = world.apply(setup, &Action::Fault(Fault::Flush(id)), events);
            }
            Action::Fault(Fault::Crash(id))
        }
        Stimulus::Wait | Stimulus::Tick => return true,
        Stimulus::Flush => Action::Fault(Fault::Flush(id)),
        Stimulus::Restart => Action::Fault(Fault::Recover(id)),
        Stimulus::Rival => Action::Fault(Fault::Rival(id)),
        Stimulus::Disk(fault) => Action::Fault(fault.widened()),
    };

    let done = world.apply(setup, &action, events);
    let may_fail = matches!(stimulus, Stimulus::Disk(_));
    debug_assert!(done.is_ok() || may_fail, "the stimulus is enabled: {action:?}, {done:?}");
    if let Some(flush) = rival_flush(world, events) {
        let _ = world.apply(setup, &flush, events);
    }
    done.is_ok() || !may_fail
}

/// Marks as down all other processes that could crash together with this one.
fn alone<P: Runnable>(mut world: World<P>, setup: &Setup, id: ProcessId) -> World<P> {
    for other in setup.ids().filter(|other| *other != id) {
        world.take_down(other);
    }
    world
}
