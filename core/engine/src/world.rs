//! The state of all processes and the network, and the only code that changes it.
//!
//! A world has no clock or randomness. Its driver chooses the next [`Action`], and [`World::apply`]
//! either executes it or returns an error without changing anything. Effects are executed one at a
//! time, so a crash can occur between any two of them.

mod action;
mod faults;
mod network;
mod node;
mod observed;
mod raw_parts;
mod stable_log;

use alloc::vec::Vec;

use coordinator_protocols::protocol::{
    Context, Effect, Erased, Hooks, Input, MessageInfo, Outbox, OutcomeStatus, ProcessId, Setup,
    Status, Work, WorkOutcome,
};

use crate::{
    event::{Event, Loss, MessageId, Planned},
    fault::ActionError,
    program::SetupExt,
    snapshot::{Rival, Snapshot},
};
pub use action::{Action, Observer};
pub use network::{Flight, Network};
pub use node::{Node, Running};
pub(crate) use observed::planned;
use observed::{reveal, wrote};
pub(crate) use stable_log::OLDEST_COPIES;
pub use stable_log::StableLog;

/// Every process of a run and the network between them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct World<P: Hooks> {
    nodes: Vec<Node<P>>,
    network: Network<P::Message>,
    begun: bool,
}

impl<P: Hooks> World<P> {
    /// Creates a world with every process booted from an empty log and no message in flight.
    pub fn new(setup: &Setup) -> Self {
        let boot = |me| {
            let running = Running::boot(Context::new(setup, me), &[], &mut ());
            debug_assert!(running.queue.is_empty(), "with an empty log there is nothing to do");
            Node {
                running: Some(running),
                log: StableLog::default(),
                status: Status::unobserved("IDLE"),
                rival: Rival::Absent,
            }
        };

        Self { nodes: setup.ids().map(boot).collect(), network: Network::default(), begun: false }
    }

    /// Returns the state of a process.
    pub fn node(&self, id: ProcessId) -> &Node<P> {
        &self.nodes[id.index()]
    }

    /// Returns every process, in the order of the setup.
    pub fn nodes(&self) -> &[Node<P>] {
        &self.nodes
    }

    /// Returns the network.
    pub fn network(&self) -> &Network<P::Message> {
        &self.network
    }

    /// Returns whether no message is in flight and no process has work or effects pending.
    pub(crate) fn is_idle(&self) -> bool {
        let mut running = self.nodes.iter().filter_map(|node| node.running.as_ref());
        self.network.flights().is_empty()
            && running.all(|process| process.work.is_empty() && process.queue.is_empty())
    }

    /// Returns a snapshot that contains only the status of each process.
    pub fn snapshot(&self) -> Snapshot {
        Snapshot::new(self.nodes.iter().map(|node| node.status.clone()))
    }

    /// Executes an action, or returns an error and leaves the world unchanged.
    pub fn apply(
        &mut self,
        setup: &Setup,
        action: &Action,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        match action {
            Action::Begin if self.begun => Err(ActionError::Begun),
            Action::Begin => {
                self.begun = true;
                out.see(Event::Began);
                let reader = setup.last_reader();
                for id in setup.ids().filter(|id| Some(*id) != reader) {
                    self.input(setup, id, Input::Start, out);
                }
                Ok(())
            }
            Action::Advance(id) => self.advance(setup, *id, out),
            Action::Deliver(id) => self.deliver(setup, *id, out),
            Action::Finish(id, work, outcome) => self.finish(setup, *id, *work, *outcome, out),
            Action::Fire(id, kind) => self.fire(setup, *id, *kind, out),
            Action::Fault(fault) => self.fault(setup, fault, out),
        }
    }

    /// Gives a process an input and queues its effects.
    fn input(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        input: Input<P::Message, P::Timer>,
        out: &mut dyn Observer,
    ) {
        // Only `Action::Begin` can reach a process that is down. The other actions check first.
        let Some(running) = &mut self.nodes[id.index()].running else {
            return;
        };

        let mut outbox = Outbox::default();
        P::step(Context::new(setup, id), &mut running.state, input, &mut outbox);
        out.see_citations(id, outbox.citations());
        running.queue.extend(outbox.drain());

        self.plan(setup, id, out);
        self.settle(setup, id, out);
    }

    fn advance(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let node = &mut self.nodes[id.index()];
        let running = node.running.as_mut().ok_or(ActionError::Down(id))?;
        let effect = running.queue.pop_front().ok_or(ActionError::Idle(id))?;

        match effect {
            Effect::Send { to, message, again } => {
                self.send(setup, (id, to), message, again, out);
            }
            Effect::Force(record) => {
                out.see(wrote(id, &record, true));
                node.log.force(record);
            }
            Effect::Append(record) => {
                out.see(wrote(id, &record, false));
                node.log.append(record);
            }
            Effect::Perform(work) => {
                running.work.push(work);
                out.see(Event::WorkBegan { process: id, work });
            }
            Effect::Arm(_) | Effect::Disarm(_) | Effect::Note(_) => {
                unreachable!("settle leaves nothing in front that takes no time")
            }
        }

        self.settle(setup, id, out);
        Ok(())
    }

    /// Puts a message in flight, and reports it.
    pub(crate) fn send(
        &mut self,
        setup: &Setup,
        (from, to): (ProcessId, ProcessId),
        message: P::Message,
        again: bool,
        out: &mut dyn Observer,
    ) -> MessageId {
        let name = message.name_in(setup);
        let phase = message.phase();
        let vote = message.vote();
        let local = setup.is_local(from, to);

        let message = self.network.send(from, to, message);
        out.see(Event::Sent { message, from, to, name, phase, vote, again, local });
        message
    }

    fn deliver(
        &mut self,
        setup: &Setup,
        id: MessageId,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let flight = self.network.flight(id).ok_or(ActionError::NotInFlight)?;
        let (from, to) = (flight.from, flight.to);
        // Processes on one machine need no link to reach each other, so no cut separates them.
        if !setup.share_host(from, to) && !self.network.connects(from, to) {
            return self.lose(id, Loss::Cut, out);
        }

        let node = self.node(to);
        if node.running.is_none() {
            return self.lose(id, Loss::ReceiverDown, out);
        }
        if !node.is_idle() {
            return Err(ActionError::Busy(to));
        }

        let flight = self.network.take(id).ok_or(ActionError::NotInFlight)?;
        out.see(Event::Received { message: id, process: to });
        self.input(setup, to, Input::Message { from, message: flight.message }, out);
        Ok(())
    }

    fn lose(
        &mut self,
        id: MessageId,
        why: Loss,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        self.network.take(id).ok_or(ActionError::NotInFlight)?;
        out.see(Event::Lost { message: id, why });
        Ok(())
    }

    fn finish(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        work: Work,
        outcome: WorkOutcome,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let running = self.idle(id)?;
        let place = running.work.iter().position(|other| *other == work);
        running.work.remove(place.ok_or(ActionError::OtherWork(id))?);

        out.see(Event::WorkEnded { process: id, work, outcome });
        self.input(setup, id, Input::Finished { work, outcome }, out);
        Ok(())
    }

    fn fire(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        kind: u8,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let running = self.idle(id)?;
        let place = running.timers.iter().position(|timer| timer.kind == kind);
        let timer = running.timers.remove(place.ok_or(ActionError::NotArmed(id))?);

        out.see(Event::TimedOut { process: id, timer });
        self.input(setup, id, Input::Timeout(timer.typed()), out);
        Ok(())
    }

    fn idle(&mut self, id: ProcessId) -> Result<&mut Running<P>, ActionError> {
        let running = self.nodes[id.index()].running.as_mut().ok_or(ActionError::Down(id))?;
        if running.queue.is_empty() { Ok(running) } else { Err(ActionError::Busy(id)) }
    }

    /// Reports the effects that a process has queued in response to an input.
    fn plan(&self, setup: &Setup, id: ProcessId, out: &mut dyn Observer) {
        let Some(running) = &self.nodes[id.index()].running else {
            return;
        };
        if !out.watches() || running.queue.is_empty() {
            return;
        }

        let plan: Vec<Planned> =
            running.queue.iter().filter_map(|effect| planned::<P>(setup, effect)).collect();
        if !plan.is_empty() {
            out.see(Event::Planned { process: id, plan });
        }
    }

    /// Applies the instantaneous, uninterruptible changes: timers, notes and the observed state.
    fn settle(&mut self, setup: &Setup, id: ProcessId, out: &mut dyn Observer) {
        let node = &mut self.nodes[id.index()];
        let Some(running) = &mut node.running else {
            return;
        };

        while let Some(Effect::Arm(_) | Effect::Disarm(_) | Effect::Note(_)) = running.queue.front()
        {
            match running.queue.pop_front() {
                Some(Effect::Arm(timer)) => {
                    running.timers.retain(|other| other.kind != timer.kind);
                    running.timers.push(timer);
                    out.see(Event::Armed { process: id, timer });
                }
                Some(Effect::Disarm(kind)) => {
                    let armed = running.timers.len();
                    running.timers.retain(|timer| timer.kind != kind);
                    if running.timers.len() < armed {
                        out.see(Event::Disarmed { process: id, kind });
                    }
                }
                Some(Effect::Note(fact)) => out.see(Event::Noted { process: id, note: fact }),
                _ => {}
            }
        }

        // Observers see a new state only once the records that it depends on are written.
        if !running.has_unwritten() {
            let cx = Context::new(setup, id);
            let passed = P::take_passed_states(cx, &mut running.state);
            let status = P::status(cx, &running.state);
            reveal(id, &mut node.status, passed, status, out);
        }

        self.grant(setup, id, out);
    }

    /// Lets the other transaction write as soon as nothing is locked.
    fn grant(&mut self, setup: &Setup, id: ProcessId, out: &mut dyn Observer) {
        let node = &mut self.nodes[id.index()];
        let Some(running) = &node.running else { return };
        if node.rival != Rival::Waiting || node.status.locks {
            return;
        }
        // A replica that does not lead serves no transaction.
        if setup.is_replicated() && node.status.outcome_status == OutcomeStatus::NotInvolved {
            return;
        }

        // A user's handler may leave the status as it was. Without this aside, observers could not
        // tell that from a handler whose new state, with its locks, still waits for a write.
        if !setup.is_built_in() && !running.has_unwritten() {
            let (status, was) = (node.status.clone(), node.status.outcome_status);
            out.see_aside(Event::Changed { process: id, status, was });
        }

        node.rival = Rival::Wrote;
        out.see(Event::RivalWrote { process: id });
    }
}

impl World<Erased> {
    /// Runs code in a process that is up, in place of an input, and carries out its effects at
    /// once.
    pub(crate) fn prompt<M: Hooks, T>(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        out: &mut dyn Observer,
        code: impl FnOnce(&mut M::Node, &mut Outbox<M>) -> T,
    ) -> T {
        let running = self.nodes[id.index()].running.as_mut().expect("the process is up");
        let mut outbox = Outbox::default();
        let result = running.state.with(&mut outbox, code);
        running.queue.extend(outbox.drain());

        while self.advance(setup, id, out).is_ok() {}
        self.settle(setup, id, out);
        result
    }
}
