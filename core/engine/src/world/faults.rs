//! Applies faults and repairs to a world.

use coordinator_protocols::{
    num::bounded,
    protocol::{Context, Effect, Hooks, Input, ProcessId, Setup, Status},
};

use super::{Observer, Running, World, observed::wrote};
use crate::{
    event::{Event, Loss, MessageId, WorldFault},
    fault::{ActionError, Fault},
    program::SetupExt,
    snapshot::Rival,
};

impl<P: Hooks> World<P> {
    /// Applies a fault or repair, or returns an error and leaves the world unchanged.
    pub(super) fn fault(
        &mut self,
        setup: &Setup,
        fault: &WorldFault,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        match *fault {
            Fault::Drop(id) => {
                self.check_remote(setup, id)?;
                self.lose(id, Loss::Dropped, out)
            }
            Fault::Duplicate(id) => {
                self.check_remote(setup, id)?;
                let copy = self.network.duplicate(id).ok_or(ActionError::NotInFlight)?;
                out.see(Event::Duplicated { message: id, copy });
                Ok(())
            }
            Fault::Crash(id) => self.crash(setup, id, out),
            Fault::Recover(id) => self.recover(setup, id, out),
            Fault::Cut { from, to, both_ways } => {
                let links = [(from, to), (to, from)];
                for (from, to) in links.into_iter().take(1 + usize::from(both_ways)) {
                    self.network.cut(from, to);
                    out.see(Event::Cut { from, to });
                }
                Ok(())
            }
            Fault::Heal if self.network.heal() => {
                out.see(Event::Healed);
                Ok(())
            }
            Fault::Heal => Err(ActionError::NotCut),
            Fault::Rival(id) => self.rival(setup, id, out),
            Fault::Fail { process, .. } => {
                out.see(Event::Fault { process, fault: *fault });
                Ok(())
            }
            Fault::Flush(process) => {
                if !self.nodes[process.index()].log.flush() {
                    return Err(ActionError::Stable(process));
                }
                out.see(Event::Fault { process, fault: *fault });
                Ok(())
            }
            Fault::LoseLog(_)
            | Fault::SetBackLog { .. }
            | Fault::FailWrite(_)
            | Fault::UncertainWrite(_) => self.disk_fault(setup, fault, out),
            Fault::Deliver(_)
            | Fault::Delay { .. }
            | Fault::Fire { .. }
            | Fault::Advance(_)
            | Fault::Finish(_) => Err(ActionError::Order),
        }
    }

    fn disk_fault(
        &mut self,
        setup: &Setup,
        fault: &WorldFault,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        match *fault {
            Fault::LoseLog(process) => self.set_back(process, 0, fault, out),
            Fault::SetBackLog { process, records } => {
                self.set_back(process, records.into(), fault, out)
            }
            Fault::FailWrite(process) => {
                self.next_forced_record(process)?;
                out.see(Event::Fault { process, fault: *fault });
                self.crash(setup, process, out)
            }
            Fault::UncertainWrite(process) => {
                let record = self.next_forced_record(process)?.clone();
                out.see(wrote(process, &record, true));
                let node = &mut self.nodes[process.index()];
                node.log.force(record);

                // The record is durable, so the notes that follow it take effect even though the
                // writer sees an error.
                let after = node.running.iter().flat_map(|running| running.queue.iter().skip(1));
                for effect in after {
                    let Effect::Note(fact) = effect else { break };
                    out.see(Event::Noted { process, note: *fact });
                }

                out.see(Event::Fault { process, fault: *fault });
                self.crash(setup, process, out)
            }
            _ => Err(ActionError::Order),
        }
    }

    /// Checks that a message is in flight between two machines, where faults can affect it.
    fn check_remote(&self, setup: &Setup, id: MessageId) -> Result<(), ActionError> {
        let flight = self.network.flight(id).ok_or(ActionError::NotInFlight)?;
        if setup.is_local(flight.from, flight.to) {
            return Err(ActionError::Local);
        }
        Ok(())
    }

    fn crash(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let mut machine = setup.on_host_of(id).into_iter();
        if machine.all(|process| self.node(process).running.is_none()) {
            return Err(ActionError::DownAlready(id));
        }

        for process in setup.on_host_of(id) {
            let node = &mut self.nodes[process.index()];
            if node.running.take().is_some() {
                let lost_records = bounded(node.log.crash());
                out.see(Event::Crashed { process, lost_records });
            }
        }
        Ok(())
    }

    fn recover(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let mut machine = setup.on_host_of(id).into_iter();
        if machine.all(|process| self.node(process).running.is_some()) {
            return Err(ActionError::Up(id));
        }

        for process in setup.on_host_of(id) {
            let node = &mut self.nodes[process.index()];
            if node.running.is_none() {
                let cx = Context::new(setup, process);
                node.running = Some(Running::restart(cx, node.log.records(), out));

                let status = Status::unobserved(Status::RECOVERING);
                let was = node.status.outcome_status;
                node.status = status.clone();
                out.see(Event::Recovered { process });
                out.see(Event::Changed { process, status, was });

                self.plan(setup, process, out);
                self.settle(setup, process, out);
            }
        }
        Ok(())
    }

    /// Returns the record that a process is about to force.
    fn next_forced_record(&self, process: ProcessId) -> Result<&P::Record, ActionError> {
        match self.node(process).next_effect() {
            Some(Effect::Force(record)) => Ok(record),
            _ => Err(ActionError::NoForce(process)),
        }
    }

    /// Truncates the log of a crashed process to the length that a fault specifies.
    fn set_back(
        &mut self,
        process: ProcessId,
        records: usize,
        fault: &WorldFault,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let node = &mut self.nodes[process.index()];
        if node.running.is_some() {
            return Err(ActionError::Up(process));
        }
        if records >= node.log.records().len() {
            return Err(ActionError::ShortLog(process));
        }

        node.log.set_back(records);
        out.see(Event::Fault { process, fault: *fault });
        Ok(())
    }

    fn rival(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        out: &mut dyn Observer,
    ) -> Result<(), ActionError> {
        let node = &mut self.nodes[id.index()];
        if node.running.is_none() {
            return Err(ActionError::Down(id));
        }
        if node.rival != Rival::Absent {
            return Err(ActionError::Wanted(id));
        }

        if setup.last_reader() == Some(id) {
            node.rival = Rival::Wrote;
            out.see(Event::Fault { process: id, fault: Fault::Rival(id) });
            self.input(setup, id, Input::Start, out);
            return Ok(());
        }

        node.rival = Rival::Waiting;
        out.see(Event::RivalWaits { process: id });
        self.grant(setup, id, out);
        Ok(())
    }
}
