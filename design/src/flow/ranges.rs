//! Recognises numeric ranges in rules, such as `n >= 0 and n <= 1`, of which only one bound needs
//! to matter.

use alloc::{string::String, vec::Vec};
use core::ptr;

use super::vacuity::{Comparison, is_literal};
use crate::code::{Expr, ExprKind, Operator};

/// A comparison that requires one number to be below, or at most, another.
struct Bound<'a> {
    /// The left operand, which identifies the comparison.
    left: &'a Expr,
    /// The result that the rule requires of the comparison.
    required: bool,
    /// The source of the lower and the higher operand without spaces, or `None` for a literal.
    operands: [Option<String>; 2],
}

impl Bound<'_> {
    fn is(&self, comparison: &Comparison<'_>) -> bool {
        ptr::eq(self.left, comparison.sides[0].0)
    }

    /// Returns whether its higher operand is the lower one of `other`.
    fn is_below(&self, other: &Self) -> bool {
        self.operands[1].is_some() && self.operands[1] == other.operands[0]
    }
}

/// The bounds in a rule, in groups that must hold together.
pub(super) struct Conjunctions<'a> {
    source: &'a str,
    groups: Vec<Vec<Bound<'a>>>,
}

impl<'a> Conjunctions<'a> {
    pub(super) fn of(source: &'a str, condition: &'a Expr) -> Self {
        let mut conjunctions = Self { source, groups: Vec::new() };
        conjunctions.add_group(condition, true);
        conjunctions
    }

    /// Returns the bounds under which none of some conditions is true.
    pub(super) fn of_none(source: &'a str, conditions: impl Iterator<Item = &'a Expr>) -> Self {
        let mut conjunctions = Self { source, groups: Vec::new() };
        let mut group = Vec::new();
        for condition in conditions {
            conjunctions.add(condition, false, &mut group);
        }
        conjunctions.groups.push(group);
        conjunctions
    }

    /// Returns whether a comparison is a bound that always holds, of a range whose other bound is
    /// not among `constants`.
    pub(super) fn completes_range(
        &self,
        comparison: &Comparison<'_>,
        constants: &[Comparison<'_>],
    ) -> bool {
        self.groups.iter().any(|group| {
            let Some(own) = group.iter().find(|bound| bound.is(comparison)) else { return false };
            let mut opposites =
                group.iter().filter(|other| own.is_below(other) || other.is_below(own));
            comparison.result == Some(own.required)
                && opposites.any(|other| !constants.iter().any(|constant| other.is(constant)))
        })
    }

    fn add_group(&mut self, expr: &'a Expr, required: bool) {
        let mut group = Vec::new();
        self.add(expr, required, &mut group);
        self.groups.push(group);
    }

    fn add(&mut self, expr: &'a Expr, required: bool, group: &mut Vec<Bound<'a>>) {
        // `not (a or b)` is a conjunction too.
        let conjunction = if required { Operator::And } else { Operator::Or };
        match &expr.kind {
            ExprKind::Not(inner) => self.add(inner, !required, group),
            ExprKind::Binary(operator, left, right) if *operator == conjunction => {
                self.add(left, required, group);
                self.add(right, required, group);
            }
            ExprKind::Binary(operator, left, right) => {
                group.extend(self.bound(*operator, [left, right], required));
                self.add_group(left, required);
                self.add_group(right, required);
            }
            ExprKind::Count(inner) | ExprKind::Filter { condition: inner, .. } => {
                self.add_group(inner, true);
            }
            _ => {}
        }
    }

    fn bound(
        &self,
        operator: Operator,
        [left, right]: [&'a Expr; 2],
        required: bool,
    ) -> Option<Bound<'a>> {
        let is_ascending = match operator {
            Operator::Less | Operator::AtMost => required,
            Operator::Greater | Operator::AtLeast => !required,
            _ => return None,
        };

        let text = |operand: &Expr| {
            let source = &self.source[operand.span.start as usize..operand.span.end as usize];
            (!is_literal(operand)).then(|| source.split_whitespace().collect())
        };
        let operands = if is_ascending { [left, right] } else { [right, left] };
        Some(Bound { left, required, operands: operands.map(text) })
    }
}
