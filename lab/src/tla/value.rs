//! Translates expressions to TLA+.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use crate::{
    Kind, VariableInfo,
    syntax::{Call, Expression, ExpressionKind, Operator},
};

/// A TLA+ expression with its type and its outermost operator, if any.
#[derive(Clone, Debug)]
pub(super) struct Value {
    pub(super) text: String,
    pub(super) kind: Kind,
    operator: Option<&'static str>,
}

impl Value {
    pub(super) const fn plain(kind: Kind, text: String) -> Self {
        Self { text, kind, operator: None }
    }

    /// Formats the value as an operand of `operator`. TLA+ leaves most operator precedence
    /// undefined, so an expression with a different outermost operator is parenthesised.
    pub(super) fn within(&self, operator: &str) -> String {
        const CHAINED: [&str; 6] = ["\\cup", "\\cap", "+", "*", "/\\", "\\/"];
        match self.operator {
            None => self.text.clone(),
            Some(own) if own == operator && CHAINED.contains(&own) => self.text.clone(),
            Some(_) => format!("({})", self.text),
        }
    }

    /// Converts a single process to a singleton set.
    pub(super) fn into_set(self) -> Self {
        match self.kind {
            Kind::Process => Self::plain(Kind::Processes, format!("{{{}}}", self.text)),
            _ => self,
        }
    }

    pub(super) fn joined(self, operator: Operator, right: Self) -> Self {
        let is_set = |value: &Self| matches!(value.kind, Kind::Process | Kind::Processes);
        let sets = is_set(&self) && is_set(&right);
        let (sign, kind) = match operator {
            Operator::Or => ("\\/", Kind::Truth),
            Operator::And => ("/\\", Kind::Truth),
            Operator::Equal => ("=", Kind::Truth),
            Operator::Unequal => ("#", Kind::Truth),
            Operator::Less => ("<", Kind::Truth),
            Operator::AtMost => ("<=", Kind::Truth),
            Operator::Greater => (">", Kind::Truth),
            Operator::AtLeast => (">=", Kind::Truth),
            Operator::In => ("\\in", Kind::Truth),
            Operator::Add if sets => ("\\cup", Kind::Processes),
            Operator::Subtract if sets => ("\\", Kind::Processes),
            Operator::Common => ("\\cap", Kind::Processes),
            Operator::Add => ("+", Kind::Number),
            Operator::Subtract => ("-", Kind::Number),
            Operator::Multiply => ("*", Kind::Number),
        };

        let (left, right) = match kind {
            Kind::Processes => (self.into_set(), right.into_set()),
            _ => (self, right),
        };
        let text = format!("{} {sign} {}", left.within(sign), right.within(sign));
        Self { text, kind, operator: Some(sign) }
    }
}

/// The bindings in scope at a point in the source.
#[derive(Clone, Debug)]
pub(super) struct Scope<'p> {
    /// The name of the current process state: `s`, or `s3` after three statements.
    pub(super) state: String,
    pub(super) variables: &'p [VariableInfo],
    /// The locals and their values.
    pub(super) locals: Vec<(String, Value)>,
}

impl Scope<'_> {
    /// Binds or rebinds `name`.
    pub(super) fn set(&mut self, name: &str, value: Value) {
        match self.locals.iter_mut().find(|(known, _)| known == name) {
            Some((_, old)) => *old = value,
            None => self.locals.push((name.into(), value)),
        }
    }

    pub(super) fn is_local(&self, name: &str) -> bool {
        self.locals.iter().any(|(known, _)| known == name)
    }

    pub(super) fn named(&self, name: &str) -> Value {
        if let Some((_, value)) = self.locals.iter().find(|(known, _)| known == name) {
            return value.clone();
        }
        if let Some(variable) = self.variables.iter().find(|variable| variable.name == name) {
            return Value::plain(variable.kind, format!("{}.{}", self.state, field(name)));
        }

        let (kind, text) = match name {
            "me" => (Kind::Process, "self".into()),
            "attempt" => (Kind::Number, format!("{}.fired", self.state)),
            "coordinator" => (Kind::Process, "Coordinator".into()),
            "participants" => (Kind::Processes, "Participants".into()),
            "acceptors" => (Kind::Processes, "Acceptors".into()),
            // The checker has resolved every name, so this one is `all`.
            _ => (Kind::Processes, "Processes".into()),
        };
        Value::plain(kind, text)
    }

    pub(super) fn value(&self, expression: &Expression<'_>) -> Value {
        match &expression.kind {
            ExpressionKind::Number(number) => Value::plain(Kind::Number, number.to_string()),
            ExpressionKind::Truth(truth) => {
                Value::plain(Kind::Truth, if *truth { "TRUE" } else { "FALSE" }.into())
            }
            ExpressionKind::Word(word) => Value::plain(Kind::Word, quoted(word)),
            ExpressionKind::Name(name) => self.named(name),
            ExpressionKind::Set(items) => {
                Value::plain(Kind::Processes, format!("{{{}}}", self.list(items)))
            }
            ExpressionKind::Log { last, record, .. } => {
                let asks = if *last { "EndsWith" } else { "Has" };
                Value::plain(Kind::Truth, format!("{asks}(data, {})", quoted(record.text)))
            }
            ExpressionKind::Not(inner) => {
                let text = format!("~ {}", self.value(inner).within("~"));
                Value { text, kind: Kind::Truth, operator: Some("~") }
            }
            ExpressionKind::Binary { operator, left, right } => {
                self.value(left).joined(*operator, self.value(right))
            }
            ExpressionKind::Call(Call { name, arguments }) => {
                let (function, kind) = match name.text {
                    "first" => ("First", Kind::Process),
                    "last" => ("Last", Kind::Process),
                    "nth" => ("Nth", Kind::Process),
                    "before" => ("Before", Kind::Processes),
                    "after" => ("After", Kind::Processes),
                    // `count` is the only remaining built-in function.
                    _ => ("Cardinality", Kind::Number),
                };
                Value::plain(kind, format!("{function}({})", self.list(arguments)))
            }
        }
    }

    /// Translates expressions to a comma-separated list.
    fn list(&self, expressions: &[Expression<'_>]) -> String {
        let texts: Vec<String> = expressions.iter().map(|it| self.value(it).text).collect();
        texts.join(", ")
    }

    /// Translates a message or record to a tuple of its name and arguments.
    pub(super) fn tuple(&self, Call { name, arguments }: &Call<'_>) -> String {
        let comma = if arguments.is_empty() { "" } else { ", " };
        format!("<<{}{comma}{}>>", quoted(name.text), self.list(arguments))
    }

    /// Translates a call's explicit arguments, which are passed along with the process and its
    /// state.
    pub(super) fn arguments(&self, expressions: &[Expression<'_>]) -> String {
        let comma = if expressions.is_empty() { "" } else { ", " };
        format!("(self, {}{comma}{})", self.state, self.list(expressions))
    }
}

/// Formats a name as a TLA+ string.
pub(super) fn quoted(name: &str) -> String {
    format!("\"{name}\"")
}

/// Returns a variable's field name, avoiding the built-in fields and the upper-case keywords of
/// TLA+.
pub(super) fn field(name: &str) -> String {
    let name = identifier(name);
    let is_taken = ["state", "todo", "timers", "prepares", "fired", "entered", "passed"]
        .contains(&name.as_str())
        || name.bytes().all(|byte| byte.is_ascii_uppercase());
    if is_taken { name + "_" } else { name }
}

/// Converts a name to a valid TLA+ identifier.
pub(super) fn identifier(name: &str) -> String {
    name.replace('_', "__").replace('-', "_")
}
