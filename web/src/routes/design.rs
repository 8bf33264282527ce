//! URLs of the Lab's design view: `lab.html#/design` and `lab.html#/design/<pattern>`. A shared run
//! has a Lab URL.

use std::rc::Rc;

use coordinator_engine::scenario::Link;

use super::{DESIGN_ROUTE, LAB_PAGE, LAB_ROUTE};

/// The content of a design URL.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Content {
    /// The user's own design.
    Saved,
    /// The pattern or bug with this id, which may not exist.
    Pattern(String),
    /// A run, which includes the source.
    Run(Rc<Link>),
    /// A source without a run.
    Source(Rc<str>),
}

/// Returns the root-relative URL that opens the user's own design.
pub(crate) fn home() -> String {
    format!("{LAB_PAGE}{DESIGN_ROUTE}")
}

/// Returns the root-relative URL that opens a pattern or one of its bugs.
pub(crate) fn of_pattern(id: &str) -> String {
    format!("{}/{id}", home())
}

/// Returns the root-relative URL that opens a run beside its source.
pub(crate) fn of_run(link: &Link) -> String {
    format!("{LAB_PAGE}{LAB_ROUTE}{}", link.code())
}

/// Parses a fragment. Returns `None` if it has another route.
pub(super) fn parse(fragment: &str) -> Option<Content> {
    match fragment.strip_prefix(DESIGN_ROUTE)? {
        "" | "/" => Some(Content::Saved),
        rest => Some(Content::Pattern(rest.strip_prefix('/')?.to_ascii_lowercase())),
    }
}
