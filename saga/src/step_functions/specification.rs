//! Finds the breaches of the States Language specification that leave the control flow readable.

use super::{
    data::Signature,
    fields::is_computed,
    resource::{canonical, text},
    syntax::StateMachine,
    types::Type,
};
use crate::{
    Error,
    error::{nearest, quoted},
    names::is_placeholder,
    yaml::Node,
};

/// The fields that only JSONata has.
const JSONATA_KEYS: &str = "Arguments Output Items Condition";
/// The fields that only JSONPath has, apart from those whose names end in `Path`.
const JSON_PATH_KEYS: &str = "Parameters Result ResultSelector Variable And Or Not";
/// The types of state that each data field belongs to.
const OWNERS: [(&str, &str); 7] = [
    ("InputPath OutputPath Output", "Task Parallel Map Pass Choice Wait Succeed"),
    ("Assign", "Task Parallel Map Pass Choice Wait"),
    ("Parameters", "Task Parallel Map Pass"),
    ("ResultPath", "Task Parallel Map Pass"),
    ("ResultSelector", "Task Parallel Map"),
    ("Arguments", "Task Parallel"),
    ("Result", "Pass"),
];
const TYPE_TESTS: &str = "IsNull IsPresent IsNumeric IsString IsBoolean IsTimestamp StringMatches";
const ORDERS: &str = "Equals LessThan GreaterThan LessThanEquals GreaterThanEquals";
/// The errors that a rule commonly names, after `States.`.
const ERRORS: &str = "ALL TaskFailed Timeout HeartbeatTimeout Permissions Runtime DataLimitExceeded \
    QueryEvaluationError NoChoiceMatched BranchFailed IntrinsicFailure ParameterPathFailure \
    ResultPathMatchFailure ExceedToleratedFailureThreshold ItemReaderFailed ResultWriterFailed";

/// The fields that hold a payload template.
const TEMPLATES: [&str; 4] = ["Parameters", "ResultSelector", "ItemSelector", "Assign"];

/// The objects and lists of a state whose fields have a [`Type`] too.
const NESTED: &str = "Retry Catch Choices And Or Not ItemProcessor Iterator ProcessorConfig \
    ItemReader ReaderConfig ItemBatcher ResultWriter WriterConfig Credentials";
/// The fields of which an object needs at least one, by its key or by one of its values.
const REQUIRED: [(&str, &str); 7] = [
    ("Wait", WAITS),
    ("DISTRIBUTED", "ExecutionType"),
    ("GIVEN", "CSVHeaders"),
    ("ItemReader", "Resource"),
    (
        "ItemBatcher",
        "MaxItemsPerBatch MaxItemsPerBatchPath MaxInputBytesPerBatch MaxInputBytesPerBatchPath",
    ),
    ("ResultWriter", "Resource WriterConfig"),
    ("Credentials", "RoleArn RoleArn.$"),
];
const WAITS: &str = "Seconds SecondsPath Timestamp TimestampPath";

fn has(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|it| it == word)
}

pub(super) fn is_jsonata(state: &Node, root: &Node) -> bool {
    state.str("QueryLanguage").or_else(|| root.str("QueryLanguage")) == Some("JSONata")
}

/// Refuses an unknown `QueryLanguage`, because no read could be checked.
pub(super) fn require_known_language(node: &Node) -> Result<(), Error> {
    match node.get("QueryLanguage") {
        Some(name) if !matches!(name.as_str(), Some("JSONPath" | "JSONata")) => {
            Err(name.error("unknown `QueryLanguage`: write exactly `JSONPath` or `JSONata`"))
        }
        _ => Ok(()),
    }
}

/// Returns whether a key of a Choice rule is one of the comparison operators.
pub(super) fn is_operator(key: &str) -> bool {
    let base = key.strip_suffix("Path").unwrap_or(key);
    let order = ["String", "Numeric", "Timestamp"].iter().find_map(|it| base.strip_prefix(it));
    has(TYPE_TESTS, key) || base == "BooleanEquals" || order.is_some_and(|it| has(ORDERS, it))
}

/// Refuses a definition at its first breach. `nodes` has the source of each state.
pub(super) fn validate(machine: &StateMachine, root: &Node, nodes: &[&Node]) -> Result<(), Error> {
    let mut found = Vec::new();
    check_fields("", root, &mut found);
    if let Some((line, problem)) = found.pop() {
        return Err(Error::new(line, 0, problem));
    }

    for (state, node) in machine.states.iter().zip(nodes) {
        check_state(node, root, &mut found);
        check_fields("", node, &mut found);
        check_pattern(node, &mut found);
        check_target(node, &mut found);
        check_output(node, nodes, &mut found);
        if let Some((line, problem)) = found.first() {
            let message = format!("{} breaks the specification: {problem}", quoted(&state.name));
            return Err(Error::new(*line, 0, message));
        }
    }
    Ok(())
}

fn check_state(state: &Node, root: &Node, found: &mut Vec<(u32, String)>) {
    let (kind, is_jsonata) = (state.str("Type").unwrap_or_default(), is_jsonata(state, root));
    if !is_jsonata && root.str("QueryLanguage") == Some("JSONata") {
        found.push((
            state.line,
            "a state of a JSONata state machine cannot use another language".into(),
        ));
    }

    for entry in state.entries() {
        if OWNERS.iter().any(|(keys, kinds)| has(keys, &entry.key) && !has(kinds, kind)) {
            found.push((entry.line, format!("a {kind} state has no {}", quoted(&entry.key))));
        }
    }
    for part in parts(state) {
        check_language(part, is_jsonata, found);
        if let Some(list) =
            part.get("Assign").filter(|it| it.as_sequence().is_some() && !is_computed(it))
        {
            found.push((list.line, "`Assign` must be an object".into()));
        }
        for template in TEMPLATES.iter().filter_map(|key| part.get(key)) {
            check_paths(template, found);
        }
    }
    state.items("Choices").iter().for_each(|rule| check_rule(rule, found));

    let rules = state.items("Retry").iter().chain(state.items("Catch"));
    for error in rules.flat_map(|rule| rule.items("ErrorEquals")) {
        let name = error.as_str().and_then(|it| it.strip_prefix("States."));
        let meant = name
            .filter(|it| !has(ERRORS, it))
            .and_then(|it| nearest(it, ERRORS.split_whitespace()));
        found.extend(meant.map(|it| (error.line, format!("the error is spelt `States.{it}`"))));
    }
}

/// Checks the types of an object's fields, and that it has the required ones and no two that
/// exclude each other. `owner` is its key.
fn check_fields(owner: &str, node: &Node, found: &mut Vec<(u32, String)>) {
    if is_computed(node) {
        return;
    }

    let kind = ["Type", "Mode", "CSVHeaderLocation"].into_iter().find_map(|key| node.str(key));
    for (subject, keys) in REQUIRED.into_iter().filter(|it| it.0 == owner || Some(it.0) == kind) {
        if node.entries().iter().all(|entry| !has(keys, &entry.key)) {
            let keys = keys.replace(' ', "` or `");
            found.push((node.line, format!("`{subject}` needs `{keys}`")));
        }
    }

    for entry in node.entries() {
        let (key, value) = (&*entry.key, &entry.value);
        if let Some(expected) = Type::of(owner, key).filter(|it| !it.fits(value)) {
            found.push((entry.line, format!("{} must be {}", quoted(key), expected.describe())));
        }

        let excludes = |other: &&str| {
            (other.strip_suffix("Path") == Some(key) && key != "Result")
                || (*other != key && has(WAITS, key) && has(WAITS, other))
                || (key, *other) == ("ItemSelector", "Parameters")
        };
        if let Some(other) = node.entries().iter().map(|it| &*it.key).find(excludes) {
            found.push((entry.line, format!("`{key}` and `{other}` exclude each other")));
        }
        if key == "Next" && has("And Or Not", owner) {
            found.push((entry.line, "only the outermost rule has a `Next`".into()));
        }

        if has(NESTED, key) {
            value.one_or_many().iter().for_each(|part| check_fields(key, part, found));
        }
    }
}

/// Checks that a task names the function that it calls.
fn check_target(state: &Node, found: &mut Vec<(u32, String)>) {
    let Some(resource) = state.get("Resource") else { return };
    let arguments = state.get("Parameters").or_else(|| state.get("Arguments"));
    let function =
        arguments.and_then(|it| it.get("FunctionName").or_else(|| it.get("FunctionName.$")));
    if text(resource).contains(":lambda:invoke")
        && function.is_none()
        && !arguments.is_some_and(is_computed)
    {
        found.push((resource.line, "`lambda:invoke` needs the parameter `FunctionName`".into()));
    }

    let literals = [resource].into_iter().chain(arguments.and_then(|it| it.get("FunctionName")));
    for node in literals.filter(|it| !is_computed(it)) {
        let name = text(node);
        if is_placeholder(name.rsplit(":function:").next().unwrap_or_default()) {
            found.push((node.line, format!("{} is a placeholder, not a resource", quoted(&name))));
        }
    }
}

/// Returns a state, its catchers and its rules.
pub(super) fn parts(state: &Node) -> impl Iterator<Item = &Node> {
    [state].into_iter().chain(state.items("Catch")).chain(state.items("Choices"))
}

/// Returns the names of the states that a state leads to.
pub(crate) fn targets(state: &Node) -> impl Iterator<Item = &str> {
    parts(state).filter_map(|it| it.str("Next")).chain(state.str("Default"))
}

/// Checks that a task can wait as its resource says ("Service integration patterns" in AWS's
/// guide). The CDK also rejects a callback without its token.
fn check_pattern(state: &Node, found: &mut Vec<(u32, String)>) {
    let Some(resource) = state.get("Resource") else { return };
    let arn = text(resource);
    let arguments = ["InputPath", "Parameters", "Arguments"].iter().filter_map(|it| state.get(it));
    let may_pass_token = |node: &Node| {
        let is_other = |path: &str| [".Execution", ".State"].iter().any(|it| path.starts_with(it));
        let text = canonical(node).replace("$states.context", "$$");
        text.split("$$").skip(1).any(|path| !is_other(path))
            || (is_computed(node) && !text.starts_with("{%"))
    };

    let problem = if arn.contains(":aws-sdk:") && arn.contains(".sync") {
        "an SDK integration has no `.sync`: use the optimised integration of the service"
    } else if arn.contains(".waitForTaskToken") && !arguments.into_iter().any(may_pass_token) {
        "it waits for a task token that it does not send: pass on `$$.Task.Token`, or \
         `$states.context.Task.Token` in JSONata"
    } else {
        return;
    };
    found.push((resource.line, problem.into()));
}

/// Checks that an `Output` reads no variable which only the same state assigns, because the new
/// value exists only in the next state ("Passing data between states with variables" in AWS's guide).
fn check_output(state: &Node, all: &[&Node], found: &mut Vec<(u32, String)>) {
    let (Some(output), Some(own)) = (state.get("Output"), state.get("Assign")) else { return };
    let text = canonical(output);
    let expressions = text.split("{%").skip(1).filter_map(|it| it.split_once("%}"));
    let paths = expressions.filter_map(|(it, _)| it.trim().strip_prefix('$'));
    let paths =
        paths.filter(|path| path.chars().all(|it| it.is_alphanumeric() || "_.".contains(it)));

    for name in paths.filter_map(|it| it.split('.').next()).filter(|it| own.get(it).is_some()) {
        let assigns = |node: &&Node| {
            is_computed(node) || node.get(name).or_else(|| node.get(&format!("{name}.$"))).is_some()
        };
        let assignments = all.iter().flat_map(|it| parts(it)).filter_map(|it| it.get("Assign"));
        if assignments.filter(assigns).count() == 1 {
            let problem = "which exists only after this state: repeat the expression of `Assign`";
            let variable = quoted(&format!("${name}"));
            return found.push((output.line, format!("`Output` reads {variable}, {problem}")));
        }
    }
}

fn check_language(node: &Node, is_jsonata: bool, found: &mut Vec<(u32, String)>) {
    for entry in node.entries() {
        let problem = match &*entry.key {
            key if is_jsonata && (key.ends_with("Path") || has(JSON_PATH_KEYS, key)) => {
                "does not exist in JSONata"
            }
            key if !is_jsonata && has(JSONATA_KEYS, key) => "needs `QueryLanguage: JSONata`",
            _ => continue,
        };
        found.push((entry.line, format!("{} {problem}", quoted(&entry.key))));
    }
}

/// Checks the values of the keys that end in `.$`, anywhere in a template.
fn check_paths(template: &Node, found: &mut Vec<(u32, String)>) {
    template.as_sequence().unwrap_or_default().iter().for_each(|item| check_paths(item, found));

    for entry in template.entries() {
        if !entry.key.ends_with(".$") || is_computed(&entry.value) {
            check_paths(&entry.value, found);
            continue;
        }

        let text = entry.value.as_str().unwrap_or_default().trim();
        let function = text.split_once('(').and_then(|(name, _)| Signature::of(name.trim()));
        if !text.starts_with('$') && function.is_none() {
            found.push((
                entry.line,
                format!("{} needs a path or an intrinsic function", quoted(&entry.key)),
            ));
        }
    }
}

fn check_rule(rule: &Node, found: &mut Vec<(u32, String)>) {
    let entries = rule.entries().iter();
    let tests: Vec<_> =
        entries.filter(|it| !has("Variable Next Comment Assign Output", &it.key)).collect();
    match tests[..] {
        [only] if has("And Or Not", &only.key) => {
            only.value.one_or_many().iter().for_each(|inner| check_rule(inner, found));
        }
        [only] if only.key == "Condition" => {}
        [only] if !is_operator(&only.key) => {
            found.push((only.line, format!("{} is not a comparison operator", quoted(&only.key))));
        }
        [_] if rule.get("Variable").is_some() => {}
        _ => found.push((rule.line, "a rule needs a `Variable` and exactly one operator".into())),
    }
}
