//! `--base-url`: turns the `#/play/…` fragments that commands print into complete URLs.

use std::env;

use coordinator_core::export::Format;
use fluent_uri::Iri;

use crate::{answer::Problem, input::ROUTE};

const VARIABLE: &str = "COORDINATOR_BASE_URL";

/// The URL of a Coordinator site, without a fragment. It is empty if none was given.
#[derive(Debug, Default)]
pub(crate) struct BaseUrl(String);

impl BaseUrl {
    /// Validates the value of the flag or, without the flag, of the environment variable.
    pub(crate) fn new(flag: Option<&str>) -> Result<Self, Problem> {
        let variable = env::var_os(VARIABLE).unwrap_or_default();
        let variable = variable.to_string_lossy();
        let (source, text) = flag.map_or((VARIABLE, &*variable), |flag| ("--base-url", flag));
        if text.is_empty() {
            return Ok(Self(String::new()));
        }
        normalised(text.trim()).map(Self).map_err(|why| {
            Problem::new(format_args!(
                "{source} {why}: give the URL of the site, such as `http://127.0.0.1:8080/`"
            ))
        })
    }

    /// Returns the URL of a fragment.
    pub(crate) fn join(&self, fragment: &str) -> String {
        format!("{}{fragment}", self.0)
    }

    /// Returns the URL of a page, given its path from the root of the site.
    pub(crate) fn page(&self, path: &str) -> String {
        let url = self.0.split_once('?').map_or(&*self.0, |(url, _)| url);
        let folder = url.trim_end_matches(|it| it != '/');
        format!("{folder}{path}")
    }

    /// Replaces each fragment with its URL.
    pub(crate) fn apply<'a>(&self, fragments: impl IntoIterator<Item = &'a mut String>) {
        for fragment in fragments {
            fragment.insert_str(0, &self.0);
        }
    }

    /// Completes the link in an exported file. A title or note that looks like a link is left unchanged.
    pub(crate) fn in_export(&self, format: Format, mut text: String) -> String {
        let (end, url) = match format {
            Format::Svg | Format::Animation => ("</desc>", self.0.replace('&', "&amp;")),
            Format::RustTest => ("\n", self.0.clone()),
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
    let query = url.query().map(|query| format!("?{query}")).unwrap_or_default();
    Ok(format!("{scheme}://{}{path}{slash}{query}", authority.as_str()))
}
