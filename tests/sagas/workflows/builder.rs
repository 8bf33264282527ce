//! Builds definitions from the last state to the first.

use coordinator_workflow::{
    Bounds, Branch, Catcher, Definition, Errors, Failure, FailureKind, Finding, Kind, Lane,
    Retrier, Role, Search, State, StateId, Task, TaskId, Workflow,
};

pub(crate) const STEP: Role = Role::Step { pivot: false, optional: false, compensation: None };
pub(crate) const PIVOT: Role = Role::Step { pivot: true, optional: false, compensation: None };

pub(crate) struct Builder(pub(crate) Definition);

pub(crate) fn catch_all(next: StateId) -> Vec<Catcher> {
    vec![Catcher { errors: Errors::ALL, next }]
}

pub(crate) fn only(error: &str) -> Errors {
    Errors::Only(vec![error.into()])
}

impl Builder {
    pub(crate) fn new() -> Self {
        let (tasks, states, start) = (vec![], vec![], StateId(0));
        Self(Definition {
            name: "Test".into(),
            tasks,
            states,
            start,
            deadline: None,
            cancellation: None,
        })
    }

    /// Declares a task that can fail in every way, with the errors `Refused`, `Error` and `Timeout`.
    pub(crate) fn task(&mut self, name: &str, role: Role) -> TaskId {
        let failure = |kind: FailureKind| {
            let clears = kind == FailureKind::Refused;
            let error = if kind.is_timeout() { "Timeout" } else { "Error" };
            Failure { kind, error: Some(if clears { "Refused" } else { error }.into()), clears }
        };
        self.0.tasks.push(Task {
            name: name.into(),
            service: format!("{name} service"),
            is_check: false,
            interruptible: matches!(role, Role::Step { .. }),
            role,
            idempotent: None,
            failures: FailureKind::ALL.map(failure).into(),
        });
        TaskId(u8::try_from(self.0.tasks.len() - 1).unwrap())
    }

    pub(crate) fn task_mut(&mut self, task: TaskId) -> &mut Task {
        &mut self.0.tasks[usize::from(task.0)]
    }

    pub(crate) fn state(&mut self, name: &str, kind: Kind) -> StateId {
        let id = u16::try_from(self.0.states.len()).unwrap();
        self.0.states.push(State { name: name.into(), line: u32::from(id) + 1, kind });
        StateId(id)
    }

    pub(crate) fn kind_mut(&mut self, state: StateId) -> &mut Kind {
        &mut self.0.states[usize::from(state.0)].kind
    }

    pub(crate) fn call(
        &mut self,
        task: TaskId,
        retries: u8,
        catch: Vec<Catcher>,
        next: Option<StateId>,
    ) -> StateId {
        let name = self.task_mut(task).name.clone();
        let retry = vec![Retrier { errors: Errors::ALL, retries: Some(retries) }];
        self.state(&name, Kind::Task { task, retry, catch, next })
    }

    /// Adds a compensation of a step.
    pub(crate) fn undo(&mut self, step: TaskId, retries: u8, next: Option<StateId>) -> StateId {
        let name = format!("Undo{}", self.task_mut(step).name);
        let task = self.task(&name, Role::Compensation(vec![step]));
        self.call(task, retries, vec![], next)
    }

    pub(crate) fn fail(&mut self) -> StateId {
        self.state("Fail", Kind::Fail { error: "Failed".into() })
    }

    pub(crate) fn choice(&mut self, targets: &[StateId]) -> StateId {
        let branches = targets.iter().map(|&next| Branch { next, guard: None }).collect();
        self.state("Choice", Kind::Choice { branches })
    }

    pub(crate) fn parallel(
        &mut self,
        starts: &[StateId],
        catch: Vec<Catcher>,
        next: Option<StateId>,
    ) -> StateId {
        let lanes = starts.iter().map(|&start| Lane { start, after: vec![] }).collect();
        self.state("Parallel", Kind::Parallel { lanes, retry: vec![], catch, next })
    }

    pub(crate) fn build(&self, start: StateId) -> Workflow {
        Workflow::new(Definition { start, ..self.0.clone() }).unwrap()
    }
}

pub(crate) fn findings(workflow: &Workflow) -> Vec<Finding> {
    let result = Search::new(workflow.clone(), Bounds::default()).finish();
    assert!(result.is_complete);
    result.findings
}

pub(crate) fn defects(workflow: &Workflow) -> Vec<String> {
    findings(workflow).into_iter().filter(|it| it.kind.is_defect()).map(|it| it.message).collect()
}

/// The steps A and B, each with a retried compensation that its catcher leads to.
pub(crate) struct Pair {
    pub(crate) builder: Builder,
    pub(crate) tasks: [TaskId; 2],
    pub(crate) calls: [StateId; 2],
    pub(crate) undos: [StateId; 2],
}

impl Pair {
    pub(crate) fn new() -> Self {
        let mut builder = Builder::new();
        let tasks = ["A", "B"].map(|name| builder.task(name, STEP));
        let fail = builder.fail();
        let undo_a = builder.undo(tasks[0], 1, Some(fail));
        let undo_b = builder.undo(tasks[1], 1, Some(undo_a));
        let b = builder.call(tasks[1], 1, catch_all(undo_b), None);
        let a = builder.call(tasks[0], 1, catch_all(undo_a), Some(b));
        Self { builder, tasks, calls: [a, b], undos: [undo_a, undo_b] }
    }

    pub(crate) fn rules(
        &mut self,
        state: StateId,
    ) -> (&mut Vec<Retrier>, &mut Vec<Catcher>, &mut Option<StateId>) {
        let Kind::Task { retry, catch, next, .. } = self.builder.kind_mut(state) else { panic!() };
        (retry, catch, next)
    }

    pub(crate) fn defects(&self) -> Vec<String> {
        defects(&self.builder.build(self.calls[0]))
    }
}
