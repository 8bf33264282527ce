//! Reads the links of the site's pages.

use std::path::Path;

use coordinator_engine::{program::Program, scenario::Link};
use coordinator_input::repair_link;
use coordinator_lab::TEMPLATES;

use super::{ROUTE, advice::SAGA_PAGE};
use crate::{answer::Problem, shell::word};

/// The length above which an error message does not repeat a part of a link.
const MAX_QUOTED: usize = 80;

/// Returns whether an argument has the form of a URL or of its fragment.
pub(super) fn is_address(text: &str) -> bool {
    let link = repair_link(text);
    link.starts_with('#') || link.contains("#/") || link.contains("://")
}

/// Returns whether an argument is an address, and not the name of a file.
pub(super) fn is_link(text: &str) -> bool {
    is_address(text) && !Path::new(text).exists()
}

/// Returns the text after the `#/` of an address.
fn fragment(text: &str) -> &str {
    text.split_once("#/").map_or("", |(_, fragment)| fragment)
}

/// Returns whether an argument holds more than one link. The label of a Markdown link does not
/// count.
fn has_several(given: &str, repaired: &str) -> bool {
    // The repair removes a tracking parameter together with a link that follows it.
    let target = given.split_once("](").map_or(given, |(_, target)| target);
    [target, repaired].into_iter().any(|text| fragment(text).contains("#/"))
}

/// Fails if a link may have settings of a search, because a check without them could pass wrongly.
/// Tracking parameters do not count.
pub(crate) fn refuse_settings(text: &str) -> Result<(), Problem> {
    match fragment(&repair_link(text)).split_once('?') {
        // The query of a frame holds only the settings of the view.
        Some((route, _)) if is_link(text) && !route.starts_with("embed/") => Err(Problem::new(
            "`check` does not read the settings after the `?` of a link: remove them, and give them as flags, \
             such as --crashes 2 or --votes all",
        )),
        _ => Ok(()),
    }
}

/// Reads a bare code, a library name, or the link of any page that shows one run.
pub(super) fn read(given: &str) -> Result<Link, Problem> {
    let text = &*repair_link(given);
    if !is_address(text) {
        return Link::parse(text).map_err(Problem::new);
    }
    if has_several(given, text) {
        return Err(Problem::new(
            "the argument holds more than one link: keep only the one that you mean",
        ));
    }

    // The query does not change the run.
    let route = fragment(text).split('?').next().unwrap_or_default().trim_end();
    let (page, rest) = route.split_once('/').unwrap_or((route, ""));
    let is_template = TEMPLATES.iter().any(|template| template.id.eq_ignore_ascii_case(rest));
    let language = rest.split_once('/').map(|(language, _)| language);

    let advice = match (page, rest) {
        ("lab", _) if matches!(language, Some("protocol" | "design" | "python" | "javascript")) => {
            "holds a source without a run: open it in the Lab, and save the source as a file".into()
        }
        ("lab", _) if is_template => template("lab", rest),
        ("saga" | "design", id) if !id.is_empty() => template(page, id),
        ("lab", "" | "new" | "own") | ("saga" | "design" | "program" | "stage", _) => {
            "opens an editor, whose text stays in the browser: save that text as a file, and give the file to \
             `coordinator check`"
                .into()
        }
        ("play" | "lab" | "embed" | "present", _) => {
            return Link::parse(&format!("{ROUTE}{rest}")).map_err(Problem::new);
        }
        ("check", _) => format!(
            "opens a search: use `coordinator check {}`, and give its faults and its goal as flags. \
             The link of a run must contain `{ROUTE}`",
            quoted(rest, "RUN")
        ),
        ("compare", _) => {
            let runs: Vec<_> = rest.split(',').take(4).map(|run| quoted(run, "RUN")).collect();
            format!(
                "opens a comparison: give the runs between its commas to `coordinator compare {}`",
                runs.join(" ")
            )
        }
        ("table", _) => "opens the fault matrix: use `coordinator table`".into(),
        _ => format!("does not point to a run: it must contain `{ROUTE}`"),
    };
    let name =
        if given.len() > MAX_QUOTED { "this link".into() } else { format!("the link `{given}`") };
    Err(Problem::new(format_args!("{name} {advice}")))
}

fn template(command: &str, id: &str) -> String {
    format!(
        "opens a template: save it with `coordinator {command} new {} --output FILE`, and use that file",
        quoted(id, "NAME")
    )
}

/// Returns an argument for a suggested command, or `placeholder` if it is empty or long.
fn quoted(text: &str, placeholder: &str) -> String {
    if (1..=MAX_QUOTED).contains(&text.len()) { word(text) } else { placeholder.into() }
}

/// Returns the error for a link that was given to a command that takes only files.
pub(crate) fn instead_of_file(text: &str) -> Problem {
    let scenario = match read(text) {
        Ok(link) => link.scenario,
        Err(problem) => return problem,
    };
    let link = quoted(text, "LINK");
    let play = format!("play it with `coordinator run {link}`");
    let advice = if scenario.program.as_ref().and_then(Program::workflow).is_some() {
        format!(
            "{play}. It lacks the saga's definition, so check that file, or open the link in {SAGA_PAGE}"
        )
    } else if scenario.capabilities().can_search().is_ok() || scenario.design().is_some() {
        format!("{play}, or check it with `coordinator check {link}`")
    } else {
        play
    };
    Problem::new(format_args!("expected a file, but this is a link to a run: {advice}"))
}
