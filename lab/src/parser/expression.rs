//! Parses expressions by operator precedence.

use alloc::{boxed::Box, format, vec};

use super::{MAX_OPERATORS, Parsed, Parser};
use crate::{
    Diagnostic, Fix,
    lexer::{Token, TokenKind},
    syntax::{Call, Expression, ExpressionKind, Name},
    vocabulary::{BUILTINS, OPERATORS, VALUES, is_reserved, meaning},
};

impl<'a> Parser<'a> {
    pub(super) fn expression(&mut self) -> Parsed<Expression<'a>> {
        self.nested(|this| this.operation(0))
    }

    /// Parses an expression that has no `or` outside brackets.
    pub(super) fn conjunction(&mut self) -> Parsed<Expression<'a>> {
        self.nested(|this| this.operation(1))
    }

    /// Parses an expression whose operators are in row `row` of [`OPERATORS`] or a later row.
    fn operation(&mut self, row: usize) -> Parsed<Expression<'a>> {
        let Some(operators) = OPERATORS.get(row) else {
            return self.operand();
        };

        let mut left = self.operation(row + 1)?;
        while let Some(operator) = meaning(operators, self.peek().text) {
            self.operators += 1;
            if self.operators > MAX_OPERATORS {
                let message = format!("An expression can have at most {MAX_OPERATORS} operators.");
                return self.fail(Diagnostic::error(self.peek().span, message));
            }

            self.next();
            let right = Box::new(self.operation(row + 1)?);
            let span = self.span_from(left.span);
            let kind = ExpressionKind::Binary { operator, left: Box::new(left), right };
            left = Expression { span, kind };
        }
        Ok(left)
    }

    fn operand(&mut self) -> Parsed<Expression<'a>> {
        let Token { kind, text, span } = self.peek();
        let kind = match (kind, text) {
            (TokenKind::Number, _) => ExpressionKind::Number(self.number()?),
            (TokenKind::Quoted, _) => ExpressionKind::Word(self.quoted().unwrap_or_default()),
            (_, "(") => {
                self.next();
                let inner = self.expression()?;
                self.reject_assignment()?;
                self.expect(")")?;
                inner.kind
            }
            (_, "{") => {
                self.next();
                let items = if self.sees("}") { vec![] } else { self.list(Self::expression)? };
                self.expect("}")?;
                ExpressionKind::Set(items)
            }
            (_, "not") => {
                self.next();
                ExpressionKind::Not(Box::new(self.nested(|this| this.operation(2))?))
            }
            (_, "log") => {
                self.next();
                self.log()?
            }
            (_, "true" | "false") => ExpressionKind::Truth(self.next().text == "true"),
            (TokenKind::Name, _)
                if !is_reserved(text)
                    || VALUES.contains(&text)
                    || meaning(BUILTINS, text).is_some() =>
            {
                self.next();
                if self.sees("(") {
                    let arguments = self.bracketed(Self::expression)?;
                    ExpressionKind::Call(Call { name: Name { text, span }, arguments })
                } else if self.sees(".") {
                    return self.part_of(Name { text, span });
                } else {
                    ExpressionKind::Name(text)
                }
            }
            _ => return self.missing("a value"),
        };

        Ok(Expression { span: self.span_from(span), kind })
    }

    /// Reports `=` where a comparison is expected.
    pub(super) fn reject_assignment(&mut self) -> Parsed<()> {
        if !self.sees("=") {
            return Ok(());
        }
        let message = "`=` assigns a value. To compare, write `==`.";
        self.fail(Diagnostic::error(self.peek().span, message).instead("=="))
    }

    /// Reports unsupported field syntax, such as `yes.size`.
    fn part_of<T>(&mut self, value: Name<'a>) -> Parsed<T> {
        let dot = self.next().span;
        let message = format!(
            "The language has no `.` operator. To get the size of a set, write `count({})`.",
            value.text
        );
        let error = Diagnostic::error(dot, message);
        if !["size", "length", "len", "count"].contains(&self.peek().text) {
            return self.fail(error);
        }

        self.next();
        let fix = Fix { span: self.span_from(value.span), text: format!("count({})", value.text) };
        self.fail(Diagnostic { fix: Some(fix), ..error })
    }

    /// Parses `log has commit(told)` or `log ends with end` after its first word.
    fn log(&mut self) -> Parsed<ExpressionKind<'a>> {
        if self.sees("is") {
            let message = "The test for an empty log must begin a handler of its own: write `on boot when log is empty`.";
            return self.fail(Diagnostic::error(self.peek().span, message));
        }

        let last = self.eat("ends");
        self.expect(if last { "with" } else { "has" })?;
        let record = self.name("a record")?;
        let arguments = self.bracketed(|this| this.name("a name for the record's value"))?;
        Ok(ExpressionKind::Log { last, record, arguments })
    }
}
