//! Limits the total work of many calls of the interpreter, each of which has only a limit of its
//! own.

use alloc::vec::Vec;
use core::cell::Cell;

use crate::{
    Advance, Design, Frame, Halt, Limit, Message, Rule, Value, evaluate::Scope,
    limit::MAX_OPERATIONS,
};

/// Runs code until a number of operations is spent, and then fails with [`Limit::Run`]. The count
/// is the same on every platform.
#[derive(Debug)]
pub struct Budget {
    pub(crate) limit: usize,
    spent: Cell<usize>,
}

impl Budget {
    /// Creates a budget of `limit` operations.
    pub fn new(limit: usize) -> Self {
        Self { limit, spent: Cell::new(0) }
    }

    /// Returns the number of operations so far.
    pub fn spent(&self) -> usize {
        self.spent.get()
    }

    /// Counts work that the caller has done.
    pub fn spend(&self, operations: usize) {
        self.spent.set(self.spent().saturating_add(operations));
    }

    /// Counts the work of formatting or comparing values.
    pub fn spend_on(&self, values: &[Value]) {
        self.spend(4 * values.iter().map(Value::weight).sum::<usize>());
    }

    /// Fails if the budget is spent.
    pub fn check(&self) -> Result<(), Halt> {
        if self.spent() > self.limit { Err(Halt::Limit(Limit::Run)) } else { Ok(()) }
    }

    /// Returns the instances of a job whose `for` and `when` hold, given its role's values and the
    /// handlers in progress.
    pub fn instances(
        &self,
        design: &Design,
        job: usize,
        values: &[Value],
        running: &[usize],
    ) -> Result<Vec<Message>, Halt> {
        self.check()?;
        let mut scope = Scope { values: values.to_vec(), running, ..Scope::default() };
        let found = design.instances_in(job, &mut scope);
        self.spend(scope.operations);
        for message in found.iter().flatten() {
            self.spend(1 + design.handlers[job].name.len() / 16);
            self.spend_on(&message.arguments);
        }
        self.check().and(found)
    }

    /// Calls [`Design::advance`].
    pub fn advance(
        &self,
        design: &Design,
        frame: &Frame,
        values: &[Value],
        has_turn: bool,
    ) -> Result<Vec<Advance>, Halt> {
        self.check()?;
        let all = (design.engine.advance)(design, frame, values, has_turn)
            .inspect_err(|_| self.spend(MAX_OPERATIONS))?;
        self.spend(all.iter().map(|it| it.operations + values.len() + frame.locals.len()).sum());
        Ok(all)
    }

    /// Evaluates a rule even if the budget is spent, so that a run's last state is judged too.
    pub fn holds(&self, rule: &Rule, roles: &[Vec<Value>]) -> Result<bool, Halt> {
        let mut scope = rule.scope(roles);
        let holds = scope.test(&rule.condition);
        self.spend(scope.operations);
        holds
    }
}
