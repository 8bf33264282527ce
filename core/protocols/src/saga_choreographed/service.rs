//! A service, which consumes an event, executes or compensates its step, and publishes the next
//! event.

use alloc::vec;

use super::{
    Clause, Cx, Event, Message, Out, Record, SagaChoreographed, Wait, What, by_way_of, confirm,
    options::Mistake, publish,
};
use crate::protocol::{
    Input, Note, OutcomeStatus, ProcessSet, RoleMachine, Status, Timer, Work, WorkOutcome,
};

/// The volatile state of a service.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Service {
    /// The step that this service executes.
    step: u8,
    row: Row,
    now: Option<Job>,
    /// The outgoing event (Ri18 3.3.7), retained until every subscriber has sent a receipt.
    outbox: Option<Event>,
    /// The subscribers whose receipt is missing.
    owed: ProcessSet,
    /// The number of retransmissions, if they are limited.
    tries: u8,
}

/// The state of the step. It also serves as the inbox, because it implies which events were
/// consumed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Row {
    Empty,
    Done,
    Failed,
    Undone,
    Tombstone,
}

/// A local transaction that is running or waiting for a retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Job {
    work: Work,
    /// The triggering event, or `None` at the start of the saga.
    because: Option<Event>,
    /// The number of failures, capped at one more than the limit.
    failures: u8,
}

impl RoleMachine<SagaChoreographed> for Service {
    /// Ri18 3.3.7: resends the event in the outbox.
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let step = cx.me.0.saturating_sub(1);
        let mut this = Self {
            step,
            row: Row::Empty,
            now: None,
            outbox: None,
            owed: ProcessSet::EMPTY,
            tries: 0,
        };

        for record in log {
            let (row, event) = match record {
                Record::Did(event) if event.what == What::Undone => (Row::Undone, *event),
                Record::Did(event) => (Row::Done, *event),
                Record::Refused(event) => (Row::Failed, *event),
                Record::Tombstone(event) => (Row::Tombstone, *event),
                Record::Sent(event) => {
                    this.outbox = this.outbox.filter(|owed| owed != event);
                    continue;
                }
                Record::Ended(_) => continue,
            };
            this.row = row;
            this.outbox = if cx.config.makes(Mistake::NoOutbox) { None } else { Some(event) };
        }

        out.cite(Clause::Restart);
        if let Some(event) = this.outbox {
            this.owed = event.subscribers(cx);
            publish(cx, event, this.owed, true, out);
            out.arm(Wait::Receipt);
        }

        this
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match input {
            Input::Start if self.step == 0 => self.begin(Work::Step(0), None, out),
            Input::Message { message: Message::Event { event, .. }, .. } => {
                self.consume(cx, event, out);
            }
            Input::Message { message: Message::Receipt { event, by }, .. }
                if self.outbox == Some(event) =>
            {
                self.owed.remove(by);
                if self.owed.is_empty() {
                    out.cite(Clause::Delivered);
                    self.outbox = None;
                    self.tries = 0;
                    out.disarm(Wait::Receipt);
                    out.append(Record::Sent(event));
                }
            }
            Input::Finished { outcome, .. } => self.finish(cx, outcome, out),
            Input::Timeout(Timer { kind: Wait::Retry, .. }) => {
                if let Some(Job { work, .. }) = self.now {
                    out.cite(Clause::Retry);
                    out.perform(work);
                }
            }
            Input::Timeout(timer @ Timer { kind: Wait::Receipt, .. }) => self.relay(cx, timer, out),
            _ => {}
        }
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let state = match (self.now, self.row) {
            (Some(_), _) => "WORKING",
            (None, Row::Empty) => "IDLE",
            (None, Row::Done) => "DONE",
            (None, Row::Failed) => "FAILED",
            (None, Row::Undone) => "COMPENSATED",
            (None, Row::Tombstone) => "TOMBSTONE",
        };
        let outcome_status = OutcomeStatus::Undecided;
        Status { state: state.into(), outcome_status, locks: self.now.is_some(), facts: vec![] }
    }

    fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match self.outbox {
            Some(_) if timer == Wait::Receipt => self.owed.union(by_way_of(cx, self.owed)),
            _ => ProcessSet::EMPTY,
        }
    }
}

impl Service {
    /// Ri18 4.2.1 and 3.3.6: handles an event once. A duplicate only gets another receipt.
    fn consume(&mut self, cx: Cx<'_>, event: Event, out: &mut Out) {
        if self.now.is_some() {
            // The service is busy. Without a receipt, the event will be resent.
            return out.ignore(Clause::Busy);
        }

        let has_no_inbox = cx.config.makes(Mistake::NoInbox);
        match (event.what, self.row) {
            (What::Done, Row::Empty) => self.begin(Work::Step(self.step), Some(event), out),
            (What::Failed | What::Undone, Row::Done) => {
                self.begin(Work::Compensate(self.step), Some(event), out);
            }
            (What::Cancelled, Row::Empty) => {
                out.cite(Clause::Tombstone);
                let failed = Event::new(self.step, What::Failed);
                out.force(Record::Tombstone(failed));
                out.note(Note::Settled { saga: 0, step: self.step });
                self.row = Row::Tombstone;

                confirm(cx, event, out);
                self.publish_from_outbox(cx, failed, out);
            }
            (What::Done, Row::Done | Row::Failed | Row::Undone) if has_no_inbox => {
                self.begin(Work::Step(self.step), Some(event), out.cite(Clause::Repeat));
            }
            (What::Failed | What::Undone, Row::Undone) if has_no_inbox => {
                self.begin(Work::Compensate(self.step), Some(event), out.cite(Clause::Repeat));
            }
            _ => confirm(cx, event, out.cite(Clause::Repeat)),
        }
    }

    fn begin(&mut self, work: Work, because: Option<Event>, out: &mut Out) {
        out.cite(clause_of(work));
        self.now = Some(Job { work, because, failures: 0 });
        out.perform(work);
    }

    fn finish(&mut self, cx: Cx<'_>, outcome: WorkOutcome, out: &mut Out) {
        let Some(job) = self.now.take() else {
            return;
        };

        let retries = cx.config.retries;
        let is_step = matches!(job.work, Work::Step(_));
        match outcome {
            WorkOutcome::Done | WorkOutcome::ReadOnly => self.commit(cx, job, out),
            WorkOutcome::Refused if is_step => self.refuse(cx, job, out),
            WorkOutcome::Failed if is_step && job.failures >= retries => self.refuse(cx, job, out),
            WorkOutcome::Failed | WorkOutcome::Refused => {
                out.cite(Clause::Retry);
                out.arm(Timer { kind: Wait::Retry, attempt: job.failures });
                let failures = job.failures.saturating_add(1).min(retries + 1);
                self.now = Some(Job { failures, ..job });
            }
        }
    }

    /// Ri18 3.3.7: effect, inbox and outbox are one local transaction.
    fn commit(&mut self, cx: Cx<'_>, job: Job, out: &mut Out) {
        out.cite(clause_of(job.work));
        let step = self.step;
        let event = if matches!(job.work, Work::Compensate(_)) {
            self.row = Row::Undone;
            let event = Event::new(step, What::Undone);
            out.force(Record::Did(event));
            out.note(Note::Compensated { saga: 0, step });
            event
        } else {
            self.row = Row::Done;
            let event = Event::new(step, What::Done);
            out.force(Record::Did(event));
            out.note(Note::Applied { saga: 0, step });
            event
        };

        self.answer(cx, job, event, out);
    }

    /// GS87 4, backward recovery: refuses the step, and publishes the event that triggers earlier
    /// compensations.
    fn refuse(&mut self, cx: Cx<'_>, job: Job, out: &mut Out) {
        out.cite(Clause::Refuse);
        let event = Event::new(self.step, What::Failed);
        self.row = Row::Failed;
        out.force(Record::Refused(event));
        out.note(Note::Refused { saga: 0, step: self.step });
        self.answer(cx, job, event, out);
    }

    fn answer(&mut self, cx: Cx<'_>, job: Job, event: Event, out: &mut Out) {
        if let Some(consumed) = job.because {
            confirm(cx, consumed, out);
        }
        self.publish_from_outbox(cx, event, out);
    }

    fn publish_from_outbox(&mut self, cx: Cx<'_>, event: Event, out: &mut Out) {
        self.outbox = Some(event);
        self.owed = event.subscribers(cx);
        self.tries = 0;
        publish(cx, event, self.owed, false, out);
        out.arm(Wait::Receipt);
    }

    /// Resends the outgoing event, or cancels the next step if its service stays silent. The
    /// rollback starts only after that service has handled the cancellation, because it may have
    /// executed its step.
    fn relay(&mut self, cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        let Some(event) = self.outbox else {
            return;
        };

        let limit = cx.config.stuck;
        let waits = event.what == What::Done && !event.is_last(cx);
        if waits && limit != 0 {
            self.tries += 1;
            if self.tries >= limit {
                out.cite(Clause::Cancel);
                let cancelled = Event::new(self.step + 1, What::Cancelled);
                return self.publish_from_outbox(cx, cancelled, out);
            }
        }

        out.cite(Clause::Resend);
        publish(cx, event, self.owed, true, out);
        out.arm(timer.again());
    }
}

/// Returns the clause under which a service does some work.
const fn clause_of(work: Work) -> Clause {
    match work {
        Work::Compensate(_) => Clause::Undo,
        Work::Step(_) | Work::Prepare => Clause::Step,
    }
}
