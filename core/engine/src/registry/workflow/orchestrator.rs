//! The orchestrator of a workflow, which saves its whole state before it calls a service. A plain
//! function saves nothing.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_protocols::protocol::{
    Decision, Fact, FactValue, Input, Note, OutcomeStatus, Status,
};
use coordinator_workflow::{
    Completion, Ending, Event, Execution, Failure, Interruption, StateId, TaskId, TaskSet, Workflow,
};

use super::{Call, Label, Message, Node, Out, Part, Record, service_of};
use crate::program::Plan;

/// The number of choices that one input may lead to. An execution that needs more is left waiting.
const MAX_CHOICES: usize = 1_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Orchestrator {
    execution: Option<Execution>,
    /// The calls whose replies are awaited.
    calls: Vec<Call>,
    next_number: u16,
    /// The attempts so far at each task, counted only as far as the scenario prescribes failures.
    attempts: Vec<(TaskId, u16)>,
    /// The visits so far to each choice, counted only until the scenario prescribes no more
    /// branches.
    visits: Vec<(StateId, u16)>,
}

/// Returns a counter's value and increments it, unless that would exceed `limit`.
fn count<K: PartialEq>(counters: &mut Vec<(K, u16)>, key: K, limit: usize) -> u16 {
    let place = counters.iter().position(|(counted, _)| *counted == key);
    let value = place.map_or(0, |place| counters[place].1);
    match place {
        _ if usize::from(value) >= limit => {}
        Some(place) => counters[place].1 = value.saturating_add(1),
        None => counters.push((key, 1)),
    }
    value
}

/// Returns the index of a task's first timeout, or `None` if it waits forever.
fn timeout_of(workflow: &Workflow, task: TaskId) -> Option<u8> {
    let mut failures = (0..=u8::MAX).zip(&workflow.task(task).failures);
    failures
        .find(|(_, failure)| failure.kind.is_timeout() && failure.error.is_some())
        .map(|(index, _)| index)
}

impl Orchestrator {
    /// Repeats the calls in progress after a restart.
    pub(super) fn resume(&self, plan: &Plan, out: &mut Out) {
        for call in &self.calls {
            send(&plan.workflow, *call, true, out);
        }
        self.interruptions(plan).into_iter().for_each(|timer| out.arm(timer));
    }

    pub(super) fn step(&mut self, plan: &Plan, input: &Input<Message, u8>, out: &mut Out) {
        let workflow = &plan.workflow;
        let armed = self.interruptions(plan);
        let mut events = Vec::new();

        let finished = match (input, &mut self.execution) {
            (Input::Start, None) => {
                self.execution = Some(Execution::start(workflow, &mut events));
                None
            }
            (Input::Message { message: Message { call, .. }, .. }, _) => {
                if self.calls.iter().all(|awaited| awaited.number != call.number) {
                    return;
                }
                Some(*call)
            }
            (Input::Timeout(timer), Some(execution)) => {
                let mut all = Interruption::ALL.into_iter();
                if let Some(interruption) = all.find(|kind| plan.timer_of(*kind) == timer.kind) {
                    execution.interrupt(workflow, interruption, &mut events);
                }
                let call = self.calls.iter().find(|call| call.task.0 == timer.kind);
                call.map(|call| timed_out(workflow, *call))
            }
            _ => return,
        };

        if let (Some(call), Some(execution)) = (finished, &mut self.execution) {
            events.push(Event::Abandoned(call.task));
            execution.finish(workflow, call.task, call.failure, &mut events);
        }
        self.choose(plan, finished.and_then(|call| call.answer), &mut events);

        let requests = self.follow(plan, &events, finished, out);
        self.save(workflow, &requests, out);
        for (call, again) in requests {
            send(workflow, call, again, out);
        }

        let possible = self.interruptions(plan);
        armed.iter().filter(|timer| !possible.contains(timer)).for_each(|timer| out.disarm(*timer));
        possible.iter().filter(|timer| !armed.contains(timer)).for_each(|timer| out.arm(*timer));
    }

    /// Returns the timers of the interruptions that can happen now.
    fn interruptions(&self, plan: &Plan) -> Vec<u8> {
        Interruption::ALL
            .into_iter()
            .filter(|interruption| self.is_possible(plan, *interruption))
            .map(|interruption| plan.timer_of(interruption))
            .collect()
    }

    fn is_possible(&self, plan: &Plan, interruption: Interruption) -> bool {
        let is_excluded = match interruption {
            Interruption::Cancellation => plan.decisions.never_cancels,
            Interruption::Deadline => plan.workflow.is_crash(interruption),
        };
        !is_excluded
            && self
                .execution
                .as_ref()
                .is_some_and(|execution| execution.may_interrupt(&plan.workflow, interruption))
    }

    /// Takes the prescribed branch of each pending choice, or else the default one. A lookup's
    /// answer overrides both.
    fn choose(&mut self, plan: &Plan, mut answer: Option<u8>, events: &mut Vec<Event>) {
        let Some(execution) = &mut self.execution else { return };
        for _ in 0..MAX_CHOICES {
            let Some((state, possible)) = execution.choice() else { return };

            let mut prescribed =
                plan.decisions.choices.iter().filter(|(choice, _)| *choice == state);
            let visit = count(&mut self.visits, state, prescribed.clone().count().max(1));
            let prescribed = prescribed.nth(visit.into()).map(|(_, branch)| *branch);

            let is_offered = |branch: &u8| possible.contains(branch);
            let given = answer.take().filter(is_offered).or_else(|| prescribed.filter(is_offered));
            let branch = given.or_else(|| execution.default_branch(&plan.workflow, visit == 0));

            execution.choose(&plan.workflow, branch.unwrap_or_default(), events);
        }
    }

    /// Updates the awaited calls, and returns the new requests, each with whether it is a retry.
    fn follow(
        &mut self,
        plan: &Plan,
        events: &[Event],
        finished: Option<Call>,
        out: &mut Out,
    ) -> Vec<(Call, bool)> {
        let mut requests = Vec::new();
        for event in events {
            match *event {
                Event::Abandoned(task) => {
                    self.calls.retain(|call| call.task != task);
                    out.disarm(task.0);
                }
                Event::Called(task) => {
                    let caller = plan.workflow.caller(task);
                    let is_retry = |other: &Event| matches!(other, Event::Retried { state, .. } if *state == caller);
                    let retried = if events.iter().any(is_retry) { finished } else { None };
                    let number = retried.map_or(self.next_number, |call| call.number);
                    self.next_number = self.next_number.max(number.saturating_add(1));

                    let prescribed =
                        plan.decisions.failures.iter().filter(|failure| failure.0 == task);
                    let limit =
                        prescribed.map(|failure| usize::from(failure.1) + 1).max().unwrap_or(0);
                    let failure = plan.failure(task, count(&mut self.attempts, task, limit));

                    let line = self
                        .execution
                        .as_ref()
                        .map(|execution| execution.line_of(&plan.workflow, task));
                    let line = line.unwrap_or_default();
                    let call = Call { task, number, failure, line, answer: None };
                    self.calls.push(call);
                    requests.push((call, retried.is_some()));
                }
                Event::Entered(_) | Event::Retried { .. } => {}
            }
        }
        requests
    }

    /// Writes the state, and reports the outcome if the execution has ended.
    fn save(&self, workflow: &Workflow, requests: &[(Call, bool)], out: &mut Out) {
        let Some(execution) = &self.execution else { return };

        let called: TaskSet = requests.iter().map(|(call, _)| call.task).collect();
        let first = requests.iter().map(|(call, _)| *call).min_by_key(|call| call.task);
        let label = match (first, self.decision(workflow)) {
            (_, Some(Decision::Commit)) => Label("completed".into(), 0),
            (_, Some(Decision::Abort)) => Label("failed".into(), 0),
            (Some(first), None) => Label(format!("call {}", workflow.names(called)), first.line),
            (None, None) => Label("progress".into(), 0),
        };
        if workflow.reactions().is_none_or(|reactions| reactions.is_durable) {
            out.force(Record { node: Node(Part::Orchestrator(self.clone().into())), label });
        }

        if let Some(decision) = self.decision(workflow) {
            // The monitor cannot see choices, so it is told which steps the saga must and must not
            // have.
            let Completion { required, replaced } =
                execution.completion(workflow).unwrap_or_default();
            required.iter().for_each(|step| out.note(Note::Marked { saga: 0, step: step.0 }));
            replaced.iter().for_each(|step| out.note(Note::Unmarked { saga: 0, step: step.0 }));
            // A workflow has one saga, so that field holds the limit, which is 0 for a replaced
            // step.
            for &(step, limit) in execution.limits(workflow) {
                out.note(Note::Unmarked { saga: limit, step: step.0 });
            }
            out.note(Note::Ended { transaction: 0, decision });
        }
    }

    fn decision(&self, workflow: &Workflow) -> Option<Decision> {
        let execution = self.execution.as_ref()?;
        execution.ending().filter(|ending| *ending != Ending::Endless)?;
        Some(if execution.completion(workflow).is_some() {
            Decision::Commit
        } else {
            Decision::Abort
        })
    }

    pub(super) fn status(&self, workflow: &Workflow) -> Status {
        let decision = self.decision(workflow);
        let calls: TaskSet = self.calls.iter().map(|call| call.task).collect();
        let state = match decision {
            Some(Decision::Commit) => "SUCCEEDED",
            Some(Decision::Abort) => "FAILED",
            None if calls.iter().all(|task| workflow.is_forward(task)) => "RUNNING",
            None => "COMPENSATING",
        };

        let word = |name, text: String| vec![Fact::new(name, FactValue::Word(text.into()))];
        let facts = if self.execution.as_ref().is_some_and(Execution::has_left_recording) {
            word("stopped", "this run was not recorded".into())
        } else if calls.is_empty() {
            Vec::new()
        } else {
            word("waiting for", workflow.names(calls))
        };

        Status {
            state: state.into(),
            outcome_status: decision.map_or(OutcomeStatus::Undecided, OutcomeStatus::Decided),
            locks: false,
            facts,
        }
    }
}

/// Returns the call with the failure that its timeout raises.
fn timed_out(workflow: &Workflow, call: Call) -> Call {
    let is_timeout = |failure: &u8| {
        let failure = &workflow.task(call.task).failures[usize::from(*failure)];
        failure.kind.is_timeout() && failure.error.is_some()
    };
    let failure = call.failure.filter(is_timeout).or_else(|| timeout_of(workflow, call.task));
    Call { failure, ..call }
}

fn send(workflow: &Workflow, call: Call, again: bool, out: &mut Out) {
    let to = service_of(workflow, call.task);
    let request = Message::request(workflow, call);
    if again {
        out.repeat([to].into_iter().collect(), &request);
    } else {
        out.send(to, request);
    }

    let failure = call.failure.map(|index| &workflow.task(call.task).failures[usize::from(index)]);
    if timeout_of(workflow, call.task).is_some() && !failure.is_some_and(Failure::hangs) {
        out.arm(call.task.0);
    }
}
