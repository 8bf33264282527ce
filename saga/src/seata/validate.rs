//! Refuses the machines that Seata cannot load, and the tasks that it cannot call.

use super::{
    Chart, inputs,
    parse::{field, items, state_type},
};
use crate::{
    Error,
    error::quoted,
    names::is_placeholder,
    yaml::{Entry, Node, Value},
};

/// The keys whose values Seata casts to a string, wherever it reads them.
const TEXT_KEYS: &str = "Name Comment Version ServiceName ServiceMethod ServiceType ScriptType \
    ScriptContent StateMachineName ErrorCode Message Collection ElementVariableName \
    ElementIndexName CompletionCondition";
/// The languages that `ScriptTaskStateHandler` allows, in any case.
const SCRIPT_TYPES: [&str; 3] = ["groovy", "js", "javascript"];

pub(super) fn machine(root: &Node, chart: &Chart) -> Result<(), Error> {
    check_texts(root)?;
    let entries = root.get("States").map_or(&[][..], Node::entries);
    entries.iter().try_for_each(|entry| check_types(&entry.value))?;

    // The engine finds these mistakes only when it runs the task.
    let routed = chart.routed();
    let compensations = routed.iter().filter_map(|id| chart.states[*id].task()?.compensation);
    routed.iter().copied().chain(compensations).try_for_each(|id| check_call(&entries[id], root))
}

fn has_quotes(node: &Node) -> bool {
    matches!(&node.value, Value::Scalar(scalar) if !scalar.is_plain)
}

fn check_texts(node: &Node) -> Result<(), Error> {
    for key in TEXT_KEYS.split(' ') {
        let Some(value) = field(node, key) else { continue };
        let is_literal = |text: &str| value.as_bool().is_some() || text.parse::<f64>().is_ok();
        if !has_quotes(value) && value.as_str().is_none_or(is_literal) {
            return Err(value.expected(&quoted(key), "a string in quotes"));
        }
    }
    Ok(())
}

/// Checks the values on which the parsers of the states throw.
fn check_types(state: &Node) -> Result<(), Error> {
    check_texts(state)?;
    for key in ["Input", "ParameterTypes"] {
        field(state, key).map(|it| it.sequence(&quoted(key))).transpose()?;
    }
    field(state, "Extensions").map(|it| it.mapping("`Extensions`")).transpose()?;

    for rule in items(state, "Retry")? {
        let limit = rule.require("MaxAttempts", "a rule of `Retry`")?;
        if has_quotes(limit) {
            return Err(limit.expected("`MaxAttempts`", "a whole number without quotes"));
        }
    }

    let Some(repeat) = field(state, "Loop") else { return Ok(()) };
    if repeat.get("Parallel").is_none_or(Node::is_null) {
        return Err(
            repeat.error("Seata cannot load a `Loop` without `Parallel`: add `\"Parallel\": 1`")
        );
    }
    check_texts(repeat)
}

/// Checks that a state says what it calls, and with which values.
fn check_call(entry: &Entry, root: &Node) -> Result<(), Error> {
    let (state, name) = (&entry.value, quoted(&entry.key));
    // Another `ServiceType` has an invoker of the user's own, which may need other keys.
    let is_bean = field(state, "ServiceType").is_none_or(|it| it.as_str() == Some("SpringBean"));
    let required: &[&str] = match state_type(state).unwrap_or_default() {
        "ServiceTask" if is_bean => &["ServiceName", "ServiceMethod"],
        "ScriptTask" => &["ScriptContent"],
        "SubStateMachine" => &["StateMachineName"],
        _ => &[],
    };
    for key in required {
        let Some(value) = field(state, key) else {
            return Err(entry.error(format!("Seata cannot run {name} without `{key}`: add it")));
        };
        if *key != "ScriptContent" && value.as_str().is_some_and(is_placeholder) {
            return Err(value.expected(&quoted(key), "a name, not a placeholder"));
        }
        if *key == "StateMachineName" && value.as_str() == root.str("Name") {
            return Err(value.error(format!("{name} calls its own machine, which Seata refuses")));
        }
    }

    if let Some(language) = field(state, "ScriptType").filter(|_| required == ["ScriptContent"])
        && !SCRIPT_TYPES.contains(&&*language.as_str().unwrap_or_default().to_lowercase())
    {
        return Err(language.expected("`ScriptType`", "`groovy`, `js` or `javascript`"));
    }

    // `DefaultExpressionResolver` looks for the end of an expression's type.
    for values in ["Input", "Output"].into_iter().filter_map(|key| state.get(key)) {
        let is_open = |text: &&String| text.starts_with('$') && !text.contains(['.', '{']);
        if let Some(text) = inputs::expressions(values).iter().find(is_open) {
            let text = quoted(text);
            return Err(values.error(format!("Seata cannot evaluate {text}: start it with `$.`")));
        }
    }
    Ok(())
}
