//! A slow, independent model of every schedule within a fault budget. States are plain values, and
//! a [`World`] built from them executes each step. The search is tested against this model, and
//! stateright explores it.
//!
//! The model does not use the search's code for enabled steps, successors, budgets or state
//! equality: losses, cuts, duplicates and crashes follow the rules of the world. These parts are
//! shared, and have their own tests:
//!
//! - the types [`Query`], [`ScheduleStep`] and [`Envelope`], and the table of faults;
//! - [`Target`] and [`Monitor`](crate::analysis::verdict::Monitor), which evaluate a state (tested
//!   against the verdicts on whole runs);
//! - the conversion of steps to a [`Scenario`], which is simulated to confirm a witness, and the flush
//!   that it adds after a rival's write.
//!
//! The model checks only safety, for one combination of votes, and supports only two-sided
//! partitions. It omits the features that the search adds for Lab programs: overdue timers, timer
//! lengths and counted copies of a message. It interleaves every effect and flush, so it has many more states
//! than the search.
//!
//! Requires the `reference-model` feature, which neither the web app nor the CLI enables by
//! default.

mod state;

use alloc::{vec, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Context, Machine, ProcessId, ProcessSet, Runnable, Setup, WorkOutcome},
};

use super::{
    Envelope, Grain, ScheduleStep, Target, Timing,
    query::{Query, QueryError},
    replay,
};
use crate::{
    event::{Event, MessageId},
    fault::{FAULTS, Fault, FaultKind},
    program::{AttemptHorizons, SetupExt},
    scenario::{Invalid, Scenario, WorkOutcomes},
    world::{Action, World},
};
pub use state::State;
use state::{Seen, forget_attempts, in_order};

/// A simple model of all schedules of protocol `P`, used to test the optimised search.
#[derive(Clone, Debug)]
pub struct ReferenceModel<P: Runnable> {
    setup: Setup,
    query: Query,
    target: Target,
    outcomes: WorkOutcomes,
    horizons: AttemptHorizons,
    protocol: core::marker::PhantomData<P>,
}

/// A transition of the model.
pub type Step<P> = ScheduleStep<Envelope<<P as Machine>::Message>>;

impl<P: Runnable> ReferenceModel<P> {
    /// Creates the model for a query, whose scenario must use protocol `P`.
    ///
    /// # Errors
    /// If the goal has no [target](Query::target), or the scenario limits its refusals.
    pub fn new(query: &Query) -> Result<Self, QueryError> {
        let setup = query.scenario.setup();
        if coordinator_protocols::protocol::RefusalsLeft::new(&setup).limits_any() {
            let why =
                "this engine does not support `refusals` or `retriable`: use the default engine";
            return Err(QueryError::Conflict(why));
        }

        Ok(Self {
            target: query.target()?,
            outcomes: query.scenario.work_outcomes(&setup),
            horizons: setup.attempt_horizons(),
            query: query.clone(),
            setup,
            protocol: core::marker::PhantomData,
        })
    }

    /// Returns the processes of the run.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Returns the initial state, in which the transaction has just begun.
    ///
    /// # Panics
    /// Does not panic in practice, because a new world can always begin a transaction.
    pub fn initial(&self) -> State<P> {
        let (mut world, mut events) = (World::new(&self.setup), Vec::new());
        let begun = world.apply(&self.setup, &Action::Begin, &mut events);
        begun.expect("every world begins once");

        let mut monitor = self.target.monitor(&self.query.scenario, &self.setup);
        for event in &events {
            monitor.see(&self.setup, event);
        }

        let mut nodes = world.nodes().to_vec();
        for node in &mut nodes {
            forget_attempts(node, &self.horizons);
        }
        State::new(nodes, monitor, self.query.budget)
    }

    /// Returns whether a state reaches the goal. Always `false` for goals about blocking.
    pub fn reaches_goal(&self, state: &State<P>) -> bool {
        !self.target.is_about_blocking() && self.reaches_goal_with(state, ProcessSet::EMPTY)
    }

    /// Returns whether a state reaches the goal, given its blocked processes.
    pub fn reaches_goal_with(&self, state: &State<P>, blocked: ProcessSet) -> bool {
        self.target.is_reached(&Seen { target: &self.target, setup: &self.setup, state, blocked })
    }

    /// Returns a scenario that replays these steps and then continues normally.
    ///
    /// # Errors
    /// If the steps need more interventions than a scenario allows.
    pub fn scenario(&self, steps: impl IntoIterator<Item = Step<P>>) -> Result<Scenario, Invalid> {
        let steps = steps.into_iter().map(replay::Planned::Step).collect();
        replay::scenario::<P>(&self.query, &replay::Plan { steps, is_exact: false }, false)
    }

    /// Returns every enabled step with its resulting state.
    pub fn successors(&self, state: &State<P>) -> Vec<(Step<P>, State<P>)> {
        let after = |step: Step<P>| Some((step.clone(), self.next(state, &step)?));
        self.steps(state).into_iter().filter_map(after).collect()
    }

    /// Returns the steps to try from a state. Some of them may turn out not to be enabled.
    ///
    /// No reduction applies: any process may act between any two effects of another, and its lazy
    /// records may reach the disk at any time.
    pub fn steps(&self, state: &State<P>) -> Vec<Step<P>> {
        let pending = self.setup.ids().filter(|id| state.node(*id).next_effect().is_some());
        let mut steps: Vec<Step<P>> = pending.map(ScheduleStep::Advance).collect();
        steps.extend(state.messages().map(ScheduleStep::Deliver));
        steps.extend(self.setup.ids().flat_map(|id| self.work_and_timers(state, id)));

        let kinds = FAULTS.iter().map(|it| it.kind).filter(|kind| state.left.count(*kind) > 0);
        steps.extend(kinds.flat_map(|kind| self.faults(state, kind)));

        let is_lazy = |id: &ProcessId| {
            let log = &state.node(*id).log;
            log.stable() < log.records().len()
        };
        let flushes = self.setup.ids().filter(is_lazy).map(Fault::Flush);
        steps.extend(flushes.map(ScheduleStep::Fault));
        steps
    }

    fn work_and_timers(&self, state: &State<P>, id: ProcessId) -> Vec<Step<P>> {
        let Some(running) = &state.node(id).running else {
            return vec![];
        };

        let mut work = running.work.clone();
        work.sort_unstable();
        work.dedup();
        let timers = running.timers.iter().map(|timer| timer.kind);
        let timers = timers.filter(|kind| self.may_fire(state, id, *kind));
        let work = work.into_iter().map(|work| ScheduleStep::Finish(id, work));
        work.chain(timers.map(|kind| ScheduleStep::Fire(id, kind))).collect()
    }

    /// Returns whether a timer may fire. Under synchronous timing, either every awaited message
    /// must be missing or the system must be idle.
    fn may_fire(&self, state: &State<P>, id: ProcessId, kind: u8) -> bool {
        if self.query.timing == Timing::Asynchronous {
            return true;
        }

        let is_up = |id: ProcessId| state.node(id).running.is_some();
        // A program's message to a crashed process is lost before a timer fires.
        let may_restart = !self.setup.is_built_in() && state.left.recoveries > 0;
        if may_restart && state.flights.iter().any(|it| !is_up(it.to)) {
            return false;
        }

        let crossing = || state.flights.iter().filter(|it| !state.is_cut(it.from, it.to));
        let is_missing = |other: ProcessId| {
            let lost = [(other, id), (id, other)].iter().any(|pair| state.lost.contains(pair));
            (lost || !is_up(other) || state.is_cut(other, id))
                && !crossing().any(|it| (it.from, it.to) == (other, id))
        };

        let awaited = match &state.node(id).running {
            Some(running) => running.awaits(&self.setup, id, kind),
            None => ProcessSet::EMPTY,
        };
        let acts = |id: ProcessId| {
            let running = state.node(id).running.as_ref();
            running.is_some_and(|it| !it.work.is_empty() || !it.queue.is_empty())
        };

        (!awaited.is_empty() && awaited.into_iter().all(is_missing))
            || !(self.setup.ids().any(acts)
                || crossing().any(|it| is_up(it.to))
                || self.is_deferred(state, id, kind))
    }

    /// Returns whether a timer of an idle system must let a process that it awaits time out first.
    fn is_deferred(&self, state: &State<P>, id: ProcessId, kind: u8) -> bool {
        if !self.query.orders_timeouts(&self.setup, &state.left) {
            return false;
        }

        let mut timers = Vec::new();
        for id in self.setup.ids() {
            let Some(running) = &state.node(id).running else { continue };
            for kind in running.timers.iter().map(|it| it.kind) {
                let awaited = running.awaits(&self.setup, id, kind);
                let mut world = World::of(state.nodes.clone());
                let mut action = Action::Fire(id, kind);
                while world.apply(&self.setup, &action, &mut ()).is_ok() {
                    action = Action::Advance(id);
                }

                let name = |it| <P as Machine>::status(Context::new(&self.setup, id), it).state;
                let is_retry = world.node(id).running.as_ref().is_some_and(|after| {
                    name(&after.state) == name(&running.state)
                        && after.timers.iter().any(|it| it.kind == kind)
                        && after.awaits(&self.setup, id, kind) == awaited
                });
                if !is_retry {
                    timers.push((id, kind, awaited.without(ProcessSet::one(id))));
                }
            }
        }

        let waits = |awaited: ProcessSet| timers.iter().any(|it| awaited.contains(it.0));
        timers.iter().any(|it| (it.0, it.1) == (id, kind) && waits(it.2))
            && !timers.iter().all(|it| waits(it.2))
    }

    /// Returns the faults of a kind. A machine is represented by its first process.
    fn faults(&self, state: &State<P>, kind: FaultKind) -> Vec<Step<P>> {
        let is_first = |id: &ProcessId| self.setup.on_host_of(*id).into_iter().next() == Some(*id);
        let machines = self.setup.ids().filter(is_first);
        let faults: Vec<Fault<_, _, _>> = match kind {
            FaultKind::Crash => {
                let crashes =
                    |id| [ScheduleStep::Fault(Fault::Crash(id)), ScheduleStep::FlushAndCrash(id)];
                let is_idle = |id| state.node(id).next_effect().is_none();
                let may_crash = |id: &ProcessId| {
                    self.query.grain == Grain::Effect
                        || self.setup.on_host_of(*id).into_iter().all(is_idle)
                };
                return machines.filter(may_crash).flat_map(crashes).collect();
            }
            FaultKind::Recover => machines.map(Fault::Recover).collect(),
            FaultKind::Drop => state.messages().map(Fault::Drop).collect(),
            FaultKind::Duplicate => state.messages().map(Fault::Duplicate).collect(),
            FaultKind::Cut if state.cut.is_some() => vec![],
            FaultKind::Cut => self.partitions().into_iter().map(|side| self.cut(side)).collect(),
            FaultKind::Heal => vec![Fault::Heal],
            FaultKind::Rival => self.setup.workers().into_iter().map(Fault::Rival).collect(),
            FaultKind::LoseLog => self.setup.ids().map(Fault::LoseLog).collect(),
            FaultKind::SetBackLog => {
                let records = |id| bounded(state.node(id).log.records().len());
                let earlier = |process| {
                    (0..records(process)).map(move |records| Fault::SetBackLog { process, records })
                };
                self.setup.ids().flat_map(earlier).collect()
            }
            FaultKind::FailWrite => self.setup.ids().map(Fault::FailWrite).collect(),
            FaultKind::UncertainWrite => self.setup.ids().map(Fault::UncertainWrite).collect(),
            FaultKind::Fail => self
                .setup
                .workers()
                .into_iter()
                .map(|process| Fault::Fail { process, times: 1 })
                .collect(),
            // These kinds only reorder events, so they have no budget.
            FaultKind::Deliver
            | FaultKind::Delay
            | FaultKind::Fire
            | FaultKind::Flush
            | FaultKind::Advance
            | FaultKind::Finish => vec![],
        };
        faults.into_iter().map(ScheduleStep::Fault).collect()
    }

    fn cut<M>(&self, side: ProcessSet) -> Fault<ProcessId, ProcessSet, M> {
        let others = self.setup.ids().collect::<ProcessSet>().without(side);
        Fault::Cut { from: side, to: others, both_ways: true }
    }

    /// Returns one side of each two-sided partition. With more than eight machines, only single
    /// machines are isolated.
    fn partitions(&self) -> Vec<ProcessSet> {
        let mut machines: Vec<ProcessSet> =
            self.setup.ids().map(|id| self.setup.on_host_of(id)).collect();
        machines.sort_by_key(|machine| machine.into_iter().next());
        machines.dedup();

        if machines.len() > 8 {
            return machines;
        }

        let mut sides = vec![ProcessSet::EMPTY];
        for machine in machines.into_iter().skip(1) {
            let with: Vec<ProcessSet> = sides.iter().map(|side| side.union(machine)).collect();
            sides.extend(with);
        }
        sides.split_off(1)
    }

    /// Returns the state after a step, or `None` if the world rejects it, it exceeds the budget, or
    /// it causes a total failure that the query excludes.
    pub fn next(&self, state: &State<P>, step: &Step<P>) -> Option<State<P>> {
        let mut world = World::of(state.nodes.clone());
        for it in &state.flights {
            // The world numbers messages in this order.
            world.put_in_flight(it.from, it.to, it.message.clone());
        }
        if let Some(side) = state.cut {
            world.apply(&self.setup, &Action::Fault(self.cut(side)), &mut ()).ok()?;
        }

        let action = self.action(&mut world, state, step)?;
        let (mut monitor, mut events) = (state.monitor.clone(), Vec::new());
        if matches!(action, Action::Fire(..)) && world.is_idle() {
            monitor.wait();
        }
        world.apply(&self.setup, &action, &mut events).ok()?;
        if let Some(flush) = replay::rival_flush(&world, &events) {
            world.apply(&self.setup, &flush, &mut events).ok()?;
        }

        let mut after = State {
            nodes: world.nodes().to_vec(),
            flights: vec![],
            monitor,
            lost: state.lost.clone(),
            left: state.left,
            cut: state.cut,
            crashed: state.crashed,
        };

        if let Some(kind) = step.fault().filter(|kind| *kind != FaultKind::Flush) {
            let left = after.left.count_mut(kind)?;
            *left = left.checked_sub(1)?;
        }

        for event in &events {
            self.observe(&mut after, state, event)?;
        }
        if !self.query.budget.total_failure && self.setup.ids().all(|id| after.crashed.contains(id))
        {
            return None;
        }

        after.nodes.iter_mut().for_each(|node| forget_attempts(node, &self.horizons));
        let is_copy = matches!(step, ScheduleStep::Fault(Fault::Duplicate(_)));
        for flight in world.network().flights() {
            let (from, to, message) = (flight.from, flight.to, flight.message.clone());
            let envelope = Envelope { from, to, message };
            // Resending a message that is still in flight adds no copy, because duplicates have
            // their own budget.
            let is_new = flight.id.index() >= state.flights.len();
            if is_copy || !is_new || !after.flights.contains(&envelope) {
                after.flights.push(envelope);
            }
        }

        after.flights = in_order(after.flights);
        Some(after)
    }

    /// Returns the world action for a step, if there is one.
    fn action(&self, world: &mut World<P>, state: &State<P>, step: &Step<P>) -> Option<Action> {
        let message = |envelope: &_| {
            let place = state.flights.iter().position(|it| it == envelope);
            place.map(|place| MessageId(bounded(place))).ok_or(())
        };

        Some(match step {
            ScheduleStep::Advance(id) => Action::Advance(*id),
            ScheduleStep::Deliver(envelope) => Action::Deliver(message(envelope).ok()?),
            ScheduleStep::Finish(id, work) => {
                Action::Finish(*id, *work, self.outcomes.of(*id, *work))
            }
            ScheduleStep::Fire(id, kind) => Action::Fire(*id, *kind),
            ScheduleStep::Fault(Fault::Fail { process, .. }) => {
                let oldest = state.node(*process).running.as_ref()?.work.first()?;
                Action::Finish(*process, *oldest, WorkOutcome::Failed)
            }
            ScheduleStep::Fault(fault) => Action::Fault(fault.try_map_message(message).ok()?),
            ScheduleStep::FlushAndCrash(id) => {
                let mut flush = |process| {
                    world.apply(&self.setup, &Action::Fault(Fault::Flush(process)), &mut ()).is_ok()
                };
                let machine = self.setup.on_host_of(*id).into_iter();
                let flushed = machine.filter(|process| flush(*process)).count();
                (flushed > 0).then_some(Action::Fault(Fault::Crash(*id)))?
            }
        })
    }

    /// Applies an event to the state outside the processes. Returns `None` if the event is not
    /// allowed.
    fn observe(&self, after: &mut State<P>, before: &State<P>, event: &Event) -> Option<()> {
        let between = |message: &MessageId| {
            let it = &before.flights[message.index()];
            (it.from, it.to)
        };
        match event {
            Event::Lost { message, .. } if self.query.timing == Timing::Synchronous => {
                after.lost.insert(between(message));
            }
            Event::Received { message, .. } => {
                after.lost.remove(&between(message));
            }
            Event::Crashed { process, .. } => {
                after.crashed.insert(*process);
            }
            Event::Cut { from, .. } if after.cut.is_none() => after.cut = Some(*from),
            Event::Healed => after.cut = None,
            Event::TimedOut { .. } => {
                if let Some(left) = &mut after.left.timeouts {
                    *left = left.checked_sub(1)?;
                }
            }
            _ => {}
        }
        after.monitor.see(&self.setup, event);
        Some(())
    }
}
