//! Translates a handler or function body to an expression for the resulting process state.

use alloc::{format, string::String, vec::Vec};

use super::{
    name_of,
    value::{Scope, Value, field, identifier, quoted},
};
use crate::{
    Diagnostic, Kind, Role, Span,
    syntax::{Name, Statement, StatementKind, WorkKind},
};

/// A translator for a role's statements. TLA+ values are immutable, so each state change binds a
/// fresh name.
pub(super) struct Body {
    role: Role,
    /// The number of names generated so far.
    names: u32,
}

/// TLA+ source, or a diagnostic for a construct that cannot be translated.
pub(super) type Translated = Result<String, Diagnostic>;

impl Body {
    pub(super) const fn new(role: Role) -> Self {
        Self { role, names: 0 }
    }

    fn new_name(&mut self, name: &str) -> String {
        self.names += 1;
        format!("{}{}", identifier(name), self.names)
    }

    /// Returns an expression for the process state after a block.
    pub(super) fn block(
        &mut self,
        statements: &[Statement<'_>],
        scope: &mut Scope<'_>,
    ) -> Translated {
        let mut steps: Vec<(String, String)> = Vec::new();
        for statement in statements {
            match &statement.kind {
                StatementKind::Let { name, value } => {
                    let value = scope.value(value);
                    steps.push(self.local(*name, value, scope));
                }
                StatementKind::Assign { name, operator, value } if scope.is_local(name.text) => {
                    let value = scope.value(value);
                    let value = match operator {
                        Some(operator) => scope.named(name.text).joined(*operator, value),
                        None => value,
                    };
                    steps.push(self.local(*name, value, scope));
                }
                _ => {
                    let after = self.statement(statement, scope)?;
                    scope.state = self.new_name("s");
                    steps.push((scope.state.clone(), after));
                }
            }
        }

        let result = match steps.pop() {
            Some((name, last)) if name == scope.state => last,
            // The last step, if any, binds a local that nothing can read, so it is dropped.
            _ => scope.state.clone(),
        };
        if steps.is_empty() {
            return Ok(result);
        }

        let steps = steps.iter().map(|(name, step)| indented(&format!("{name} == {step}"), 4));
        let steps: Vec<String> = steps.collect();
        Ok(format!("LET {}\nIN  {}", steps.join("\n    "), indented(&result, 4)))
    }

    /// Binds a local to a fresh TLA+ name, since it may be reassigned.
    fn local(&mut self, name: Name<'_>, value: Value, scope: &mut Scope<'_>) -> (String, String) {
        let given = self.new_name(name.text);
        scope.set(name.text, Value::plain(value.kind, given.clone()));
        (given, value.text)
    }

    /// Returns the process state after a statement that affects more than a local.
    fn statement(&mut self, statement: &Statement<'_>, scope: &Scope<'_>) -> Translated {
        let state = &scope.state;
        Ok(match &statement.kind {
            StatementKind::Send { message, to, .. } => {
                let to = scope.value(to).into_set().text;
                format!("Send({state}, {}, {to})", scope.tuple(message))
            }
            StatementKind::Write { forced, record } => {
                let write = if *forced { "Force" } else { "Write" };
                format!("{write}({state}, {})", scope.tuple(record))
            }
            StatementKind::Perform { work: WorkKind::Prepare, .. } => format!("Prepare({state})"),
            StatementKind::Perform { .. } => {
                let message = "The TLA+ export does not support saga steps.";
                return Err(Diagnostic::error(statement.span, message));
            }
            StatementKind::Arm { timer, again } => {
                let attempt = if *again { format!("{state}.fired + 1") } else { "0".into() };
                format!("Arm({state}, {}, {attempt})", quoted(timer.text))
            }
            StatementKind::Disarm(timer) => format!("Disarm({state}, {})", quoted(timer.text)),
            StatementKind::Goto(to) => format!("Goto({state}, {})", quoted(to.text)),
            StatementKind::Let { value, .. } => scope.value(value).text,
            StatementKind::Assign { name, operator, value } => {
                let value = scope.value(value);
                let value = match operator {
                    Some(operator) => scope.named(name.text).joined(*operator, value),
                    None => value,
                };
                format!("[{state} EXCEPT !.{} = {}]", field(name.text), value.text)
            }
            StatementKind::If { condition, then, otherwise } => {
                let condition = scope.value(condition).text;
                let then = self.branch(statement.span, then, scope)?;
                let otherwise = self.branch(statement.span, otherwise, scope)?;
                format!(
                    "IF {condition}\nTHEN {}\nELSE {}",
                    indented(&then, 5),
                    indented(&otherwise, 5)
                )
            }
            StatementKind::For { name, set, body } => {
                self.each(statement.span, *name, &scope.value(set).text, body, scope)?
            }
            StatementKind::Call(call) => {
                let function = function_name(self.role, call.name.text);
                function + &scope.arguments(&call.arguments)
            }
        })
    }

    /// Translates a conditional block. It yields only the process state, so it must not assign to
    /// outer `let` variables.
    fn branch(
        &mut self,
        span: Span,
        statements: &[Statement<'_>],
        outside: &Scope<'_>,
    ) -> Translated {
        let mut scope = outside.clone();
        let after = self.block(statements, &mut scope)?;

        let mut both = outside.locals.iter().zip(&scope.locals);
        if let Some(((name, _), _)) = both.find(|(old, new)| old.1.text != new.1.text) {
            let message = format!(
                "`{name}` is reassigned inside a block, which TLA+ does not allow: declare it with `var`."
            );
            return Err(Diagnostic::error(span, message));
        }

        Ok(after)
    }

    /// Translates a loop to a function of the processes visited so far, in ascending order.
    fn each(
        &mut self,
        span: Span,
        name: Name<'_>,
        set: &str,
        body: &[Statement<'_>],
        outside: &Scope<'_>,
    ) -> Translated {
        let (after, done) = (self.new_name("After"), self.new_name("done"));
        let (process, before) = (self.new_name(name.text), self.new_name("s"));

        let mut scope = outside.clone();
        scope.state.clone_from(&before);
        scope.set(name.text, Value::plain(Kind::Process, process.clone()));
        let body = indented(&self.branch(span, body, &scope)?, 14);

        let first = &outside.state;
        Ok(format!(
            "LET {after}[{done} \\in SUBSET ({set})] ==\n        \
             IF {done} = {{}}\n        \
             THEN {first}\n        \
             ELSE LET {process} == Last({done})\n                 \
             {before} == {after}[{done} \\ {{{process}}}]\n             \
             IN  {body}\n\
             IN  {after}[{set}]"
        ))
    }
}

/// Returns the TLA+ name of a role's function.
pub(super) fn function_name(role: Role, name: &str) -> String {
    format!("{}_{}", name_of(role), identifier(name))
}

/// Indents every line but the first.
pub(super) fn indented(text: &str, blanks: usize) -> String {
    text.replace('\n', &format!("\n{:blanks$}", ""))
}
