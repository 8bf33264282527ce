//! `--base-url`: turns the `#/play/…` fragments that commands print into complete URLs. `--links`
//! decides which of them a text shows.

use std::{
    cell::Cell,
    env,
    io::{self, IsTerminal},
};

use coordinator_explain::export::Format;
use fluent_uri::Iri;

use crate::{answer::Problem, args::Links, input::ROUTE};

const VARIABLE: &str = "COORDINATOR_BASE_URL";
/// The length of the longest link that a terminal shows unasked, which is two lines of 80 columns.
const MAX_TERMINAL_LINK: usize = 160;
const OMITTED: &str = "(use --links to print the link)";
const HOW_TO_OPEN: &str = "\
To open a link, append it to the address of a Coordinator site (`cargo xtask serve` starts one), or set
COORDINATOR_BASE_URL to that address. `coordinator explain 'LINK'` describes the run without a site.";

/// The site that links lead to, and the links that a text shows.
#[derive(Debug, Default)]
pub(crate) struct BaseUrl {
    /// The URL of a Coordinator site, without a fragment. It is empty if none was given.
    site: String,
    /// The length beyond which a text omits a link.
    max_length: Option<usize>,
    has_shown_link: Cell<bool>,
}

impl BaseUrl {
    /// Validates the value of the flag or, without the flag, of the environment variable.
    pub(crate) fn new(flag: Option<&str>) -> Result<Self, Problem> {
        let variable = env::var_os(VARIABLE).unwrap_or_default();
        let variable = variable.to_string_lossy();
        let (source, text) = flag.map_or((VARIABLE, &*variable), |flag| ("--base-url", flag));
        if text.is_empty() {
            return Ok(Self::default());
        }

        normalised(text.trim()).map(|site| Self { site, ..Self::default() }).map_err(|why| {
            Problem::new(format_args!(
                "{source} {why}: give the URL of the site, such as `http://127.0.0.1:8080/`"
            ))
        })
    }

    /// Applies the value of `--links`.
    pub(crate) fn with_links(self, links: Links) -> Self {
        let max_length = match links {
            Links::Auto => io::stdout().is_terminal().then_some(MAX_TERMINAL_LINK),
            Links::Always => None,
            Links::Never => Some(0),
        };
        Self { max_length, ..self }
    }

    /// Replaces each link that is too long for the reader of a text with the way to get it.
    pub(crate) fn present(&self, text: &str) -> String {
        let start = self.join(ROUTE);
        let mut shown = String::with_capacity(text.len());
        for word in text.split_inclusive([' ', '\n']) {
            let link = word.trim_end();
            if !link.starts_with(&start) {
                shown.push_str(word);
            } else if self.max_length.is_some_and(|most| link.len() > most) {
                shown.extend([OMITTED, &word[link.len()..]]);
            } else {
                self.has_shown_link.set(true);
                shown.push_str(word);
            }
        }
        shown
    }

    /// Returns the paragraph on how to open a link, if [`Self::present`] has shown one that lacks a
    /// site.
    pub(crate) fn advice(&self) -> String {
        let is_needed = self.has_shown_link.get() && self.site.is_empty();
        if is_needed { format!("\n{HOW_TO_OPEN}\n") } else { String::new() }
    }

    /// Returns the URL of a fragment.
    pub(crate) fn join(&self, fragment: &str) -> String {
        format!("{}{fragment}", self.site)
    }

    /// Returns the URL of a page, given its path from the root of the site.
    pub(crate) fn page(&self, path: &str) -> String {
        let url = self.site.split_once('?').map_or(&*self.site, |(url, _)| url);
        let folder = url.trim_end_matches(|it| it != '/');
        format!("{folder}{path}")
    }

    /// Replaces each fragment with its URL.
    pub(crate) fn apply<'a>(&self, fragments: impl IntoIterator<Item = &'a mut String>) {
        for fragment in fragments {
            fragment.insert_str(0, &self.site);
        }
    }

    /// Completes the link in an exported file. A title or note that looks like a link is left
    /// unchanged.
    pub(crate) fn in_export(&self, format: Format, mut text: String) -> String {
        let (end, url) = match format {
            Format::Svg | Format::Animation => ("</desc>", self.site.replace('&', "&amp;")),
            Format::RustTest => ("\n", self.site.clone()),
            Format::Mermaid | Format::PlantUml | Format::ShiViz | Format::Csv | Format::Json => {
                return text;
            }
        };

        if let Some(start) = text.split_once(end).and_then(|(head, _)| head.rfind(ROUTE)) {
            text.insert_str(start, &url);
        }
        text
    }
}

fn normalised(text: &str) -> Result<String, String> {
    // A URL copied from the browser ends with the fragment of the current run.
    let text = text.split_once('#').map_or(text, |(site, _)| site);
    let url = Iri::parse(text).map_err(|why| format!("is not a valid URL ({why})"))?;

    let scheme = url.scheme().as_str().to_ascii_lowercase();
    if scheme != "http" && scheme != "https" {
        return Err("must start with http:// or https://".into());
    }

    let authority = url.authority().filter(|it| !it.host().is_empty()).ok_or("has no host")?;
    authority.port_to_u16().map_err(|_| "has an invalid port")?;
    if authority.has_userinfo() {
        return Err("contains a user name or password, which every link would reveal".into());
    }

    // The site's relative URLs resolve only if a directory ends with a slash.
    let path = url.path().as_str();
    let is_page = path.rsplit_once('.').is_some_and(|(_, it)| it.eq_ignore_ascii_case("html"));
    let slash = if is_page || path.ends_with('/') { "" } else { "/" };
    let query = url.query().map_or_default(|query| format!("?{query}"));
    Ok(format!("{scheme}://{}{path}{slash}{query}", authority.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_terminal_shows_only_short_links() {
        let base = BaseUrl { max_length: Some(MAX_TERMINAL_LINK), ..BaseUrl::default() };
        let long = format!("  Run: {ROUTE}{}\nNext\n", "x".repeat(MAX_TERMINAL_LINK));
        assert_eq!(base.present(&long), format!("  Run: {OMITTED}\nNext\n"));
        assert_eq!(base.advice(), "");

        let short = "Run: #/play/2pc-commit\n";
        assert_eq!(base.present(short), short);
        assert!(base.advice().contains(VARIABLE));
    }
}
