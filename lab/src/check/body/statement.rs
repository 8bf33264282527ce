//! Resolves names and checks types in statements.

use alloc::{boxed::Box, format, vec::Vec};

use super::{Body, Found, parameter, values};
use crate::{
    Diagnostic, Fix, Kind, Parameter, Span,
    code::{self, Block, Expression, Place, StatementKind as Code},
    syntax::{self, Call, Name, Operator, Statement, StatementKind, WorkKind},
};

impl Body<'_, '_, '_, '_> {
    /// Checks a block in a new scope.
    pub(super) fn block(&mut self, statements: &[Statement<'_>]) -> Block {
        let outside = self.locals.len();
        let code = statements.iter().filter_map(|statement| {
            let kind = self.statement(statement).ok()?;
            Some(code::Statement { span: statement.span, kind })
        });
        let code = code.collect();
        self.locals.truncate(outside);
        code
    }

    pub(super) fn statement(&mut self, statement: &Statement<'_>) -> Found<Code> {
        Ok(match &statement.kind {
            StatementKind::Send { again, message, to } => {
                let to = self.receivers(to);
                let place = self.message(message.name, &[])?;
                let parameters = self.checker.messages[usize::from(place)].parameters.clone();
                let arguments = self.arguments(message, &parameters)?;
                Code::Send { again: *again, message: place, arguments, to: to? }
            }
            StatementKind::Write { forced, record } => {
                let place = self.record(record.name)?;
                let parameters = self.checker.records[usize::from(place)].parameters.clone();
                let arguments = self.arguments(record, &parameters)?;
                Code::Write { forced: *forced, record: place, arguments }
            }
            StatementKind::Perform { work, arguments } => {
                self.perform(statement.span, *work, arguments)?
            }
            StatementKind::Arm { timer, again } => {
                Code::Arm { timer: self.timer(*timer)?, again: *again }
            }
            StatementKind::Disarm(timer) => Code::Disarm(self.timer(*timer)?),
            StatementKind::Goto(state) => Code::Goto(self.state(*state)?),
            StatementKind::Let { name, value } => {
                // Declare the name even if its value is invalid, so that its uses cause no further
                // errors.
                let found = self.expression(value);
                let kind = found.as_ref().map_or(Kind::Processes, |(kind, _)| *kind);
                let place = Place::Local(self.declare(*name, kind));
                Code::Assign { place, value: found?.1 }
            }
            StatementKind::Assign { name, operator, value } => {
                self.assign(*name, *operator, value)?
            }
            StatementKind::If { condition, then, otherwise } => {
                let condition = self.expect(condition, Kind::Truth);
                let (then, otherwise) = (self.block(then), self.block(otherwise));
                Code::If { condition: condition?, then, otherwise }
            }
            StatementKind::For { name, set, body } => {
                let set = self.expect(set, Kind::Processes);
                let outside = self.locals.len();
                let local = self.declare(*name, Kind::Process);
                let body = self.block(body);
                self.locals.truncate(outside);
                Code::For { local, set: set?, body }
            }
            StatementKind::Call(call) => {
                let function = self.function_named(call.name)?;
                let parameters = &self.scope.role.functions[usize::from(function)].parameters;
                let parameters: Vec<Parameter> = parameters.iter().map(parameter).collect();
                Code::Call { function, arguments: self.arguments(call, &parameters)? }
            }
        })
    }

    /// Checks `perform`. `prepare` applies to the whole transaction; other work takes a step
    /// number.
    fn perform(
        &mut self,
        span: Span,
        work: WorkKind,
        arguments: &[syntax::Expression<'_>],
    ) -> Found<Code> {
        let step = match (work, arguments) {
            (WorkKind::Prepare, []) => None,
            (WorkKind::Step | WorkKind::Compensate, [step]) => {
                Some(self.expect(step, Kind::Number)?)
            }
            _ => {
                let message = "Expected `prepare`, `step(n)` or `compensate(n)`.";
                return Err(self.complain(span, message));
            }
        };
        Ok(Code::Perform { work, step })
    }

    fn assign(
        &mut self,
        name: Name<'_>,
        operator: Option<Operator>,
        value: &syntax::Expression<'_>,
    ) -> Found<Code> {
        let Some((kind, place)) = self.place(name.text) else {
            let variables = self.scope.variables.iter().map(|variable| variable.name.as_str());
            let mut error = Diagnostic::unknown("variable", name, variables);
            let states = &self.scope.role.states;
            if let (None, syntax::ExpressionKind::Name(to)) = (operator, &value.kind)
                && states.iter().any(|state| state.name.text == *to)
            {
                error.message = format!(
                    "Unknown variable `{}`. To change the state, write `goto {to}`.",
                    name.text,
                );
                let span = Span { end: value.span.end, ..name.span };
                error.fix = Some(Fix { span, text: format!("goto {to}") });
            }
            return Err(self.tell(error));
        };

        let (mut value_kind, mut new) = self.expression(value)?;
        if let Some(operator) = operator {
            let left = Box::new(Expression::Place(place));
            let span = Span { end: value.span.end, ..name.span };
            value_kind = self.operation(span, operator, kind, value_kind)?;
            new = Expression::Binary { operator, left, right: Box::new(new) };
        }

        if kind != value_kind {
            let message = format!(
                "`{}` holds {}, but this value is {}.",
                name.text,
                kind.name(),
                value_kind.name()
            );
            return Err(self.complain(value.span, message));
        }

        Ok(Code::Assign { place, value: new })
    }

    pub(super) fn arguments(
        &mut self,
        call: &Call<'_>,
        parameters: &[Parameter],
    ) -> Found<Vec<Expression>> {
        if call.arguments.len() != parameters.len() {
            let message = format!(
                "`{}` takes {}, not {}.",
                call.name.text,
                values(parameters.len()),
                call.arguments.len(),
            );
            return Err(self.complain(call.name.span, message));
        }

        let pairs = call.arguments.iter().zip(parameters);
        // Check every argument before returning, so that all errors are reported.
        let arguments: Vec<_> =
            pairs.map(|(it, parameter)| self.expect(it, parameter.kind)).collect();
        arguments.into_iter().collect()
    }
}
