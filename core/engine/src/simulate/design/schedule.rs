//! Chooses the next step of a design's run, and ends the run. Links depend on these choices.
//!
//! Replies, timeouts and redeliveries come first, and then the first possible turn of the schedule.
//! Otherwise the handlers in progress finish, and jobs and events take turns until the state
//! repeats.

use alloc::vec::Vec;

use coordinator_design::{Assumption, Frame, Halt, Message, Trigger, Value};
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{Content, Driver, Move, Parcel, Source};
use crate::{
    program::{Scheduled, Turn},
    trace::{End, RuleStatus, Tick},
};

/// The number of jobs and events that start after the last fault or turn before a run is cut off.
const MAX_STARTS: usize = 100;
/// The same limit once a rule is broken, unless that rule is the one that the run is about.
const GRACE_STARTS: usize = 12;
/// The number of parcels, or of handlers in progress, above which a run is cut off.
const MAX_PENDING: usize = 256;

pub(super) enum Next {
    /// A move, and the index of the turn that asks for it.
    Move(Move, Option<usize>),
    /// Nothing new happens until a delayed message arrives.
    Wait(Tick),
    /// Nothing can move, or the steps from this one on repeat.
    Settled(Option<u32>),
    /// An `always` rule is broken, or a limit is reached.
    Stop(End),
}

/// The state of a run, without its ids and the events that cannot arrive.
struct State {
    values: Vec<Vec<Value>>,
    frames: Vec<Frame>,
    events: Vec<Message>,
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        let count =
            |state: &Self, frame| state.frames.iter().filter(|other| *other == frame).count();
        (&self.values, &self.events) == (&other.values, &other.events)
            && self
                .frames
                .iter()
                .chain(&other.frames)
                .all(|frame| count(self, frame) == count(other, frame))
    }
}

/// The progress of a run through its schedule, and the states that it has been in since.
pub(super) struct Rounds<'a> {
    turns: Vec<&'a Turn>,
    cycle: usize,
    /// The step and state at which the schedule's cycle began.
    cycle_start: Option<(u32, State)>,
    /// The step and state of each unscheduled start, with the candidates in order.
    seen: Vec<(u32, State, Vec<Message>)>,
}

impl<'a> Rounds<'a> {
    pub(super) fn new(program: &'a Scheduled) -> Self {
        let turns = program.schedule.iter().flat_map(|schedule| &schedule.turns).collect();
        let cycle = program.schedule.as_ref().map_or(0, |schedule| schedule.cycle);
        Self { turns, cycle, cycle_start: None, seen: Vec::new() }
    }

    /// Records that the steps so far cannot be part of a cycle.
    pub(super) fn forget(&mut self) {
        self.cycle_start = None;
        self.seen.clear();
    }

    /// Removes a turn, and returns its branches.
    pub(super) fn take(&mut self, turn: usize, driver: &Driver<'_, '_>) -> &'a [usize] {
        if self.turns.len() == self.cycle {
            self.cycle_start = Some((driver.simulation.trace.len(), driver.state()));
        }
        self.seen.clear();
        &self.turns.remove(turn).branches
    }

    pub(super) fn next(&mut self, driver: &Driver<'_, '_>) -> Result<Next, Halt> {
        if let Some(next) = driver.automatic() {
            return Ok(Next::Move(next, None));
        }

        let mut moves = driver.moves()?;
        if driver.runs.len().max(driver.parcels.len()) > MAX_PENDING || self.seen.len() > MAX_STARTS
        {
            return Ok(Next::Stop(End::StepLimit));
        }
        moves.retain(
            |next| !matches!(next, Move::Arrive(at) if driver.is_held(&driver.parcels[*at])),
        );
        driver.budget.spend(moves.len() * (8 + driver.started.len() + driver.runs.len()) / 8);

        if let Some((at, turn)) = self.first_possible_turn(driver, &moves)? {
            return Ok(Next::Move(moves.swap_remove(at), Some(turn)));
        }

        let held = driver.parcels.iter().filter(|parcel| driver.is_held(parcel));
        let wait = held.map(|parcel| driver.arrival(parcel)).min().map(Next::Wait);
        let state = driver.state();
        if let Some((step, start)) = self.cycle_start.take()
            && start == state
            && wait.is_none()
            && driver.prospects(step).contains(&RuleStatus::Broken)
        {
            return Ok(Next::Settled(Some(step)));
        }

        // Handlers in progress come first, then messages that have never started, then the least
        // recently started.
        moves.retain(|next| driver.is_owed(next));
        let rank = |next| match driver.subject(next) {
            (_, Some(_)) => None,
            (message, None) => Some(driver.started.iter().position(|other| other == message)),
        };
        let mut moves: Vec<_> = moves.iter().collect();
        moves.sort_by_cached_key(|next| rank(next));
        let Some(&next) = moves.first() else { return Ok(wait.unwrap_or(Next::Settled(None))) };

        let record = &driver.record;
        let is_decided = record.rule().is_none_or(|rule| record.broken_at(rule).is_some());
        if record.rules.iter().any(|rule| rule.change.is_some())
            && (is_decided || self.seen.len() > GRACE_STARTS)
        {
            return Ok(Next::Stop(End::Quiet));
        }

        // A start from a known state, with the same candidates in the same order, closes a cycle.
        if rank(next).is_some() {
            let order: Vec<_> =
                moves.iter().map(|candidate| driver.subject(candidate).0.clone()).collect();
            let earlier = self
                .seen
                .iter()
                .find(|(_, known, candidates)| *known == state && *candidates == order);
            if let Some((step, ..)) = earlier {
                return Ok(wait.unwrap_or(Next::Settled(Some(*step))));
            }
            self.seen.push((driver.simulation.trace.len(), state, order));
        }

        Ok(Next::Move(next.clone(), None))
    }

    /// Finds the first turn that asks for one of `moves`. Returns the index of the move, and that
    /// of the turn.
    fn first_possible_turn(
        &self,
        driver: &Driver<'_, '_>,
        moves: &[Move],
    ) -> Result<Option<(usize, usize)>, Halt> {
        let offers: Vec<_> = moves.iter().map(|next| driver.turn_of(next)).collect();
        for (place, turn) in self.turns.iter().enumerate() {
            driver.budget.spend(1 + offers.len() / 8);
            driver.budget.check()?;

            let wanted = (turn.handler, turn.run, &turn.label);
            let is_wanted = |offer: &Turn| (offer.handler, offer.run, &offer.label) == wanted;
            if let Some(at) = offers.iter().position(is_wanted) {
                return Ok(Some((at, place)));
            }
        }
        Ok(None)
    }
}

impl Driver<'_, '_> {
    fn state(&self) -> State {
        let free = self
            .parcels
            .iter()
            .filter(|parcel| self.reaches(parcel.from, parcel.to) && !self.is_held(parcel));
        let mut events: Vec<_> = free.filter_map(Parcel::event).cloned().collect();

        // The sort is stable, so the events of a role that receives them in order keep that order.
        events.sort_by_key(|event| {
            let role = self.role_of(event);
            (role, (!self.assumes(role, Assumption::InOrder)).then(|| event.clone()))
        });

        let frames = self.runs.iter().map(|run| run.frame.clone()).collect();
        State { values: super::without(&self.ignored, &self.values), frames, events }
    }

    /// Returns a step that needs no turn.
    pub(super) fn automatic(&self) -> Option<Move> {
        for (at, parcel) in self.parcels.iter().enumerate() {
            let is_lost = parcel.flights.is_empty();
            let Some(callee) = parcel.callee() else {
                if is_lost && self.reaches(parcel.from, parcel.to) {
                    return Some(Move::Resend(at));
                }
                continue;
            };

            let timeout = self.simulation.scenario.environment.timeout_ticks;
            let is_late = self.delay(parcel) >= timeout.into() && !self.is_reliable(parcel);
            if (is_lost || is_late) && self.caller_of(callee).is_some() {
                return Some(Move::TimeOut(at));
            }

            let is_reply = parcel.content != Content::Request(callee);
            if is_reply && self.can_arrive(at) && !self.is_held(parcel) {
                return Some(Move::Arrive(at));
            }
        }
        None
    }

    /// Returns the steps that need a turn and are possible, ignoring delays.
    pub(super) fn moves(&self) -> Result<Vec<Move>, Halt> {
        let is_ready = |at: &usize| self.runs[*at].has_arrived && self.runs[*at].awaits.is_none();
        let mut moves: Vec<_> = (0..self.runs.len()).filter(is_ready).map(Move::Continue).collect();

        for (at, parcel) in self.parcels.iter().enumerate() {
            if matches!(parcel.content, Content::Event(_) | Content::Request(_))
                && self.can_arrive(at)
            {
                moves.push(Move::Arrive(at));
            }
        }

        let begun = self.runs.iter().filter(|run| run.frame.has_begun());
        let running: Vec<_> = begun.map(|run| run.frame.message().handler).collect();
        for (index, job) in self.design.handlers().iter().enumerate() {
            let role = ProcessId(bounded(job.role));
            if job.trigger == Trigger::On || !self.reaches(role, role) || self.lacks_worker(role) {
                continue;
            }

            for message in
                self.budget.instances(self.design, index, &self.values[job.role], &running)?
            {
                let is_spent = job.trigger.is_once() && self.started.contains(&message);
                if !is_spent && self.runs.iter().all(|run| *run.frame.message() != message) {
                    moves.push(Move::Start(message));
                }
            }
        }

        Ok(moves)
    }

    /// Returns whether a move happens even if no turn asks for it.
    fn is_owed(&self, next: &Move) -> bool {
        let Move::Start(job) = next else { return true };
        !self.design.handlers()[job.handler].trigger.is_optional()
            || self.program.schedule.is_none() && !self.started.contains(job)
    }

    fn lacks_worker(&self, role: ProcessId) -> bool {
        self.assumes(role, Assumption::OneWorker)
            && self
                .runs
                .iter()
                .any(|run| run.role == role && !matches!(run.source, Source::Call(_)))
    }

    /// Returns whether a parcel waits out a crash or a cut: it is an event, or its call cannot time
    /// out.
    fn is_reliable(&self, parcel: &Parcel) -> bool {
        let is_patient = |at: usize| !self.design.may_time_out(&self.runs[at].frame);
        parcel.callee().is_none_or(|id| self.caller_of(id).is_some_and(is_patient))
    }

    pub(super) fn can_arrive(&self, at: usize) -> bool {
        let parcel @ Parcel { from, to, .. } = &self.parcels[at];
        if parcel.flights.is_empty() || self.is_reliable(parcel) && !self.reaches(*from, *to) {
            return false;
        }
        let Some(event) = parcel.event() else { return true };

        let mut handlers = self
            .runs
            .iter()
            .filter(|run| run.role == *to && matches!(run.source, Source::Event(_)));
        let is_next = if self.assumes(*to, Assumption::InOrder) {
            let is_ahead = |other: &Parcel| other.to == *to && other.event().is_some();
            handlers.next().is_none() && !self.parcels[..at].iter().any(is_ahead)
        } else {
            handlers.filter(|run| run.frame.message() == event).count() < self.design.event_copies()
        };
        is_next && !self.lacks_worker(*to)
    }

    fn delay(&self, parcel: &Parcel) -> u32 {
        let own = self.delays.iter().filter(|(flight, _)| parcel.flights.contains(flight));
        own.fold(0, |sum, (_, ticks)| sum.saturating_add(*ticks))
    }

    fn arrival(&self, parcel: &Parcel) -> Tick {
        let scheduler = &self.simulation.scheduler;
        parcel
            .flights
            .iter()
            .map(|flight| scheduler.arrival(*flight))
            .fold(scheduler.now, Tick::max)
    }

    /// Returns whether other steps overtake a parcel because it is delayed.
    fn is_held(&self, parcel: &Parcel) -> bool {
        self.delay(parcel) > 0 && self.arrival(parcel) > self.simulation.scheduler.now
    }

    pub(super) fn time_of(&self, next: &Move) -> Tick {
        let now = self.simulation.scheduler.now;
        let environment = self.simulation.scenario.environment;
        let after = |start: Tick, ticks: u16| Tick(start.0.saturating_add(ticks.into())).max(now);

        match *next {
            Move::Arrive(at) => self.arrival(&self.parcels[at]),
            Move::TimeOut(at) => after(self.parcels[at].due, environment.timeout_ticks),
            Move::Start(_) | Move::Continue(_) | Move::Resend(_) => {
                after(now, environment.work_ticks)
            }
        }
    }

    /// Returns the message that one of the [`Self::moves`] handles, and the index of its run if
    /// that exists.
    pub(super) fn subject<'m>(&'m self, next: &'m Move) -> (&'m Message, Option<usize>) {
        let at = match next {
            Move::Start(job) => return (job, None),
            Move::Continue(at) => *at,
            Move::Arrive(at) | Move::TimeOut(at) | Move::Resend(at) => {
                let parcel = &self.parcels[*at];
                if let Some(event) = parcel.event() {
                    return (event, None);
                }
                parcel.callee().and_then(|id| self.find(id)).expect("a request has a run")
            }
        };
        (self.runs[at].frame.message(), Some(at))
    }

    pub(super) fn turn_of(&self, next: &Move) -> Turn {
        let (message, at) = self.subject(next);
        let run = at
            .map(|at| self.runs[..at].iter().filter(|run| run.frame.message() == message).count());
        Turn {
            handler: message.handler,
            label: self.design.label(message),
            run,
            branches: Vec::new(),
        }
    }
}
