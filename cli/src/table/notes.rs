//! The exceptions and bounds below the fault matrix. Each sentence is printed once, followed by its
//! cells.

use std::fmt::Write;

use coordinator_engine::explore::fault_matrix::FaultClass;
use coordinator_explain::report::CellReport;

use super::Entry;

/// Formats the exceptions and bounds of all cells.
pub(super) fn text(entries: &[Entry]) -> String {
    let exceptions = entries.iter().filter_map(|it| Some((it.exception?, &it.cell)));
    let bounds =
        entries.iter().flat_map(|it| it.bounds.iter().map(|bound| (bound.as_str(), &it.cell)));
    section("Exceptions (*):", exceptions) + &section("Bounds:", bounds)
}

fn section<'a>(title: &str, notes: impl Iterator<Item = (&'a str, &'a CellReport)>) -> String {
    let notes = grouped(notes);
    let mut text = if notes.is_empty() { String::new() } else { format!("\n{title}\n") };
    for (sentence, cells) in notes {
        let _ = writeln!(text, "  {sentence}");
        let rows = grouped(cells.iter().map(|it| (it.protocol.as_str(), it.class.as_str())));
        for (classes, protocols) in grouped(rows.into_iter().map(|(row, classes)| (classes, row))) {
            let is_whole_row = classes.len() == FaultClass::ALL.len();
            let classes = if is_whole_row { "every class".into() } else { classes.join(", ") };
            let _ = writeln!(text, "    {classes}: {}", protocols.join(", "));
        }
    }
    text
}

/// Collects the values of each key, keeping the keys in order of first appearance.
fn grouped<K: PartialEq, V>(pairs: impl Iterator<Item = (K, V)>) -> Vec<(K, Vec<V>)> {
    let mut groups: Vec<(K, Vec<V>)> = Vec::new();
    for (key, value) in pairs {
        match groups.iter_mut().find(|group| group.0 == key) {
            Some((_, values)) => values.push(value),
            None => groups.push((key, vec![value])),
        }
    }
    groups
}
