//! Requests to check a service design.

use coordinator_core::design::{DesignReport, check};

use crate::messages::Reply;

/// The report, or the line and message of an error.
pub type Answer = Result<DesignReport, (u32, String)>;

/// Answers a [`Request::Design`](crate::messages::Request::Design).
pub(crate) fn answer(source: &str) -> Result<Reply, String> {
    let answer: Answer = check(source).map_err(|errors| {
        let first = errors.into_iter().next().expect("a failure has an error");
        (first.span.at.line, first.message)
    });

    let json = serde_json::to_string(&answer).map_err(|error| error.to_string())?;
    Ok(Reply::Design { json })
}
