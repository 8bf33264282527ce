//! Evaluates the conditions that depend only on which processes exist, and so are the same in
//! every schedule.

use alloc::vec::Vec;

use super::Run;
use crate::{
    Reached, Span,
    code::{Expression, Place, Statement, StatementKind},
    syntax::Operator,
};

/// The statement or handler of each operand, with its value if it is a fixed condition. The list
/// has the same entries for every process of a role, at every size.
type Conditions = Vec<(Span, Option<bool>)>;

impl Run<'_> {
    /// Returns the conditions of the guards and the reached statements, for a newly booted process.
    pub(crate) fn fixed_conditions(mut self, reached: &Reached) -> Conditions {
        let code = self.code;
        let handlers = code.handlers.iter().filter_map(|handler| handler.body.as_ref());
        let bodies = handlers.chain(&code.functions);
        let mut fixed: Vec<_> =
            (0..=u8::MAX).take(code.initial.len()).map(Place::Variable).collect();
        for body in bodies.clone() {
            remove_assigned(body, &mut fixed);
        }

        let mut found = Vec::new();
        for handler in &code.handlers {
            if let Some(guard) = &handler.guard {
                self.add_operands(handler.span, guard, &fixed, &mut found);
            }
        }
        for body in bodies {
            self.add_block(body, reached, fixed.clone(), &mut found);
        }
        found
    }

    fn add_block(
        &mut self,
        block: &[Statement],
        reached: &Reached,
        mut fixed: Vec<Place>,
        found: &mut Conditions,
    ) {
        for statement in block.iter().filter(|statement| reached.contains(&statement.span.at)) {
            for expression in statement.kind.expressions() {
                self.add_operands(statement.span, expression, &fixed, found);
            }

            remove_assigned(core::slice::from_ref(statement), &mut fixed);
            if let StatementKind::Assign { place: place @ Place::Local(_), value } = &statement.kind
                && is_fixed(value, &fixed)
                && self.statement(&statement.kind).is_ok()
            {
                fixed.push(*place);
            }
            for inner in statement.kind.blocks() {
                self.add_block(inner, reached, fixed.clone(), found);
            }
        }
    }

    fn add_operands(
        &mut self,
        span: Span,
        expression: &Expression,
        fixed: &[Place],
        found: &mut Conditions,
    ) {
        match expression {
            // A local's condition is listed where it is assigned.
            Expression::Constant(_) | Expression::Place(Place::Local(_)) => {}
            Expression::Not(inner) => self.add_operands(span, inner, fixed, found),
            Expression::Binary { operator: Operator::And | Operator::Or, left, right } => {
                self.add_operands(span, left, fixed, found);
                self.add_operands(span, right, fixed, found);
            }
            _ if is_fixed(expression, fixed) => found.push((span, self.truth(expression).ok())),
            _ => found.push((span, None)),
        }
    }
}

fn is_fixed(expression: &Expression, fixed: &[Place]) -> bool {
    !expression.any(&|part| match part {
        Expression::Place(place) => !fixed.contains(place),
        _ => matches!(part, Expression::Attempt | Expression::Log { .. }),
    })
}

fn remove_assigned(block: &[Statement], fixed: &mut Vec<Place>) {
    for Statement { kind, .. } in block {
        if let StatementKind::Assign { place, .. } = kind {
            fixed.retain(|other| other != place);
        }
        for inner in kind.blocks() {
            remove_assigned(inner, fixed);
        }
    }
}
