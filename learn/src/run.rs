//! Resolves a page's references to runs.

use coordinator_engine::scenario::{Link, LinkError, Scenario, TextError};
use thiserror::Error;

/// An error from resolving a run reference.
#[derive(Debug, Error)]
pub enum RunError {
    /// The reference is neither a library name nor a valid link.
    #[error("cannot open the run `{0}`: {1}")]
    Link(String, LinkError),
    /// The reference is not a valid scenario in text format.
    #[error("invalid run: {0}")]
    Text(#[from] TextError),
}

/// Resolves a library name, a link, or a multi-line scenario in the format of
/// [`Scenario::from_text_without_program`].
pub fn read(reference: &str) -> Result<Scenario, RunError> {
    if reference.trim().contains('\n') {
        return Ok(Scenario::from_text_without_program(reference)?);
    }
    match Link::parse_without_program(reference) {
        Ok(link) => Ok(link.scenario),
        Err(error) => Err(RunError::Link(reference.into(), error)),
    }
}

/// Resolves a library name or a link to any run that Play opens, with its cursor.
pub fn link(reference: &str) -> Result<Link, RunError> {
    Link::parse_without_program(reference)
        .or_else(|error| Link::parse_template(reference).or(Err(error)))
        .map_err(|error| RunError::Link(reference.into(), error))
}

/// Returns the relative URL of a run in Play, using its library name or a link code with a
/// checksum.
pub fn address(scenario: &Scenario, digest: u32) -> String {
    let entry = coordinator_engine::scenario::entry_of(scenario);
    Link { check: Some(digest), ..Link::new(scenario.clone()) }.address_as(entry)
}
