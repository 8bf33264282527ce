//! Finds the references to data in the fields of a state, in JSONPath and in JSONata.

use crate::{step_functions::fields::is_computed, yaml::Node};

/// The number of names at the start of a path that are followed.
const MAX_NAMES: usize = 16;

/// A reference to the input of a state or to a variable.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Reference {
    pub(super) is_variable: bool,
    /// The names that lead to the value. For a variable, the first is its own.
    pub(super) path: Vec<String>,
}

/// Parses the reference at the start of a text, up to the first index, filter or operator, and
/// returns the rest too.
fn prefix(text: &str, is_jsonata: bool) -> Option<(Reference, &str)> {
    let is_letter = |it: char| it.is_alphanumeric() || it == '_' || (it == '-' && !is_jsonata);
    let word = |text: &str| text.find(|it| !is_letter(it)).unwrap_or(text.len());
    let text = text.strip_prefix('$')?;
    let (head, mut rest) = text.split_at(word(text));

    let mut path = Vec::new();
    while path.len() < MAX_NAMES {
        let dotted =
            rest.strip_prefix('.').filter(|it| word(it) > 0).map(|it| it.split_at(word(it)));
        let quoted = rest.strip_prefix("['").and_then(|it| it.split_once("']"));
        let quoted = quoted.filter(|(name, _)| !is_jsonata && !name.contains(['\'', '\\']));
        let Some((name, tail)) = dotted.or(quoted) else { break };
        path.push(name.to_owned());
        rest = tail;
    }

    let is_variable = match head {
        _ if rest.starts_with(['(', '$', '{']) => return None,
        "" if !is_jsonata => false,
        "states" if path.first().is_some_and(|it| it == "input") => {
            path.remove(0);
            false
        }
        "" | "states" => return None,
        _ => {
            path.insert(0, head.into());
            true
        }
    };
    Some((Reference { is_variable, path }, rest))
}

/// Parses a text that is one reference and nothing else.
pub(super) fn reference(text: &str, is_jsonata: bool) -> Option<Reference> {
    prefix(text.trim(), is_jsonata).filter(|(_, rest)| rest.is_empty()).map(|(it, _)| it)
}

/// Returns every reference in a path, an intrinsic function or an expression.
pub(super) fn references(text: &str, is_jsonata: bool) -> impl Iterator<Item = Reference> {
    // `$$` is the context object.
    let starts = text.match_indices('$').filter(move |(at, _)| !text[..*at].ends_with('$'));
    starts.filter_map(move |(at, _)| prefix(&text[at..], is_jsonata).map(|(it, _)| it))
}

/// Returns the JSONata expression in a value, without its delimiters.
pub(super) fn expression(node: &Node) -> Option<&str> {
    node.as_str()?.trim().strip_prefix("{%")?.strip_suffix("%}")
}

/// Returns the names and expressions that a value like `{% $merge([$states.input, {'a': 1}]) %}`
/// adds to the input.
pub(super) fn merged(node: &Node) -> Option<Vec<(&str, &str)>> {
    let rest = ["$merge(", "[", "$states.input", ",", "{"]
        .iter()
        .try_fold(expression(node)?, |rest, it| rest.trim_start().strip_prefix(it))?;
    let fields =
        [")", "]", "}"].iter().try_fold(rest, |rest, it| rest.trim_end().strip_suffix(it))?;
    // Without brackets, a comma is either between fields or inside a string, where the name's test
    // fails.
    let fields = Some(fields).filter(|it| !it.contains(['(', '[', '{', '}']))?;
    fields
        .split(',')
        .map(|field| {
            let (name, value) = field.split_once(':')?;
            let name = name.trim().strip_prefix(['\'', '"'])?.strip_suffix(['\'', '"'])?;
            Some((name, value))
        })
        .collect()
}

/// Returns the text of a JSONPath field, unless it has a placeholder.
pub(super) fn json_path(node: &Node) -> Option<&str> {
    node.as_str().filter(|_| !is_computed(node))
}

fn without_strings(text: &str) -> String {
    let mut quote = None;
    let is_code = |letter: &char| {
        if let Some(open) = quote {
            quote = (open != *letter).then_some(open);
            false
        } else {
            quote = Some(*letter).filter(|it| ['\'', '"'].contains(it));
            quote.is_none()
        }
    };
    text.chars().filter(is_code).collect()
}

/// Adds the references whose absence certainly raises an error. Many JSONata operators accept a
/// missing operand, and a JSONPath wildcard may select nothing, so those are left out.
pub(super) fn indispensable(node: &Node, is_jsonata: bool, all: &mut Vec<Reference>) {
    if let Some(text) = expression(node).filter(|_| is_jsonata) {
        let argument = |call: &&str| text.trim().strip_prefix(*call)?.strip_suffix(')');
        all.extend(reference(
            ["$string(", "$number("].iter().find_map(argument).unwrap_or(text),
            true,
        ));
    }
    node.as_sequence().unwrap_or_default().iter().for_each(|it| indispensable(it, is_jsonata, all));

    let definite = |text: &str| {
        let (reference, rest) = prefix(text.trim(), false)?;
        let is_indexed = rest.starts_with('[') && !rest.contains(['*', '?', ':', ',']);
        (rest.is_empty() || is_indexed).then_some(reference)
    };
    for entry in node.as_mapping().unwrap_or_default() {
        match json_path(&entry.value).filter(|_| !is_jsonata && entry.key.ends_with(".$")) {
            Some(call) if call.starts_with("States.") => {
                all.extend(without_strings(call).split(['(', ',', ')']).filter_map(definite));
            }
            Some(path) => all.extend(definite(path)),
            None => indispensable(&entry.value, is_jsonata, all),
        }
    }
}

/// Adds the references without which a payload template or a JSONata value cannot do its work.
pub(super) fn required(node: &Node, is_jsonata: bool, all: &mut Vec<Reference>) {
    if let Some(text) = expression(node).filter(|_| is_jsonata) {
        let text = &without_strings(text);
        // Such an expression may deal with a missing value, or define a variable of its own.
        if !["$exists", "?", ":=", "function", "$merge"].iter().any(|it| text.contains(it)) {
            all.extend(references(text, true));
        }
    }

    node.as_sequence().unwrap_or_default().iter().for_each(|it| required(it, is_jsonata, all));
    for entry in node.as_mapping().unwrap_or_default() {
        match json_path(&entry.value).filter(|_| !is_jsonata && entry.key.ends_with(".$")) {
            Some(text) => all.extend(references(text, false)),
            None => required(&entry.value, is_jsonata, all),
        }
    }
}

/// Adds every reference anywhere in a state, except in the states inside it and in the paths that
/// it writes.
pub(super) fn mentioned(node: &Node, is_jsonata: bool, all: &mut Vec<Reference>) {
    all.extend(node.as_str().into_iter().flat_map(|it| references(it, is_jsonata)));
    node.as_sequence().unwrap_or_default().iter().for_each(|it| mentioned(it, is_jsonata, all));
    for entry in node.as_mapping().unwrap_or_default() {
        if !["ResultPath", "ResultSelector", "Branches", "ItemProcessor", "Iterator", "Comment"]
            .contains(&&*entry.key)
        {
            mentioned(&entry.value, is_jsonata, all);
        }
    }
}
