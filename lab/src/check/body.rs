//! Name resolution and type checking for handlers, functions, statements and expressions.

mod calls;
mod expression;
mod statement;

pub(super) use calls::check_calls;

use alloc::{borrow::ToOwned, format, string::String, vec, vec::Vec};

use super::{Checker, MAX_DECLARATIONS};
use crate::{
    Diagnostic, Kind, Parameter, Span, Value, VariableInfo,
    code::{self, Block, Expression, Place},
    syntax::{self, EventKind, Function, Handler, Name, RoleDeclaration, WorkKind},
    vocabulary::EVENTS,
};

/// The maximum call depth, and the maximum number of locals in scope.
const MAX_CALLS: u32 = 8;
const MAX_LOCALS: usize = 64;

/// The declarations of a role.
pub(super) struct Scope<'r, 'a> {
    role: &'r RoleDeclaration<'a>,
    /// The program-wide index of the role's first timer.
    first_timer: usize,
    /// The variables declared so far.
    pub(super) variables: Vec<VariableInfo>,
}

impl<'r, 'a> Scope<'r, 'a> {
    pub(super) const fn new(role: &'r RoleDeclaration<'a>, first_timer: usize) -> Self {
        Self { role, first_timer, variables: vec![] }
    }
}

/// A checker for one handler, function or expression.
pub(super) struct Body<'b, 'e, 'r, 'a> {
    checker: &'b mut Checker<'e>,
    scope: &'b Scope<'r, 'a>,
    locals: Vec<(String, Kind)>,
    /// The insertion point for `from p` in a message handler that does not name its sender.
    unnamed_sender: Option<Span>,
    /// Whether this is a `boot` handler, which may read the log.
    boots: bool,
    /// Whether `log has commit(told)` may bind names, because the code that follows runs only if it
    /// is true.
    binds: bool,
}

/// The result of checking a syntax node.
type Found<T> = Result<T, Told>;

/// Evidence that an error was reported. Only code that reports an error creates this value.
struct Told;

impl<'b, 'e, 'r, 'a> Body<'b, 'e, 'r, 'a> {
    pub(super) const fn new(checker: &'b mut Checker<'e>, scope: &'b Scope<'r, 'a>) -> Self {
        Self { checker, scope, locals: vec![], unnamed_sender: None, boots: false, binds: false }
    }

    /// Checks an expression of any type. If it is invalid, reports the error and returns a
    /// placeholder.
    pub(super) fn value(mut self, expression: &syntax::Expression<'_>) -> (Kind, Expression) {
        self.expression(expression).unwrap_or((Kind::Processes, Expression::Everyone))
    }

    /// Checks an expression that must be a process or a set of processes.
    pub(super) fn processes(mut self, expression: &syntax::Expression<'_>) -> Expression {
        self.receivers(expression).unwrap_or(Expression::Everyone)
    }

    /// Checks a value that must be a single process.
    pub(super) fn process(mut self, expression: &syntax::Expression<'_>) -> Expression {
        self.expect(expression, Kind::Process).unwrap_or(Expression::Everyone)
    }

    pub(super) fn function(mut self, function: &Function<'_>) -> Block {
        for parameter in &function.parameters {
            self.declare(parameter.name, parameter.kind);
        }
        self.block(&function.body)
    }

    pub(super) fn handler(mut self, handler: &Handler<'_>) -> code::Handler {
        self.boots = handler
            .events
            .iter()
            .any(|event| matches!(event.kind, EventKind::Boot | EventKind::EmptyBoot));
        let events =
            handler.events.iter().filter_map(|event| self.event(handler, event).ok()).collect();

        if let Some(from) = handler.from {
            self.sender(handler, from);
        } else if handler.events.iter().all(|event| matches!(event.kind, EventKind::Message(_))) {
            self.unnamed_sender = handler.events.last().map(|event| event.span);
        }

        let mut states = 0;
        for state in &handler.states {
            states |= self.state(*state).map_or(0, |state| 1_u64.wrapping_shl(state.into()));
        }
        if handler.states.is_empty() {
            states = u64::MAX;
        } else if self.boots {
            let message = "`on boot` runs before the process has a state: remove `in …`.";
            self.complain(handler.span, message);
        }

        self.binds = true;
        let guard = handler.guard.as_ref();
        let guard = guard.and_then(|guard| self.expect(guard, Kind::Truth).ok());
        self.binds = false;

        let body = handler.body.as_ref().map(|body| self.block(body));
        code::Handler {
            span: handler.span,
            events,
            names_arguments: handler.events.iter().any(|event| !event.arguments.is_empty()),
            names_sender: handler.from.is_some(),
            states,
            guard,
            body,
        }
    }

    fn event(&mut self, handler: &Handler<'_>, event: &syntax::Event<'_>) -> Found<code::Event> {
        let (kind, carried): (_, Vec<Kind>) = match event.kind {
            EventKind::Boot => (code::Event::Boot, vec![]),
            EventKind::EmptyBoot => (code::Event::EmptyBoot, vec![]),
            EventKind::Start => (code::Event::Start, vec![]),
            EventKind::Timeout(timer) => (code::Event::Timeout(self.timer(timer)?), vec![]),
            EventKind::Finished(WorkKind::Prepare, outcome) => {
                (code::Event::Finished(WorkKind::Prepare, outcome), vec![])
            }
            EventKind::Finished(work, outcome) => {
                (code::Event::Finished(work, outcome), vec![Kind::Number])
            }
            EventKind::Message(name) => {
                let place = self.message(name, &EVENTS)?;
                let parameters = &self.checker.messages[usize::from(place)].parameters;
                (code::Event::Message(place), parameters.iter().map(|it| it.kind).collect())
            }
        };

        if handler.events.len() > 1 && !event.arguments.is_empty() {
            let message = "A handler for several inputs cannot have parameters. Give this input its own handler.";
            return Err(self.complain(event.span, message));
        }
        if !event.arguments.is_empty() && event.arguments.len() != carried.len() {
            return Err(self.carries(handler, event, carried.len()));
        }

        for (name, kind) in event.arguments.iter().zip(carried) {
            self.declare(*name, kind);
        }
        Ok(kind)
    }

    /// Reports a handler that binds more or fewer arguments than its input carries.
    fn carries(&mut self, handler: &Handler<'_>, event: &syntax::Event<'_>, count: usize) -> Told {
        if let (EventKind::Message(message), [sender], None, 0) =
            (event.kind, &*event.arguments, handler.from, count)
        {
            self.declare(*sender, Kind::Process);
            let text = format!(
                "`{0}` carries no values. To name its sender, write `{0} from {1}`.",
                message.text, sender.text
            );
            let instead = format!("{} from {}", message.text, sender.text);
            return self.tell(Diagnostic::error(event.span, text).instead(instead));
        }

        self.complain(event.span, format!("This input carries {}.", values(count)))
    }

    /// Declares the sender as the local after the message's arguments.
    fn sender(&mut self, handler: &Handler<'_>, from: Name<'_>) {
        if handler.events.iter().all(|event| matches!(event.kind, EventKind::Message(_))) {
            self.declare(from, Kind::Process);
        } else {
            self.complain(from.span, "`from` is allowed only in a message handler: remove it.");
        }
    }

    fn complain(&mut self, span: Span, message: impl Into<String>) -> Told {
        self.tell(Diagnostic::error(span, message))
    }

    fn tell(&mut self, error: Diagnostic) -> Told {
        self.checker.errors.push(error);
        Told
    }

    /// Binds `name` to the next local slot.
    fn declare(&mut self, name: Name<'_>, kind: Kind) -> u8 {
        self.checker.free(name);
        let known = self.scope.variables.iter().any(|variable| variable.name == name.text);
        if known || self.locals.iter().any(|(local, _)| local == name.text) {
            self.complain(
                name.span,
                format!("`{}` is already defined in this scope. Choose another name.", name.text),
            );
        }
        if self.locals.len() == MAX_LOCALS {
            self.complain(
                name.span,
                format!("Too many local names: at most {MAX_LOCALS} can be in scope."),
            );
        }

        self.locals.push((name.text.to_owned(), kind));
        number(self.locals.len() - 1)
    }
}

/// Name resolution.
impl Body<'_, '_, '_, '_> {
    /// Resolves a message name. `others` lists further words that are valid here, for spelling
    /// suggestions.
    fn message(&mut self, name: Name<'_>, others: &[&str]) -> Found<u8> {
        let messages = self.checker.messages.iter().map(|message| message.name.as_str());
        let Some(place) = messages.clone().position(|message| message == name.text) else {
            let known = messages.chain(others.iter().copied());
            let error = Diagnostic::unknown("message", name, known);
            return Err(self.tell(error));
        };
        Ok(number(place))
    }

    fn record(&mut self, name: Name<'_>) -> Found<u8> {
        let records = self.checker.records.iter().map(|record| record.name.as_str());
        let how = format!("before the roles: `records {{ {}: prepare }}`", name.text);
        declared("record", name, records, &how).map_err(|error| self.tell(error))
    }

    fn state(&mut self, name: Name<'_>) -> Found<u8> {
        let states = self.scope.role.states.iter().map(|state| state.name.text);
        let how = format!("among the states: `{}: undecided`", name.text);
        declared("state", name, states, &how).map_err(|error| self.tell(error))
    }

    /// Resolves a timer name to its program-wide index.
    fn timer(&mut self, name: Name<'_>) -> Found<u8> {
        let timers = self.scope.role.timers.iter().map(|timer| timer.name.text);
        let how = format!("in the role: `timer {} awaits …`", name.text);
        let place = declared("timer", name, timers, &how).map_err(|error| self.tell(error))?;
        Ok(number(self.scope.first_timer + usize::from(place)))
    }

    fn function_named(&mut self, name: Name<'_>) -> Found<u8> {
        let functions = self.scope.role.functions.iter().map(|function| function.name.text);
        let how = format!("in the role: `fn {}() {{ … }}`", name.text);
        declared("function", name, functions, &how).map_err(|error| self.tell(error))
    }

    /// Returns the type and storage location of a name.
    fn place(&self, name: &str) -> Option<(Kind, Place)> {
        if let Some(place) = self.locals.iter().position(|(local, _)| local == name) {
            return Some((self.locals[place].1, Place::Local(number(place))));
        }
        let place = self.scope.variables.iter().position(|variable| variable.name == name)?;
        Some((self.scope.variables[place].kind, Place::Variable(number(place))))
    }
}

/// Returns the index of a declared name. `how` explains how to declare one, in case there are none
/// yet.
fn declared<'k>(
    what: &str,
    name: Name<'_>,
    names: impl Iterator<Item = &'k str> + Clone,
    how: &str,
) -> Result<u8, Diagnostic> {
    if let Some(place) = names.clone().position(|known| known == name.text) {
        return Ok(number(place));
    }

    let is_first = names.clone().next().is_none();
    let mut error = Diagnostic::unknown(what, name, names);
    if is_first {
        error.message = format!("{} Declare it {how}.", error.message);
    }
    Err(error)
}

/// Converts a parameter, dropping its span.
pub(super) fn parameter(parameter: &syntax::Parameter<'_>) -> Parameter {
    Parameter { name: parameter.name.text.to_owned(), kind: parameter.kind }
}

const fn constant(kind: Kind, value: Value) -> (Kind, Expression) {
    (kind, Expression::Constant(value))
}

/// Formats a count, such as `1 value` or `2 values`.
fn values(count: usize) -> String {
    format!("{count} value{}", if count == 1 { "" } else { "s" })
}

/// Converts a declaration index to `u8`.
fn number(place: usize) -> u8 {
    // A longer list has already been reported as an error, so its code never runs.
    u8::try_from(place).unwrap_or(u8::MAX)
}
