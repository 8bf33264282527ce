//! Applies interventions to a design's run, and notices those that its assumptions rule out.

use alloc::vec::Vec;

use coordinator_design::{Act, ActKind, Assumption};
use coordinator_protocols::protocol::ProcessId;

use super::{Driver, Move, Parcel};
use crate::{
    event::{Event, MessageId},
    fault::{ActionError, Fault},
    trace::{Refused, Tick},
};

impl Driver<'_, '_> {
    /// Applies an intervention, or records why it is impossible.
    pub(super) fn intervene(&mut self, place: u16) {
        let fault = self.simulation.reach(place);
        if let Err(why) = self.inject(place, &fault) {
            let trace = &mut self.simulation.trace;
            trace.refuse(Refused { intervention: place, step: Some(trace.len()), why });
        }
    }

    pub(super) fn inject(&mut self, place: u16, fault: &Fault) -> Result<(), ActionError> {
        match *fault {
            Fault::Fail { process, times } => return self.kill(place, process, times),
            Fault::Deliver(message) => return self.deliver(place, self.simulation.find(message)?),
            _ => {}
        }

        let first = self.simulation.trace.events.len();
        self.simulation.act(place, fault)?;
        match self.simulation.trace.events[first] {
            Event::Crashed { process, .. } => self.crash(process),
            Event::Delayed { message } => {
                self.delays.extend(fault.number().map(|ticks| (message, ticks)));
            }
            Event::Lost { message, .. } => {
                let at = self.carried_by(message)?;
                let Parcel { flights, copies, .. } = &mut self.parcels[at];
                flights.retain(|flight| *flight != message);
                copies.retain(|copy| *copy != message);
                if flights.is_empty() {
                    flights.extend(copies.pop());
                }
            }
            Event::Duplicated { message, copy } => {
                self.record.is_reply.push(self.record.is_reply[message.index()]);
                let at = self.carried_by(message)?;
                let parcel = &mut self.parcels[at];
                // The transport of a call discards duplicates.
                let list =
                    if parcel.event().is_some() { &mut parcel.copies } else { &mut parcel.flights };
                list.insert(0, copy);
            }
            _ => {}
        }

        self.observe(false);
        Ok(())
    }

    /// Returns the index of a message's parcel.
    fn carried_by(&self, message: MessageId) -> Result<usize, ActionError> {
        let carries =
            |parcel: &Parcel| parcel.flights.contains(&message) || parcel.copies.contains(&message);
        self.parcels.iter().position(carries).ok_or(ActionError::NotInFlight)
    }

    fn deliver(&mut self, place: u16, message: MessageId) -> Result<(), ActionError> {
        let at = self.carried_by(message)?;
        let to = self.parcels[at].to;
        if !self.can_arrive(at) {
            return Err(if self.reaches(to, to) {
                ActionError::Busy(to)
            } else {
                ActionError::Down(to)
            });
        }

        let Parcel { flights, copies, .. } = &mut self.parcels[at];
        if let Some(copy) = copies.iter_mut().find(|copy| **copy == message) {
            core::mem::swap(copy, &mut flights[0]);
        }
        self.perform(&Move::Arrive(at), &[], Some(place));
        Ok(())
    }

    /// Returns the indices of a role's runs, starting with the one that moved last.
    pub(super) fn latest_first(&self, role: ProcessId) -> Vec<usize> {
        let all = self.moved.iter().rev().filter_map(|id| self.find(*id));
        let mut own = Vec::new();
        for at in all.filter(|at| self.runs[*at].role == role) {
            if !own.contains(&at) {
                own.push(at);
            }
        }
        own
    }

    /// Ends the `nth` latest handler of a role, counted from 1, and leaves the others running.
    fn kill(&mut self, place: u16, role: ProcessId, nth: u16) -> Result<(), ActionError> {
        let at =
            *self.latest_first(role).get(usize::from(nth) - 1).ok_or(ActionError::Idle(role))?;
        self.step(Some(place), &|driver| {
            driver.note(at, ActKind::Crash(driver.runs[at].frame.clone()));
            driver.bury(role, &[at]);
            Some(role)
        });
        Ok(())
    }

    fn crash(&mut self, role: ProcessId) {
        let is_own = |at: &usize| self.runs[*at].role == role && self.runs[*at].has_arrived;
        let dead: Vec<_> = (0..self.runs.len()).filter(is_own).collect();

        let declared = &self.design.roles()[role.index()];
        if declared.has_memory() || dead.is_empty() {
            let frames = dead.iter().map(|at| (self.runs[*at].id, self.runs[*at].frame.clone()));
            self.acts.push(Act::new(role.index(), 0, 0, ActKind::Restart(frames.collect())));
        } else {
            for &at in &dead {
                self.note(at, ActKind::Crash(self.runs[at].frame.clone()));
            }
        }

        self.values[role.index()] = declared.restarted(&self.values[role.index()]);
        self.bury(role, &dead);

        // Even an immediate restart takes time.
        let ticks = self.simulation.scenario.environment.force_ticks;
        let now = &mut self.simulation.scheduler.now;
        *now = Tick(now.0.saturating_add(ticks.into()));
    }

    /// Removes the runs with these ascending indices, which a crash has ended.
    fn bury(&mut self, role: ProcessId, dead: &[usize]) {
        self.check(role, Assumption::NoCrashes);
        let callees: Vec<_> = dead.iter().filter_map(|at| self.runs[*at].awaits).collect();
        for &at in dead.iter().rev() {
            self.abort(at);
        }

        self.discard_lost();
        if callees.iter().any(|id| self.find(*id).is_some()) {
            self.check(role, Assumption::NoLateCalls);
        }
    }

    /// Records that the latest step contradicts an assumption, if the role makes it.
    pub(super) fn check(&mut self, role: ProcessId, assumption: Assumption) {
        if self.assumes(role, assumption) {
            self.contradict(role, assumption);
        }
    }

    pub(super) fn contradict(&mut self, role: ProcessId, assumption: Assumption) {
        let step = self.simulation.trace.len() - 1;
        self.record.contradiction.get_or_insert_with(|| (step, role.index(), assumption));
    }
}
