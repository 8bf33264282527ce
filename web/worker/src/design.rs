//! Requests to check a service design.

use coordinator_explain::design::{DesignProgress, DesignReport, SearchLimits, check_with};
use coordinator_lab::Diagnostic;

use crate::{
    job_queue::PROGRESS_MS,
    messages::{Figures, Reply},
};

/// The report, or the line and message of an error.
pub type Answer = Result<DesignReport, (u32, String)>;

/// Returns the last reply to a [`Request::Design`](crate::messages::Request::Design), and passes
/// the earlier ones to `post`. `now` returns the time in milliseconds.
pub fn answer(source: &str, now: impl Fn() -> f64, mut post: impl FnMut(Reply)) -> Reply {
    let mut told = now();
    let mut on_progress = |progress: DesignProgress<'_>| match progress {
        DesignProgress::Search(size) if now() - told >= PROGRESS_MS => {
            told = now();
            post(Reply::Progress(Figures::of_states(size.states as u64)));
        }
        DesignProgress::PassesAsWritten(report) => {
            if let Ok(json) = serde_json::to_string(report) {
                post(Reply::PassesAsWritten { json });
            }
        }
        DesignProgress::Search(_) => {}
    };

    let answer: Answer =
        check_with(source, SearchLimits::default(), &mut on_progress).map_err(first_error);
    serde_json::to_string(&answer)
        .map_or_else(|error| Reply::Failed(error.to_string()), |json| Reply::Design { json })
}

fn first_error(errors: Vec<Diagnostic>) -> (u32, String) {
    let first = errors.into_iter().next().expect("a failure has an error");
    (first.span.at.line, first.message)
}
