//! Converts a search path into world actions, and those into a scenario.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{
    ProcessId, ProcessSet, RefusalsLeft, Runnable, Setup, Work, WorkOutcome,
};

use super::{
    query::Query,
    schedules::{Envelope, ScheduleStep, pauses},
};
use crate::{
    event::{Event, MessageId},
    fault::{Budget, Fault},
    scenario::{Invalid, Scenario, WorkOutcomes},
    simulate::{steer, without_order},
    world::{Action, World},
};

/// The steps of a run that a search has found. `L` identifies a message.
pub(super) struct Plan<L = u32> {
    pub(super) steps: Vec<Planned<L>>,
    /// Whether every step is known to be possible. Otherwise the plan lists every effect as a step,
    /// ignores the fault budget, and impossible steps are skipped.
    pub(super) is_exact: bool,
}

pub(super) enum Planned<L> {
    Step(ScheduleStep<L>),
    /// Delivers any copies in flight of a message that the model has discarded.
    Discard(L),
    /// Drops the message that the previous step has sent, and that the model has not.
    DropNewest,
}

impl<L> Plan<L> {
    /// Converts the references to messages.
    pub(super) fn map_message<N>(&self, message: impl Fn(&L) -> N) -> Plan<N> {
        let steps = self.steps.iter().map(|planned| match planned {
            Planned::Step(step) => Planned::Step(step.map_message(&message)),
            Planned::Discard(it) => Planned::Discard(message(it)),
            Planned::DropNewest => Planned::DropNewest,
        });
        Plan { steps: steps.collect(), is_exact: self.is_exact }
    }
}

/// Returns a scenario that follows a plan and then continues normally. `may_differ` says that the
/// processes of the search may differ from the real ones, in which case impossible steps are
/// skipped.
pub(super) fn scenario<P: Runnable>(
    query: &Query,
    plan: &Plan<Envelope<P::Message>>,
    may_differ: bool,
) -> Result<Scenario, Invalid> {
    let setup = query.scenario.setup();
    let mut replay = Replay::<P> {
        outcomes: query.scenario.work_outcomes(&setup),
        refusals: vec![RefusalsLeft::new(&setup); setup.processes.len()],
        world: World::new(&setup),
        actions: Vec::new(),
        plan,
        is_possible: plan.is_exact && !may_differ,
        paused: ProcessSet::EMPTY,
        begun: Vec::new(),
        left: query.budget,
        query,
        setup,
    };

    replay.take(Action::Begin);
    replay.settle();
    for planned in &plan.steps {
        match planned {
            Planned::Step(step) => replay.make(step),
            Planned::Discard(envelope) => replay.discard(envelope),
            Planned::DropNewest => replay.drop_newest(),
        }
        replay.settle();
    }

    // The search ignores the order of statements, so its runs do not depend on it either.
    steer(&without_order(&query.scenario), &replay.actions)
}

/// Returns the flush that follows these events in every run of a search. A rival that writes also
/// commits, which forces the log, so no later crash loses the record that released the locks.
pub(super) fn rival_flush<P: Runnable>(world: &World<P>, events: &[Event]) -> Option<Action> {
    let id = events.iter().find(|it| matches!(it, Event::RivalWrote { .. }))?.process()?;
    let log = &world.node(id).log;
    (log.stable() < log.records().len()).then_some(Action::Fault(Fault::Flush(id)))
}

struct Replay<'a, P: Runnable> {
    setup: Setup,
    outcomes: WorkOutcomes,
    refusals: Vec<RefusalsLeft>,
    query: &'a Query,
    /// The remaining fault budget.
    left: Budget,
    world: World<P>,
    actions: Vec<Action>,
    plan: &'a Plan<Envelope<P::Message>>,
    /// Whether every step is known to be possible.
    is_possible: bool,
    paused: ProcessSet,
    /// The local work in progress, oldest first, each with the index of the action that began it.
    begun: Vec<(ProcessId, Work, usize)>,
}

impl<P: Runnable> Replay<'_, P> {
    fn take(&mut self, action: Action) {
        let mut events = Vec::new();
        let done = self.world.apply(&self.setup, &action, &mut events);
        debug_assert!(done.is_ok() || !self.is_possible, "the model allows {action:?}: {done:?}");
        if done.is_err() {
            return;
        }

        for event in &events {
            match *event {
                Event::WorkBegan { process, work } => {
                    self.begun.push((process, work, self.actions.len()));
                }
                Event::WorkEnded { process, work, outcome } => {
                    self.refusals[process.index()].observe(work, outcome);
                    if let Some(place) =
                        self.begun.iter().position(|it| (it.0, it.1) == (process, work))
                    {
                        self.begun.remove(place);
                    }
                }
                Event::Crashed { process, .. } => self.begun.retain(|it| it.0 != process),
                _ => {}
            }
        }

        if !matches!(action, Action::Fault(Fault::Rival(_) | Fault::Flush(_))) {
            self.pause(&events);
        }
        self.actions.push(action);
        if let Some(flush) = rival_flush(&self.world, &events) {
            self.take(flush);
        }
    }

    /// Notes whether each process that has caused some of these events [pauses].
    fn pause(&mut self, events: &[Event]) {
        for id in self.setup.ids() {
            let is_own = |event: &&Event| event.process() == Some(id) || **event == Event::Began;
            let own: Vec<Event> = events.iter().filter(is_own).cloned().collect();
            if !own.is_empty() {
                self.paused.set(id, pauses(&own, self.world.node(id)));
            }
        }
    }

    /// Lets the oldest work of a process fail. The simulator settles the outcome when work begins,
    /// so the fault is inserted before that.
    fn fail(&mut self, process: ProcessId) {
        let Some(&(_, work, start)) = self.begun.iter().find(|it| it.0 == process) else { return };
        self.actions.insert(start, Action::Fault(Fault::Fail { process, times: 1 }));
        self.begun.iter_mut().filter(|it| it.2 >= start).for_each(|it| it.2 += 1);
        self.take(Action::Finish(process, work, WorkOutcome::Failed));
    }

    /// Executes the effects that the model treated as one step.
    fn settle(&mut self) {
        while self.plan.is_exact && self.query.is_fused(&self.left) {
            let busy = self.setup.ids().find(|id| {
                self.world.node(*id).next_effect().is_some() && !self.paused.contains(*id)
            });
            let Some(id) = busy else {
                return;
            };
            self.take(Action::Advance(id));
        }
    }

    fn make(&mut self, step: &ScheduleStep<Envelope<P::Message>>) {
        match step {
            ScheduleStep::Advance(id) => self.take(Action::Advance(*id)),
            ScheduleStep::Deliver(envelope) => {
                if let Some(message) = self.message(envelope) {
                    self.take(Action::Deliver(message));
                }
            }
            ScheduleStep::Finish(id, work) => {
                let outcome =
                    self.refusals[id.index()].outcome(*work, self.outcomes.of(*id, *work));
                self.take(Action::Finish(*id, *work, outcome));
            }
            ScheduleStep::Fire(id, kind) => self.take(Action::Fire(*id, *kind)),
            ScheduleStep::Fault(Fault::Fail { process, .. }) => self.fail(*process),
            ScheduleStep::Fault(fault) => {
                let named = |envelope: &_| self.message(envelope).ok_or(());
                if let Ok(fault) = fault.try_map_message(named) {
                    self.take(Action::Fault(fault));
                }
            }
            ScheduleStep::FlushAndCrash(id) => {
                let lazy = |id: &ProcessId| {
                    let node = self.world.node(*id);
                    node.running.is_some() && node.log.stable() < node.log.records().len()
                };
                let lazy: Vec<ProcessId> =
                    self.setup.on_host_of(*id).into_iter().filter(lazy).collect();
                for id in lazy {
                    self.take(Action::Fault(Fault::Flush(id)));
                }
                self.take(Action::Fault(Fault::Crash(*id)));
            }
        }

        if matches!(step, ScheduleStep::Fault(Fault::Rival(id)) if self.setup.last_reader() == Some(*id))
        {
            self.left = Budget::NONE;
        }
        // Only the faults that stop a machine determine which effects are one step.
        if let Some(kind) = step.fault().filter(|kind| kind.info().halts)
            && self.plan.is_exact
        {
            self.left.spend(kind);
        }
    }

    fn discard(&mut self, envelope: &Envelope<P::Message>) {
        while self.world.node(envelope.to).next_effect().is_none()
            && let Some(message) = self.in_flight(envelope)
        {
            self.take(Action::Deliver(message));
        }
    }

    fn drop_newest(&mut self) {
        if let Some(message) = self.world.network().flights().iter().map(|it| it.id).max() {
            self.take(Action::Fault(Fault::Drop(message)));
        }
    }

    /// Finds the message that a step refers to.
    fn message(&self, envelope: &Envelope<P::Message>) -> Option<MessageId> {
        let message = self.in_flight(envelope);
        debug_assert!(message.is_some() || !self.is_possible, "the model has it in flight");
        message
    }

    fn in_flight(&self, envelope: &Envelope<P::Message>) -> Option<MessageId> {
        let flights = self.world.network().flights();
        let flight = flights.iter().find(|flight| {
            (flight.from, flight.to) == (envelope.from, envelope.to)
                && flight.message == envelope.message
        });
        flight.map(|flight| flight.id)
    }
}
