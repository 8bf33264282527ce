//! The everyday words for pages and sections, from `phrases.txt`.

use coordinator_learn::directory::Entry;

/// Returns each line of the file as a target and its phrases.
pub(crate) fn all() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = include_str!("phrases.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(" | "))
}

/// Returns the name by which the file refers to an entry.
pub(crate) fn target(entry: &Entry) -> String {
    entry.address.trim_start_matches("learn/").trim_end_matches("#answer").replace(".html", "")
}

/// Returns the phrases of an entry, separated by semicolons.
pub(super) fn of(entry: &Entry) -> Option<&'static str> {
    let wanted = target(entry);
    all().find(|(target, _)| *target == wanted).map(|(_, phrases)| phrases)
}
