//! Blocks and statements, and their division into steps.

use alloc::{boxed::Box, format, string::String, vec::Vec};
use core::{mem::replace, slice};

use coordinator_lab::Span;

use super::{
    Compiled, Compiler,
    advice::error,
    lexer::{Kind, Token},
};
use crate::{
    Assumption,
    code::{Expr, ExprKind, Op, OpKind, Operator, Place, Request},
};

const STATEMENTS: [&str; 9] =
    ["let", "if", "else", "either", "transaction", "publish", "call", "return", "fail"];

const ASSIGNMENTS: [(Option<Operator>, &str); 3] =
    [(None, "="), (Some(Operator::Add), "+="), (Some(Operator::Subtract), "-=")];

impl Compiler<'_> {
    /// Appends an instruction, and returns its index.
    pub(super) fn emit(&mut self, span: Span, kind: OpKind) -> usize {
        self.body.code.push(Op { span, kind });
        self.body.code.len() - 1
    }

    /// Makes an earlier instruction jump to the next one that is emitted.
    fn land(&mut self, jump: usize) {
        let here = self.body.code.len();
        match &mut self.body.code[jump].kind {
            OpKind::Jump(target)
            | OpKind::If { otherwise: target, .. }
            | OpKind::Call { otherwise: target, .. } => *target = here,
            OpKind::Either(branches) => branches.push(here),
            _ => unreachable!("the instruction does not jump"),
        }
    }

    pub(super) fn block(&mut self) -> Compiled {
        let (line, may_time_out) = (self.cursor.peek().span.at.line, self.body.may_time_out);
        self.cursor.take("{")?;

        let start = self.cursor.peek().span;
        for assumption in self.assumptions(self.role.map_or(Place::Design, Place::Block))? {
            if assumption != Assumption::NoTimeouts {
                let message = "A block can only assume `no timeouts`. \
                               Move other assumptions to the start of the role.";
                return Err(error(self.cursor.since(start), message));
            }
            self.body.may_time_out = false;
            if !self.patient_blocks.contains(&line) {
                self.patient_blocks.push(line);
            }
        }

        let first = self.cursor.peek().span;
        let index = self.blocks.binary_search(&first.at).unwrap_or_else(|end| {
            self.blocks.push(first.at);
            end
        });
        self.emit(first, OpKind::Block(index));

        while !self.cursor.eat("}") {
            self.nested(Self::statement)?;
        }

        self.body.may_time_out = may_time_out;
        Ok(())
    }

    fn statement(&mut self) -> Compiled {
        self.body.mentions.clear();
        let Token { kind, text, span } = self.cursor.peek();
        match text {
            "transaction" => self.transaction(span),
            "if" => self.branch().and_then(|test| self.otherwise(test)),
            "either" => self.either(span),
            "call" => self.call(None),
            "publish" => {
                let request = self.request()?;
                self.emit(self.cursor.since(span), OpKind::Publish(request));
                Ok(())
            }
            "return" => self.reply(span),
            "fail" => {
                self.cursor.advance();
                self.emit(span, OpKind::Fail { is_explicit: true });
                Ok(())
            }
            "let" => {
                self.cursor.advance();
                let (target, name) = (self.cursor, self.new_name()?);
                if !self.body.locals.contains(&name) {
                    self.add_local(name)?;
                }
                self.cursor = target;
                self.assignment(span)
            }
            _ if kind == Kind::Name && self.is_assignment() => self.assignment(span),
            _ => Err(self.cursor.expected("a statement or `}`", &STATEMENTS)),
        }
    }

    /// Returns whether the next name is meant as a value to change, and not as a keyword.
    fn is_assignment(&self) -> bool {
        let after = self.cursor.ahead(1);
        after.kind == Kind::Symbol && !matches!(after.text, "(" | "{" | "}" | "!")
    }

    /// Skips a keyword that cannot be in a transaction.
    fn effect_keyword(&mut self) -> Compiled<Span> {
        let Token { text, span, .. } = self.cursor.advance();
        if self.body.commit.is_some() {
            let remedy = match text {
                "transaction" => "Put it before or after.",
                _ => {
                    "If your code sends before it commits, put this before the transaction. Otherwise put it after."
                }
            };
            return Err(error(span, format!("`{text}` cannot be in a transaction. {remedy}")));
        }
        Ok(span)
    }

    fn transaction(&mut self, span: Span) -> Compiled {
        self.effect_keyword()?;
        let has_label = self.cursor.peek().kind == Kind::Quoted;
        let label = if has_label { self.cursor.advance().content() } else { String::new() };
        let span = self.cursor.since(span);

        self.emit(span, OpKind::Begin);
        self.body.commit = Some(Op { span, kind: OpKind::Commit { label } });
        self.block()?;
        self.body.code.extend(self.body.commit.take());
        Ok(())
    }

    /// Reads an `if` up to any `else`, and returns the index of its test.
    fn branch(&mut self) -> Compiled<usize> {
        self.body.mentions.clear();
        let start = self.cursor.advance().span;
        let mut condition = self.expression()?;
        let span = self.cursor.since(start);
        self.fetch(span, slice::from_mut(&mut condition));
        let test = self.emit(span, OpKind::If { condition, otherwise: 0 });
        self.block()?;
        Ok(test)
    }

    /// Reads any `else` of an `if` or a call. A loop reads `else if`, so that a long chain needs no
    /// stack.
    fn otherwise(&mut self, mut test: usize) -> Compiled {
        let mut exits = Vec::new();
        loop {
            let span = self.body.code[test].span;
            exits.push(self.emit(span, OpKind::Jump(0)));
            self.land(test);

            if self.cursor.eat("else") {
                if self.cursor.is("if") {
                    test = self.branch()?;
                    continue;
                }
                self.block()?;
            } else if matches!(self.body.code[test].kind, OpKind::Call { .. }) {
                self.emit(span, OpKind::Fail { is_explicit: false });
            }
            break;
        }

        for exit in exits {
            self.land(exit);
        }
        Ok(())
    }

    fn either(&mut self, span: Span) -> Compiled {
        self.cursor.advance();
        let (choice, mut exits) = (self.emit(span, OpKind::Either(Vec::new())), Vec::new());
        while exits.is_empty() || self.cursor.eat("or") {
            self.land(choice);
            self.block()?;
            exits.push(self.emit(span, OpKind::Jump(0)));
        }

        if exits.len() == 1 {
            return Err(error(
                span,
                "`either` needs a second branch. Add `or { }` after the first.",
            ));
        }

        for exit in exits {
            self.land(exit);
        }
        Ok(())
    }

    fn call(&mut self, result: Option<usize>) -> Compiled {
        let (start, may_time_out) = (self.cursor.peek().span, self.body.may_time_out);
        let kind = OpKind::Call { request: self.request()?, result, otherwise: 0, may_time_out };
        let call = self.emit(self.cursor.since(start), kind);
        self.otherwise(call)
    }

    fn request(&mut self) -> Compiled<Request> {
        let start = self.effect_keyword()?;
        let name = self.cursor.name("a message")?;
        let mut arguments =
            if self.cursor.eat("(") { self.list_until(")", Self::expression)? } else { Vec::new() };

        if !self.cursor.peek().text.eq_ignore_ascii_case("to") {
            let message = "Name the receiver after the message, as in `NAME(a) to Role`.";
            return Err(error(self.cursor.since(start), message));
        }

        self.cursor.take("to")?;
        let role = self.cursor.name("a role")?;
        self.fetch(self.cursor.since(start), &mut arguments);
        Ok(Request { handler: self.receiver(role, name, arguments.len())?, arguments })
    }

    fn reply(&mut self, start: Span) -> Compiled {
        self.cursor.advance();
        let mut value = if self.cursor.is("}") { None } else { Some(self.expression()?) };
        if !self.cursor.is("}") {
            return Err(self.cursor.expected("`}`, since `return` must be last in its block", &[]));
        }

        let span = self.cursor.since(start);
        if let Some(commit) = self.body.commit.clone() {
            self.hold(span, value.as_mut_slice());
            self.body.code.push(commit);
        } else {
            self.fetch(span, value.as_mut_slice());
        }

        self.emit(span, OpKind::Return(value));
        Ok(())
    }

    fn assignment(&mut self, start: Span) -> Compiled {
        let old = Expr { span: self.cursor.peek().span, kind: self.reference()? };
        let Some(operator) = self.cursor.choose(&ASSIGNMENTS) else {
            return Err(self.cursor.expected_any(&ASSIGNMENTS.map(|(_, sign)| sign)));
        };

        if let (ExprKind::Local(local), None) = (&old.kind, operator)
            && self.cursor.is("call")
        {
            return self.call(Some(*local));
        }

        let mut value = self.expression()?;
        let span = self.cursor.since(start);
        if let Some(operator) = operator {
            let kind = ExprKind::Binary(operator, Box::new(old.clone()), Box::new(value));
            value = Expr { span, kind };
        }

        let kind = match old.kind {
            ExprKind::Local(local) => OpKind::Let { local, value },
            ExprKind::Variable(variable) => OpKind::Store { variable, value },
            _ => unreachable!("no filter encloses a statement"),
        };
        if self.needs_autocommit() {
            self.autocommit(span, |this| _ = this.emit(span, kind));
        } else {
            self.emit(span, kind);
        }
        Ok(())
    }

    /// Returns whether the current statement uses the role's values outside a transaction.
    fn needs_autocommit(&self) -> bool {
        self.body.commit.is_none() && !self.body.mentions.is_empty()
    }

    fn autocommit(&mut self, span: Span, emit: impl FnOnce(&mut Self)) {
        self.emit(span, OpKind::Begin);
        emit(self);
        self.emit(span, OpKind::Commit { label: String::new() });
    }

    /// Evaluates the operands of a statement in a step of their own, if they need one.
    fn fetch(&mut self, span: Span, operands: &mut [Expr]) {
        if self.needs_autocommit() {
            self.autocommit(span, |this| this.hold(span, operands));
        }
    }

    /// Evaluates each operand into a temporary, and replaces it with a read of that temporary.
    fn hold(&mut self, span: Span, operands: &mut [Expr]) {
        for (index, operand) in operands.iter_mut().enumerate() {
            if index == self.body.temporaries.len() {
                self.body.temporaries.push(self.body.locals.len());
                self.body.locals.push("");
            }
            let local = self.body.temporaries[index];
            let kind = replace(&mut operand.kind, ExprKind::Take(local));
            self.emit(span, OpKind::Let { local, value: Expr { span: operand.span, kind } });
        }
    }
}
