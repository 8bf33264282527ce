//! Finds out whether a handler uses a value that it has read, so that a story blames only such reads.

use alloc::vec::Vec;

use crate::{
    Handler,
    code::{Expr, ExprKind, OpKind},
};

impl Handler {
    /// Returns whether a branch, or an effect of a later step, depends on the read of `variable` at `line`. With
    /// `None`, it asks about the reply to the call at that line.
    pub(super) fn uses(&self, line: u32, variable: Option<usize>) -> bool {
        let (mut locals, mut read) = (Vec::new(), None);
        self.code.iter().any(|op| {
            let (is_here, depends) = (op.span.at.line == line, |it| depends(it, read, &locals));
            match &op.kind {
                OpKind::Begin => read = variable.filter(|_| is_here),
                OpKind::Let { local, value } if depends(value) => locals.push(*local),
                OpKind::Store { value, .. } => return self::depends(value, None, &locals),
                OpKind::If { condition: it, .. } | OpKind::Return(Some(it)) => return depends(it),
                OpKind::Publish(request) | OpKind::Call { request, .. }
                    if request.arguments.iter().any(depends) =>
                {
                    return true;
                }
                OpKind::Call { result, .. } if is_here && variable.is_none() => {
                    locals.extend(*result);
                }
                _ => {}
            }
            false
        })
    }
}

fn depends(expr: &Expr, variable: Option<usize>, locals: &[usize]) -> bool {
    let inner = |it| depends(it, variable, locals);
    match &expr.kind {
        ExprKind::Constant(_) | ExprKind::Member(_) | ExprKind::Running(_) => false,
        ExprKind::Variable(index) => variable == Some(*index),
        ExprKind::Local(index) | ExprKind::Take(index) => locals.contains(index),
        ExprKind::Set(items) => items.iter().any(inner),
        ExprKind::Not(it) | ExprKind::Count(it) | ExprKind::Min(it) | ExprKind::Max(it) => {
            inner(it)
        }
        ExprKind::Filter { source: left, condition: right } | ExprKind::Binary(_, left, right) => {
            inner(left) || inner(right)
        }
    }
}
