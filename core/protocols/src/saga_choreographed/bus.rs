//! The bus, which forwards events without buffering them. It stores and acknowledges only the
//! events that end the saga. All other events are acknowledged by the service that consumes them.

use alloc::vec;

use super::{
    BUS, Clause, Cx, Event, Message, Out, Record, SagaChoreographed, Wait, What, goes_through_bus,
    is_fanned_out, post,
};
use crate::protocol::{Decision, Input, Note, OutcomeStatus, ProcessSet, RoleMachine, Status};

/// The volatile state of the bus.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bus {
    ended: Option<Decision>,
    /// The step whose failure was fanned out.
    failed: Option<u8>,
    /// The services that have compensated since the failure.
    undone: ProcessSet,
}

impl RoleMachine<SagaChoreographed> for Bus {
    fn boot(_cx: Cx<'_>, log: &[Record], _out: &mut Out) -> Self {
        let ended = log.iter().find_map(|record| match record {
            Record::Ended(decision) => Some(*decision),
            _ => None,
        });
        Self { ended, failed: None, undone: ProcessSet::EMPTY }
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match input {
            Input::Message { message: Message::Event { event, again }, .. } => {
                let to = event.subscribers(cx);
                let services = to.without(ProcessSet::one(BUS));
                if goes_through_bus(cx) && !services.is_empty() {
                    out.cite(Clause::PassOn);
                    post(services, &Message::Event { event, again }, again, out);
                }
                if to.contains(BUS) {
                    self.consume(cx, event, out);
                }
            }
            Input::Message { message: Message::Receipt { event, by }, .. } => {
                out.cite(Clause::PassOn).send(event.source(), Message::Receipt { event, by });
            }
            _ => {}
        }
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.ended {
            None => ("OPEN", OutcomeStatus::Undecided),
            Some(Decision::Commit) => ("COMPLETED", OutcomeStatus::Decided(Decision::Commit)),
            Some(Decision::Abort) => ("ABORTED", OutcomeStatus::Decided(Decision::Abort)),
        };
        Status { state: state.into(), outcome_status, locks: false, facts: vec![] }
    }

    fn awaits(&self, _cx: Cx<'_>, _timer: Wait) -> ProcessSet {
        ProcessSet::EMPTY
    }
}

impl Bus {
    fn consume(&mut self, cx: Cx<'_>, event: Event, out: &mut Out) {
        if self.ended.is_some() {
            out.cite(Clause::AfterEnd);
            return receipt(event, out);
        }

        match event.what {
            What::Done => self.end(Decision::Commit, out),
            _ if is_fanned_out(cx) => return self.gather(event, out),
            _ => self.end(Decision::Abort, out),
        }
        receipt(event, out);
    }

    /// Collects the events that together end the saga. The bus does not log them, so they stay in
    /// their outboxes until the outcome is durable.
    fn gather(&mut self, event: Event, out: &mut Out) {
        if event.what == What::Failed {
            self.failed = Some(event.step);
        } else {
            self.undone.insert(event.source());
        }

        let Some(failed) = self.failed.filter(|step| self.undone.len() == u32::from(*step)) else {
            return out.ignore(Clause::Gather);
        };

        self.end(Decision::Abort, out);
        (0..failed).for_each(|step| receipt(Event::new(step, What::Undone), out));
        receipt(Event::new(failed, What::Failed), out);

        self.failed = None;
        self.undone = ProcessSet::EMPTY;
    }

    fn end(&mut self, decision: Decision, out: &mut Out) {
        out.cite(match decision {
            Decision::Commit => Clause::Completed,
            Decision::Abort => Clause::Compensated,
        });
        self.ended = Some(decision);
        // The record must be durable before the receipt is sent, because an acknowledged event is
        // never resent.
        out.force(Record::Ended(decision));
        out.note(Note::Ended { transaction: 0, decision });
    }
}

fn receipt(event: Event, out: &mut Out) {
    out.send(event.source(), Message::Receipt { event, by: BUS });
}
