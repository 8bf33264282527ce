//! Parses statements and blocks.

use alloc::{format, vec, vec::Vec};

use super::{Parsed, Parser};
use crate::{
    Diagnostic,
    lexer::Token,
    syntax::{Call, Name, Operator, Statement, StatementKind},
    vocabulary::{OUTSIDE, STATEMENTS, WORKS},
};

impl<'a> Parser<'a> {
    pub(super) fn block(&mut self) -> Parsed<Vec<Statement<'a>>> {
        self.nested(|this| {
            let mut statements = vec![];
            this.braced(&OUTSIDE, |this| {
                let statement = this.statement()?;
                statements.push(statement);
                Ok(())
            })?;
            Ok(statements)
        })
    }

    pub(super) fn statement(&mut self) -> Parsed<Statement<'a>> {
        self.operators = 0;
        let verb = self.name("a statement")?;
        let kind = match verb.text {
            "send" | "repeat" => {
                let message = self.call("a message")?;
                if self.ends_item() && !self.sees("to") {
                    let text = format!(
                        "The recipient is missing: write `{} {} to …`.",
                        verb.text, message.name.text
                    );
                    return self.fail(Diagnostic::error(self.end_of_last(), text));
                }

                self.expect("to")?;
                StatementKind::Send {
                    again: verb.text == "repeat",
                    message,
                    to: self.expression()?,
                }
            }
            "force" | "append" => StatementKind::Write {
                forced: verb.text == "force",
                record: self.call("a record")?,
            },
            "perform" => {
                let work = self.choose("local work", WORKS)?;
                StatementKind::Perform { work, arguments: self.bracketed(Self::expression)? }
            }
            "arm" => StatementKind::Arm { timer: self.timer_name()?, again: self.eat("again") },
            "disarm" => StatementKind::Disarm(self.timer_name()?),
            "goto" => StatementKind::Goto(self.name("a state")?),
            "let" => {
                let name = self.name("a name")?;
                self.expect("=")?;
                StatementKind::Let { name, value: self.expression()? }
            }
            "if" => self.condition()?,
            "for" => {
                let name = self.name("a name")?;
                self.expect("in")?;
                StatementKind::For { name, set: self.expression()?, body: self.block()? }
            }
            _ => self.change(verb)?,
        };

        Ok(Statement { span: self.span_from(verb.span), kind })
    }

    /// Parses `x = …`, `x += …` or `f(…)`, or reports an unknown statement.
    fn change(&mut self, name: Name<'a>) -> Parsed<StatementKind<'a>> {
        let operator = match self.peek().text {
            "=" => None,
            "+=" => Some(Operator::Add),
            "-=" => Some(Operator::Subtract),
            "(" => {
                let arguments = self.bracketed(Self::expression)?;
                return Ok(StatementKind::Call(Call { name, arguments }));
            }
            _ => {
                let error = Diagnostic::unknown("statement", name, STATEMENTS);
                let is_near = error.fix.is_some();
                return self.fail(if is_near { error } else { self.no_statement(name) });
            }
        };

        self.next();
        Ok(StatementKind::Assign { name, operator, value: self.expression()? })
    }

    /// Returns the error for a word that cannot start a statement, based on the tokens after it.
    fn no_statement(&self, Name { text, span }: Name<'a>) -> Diagnostic {
        if ["return", "break", "continue"].contains(&text) {
            let message = format!("The language has no `{text}`. Use `if` to skip statements.");
            return Diagnostic::error(span, message);
        }
        if self.sees("to") {
            let message = format!("To send a message, write `send {text} to …`.");
            return Diagnostic::error(span, message).instead(format!("send {text}"));
        }

        let message = format!(
            "`{text}` is not a statement. To change a variable, write `{text} = …`, `{text} += …` or `{text} -= …`. \
                To call a function, write `{text}()`.",
        );
        Diagnostic::error(span, message)
    }

    fn condition(&mut self) -> Parsed<StatementKind<'a>> {
        let condition = self.expression()?;
        self.reject_assignment()?;
        let then = self.block()?;

        let otherwise = match (self.eat("else"), self.peek()) {
            (false, _) => vec![],
            (true, Token { text: "if", span, .. }) => {
                self.next();
                let kind = self.nested(Self::condition)?;
                vec![Statement { span: self.span_from(span), kind }]
            }
            (true, _) => self.block()?,
        };

        Ok(StatementKind::If { condition, then, otherwise })
    }

    fn call(&mut self, what: &str) -> Parsed<Call<'a>> {
        Ok(Call { name: self.name(what)?, arguments: self.bracketed(Self::expression)? })
    }
}
