//! The text of the failure table, and of the points that only the user can check.

use coordinator_saga::{
    Code, MachineReview,
    table::{FailureTable, FindingIndex, Harm, ManualCheck, Row},
};

use super::{Paragraph, Text, count, section};

/// The number of rows that are shown.
const MAX_ROWS: usize = 8;
/// The number of requirements that are restated beside the verdict. All of them follow in a section
/// of their own.
const MAX_CHECKS: usize = 3;

/// Lists the rows one below the other, because a terminal has no room for a column for each effect.
pub(super) fn table(table: &FailureTable) -> Paragraph {
    let (shown, folded) = table.rows.split_at(table.rows.len().min(MAX_ROWS));
    let mut lines: Vec<String> = shown.iter().flat_map(|own| row(table, own)).collect();

    if !folded.is_empty() {
        let more = count(folded.len(), "more case", "more cases");
        lines.push(format!("  {more} (--json has all): {}.", tally(folded)));
    }
    lines.extend(table.notes().iter().map(|note| format!("  {note}.")));

    section(&format!("After each failure ({} tried):", table.tried), lines)
}

/// Counts the rows of each kind, instead of listing them.
pub(super) fn totals(table: &FailureTable) -> Paragraph {
    let cases = count(table.rows.len(), "case", "cases");
    let first = format!("The failure table has {cases}: {}.", tally(&table.rows));
    let notes = table.notes().into_iter().map(|note| format!("  {note}."));
    (!table.rows.is_empty()).then_some(first).into_iter().chain(notes).collect()
}

fn tally(rows: &[Row]) -> String {
    let harms = [Harm::Harmful, Harm::Uncertain, Harm::LeftToPerson, Harm::Accepted, Harm::Clean];
    let parts = harms.into_iter().filter_map(|harm| {
        let number = rows.iter().filter(|row| row.harm == harm).count();
        (number > 0).then(|| format!("{number} {}", harm.label()))
    });
    parts.collect::<Vec<_>>().join(", ")
}

fn row(table: &FailureTable, row: &Row) -> Paragraph {
    let line = |line: u32| if line == 0 { String::new() } else { format!(" (line {line})") };
    let harm = match row.finding {
        Some(FindingIndex::Defect(index)) => format!("harmful, see defect {}", index + 1),
        _ => row.harm.label().into(),
    };

    let mut details = table.effects(row);
    details.push(format!("the caller gets {}{}", row.caller.label, line(row.caller.line)));
    let title = format!("  {}{}: {harm}", row.title, line(row.line));
    [title].into_iter().chain(details.iter().map(|detail| format!("      {detail}"))).collect()
}

impl Text<'_> {
    /// Lists the worst requirements, and every caution.
    pub(super) fn manual_checks(&self, review: &MachineReview) -> Paragraph {
        let mut lines = Vec::new();
        let mut requirements = 0;
        for check in &review.manual_checks {
            requirements += usize::from(check.requirement.is_some());
            if check.requirement.is_none() || requirements <= MAX_CHECKS {
                lines.push(self.manual_check(check));
            }
        }

        let more = requirements.saturating_sub(MAX_CHECKS);
        lines.extend((more > 0).then(|| format!("  The requirements below have {more} more.")));
        section(&format!("{}:", ManualCheck::HEADING), lines)
    }

    /// Lists every caution, without the requirements.
    pub(super) fn cautions(&self, review: &MachineReview) -> Paragraph {
        let cautions = review.manual_checks.iter().filter(|check| check.requirement.is_none());
        let lines = cautions.map(|check| self.manual_check(check));
        section(&format!("{}:", ManualCheck::HEADING), lines)
    }

    fn manual_check(&self, check: &ManualCheck) -> String {
        let ManualCheck { fact, harm, line, file, requirement } = check;
        let harm = if harm.is_empty() { String::new() } else { format!(" {harm}.") };
        let label = if requirement.is_none() { "caution: " } else { "" };
        let place = file.as_ref().map_or_else(
            || self.place(*line),
            |file| format!("{}:{line}", Code::beside(self.file, file)),
        );
        format!("  {place}: {label}{fact}.{harm}")
    }
}
