//! Carries out the steps of a design's run.

use alloc::{vec, vec::Vec};
use core::mem;

use coordinator_design::{Act, ActKind, Assumption, Message, Stop, Timeout, Value};
use coordinator_protocols::{
    num::bounded,
    protocol::{AnyMessage, ProcessId},
};

use super::{Content, Driver, Move, Parcel, Run, Simulation, Source};
use crate::{
    event::{Event, MessageId},
    registry::design::{Envelope, Services},
    trace::Tick,
    world::Action,
};

impl Driver<'_, '_> {
    /// Takes a step, which happens at once if an intervention asks for it.
    pub(super) fn perform(&mut self, next: &Move, branches: &[usize], intervention: Option<u16>) {
        if intervention.is_none() {
            self.simulation.scheduler.now = self.time_of(next);
        }
        self.step(intervention, &|driver| match *next {
            Move::Start(ref job) => {
                let at = driver.start(job, Source::Job);
                Some(driver.advance(at, branches))
            }
            Move::Continue(at) => Some(driver.advance(at, branches)),
            Move::Arrive(at) => driver.arrive(at),
            Move::TimeOut(at) => driver.time_out(at),
            Move::Resend(at) => {
                driver.resend(at);
                None
            }
        });
    }

    /// Records a change as one step. The change returns the role whose handlers it affected.
    pub(super) fn step(
        &mut self,
        intervention: Option<u16>,
        change: &dyn Fn(&mut Self) -> Option<ProcessId>,
    ) {
        let Simulation { trace, scheduler, .. } = &mut *self.simulation;
        let (first, messages) = (trace.events.len(), trace.messages.len());
        trace.open_step(scheduler.now, intervention);

        let role = change(self);
        let Simulation { trace, world, setup, last_of, .. } = &mut *self.simulation;
        let is_silent = trace.events.len() == first;
        if let Some(process) = role {
            let is_busy = self.runs.iter().any(|run| run.role == process && run.has_arrived);
            world.prompt::<Services, _>(setup, process, &mut trace.events, |node, _| {
                node.is_busy = is_busy;
                self.values[process.index()].clone_from(&node.values);
            });
            // Only its events attribute a step to a process.
            if trace.events.len() == first {
                let status = world.node(process).status.clone();
                trace.events.push(Event::Changed { process, was: status.outcome_status, status });
            }
        }

        trace.close_step(last_of, self.acts.last().map(|act| act.line));
        self.simulation.follow(self.simulation.trace.len() - 1);
        self.simulation.lose_by_chance(messages);

        let sent = MessageId(bounded(messages));
        if let Some(parcel) = self.parcels.iter_mut().find(|parcel| parcel.flights == [sent]) {
            parcel.due = self.simulation.scheduler.arrival(sent);
        }

        let is_bookkeeping =
            is_silent && matches!(self.acts[..], [Act { kind: ActKind::Return(_), .. }]);
        self.observe(is_bookkeeping);
    }

    pub(super) fn note(&mut self, at: usize, kind: ActKind) {
        let run = &self.runs[at];
        self.moved.push(run.id);
        self.acts.push(Act::new(run.role.index(), run.id, run.line, kind));
    }

    /// Adds a run, and returns its index.
    fn start(&mut self, message: &Message, source: Source) -> usize {
        let at = self.runs.len();
        let has_arrived = !matches!(source, Source::Call(_));
        let role = self.role_of(message);
        let line = self.design.handlers()[message.handler].line;
        let frame = self.design.frame(message.clone());

        self.last_id += 1;
        self.runs.push(Run {
            id: self.last_id,
            frame,
            role,
            source,
            has_arrived,
            awaits: None,
            line,
        });

        if has_arrived {
            self.started.retain(|earlier| earlier != message);
            self.started.push(message.clone());
            self.note(at, ActKind::Start(message.clone()));
        }
        at
    }

    /// Runs a handler up to its next effect. It takes the given `branches` if they exist, and
    /// otherwise the first ones.
    fn advance(&mut self, at: usize, branches: &[usize]) -> ProcessId {
        let Run { id, role, source, .. } = self.runs[at];
        let values = &self.values[role.index()];
        let mut all = match self.budget.advance(self.design, &self.runs[at].frame, values, true) {
            Ok(all) => all,
            Err(halt) => {
                self.record.halt = Some(halt);
                return role;
            }
        };

        let chosen = all
            .iter()
            .position(|advance| advance.choices.iter().map(|(_, branch)| branch).eq(branches));
        let advance = all.swap_remove(chosen.unwrap_or(0));

        let caller = if let Source::Call(caller) = source { Some(caller) } else { None };
        let Simulation { trace, world, setup, scheduler, scenario, .. } = &mut *self.simulation;
        let records = world.node(role).log.stable();
        world.prompt::<Services, _>(setup, role, &mut trace.events, |node, out| {
            node.is_busy = true;
            node.apply(self.design, &advance, caller, out);
        });

        // A forced write takes time.
        if world.node(role).log.stable() > records
            && let Some(step) = trace.steps.last_mut()
        {
            step.at = Tick(step.at.0.saturating_add(scenario.environment.force_ticks.into()));
            scheduler.now = step.at;
        }

        self.acts.extend(advance.acts(role.index(), id, self.last_id + 1));
        self.moved.push(id);
        (self.runs[at].frame, self.runs[at].line) = (advance.frame, advance.line);

        match (advance.stop, caller) {
            (Stop::Call(request), _) => {
                self.start(&request, Source::Call(role));
                self.runs[at].awaits = Some(self.last_id);
                self.post(Content::Request(self.last_id), role, self.role_of(&request));
            }
            (Stop::Publish(event), _) => {
                self.budget.spend_on(&event.arguments);
                let to = self.role_of(&event);
                self.post(Content::Event(event), role, to);
                self.park(at);
            }
            (Stop::Return(value), _) => {
                self.runs.remove(at);
                if let Some(caller) = caller {
                    self.post(Content::Reply(id, value), role, caller);
                }
            }
            (Stop::Fail | Stop::Unanswered, Some(caller)) => {
                self.runs.remove(at);
                self.post(Content::Failure(id), role, caller);
            }
            (Stop::Fail | Stop::Unanswered, None) => self.abort(at),
            (Stop::Pause | Stop::Commit(_), _) => self.park(at),
        }
        role
    }

    /// Runs the code before a run's next turn, so that its frame is one that the search knows.
    fn park(&mut self, at: usize) {
        let frame = &mut self.runs[at].frame;
        // The run's next step reports any error.
        let Ok(mut all) = self.budget.advance(self.design, frame, &[], false) else { return };
        if let Some(next) = all.pop()
            && next.stop == Stop::Pause
        {
            *frame = next.frame;
        }
    }

    /// Ends a run without a reply. Its event returns to the broker, or its caller takes its `else`.
    pub(super) fn abort(&mut self, at: usize) {
        let Run { id, frame, role: to, source, .. } = self.runs.remove(at);
        if let Source::Event(from) = source {
            self.enqueue(Content::Event(frame.message().clone()), from, to, None);
        }
        self.resume(id, Err(()));
    }

    /// Gives the result of a run to its caller, if that still waits.
    fn resume(&mut self, id: u32, result: Result<Option<Value>, ()>) {
        let Some(at) = self.caller_of(id) else { return };
        let caller = &mut self.runs[at];
        match result {
            Ok(value) => self.design.answer(&mut caller.frame, value),
            Err(()) => self.design.give_up(&mut caller.frame),
        }
        caller.awaits = None;
        self.moved.push(caller.id);
        self.park(at);
    }

    /// Records the content of the message that the open step has sent.
    fn post(&mut self, content: Content, from: ProcessId, to: ProcessId) {
        let message = MessageId(bounded(self.record.is_reply.len()));
        self.record.is_reply.push(matches!(content, Content::Reply(..) | Content::Failure(_)));
        self.enqueue(content, from, to, Some(message));
    }

    /// Adds a parcel, or merges it with an identical event. An event without a message returns to
    /// the head of its queue.
    fn enqueue(
        &mut self,
        content: Content,
        from: ProcessId,
        to: ProcessId,
        message: Option<MessageId>,
    ) {
        let is_ordered = self.assumes(to, Assumption::InOrder);
        let may_merge = !self.assumes(to, Assumption::NoDuplicates);
        let mut queue =
            self.parcels.iter_mut().filter(|parcel| parcel.to == to && parcel.event().is_some());
        let twin = match (is_ordered, message) {
            (true, Some(_)) => queue.next_back(),
            (true, None) => queue.next(),
            (false, _) => queue.find(|parcel| parcel.content == content),
        };

        if may_merge
            && let Some(twin) = twin
            && twin.content == content
        {
            return twin.flights.extend(message);
        }

        let (flights, due) = (Vec::from_iter(message), self.simulation.scheduler.now);
        let at = if message.is_some() { self.parcels.len() } else { 0 };
        self.parcels.insert(at, Parcel { content, from, to, flights, copies: Vec::new(), due });
    }

    fn resend(&mut self, at: usize) {
        let parcel = &mut self.parcels[at];
        let Some(event) = parcel.event() else { return };
        let message = AnyMessage::new(Envelope(self.design.label(event)));
        let Simulation { trace, world, setup, .. } = &mut *self.simulation;
        parcel.flights =
            vec![world.send(setup, (parcel.from, parcel.to), message, true, &mut trace.events)];
        self.record.is_reply.push(false);
    }

    fn arrive(&mut self, at: usize) -> Option<ProcessId> {
        let Simulation { trace, world, setup, .. } = &mut *self.simulation;
        let (parcel, first) = (&mut self.parcels[at], trace.events.len());
        for message in mem::take(&mut parcel.flights) {
            let done = world.apply(setup, &Action::Deliver(message), &mut trace.events);
            debug_assert!(done.is_ok(), "a parcel's messages are in flight");
        }
        parcel.flights.extend(parcel.copies.pop());

        if !trace.events[first..].iter().any(|event| matches!(event, Event::Received { .. })) {
            return None;
        }
        let (content, from, to) = (parcel.content.clone(), parcel.from, parcel.to);
        let is_repeated = !parcel.flights.is_empty();
        if !is_repeated {
            self.parcels.remove(at);
        }

        match content {
            Content::Event(event) => {
                let at = self.start(&event, Source::Event(from));
                if is_repeated {
                    self.note(at, ActKind::Duplicate);
                    self.check(to, Assumption::NoDuplicates);
                }
            }
            Content::Request(id) => {
                let at = self.find(id)?;
                self.runs[at].has_arrived = true;
                self.note(at, ActKind::Receive(self.runs[at].frame.message().clone()));
                self.park(at);
            }
            Content::Reply(id, value) => self.resume(id, Ok(value)),
            Content::Failure(id) => self.resume(id, Err(())),
        }
        Some(to)
    }

    fn time_out(&mut self, at: usize) -> Option<ProcessId> {
        let parcel = &self.parcels[at];
        let id = parcel.callee()?;
        let timeout = match parcel.content {
            Content::Request(_) if parcel.flights.is_empty() => Timeout::RequestLost,
            Content::Request(_) => Timeout::Late,
            _ => Timeout::ReplyLost,
        };

        let caller = self.caller_of(id)?;
        let role = self.runs[caller].role;
        if !self.design.may_time_out(&self.runs[caller].frame) {
            self.contradict(role, Assumption::NoTimeouts);
        } else if timeout == Timeout::Late {
            self.check(role, Assumption::NoLateCalls);
        }

        self.note(caller, ActKind::TimeOut(timeout));
        self.resume(id, Err(()));
        Some(role)
    }

    /// Removes the lost requests and replies that no run waits for.
    pub(super) fn discard_lost(&mut self) {
        for at in (0..self.parcels.len()).rev() {
            let parcel = &self.parcels[at];
            if parcel.flights.is_empty()
                && let Some(id) = parcel.callee()
                && self.caller_of(id).is_none()
            {
                self.parcels.remove(at);
                self.runs.retain(|run| run.id != id);
            }
        }
    }
}
