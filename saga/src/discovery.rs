//! Tells definitions from the other YAML and JSON files of a repository.

use crate::{
    error::printable,
    native, seata, step_functions, unsupported,
    yaml::{self, Entry, Node},
};

/// Words that mark a file that cannot be parsed as a definition.
const MARKERS: [&str; 9] = [
    "StartAt",
    "StartState",
    "ServiceTask",
    "::StateMachine",
    "stateMachines",
    "\"States\"",
    "\nStates:",
    "\"compensation\"",
    "compensation:",
];

/// The kind of a file that was found in a folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contents {
    /// A definition, or a template with a state machine. It may have errors.
    Definition {
        /// The name of each state machine that another file defines, and the path of that file as
        /// it is written.
        references: Vec<(String, String)>,
        /// The names of the Express workflows, whose time limit another file does not show.
        express: Vec<String>,
        /// Whether the file is a standalone definition whose own time limit is within that of an
        /// Express workflow.
        fits_express: bool,
    },
    /// A file in an unknown format that seems to have a definition somewhere inside, or the remains of one.
    Embedded,
    /// Any other file.
    Other,
}

/// Returns whether a file is meant to be a definition. A definition with a syntax error still
/// counts as one.
///
/// ```
/// use coordinator_saga::{Contents, contents};
///
/// assert_eq!(contents("steps: [{ run: make }]"), Contents::Other);
/// assert!(matches!(contents("{ \"StartAt\": "), Contents::Definition { .. }));
/// ```
pub fn contents(text: &str) -> Contents {
    let Ok(roots) = yaml::parse(text) else {
        let has = |words: [&str; 2]| words.iter().any(|it| text.contains(it));
        let is_marked = MARKERS.iter().any(|it| text.contains(it))
            || (has(["steps:", "\"steps\""]) && has(["version: 1", "\"version\": 1"]));
        let (references, express) = (Vec::new(), Vec::new());
        return if is_marked {
            Contents::Definition { references, express, fits_express: false }
        } else if has_definition_keys(text) {
            Contents::Embedded
        } else {
            Contents::Other
        };
    };

    if roots.iter().any(is_definition) {
        let locations = roots.iter().flat_map(step_functions::locations);
        let references = locations.filter_map(|(name, path)| Some((printable(&name), path?)));
        Contents::Definition {
            references: references.collect(),
            express: roots
                .iter()
                .flat_map(step_functions::express)
                .map(|it| printable(&it))
                .collect(),
            fits_express: roots.iter().all(step_functions::fits_express),
        }
    } else if has_machine_keys(text)
        || roots.iter().any(|it| embeds_saga_file(it) || is_damaged(it))
    {
        Contents::Embedded
    } else {
        Contents::Other
    }
}

/// Returns whether a text in any format has the keys of a definition.
///
/// [`contents`] expects YAML or JSON, and so takes a single word such as `StartAt` for a definition
/// with a syntax error. This function does not.
///
/// ```
/// use coordinator_saga::resembles_definition;
///
/// assert!(resembles_definition(r#"definition = jsonencode({ StartAt = "A", States = {} })"#));
/// assert!(!resembles_definition("To do: read: what does StartAt mean?"));
/// ```
pub fn resembles_definition(text: &str) -> bool {
    let Ok(roots) = yaml::parse(text) else { return has_definition_keys(text) };
    has_machine_keys(text) || roots.iter().any(|it| is_definition(it) || embeds_saga_file(it))
}

/// Returns the names of the Step Functions state machines of a file that show no sign of a
/// rollback.
///
/// A task counts as a sign if it may undo an earlier one, even if the evidence is too weak to infer
/// a compensation. A definition with an error is never listed.
pub fn without_rollback(source: &str) -> Vec<String> {
    let roots = yaml::parse(source).unwrap_or_default();
    roots.iter().flat_map(step_functions::without_rollback).map(|it| printable(&it)).collect()
}

fn is_definition(root: &Node) -> bool {
    // Other data has a key `States` too, so that alone is not enough.
    let is_step_functions = match root.get("States") {
        Some(_) => root.get("StartAt").is_some(),
        None => !step_functions::locations(root).is_empty(),
    };
    is_step_functions
        || has_tasks(root)
        || seata::detect(root)
        || unsupported::by_keys(root).is_some()
        || (native::detect(root) && is_saga_file(root))
}

fn value<'a>(node: &'a Node, key: &str) -> Option<&'a Node> {
    node.entries().iter().find(|it| it.key.eq_ignore_ascii_case(key)).map(|it| &it.value)
}

/// Recognises a definition whose start is missing, or whose keys have the wrong case.
fn has_tasks(root: &Node) -> bool {
    let is_task = |state: &Entry| {
        let kind = value(&state.value, "Type").and_then(Node::as_str);
        matches!(kind, Some("Task" | "ServiceTask" | "Parallel" | "Map"))
    };
    value(root, "States").is_some_and(|it| it.entries().iter().any(is_task))
}

/// Returns whether a word is followed by `:` or `=` anywhere in a text, with or without quotes.
fn has_key(text: &str, keys: &[&str]) -> bool {
    let is_value =
        |rest: &str| rest.trim_start_matches(['"', '\'', '\\', ' ', '\t']).starts_with([':', '=']);
    keys.iter().any(|key| text.split(key).skip(1).any(is_value))
}

fn has_machine_keys(text: &str) -> bool {
    has_key(text, &["StartAt", "StartState"]) && has_key(text, &["States"])
}

fn has_step_keys(text: &str) -> bool {
    // A scenario has the option `pivot` too, whose value is a number.
    has_key(text, &["steps"]) && (has_key(text, &["compensation"]) || text.contains("pivot: true"))
}

/// Recognises a state machine, a template or a saga file in a text that is not parsed.
fn has_definition_keys(text: &str) -> bool {
    let is_template = (text.contains("::StateMachine") || has_key(text, &["stateMachines"]))
        && has_key(text, &["Definition", "DefinitionString", "DefinitionUri", "definition"]);
    let has_line = |wanted: &str| text.lines().any(|line| line.trim_end() == wanted);
    let has_header = has_line("version: 1") && has_line("steps:");
    has_machine_keys(text) || is_template || has_step_keys(text) || has_header
}

/// Recognises the steps of a saga file at any depth, and inside a string.
fn embeds_saga_file(node: &Node) -> bool {
    has_saga_step(node)
        || node.as_str().is_some_and(has_step_keys)
        || node.children().any(embeds_saga_file)
}

/// Recognises a saga file whose key `steps` is missing or misspelt.
fn is_damaged(root: &Node) -> bool {
    root.get("version").and_then(Node::as_str) == Some("1") && contains_saga_step(root)
}

fn contains_saga_step(node: &Node) -> bool {
    // In other data, a compensation is an amount of money.
    let is_task =
        |value: &Node| value.as_str().is_none_or(|it| it.starts_with(char::is_alphabetic));
    node.get("compensation").is_some_and(is_task)
        || node.get("pivot").and_then(Node::as_str) == Some("true")
        || node.children().any(contains_saga_step)
}

fn has_saga_step(node: &Node) -> bool {
    let mut steps = node.get("steps").into_iter().flat_map(Node::children);
    steps.any(|step| ["compensation", "pivot"].iter().any(|key| step.get(key).is_some()))
}

/// Tells a saga file from the pipelines of build services, which have `steps` too.
fn is_saga_file(root: &Node) -> bool {
    let steps = root.get("steps");
    let named: Vec<&Node> = steps.into_iter().flat_map(Node::entries).map(|it| &it.value).collect();
    let has_only_known_keys = |step: &&Node| {
        step.as_mapping().is_some_and(|fields| {
            fields.iter().all(|field| native::STEP_KEYS.contains(&&*field.key))
        })
    };
    root.get("version").and_then(Node::as_str) == Some("1")
        || has_saga_step(root)
        || (!named.is_empty() && named.iter().all(has_only_known_keys))
}
