//! Warns about a `Comment` that a state machine gives twice, which does not affect its behaviour.

use super::Node;
use crate::Error;

/// The key that Step Functions and Seata ignore.
pub(crate) const KEY: &str = "Comment";
/// The keys that mark a state machine, a state or a rule. Elsewhere, `Comment` may be a name.
pub(crate) const OWNERS: [&str; 5] = ["States", "Type", "Next", "ErrorEquals", "Exceptions"];
/// The maximum number of warnings for a state machine.
const MAX_WARNINGS: usize = 20;

/// Returns a warning for each repetition in a definition.
pub(crate) fn repetitions(definition: &Node) -> Vec<Error> {
    let mut warnings = Vec::new();
    let mut pending = vec![definition];
    while let Some(node) = pending.pop() {
        let mut comments = node.entries().iter().filter(|entry| entry.key == KEY);
        if let Some(first) = comments.next() {
            let line = first.line;
            let message = format!("`{KEY}` is already on line {line}: remove one of the two");
            warnings.extend(comments.map(|repeated| repeated.error(&message)));
        }
        pending.extend(node.children());
    }

    warnings.sort_by_key(|warning| (warning.line, warning.column));
    warnings.dedup();
    warnings.truncate(MAX_WARNINGS);
    warnings
}
