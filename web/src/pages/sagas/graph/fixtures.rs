//! Workflows for the tests, in the shapes that the importers produce.
#![cfg(test)]

use coordinator_workflow::{
    Branch, Catcher, Definition, Errors, Failure, FailureKind, Interrupt, Kind, Lane, Role, Scope,
    State, StateId, Task, TaskId, Workflow,
};

pub(super) const STEP: Role = Role::Step { pivot: false, optional: false, compensation: None };

/// A definition under construction. It starts at its first state.
pub(super) struct Sketch(Definition);

pub(super) fn id(index: usize) -> StateId {
    StateId(index.try_into().unwrap())
}

pub(super) fn catch(next: Option<usize>) -> Vec<Catcher> {
    Vec::from_iter(next.map(|next| Catcher { errors: Errors::ALL, next: id(next) }))
}

pub(super) fn choice(targets: &[usize]) -> Kind {
    let branches = targets.iter().map(|next| Branch { next: id(*next), guard: None });
    Kind::Choice { branches: branches.collect() }
}

pub(super) fn fail() -> Kind {
    Kind::Fail { error: "Failed".into() }
}

impl Sketch {
    pub(super) fn new() -> Self {
        let (name, tasks, states) = ("Order".into(), vec![], vec![]);
        Self(Definition { name, tasks, states, start: id(0), deadline: None, cancellation: None })
    }

    pub(super) fn state(&mut self, name: &str, kind: Kind) {
        let line = u32::try_from(self.0.states.len() + 1).unwrap();
        self.0.states.push(State { name: name.into(), line, kind });
    }

    fn added(&mut self, kind: Kind) {
        self.0.states.push(State { name: "Added".into(), line: 0, kind });
    }

    /// Adds a task whose failures are in the order of [`FailureKind::ALL`].
    pub(super) fn task(
        &mut self,
        name: &str,
        role: Role,
        next: Option<usize>,
        handler: Option<usize>,
    ) {
        let task = TaskId(self.0.tasks.len().try_into().unwrap());
        let failure = |kind| Failure { kind, error: Some("Error".into()), clears: false };
        self.0.tasks.push(Task {
            is_check: false,
            name: name.into(),
            service: "Service".into(),
            role,
            idempotent: None,
            failures: FailureKind::ALL.map(failure).into(),
            interruptible: true,
        });
        self.state(
            name,
            Kind::Task { task, retry: vec![], catch: catch(handler), next: next.map(id) },
        );
    }

    pub(super) fn build(self) -> Option<Workflow> {
        Workflow::new(self.0).ok()
    }
}

/// Returns a saga file with these steps and dependencies. `Undo X` compensates the step `X`.
pub(super) fn saga(steps: &[(&str, Vec<u8>)], scope: Scope) -> Workflow {
    let (mut sketch, count) = (Sketch::new(), steps.len());
    let lane = |(index, step): (usize, &(_, Vec<u8>))| Lane {
        start: id(3 + index),
        after: step.1.clone(),
    };
    let lanes = steps.iter().enumerate().map(lane).collect();
    sketch.added(Kind::Parallel { lanes, retry: vec![], catch: catch(Some(1)), next: None });
    sketch.added(Kind::Compensate { scope, catch: vec![], next: Some(id(2)) });
    sketch.added(fail());

    for (index, (name, _)) in steps.iter().enumerate() {
        let compensation = Some(id(3 + count + index));
        sketch.task(name, Role::Step { pivot: false, optional: false, compensation }, None, None);
    }
    for (step, (name, _)) in (0..).zip(steps) {
        sketch.task(&format!("Undo {name}"), Role::Compensation(vec![TaskId(step)]), None, None);
    }

    sketch.0.cancellation = Some(Interrupt { line: 1, handler: Some(id(sketch.0.states.len())) });
    sketch.added(Kind::Compensate { scope, catch: vec![], next: Some(id(2)) });
    sketch.build().unwrap()
}

/// Returns a saga file that reserves and charges in parallel, and then ships.
pub(super) fn order(scope: Scope) -> Workflow {
    saga(&[("Reserve", vec![]), ("Charge", vec![]), ("Ship", vec![0, 1])], scope)
}

/// Returns a state machine with a chain of compensations and a polling loop. Nothing catches the
/// errors of `Confirm`.
pub(super) fn trip() -> Workflow {
    let mut sketch = Sketch::new();
    sketch.task("Hotel", STEP, Some(1), Some(3));
    sketch.task("Flight", STEP, Some(6), Some(4));
    sketch.task("Confirm", STEP, None, None);
    sketch.task("Cancel hotel", Role::Compensation(vec![TaskId(0)]), Some(5), None);
    sketch.task("Cancel flight", Role::Compensation(vec![TaskId(1)]), Some(3), None);
    sketch.state("Failed", fail());
    sketch.state("Ready?", choice(&[7, 2]));
    sketch.state("Wait", Kind::Pass { next: Some(id(6)) });
    sketch.build().unwrap()
}

/// Returns a workflow with arbitrary edges, unless it is invalid.
pub(super) fn tangle(mut seed: usize) -> Option<Workflow> {
    let mut below = |limit: usize| {
        seed = (seed * 1_103 + 12_347) % 1_000_003;
        seed / 7 % limit
    };
    let (mut sketch, count) = (Sketch::new(), 3 + below(14));
    sketch.task("First", STEP, Some(1), Some(below(count)));
    for index in 1..count {
        let next = Some(index + 1 + below(2)).filter(|next| *next < count);
        let (name, other) = (format!("{}{index}", "Word ".repeat(below(9))), below(count));
        match (below(9), next) {
            (0 | 1, Some(next)) => sketch.state(&name, choice(&[other, next, below(count)])),
            (2, Some(next)) => sketch.added(choice(&[other, next])),
            (3, _) => sketch.state(&name, fail()),
            (4, _) => sketch.task(&name, Role::Compensation(vec![TaskId(0)]), Some(other), next),
            _ => sketch.task(&name, STEP, next, Some(other)),
        }
    }
    sketch.build()
}
