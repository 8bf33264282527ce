//! Evaluates the rules of a Choice as far as the known values allow. `None` stands for an unknown
//! result.

use super::{
    paths::{self, Reference},
    value::Value,
};
use crate::{step_functions::fields::is_computed, yaml::Node};

type Lookup<'a> = dyn Fn(&Reference) -> Value + 'a;

/// Returns whether a rule matches.
pub(super) fn matches(rule: &Node, lookup: &Lookup<'_>) -> Option<bool> {
    if let Some(condition) = rule.get("Condition") {
        return jsonata(paths::expression(condition)?, lookup);
    }
    if let Some(inner) = rule.get("Not") {
        return matches(inner, lookup).map(|it| !it);
    }
    for (key, decisive) in [("And", false), ("Or", true)] {
        if let Some(rules) = rule.get(key) {
            return combine(rules.as_sequence()?.iter().map(|it| matches(it, lookup)), decisive);
        }
    }

    let value = lookup(&paths::reference(paths::json_path(rule.get("Variable")?)?, false)?);
    rule.as_mapping()?.iter().filter(|it| !is_computed(&it.value)).find_map(|test| {
        match &*test.key {
            "IsPresent" => Some(value.exists()? == test.value.as_bool()?),
            "StringEquals" => equals(&value, &Value::Text(test.value.as_str()?.into())),
            "BooleanEquals" | "NumericEquals" => equals(&value, &Value::constant(&test.value)),
            _ => None,
        }
    })
}

/// Returns `decisive` if any result equals it, its opposite if all results equal that, and
/// otherwise `None`.
fn combine(results: impl Iterator<Item = Option<bool>>, decisive: bool) -> Option<bool> {
    let results: Vec<_> = results.collect();
    if results.contains(&Some(decisive)) {
        Some(decisive)
    } else {
        (!results.contains(&None)).then_some(!decisive)
    }
}

fn equals(one: &Value, other: &Value) -> Option<bool> {
    match (one, other) {
        (Value::Text(one), Value::Text(other)) | (Value::Literal(one), Value::Literal(other)) => {
            Some(one == other)
        }
        _ => None,
    }
}

/// Evaluates `$exists(x)`, `$not(…)`, `x = constant`, `x != constant` or a Boolean `x`.
fn jsonata(text: &str, lookup: &Lookup<'_>) -> Option<bool> {
    let (mut text, mut is_negated) = (text.trim(), false);
    while let Some(inner) = text.strip_prefix("$not(").and_then(|it| it.strip_suffix(')')) {
        (text, is_negated) = (inner.trim(), !is_negated);
    }

    let value = |text: &str| paths::reference(text, true).map(|it| lookup(&it));
    let result =
        if let Some(inner) = text.strip_prefix("$exists(").and_then(|it| it.strip_suffix(')')) {
            value(inner)?.exists()?
        } else if let Some((left, right)) = text.split_once("!=") {
            !equals(&value(left)?, &constant(right)?)?
        } else if let Some((left, right)) = text.split_once('=') {
            equals(&value(left)?, &constant(right)?)?
        } else {
            match value(text)? {
                Value::Literal(flag) => flag.parse().ok()?,
                _ => return None,
            }
        };
    Some(result != is_negated)
}

/// Parses a JSONata string, Boolean or number.
pub(super) fn constant(text: &str) -> Option<Value> {
    let text = text.trim();
    let quoted = |quote| text.strip_prefix(quote)?.strip_suffix(quote);
    match quoted('\'').or_else(|| quoted('"')) {
        Some(inner) => (!inner.contains(['\'', '"', '\\'])).then(|| Value::Text(inner.into())),
        None if ["true", "false"].contains(&text) => Some(Value::Literal(text.into())),
        None => text
            .parse::<f64>()
            .ok()
            .filter(|it| it.is_finite())
            .map(|it| Value::Literal(it.to_string())),
    }
}
