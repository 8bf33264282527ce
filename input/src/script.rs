//! Recognises the script of a key-value store.

/// Returns whether a text has a transaction, and otherwise only declarations and an order.
pub(crate) fn is_script(text: &str) -> bool {
    // The reader rejects comments with an error of its own, so they are ignored here.
    let is_part = |part: &&str| !part.is_empty() && !part.starts_with(['#', '/', '-']);
    let mut parts = text.split([';', '\n']).map(str::trim).filter(is_part);
    parts.clone().any(is_transaction)
        && parts.all(|part| is_transaction(part) || is_setting(part) || label(part).is_some())
}

fn is_transaction(part: &str) -> bool {
    let operations = label(part).unwrap_or(part);
    let first = operations.split_once('(').map(|(name, _)| name.trim());
    matches!(first, Some("r" | "R" | "w" | "W"))
}

/// Returns the text after a label such as `T1:`.
fn label(part: &str) -> Option<&str> {
    let (name, rest) = part.split_once(':')?;
    name.trim_end().strip_prefix(['T', 't'])?.parse::<u8>().is_ok().then_some(rest)
}

fn is_setting(part: &str) -> bool {
    let is_name = |name: &str| name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_');
    part.split_once('=').is_some_and(|(name, _)| is_name(name.trim_end()))
        || part.split_once(':').is_some_and(|(key, _)| key.trim_end().eq_ignore_ascii_case("order"))
}
