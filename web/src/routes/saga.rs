//! URLs of the Lab's saga view: `lab.html#/saga` and `lab.html#/saga/<template>`. A shared run has
//! a Lab URL.

use std::rc::Rc;

use coordinator_engine::scenario::Link;

use super::{LAB_PAGE, SAGA_ROUTE};

/// The text between a run and its attachment.
const ATTACHMENT: &str = "?review=";

/// The content of a saga URL.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Content {
    /// The user's own file.
    Saved,
    /// The template with this id, which may not exist.
    Template(String),
    /// A run, which includes the model but not its source, and the encoded attachment if the URL
    /// has one.
    Run(Rc<Link>, Option<Rc<str>>),
}

/// Returns the root-relative URL that opens the user's own file.
pub(crate) fn home() -> String {
    format!("{LAB_PAGE}{SAGA_ROUTE}")
}

/// Returns the root-relative URL of a run and its encoded attachment, or `None` if the run is too
/// long.
pub(crate) fn of_run(link: &Link, attachment: Option<&str>) -> Option<String> {
    let query = attachment.map(|it| format!("{ATTACHMENT}{it}"));
    Some(super::lab::of(link)? + &query.unwrap_or_default())
}

/// Splits a fragment into its run and its encoded attachment.
pub(super) fn split_attachment(fragment: &str) -> (&str, Option<Rc<str>>) {
    let parts = fragment.split_once(ATTACHMENT);
    parts.map_or((fragment, None), |(run, attachment)| (run, Some(attachment.into())))
}

/// Parses a fragment. Returns `None` if it has another route.
pub(super) fn parse(fragment: &str) -> Option<Content> {
    match fragment.strip_prefix(SAGA_ROUTE)? {
        "" | "/" => Some(Content::Saved),
        rest => Some(Content::Template(rest.strip_prefix('/')?.to_ascii_lowercase())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_opens_the_saved_file_or_a_template() {
        let parsed = |url: &str| parse(url.trim_start_matches(LAB_PAGE));
        assert_eq!(parsed(&home()), Some(Content::Saved));
        assert_eq!(parsed("#/saga/Order"), Some(Content::Template("order".into())));
        assert_eq!(["#/saga-orchestrated", "#/lab/saga"].map(parse), [None, None]);
    }
}
