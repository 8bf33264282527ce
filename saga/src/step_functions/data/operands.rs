//! Records the values that an operation may reject, and those that a task passes on.

use super::{
    evaluator::{Evaluator, Need, Outcome},
    paths,
    value::{Key, Shape, Source, Value},
};
use crate::{
    arguments::Argument,
    names::is_place_name,
    step_functions::{canonical, types::Type},
    yaml::Node,
};

/// The functions that raise an error for some values of the right type, such as a text that they
/// cannot parse or an index beyond the end.
pub(super) const PARTIAL: [&str; 13] = [
    "States.StringToJson(",
    "States.Base64Decode(",
    "States.ArrayGetItem(",
    "$parse(",
    "$number(",
    "$parseInteger(",
    "$toMillis(",
    "$base64decode(",
    "$decodeUrl(",
    "$decodeUrlComponent(",
    "$single(",
    "$assert(",
    "$error(",
];
/// The operators and functions of JSONata that need a number.
const ARITHMETIC: &str = "+ - * / % $abs( $floor( $ceil( $round( $power( $sqrt( $fromMillis(";
/// The functions of JSONata that need a string first.
const TEXTUAL: &str = "$length( $substring( $substringBefore( $substringAfter( $uppercase( \
    $lowercase( $trim( $pad( $contains( $split( $match( $replace( $base64encode(";

/// Returns the type that an intrinsic function needs as the argument with this index.
pub(super) fn parameter(head: &str, index: usize) -> Option<Type> {
    Some(match (head.strip_circumfix("States.", '(')?, index) {
        ("MathAdd" | "MathRandom" | "ArrayRange", _) | ("ArrayPartition" | "ArrayGetItem", 1) => {
            Type::Number
        }
        (
            "ArrayPartition" | "ArrayContains" | "ArrayGetItem" | "ArrayLength" | "ArrayUnique",
            0,
        ) => Type::List,
        ("StringSplit" | "Base64Encode" | "Base64Decode", _) | ("Format", 0) => Type::Text,
        ("JsonMerge", 0 | 1) => Type::Object,
        ("Hash", 1) => Type::OneOf("MD5 SHA-1 SHA-256 SHA-384 SHA-512"),
        _ => return None,
    })
}

/// Returns the type that JSONata needs between two parts of an expression.
pub(super) fn operand(before: &str, after: &str) -> Option<Type> {
    let follows = |heads: &str| heads.split(' ').any(|head| before.ends_with(head));
    if after.starts_with(['.', '[']) {
        None
    } else if follows(ARITHMETIC) || after.trim_start().starts_with(['+', '-', '*', '/', '%']) {
        Some(Type::Number)
    } else {
        follows(TEXTUAL).then_some(Type::Text)
    }
}

/// Returns whether a value may have a type.
fn may_have(value: &Value, expected: Type) -> bool {
    let is_string = matches!(expected, Type::Text | Type::Timestamp | Type::OneOf(_));
    match value {
        Value::Text(text) => is_string && expected.has(text),
        Value::Literal(text) => !is_string && expected.has(text),
        Value::Tree(Shape::Object, _) => expected == Type::Object,
        Value::Tree(Shape::Array, _) => expected == Type::List,
        Value::Tree(Shape::Prose, _) => expected == Type::Text,
        Value::Tree(Shape::Scalar, _) => !matches!(expected, Type::Object | Type::List),
        Value::Either(all) => all.iter().all(|it| may_have(it, expected)),
        Value::Tree(Shape::Unknown(..), _) | Value::Absent | Value::Unset => true,
    }
}

/// Returns a text that is equal for equal values. A reply has none, because it may repeat any
/// other value.
fn identity(value: &Value) -> Option<String> {
    match value {
        Value::Text(text) | Value::Literal(text) => Some(format!("={text}")),
        Value::Tree(Shape::Unknown(source @ (Source::Input | Source::Context), path, _), _) => {
            let root = if *source == Source::Input { "$" } else { "$$" };
            Some(path.iter().fold(root.into(), |text, key| format!("{text}{key}")))
        }
        _ => None,
    }
}

impl Evaluator {
    /// Records a value that the definition has given another type than an operation needs.
    pub(super) fn expect(&mut self, text: &str, value: &Value, expected: Option<Type>) {
        if let Some(expected) = expected.filter(|it| !may_have(value, *it)) {
            self.record(text, None, Need::Certain, Outcome::WrongType(expected.describe()));
        }
    }

    /// Records the ids and places in the part of a payload at `path`. `node` is the innermost
    /// template or expression that has produced it.
    pub(super) fn pass(&mut self, value: &Value, node: &Node, path: &[String]) {
        if let Value::Tree(Shape::Object | Shape::Array, fields) = value {
            for (key, field) in fields.iter() {
                let (name, inner) = match key {
                    Key::Name(name) => (
                        name.to_string(),
                        node.get(name).or_else(|| node.get(&format!("{name}.$"))),
                    ),
                    Key::Index(index) => {
                        (key.to_string(), node.as_sequence().and_then(|items| items.get(*index)))
                    }
                    _ => continue,
                };
                self.pass(field, inner.unwrap_or(node), &[path, &[name]].concat());
            }
            return;
        }

        // DynamoDB wraps each value in the name of its type.
        let is_wrapper = |key: &str| ["S", "N"].contains(&key) || key.starts_with('[');
        let name = path.iter().rfind(|key| !is_wrapper(key)).filter(|name| is_place_name(name));
        let Some(name) = name.filter(|_| value.exists() != Some(false)) else { return };
        let argument = Argument {
            path: path.to_vec(),
            name: name.clone(),
            text: paths::expression(node)
                .map_or_else(|| canonical(node), |it| paths::bare(&it).into()),
            identity: identity(value),
            line: node.line,
        };
        self.record("", None, Need::Guarded, Outcome::Passed(argument));
    }
}
