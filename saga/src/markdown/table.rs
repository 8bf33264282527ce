//! Writes the failure table, and the points that only the user can check.

use super::{
    escape::{prose, text},
    line, list,
};
use crate::table::{Column, FailureTable, Harm, ManualCheck, Row};

/// The number of effects beyond which they share one column, so that the table fits a page.
const MAX_COLUMNS: usize = 5;

pub(super) fn failures(table: &FailureTable) -> Vec<String> {
    let is_wide = table.columns.len() > MAX_COLUMNS;
    let effects =
        if is_wide { vec!["Effects".into()] } else { table.columns.iter().map(head).collect() };
    let rule = vec!["---".into(); effects.len()];

    let mut lines = vec![
        join("If this happens", &effects, "The caller gets", "Result"),
        join("---", &rule, "---", "---"),
    ];
    for row in &table.rows {
        let title = text(&row.title) + &line(row.line);
        let caller = text(&row.caller.label) + &line(row.caller.line);
        let harm = emphasis(row.harm.label(), row.harm == Harm::Harmful);
        lines.push(join(&title, &cells(table, row, is_wide), &caller, &harm));
    }

    let notes = table.notes().into_iter().map(|note| format!("{}.", text(&note)));
    (!table.rows.is_empty()).then(|| lines.join("\n")).into_iter().chain(notes).collect()
}

fn join(title: &str, effects: &[String], caller: &str, harm: &str) -> String {
    let cells = [title].into_iter().chain(effects.iter().map(String::as_str)).chain([caller, harm]);
    format!("| {} |", cells.collect::<Vec<_>>().join(" | "))
}

fn head(column: &Column) -> String {
    let undo = column
        .undo
        .as_ref()
        .map_or_else(|| "no undo".into(), |undo| format!("undo: {}", text(undo)));
    format!("{} ({undo})", text(&column.title))
}

fn cells(table: &FailureTable, row: &Row, is_wide: bool) -> Vec<String> {
    if !is_wide {
        return row
            .cells
            .iter()
            .map(|cell| emphasis(&cell.label, cell.kind.is_notable()))
            .collect();
    }
    let effects = table.effects(row);
    vec![if effects.is_empty() { "none".into() } else { text(&effects.join(". ")) }]
}

fn emphasis(label: &str, is_strong: bool) -> String {
    if is_strong { format!("**{}**", text(label)) } else { text(label) }
}

pub(super) fn manual_checks(checks: &[ManualCheck]) -> Vec<String> {
    list(checks.iter().map(|check| {
        let harm =
            if check.harm.is_empty() { String::new() } else { format!(" {}.", prose(&check.harm)) };
        let place = check.file.as_ref().map_or_else(
            || line(check.line),
            |file| format!(" ({}, line {})", text(file), check.line),
        );
        format!("{}{place}.{harm}", prose(&check.fact))
    }))
}
