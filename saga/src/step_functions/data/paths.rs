//! The syntax of paths, intrinsic functions and JSONata expressions, as far as they are evaluated.

use super::value::{Key, MAX_DEPTH, Value};
use crate::yaml::Node;

/// The length of the longest expression that is parsed, in bytes.
pub(super) const MAX_LENGTH: usize = 20_000;

/// The value at which a path starts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Root {
    /// `$` or `$states.input`.
    Input,
    /// An object with a field for each variable.
    Variables,
    /// `$states`, whose field `context` is `$$`.
    States,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Reference {
    pub(super) root: Root,
    pub(super) path: Vec<Key>,
}

/// Splits a text after the name at its start.
fn word(text: &str, is_jsonata: bool) -> (&str, &str) {
    let is_letter = |it: char| it.is_alphanumeric() || it == '_' || (it == '-' && !is_jsonata);
    text.split_at(text.find(|it| !is_letter(it)).unwrap_or(text.len()))
}

/// Parses the step at the start of the rest of a path.
fn key(text: &str, is_jsonata: bool) -> Option<(Key, &str)> {
    let dotted = text.strip_prefix('.');
    if let Some((name, rest)) = dotted.map(|it| word(it, is_jsonata)).filter(|it| !it.0.is_empty())
    {
        return Some((name.into(), rest));
    }
    if is_jsonata {
        let quoted = |quote| dotted?.strip_prefix(quote)?.split_once(quote);
        if let Some((name, rest)) = ['`', '"', '\''].into_iter().find_map(quoted) {
            return Some((name.into(), rest));
        }
        let (index, rest) = text.strip_prefix('[')?.split_once(']')?;
        return Some((Key::Index(index.parse().ok()?), rest));
    }
    if let Some(rest) = text.strip_prefix(".*") {
        return Some((Key::Any, rest));
    }

    let (inner, rest) = dotted.unwrap_or(text).strip_prefix('[')?.split_once(']')?;
    match (constant(inner), inner.parse()) {
        (Some(Value::Text(name)), _) => Some((Key::Name(name), rest)),
        (_, Ok(index)) => Some((Key::Index(index), rest)),
        _ if let Some(Ok(place @ 1..)) = inner.strip_prefix('-').map(str::parse) => {
            Some((Key::FromEnd(place), rest))
        }
        // A script or a union of names does not give a list.
        _ if inner.contains('[') || inner.starts_with(['(', '\'', '"']) => None,
        _ => Some((Key::Any, rest)),
    }
}

/// Parses the reference at the start of a text, and returns the rest too.
pub(super) fn prefix(text: &str, is_jsonata: bool) -> Option<(Reference, &str)> {
    let (head, mut rest) = match text.strip_prefix("$$") {
        Some(rest) if !is_jsonata => ("$", rest),
        _ => word(text.strip_prefix('$')?, is_jsonata),
    };
    if rest.starts_with(['(', '$', '{']) {
        return None;
    }

    let mut path = Vec::new();
    while path.len() <= MAX_DEPTH
        && let Some((next, tail)) = key(rest, is_jsonata)
    {
        path.push(next);
        rest = tail;
    }

    let (root, path) = match head {
        "" if is_jsonata => return None,
        "" => (Root::Input, path),
        "$" => (Root::States, [vec!["context".into()], path].concat()),
        "states" if path.first() == Some(&"input".into()) => (Root::Input, path.split_off(1)),
        "states" => (Root::States, path),
        _ => (Root::Variables, [vec![head.into()], path].concat()),
    };
    Some((Reference { root, path }, rest))
}

/// Parses a text that is one reference and nothing else.
pub(super) fn reference(text: &str, is_jsonata: bool) -> Option<Reference> {
    prefix(text.trim(), is_jsonata).filter(|(_, rest)| rest.is_empty()).map(|(it, _)| it)
}

/// Returns the characters outside string literals, with their offsets.
pub(super) fn code(text: &str) -> impl Iterator<Item = (usize, char)> {
    let (mut quote, mut is_escaped) = (None, false);
    text.char_indices().filter(move |&(_, letter)| {
        let Some(open) = quote else {
            quote = Some(letter).filter(|it| "'\"`".contains(*it));
            return quote.is_none();
        };
        quote = (is_escaped || letter != open).then_some(open);
        is_escaped = !is_escaped && letter == '\\';
        false
    })
}

/// Returns every reference in a path, an intrinsic function or an expression, with its text and the
/// text after it.
pub(super) fn references(
    text: &str,
    is_jsonata: bool,
) -> impl Iterator<Item = (Reference, &str, &str)> {
    let text = if text.len() > MAX_LENGTH { "" } else { text };
    let starts = code(text).filter(move |&(at, it)| it == '$' && !text[..at].ends_with('$'));
    starts.filter_map(move |(at, _)| {
        let (reference, rest) = prefix(&text[at..], is_jsonata)?;
        Some((reference, &text[at..text.len() - rest.len()], rest))
    })
}

/// Splits a text at the separators outside strings and brackets, unless it closes a bracket that it
/// has not opened.
pub(super) fn split(text: &str, separator: char) -> Option<Vec<&str>> {
    let (mut parts, mut start, mut depth) = (Vec::new(), 0, 0_usize);
    for (at, letter) in code(text) {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.checked_sub(1)?,
            _ if letter == separator && depth == 0 => {
                parts.push(text[start..at].trim());
                start = at + 1;
            }
            _ => {}
        }
    }
    parts.extend(Some(text[start..].trim()).filter(|it| !it.is_empty()));
    Some(parts)
}

/// Parses a text that is one call, array or object. Returns the text up to and including its opening
/// bracket, and its items.
pub(super) fn call(text: &str) -> Option<(&str, Vec<&str>)> {
    let (head, rest) = text.split_at(text.find(['(', '[', '{'])? + 1);
    Some((head, split(rest.strip_suffix([')', ']', '}'])?, ',')?))
}

/// Parses a string, a Boolean, a number or null.
pub(super) fn constant(text: &str) -> Option<Value> {
    let text = text.trim();
    let quoted = |quote| text.strip_circumfix(quote, quote);
    match quoted('\'').or_else(|| quoted('"')) {
        Some(inner) => (!inner.contains(['\'', '"', '\\'])).then(|| Value::Text(inner.into())),
        None if ["true", "false", "null"].contains(&text) => Some(Value::Literal(text.into())),
        None => {
            let number = text.parse::<f64>().ok().filter(|it| it.is_finite())?;
            Some(Value::Literal(number.to_string().into()))
        }
    }
}

/// Returns the JSONata expression in a value, without its delimiters and comments. A regular
/// expression becomes an empty string, because a quote in it would hide the reads after it.
pub(super) fn expression(node: &Node) -> Option<String> {
    let mut rest = node.as_str()?.trim().strip_circumfix("{%", "%}")?;
    let mut text = String::new();
    while let Some((at, _)) =
        code(rest).find(|(_, letter)| *letter == '/' && rest.len() <= MAX_LENGTH)
    {
        text.push_str(&rest[..at]);
        let tail = &rest[at + 1..];
        let skipped = if let Some(comment) = tail.strip_prefix('*') {
            comment.split_once("*/").map(|(_, after)| (" ", after))
        } else if text.trim_end().ends_with(['(', ',', '>', '=']) {
            // Where an operand is due, a slash starts a regular expression.
            let backslashes = |end: usize| end - tail[..end].trim_end_matches('\\').len();
            let end = tail.match_indices('/').find(|(end, _)| backslashes(*end).is_multiple_of(2));
            end.map(|(end, _)| ("''", &tail[end + 1..]))
        } else {
            None
        };

        let (replacement, after) = skipped.unwrap_or(("/", tail));
        text.push_str(replacement);
        rest = after;
    }
    Some(text + rest)
}

/// Returns an expression without the parentheses around all of it.
pub(super) fn bare(text: &str) -> &str {
    let layers = std::iter::successors(Some(text.trim()), |outer| match call(outer)? {
        ("(", items) if items.len() == 1 => Some(items[0]),
        _ => None,
    });
    layers.take(MAX_DEPTH).last().unwrap_or(text)
}

/// Returns whether a text seems to end inside a string, so that some of its reads may be hidden.
pub(super) fn has_open_string(text: &str) -> bool {
    code(&format!("{text} ")).all(|(at, _)| at < text.len())
}

/// Returns the path in the `ResultPath` of a state or a catcher.
pub(super) fn result_path(node: &Node) -> Option<Vec<Key>> {
    let Reference { root, path } = reference(node.str("ResultPath")?, false)?;
    (root == Root::Input && !path.contains(&Key::Any)).then_some(path)
}
