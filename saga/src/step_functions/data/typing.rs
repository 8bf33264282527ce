//! Infers the type of an expression, and finds the operations in it that can raise an error.

use super::{
    evaluator::{Evaluator, Outcome, Scope},
    kinds::{FUNCTION, Kinds, NUMBER, STRING},
    paths::{self, Reference, Root},
    signatures::{Parameter, Signature},
    value::{Key, Source, Value},
};
use crate::step_functions::types::Type;

mod jsonata;

/// The maximum number of operations that enclose another.
const MAX_NESTING: usize = 64;
const ALGORITHMS: Type = Type::OneOf("MD5 SHA-1 SHA-256 SHA-384 SHA-512");

/// A part of an expression.
#[derive(Clone, Copy, Default)]
struct Operand<'a> {
    text: &'a str,
    kinds: Kinds,
}

struct Typing<'a> {
    evaluator: &'a Evaluator,
    scope: &'a Scope,
    whole: &'a str,
    /// The text that has not been parsed.
    rest: &'a str,
    depth: usize,
    /// The variables that the expression has defined, innermost last.
    locals: Vec<Operand<'a>>,
    /// The value of `$` inside a path.
    context: Option<Kinds>,
    doubts: Vec<(&'a str, Outcome)>,
}

/// Returns the type of an expression, and the text of each doubtful part with its outcome.
pub(super) fn infer(
    evaluator: &Evaluator,
    text: &str,
    scope: &Scope,
) -> (Kinds, Vec<(String, Outcome)>) {
    let mut typing = Typing {
        evaluator,
        scope,
        whole: text,
        rest: text,
        depth: 0,
        locals: Vec::new(),
        context: None,
        doubts: Vec::new(),
    };
    let kinds = if evaluator.is_jsonata { typing.jsonata() } else { typing.intrinsic(text, 0) };
    (kinds, typing.doubts.into_iter().map(|(text, it)| (text.into(), it)).collect())
}

impl<'a> Typing<'a> {
    fn intrinsic(&mut self, text: &'a str, depth: usize) -> Kinds {
        let call =
            paths::call(text).filter(|it| it.0.starts_with("States.") && depth < MAX_NESTING);
        let Some((head, items)) = call else {
            let is_string = text.starts_with('\'');
            return if is_string { Kinds::new(STRING) } else { Kinds::of(&self.value(text)) };
        };

        let operand = |text| Operand { text, kinds: self.intrinsic(text, depth + 1) };
        let arguments = items.into_iter().map(operand).collect();
        self.call(head.trim_end_matches(['(', ' ']), arguments)
    }

    /// Returns the value of a constant or of a reference to the state's data.
    fn value(&self, text: &str) -> Value {
        let is_local = |it: &Reference| {
            let is_named = |local: &Operand<'_>| it.path[0] == Key::from(&local.text[1..]);
            it.root == Root::Variables && self.locals.iter().any(is_named)
        };
        match paths::reference(text, self.evaluator.is_jsonata) {
            Some(reference) if !is_local(&reference) => {
                self.evaluator.look_up(&reference, self.scope)
            }
            _ if text.contains("${") => Value::Absent,
            _ => paths::constant(text).unwrap_or(Value::Absent),
        }
    }

    fn may_raise(&mut self) {
        self.doubts.push((self.whole, Outcome::MayRaise));
    }

    fn unevaluated(&mut self) {
        self.doubts.push((self.whole, Outcome::Owed(Source::Expression, Vec::new())));
    }

    fn expect(&mut self, operand: Operand<'a>, parameter: Parameter) {
        // A regular expression is a function, and has become an empty string.
        let is_pattern = operand.text.starts_with("''") && parameter.bits() & FUNCTION != 0;
        if !is_pattern && !parameter.accepts(operand.kinds) {
            self.doubts.push((operand.text, Outcome::WrongType(parameter.describe())));
        }
    }

    /// Checks the call of a built-in function, and returns its result.
    fn call(&mut self, name: &'a str, mut arguments: Vec<Operand<'a>>) -> Kinds {
        let signature = Signature::of(name);
        if let (Some(signature), Some(kinds)) = (&signature, self.context)
            && signature.takes_context()
            && signature.parameters(arguments.len()).is_none_or(|all| {
                all.first().zip(arguments.first()).is_some_and(|(it, own)| !it.accepts(own.kinds))
            })
        {
            arguments.insert(0, Operand { text: "$", kinds });
        }

        let parameters = signature.as_ref().and_then(|it| it.parameters(arguments.len()));
        let Some((signature, parameters)) = signature.zip(parameters) else {
            self.doubts.push((name, Outcome::WrongCall(arguments.len())));
            return Kinds::default();
        };
        for (argument, parameter) in arguments.iter().zip(parameters) {
            self.expect(*argument, parameter);
            if parameter.is_partial() {
                self.may_raise();
            }
        }

        self.check_values(name, &arguments);
        signature.result(&arguments.iter().map(|it| it.kinds).collect::<Vec<_>>())
    }

    /// Checks the requirements that a signature cannot express.
    fn check_values(&mut self, name: &str, arguments: &[Operand<'a>]) {
        match (name, arguments) {
            ("$hash" | "States.Hash", [_, algorithm]) => {
                if matches!(self.value(algorithm.text), Value::Text(it) if !ALGORITHMS.has(&it)) {
                    self.doubts.push((algorithm.text, Outcome::WrongType(ALGORITHMS.describe())));
                }
            }
            ("States.Format", [template, values @ ..]) if template.text.starts_with('\'') => {
                if template.text.matches("{}").count() != values.len() {
                    self.may_raise();
                }
            }
            ("$sort", [list]) => self.expect(*list, Parameter("SN")),
            ("$error", []) => self.may_raise(),
            _ => {}
        }
    }

    /// Checks a binary operator of JSONata that computes a value, and returns its result.
    fn operate(&mut self, operator: &str, left: Operand<'a>, right: Operand<'a>) -> Kinds {
        let (operands, result) = match operator {
            "+" | "-" | "*" | "/" | "%" | ".." => ("n", "n"),
            "<" | "<=" | ">" | ">=" if left.kinds.own == NUMBER => ("n", "b"),
            "<" | "<=" | ">" | ">=" if left.kinds.own == STRING => ("s", "b"),
            "<" | "<=" | ">" | ">=" => ("sn", "b"),
            "&" => ("x", "s"),
            "??" | "?:" => return left.kinds | right.kinds,
            _ => ("x", "b"),
        };
        self.expect(left, Parameter(operands));
        self.expect(right, Parameter(operands));
        if ["/", "%"].contains(&operator) && self.value(right.text) == Value::Literal("0".into()) {
            self.may_raise();
        }
        Kinds::new(Parameter(result).bits())
    }
}
