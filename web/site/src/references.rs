//! Resolves and validates the links in a page.

use std::{fs, path::Path};

use coordinator_design::find_pattern;
use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Link, Scenario},
};
use coordinator_lab::TEMPLATES;
use coordinator_learn::run;

use crate::{
    body, claims, manual,
    page::{Kind, Page},
    runs::Runs,
    tool_pages::TOOL_PAGES,
    tours,
};

/// The available link targets.
pub(crate) struct References<'a> {
    pub(crate) pages: &'a [Page],
    pub(crate) runs: &'a Runs,
    /// The project root, used to resolve links to tests.
    pub(crate) root: &'a Path,
    /// Whether to verify claims by exhaustive search, which takes minutes for the whole site.
    pub(crate) searches: bool,
}

/// The relative path from a page to the site root.
pub(crate) const TO_ROOT: &str = "../../";
/// The relative path from a page to Learn.
pub(crate) const TO_LEARN: &str = "../";

/// A resolved link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    pub(crate) address: String,
    /// The link's CSS class.
    pub(crate) class: &'static str,
}

/// Returns the address for a link with these words. A link that says "Watch" plays its run.
pub(crate) fn playing_if_watched(address: String, words: &str) -> String {
    let says_watch = words.get(..5).is_some_and(|word| word.eq_ignore_ascii_case("watch"));
    if says_watch && address.contains("#/play/") { address + "?autoplay" } else { address }
}

impl References<'_> {
    /// Returns the Play URL for a run reference, or the Lab URL for a template.
    pub(crate) fn play(&self, reference: &str) -> Result<String, String> {
        if let Some(id) = reference.strip_prefix("template:") {
            return template(id);
        }
        let trace = self.runs.get(reference).map_err(|error| error.to_string())?;
        Ok(format!("{TO_ROOT}{}", run::address(&trace.scenario, trace.digest())))
    }

    /// Resolves a link in `page`, or explains why it is broken.
    pub(crate) fn resolve(&self, link: &str, page: &Page) -> Result<Target, String> {
        let Some((scheme, rest)) = link.split_once(':') else {
            return Err(format!(
                "unsupported link `{link}`: see web/site/WRITING.md for the link types"
            ));
        };
        let rest = rest.trim();
        let found = |address, class| Ok(Target { address, class });

        match scheme {
            "run" => found(self.play(rest)?, "to-run"),
            "claim" => found(self.play(&claims::condition(rest, page, self.runs)?)?, "to-run"),
            "compare" => found(self.compare(rest)?, "to-run"),
            "cell" => {
                let (variant, class) = claims::cell(rest)?;
                let run = first_run(variant);
                found(format!("{TO_ROOT}#/table/{run}?cell={variant}.{class}"), cell_class(rest))
            }
            "template" => found(template(rest)?, "to-run"),
            "lab" => found(lab_view(rest)?, "to-run"),
            "tool" if TOOL_PAGES.iter().any(|tool| tool.name == rest) => {
                found(format!("{TO_LEARN}{rest}.html"), "to-page")
            }
            "tool" => {
                Err(format!("there is no tool `{rest}`: write `tool:grade` or `tool:task-builder`"))
            }
            "tour" => found(self.tour(rest)?, "to-run"),
            "manual" => found(manual::link(self.root, rest)?, "to-page"),
            "test" => self.test(rest).and_then(|address| found(address, "to-test")),
            "http" | "https" => found(link.to_owned(), "to-elsewhere"),
            _ => {
                let kind = Kind::ALL.into_iter().find(|kind| kind.scheme() == scheme);
                let kind = kind.ok_or_else(|| {
                    format!("unknown link type `{scheme}:`; see web/site/WRITING.md")
                })?;
                let address = match rest.split_once('#') {
                    Some((name, id)) => self.anchor(kind, name, id),
                    None => self.page(kind, rest),
                };
                found(address?, "to-page")
            }
        }
    }

    /// Returns the URL that compares a run with other runs or variants. An empty list leads to
    /// Compare's overview, and `isolation` and `cost` to those views.
    fn compare(&self, list: &str) -> Result<String, String> {
        if list.is_empty() {
            return Ok(format!("{TO_ROOT}compare.html#/compare"));
        }
        if matches!(list, "isolation" | "cost") {
            let settings = if list == "cost" { "&n=3&network=centre&count=outcome" } else { "" };
            return Ok(format!("{TO_ROOT}compare.html#/compare?table={list}{settings}"));
        }

        for (place, name) in list.split(',').enumerate() {
            if place == 0 || ProtocolId::variant(name).is_none() {
                self.runs.get(name).map_err(|error| error.to_string())?;
            }
        }
        Ok(format!("{TO_ROOT}compare.html#/compare/{list}"))
    }

    /// Returns the URL that plays a built-in tour or, for `NAME/copy`, opens it in the task builder.
    fn tour(&self, reference: &str) -> Result<String, String> {
        let name = reference.trim_end_matches("/copy");
        let code = tours::code(self.root, name, self.runs).map_err(|it| it.to_string())?;
        Ok(if name == reference {
            format!("{TO_LEARN}task.html#{name}")
        } else {
            format!("{TO_LEARN}task-builder.html#{code}")
        })
    }

    /// Returns the URL of a page, given its file name or an alias.
    pub(crate) fn page(&self, kind: Kind, name: &str) -> Result<String, String> {
        Ok(format!("{TO_LEARN}{}", self.find(kind, name)?.address()))
    }

    /// Returns the URL of an exercise on a page, given an id such as `fix-1`, or of a heading,
    /// given its anchor.
    fn anchor(&self, kind: Kind, name: &str, id: &str) -> Result<String, String> {
        let page = self.find(kind, name)?;
        let fences = page.text.lines().filter_map(|line| line.strip_prefix("```"));
        let same_type = fences.filter(|fence| body::is_block(fence) && id.starts_with(fence));
        let is_exercise = same_type.zip(1..).any(|(fence, place)| id == format!("{fence}-{place}"));
        let mut headings = page.text.lines().filter(|line| line.starts_with("##"));

        if is_exercise || headings.any(|heading| body::slug(heading) == id) {
            Ok(format!("{TO_LEARN}{}#{id}", page.address()))
        } else {
            Err(format!(
                "`{}` has no exercise `{id}`: write its type and place, as in `fix-1`, or the anchor of a heading",
                page.path
            ))
        }
    }

    fn find(&self, kind: Kind, name: &str) -> Result<&Page, String> {
        let page = self.pages.iter().find(|page| page.kind == kind && page.is_called(name));
        page.ok_or_else(|| format!("there is no {} `{name}`", kind.scheme()))
    }

    /// Verifies that the test `FILE#FUNCTION` exists. The returned URL is empty, because a test has
    /// no page.
    fn test(&self, reference: &str) -> Result<String, String> {
        let (file, function) = reference.split_once('#').ok_or_else(|| {
            format!("invalid test reference `{reference}`: write it as `test:tests/protocols/conformance/cost.rs#name`")
        })?;
        let text = fs::read_to_string(self.root.join(file))
            .map_err(|_| format!("there is no file `{file}`"))?;
        if text.contains(&format!("fn {function}(")) {
            Ok(String::new())
        } else {
            Err(format!("`{file}` has no test `{function}`"))
        }
    }
}

/// Returns the URL of a view of the Lab, such as `design`, or of one of its examples, such as
/// `design/outbox`.
fn lab_view(path: &str) -> Result<String, String> {
    match path.split_once('/').map_or((path, None), |(view, id)| (view, Some(id))) {
        ("design", Some(id)) if find_pattern(id).is_none() => {
            Err(format!("there is no pattern or bug `{id}`: use an id from design/src/patterns.rs"))
        }
        ("design" | "saga", _) => Ok(format!("{TO_ROOT}lab.html#/{path}")),
        _ => Err(format!("the Lab has no view `{path}`: write `lab:saga` or `lab:design`")),
    }
}

/// Returns the URL that opens a template in the Lab.
fn template(id: &str) -> Result<String, String> {
    if TEMPLATES.iter().any(|template| template.id == id) {
        Ok(format!("{TO_ROOT}lab.html#/lab/{id}"))
    } else {
        Err(format!("the Lab has no template `{id}`"))
    }
}

/// Returns the CSS classes that colour a verified claim such as `2pc F1 = S B`.
fn cell_class(claim: &str) -> &'static str {
    let value = claim.split_once('=').map_or("", |(_, value)| value);
    match value.split_whitespace().collect::<Vec<_>>()[..] {
        ["U", ..] => "to-cell is-unsafe",
        ["S", "B"] => "to-cell is-blocking",
        ["S", "NB"] => "to-cell is-safe",
        _ => "to-cell",
    }
}

/// Returns the variant's run, for use in a fault matrix URL.
fn first_run(variant: &str) -> String {
    let text = format!("protocol: {variant}\n");
    let scenario = Scenario::from_text(&text).expect("the fault matrix names variants");
    Link::new(scenario).code()
}
