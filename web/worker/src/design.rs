//! Requests to check a service design.

use coordinator_explain::design::{DesignProgress, DesignReport, SearchLimits, check_with};
use coordinator_lab::Diagnostic;

use crate::{
    job_queue::PROGRESS_MS,
    messages::{Figures, Json, Reply, request::Design},
};

/// The report, or the line and message of an error.
pub type Answer = Result<DesignReport, (u32, String)>;

/// Returns the last reply to a request to check a design, and passes
/// the earlier ones to `post`. `now` returns the time in milliseconds.
pub fn answer(
    source: &str,
    now: impl Fn() -> f64,
    mut post: impl FnMut(Reply<Design>),
) -> Reply<Design> {
    let mut told = now();
    let mut on_progress = |progress: DesignProgress<'_>| match progress {
        DesignProgress::Search(size) if now() - told >= PROGRESS_MS => {
            told = now();
            post(Reply::Progress(Figures::of_states(size.states as u64)));
        }
        DesignProgress::PassesAsWritten(report) => post(Reply::Partial(Json(report.clone()))),
        DesignProgress::Search(_) => {}
    };

    let answer = check_with(source, SearchLimits::default(), &mut on_progress);
    Reply::Done(Json(answer.map_err(first_error)))
}

fn first_error(errors: Vec<Diagnostic>) -> (u32, String) {
    let first = errors.into_iter().next().expect("a failure has an error");
    (first.span.at.line, first.message)
}
