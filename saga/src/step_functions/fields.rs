//! Reads the fields of a state that do not refer to other states.

use super::{
    errors::ALL,
    resource::{Resource, canonical, text},
    syntax::{ErrorName, Retrier, Task, Tolerance, Write},
    template::function,
};
use crate::{Error, error::quoted, yaml::Node};

/// The largest `MaxAttempts` that AWS accepts.
pub(super) const MAX_ATTEMPTS: u32 = 99_999_999;

const RETRIER_KEYS: &str =
    "ErrorEquals IntervalSeconds MaxAttempts BackoffRate MaxDelaySeconds JitterStrategy Comment";

/// Checks that a mapping has only the keys in some space-separated lists.
pub(super) fn check_keys(node: &Node, subject: &str, lists: &[&str]) -> Result<(), Error> {
    let keys: Vec<&str> = lists.iter().flat_map(|list| list.split_whitespace()).collect();
    node.check_keys(subject, &keys)
}

/// Returns whether a value is filled in during deployment or computed by JSONata.
pub(super) fn is_computed(node: &Node) -> bool {
    let has_marker =
        |text: &str| ["${", "#{", "{%", "{{"].iter().any(|marker| text.contains(marker));
    function(node).is_some() || node.as_str().is_some_and(has_marker)
}

/// Rejects a placeholder in a field that decides the control flow.
pub(super) fn literal<'a>(node: &'a Node, subject: &str) -> Result<&'a Node, Error> {
    if is_computed(node) {
        return Err(node.error(format!(
            "{subject} is a placeholder, but the control flow depends on it: replace it with its value"
        )));
    }
    Ok(node)
}

/// Returns the items of an optional list.
pub(super) fn list<'a>(node: &'a Node, key: &str) -> Result<&'a [Node], Error> {
    let subject = format!("`{key}`");
    node.get(key).map_or(Ok(&[]), |list| literal(list, &subject)?.sequence(&subject))
}

/// Returns the value of a numeric field or of its `Path` form. An unknown value is infinite.
pub(super) fn number(node: &Node, key: &str) -> Result<Option<f64>, Error> {
    if node.get(&format!("{key}Path")).is_some() {
        return Ok(Some(f64::INFINITY));
    }

    let Some(value) = node.get(key) else { return Ok(None) };
    if is_computed(value) {
        return Ok(Some(f64::INFINITY));
    }

    let number = value.as_str().and_then(|text| text.parse::<f64>().ok());
    let number = number.filter(|number| number.is_finite() && *number >= 0.0);
    number.map(Some).ok_or_else(|| value.expected(&format!("`{key}`"), "a number of at least 0"))
}

/// Returns the `ErrorEquals` of a retrier or a catcher.
pub(super) fn error_names(rule: &Node, subject: &str, is_last: bool) -> Result<Vec<String>, Error> {
    let node = rule.require("ErrorEquals", subject)?;
    let name = |item| Ok(literal(item, "an error name")?.name("an error name")?.to_owned());
    let names: Vec<String> =
        list(rule, "ErrorEquals")?.iter().map(name).collect::<Result<_, Error>>()?;

    let has_all = names.iter().any(|name| name == ALL);
    if names.is_empty() {
        Err(node.error("`ErrorEquals` is empty: list at least one error name"))
    } else if has_all && names.len() > 1 {
        Err(node.error("`States.ALL` must be alone in `ErrorEquals`: remove the other names"))
    } else if has_all && !is_last {
        Err(node
            .error(format!("{subject} with `States.ALL` must be the last one: move it to the end")))
    } else {
        Ok(names)
    }
}

pub(super) fn retriers(state: &Node, notes: &mut Vec<String>) -> Result<Vec<Retrier>, Error> {
    let rules = list(state, "Retry")?;
    let read = |(index, rule)| retrier(rule, index + 1 == rules.len(), notes);
    rules.iter().enumerate().map(read).collect()
}

fn retrier(rule: &Node, is_last: bool, notes: &mut Vec<String>) -> Result<Retrier, Error> {
    check_keys(literal(rule, "a retrier")?, "a retrier", &[RETRIER_KEYS])?;

    let attempts = max_attempts(rule, notes)?;
    let is_unknown = rule.get("MaxAttempts").is_some_and(is_computed);
    let interval = number(rule, "IntervalSeconds")?.unwrap_or(1.0);
    let max_delay = number(rule, "MaxDelaySeconds")?.unwrap_or(f64::INFINITY);

    Ok(Retrier {
        errors: error_names(rule, "a retrier", is_last)?,
        attempts,
        // An unknown number of retries can take any time.
        interval: if is_unknown { f64::INFINITY } else { interval },
        backoff: number(rule, "BackoffRate")?.unwrap_or(2.0),
        max_delay: if is_unknown { f64::INFINITY } else { max_delay },
    })
}

fn max_attempts(rule: &Node, notes: &mut Vec<String>) -> Result<u32, Error> {
    // AWS retries three times by default.
    let Some(node) = rule.get("MaxAttempts") else { return Ok(3) };

    if is_computed(node) {
        let text = "A `MaxAttempts` that is a placeholder is checked as 1, so it must not be 0";
        if !notes.iter().any(|note| note == text) {
            notes.push(text.into());
        }
        return Ok(1);
    }

    let count = node.as_u64().and_then(|count| u32::try_from(count).ok());
    let expected = || node.expected("`MaxAttempts`", "a whole number from 0 to 99999999");
    count.filter(|count| *count <= MAX_ATTEMPTS).ok_or_else(expected)
}

pub(super) fn task(node: &Node, name: &str) -> Result<Task, Error> {
    let arguments = node.get("Parameters").or_else(|| node.get("Arguments"));
    let resource = Resource::new(node.require("Resource", &quoted(name))?, arguments);

    let variables = node.get("Assign").and_then(Node::as_mapping).unwrap_or_default().iter();
    let mut results: Vec<String> =
        variables.map(|entry| format!("${}", entry.key.trim_end_matches(".$"))).collect();
    match node.get("ResultPath").map(Node::as_str) {
        None | Some(Some("$")) => results.extend(["$.", "$[", "$states.input"].map(String::from)),
        Some(Some(_)) if node.get("OutputPath").is_some() => results.push("$.".into()),
        Some(path) => results.extend(path.map(String::from)),
    }

    let has_heartbeat = number(node, "HeartbeatSeconds")?.is_some();
    let has_result = |output: &Node| canonical(output).contains("$states.result");
    let is_replaced = node.get("ResultPath").is_some_and(Node::is_null)
        || node.get("Output").is_some_and(|output| !has_result(output));

    Ok(Task {
        resource,
        timeout: number(node, "TimeoutSeconds")?,
        has_heartbeat,
        results,
        discards_result: is_replaced && node.get("Assign").is_none(),
        accumulation: super::updates::accumulation(node),
        refuses_repeat: arguments.is_some_and(super::updates::refuses_repeat),
        function_timeout: None,
    })
}

/// Returns the paths and variables that a state or one of its choice rules sets.
pub(super) fn writes(state: &Node) -> Vec<Write> {
    let is_varying = |node: &Node| canonical(node).contains('$');
    let is_work =
        matches!(state.get("Type").and_then(Node::as_str), Some("Task" | "Parallel" | "Map"));
    let rules = state.get("Choices").and_then(Node::as_sequence).unwrap_or_default();

    let mut writes = Vec::new();
    for node in [state].into_iter().chain(rules) {
        let assigned = node.get("Assign").and_then(Node::as_mapping).unwrap_or_default().iter();
        writes.extend(assigned.map(|entry| Write {
            path: format!("${}", entry.key.trim_end_matches(".$")),
            is_computed: is_varying(&entry.value),
        }));

        let value = ["Output", "Parameters", "Result"].into_iter().find_map(|key| node.get(key));
        let paths = match node.get("ResultPath").map(Node::as_str) {
            _ if !is_work && value.is_none() => Vec::new(),
            None | Some(Some("$")) => vec!["$.", "$states.input"],
            Some(path) => Vec::from_iter(path),
        };
        let is_computed = is_work || value.is_some_and(is_varying);
        writes.extend(paths.into_iter().map(|path| Write { path: path.into(), is_computed }));
    }
    writes
}

/// Returns a text that is equal for two Fail states if a caller cannot tell them apart.
pub(super) fn error_output(fail: &Node) -> String {
    let fields = ["Error", "ErrorPath", "Cause", "CausePath"];
    fields.map(|key| fail.get(key).map_or_default(canonical)).join("\n")
}

pub(super) fn error_name(fail: &Node) -> Result<ErrorName, Error> {
    Ok(match fail.get("Error") {
        _ if fail.get("ErrorPath").is_some() => ErrorName::Computed,
        Some(node) if is_computed(node) => ErrorName::Computed,
        Some(node) if !node.is_null() => ErrorName::Literal(node.text("`Error`")?.into()),
        _ => ErrorName::Absent,
    })
}

pub(super) fn tolerance(map: &Node, processor: &Node) -> Result<Tolerance, Error> {
    let config =
        processor.get("ProcessorConfig").map(|config| literal(config, "`ProcessorConfig`"));
    let mode = config.transpose()?.and_then(|config| config.get("Mode"));
    let is_distributed = match mode.map(|mode| literal(mode, "`Mode`")).transpose()? {
        None => false,
        Some(mode) if mode.as_str() == Some("INLINE") => false,
        Some(mode) if mode.as_str() == Some("DISTRIBUTED") => true,
        Some(mode) => return Err(mode.expected("`Mode`", "`INLINE` or `DISTRIBUTED`")),
    };

    let count = number(map, "ToleratedFailureCount")?;
    let percentage = number(map, "ToleratedFailurePercentage")?;
    let limits = || count.into_iter().chain(percentage);
    Ok(
        if count.is_none()
            && percentage.is_some_and(|percent| percent.is_finite() && percent >= 100.0)
        {
            Tolerance::All
        } else if limits().any(|limit| limit > 0.0) {
            Tolerance::Some
        } else if is_distributed {
            Tolerance::None
        } else {
            Tolerance::Inline
        },
    )
}

/// Adds the paths and the expression that a choice rule reads.
pub(super) fn inputs(rule: &Node, all: &mut Vec<String>) {
    for entry in rule.entries() {
        match &*entry.key {
            "Variable" | "Condition" => all.push(text(&entry.value)),
            "And" | "Or" | "Not" => {
                entry.value.one_or_many().iter().for_each(|operand| inputs(operand, all));
            }
            _ => {}
        }
    }
}

/// Returns whether a choice rule tests if one value is less or greater than another.
pub(super) fn compares_order(rule: &Node) -> bool {
    rule.entries().iter().any(|entry| match &*entry.key {
        "And" | "Or" | "Not" => entry.value.one_or_many().iter().any(compares_order),
        "Condition" => text(&entry.value).contains(['<', '>']),
        key => key.contains("LessThan") || key.contains("GreaterThan"),
    })
}

/// Returns whether one of two rules always matches, as a test for `true` and a test for `false` do.
pub(super) fn are_complementary(one: &Node, other: &Node) -> bool {
    let test = |rule: &Node| -> Vec<(String, String)> {
        let entries = rule.entries().iter();
        let entries =
            entries.filter(|entry| !["Next", "Comment", "Assign", "Output"].contains(&&*entry.key));
        let mut test: Vec<_> = entries
            .map(|entry| (entry.key.clone(), entry.value.as_str().unwrap_or_default().to_owned()))
            .collect();
        test.sort();
        test
    };
    let is_simple = |rule: &Node| rule.get("Variable").is_some_and(|path| path.as_str().is_some());
    let flag = |rule: &Node| {
        let mut entries = rule.as_mapping()?.iter();
        let flag =
            entries.find(|entry| entry.key == "BooleanEquals" || entry.key.starts_with("Is"))?;
        Some((flag.key.clone(), rule.get("Variable")?.as_str()?.to_owned(), flag.value.as_bool()?))
    };

    let is_negation =
        one.get("Not").is_some_and(|negated| is_simple(negated) && test(negated) == test(other));
    is_negation
        || flag(one).is_some_and(|(key, path, value)| flag(other) == Some((key, path, !value)))
}
