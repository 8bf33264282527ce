//! The evaluation of expressions.

use alloc::{format, string::String, sync::Arc, vec::Vec};

use crate::{
    Halt, Limit, Rule, Value,
    code::{Expr, ExprKind, Operator},
    limit::{MAX_MEMBERS, MAX_OPERATIONS},
    margins::Margin,
};

/// Everything that an expression can read.
#[derive(Clone, Default)]
pub(crate) struct Scope<'a> {
    pub(crate) values: Vec<Value>,
    pub(crate) locals: Vec<Option<Value>>,
    pub(crate) local_names: &'a [String],
    /// The handlers that are in progress.
    pub(crate) running: &'a [usize],
    /// The indices of the values that have been read.
    pub(crate) reads: Vec<usize>,
    /// The comparisons of numbers so far.
    pub(crate) margins: Vec<Margin>,
    /// The members that the enclosing filters are testing.
    pub(crate) members: Vec<Value>,
    /// The work done so far, which nested filters multiply.
    pub(crate) operations: usize,
}

impl Scope<'_> {
    pub(crate) fn value(&mut self, expr: &Expr) -> Result<Value, Halt> {
        let value = match &expr.kind {
            ExprKind::Constant(value) => value.clone(),
            ExprKind::Variable(index) => {
                if !self.reads.contains(index) {
                    self.reads.push(*index);
                }
                self.values[*index].clone()
            }
            ExprKind::Local(index) => {
                self.locals[*index].clone().ok_or_else(|| self.unset(expr, *index))?
            }
            ExprKind::Take(index) => {
                self.locals[*index].take().ok_or_else(|| self.unset(expr, *index))?
            }
            ExprKind::Member(depth) => self.members[*depth].clone(),
            ExprKind::Set(items) => Value::set(self.list(items)?),
            ExprKind::Filter { source, condition } => self.filter(source, condition)?,
            ExprKind::Not(inner) => Value::Bool(!self.test(inner)?),
            ExprKind::Count(set) => {
                Value::Number(self.set(set)?.len().try_into().expect("sets are small"))
            }
            ExprKind::Min(set) => {
                self.set(set)?.first().cloned().ok_or_else(|| empty(expr, "min"))?
            }
            ExprKind::Max(set) => {
                self.set(set)?.last().cloned().ok_or_else(|| empty(expr, "max"))?
            }
            ExprKind::Running(handler) => Value::Bool(self.running.contains(handler)),
            ExprKind::Binary(Operator::Or, left, right) => {
                Value::Bool(self.test(left)? || self.test(right)?)
            }
            ExprKind::Binary(Operator::And, left, right) => {
                Value::Bool(self.test(left)? && self.test(right)?)
            }
            ExprKind::Binary(operator, left, right) => {
                let (left, right) = (self.value(left)?, self.value(right)?);
                self.margins.extend(Margin::new(expr.span, *operator, &left, &right));
                binary(expr, *operator, &left, &right)?
            }
        };

        let size = members(&value).len();
        self.operations += 1 + size / 4;
        if size > MAX_MEMBERS {
            Err(Halt::Limit(Limit::Size(expr.span.at.line)))
        } else if self.operations > MAX_OPERATIONS {
            Err(Halt::Limit(Limit::Step(expr.span.at.line)))
        } else {
            Ok(value)
        }
    }

    pub(crate) fn list(&mut self, exprs: &[Expr]) -> Result<Vec<Value>, Halt> {
        exprs.iter().map(|expr| self.value(expr)).collect()
    }

    pub(crate) fn test(&mut self, expr: &Expr) -> Result<bool, Halt> {
        match self.value(expr)? {
            Value::Bool(value) => Ok(value),
            other => Err(mistyped(expr, &other)),
        }
    }

    pub(crate) fn set(&mut self, expr: &Expr) -> Result<Arc<[Value]>, Halt> {
        match self.value(expr)? {
            Value::Set(members) => Ok(members),
            other => Err(mistyped(expr, &other)),
        }
    }

    fn filter(&mut self, source: &Expr, condition: &Expr) -> Result<Value, Halt> {
        let mut kept = Vec::new();
        for member in self.set(source)?.iter() {
            self.members.push(member.clone());
            let is_kept = self.test(condition)?;
            let tested = self.members.pop();
            if is_kept {
                kept.extend(tested);
            }
        }
        Ok(Value::Set(kept.into()))
    }

    fn unset(&self, expr: &Expr, local: usize) -> Halt {
        let name = &self.local_names[local];
        let message = format!(
            "`{name}` can have no value here: its `let` was skipped, or its call returned nothing. \
             Give it a value on every path, including the call's `else`."
        );
        Halt::error(expr.span, message)
    }
}

/// Returns the members of a set, and treats any other value as a set of one.
pub(crate) fn members(value: &Value) -> &[Value] {
    if let Value::Set(members) = value { members } else { core::slice::from_ref(value) }
}

fn binary(expr: &Expr, operator: Operator, left: &Value, right: &Value) -> Result<Value, Halt> {
    use Value::{Bool, Number, Set};
    let overflow = Halt::Limit(Limit::Size(expr.span.at.line));
    let is_in_right = |member: &Value| members(right).binary_search(member).is_ok();

    Ok(match (operator, left, right) {
        (Operator::Equal, ..) => Bool(left == right),
        (Operator::NotEqual, ..) => Bool(left != right),
        (Operator::In, _, Set(_)) => Bool(is_in_right(left)),
        (Operator::NotIn, _, Set(_)) => Bool(!is_in_right(left)),
        (Operator::Less, Number(a), Number(b)) => Bool(a < b),
        (Operator::AtMost, Number(a), Number(b)) => Bool(a <= b),
        (Operator::Greater, Number(a), Number(b)) => Bool(a > b),
        (Operator::AtLeast, Number(a), Number(b)) => Bool(a >= b),
        (Operator::Add, Number(a), Number(b)) => Number(a.checked_add(*b).ok_or(overflow)?),
        (Operator::Subtract, Number(a), Number(b)) => Number(a.checked_sub(*b).ok_or(overflow)?),
        (Operator::Add, Set(set), _) => Value::set([set, members(right)].concat()),
        (Operator::Subtract, Set(set), _) => {
            Set(set.iter().filter(|it| !is_in_right(it)).cloned().collect())
        }
        (Operator::Intersect, Set(set), _) => {
            Set(set.iter().filter(|it| is_in_right(it)).cloned().collect())
        }
        (_, Number(_), other) | (_, other, _) => return Err(mistyped(expr, other)),
    })
}

/// Types are checked before the search, but initial values are computed before that.
fn mistyped(expr: &Expr, value: &Value) -> Halt {
    Halt::error(expr.span, format!("{value} has the wrong type here. Change it or the operator."))
}

fn empty(expr: &Expr, function: &str) -> Halt {
    let message = format!(
        "This set can be empty, and then has no `{function}`. Test it with `!= {{}}` in the same step, \
         or add a default member to it."
    );
    Halt::error(expr.span, message)
}

impl Rule {
    /// Evaluates the condition, given the values of each role.
    pub fn holds(&self, roles: &[impl AsRef<[Value]>]) -> Result<bool, Halt> {
        self.scope(roles).test(&self.condition)
    }

    pub(crate) fn scope(&self, roles: &[impl AsRef<[Value]>]) -> Scope<'static> {
        let values = self.reads.iter().map(|&(role, index)| roles[role].as_ref()[index].clone());
        Scope { values: values.collect(), ..Scope::default() }
    }
}
