//! The details of the selected cell of the fault matrix: its run, bounds and exception.

use coordinator_explain::report::CellReport;
use coordinator_worker::messages::request;
use yew::prelude::*;

use super::{
    cell::{EXCEPTION, report, sign},
    name,
};
use crate::{
    hooks::use_fault_matrix::FaultMatrixHandle,
    pages::check::witness::open_in_play,
    run::{
        model::{fault_matrix::FaultMatrix, job::JobState, labels},
        store::Dispatch,
    },
};

/// Renders the details of the cell at index `place`.
pub(super) fn detail(
    matrix: &FaultMatrixHandle,
    place: usize,
    close: &Callback<()>,
    dispatch: &Dispatch,
) -> Html {
    let (row, class) = FaultMatrix::place(place);
    let report = report(&matrix.table, place);
    let words = report.as_ref().map_or("not checked", |report| sign(report).words);

    let is_busy = matrix.table.running;
    let rerun = {
        let matrix = matrix.clone();
        Callback::from(move |_: MouseEvent| {
            if !is_busy {
                matrix.start_one(place);
            }
        })
    };
    let onkeydown = {
        let close = close.clone();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                close.emit(());
            }
        })
    };

    html! {
        <section class="table-detail" aria-label="Selected cell" tabindex="-1" {onkeydown}>
            <h2>{ format!("{} under {}: {words}", name(row), class.name()) }</h2>
            <div class="actions">
                if let Some(link) = report.as_ref().and_then(|report| report.link.as_ref()) {
                    <button type="button" class="primary" onclick={open_in_play(link, dispatch)}>{ "Open in Play" }</button>
                }
                // A disabled button would lose the focus.
                <button type="button" aria-disabled={is_busy.to_string()} onclick={rerun}>{ "Check this cell" }</button>
                <button type="button" onclick={close.reform(|_| ())}>{ "Close" }</button>
            </div>
            <div class="cell-facts">
                if let Some(why) = report.as_ref().and_then(|report| report.why.as_ref()) {
                    <p><b>{ "Example run: " }</b>{ why }</p>
                }
                if let Some(exception) = class.exception(row) {
                    <p><b>{ format!("{EXCEPTION} Exception: ") }</b>{ exception }</p>
                }
                <p><b>{ "Fault class: " }</b>{ class.about() }</p>
                if let Some(bounds) = report.as_ref().and_then(|report| bounds(report, place)) {
                    <p><b>{ "Bounds: " }</b>{ bounds }</p>
                }
                <p class="covered">{ source(&matrix.table.cells[place], report.as_ref()) }</p>
            </div>
        </section>
    }
}

/// Describes the bounds of a result, or returns `None` if its run is all the evidence needed.
fn bounds(report: &CellReport, place: usize) -> Option<String> {
    let (row, class) = FaultMatrix::place(place);
    let mut sentences = report.bounds(row, class);
    sentences.extend(row.extent.restriction().map(String::from));
    if report.limited {
        sentences.push("The search reached a limit, so it may have missed a problem.".into());
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Describes where the result comes from, or the progress of its check.
fn source(filled: &JobState<request::Cell>, report: Option<&CellReport>) -> String {
    let states = labels::grouped(report.map_or(0, |report| report.states));
    match filled {
        JobState::Idle => format!("Computed in advance from {states} states."),
        JobState::Running(_) => {
            format!("Checking again: {} states…", labels::grouped(filled.states()))
        }
        JobState::Done(_) => format!("Checked in this tab: {states} states."),
        JobState::Failed(why) => {
            format!(
                "The result above was computed in advance. The check in this tab failed: {why}."
            )
        }
    }
}
