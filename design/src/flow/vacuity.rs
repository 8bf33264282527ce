//! Finds the rules and comparisons whose result does not depend on the run.

use alloc::{format, string::String, vec::Vec};

use super::{
    Scope, Work, assignable, cases::is_always_true, possible::Possible, ranges::Conjunctions,
    wording::Wording,
};
use crate::{
    Design,
    code::{Expr, ExprKind, Operator},
};

const EVERY_CASE: &str = "The rule is true in every case. Look for `and` and `or` that are swapped, or a value that is \
    compared with itself. Otherwise, add the code that assigns a value that the rule forbids.";

/// A test in a rule or a handler that cannot matter. Its texts have code in backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vacuity {
    /// Whether it concerns a comparison or a whole rule.
    pub kind: VacuityKind,
    /// The index of the rule. For a test in a handler, it is a rule that the handler can affect.
    pub rule: usize,
    /// The line of the comparison or rule.
    pub line: u32,
    /// The finding and its reason, as one sentence.
    pub sentence: String,
    /// The reason alone, as a sentence, if values explain the finding.
    pub reason: Option<String>,
    /// The change that makes the test matter.
    pub advice: String,
}

/// The subject of a [`Vacuity`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VacuityKind {
    /// A comparison always has the same result, or compares sets that cannot share a member.
    ConstantComparison,
    /// No value that can be assigned breaks the rule.
    UnbreakableRule,
}

/// An expression with its possible values.
pub(super) type Operand<'a> = (&'a Expr, Possible);

/// A comparison that cannot matter.
pub(super) struct Comparison<'a> {
    pub(super) operator: Operator,
    pub(super) sides: [Operand<'a>; 2],
    /// `None` for sets that are equal only while both are empty.
    pub(super) result: Option<bool>,
    /// The operands whose values explain the result.
    pub(super) causes: Vec<Operand<'a>>,
}

impl Comparison<'_> {
    /// Returns the finding for this comparison in the rule or handler named `place`.
    pub(super) fn report(&self, wording: &Wording<'_>, rule: usize, place: &str) -> Vacuity {
        let clause = wording.claim(self);
        let reason = wording.reason(self.causes.iter());
        Vacuity {
            kind: VacuityKind::ConstantComparison,
            rule,
            line: self.sides[0].0.span.at.line,
            sentence: sentence(&format!("In “{place}”, {clause}"), reason.as_deref()),
            reason: reason.map(|reason| format!("{reason}.")),
            advice: wording.comparison_advice(self),
        }
    }

    /// Returns whether it looks for a match that cannot occur.
    pub(super) fn is_mismatch(&self) -> bool {
        match self.operator {
            Operator::Equal | Operator::In => self.result != Some(true),
            Operator::NotEqual | Operator::NotIn => self.result != Some(false),
            _ => false,
        }
    }

    /// Returns whether it tests for a set that has every possible value. Within a rule that can
    /// break, such a list of allowed values is no mistake.
    fn lists_every_value(&self) -> bool {
        matches!(self.operator, Operator::In | Operator::NotIn) && !self.is_mismatch()
    }
}

impl Design {
    /// Returns the tests that cannot matter, whichever branches the handlers take: those in rules
    /// in source order, and then those in handlers.
    ///
    /// Every finding is true of all runs, but some may be missed, and a design that is too large to
    /// analyse has none. A rule that compares with a value that cannot occur is reported by that
    /// comparison alone.
    pub fn vacuities(&self) -> Vec<Vacuity> {
        let Some(flows) = assignable(self) else { return Vec::new() };
        let mut work = Work::default();
        let rules =
            (0..self.rules.len()).map_while(|rule| self.judge(rule, &flows.values, &mut work));
        rules.flatten().chain(self.handler_vacuities(&flows)).collect()
    }

    fn judge(
        &self,
        index: usize,
        values: &[Vec<Possible>],
        work: &mut Work,
    ) -> Option<Vec<Vacuity>> {
        let rule = &self.rules[index];
        let reads = rule.reads.iter().map(|&(role, variable)| values[role][variable].clone());
        let reads: Vec<_> = reads.collect();
        let mut scope = Scope::new(&reads, work);
        let mut found = Constants::default();
        found.collect(&rule.condition, &mut scope)?;

        let Constants { comparisons, flags } = found;
        let wording = Wording { design: self, reads: &rule.reads };
        let unbreakable = |reason: Option<String>, advice| {
            let claim = format!("No value that the design assigns can break “{}”", rule.name);
            Vacuity {
                kind: VacuityKind::UnbreakableRule,
                rule: index,
                line: rule.lines.0,
                sentence: sentence(&claim, reason.as_deref()),
                reason: reason.map(|reason| format!("{reason}.")),
                advice,
            }
        };
        let is_constant = scope.value(&rule.condition)?.constant() == Some(true);
        if is_constant && !comparisons.iter().any(Comparison::is_mismatch) {
            let causes = comparisons.iter().flat_map(|comparison| &comparison.causes);
            let reason = wording.reason(causes.chain(&flags));
            return Some(Vec::from([unbreakable(reason, wording.rule_advice(&comparisons))]));
        }

        let conjunctions = Conjunctions::of(&self.source, &rule.condition);
        let mistakes = comparisons.iter().filter(|found| {
            !found.lists_every_value() && !conjunctions.completes_range(found, &comparisons)
        });
        let mut found: Vec<_> = mistakes.map(|it| it.report(&wording, index, &rule.name)).collect();
        if found.is_empty() && is_always_true(&rule.condition, &reads) == Some(true) {
            found.push(unbreakable(None, EVERY_CASE.into()));
        }
        Some(found)
    }
}

fn sentence(claim: &str, reason: Option<&str>) -> String {
    match reason {
        Some(reason) => format!("{claim}, because {reason}."),
        None => format!("{claim}."),
    }
}

/// The innermost conditions of some expressions that cannot matter.
#[derive(Default)]
pub(super) struct Constants<'a> {
    pub(super) comparisons: Vec<Comparison<'a>>,
    /// The values that are always true or always false.
    flags: Vec<Operand<'a>>,
}

impl<'a> Constants<'a> {
    pub(super) fn collect(&mut self, expr: &'a Expr, scope: &mut Scope<'_>) -> Option<()> {
        match &expr.kind {
            ExprKind::Variable(_) => {
                let possible = scope.value(expr)?;
                self.flags.extend(possible.constant().map(|_| (expr, possible)));
            }
            ExprKind::Set(items) => items.iter().try_for_each(|item| self.collect(item, scope))?,
            ExprKind::Filter { source, condition } => {
                self.collect(source, scope)?;
                let members = scope.value(source)?.members();
                scope.members.push(Possible::scalar(members));
                self.collect(condition, scope)?;
                scope.members.pop();
            }
            ExprKind::Not(inner)
            | ExprKind::Count(inner)
            | ExprKind::Min(inner)
            | ExprKind::Max(inner) => self.collect(inner, scope)?,
            ExprKind::Binary(operator, left, right) => {
                let before = self.comparisons.len();
                self.collect(left, scope)?;
                self.collect(right, scope)?;
                if self.comparisons.len() == before && is_comparison(*operator) {
                    self.compare(*operator, [left, right], scope)?;
                }
            }
            _ => {}
        }
        Some(())
    }

    fn compare(
        &mut self,
        operator: Operator,
        [left, right]: [&'a Expr; 2],
        scope: &mut Scope<'_>,
    ) -> Option<()> {
        let sides = [(left, scope.value(left)?), (right, scope.value(right)?)];
        let result = sides[0].1.binary(operator, &sides[1].1).constant();
        if result.is_some() || are_disjoint(&sides[0].1, &sides[1].1) {
            let mut causes = Vec::new();
            explain(left, scope, &mut causes)?;
            explain(right, scope, &mut causes)?;
            self.comparisons.push(Comparison { operator, sides, result, causes });
        }
        Some(())
    }
}

fn is_comparison(operator: Operator) -> bool {
    use Operator::{Add, And, Intersect, Or, Subtract};
    !matches!(operator, Or | And | Add | Subtract | Intersect)
}

/// Returns whether both sides are sets that can have members, but never the same one.
fn are_disjoint(left: &Possible, right: &Possible) -> bool {
    let (Some(left), Some(right)) = (&left.sets, &right.sets) else { return false };
    let (a, b) = (&left.members, &right.members);
    a.count() > 0 && b.count() > 0 && a.intersection(b).count() == 0
}

/// Adds the operands that explain a side. A literal needs no explanation, and an intersection has
/// two.
fn explain<'a>(side: &'a Expr, scope: &mut Scope<'_>, causes: &mut Vec<Operand<'a>>) -> Option<()> {
    if let ExprKind::Binary(Operator::Intersect, left, right) = &side.kind {
        explain(left, scope, causes)?;
        explain(right, scope, causes)?;
    } else if !is_literal(side) {
        causes.push((side, scope.value(side)?));
    }
    Some(())
}

pub(super) fn is_literal(expr: &Expr) -> bool {
    !expr.contains(&|kind| {
        matches!(
            kind,
            ExprKind::Variable(_) | ExprKind::Local(_) | ExprKind::Take(_) | ExprKind::Member(_)
        )
    })
}
