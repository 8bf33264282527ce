//! Records the values that an operation may reject, and those that a task passes on.

use super::{
    evaluator::{Evaluator, Need, Outcome},
    kinds::{ARRAY, BOOLEAN, Kinds, NUMBER, OBJECT, STRING},
    paths,
    value::{Key, Shape, Source, Value},
};
use crate::{
    arguments::Argument,
    names::may_name_place,
    step_functions::{canonical, types::Type},
    yaml::Node,
};

/// Returns whether a value may have a type.
fn may_have(value: &Value, expected: Type) -> bool {
    let own = match expected {
        Type::Text | Type::Timestamp | Type::OneOf(_) | Type::Path | Type::PathOrNull => STRING,
        Type::Number | Type::Between(..) | Type::Whole(..) => NUMBER,
        Type::Boolean => BOOLEAN,
        Type::Object => OBJECT,
        Type::List => ARRAY,
    };
    let is_spelled = |value: &Value| match value {
        Value::Text(text) | Value::Literal(text) => expected.has(text),
        Value::Tree(Shape::Prose, _) => expected == Type::Text,
        _ => true,
    };
    Kinds::of(value).own & !own == 0 && value.alternatives().iter().all(is_spelled)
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

fn reply(value: &Value) -> Option<usize> {
    value.alternatives().iter().find_map(|value| match value {
        Value::Tree(Shape::Unknown(Source::Reply(id) | Source::Replacement(id), ..), _) => {
            Some(*id)
        }
        _ => None,
    })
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
        let name = path.iter().rfind(|key| !is_wrapper(key)).filter(|name| may_name_place(name));
        let Some(name) = name.filter(|_| value.exists() != Some(false)) else { return };
        let text =
            paths::expression(node).map_or_else(|| canonical(node), |it| paths::bare(&it).into());

        let argument = Argument {
            path: path.to_vec(),
            name: name.clone(),
            text,
            identity: identity(value),
            reply: reply(value),
            line: node.line,
        };
        self.record("", None, Need::Guarded, Outcome::Passed(argument));
    }
}
