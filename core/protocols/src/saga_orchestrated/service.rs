//! A service, which executes or compensates one step of each saga, using local transactions.

use alloc::{vec, vec::Vec};

use super::{
    Body, Call, Clause, Cx, Direction, Message, Out, Record, SagaOrchestrated, Wait,
    options::{Business, Mistake},
    orchestrator_of,
    shop::{Answer, Shop},
};
use crate::{
    protocol::{
        Fact, FactValue, Input, Note, OutcomeStatus, ProcessSet, RoleMachine, Status, Work,
        WorkOutcome,
    },
    vocabulary::saga::STEP_FACTS,
};

/// The volatile state of a service.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Service {
    /// The state of this service's step in each saga.
    rows: Vec<Row>,
    /// The running local transaction. Only one runs at a time.
    now: Option<Call>,
    /// The queued commands, without duplicates.
    waiting: Vec<Call>,
    shop: Shop,
}

/// The idempotency record of a step in a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Row {
    Empty,
    Executed,
    Refused,
    Undone,
    /// Compensated before it was executed (Seata: `SUSPENDED`).
    Tombstone,
}

impl RoleMachine<SagaOrchestrated> for Service {
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        out.cite(Clause::Recover);
        let sagas = usize::from(cx.config.sagas);
        let mut this =
            Self { rows: vec![Row::Empty; sagas], now: None, waiting: vec![], shop: Shop::of(cx) };

        for record in log {
            match record {
                Record::Did(call) => {
                    this.shop.change(*call);
                    this.remember(*call);
                }
                Record::Effect(call) => this.shop.change(*call),
                Record::Key(call) => this.remember(*call),
                Record::Refused(call) => this.set_row(*call, Row::Refused),
                Record::Tombstone(call) => this.set_row(*call, Row::Tombstone),
                _ => {}
            }
        }

        this
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match input {
            Input::Message { message: Message { call, body: Body::Command }, .. } => {
                self.receive(cx, call, out);
            }
            Input::Finished { outcome, .. } => self.finish(cx, outcome, out),
            _ => return,
        }

        while self.now.is_none() && !self.waiting.is_empty() {
            let call = self.waiting.remove(0);
            self.serve(cx, call, out);
        }
    }

    fn status(&self, cx: Cx<'_>) -> Status {
        let mut facts = vec![];
        let mut state = if self.now.is_some() { "WORKING" } else { "IDLE" };
        if let [row] = self.rows[..] {
            state = if self.now.is_some() { state } else { row.name() };
        } else {
            let names = STEP_FACTS.into_iter().zip(&self.rows);
            facts.extend(
                names.map(|(name, row)| Fact::new(name, FactValue::Word(row.name().into()))),
            );
        }

        if cx.config.business == Business::Checkout {
            facts.extend(self.shop.facts(cx));
        }

        Status {
            state: state.into(),
            outcome_status: OutcomeStatus::Undecided,
            locks: self.now.is_some(),
            facts,
        }
    }

    fn awaits(&self, _cx: Cx<'_>, _timer: Wait) -> ProcessSet {
        ProcessSet::EMPTY
    }
}

impl Service {
    /// Serves a command, or queues it behind the running local transaction.
    fn receive(&mut self, cx: Cx<'_>, call: Call, out: &mut Out) {
        let Some(running) = self.now else {
            return self.serve(cx, call, out);
        };

        let undoes_running = call.direction == Direction::Backward && running == call.forward();
        out.cite(if undoes_running { Clause::UndoDuringStep } else { Clause::Queue });
        if undoes_running && cx.config.makes(Mistake::UndoOvertakesWork) {
            return self.empty_rollback(cx, call, out);
        }

        let known = running == call && !cx.config.makes(Mistake::NoKeys);
        if !known && !self.waiting.contains(&call) {
            self.waiting.push(call);
        }
    }

    /// Carries out a command, or answers a repeated one from its row (Ri18 3.3.6).
    fn serve(&mut self, cx: Cx<'_>, call: Call, out: &mut Out) {
        let without_keys = cx.config.makes(Mistake::NoKeys);
        match (call.direction, self.row(call)) {
            (Direction::Forward, Row::Empty) => self.begin(cx, call, out),
            (Direction::Forward, Row::Undone | Row::Tombstone) => {
                out.cite(Clause::StepAfterUndo);
                if without_keys {
                    self.begin(cx, call, out);
                } else if cx.config.makes(Mistake::UndoneSaysDone) {
                    reply_again(call, Body::Done, out);
                } else {
                    reply_again(call, Body::Refused, out);
                }
            }
            (Direction::Forward, _) if without_keys => {
                self.begin(cx, call, out.cite(Clause::Repeat));
            }
            (Direction::Backward, Row::Undone) if without_keys => {
                self.work(call, out.cite(Clause::Repeat));
            }
            (Direction::Forward, Row::Refused) => {
                reply_again(call, Body::Refused, out.cite(Clause::Repeat));
            }
            (Direction::Forward, Row::Executed) | (Direction::Backward, Row::Undone) => {
                reply_again(call, Body::Done, out.cite(Clause::Repeat));
            }
            // Without a direction in the idempotency key, the compensation is mistaken for a retry
            // of the step.
            (Direction::Backward, Row::Executed) if cx.config.makes(Mistake::NoDirectionInKey) => {
                out.cite(Clause::Undo);
                out.note(Note::Settled { saga: call.saga, step: call.step });
                reply_again(call, Body::Done, out);
            }
            (Direction::Backward, Row::Executed) => self.work(call, out),
            (Direction::Backward, Row::Empty) => {
                self.empty_rollback(cx, call, out.cite(Clause::UndoBeforeStep));
            }
            (Direction::Backward, Row::Refused | Row::Tombstone) => {
                reply_again(call, Body::Done, out.cite(Clause::NothingToUndo));
            }
            (Direction::Release, _) if self.shop.is_locked_by(call.saga) => {
                self.commit(cx, call, out);
            }
            (Direction::Release, _) => reply_again(call, Body::Done, out.cite(Clause::Unlock)),
        }
    }

    /// Begins a step if the business rules allow it.
    fn begin(&mut self, cx: Cx<'_>, call: Call, out: &mut Out) {
        let answer = self.shop.asked(cx, call);
        if let Answer::Busy = answer {
            out.cite(Clause::Busy);
            return reply(call, Body::Busy, out);
        }

        if self.shop.is_shared() {
            out.note(Note::Read { transaction: call.saga, key: 0, of: self.shop.writer() });
        }

        match answer {
            Answer::Refused => self.refuse(call, out),
            Answer::Admitted | Answer::Busy => self.work(call, out),
        }
    }

    fn work(&mut self, call: Call, out: &mut Out) {
        out.cite(clause_of(call));
        self.now = Some(call);
        out.perform(match call.direction {
            Direction::Backward => Work::Compensate(call.step),
            Direction::Forward | Direction::Release => Work::Step(call.step),
        });
    }

    fn finish(&mut self, cx: Cx<'_>, outcome: WorkOutcome, out: &mut Out) {
        let Some(call) = self.now.take() else {
            return;
        };

        let may_refuse = call.direction == Direction::Forward && !cx.config.is_retriable(call.step);
        match outcome {
            WorkOutcome::Done | WorkOutcome::ReadOnly => self.commit(cx, call, out),
            WorkOutcome::Refused if may_refuse => self.refuse(call, out),
            WorkOutcome::Refused | WorkOutcome::Failed => {
                reply(call, Body::Failed, out.cite(Clause::Fail));
            }
        }
    }

    /// Writes the effect and its key in one local transaction (Ri18 3.3.6).
    fn commit(&mut self, cx: Cx<'_>, call: Call, out: &mut Out) {
        out.cite(clause_of(call));
        let key_apart = cx.config.makes(Mistake::KeyAfterEffect);
        out.force(if key_apart { Record::Effect(call) } else { Record::Did(call) });

        let Call { saga, step, .. } = call;
        match call.direction {
            Direction::Forward => out.note(Note::Applied { saga, step }),
            Direction::Backward => out.note(Note::Compensated { saga, step }),
            Direction::Release => out.note(Note::Unmarked { saga, step }),
        }
        if call.direction == Direction::Forward && self.shop.is_shared() && cx.config.has_lock() {
            out.note(Note::Marked { saga, step });
        }
        if call.direction != Direction::Release && self.shop.is_shared() {
            out.note(Note::Wrote { transaction: saga, key: 0 });
        }

        if key_apart {
            out.force(Record::Key(call));
        }

        self.shop.change(call);
        self.remember(call);
        reply(call, Body::Done, out);
    }

    fn refuse(&mut self, call: Call, out: &mut Out) {
        out.cite(Clause::Refuse);
        out.force(Record::Refused(call));
        out.note(Note::Refused { saga: call.saga, step: call.step });
        self.set_row(call, Row::Refused);
        reply(call, Body::Refused, out);
    }

    /// Empty rollback (Seata): with nothing to undo, writes a tombstone so that a late step has no
    /// effect.
    fn empty_rollback(&mut self, cx: Cx<'_>, call: Call, out: &mut Out) {
        if !cx.config.makes(Mistake::NoTombstone) {
            out.force(Record::Tombstone(call.forward()));
            self.set_row(call, Row::Tombstone);
        }
        out.note(Note::Settled { saga: call.saga, step: call.step });
        reply(call, Body::Done, out);
    }

    fn remember(&mut self, call: Call) {
        match call.direction {
            Direction::Forward => self.set_row(call, Row::Executed),
            Direction::Backward => self.set_row(call, Row::Undone),
            Direction::Release => {}
        }
    }

    fn row(&self, call: Call) -> Row {
        self.rows.get(usize::from(call.saga)).copied().unwrap_or(Row::Empty)
    }

    fn set_row(&mut self, call: Call, row: Row) {
        if let Some(own) = self.rows.get_mut(usize::from(call.saga)) {
            *own = row;
        }
    }
}

impl Row {
    const fn name(self) -> &'static str {
        match self {
            Self::Empty => "IDLE",
            Self::Executed => "DONE",
            Self::Refused => "REFUSED",
            Self::Undone => "COMPENSATED",
            Self::Tombstone => "TOMBSTONE",
        }
    }
}

/// Returns the clause under which a service carries out a command.
const fn clause_of(call: Call) -> Clause {
    match call.direction {
        Direction::Forward => Clause::Step,
        Direction::Backward => Clause::Undo,
        Direction::Release => Clause::Unlock,
    }
}

fn reply(call: Call, body: Body, out: &mut Out) {
    out.send(orchestrator_of(call.saga), Message { call, body });
}

/// Answers from the record of an earlier answer.
fn reply_again(call: Call, body: Body, out: &mut Out) {
    out.repeat(ProcessSet::one(orchestrator_of(call.saga)), &Message { call, body });
}
