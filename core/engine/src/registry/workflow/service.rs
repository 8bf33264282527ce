//! A service of a workflow, which executes tasks and remembers their effects.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{
    Fact, FactValue, Input, Note, OutcomeStatus, Status, Work, WorkOutcome,
};
use coordinator_workflow::{Change, FailureKind, Ledger, Role, TaskId, Workflow};

use super::{Call, Label, Message, Node, ORCHESTRATOR, Out, Part, Record, Reply};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Service {
    ledger: Ledger,
    /// The number of the latest call of each task that has taken effect, ordered by task.
    latest: Vec<(TaskId, u16)>,
    /// The calls whose local work is in progress. They are lost in a crash.
    working: Vec<Call>,
}

fn work_of(workflow: &Workflow, task: TaskId) -> Work {
    match &workflow.task(task).role {
        Role::Compensation(steps) => Work::Compensate(steps[0].0),
        _ => Work::Step(task.0),
    }
}

fn kind_of(workflow: &Workflow, call: Call) -> Option<FailureKind> {
    call.failure.map(|failure| workflow.task(call.task).failures[usize::from(failure)].kind)
}

impl Service {
    pub(super) fn step(&mut self, workflow: &Workflow, input: &Input<Message, u8>, out: &mut Out) {
        match *input {
            Input::Message { message: Message { call, .. }, .. } => {
                if let Some(kind @ (FailureKind::Refused | FailureKind::Failed)) =
                    kind_of(workflow, call)
                {
                    return self.fail(workflow, call, kind, out);
                }

                self.working.push(call);
                out.perform(work_of(workflow, call.task));
            }
            Input::Finished { work, outcome } => {
                let place =
                    self.working.iter().position(|call| work_of(workflow, call.task) == work);
                let Some(call) = place.map(|place| self.working.remove(place)) else { return };

                let call_without_failure = Call { failure: None, ..call };
                match outcome {
                    WorkOutcome::Refused => {
                        self.fail(workflow, call_without_failure, FailureKind::Refused, out);
                    }
                    WorkOutcome::Failed => {
                        self.fail(workflow, call_without_failure, FailureKind::Failed, out);
                    }
                    WorkOutcome::Done | WorkOutcome::ReadOnly => self.execute(workflow, call, out),
                }
            }
            Input::Start | Input::Timeout(_) => {}
        }
    }

    /// Replies with the call's failure, or else with the task's closest one. If the task has none,
    /// there is no reply.
    fn fail(&self, workflow: &Workflow, call: Call, kind: FailureKind, out: &mut Out) {
        let failures = (0..=u8::MAX).zip(&workflow.task(call.task).failures);
        let may_refuse = self.ledger.may_refuse(workflow, call.task);
        let replies = failures.filter(|(_, failure)| {
            !failure.kind.is_timeout() && (may_refuse || failure.kind != FailureKind::Refused)
        });
        let closest = replies
            .min_by_key(|(index, failure)| (Some(*index) != call.failure, failure.kind != kind));
        let Some((failure, details)) = closest else { return };

        let is_refused = details.kind == FailureKind::Refused;
        if is_refused && workflow.steps().contains(call.task) {
            out.note(Note::Refused { saga: 0, step: call.task.0 });
        }

        let reply = if is_refused { Reply::Refused } else { Reply::Failed };
        let call = Call { failure: Some(failure), ..call };
        out.send(ORCHESTRATOR, Message::reply(workflow, call, reply));
    }

    fn execute(&mut self, workflow: &Workflow, call: Call, out: &mut Out) {
        let task = call.task;
        let opposites = workflow.opposites(task);
        let overtakes =
            |&(other, number): &(TaskId, u16)| opposites.contains(other) && number > call.number;
        if self.latest.iter().any(overtakes) {
            // The orchestrator has made a newer call, so it no longer awaits this one.
            let call = Call { failure: None, ..call };
            return out.send(ORCHESTRATOR, Message::reply(workflow, call, Reply::Late));
        }

        let is_idempotent = workflow.task(task).idempotent != Some(false);
        let applied = Note::Applied { saga: 0, step: task.0 };
        let undone = |step: TaskId| Note::Compensated { saga: 0, step: step.0 };
        let is_spent =
            workflow.remembers_key(task) && self.latest.iter().any(|&(other, _)| other == task);
        let change = if is_spent { Change::Repeated } else { self.ledger.execute(workflow, task) };
        let notes = match change {
            Change::None => None,
            Change::Repeated if is_idempotent => Some(vec![]),
            Change::Repeated if !workflow.steps().contains(task) => {
                Some(opposites.iter().map(undone).collect())
            }
            Change::Applied | Change::Repeated => Some(vec![applied]),
            Change::Undid(steps) if steps.is_empty() => {
                Some(opposites.iter().map(|step| Note::Settled { saga: 0, step: step.0 }).collect())
            }
            Change::Undid(steps) => Some(steps.iter().map(undone).collect()),
            Change::HandedOver => Some(vec![Note::Parked { saga: 0 }]),
        };

        if let Some(notes) = notes {
            match self.latest.binary_search_by_key(&task, |&(other, _)| other) {
                Ok(place) => self.latest[place].1 = self.latest[place].1.max(call.number),
                Err(place) => self.latest.insert(place, (task, call.number)),
            }

            // Work in progress is lost in a crash, so the record omits it.
            let node = Node(Part::Service(Self { working: Vec::new(), ..self.clone() }));
            let suffix = if notes.is_empty() { " already done" } else { "" };
            out.force(Record { node, label: Label::of(workflow, call, suffix) });
            for note in notes {
                out.note(note);
            }
        }

        let has_failed = kind_of(workflow, call) == Some(FailureKind::FailedAfterEffect);
        let answer = workflow.look_up(task, self.ledger);
        let failure = if has_failed { call.failure } else { None };
        let call = Call { failure, answer, ..call };
        let reply = if has_failed { Reply::Failed } else { Reply::Done };
        out.send(ORCHESTRATOR, Message::reply(workflow, call, reply));
    }

    pub(super) fn status(&self, workflow: &Workflow) -> Status {
        let applied = self.ledger.applied(workflow);
        let fact = || Fact::new("applied", FactValue::Word(workflow.names(applied).into()));
        let (state, facts) =
            if applied.is_empty() { ("READY", vec![]) } else { ("APPLIED", vec![fact()]) };
        Status {
            state: state.into(),
            outcome_status: OutcomeStatus::NotInvolved,
            locks: false,
            facts,
        }
    }
}
