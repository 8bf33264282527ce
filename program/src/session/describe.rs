//! Describes requests and replies in error messages.

use serde_json::Value;

/// Returns the start of a program's text, on one line.
pub(super) fn excerpt(text: &str, length: usize) -> String {
    let text = text.trim();
    let shown = text.chars().take(length).map(|it| if it.is_control() { ' ' } else { it });
    shown.chain(text.chars().nth(length).map(|_| '…')).collect()
}

/// Describes a request as a clause, such as "p1 in READY received COMMIT from C".
pub(super) fn situation(request: &str) -> String {
    let request: Value = serde_json::from_str(request).unwrap_or_default();
    let text = |value: &Value| excerpt(value.as_str().unwrap_or("?"), 40);
    let input = &request["input"];

    let event = if let Some(log) = input["boot"].as_array() {
        match log.last() {
            Some(last) => format!("restarted with `{}` as its last record", text(&last["type"])),
            None => "booted with an empty log".into(),
        }
    } else if let Some(src) = input.get("src") {
        format!("received {} from {}", text(&input["body"]["type"]), text(src))
    } else if let Some(timer) = input.get("timeout") {
        format!("timed out on its timer `{}`", text(timer))
    } else if let Some(work) = input.get("finished") {
        format!("finished `{}` with `{}`", text(work), text(&input["outcome"]))
    } else {
        "started".into()
    };

    // Serde writes a variant with data as an object whose only key is its name.
    let name = |state: &Value| match state.as_object().and_then(|it| it.keys().next()) {
        Some(variant) => excerpt(variant, 40),
        None => text(state),
    };
    let state = request["state"].get("state").map(|state| format!(" in {}", name(state)));
    format!("{}{} {event}", text(&request["node"]), state.unwrap_or_default())
}
