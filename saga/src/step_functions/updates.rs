//! Recognises the DynamoDB writes that a definition shows cannot simply be repeated.

use std::collections::BTreeSet;

use super::resource::canonical;
use crate::yaml::Node;

/// The thing to which an update adds each time that it runs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Accumulation {
    List,
    /// Only arithmetic can give back what was never taken.
    Number,
}

/// Returns the thing in DynamoDB to which a Task state adds again each time that it runs.
///
/// A condition counts as a guard if it tests an attribute that the update sets or removes, or tests
/// the number for equality. An expression that is computed at run time shows nothing.
pub(super) fn accumulation(state: &Node) -> Option<Accumulation> {
    if !canonical(state.get("Resource")?).contains(":dynamodb:") {
        return None;
    }

    let request = state.get("Parameters").or_else(|| state.get("Arguments"))?;
    let items = request.items("TransactItems");
    // A conditional put or delete in the same transaction can record that it has run.
    let mut markers = items.iter().filter_map(|it| it.get("Put").or_else(|| it.get("Delete")));
    if has(request, "ClientRequestToken") || markers.any(|it| has(it, "ConditionExpression")) {
        return None;
    }

    let requests = items.iter().filter_map(|it| it.get("Update")).chain([request]);
    let updates: Vec<Update<'_>> = requests.map(Update::new).collect();
    if updates.iter().any(Update::is_guarded) {
        return None;
    }
    updates.iter().filter_map(|update| update.accumulation).max()
}

/// Returns whether a write falsifies its own condition, so that DynamoDB refuses a retry after a
/// lost reply. A transaction with a `ClientRequestToken` succeeds again instead.
pub(super) fn refuses_repeat(request: &Node) -> bool {
    let actions = request.items("TransactItems").iter().filter_map(Node::as_mapping).flatten();
    let writes = actions.filter(|it| it.key != "ConditionCheck").map(|it| &it.value);
    !has(request, "ClientRequestToken") && writes.chain([request]).any(falsifies_condition)
}

fn falsifies_condition(write: &Node) -> bool {
    let Update { counters, others, condition, .. } = Update::new(write);
    let actions = tokens(write, "UpdateExpression");
    let is_deletion = !has(write, "Item") && !has(write, "UpdateExpression");
    let is_updated = |name: &str| counters.contains(&name) || others.contains(&name);
    let is_in = |key: &str, name: &str| {
        write
            .get(key)
            .map_or_else(|| has(write, key), |it| it.as_mapping().is_none() || has(it, name))
    };

    let is_falsified = |test: &[&str]| match *test {
        ["attribute_not_exists", "(", name] => {
            !is_deletion && (is_updated(name) || is_in("Item", name) || is_in("Key", name))
        }
        ["attribute_exists", "(", _] => is_deletion,
        [name, "=", _] => {
            is_deletion || (is_updated(name) && actions.windows(3).all(|it| it != test))
        }
        _ => false,
    };
    let is_conjunction = condition
        .iter()
        .all(|it| !it.eq_ignore_ascii_case("OR") && !it.eq_ignore_ascii_case("NOT"));
    is_conjunction && condition.windows(3).any(is_falsified)
}

fn has(node: &Node, key: &str) -> bool {
    node.get(key).or_else(|| node.get(&format!("{key}.$"))).is_some()
}

/// The update of one item.
#[derive(Default)]
struct Update<'a> {
    /// The attributes that change further each time.
    counters: Vec<&'a str>,
    accumulation: Option<Accumulation>,
    /// The other attributes that it writes.
    others: Vec<&'a str>,
    /// The tokens of the condition.
    condition: Vec<&'a str>,
}

/// Splits an expression of a request into paths, values and symbols, and resolves the placeholders
/// of names.
fn tokens<'a>(request: &'a Node, key: &str) -> Vec<&'a str> {
    let is_symbol = |it: char| it.is_whitespace() || "=+-,()<>".contains(it);
    let text = request.str(key).filter(|it| !it.starts_with("{%")).unwrap_or_default();
    let pieces = text.split_inclusive(is_symbol);
    let pairs = pieces.map(|it| it.split_at(it.trim_end_matches(is_symbol).len()));
    let names = request.get("ExpressionAttributeNames");
    let tokens = pairs.flat_map(<[&str; 2]>::from).filter(|it| !it.trim().is_empty());
    tokens.map(|token| names.and_then(|it| it.str(token)).unwrap_or(token)).collect()
}

impl<'a> Update<'a> {
    fn new(request: &'a Node) -> Self {
        let mut update =
            Self { condition: tokens(request, "ConditionExpression"), ..Self::default() };
        let mut action = Vec::new();
        let mut clause = "";
        let mut depth = 0_usize;

        for token in tokens(request, "UpdateExpression") {
            let keyword = ["SET", "ADD", "REMOVE", "DELETE"]
                .into_iter()
                .find(|it| it.eq_ignore_ascii_case(token));
            if keyword.is_some() || (token == "," && depth == 0) {
                update.add(request, clause, &action);
                action.clear();
                clause = keyword.unwrap_or(clause);
            } else {
                depth =
                    (depth + usize::from(token == "(")).saturating_sub(usize::from(token == ")"));
                action.push(token);
            }
        }

        update.add(request, clause, &action);
        update
    }

    /// Records the attribute that one action of a clause writes.
    fn add(&mut self, request: &Node, clause: &str, action: &[&'a str]) {
        let Some((attribute, operands)) = action.split_first() else { return };
        let is_set = |name: &&str| {
            let value = request
                .get("ExpressionAttributeValues")
                .and_then(|it| it.get(name)?.as_mapping()?.first());
            value.is_some_and(|it| {
                matches!(it.key.to_ascii_uppercase().trim_end_matches(".$"), "SS" | "NS" | "BS")
            })
        };

        let is_counter = match clause {
            "SET" => {
                operands.contains(attribute)
                    && operands.iter().any(|it| ["+", "-", "list_append"].contains(it))
            }
            "ADD" => !operands.iter().any(is_set),
            _ => false,
        };

        let appends = operands.contains(&"list_append");
        let kind = if appends { Accumulation::List } else { Accumulation::Number };
        self.accumulation = self.accumulation.max(is_counter.then_some(kind));
        if is_counter { &mut self.counters } else { &mut self.others }.push(attribute);
    }

    fn is_guarded(&self) -> bool {
        let tested: BTreeSet<_> = self.condition.iter().collect();
        let pinned: BTreeSet<_> =
            self.condition.windows(2).filter(|it| it[1] == "=").map(|it| it[0]).collect();
        self.others.iter().any(|it| tested.contains(it))
            || self.counters.iter().any(|it| pinned.contains(it))
    }
}
