//! A cell of the fault matrix.
//!
//! Only this module refers to the stored results, which keeps them out of the first load.

use coordinator_explain::report::CellReport;
use yew::prelude::*;

use crate::{
    run::model::{fault_matrix::FaultMatrix, job::JobState},
    widgets::controls::icon::{Icon, icon},
};

/// The mark of a cell whose searches or result need an explanation.
pub(super) const EXCEPTION: &str = "*";
/// The mark of a cell whose result was computed in this tab.
pub(super) const CHECKED_HERE: &str = "•";

/// Returns the result that was computed in this tab, or else the stored one.
pub(super) fn report(table: &FaultMatrix, place: usize) -> Option<CellReport> {
    let (row, class) = FaultMatrix::place(place);
    table.cells[place].output().cloned().or_else(|| CellReport::stored(row, class))
}

/// Renders a cell as a button that shows or hides its details.
pub(super) fn cell(
    table: &FaultMatrix,
    place: usize,
    is_chosen: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    let (row, class) = FaultMatrix::place(place);
    let filled = &table.cells[place];
    let report = report(table, place);

    let pending =
        |class, shape, words: &'static str| Sign { class, shape, short: words.into(), words };
    let (sign, source) = match (filled, &report) {
        (JobState::Running(_), _) => (pending("unchecked", Icon::Open, "checking…"), ""),
        (JobState::Failed(_), _) => (pending("failed", Icon::Warning, "check failed"), ""),
        (_, None) => (pending("unchecked", Icon::Open, "not checked"), ""),
        (JobState::Done(_), Some(report)) => (sign(report), "; checked in this tab"),
        (JobState::Idle, Some(report)) => (sign(report), "; computed in advance"),
    };

    let is_odd = report.is_some_and(|report| !report.as_published);
    let has_exception = class.exception(row).is_some();
    let odd = if is_odd { ", differs from the published result" } else { "" };
    let exception = if has_exception { "; has an exception" } else { "" };
    let label =
        format!("{}{odd}: {} under {}{source}{exception}", sign.words, row.variant, class.name());

    let marks = [
        (is_odd, "≠"),
        (has_exception, EXCEPTION),
        (matches!(filled, JobState::Done(_)), CHECKED_HERE),
    ];
    let marks: Vec<&str> =
        marks.into_iter().filter_map(|(applies, mark)| applies.then_some(mark)).collect();

    html! {
        <td key={place} class={is_chosen.then_some("chosen")}>
            <button type="button" class={classes!("sign", sign.class)} {onclick}
                aria-pressed={is_chosen.to_string()} title={label.clone()} aria-label={label}>
                { icon(sign.shape) }
                <span>{ sign.short }</span>
                if !marks.is_empty() {
                    <b>{ marks.join(" ") }</b>
                }
            </button>
        </td>
    }
}

/// How a result is shown.
pub(super) struct Sign {
    class: &'static str,
    shape: Icon,
    /// The cell's label. It omits "safe" when the blocking result is known.
    short: String,
    pub(super) words: &'static str,
}

pub(super) fn sign(cell: &CellReport) -> Sign {
    let (class, shape, short, words) = match (cell.safe, cell.blocking) {
        (None, Some(true)) => ("blocking", Icon::Lock, "blocking", "blocking; safety inconclusive"),
        (None, _) => ("unknown", Icon::Open, "", "inconclusive"),
        (Some(true), Some(false)) => ("safe", Icon::Check, "non-blocking", "safe, non-blocking"),
        (Some(true), Some(true)) => ("blocking", Icon::Lock, "blocking", "safe, blocking"),
        (Some(true), None) => ("unchecked", Icon::Check, "safe", "safe; blocking not checked"),
        (Some(false), Some(false)) => ("unsafe", Icon::Cross, "unsafe", "unsafe, non-blocking"),
        (Some(false), Some(true)) => ("unsafe", Icon::Cross, "unsafe", "unsafe, blocking"),
        (Some(false), None) => ("unsafe", Icon::Cross, "unsafe", "unsafe"),
    };
    let limited = if cell.limited { "?" } else { "" };
    Sign { class, shape, short: format!("{short}{limited}"), words }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn result(safe: Option<bool>, blocking: Option<bool>, limited: bool) -> CellReport {
        CellReport {
            protocol: "2pc".into(),
            class: "F0".into(),
            safe,
            blocking,
            limited,
            as_published: true,
            states: 9,
            why: None,
            faults: vec![],
            link: None,
        }
    }

    #[test]
    fn what_a_limit_ended_is_shown_as_inconclusive() {
        let cell = |safe, blocking, limited| sign(&result(safe, blocking, limited)).short;
        assert_eq!(cell(Some(true), Some(false), false), "non-blocking");
        assert_eq!(cell(None, None, true), "?");
        assert_eq!(cell(None, Some(true), true), "blocking?");
        assert_eq!(cell(Some(false), None, true), "unsafe?");
        assert_eq!(cell(Some(true), None, false), "safe");
    }

    #[test]
    fn every_cell_has_a_stored_result_until_it_is_checked_again() {
        let mut table = FaultMatrix::default();
        assert!((0..table.cells.len()).all(|place| report(&table, place).is_some()));
        let rerun = result(None, None, true);
        table.cells[0] = JobState::Done(rerun.clone());
        assert_eq!(report(&table, 0), Some(rerun));
    }
}
