//! Finds the values that cannot affect a run or a rule, such as a count of attempts that is only
//! ever written.

use alloc::vec::Vec;

use crate::{
    Design,
    code::{Expr, ExprKind, OpKind, Operator},
};

impl Design {
    /// Returns the role and index of each value that is read only to compute such values.
    pub fn unread(&self) -> Vec<(usize, usize)> {
        let all = self.roles.iter().enumerate().flat_map(|(role, declared)| {
            (0..declared.variables.len()).map(move |variable| (role, variable))
        });
        let is_in_rule = |value: &_| self.rules.iter().any(|rule| rule.reads.contains(value));
        let mut unread: Vec<_> = all.filter(|value| !is_in_rule(value)).collect();

        while let Some(position) = unread.iter().position(|&value| self.reads(value, &unread)) {
            unread.remove(position);
        }
        unread
    }

    /// Returns whether any code reads a value, other than to compute one of `unread`.
    pub(crate) fn reads(&self, (role, index): (usize, usize), unread: &[(usize, usize)]) -> bool {
        let is_value = |kind: &ExprKind| matches!(kind, ExprKind::Variable(read) if *read == index);
        let mentions = |expr: &Expr| expr.contains(&is_value);

        let is_read_by = |op: &OpKind| match op {
            OpKind::Store { variable, value } if unread.contains(&(role, *variable)) => {
                mentions(value) && value.contains(&may_decide_an_error)
            }
            other => other.operands().iter().any(mentions),
        };
        self.handlers.iter().filter(|handler| handler.role == role).any(|handler| {
            handler.ranges.iter().chain(&handler.guard).any(mentions)
                || handler.code.iter().any(|op| is_read_by(&op.kind))
        })
    }
}

/// Returns whether an operation can fail, or skip an operand that would, depending on the values
/// that it is given.
fn may_decide_an_error(kind: &ExprKind) -> bool {
    match kind {
        ExprKind::Min(set) | ExprKind::Max(set) => {
            !matches!(&set.kind, ExprKind::Set(items) if !items.is_empty())
        }
        ExprKind::Filter { .. } | ExprKind::Binary(Operator::And | Operator::Or, ..) => true,
        _ => false,
    }
}

impl OpKind {
    /// Returns the expressions that the instruction evaluates.
    pub(crate) fn operands(&self) -> &[Expr] {
        match self {
            Self::Let { value, .. }
            | Self::Store { value, .. }
            | Self::If { condition: value, .. } => core::slice::from_ref(value),
            Self::Publish(request) | Self::Call { request, .. } => &request.arguments,
            Self::Return(value) => value.as_slice(),
            Self::Block(_)
            | Self::Begin
            | Self::Commit { .. }
            | Self::Jump(_)
            | Self::Either(_)
            | Self::Fail { .. } => &[],
        }
    }
}
