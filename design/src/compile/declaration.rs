//! The header, roles, handlers and rules.

use alloc::{format, string::String, vec::Vec};
use core::mem::take;

use super::{
    Body, Compiled, Compiler, MAX_HANDLERS, MAX_RULES, MAX_VALUES, Signature,
    advice::{alternatives, error},
    lexer::{Kind, Token},
    types,
};
use crate::{
    Assumption, Design, Halt, Handler, Role, Rule, RuleKind, Trigger, Variable,
    code::{Assumed, Expr, ExprKind, OpKind, Operator, Place},
    engine::Engine,
    evaluate::Scope,
    limit::{COPIES, LATE_COPIES, MAX_MEMBERS},
};

const TRIGGERS: [(Trigger, &str); 5] = [
    (Trigger::On, "on"),
    (Trigger::Every, "every"),
    (Trigger::Once, "once"),
    (Trigger::MayOnce, "may once"),
    (Trigger::May, "may"),
];

const RULES: [(RuleKind, &str); 2] =
    [(RuleKind::Always, "always"), (RuleKind::Eventually, "eventually")];

impl Compiler<'_> {
    pub(super) fn design(&mut self, source: &str) -> Compiled<Design> {
        let title = self.header()?;
        let everywhere = self.assumptions(Place::Design)?;

        while self.cursor.eat("role") {
            let names = self.list(|this| this.cursor.name("a role"))?;
            // `role A, B { … }` compiles the same body once for each name.
            let start = self.cursor;
            for name in names {
                self.cursor = start;
                self.role(name, &everywhere)?;
            }
        }
        if self.role.take().is_none() {
            return Err(self
                .cursor
                .expected("a role, such as `role Orders { }`", &["role", "assume"]));
        }

        let mut rules = Vec::new();
        while rules.is_empty() || self.cursor.peek().kind != Kind::End {
            rules.push(self.rule(rules.len())?);
        }

        for &handler in &self.watched {
            self.handlers[handler].is_watched = true;
        }

        Ok(Design {
            source: source.into(),
            title,
            roles: take(&mut self.roles),
            handlers: take(&mut self.handlers),
            rules,
            blocks: self.blocks.iter().map(|at| at.line).collect(),
            patient_blocks: take(&mut self.patient_blocks),
            assumed: take(&mut self.assumed),
            late_copies: LATE_COPIES,
            event_copies: COPIES,
            engine: Engine::ALL,
        })
    }

    fn header(&mut self) -> Compiled<String> {
        let first = self.cursor.peek();
        if first.text.eq_ignore_ascii_case("design") {
            self.cursor.take("design")?;
            if self.cursor.eat("1") {
                return Ok(self.cursor.quoted("a title")?.content());
            }

            let version = self.cursor.peek();
            if version.kind == Kind::Number && !version.text.starts_with('0') {
                let message = "This design was made by a newer version of Coordinator. \
                               Update Coordinator: this version only reads `design 1`.";
                return Err(error(version.span, message));
            }
        }

        Err(error(first.span, "Start the design with a header such as `design 1 \"My design\"`."))
    }

    pub(super) fn assumptions(&mut self, place: Place) -> Compiled<Vec<Assumption>> {
        let mut found = Vec::new();
        while self.cursor.eat("assume") {
            let scope_end = self.cursor.scope_end();
            found.extend(self.list(|this| {
                let span = this.cursor.peek().span;
                let assumption = this.cursor.choose(&Assumption::PHRASES).ok_or_else(|| {
                    let known = alternatives(&Assumption::PHRASES.map(|(_, phrase)| phrase));
                    error(this.cursor.peek().span, format!("Unknown assumption. Write {known}."))
                })?;
                this.assumed.push(Assumed { assumption, span, place, scope_end });
                Ok(assumption)
            })?);
        }
        Ok(found)
    }

    fn role(&mut self, name: Token<'_>, everywhere: &[Assumption]) -> Compiled {
        if self.roles.iter().any(|role| role.name == name.text) {
            let message =
                format!("There are two roles `{}`. Merge them, or rename one.", name.text);
            return Err(error(name.span, message));
        }

        let role = self.roles.len();
        self.check_room(role, Design::MAX_ROLES, "roles")?;
        self.cursor.take("{")?;
        let assumptions = [everywhere, &self.assumptions(Place::Role(role))?].concat();
        self.roles.push(Role { name: name.text.into(), variables: Vec::new(), assumptions });
        self.role = Some(role);

        while !self.cursor.eat("}") {
            self.body = Body::default();
            let line = self.cursor.peek().span.at.line;
            if let Some(is_memory) = self.cursor.choose(&[(false, "saved"), (true, "memory")]) {
                self.list(|this| this.variable(role, is_memory))?;
            } else if let Some(trigger) = self.cursor.choose(&TRIGGERS) {
                self.handler(role, trigger, line)?;
            } else {
                let choices = ["saved", "memory", "on", "every", "once", "may", "}"];
                return Err(self.cursor.expected_any(&choices));
            }
        }
        Ok(())
    }

    fn variable(&mut self, role: usize, is_memory: bool) -> Compiled {
        let name = self.new_name()?.into();
        self.check_room(self.roles[role].variables.len(), MAX_VALUES, "values in a role")?;
        if !self.cursor.eat("=") {
            return Err(self.cursor.expected("`=` and an initial value", &[]));
        }

        let (expr, values) = (self.expression()?, self.roles[role].initial());
        types::check_initial(&expr, &values)?;
        let initial =
            Scope { values, ..Scope::default() }.value(&expr).map_err(|halt| match halt {
                Halt::Error(error) => *error,
                Halt::Limit(_) => {
                    let remedy = format!("Use small numbers, and at most {MAX_MEMBERS} members.");
                    error(expr.span, format!("This value is too large to compute. {remedy}"))
                }
            })?;

        self.roles[role].variables.push(Variable { name, initial, is_memory });
        Ok(())
    }

    fn handler(&mut self, role: usize, trigger: Trigger, line: u32) -> Compiled {
        self.check_room(self.handlers.len(), MAX_HANDLERS, "handlers and jobs")?;
        let is_job = trigger != Trigger::On;
        let name =
            if is_job { self.cursor.quoted("a label") } else { self.cursor.name("a message") }?;
        if self.signatures.iter().any(|it| it.role == role && it.name.means(name)) {
            let problem = format!("`{}` already has `{}`.", self.roles[role].name, name.text);
            return Err(error(name.span, problem + " Merge the two, or rename one."));
        }

        if !is_job && self.cursor.eat("(") {
            self.list_until(")", |this| this.new_name().and_then(|name| this.add_local(name)))?;
        }
        let ranges =
            if is_job && self.cursor.eat("for") { self.list(Self::range)? } else { Vec::new() };
        self.signatures.push(Signature { role, name, parameters: self.body.locals.len() });

        self.body.is_in_guard = true;
        let guard = (is_job && self.cursor.eat("when")).then(|| self.expression()).transpose()?;
        self.body.is_in_guard = false;
        guard.iter().try_for_each(|it| check_running(it, false))?;

        self.body.may_time_out = !self.roles[role].assumes(Assumption::NoTimeouts);
        self.block()?;
        self.emit(self.cursor.previous().span, OpKind::Return(None));

        self.handlers.push(Handler {
            role,
            name: name.content(),
            trigger,
            line,
            is_watched: false,
            locals: self.body.locals.iter().map(|&name| name.into()).collect(),
            ranges,
            guard,
            code: take(&mut self.body.code),
        });
        Ok(())
    }

    fn range(&mut self) -> Compiled<Expr> {
        let name = self.new_name()?;
        self.cursor.take("in")?;
        let set = self.expression()?;
        self.add_local(name)?;
        Ok(set)
    }

    fn rule(&mut self, index: usize) -> Compiled<Rule> {
        self.body = Body::default();
        let start = self.cursor.peek().span;
        if self.cursor.is("}") {
            return Err(error(
                start,
                "This `}` closes nothing. Remove it, or add the missing `{`.",
            ));
        }

        let Some(kind) = self.cursor.choose(&RULES) else {
            let what = "a rule, such as `always \"label\": condition`";
            return Err(self.cursor.expected(what, &["always", "eventually", "role"]));
        };
        self.check_room(index, MAX_RULES, "rules")?;

        let name = self.cursor.quoted("a label")?.content();
        self.cursor.take(":")?;
        let condition = self.expression()?;
        let reads = take(&mut self.body.mentions);

        // These checks wait for the second pass, since a syntax error may have cut the condition
        // short.
        if self.outline.is_some() && reads.is_empty() {
            let message =
                "This rule reads no value, so it cannot change. Use a `Role.value` in it.";
            return Err(error(condition.span, message));
        } else if self.outline.is_some() && self.handlers.is_empty() {
            let message = "Nothing can change the values in this rule. Add a job to a role.";
            return Err(error(condition.span, message));
        }

        let lines = (start.at.line, self.cursor.previous().span.at.line);
        Ok(Rule { kind, name, lines, reads, added_reads: 0, condition })
    }
}

/// Rejects a guard that a running handler could make true.
///
/// The search lets a handler die only straight after a step. That covers a later death only if the
/// handler's absence never keeps a job from starting.
fn check_running(expr: &Expr, is_negated: bool) -> Compiled {
    match &expr.kind {
        ExprKind::Running(_) if is_negated => Ok(()),
        ExprKind::Not(inner) => check_running(inner, !is_negated),
        ExprKind::Binary(Operator::And | Operator::Or, left, right) => {
            check_running(left, is_negated).and_then(|()| check_running(right, is_negated))
        }
        _ if expr.contains(&|it| matches!(it, ExprKind::Running(_))) => {
            let message = "A job can only wait for a handler to end. Write `not running(…)`, \
                           or test a value that the handler sets when it starts.";
            Err(error(expr.span, message))
        }
        _ => Ok(()),
    }
}
