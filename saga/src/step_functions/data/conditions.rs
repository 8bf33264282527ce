//! Evaluates the rules of a Choice as far as the known values allow.

use super::{
    evaluator::{Evaluator, Need, Scope},
    paths::{self, Reference, Root},
    value::{Key, Value},
};
use crate::{
    step_functions::{fields::is_computed, specification::is_operator, types::Type},
    yaml::{Entry, Node},
};

/// The data of the runs in which a test fails and of those in which it holds, if there are any.
pub(super) type Split = [Option<Scope>; 2];

/// Returns the comparison of a rule that has a `Variable`.
fn operator(rule: &Node) -> Option<&Entry> {
    rule.as_mapping()?.iter().find(|entry| is_operator(&entry.key))
}

/// Returns the key under which a value remembers the result of a rule's comparison with a constant.
pub(super) fn test_key(rule: &Node) -> Option<Key> {
    let test = operator(rule).filter(|it| !it.key.ends_with("Path"))?;
    Some(Key::Test(format!("{} {}", test.key, test.value.as_str()?).into()))
}

fn decided(result: Option<bool>, scope: &Scope) -> Split {
    [false, true].map(|side| (result != Some(!side)).then(|| scope.clone()))
}

/// Returns a scope in which a reference has a value, if the reference names one place in it.
fn refined(scope: &Scope, Reference { root, path }: &Reference, value: &Value) -> Scope {
    match root {
        _ if path.contains(&Key::Any) => scope.clone(),
        Root::Input => scope.with_input(scope.input.with(path, value)),
        Root::Variables => Scope { variables: scope.variables.with(path, value), ..scope.clone() },
        Root::States => scope.clone(),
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

impl Evaluator {
    /// Evaluates a rule. After a test whose result is unknown, `need` becomes conditional.
    pub(super) fn rule(&mut self, rule: &Node, scope: &Scope, need: &mut Need) -> Split {
        let mut lists = [("And", false), ("Or", true)].into_iter();
        let split = if let Some(inner) = rule.get("Not") {
            let [fails, holds] = self.rule(inner, scope, need);
            [holds, fails]
        } else if let Some((key, decisive)) = lists.find(|(key, _)| rule.get(key).is_some()) {
            self.until(decisive, rule.items(key), scope, need)
        } else if let Some(condition) = rule.get("Condition") {
            self.locate("Condition", condition);
            let text = paths::expression(condition);
            text.map_or_else(
                || decided(None, scope),
                |text| self.condition(paths::bare(&text), scope, *need),
            )
        } else {
            self.comparison(rule, scope, *need).unwrap_or_else(|| decided(None, scope))
        };

        if split.iter().all(Option::is_some) {
            *need = Need::Conditional;
        }
        split
    }

    /// Evaluates rules until one has the decisive result.
    fn until(&mut self, decisive: bool, rules: &[Node], scope: &Scope, need: &mut Need) -> Split {
        let (mut open, mut settled) = (Some(scope.clone()), None);
        for rule in rules {
            let Some(scope) = &open else { break };
            let [fails, holds] = self.rule(rule, scope, need);
            let (stops, goes_on) = if decisive { (holds, fails) } else { (fails, holds) };
            settled = stops.into_iter().chain(settled).reduce(|one, other| one.join(&other));
            open = goes_on;
        }
        if decisive { [open, settled] } else { [settled, open] }
    }

    fn comparison(&mut self, rule: &Node, scope: &Scope, need: Need) -> Option<Split> {
        let (variable, test) = (rule.get("Variable")?, operator(rule)?);
        let reference = variable.as_str().and_then(|it| paths::reference(it, false));
        if test.key == "IsPresent" {
            let [absent, present] = self.presence(&reference?, scope);
            return Some(if test.value.as_bool()? { [absent, present] } else { [present, absent] });
        }

        self.locate("Variable", variable);
        let value = self.path(variable, scope, need);
        if test.key.ends_with("Path") {
            self.path(&test.value, scope, need);
        }

        let operand = match &*test.key {
            _ if is_computed(&test.value) => return None,
            "StringEquals" => Value::Text(test.value.as_str()?.into()),
            "BooleanEquals" | "NumericEquals" => Value::constant(&test.value),
            _ => Value::Absent,
        };
        let (key, mut reference) = (test_key(rule)?, reference?);
        let remembered = equals(&value.get(std::slice::from_ref(&key), false), &flag(true));
        let result = equals(&value, &operand).or(remembered);
        if result.is_some() || !matches!(self.look_up(&reference, scope), Value::Tree(..)) {
            return Some(decided(result, scope));
        }

        reference.path.push(key);
        Some([false, true].map(|side| Some(refined(scope, &reference, &flag(side)))))
    }

    fn presence(&self, reference: &Reference, scope: &Scope) -> Split {
        let value = self.look_up(reference, scope);
        match value.exists() {
            None => [Value::Unset, value.found()].map(|it| Some(refined(scope, reference, &it))),
            known => decided(known, scope),
        }
    }

    /// Evaluates JSONata. It decides only `$exists(x)`, `$not(…)`, `x = constant`, `x != constant`
    /// and a Boolean `x`.
    fn condition(&mut self, mut text: &str, scope: &Scope, need: Need) -> Split {
        let argument = |text, function| match paths::call(text)? {
            (head, items) if head == function && items.len() == 1 => Some(paths::bare(items[0])),
            _ => None,
        };
        let mut is_negated = false;
        while text.len() <= paths::MAX_LENGTH
            && let Some(inner) = argument(text, "$not(")
        {
            (text, is_negated) = (inner, !is_negated);
        }

        let reference = |text: &str| paths::reference(text, true);
        let equality = |operator| {
            let (left, right) = text.split_once(operator)?;
            let [left, right] = [left, right].map(paths::bare);
            Some((left, reference(left)?, paths::constant(right)?, operator == "="))
        };
        let mut split = if let Some(tested) = argument(text, "$exists(").and_then(reference) {
            self.presence(&tested, scope)
        } else if let Some((left, compared, constant, wanted)) =
            equality("=").or_else(|| equality("!="))
        {
            // JSONata compares a missing value without an error, which is how a Choice may test a
            // field that only a catcher writes.
            let value = self.look_up(&compared, scope);
            if value != Value::Unset {
                self.read(left, &compared, scope, Need::Guarded);
            }
            decided(equals(&value, &constant).map(|it| it == wanted), scope)
        } else {
            let need = if reference(text).is_some() && !is_negated { need } else { Need::Guarded };
            let value = self.expression(text, scope, need, 0);
            self.expect(text, &value, (!is_negated).then_some(Type::Boolean));
            decided(equals(&value, &flag(true)), scope)
        };

        if is_negated {
            split.reverse();
        }
        split
    }
}

fn flag(value: bool) -> Value {
    Value::Literal(value.to_string().into())
}
