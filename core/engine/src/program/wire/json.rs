//! The canonical form of JSON values, their limits, and their display in diagrams.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use serde_json::{Map, Value};

/// The maximum size of a state, message body or record, in bytes of canonical JSON.
const MAX_BYTES: usize = 8 * 1024;
const MAX_DEPTH: usize = 16;

/// Formats a value without spaces, with the keys of objects sorted, and with each `$set` sorted and
/// free of duplicates.
pub fn canonical(value: &Value) -> String {
    let mut text = String::new();
    push_canonical(&mut text, value);
    text
}

fn push_canonical(text: &mut String, value: &Value) {
    if let Some(members) = set(value) {
        let mut members: Vec<String> = members.iter().map(canonical).collect();
        members.sort_unstable();
        members.dedup();
        return text.extend([r#"{"$set":["#, &members.join(","), "]}"]);
    }

    let separator = |index| if index == 0 { "" } else { "," };
    match value {
        Value::Array(items) => {
            text.push('[');
            for (index, item) in items.iter().enumerate() {
                text.push_str(separator(index));
                push_canonical(text, item);
            }
            text.push(']');
        }
        Value::Object(fields) => {
            text.push('{');
            for (index, (key, field)) in sorted(fields).into_iter().enumerate() {
                text.push_str(separator(index));
                push_string(text, key);
                text.push(':');
                push_canonical(text, field);
            }
            text.push('}');
        }
        Value::String(string) => push_string(text, string),
        scalar => text.push_str(&scalar.to_string()),
    }
}

fn push_string(text: &mut String, string: &str) {
    if string.bytes().any(|byte| matches!(byte, ..b' ' | b'"' | b'\\')) {
        text.push_str(&Value::from(string).to_string());
    } else {
        text.extend(["\"", string, "\""]);
    }
}

/// Returns the fields in the order of their keys, even if another crate enables
/// `serde_json/preserve_order`.
pub(super) fn sorted(fields: &Map<String, Value>) -> Vec<(&String, &Value)> {
    let mut fields: Vec<_> = fields.iter().collect();
    fields.sort_unstable_by_key(|(key, _)| *key);
    fields
}

/// Returns the members of `{"$set":[…]}`.
pub(super) fn set(value: &Value) -> Option<&Vec<Value>> {
    tagged(value, "$set")
}

fn tagged<'a>(value: &'a Value, tag: &str) -> Option<&'a Vec<Value>> {
    value.as_object().filter(|fields| fields.len() == 1)?.get(tag)?.as_array()
}

/// Returns the canonical form of a state, body or record if it is within the limits. `subject`
/// names the value in an error.
pub(super) fn limited(value: &Value, subject: &str) -> Result<String, String> {
    check(value, MAX_DEPTH).map_err(|problem| format!("{subject} {problem}."))?;
    let text = canonical(value);
    if text.len() > MAX_BYTES {
        return Err(format!("{subject} has {} bytes, but the limit is {MAX_BYTES}.", text.len()));
    }
    Ok(text)
}

fn check(value: &Value, depth: usize) -> Result<(), String> {
    match value {
        Value::Number(number) if number.is_f64() => {
            Err(format!("contains {number}, but only integers are allowed"))
        }
        Value::Array(_) | Value::Object(_) if depth == 0 => {
            Err(format!("is nested more than {MAX_DEPTH} levels deep"))
        }
        Value::Array(items) => items.iter().try_for_each(|item| check(item, depth - 1)),
        Value::Object(fields) => fields.values().try_for_each(|item| check(item, depth - 1)),
        _ => Ok(()),
    }
}

/// Formats a value for a reader, without quotation marks or the tags that kits use for sets, tuples
/// and maps.
pub(super) fn display(value: &Value) -> String {
    let joined = |items: &[Value]| items.iter().map(display).collect::<Vec<_>>().join(", ");
    let entry = |entry: &Value| match entry.as_array().map(Vec::as_slice) {
        Some([key, value]) => format!("{}: {}", display(key), display(value)),
        _ => display(entry),
    };

    if let Some(members) = set(value) {
        return format!("{{{}}}", joined(members));
    }
    if let Some(items) = tagged(value, "$tuple") {
        return format!("({})", joined(items));
    }

    let pairs = tagged(value, "$map").or_else(|| tagged(value, "$object"));
    let entries: Vec<String> = match (value, pairs) {
        (_, Some(entries)) => entries.iter().map(entry).collect(),
        (Value::Object(fields), _) => {
            let field = |(key, value)| format!("{key}: {}", display(value));
            sorted(fields).into_iter().map(field).collect()
        }
        (Value::Array(items), _) => return format!("[{}]", joined(items)),
        (Value::String(text), _) => return text.clone(),
        (scalar, _) => return scalar.to_string(),
    };
    format!("{{{}}}", entries.join(", "))
}

/// Returns at most `length` characters of a program's text, on one line.
pub(super) fn shortened(text: &str, length: usize) -> String {
    let words = text.split(|it: char| it.is_control() || it.is_whitespace());
    let line = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
    if line.chars().count() <= length {
        return line;
    }
    line.chars().take(length - 1).chain(['…']).collect()
}

/// Formats a value for an error message.
pub(super) fn quoted(value: &Value) -> String {
    format!("`{}`", shortened(&value.as_str().map_or_else(|| canonical(value), Into::into), 60))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_canonical_form_escapes_strings_and_keys_as_serde_does() {
        for letter in ('\0'..='\u{a0}').chain(['\u{2028}', '\u{1f600}']) {
            let value = json!({ format!("a{letter}"): [format!("{letter}b"), -1, null, {}, []] });
            assert_eq!(canonical(&value), value.to_string());
        }
    }

    #[test]
    fn the_canonical_form_sorts_only_sets() {
        let value = json!({ "b": { "$set": [2, "x", { "$set": [] }, 2] }, "a": { "$set": [2, 1], "c": 0 } });
        let expected = r#"{"a":{"$set":[2,1],"c":0},"b":{"$set":["x",2,{"$set":[]}]}}"#;
        assert_eq!(canonical(&value), expected);
    }
}
