//! Generates workflows from a seed. Most parts are well built, so that some workflows have no defect.

use coordinator_workflow::{
    Branch, Catcher, Errors, Interrupt, Kind, Retrier, Role, Scope, StateId, TaskId, Workflow,
};

use crate::builder::{Builder, STEP, catch_all, only};

/// A linear congruential generator (Knuth's MMIX constants).
pub(crate) struct Random(u64);

impl Random {
    pub(crate) const fn new(seed: u64) -> Self {
        Self(seed)
    }

    pub(crate) fn below(&mut self, bound: usize) -> usize {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap() % bound
    }

    pub(crate) fn one_in(&mut self, odds: usize) -> bool {
        self.below(odds) == 0
    }
}

struct Generator {
    builder: Builder,
    random: Random,
    rollback: StateId,
}

pub(crate) fn workflow(seed: u64) -> Workflow {
    let (mut builder, mut random) = (Builder::new(), Random::new(seed));
    let next = (!random.one_in(4)).then(|| builder.fail());
    let catch = if random.one_in(2) {
        let page = builder.task("Page", Role::Handover);
        catch_all(builder.call(page, 1, vec![], None))
    } else {
        vec![]
    };
    let scope = if random.one_in(6) { Scope::Completed } else { Scope::Started };
    let rollback = builder.state("Rollback", Kind::Compensate { scope, catch, next });
    let mut interrupt = || {
        let handler = (!random.one_in(4)).then_some(rollback);
        random.one_in(4).then_some(Interrupt { line: 1, handler })
    };
    (builder.0.deadline, builder.0.cancellation) = (interrupt(), interrupt());
    let mut generator = Generator { builder, random, rollback };
    let mut start = generator.step(true, None);
    for _ in 0..=generator.random.below(2) {
        start = generator.part(start);
    }
    generator.builder.build(start)
}

impl Generator {
    fn part(&mut self, next: StateId) -> StateId {
        match self.random.below(7) {
            0 => {
                let other = match self.random.below(3) {
                    0 => self.rollback,
                    1 => self.builder.fail(),
                    _ => self.step(true, Some(next)),
                };
                self.builder.choice(&[other, next])
            }
            1 => {
                let choice = self.builder.choice(&[next]);
                let body = self.step(true, Some(choice));
                let Kind::Choice { branches } = self.builder.kind_mut(choice) else { panic!() };
                branches.push(Branch { next: body, guard: None });
                body
            }
            2 | 3 => {
                let second = self.random.one_in(2).then(|| self.step(false, None));
                let starts = [self.step(false, second), self.step(false, None)];
                let catch = self.catch();
                let parallel = self.builder.parallel(&starts, catch, Some(next));
                let Kind::Parallel { retry, .. } = self.builder.kind_mut(parallel) else {
                    panic!()
                };
                let retrier = Retrier { errors: only("Error"), retries: Some(1) };
                retry.extend(self.random.one_in(4).then_some(retrier));
                parallel
            }
            _ => self.step(true, Some(next)),
        }
    }

    fn catch(&mut self) -> Vec<Catcher> {
        let errors = match self.random.below(14) {
            0 => only("Refused"),
            1 => Errors::AllExcept(vec!["Timeout".into()]),
            _ => Errors::ALL,
        };
        vec![Catcher { errors, next: self.rollback }]
    }

    fn step(&mut self, catches: bool, next: Option<StateId>) -> StateId {
        let name = format!("T{}", self.builder.0.tasks.len());
        let task = self.builder.task(&name, STEP);
        let role = self.role(task);
        let (is_shared, hangs) = (self.random.one_in(2), self.random.one_in(14));
        let details = self.builder.task_mut(task);
        details.role = role;
        details.idempotent = self.random.one_in(14).then_some(false);
        if is_shared {
            details.service = "Shared".into();
        }
        for failure in details.failures.iter_mut().filter(|it| hangs && it.kind.is_timeout()) {
            // A task may have a timeout for some failures, such as a heartbeat, and none for others.
            failure.error.take_if(|_| !self.random.one_in(3));
        }
        let catch = if catches { self.catch() } else { vec![] };
        self.builder.call(task, self.random.one_in(2).into(), catch, next)
    }

    fn role(&mut self, task: TaskId) -> Role {
        let (pivot, optional) = (self.random.one_in(16), self.random.one_in(10));
        if self.random.one_in(8) {
            return Role::NoEffect;
        }
        let retries = u8::from(!self.random.one_in(8));
        let compensation =
            (!pivot && !self.random.one_in(16)).then(|| self.builder.undo(task, retries, None));
        Role::Step { pivot, optional, compensation }
    }
}
