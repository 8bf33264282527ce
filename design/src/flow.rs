//! Finds the parts of a design that cannot matter, without a search.
//!
//! This module computes the values that can reach each `saved` or `memory` value, by abstract
//! interpretation over `possible` and `numbers`. The result covers every run. It ignores the
//! conditions of `if`, `when` and `where` on purpose: a rule that holds because of a condition
//! tests that condition, and must not be reported.
//!
//! `vacuity` judges the rules by those values, with the help of `cases` and `ranges`, and `handlers`
//! judges the code. `wording` explains their findings, and `idle` judges the assumptions.

mod cases;
mod handlers;
mod idle;
mod numbers;
mod possible;
mod ranges;
#[cfg(test)]
mod tests;
mod vacuity;
mod wording;

use alloc::{collections::BTreeSet, vec, vec::Vec};

pub use self::{
    idle::IdleAssumption,
    vacuity::{Vacuity, VacuityKind},
};
use self::{
    numbers::Numbers,
    possible::{Possible, Sets},
};
use crate::{
    Design,
    code::{Expr, ExprKind, OpKind, Request},
};

/// The rounds before numbers that still grow are widened, and the most rounds that narrow them
/// again.
const EXACT_ROUNDS: usize = 20;
/// The most work of an analysis, in units of [`Possible::weight`].
const MAX_WORK: usize = 2_000_000;

/// Returns the possible values of a design, or `None` if that takes too much work.
fn assignable(design: &Design) -> Option<Flows> {
    let mut work = Work::default();
    let mut known = Flows::initial(design);
    for round in 0.. {
        let mut next = known.step(design, &mut work)?;
        for (new, old) in next.cells().zip(known.cells()) {
            new.include(old);
            if round >= EXACT_ROUNDS {
                new.widen(old);
            }
            work.spend(new.weight())?;
        }
        if next == known {
            break;
        }
        known = next;
    }

    // A step from flows that cover every run covers every run too, and recovers a cap that widening
    // passed.
    for _ in 0..EXACT_ROUNDS {
        match known.step(design, &mut work) {
            Some(next) if next != known => known = next,
            _ => break,
        }
    }
    Some(known)
}

/// The work done so far.
#[derive(Default)]
struct Work(usize);

impl Work {
    fn spend(&mut self, amount: usize) -> Option<()> {
        self.0 = self.0.saturating_add(amount);
        (self.0 <= MAX_WORK).then_some(())
    }
}

/// The values that pass between handlers.
#[derive(PartialEq)]
struct Flows {
    /// The values of each role.
    values: Vec<Vec<Possible>>,
    /// The locals of each handler when it starts.
    entries: Vec<Vec<Possible>>,
    replies: Vec<Possible>,
}

impl Flows {
    fn initial(design: &Design) -> Self {
        let values =
            design.roles.iter().map(|role| role.initial().iter().map(Possible::of).collect());
        let unset = |count| vec![Possible::default(); count];
        Self {
            values: values.collect(),
            entries: design.handlers.iter().map(|handler| unset(handler.locals.len())).collect(),
            replies: unset(design.handlers.len()),
        }
    }

    fn cells(&mut self) -> impl Iterator<Item = &mut Possible> {
        self.values.iter_mut().chain(&mut self.entries).flatten().chain(&mut self.replies)
    }

    /// Returns the initial values, and all that the handlers can store, send and return if they
    /// read these flows.
    fn step(&self, design: &Design, work: &mut Work) -> Option<Self> {
        let mut next = Self::initial(design);
        for handler in 0..design.handlers.len() {
            self.follow(design, handler, &mut next, work, &mut |_, _| Some(()))?;
        }
        Some(next)
    }

    /// Follows every path through a handler. Jumps go forwards, so one visit to each instruction is
    /// enough.
    ///
    /// `visit` receives the index of each instruction that can be reached, and the values before
    /// it.
    fn follow(
        &self,
        design: &Design,
        index: usize,
        next: &mut Self,
        work: &mut Work,
        visit: &mut impl FnMut(usize, &mut Scope<'_>) -> Option<()>,
    ) -> Option<()> {
        let handler = &design.handlers[index];
        let mut scope = Scope::new(&self.values[handler.role], work);
        scope.locals.clone_from(&self.entries[index]);
        for (parameter, range) in handler.ranges.iter().enumerate() {
            scope.locals[parameter] = Possible::scalar(scope.value(range)?.members());
        }

        let mut reached = vec![None; handler.code.len()];
        scope.jump(&mut reached[0])?;
        let mut falls_through = false;
        for (at, op) in handler.code.iter().enumerate() {
            if falls_through && reached[at].is_some() {
                scope.jump(&mut reached[at])?;
            }
            match reached[at].take() {
                Some(locals) => scope.locals = locals,
                None if falls_through => {}
                None => continue,
            }

            scope.work.spend(1)?;
            visit(at, &mut scope)?;
            falls_through =
                !matches!(op.kind, OpKind::Jump(_) | OpKind::Return(_) | OpKind::Fail { .. });
            match &op.kind {
                OpKind::Let { local, value } => scope.locals[*local] = scope.value(value)?,
                OpKind::Store { variable, value } => {
                    next.values[handler.role][*variable].include(&scope.value(value)?);
                }
                OpKind::If { otherwise: target, .. } | OpKind::Jump(target) => {
                    scope.jump(&mut reached[*target])?;
                }
                OpKind::Either(branches) => {
                    branches.iter().try_for_each(|&branch| scope.jump(&mut reached[branch]))?;
                }
                OpKind::Publish(request) => next.send(request, &mut scope)?,
                OpKind::Call { request, result, otherwise, .. } => {
                    next.send(request, &mut scope)?;
                    // A call clears its result before its `else`.
                    scope.set_result(*result, Possible::default());
                    scope.jump(&mut reached[*otherwise])?;
                    scope.set_result(*result, self.replies[request.handler].clone());
                }
                OpKind::Return(Some(value)) => next.replies[index].include(&scope.value(value)?),
                OpKind::Block(_)
                | OpKind::Begin
                | OpKind::Commit { .. }
                | OpKind::Return(None)
                | OpKind::Fail { .. } => {}
            }
        }
        Some(())
    }

    fn send(&mut self, request: &Request, scope: &mut Scope<'_>) -> Option<()> {
        let parameters = self.entries[request.handler].iter_mut();
        for (parameter, argument) in parameters.zip(&request.arguments) {
            parameter.include(&scope.value(argument)?);
        }
        Some(())
    }
}

/// The possible values of everything that an expression can read. Its methods return `None` once
/// the work is spent.
struct Scope<'a> {
    values: &'a [Possible],
    locals: Vec<Possible>,
    members: Vec<Possible>,
    work: &'a mut Work,
}

impl<'a> Scope<'a> {
    fn new(values: &'a [Possible], work: &'a mut Work) -> Self {
        Self { values, locals: Vec::new(), members: Vec::new(), work }
    }

    /// Adds the locals to those that reach an instruction.
    fn jump(&mut self, target: &mut Option<Vec<Possible>>) -> Option<()> {
        match target {
            Some(known) => {
                known.iter_mut().zip(&self.locals).for_each(|(old, new)| old.include(new));
            }
            None => *target = Some(self.locals.clone()),
        }
        self.work.spend(self.locals.iter().map(Possible::weight).sum())
    }

    fn set_result(&mut self, result: Option<usize>, reply: Possible) {
        if let Some(local) = result {
            self.locals[local] = reply;
        }
    }

    fn value(&mut self, expr: &Expr) -> Option<Possible> {
        let possible = match &expr.kind {
            ExprKind::Constant(value) => Possible::of(value),
            ExprKind::Variable(index) => self.values[*index].clone(),
            ExprKind::Local(index) | ExprKind::Take(index) => self.locals[*index].clone(),
            ExprKind::Member(depth) => self.members[*depth].clone(),
            ExprKind::Set(items) => Possible::set_of(self.list(items)?.into_iter()),
            ExprKind::Filter { source, .. } => {
                let sets = self.value(source)?.sets;
                Possible::set(sets.map(|sets| Sets { certain: BTreeSet::new(), ..sets }))
            }
            ExprKind::Not(inner) => self.value(inner)?.negated(),
            ExprKind::Count(set) => {
                Possible::number(self.value(set)?.sets.map_or_default(|sets| sets.sizes()))
            }
            ExprKind::Min(set) => Possible::number(self.extreme(set, i64::min)?),
            ExprKind::Max(set) => Possible::number(self.extreme(set, i64::max)?),
            ExprKind::Running(_) => Possible::truth(true, true),
            ExprKind::Binary(operator, left, right) => {
                self.value(left)?.binary(*operator, &self.value(right)?)
            }
        };
        self.work.spend(possible.weight())?;
        Some(possible)
    }

    fn list(&mut self, exprs: &[Expr]) -> Option<Vec<Possible>> {
        exprs.iter().map(|expr| self.value(expr)).collect()
    }

    /// Returns the results of `pick`, which is `min` or `max`, for a set. Each item of a literal
    /// bounds them.
    fn extreme(&mut self, set: &Expr, pick: fn(i64, i64) -> i64) -> Option<Numbers> {
        let ExprKind::Set(items) = &set.kind else {
            return Some(self.value(set)?.members().numbers);
        };
        let candidates = self.list(items)?.into_iter().map(|item| item.scalars.numbers);
        Some(candidates.reduce(|best, next| best.extreme(&next, pick)).unwrap_or_default())
    }
}
