//! Reports what an orchestrator has requested, and what has become of each request.

use alloc::{string::String, vec::Vec};

use coordinator_protocols::{
    protocol::Phase,
    vocabulary::saga::{Answer, COMPENSATING, Call, EXECUTING, SagaMessage},
};

use super::{Backward, Forward, Row, SagaProgress};
use crate::{
    analysis::workflow_progress::called,
    event::{Event, MessageId},
    program::SetupExt,
    trace::Trace,
};

/// The requests for a step and for its compensation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanStep {
    /// The request to execute the step.
    pub forward: Request,
    /// The request to compensate the step.
    pub backward: Request,
    /// Whether a built-in saga must roll back and this step may have taken effect.
    pub needs_compensation: bool,
}

/// A command of an orchestrator, with all of its attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// The name to show, or `None` if a workflow defines no such command.
    pub label: Option<String>,
    /// The number of times that the orchestrator sent the command.
    pub attempts: u32,
    /// The reply to the latest attempt, if it arrived while the orchestrator was waiting for it.
    /// The replies of a user's saga have no known meaning, so for those this is what the service
    /// has reported to observers.
    pub reply: Option<Reply>,
    /// Whether this is the last command that the orchestrator sent.
    pub is_latest: bool,
}

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The request succeeded.
    Done,
    /// The request will never succeed.
    Refused,
    /// The attempt failed, but another may succeed.
    Failed,
    /// Another saga holds the data.
    Busy,
}

/// The position of a step in the plan, and whether a request is for its compensation.
type Slot = (usize, bool);

impl SagaProgress {
    /// Returns the requests for each of the rows. `cursor` must be the one at which the progress
    /// was computed.
    pub fn plan(&self, trace: &Trace, cursor: u32) -> Vec<PlanStep> {
        let steps = (0..).zip(&self.rows).map(|(step, row)| PlanStep::new(trace, step, row));
        let mut plan: Vec<_> = steps.collect();
        let mut latest: Vec<Slot> = Vec::new();
        let mut is_waiting = false;
        let mut rolls_back = false;

        for event in trace.events_until(cursor) {
            match event {
                // An orchestrator ignores replies once it has ended, parked or forgotten its saga.
                Event::Changed { process, status, .. } if *process == self.leader => {
                    is_waiting = matches!(&*status.state, EXECUTING | COMPENSATING);
                    rolls_back |= status.state == COMPENSATING;
                }
                Event::Sent { from, name, .. } if *from == self.leader => {
                    latest = self.slots(trace, event);
                    for slot in &latest {
                        plan[slot.0].side(slot.1).send(trace, name);
                    }
                }
                Event::Received { message, process } if *process == self.leader && is_waiting => {
                    if let Some((slot, reply)) = reply(trace, *message)
                        && latest.contains(&slot)
                    {
                        plan[slot.0].side(slot.1).receive(reply);
                        rolls_back |= reply == Reply::Refused;
                    }
                }
                _ => {}
            }
        }

        for slot in latest {
            plan[slot.0].side(slot.1).is_latest = true;
        }

        if trace.setup.is_built_in() {
            for PlanStep { forward, needs_compensation, .. } in &mut plan {
                *needs_compensation =
                    rolls_back && forward.attempts > 0 && forward.reply != Some(Reply::Refused);
            }
        } else {
            plan.iter_mut().zip(&self.rows).for_each(|(step, row)| step.observe(row));
        }

        plan
    }

    /// Returns the requests that a message of the orchestrator makes. One task of a workflow can
    /// undo several steps.
    fn slots(&self, trace: &Trace, sent: &Event) -> Vec<Slot> {
        if let Some(workflow) = trace.setup.workflow() {
            let Some(task) = called(trace, sent) else { return Vec::new() };
            let steps = workflow.task_ids().filter(|id| workflow.steps().contains(*id));
            let asked = steps.enumerate().filter(|(_, step)| {
                *step == task
                    || (!workflow.steps().contains(task)
                        && workflow.opposites(task).contains(*step))
            });
            return asked.map(|(place, step)| (place, step != task)).collect();
        }

        let Event::Sent { to, phase: phase @ (Phase::Forward | Phase::Compensation), .. } = sent
        else {
            return Vec::new();
        };
        let place = self.rows.iter().position(|row| row.service == *to);
        place.map(|place| (place, *phase == Phase::Compensation)).into_iter().collect()
    }
}

fn reply(trace: &Trace, message: MessageId) -> Option<(Slot, Reply)> {
    let name = &trace.messages[message.index()].name;
    let SagaMessage::Reply(call, answer) = trace.setup.saga_message(name)? else { return None };
    let slot = match call {
        Call::Step(step) => (step.into(), false),
        Call::Compensation(step) => (step.into(), true),
        Call::Unlock => return None,
    };
    let reply = match answer {
        Answer::Done => Reply::Done,
        Answer::Refused => Reply::Refused,
        Answer::Busy => Reply::Busy,
        Answer::Failed | Answer::Cancelled => Reply::Failed,
    };
    Some((slot, reply))
}

impl PlanStep {
    fn new(trace: &Trace, step: u8, row: &Row) -> Self {
        let setup = &trace.setup;
        let labels = match setup.workflow() {
            Some(workflow) => {
                let mut steps = workflow.task_ids().filter(|it| workflow.steps().contains(*it));
                let task = steps.nth(step.into());
                let has_compensation = task.is_some_and(|it| !workflow.opposites(it).is_empty());
                [
                    Some(row.name.as_ref().into()),
                    has_compensation.then(|| row.compensation.as_ref().into()),
                ]
            }
            None if setup.is_built_in() => {
                [Call::Step(step), Call::Compensation(step)].map(|it| Some(it.label(setup)))
            }
            None => [Some(setup.step_label("Step", step)), Some(setup.step_label("Undo", step))],
        };

        let [forward, backward] = labels.map(|label| Request { label, ..Request::default() });
        Self { forward, backward, needs_compensation: false }
    }

    const fn side(&mut self, undoes: bool) -> &mut Request {
        if undoes { &mut self.backward } else { &mut self.forward }
    }

    /// Takes the results from what the service has reported to observers.
    const fn observe(&mut self, row: &Row) {
        self.forward.reply = match row.forward {
            Forward::Done(_) => Some(Reply::Done),
            Forward::Refused => Some(Reply::Refused),
            Forward::Waiting | Forward::Asked => None,
        };
        self.backward.reply = match row.backward {
            Backward::Done(_) | Backward::Nothing => Some(Reply::Done),
            Backward::Waiting | Backward::Asked => None,
        };
    }
}

impl Request {
    fn send(&mut self, trace: &Trace, name: &str) {
        if self.attempts == 0 {
            self.label = Some(trace.setup.message_label(name).into_owned());
        }
        // A user's saga may send different messages about one step, and those are not attempts.
        if self.label.as_deref() == Some(&trace.setup.message_label(name)) {
            self.attempts += 1;
            self.reply = None;
        }
    }

    /// Records a reply. After a final one, the orchestrator has moved on and ignores the rest.
    const fn receive(&mut self, reply: Reply) {
        if !matches!(self.reply, Some(Reply::Done | Reply::Refused)) {
            self.reply = Some(reply);
        }
    }
}
