//! The homework drafts and answers that wait, because the user has another one open.
//!
//! Each is a line of a list. The lines that can replace each other begin with the same prefix.

use super::{keys::Key, storage};

/// Returns whether a list has a line with this prefix.
pub(crate) fn has_any(list: Key<'_>, prefix: &str) -> bool {
    storage::read(list).is_some_and(|lines| lines.lines().any(|line| line.starts_with(prefix)))
}

/// Adds a line, unless the list has it. Returns whether the list has it now. The browser's quota
/// limits the list.
pub(crate) fn add(list: Key<'_>, line: &str) -> bool {
    let lines = storage::read(list).unwrap_or_default();
    let others = lines.lines().filter(|other| *other != line);
    storage::keep(list, &others.chain([line]).flat_map(|it| [it, "\n"]).collect::<String>())
}

/// Takes the value that has waited longest, and sets `open` aside in its place. Returns `None` if
/// there is no such value, or no room for `open`.
pub(crate) fn exchange(list: Key<'_>, prefix: &str, open: Option<&str>) -> Option<String> {
    let (next, rest) = exchanged(&storage::read(list)?, prefix, open)?;
    if rest.is_empty() {
        storage::forget(list);
        return Some(next);
    }
    storage::keep(list, &rest).then_some(next)
}

/// Returns the value that [`exchange`] takes, and the new list.
fn exchanged(lines: &str, prefix: &str, open: Option<&str>) -> Option<(String, String)> {
    let next = lines.lines().find_map(|line| line.strip_prefix(prefix))?;
    let open = open.map(|value| format!("{prefix}{value}"));
    let others = lines.lines().filter(|line| line.strip_prefix(prefix) != Some(next));
    let rest = others.chain(open.as_deref()).flat_map(|line| [line, "\n"]).collect();
    Some((next.into(), rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn switching_reaches_every_value_of_a_prefix_and_deleting_drops_only_the_open_one() {
        let (mut open, mut lines) = ("mine".to_owned(), "#1 a\n#12 other\n#1 b".to_owned());
        for expected in ["a", "b", "mine"] {
            (open, lines) = exchanged(&lines, "#1 ", Some(&open)).unwrap();
            assert_eq!(open, expected);
        }
        assert_eq!(exchanged(&lines, "#1 ", None), Some(("a".into(), "#12 other\n#1 b\n".into())));
        assert_eq!(exchanged(&lines, "#2 ", Some("mine")), None);
    }
}
