//! Compares JSON with recorded JSON, allowing additions.

use serde_json::{Value, json};

/// Returns the path of the first part of `recorded` that `actual` lacks.
///
/// Objects may gain fields and arrays may gain elements, but the recorded elements must keep their order.
pub(crate) fn missing(recorded: &Value, actual: &Value) -> Option<String> {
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
        _ => (recorded != actual).then(|| format!(" is {actual}, but was {recorded}")),
    }
}

#[test]
fn only_additions_are_accepted() {
    let recorded = json!({"list": [1, 2], "none": null, "text": ""});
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
