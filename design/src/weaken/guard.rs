//! Divides a guard that is not of one kind with itself and with the first step of its job.
//!
//! The tests of the kind that comes first stay in the guard. The others move to the body, after a
//! gap.

use alloc::{format, string::String, vec::Vec};

use super::{
    mixed::{Divider, one_step},
    syntax::{Block, Form, Syntax, Written},
    text::{Text, Tokens},
    transaction::Division,
};
use crate::{
    Trigger,
    code::{Expr, ExprKind, Operator},
};

impl Syntax<'_> {
    pub(super) fn has_mixed_guard(&self, job: &Written<'_>) -> bool {
        self.mentions(&job.guard).next().is_some_and(|first| {
            self.is_mixed(&job.guard)
                || self.can_start_in(job, &job.body, !first.is_memory) == Some(true)
        })
    }

    /// Returns whether the first step of a block can be of one kind. Returns `None` if it cannot,
    /// and a path has no step.
    fn can_start_in(&self, job: &Written<'_>, block: &Block, is_memory: bool) -> Option<bool> {
        for statement in &block.statements {
            if statement.form == Form::Transaction {
                return Some(match Division::new(self, job, statement) {
                    Some(division) => division.starts_in_memory == is_memory,
                    None => self.touches(&statement.tokens, is_memory),
                });
            } else if let Some(kind) = self.starts_in_memory(&statement.heads[0]) {
                return Some(kind == is_memory);
            } else if matches!(statement.form, Form::Send | Form::Return | Form::Fail) {
                return Some(false);
            }

            let mut heads = statement.heads.iter();
            let mut blocks = statement.blocks.iter();
            if heads.any(|head| self.starts_in_memory(head) == Some(is_memory))
                || blocks.any(|inner| self.can_start_in(job, inner, is_memory) == Some(true))
            {
                return Some(true);
            }
        }
        None
    }

    /// Returns the part of a set that contains all its members, and names no value of one kind.
    fn superset(&self, text: &Text<'_>, set: &Expr, is_memory: bool) -> Option<Tokens> {
        let tokens = text.within(set.span);
        match &set.kind {
            _ if !self.touches(&tokens, is_memory) => Some(tokens),
            ExprKind::Binary(Operator::Subtract | Operator::Intersect, source, _)
            | ExprKind::Filter { source, .. } => self.superset(text, source, is_memory),
            _ => None,
        }
    }

    /// Returns the tests of a guard that name a value of one kind.
    pub(super) fn tests(&self, text: &Text<'_>, job: &Written<'_>, is_memory: bool) -> Vec<String> {
        let mut tests = Vec::new();
        for (range, parameter) in job.handler.ranges.iter().zip(&job.handler.locals) {
            let tokens = text.within(range.span);
            if self.touches(&tokens, is_memory) {
                tests.push(format!("{parameter} in {}", text.quote(tokens)));
            }
        }

        let is_alone = tests.is_empty();
        let terms = Self::terms(text, job);
        for term in terms.iter().filter(|term| self.can_move(text, term, is_memory)) {
            let code = text.quote(term.clone());
            tests.push(if terms.len() == 1 && !is_alone { format!("({code})") } else { code });
        }
        tests
    }

    fn can_move(&self, text: &Text<'_>, term: &Tokens, is_memory: bool) -> bool {
        let is_wait = |token| text.word(token) == "running" && text.word(token + 1) == "(";
        self.touches(term, is_memory) && !term.clone().any(is_wait)
    }

    /// Returns the conditions that a job's `when` joins with `and`.
    fn terms(text: &Text<'_>, job: &Written<'_>) -> Vec<Tokens> {
        let mut terms = Vec::new();
        let mut rest = job.handler.guard.as_ref();
        while let Some(condition) = rest.take() {
            let tokens = text.within(condition.span);
            match &condition.kind {
                // The span of a condition in parentheses starts before that of its first operand.
                ExprKind::Binary(Operator::And, left, right)
                    if left.span.start == condition.span.start =>
                {
                    terms.insert(0, text.within(right.span));
                    rest = Some(left);
                }
                _ => terms.insert(0, tokens),
            }
        }
        terms
    }
}

impl Divider<'_> {
    pub(super) fn guard(&mut self, job: &Written<'_>) {
        let syntax = self.syntax;
        let Some(first) = syntax.mentions(&job.guard).next() else { return };
        let later = !first.is_memory;

        // These reads are the job's first step, so the guard is atomic with them alone.
        let reads = self.copy(&job.guard, first.is_memory, "tested");
        let tests = syntax.tests(&self.text, job, later);
        self.text.restore(job.guard.clone());
        // A `once` job would be spent by a start that its whole guard does not allow.
        if job.handler.trigger != Trigger::Once {
            self.widen(job, later);
        }

        let step = syntax.first_step(&job.body);
        let start = step.map_or(job.body.close, |statement| statement.tokens.start);
        self.text.before(start, &one_step(&reads));
        if tests.is_empty() {
            return;
        }

        let test = format!("if not ({}) {{ return }}", tests.join(" and "));
        match step.filter(|statement| !syntax.touches(&statement.tokens, first.is_memory)) {
            Some(statement) if statement.form == Form::Transaction => {
                self.text.before(statement.blocks[0].first, &test);
            }
            Some(statement) if statement.form == Form::Assignment => {
                self.text.before(start, &format!("transaction {{ {test}"));
                self.text.after(statement.tokens.end - 1, "}");
                self.enclosed = Some(start);
            }
            _ => self.text.before(start, &test),
        }
    }

    /// Removes the tests of one kind from a guard, where that is possible.
    fn widen(&mut self, job: &Written<'_>, is_memory: bool) {
        for range in &job.handler.ranges {
            if let Some(kept) = self.syntax.superset(&self.text, range, is_memory) {
                let whole = self.text.within(range.span);
                self.text.remove(whole.start..kept.start);
                self.text.remove(kept.end..whole.end);
            }
        }

        // Each term follows `when` or `and`.
        let mut keyword = "when";
        for term in Syntax::terms(&self.text, job) {
            if self.syntax.can_move(&self.text, &term, is_memory) {
                self.text.remove(term.start - 1..term.end);
            } else {
                self.text.replace(term.start - 1, keyword);
                keyword = "and";
            }
        }
    }
}
