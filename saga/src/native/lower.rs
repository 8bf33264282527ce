//! Translates a saga file into states.
//!
//! The steps are the lanes of one parallel state. An error in any of them leads to the rollback,
//! unless the pivot may have taken effect. In that case, or if a compensation fails, the saga hands
//! over or fails.

use coordinator_workflow::{
    Branch, Catcher, Definition, Errors, Failure, FailureKind, Guard, Interrupt, Kind, Lane,
    Retrier, Role, Scope, State, StateId, Task, TaskId,
};

use super::{Call, MAX_RETRIES, Saga, Stop, order::Order};

const REFUSAL: &str = "Refused";

struct Builder {
    tasks: Vec<Task>,
    states: Vec<State>,
}

pub(super) fn definition(name: &str, saga: &Saga<'_>, order: &Order) -> Definition {
    let mut builder = Builder { tasks: Vec::new(), states: Vec::new() };
    let (lanes, pivot) = builder.steps(saga, order);
    let failed = builder.state("Failed", 0, Kind::Fail { error: "SagaFailed".into() });

    let handover = saga
        .handover
        .as_ref()
        .map(|it| builder.call(it, Role::Handover, Errors::ALL, Some(failed)).1);
    let catch = |next| vec![Catcher { errors: Errors::ALL, next }];
    let mut rollbacks: Vec<(Scope, StateId)> = Vec::new();
    let mut rollback = |builder: &mut Builder, scope| {
        if let Some((_, state)) = rollbacks.iter().find(|(known, _)| *known == scope) {
            return *state;
        }
        let name = match scope {
            Scope::Started => "Compensate started steps",
            Scope::Completed => "Compensate completed steps",
        };
        let catch = handover.map_or_default(catch);
        let state = builder.state(name, 0, Kind::Compensate { scope, catch, next: Some(failed) });
        rollbacks.push((scope, state));
        state
    };

    let mut handler = rollback(&mut builder, saga.scope);
    if let Some(task) = pivot {
        let branch = |next, started| Branch { next, guard: Some(Guard { task, started }) };
        let branches = vec![branch(handler, false), branch(handover.unwrap_or(failed), true)];
        handler = builder.state("Past the pivot?", 0, Kind::Choice { branches });
    }

    let mut interrupt = |Stop { line, scope }| Interrupt {
        line,
        handler: scope.map(|scope| rollback(&mut builder, scope)),
    };
    let deadline = saga.deadline.map(&mut interrupt);
    let cancellation = saga.cancellation.map(interrupt);

    let steps = Kind::Parallel { lanes, retry: Vec::new(), catch: catch(handler), next: None };
    let start = builder.state("Steps", 0, steps);
    let Builder { tasks, states } = builder;
    Definition { name: name.into(), tasks, states, start, deadline, cancellation }
}

impl Builder {
    /// Adds the steps, whose tasks are numbered like their lanes, and then their compensations.
    /// Returns the pivot too.
    fn steps(&mut self, saga: &Saga<'_>, order: &Order) -> (Vec<Lane>, Option<TaskId>) {
        let lane_of = |step: usize| {
            (0..=u8::MAX).zip(&order.sorted).find(|(_, it)| **it == step).map(|(lane, _)| lane)
        };
        let pivot = saga.steps.iter().position(|it| it.is_pivot);

        let mut lanes = Vec::new();
        for &index in &order.sorted {
            let step = &saga.steps[index];
            let role = if step.has_effect {
                Role::Step { pivot: step.is_pivot, optional: false, compensation: None }
            } else {
                Role::NoEffect
            };
            // A refusal is final while the saga can still be rolled back.
            let must_succeed = pivot.is_some_and(|pivot| order.earlier[index].contains(&pivot));
            let retried =
                if must_succeed { Errors::ALL } else { Errors::AllExcept(vec![REFUSAL.into()]) };
            let (task, start) = self.call(&step.call, role, retried, None);
            self.tasks[usize::from(task.0)].interruptible = true;
            lanes.push(Lane { start, after: order.direct(index).filter_map(lane_of).collect() });
        }

        for (step, &index) in (0..=u8::MAX).zip(&order.sorted) {
            let Some(call) = &saga.steps[index].compensation else { continue };
            let (_, state) =
                self.call(call, Role::Compensation(vec![TaskId(step)]), Errors::ALL, None);
            if let Role::Step { compensation, .. } = &mut self.tasks[usize::from(step)].role {
                *compensation = Some(state);
            }
        }
        (lanes, pivot.and_then(lane_of).map(TaskId))
    }

    fn call(
        &mut self,
        call: &Call<'_>,
        role: Role,
        errors: Errors,
        next: Option<StateId>,
    ) -> (TaskId, StateId) {
        let task = TaskId(u8::try_from(self.tasks.len()).expect("the parser limits the tasks"));
        self.tasks.push(Task {
            name: call.name.into(),
            service: call.service.into(),
            idempotent: call.policy.idempotent,
            failures: failures(&role, call.policy.has_timeout),
            is_check: false,
            interruptible: false,
            role,
        });

        // A larger limit is clamped like any other above the maximum.
        let clamp = |retries: u64| u8::try_from(retries).unwrap_or(u8::MAX).min(MAX_RETRIES);
        let retries = call.policy.retries.map(clamp);
        let retry = Vec::from_iter((retries != Some(0)).then_some(Retrier { errors, retries }));
        (
            task,
            self.state(call.name, call.line, Kind::Task { task, retry, catch: Vec::new(), next }),
        )
    }

    fn state(&mut self, name: &str, line: u32, kind: Kind) -> StateId {
        let id = StateId(u16::try_from(self.states.len()).expect("the parser limits the tasks"));
        self.states.push(State { name: name.into(), line, kind });
        id
    }
}

fn failures(role: &Role, has_timeout: bool) -> Vec<Failure> {
    let failure = |kind: FailureKind| {
        let error = match kind {
            FailureKind::Refused => Some(REFUSAL),
            _ if kind.is_timeout() => has_timeout.then_some("Timeout"),
            _ => Some("Error"),
        };
        Failure { kind, error: error.map(String::from), clears: kind == FailureKind::Refused }
    };
    let is_distinct = |kind: &FailureKind| {
        *role != Role::NoEffect || !(kind.takes_effect() || *kind == FailureKind::Late)
    };
    FailureKind::ALL.into_iter().filter(is_distinct).map(failure).collect()
}
