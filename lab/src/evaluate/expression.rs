//! Evaluates expressions. The code is type-checked, so a value of the wrong type must come from
//! another program.

use alloc::boxed::Box;

use super::{Result, Run};
use crate::{
    Processes, Program, Reason, Value,
    code::{Expression, Place},
    syntax::Operator,
    vocabulary::Builtin,
};

impl Run<'_> {
    pub(super) fn values(&mut self, expressions: &[Expression]) -> Result<Box<[Value]>> {
        expressions.iter().map(|expression| self.value(expression)).collect()
    }

    pub(super) fn truth(&mut self, expression: &Expression) -> Result<bool> {
        match self.value(expression)? {
            Value::Truth(truth) => Ok(truth),
            _ => self.fail(Reason::Foreign),
        }
    }

    fn number(&mut self, expression: &Expression) -> Result<u32> {
        match self.value(expression)? {
            Value::Number(number) => Ok(number),
            _ => self.fail(Reason::Foreign),
        }
    }

    pub(super) fn step_number(&mut self, expression: &Expression) -> Result<u8> {
        let number = self.number(expression)?;
        self.bounded_step(number)
    }

    pub(super) fn bounded_step(&self, number: u32) -> Result<u8> {
        u8::try_from(number).or_else(|_| self.fail(Reason::Number))
    }

    /// Evaluates an expression to a set, treating a single process as a singleton.
    pub(super) fn set(&mut self, expression: &Expression) -> Result<Processes> {
        let value = self.value(expression)?;
        value.processes().map_or_else(|| self.fail(Reason::Foreign), Ok)
    }

    pub(super) fn value(&mut self, expression: &Expression) -> Result<Value> {
        self.count_operation()?;
        Ok(match expression {
            Expression::Constant(value) => *value,
            Expression::Place(place) => {
                let value = match place {
                    Place::Variable(place) => self.node.values.get(usize::from(*place)),
                    Place::Local(place) => self.locals.get(self.frame + usize::from(*place)),
                };
                value.copied().map_or_else(|| self.fail(Reason::Foreign), Ok)?
            }
            Expression::Me => Value::Process(self.context.me),
            Expression::Attempt => Value::Number(self.attempt.into()),
            Expression::Everyone => Value::Processes(self.context.all()),
            Expression::Only(role) => {
                self.some(self.context.with_role(*role).into_iter().next())?
            }
            Expression::All(role) => Value::Processes(self.context.with_role(*role)),
            Expression::Set(items) => {
                let mut set = Processes::NONE;
                for item in items {
                    set.0 |= self.set(item)?.0;
                }
                Value::Processes(set)
            }
            Expression::Log { last, record, first } => {
                Value::Truth(self.find(*last, *record, *first)?)
            }
            Expression::Not(inner) => Value::Truth(!self.truth(inner)?),
            Expression::Binary { operator, left, right } => {
                self.operation(*operator, left, right)?
            }
            Expression::Call { function, arguments } => self.builtin(*function, arguments)?,
        })
    }

    fn some(&self, process: Option<u8>) -> Result<Value> {
        process.map_or_else(|| self.fail(Reason::NoProcess), |process| Ok(Value::Process(process)))
    }

    /// Finds the latest record of a kind and binds its arguments.
    fn find(&mut self, last: bool, record: u8, first: Option<u8>) -> Result<bool> {
        let log = if last { &self.log[self.log.len().saturating_sub(1)..] } else { self.log };
        let Some(found) = log.iter().rfind(|written| written.declaration == record) else {
            return Ok(false);
        };

        for (place, value) in first.into_iter().flat_map(|first| first..).zip(&found.arguments) {
            self.assign(Place::Local(place), *value)?;
        }
        Ok(true)
    }

    fn operation(
        &mut self,
        operator: Operator,
        left: &Expression,
        right: &Expression,
    ) -> Result<Value> {
        let left = self.value(left)?;
        match (operator, left) {
            (Operator::And, Value::Truth(false)) | (Operator::Or, Value::Truth(true)) => {
                return Ok(left);
            }
            _ => {}
        }

        let right = self.value(right)?;
        if let (Value::Number(left), Value::Number(right)) = (left, right) {
            return self.arithmetic(operator, left, right);
        }

        Ok(match operator {
            Operator::And | Operator::Or => right,
            Operator::Equal => Value::Truth(left == right),
            Operator::Unequal => Value::Truth(left != right),
            _ => {
                let (Some(Processes(left)), Some(Processes(right))) =
                    (left.processes(), right.processes())
                else {
                    return self.fail(Reason::Foreign);
                };
                match operator {
                    Operator::In => Value::Truth(left & !right == 0),
                    Operator::Add => Value::Processes(Processes(left | right)),
                    Operator::Subtract => Value::Processes(Processes(left & !right)),
                    Operator::Common => Value::Processes(Processes(left & right)),
                    _ => return self.fail(Reason::Foreign),
                }
            }
        })
    }

    fn arithmetic(&self, operator: Operator, left: u32, right: u32) -> Result<Value> {
        let number = match operator {
            Operator::Equal => return Ok(Value::Truth(left == right)),
            Operator::Unequal => return Ok(Value::Truth(left != right)),
            Operator::Less => return Ok(Value::Truth(left < right)),
            Operator::AtMost => return Ok(Value::Truth(left <= right)),
            Operator::Greater => return Ok(Value::Truth(left > right)),
            Operator::AtLeast => return Ok(Value::Truth(left >= right)),
            Operator::Add => left.checked_add(right),
            Operator::Subtract => left.checked_sub(right),
            Operator::Multiply => left.checked_mul(right),
            Operator::And | Operator::Or | Operator::In | Operator::Common => {
                return self.fail(Reason::Foreign);
            }
        };

        let number = number.filter(|number| *number <= Program::MAX_NUMBER);
        number.map_or_else(|| self.fail(Reason::Number), |number| Ok(Value::Number(number)))
    }

    fn builtin(&mut self, function: Builtin, arguments: &[Expression]) -> Result<Value> {
        let [first, rest @ ..] = arguments else { return self.fail(Reason::Foreign) };
        let first = self.set(first)?;
        let second = rest.first().map(|second| self.value(second)).transpose()?;

        let below = |process: u8| Processes(Processes::one(process).0 - 1);
        match (function, second) {
            (Builtin::Count, None) => Ok(Value::Number(first.count())),
            (Builtin::First, None) => self.some(first.into_iter().next()),
            (Builtin::Last, None) => self.some(first.into_iter().last()),
            (Builtin::Nth, Some(Value::Number(place))) => self
                .some(usize::try_from(place).ok().and_then(|place| first.into_iter().nth(place))),
            (Builtin::Before | Builtin::After, Some(Value::Processes(Processes(set)))) => {
                let Some(process) = first.into_iter().next() else {
                    return self.fail(Reason::NoProcess);
                };
                let below = below(process).0;
                let above = !below & !first.0;
                let side = if function == Builtin::Before { below } else { above };
                Ok(Value::Processes(Processes(set & side)))
            }
            _ => self.fail(Reason::Foreign),
        }
    }
}
