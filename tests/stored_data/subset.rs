//! Compares JSON with recorded JSON, allowing additions.

use serde_json::{Value, json};

/// Returns the path of the first part of `recorded` that `actual` lacks.
///
/// Objects may gain fields and arrays may gain elements, but the recorded elements must keep their order.
/// `"<string>"` and `"<number>"` match any value of that type.
/// `{"<all>": [..]}` matches a value that matches each of the listed patterns.
pub(crate) fn missing(recorded: &Value, actual: &Value) -> Option<String> {
    if let Some(Value::Array(patterns)) = recorded.get("<all>") {
        return patterns.iter().find_map(|pattern| missing(pattern, actual));
    }

    match (recorded, actual) {
        (Value::Object(fields), Value::Object(actual)) => fields.iter().find_map(|(key, value)| {
            let Some(actual) = actual.get(key) else { return Some(format!(".{key} is missing")) };
            missing(value, actual).map(|rest| format!(".{key}{rest}"))
        }),
        (Value::Array(items), Value::Array(actual)) => {
            let mut rest = actual.iter();
            let lost = items.iter().find(|item| !rest.any(|it| missing(item, it).is_none()));
            lost.map(|item| format!(" lacks {item}"))
        }
        (_, Value::String(_)) if recorded == "<string>" => None,
        (_, Value::Number(_)) if recorded == "<number>" => None,
        _ => (recorded != actual).then(|| format!(" is {actual}, but was {recorded}")),
    }
}

#[test]
fn separate_patterns_let_fields_move_between_elements() {
    let recorded = json!({"<all>": [[{"when": "<string>"}], [{"times": "<number>"}]]});
    for kept in [json!([{"when": "", "times": 1}]), json!([{"times": 2}, {"when": ""}])] {
        assert_eq!(missing(&recorded, &kept), None);
    }
    for changed in [json!([{"when": ""}]), json!([{"when": "", "times": "1"}])] {
        assert!(missing(&recorded, &changed).is_some(), "{changed}");
    }
}

#[test]
fn only_additions_are_accepted() {
    let recorded = json!({"list": [1, 2], "none": null, "text": "<string>"});
    let extended = json!({"list": [1, 3, 2], "none": null, "text": "", "new": 1});
    assert_eq!(missing(&recorded, &extended), None);
    for changed in [
        json!({"list": [2, 1], "none": null, "text": ""}),
        json!({"list": [1, 2], "text": ""}),
        json!({"list": [1, 2], "none": null, "text": 1}),
    ] {
        assert!(missing(&recorded, &changed).is_some(), "{changed}");
    }
}
