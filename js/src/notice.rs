//! Reports that a link was accepted although its checksum or step does not match its run.

use coordinator_engine::{scenario::Link, trace::Trace};
use serde::Serialize;

/// A result, with the notice that the site shows for the same link.
#[derive(Serialize)]
pub(crate) struct WithNotice<T> {
    #[serde(flatten)]
    result: T,
    #[serde(skip_serializing_if = "Option::is_none")]
    notice: Option<&'static str>,
}

impl<T> WithNotice<T> {
    /// Wraps a result about `trace`. `link` must be the caller's, with its original checksum.
    pub(crate) fn new(result: T, trace: &Trace, link: &Link) -> Self {
        Self { result, notice: trace.shortening_notice(link) }
    }
}
