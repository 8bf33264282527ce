//! Parses the runs that the playground can play.
//!
//! The code for service designs is in a chunk of its own. Until [`enable_designs`] has been called,
//! a release build rejects their links. [`Link::parse_without_program`] links that code, so Play
//! and the embedded player must not call it.

use std::cell::Cell;

use coordinator_engine::scenario::{Link, LinkError};

type Parser = fn(&str) -> Result<Link, LinkError>;

/// The parser before any chunk has loaded. Only a release build has chunks.
const FIRST: Parser =
    if cfg!(in_parts) { Link::parse_without_design } else { Link::parse_without_program };
/// The length from which a part of a URL can be the code of a design, which contains its source.
const MIN_CODE_LENGTH: usize = 48;

thread_local! {
    static WITH_DESIGNS: Cell<Option<Parser>> = const { Cell::new(None) };
}

/// Parses a link to a built-in protocol, a workflow, a design, or a template that runs in Play.
pub(crate) fn parse(text: &str) -> Result<Link, LinkError> {
    WITH_DESIGNS.get().unwrap_or(FIRST)(text).or_else(|error| match &error {
        LinkError::Protocol(id) if id == "lab" => Link::parse_template(text).or(Err(error)),
        _ => Err(error),
    })
}

/// Makes the playground accept designs. The caller's chunk gets their code.
pub fn enable_designs() {
    WITH_DESIGNS.set(Some(Link::parse_without_program));
}

/// Returns whether a URL or a code has a design that cannot be parsed yet.
pub(crate) fn awaits_designs(address: &str) -> bool {
    has_unknown_design(address, parse)
}

/// Returns the message for an error of [`parse`].
pub(crate) fn describe(error: &LinkError) -> String {
    if is_unknown_design(error) {
        return "the code for service designs failed to load: reload the page".into();
    }
    error.to_string()
}

fn is_unknown_design(error: &LinkError) -> bool {
    matches!(error, LinkError::Protocol(id) if id == "design")
}

fn has_unknown_design(address: &str, parse: Parser) -> bool {
    let words = address.split(['/', ',', '?']).map(str::trim);
    let mut codes = words.filter(|word| word.len() >= MIN_CODE_LENGTH);
    codes.any(|code| parse(code).is_err_and(|error| is_unknown_design(&error)))
}

#[cfg(test)]
mod tests {
    use coordinator_design::pattern_source;
    use coordinator_engine::scenario::first_run;
    use coordinator_explain::design;

    use super::*;

    #[test]
    fn a_design_is_found_in_every_form_of_url() {
        let report = design::check(pattern_source("outbox-dual-write").unwrap()).unwrap();
        let link = report.run.link.unwrap();
        let code = link.rsplit('/').next().unwrap();
        let built_in = Link::new(first_run()).code();

        for form in ["CODE", "#/play/CODE", "#/embed/CODE?show=both", "#/compare/2pc,CODE"] {
            let url = form.replace("CODE", code);
            assert!(has_unknown_design(&url, Link::parse_without_design), "{form}");
            assert!(!has_unknown_design(&url, Link::parse_without_program), "{form}");

            let other = form.replace("CODE", &built_in);
            assert!(!has_unknown_design(&other, Link::parse_without_design), "{form}");
        }
    }
}
