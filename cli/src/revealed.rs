//! Tells users which links and files contain their source.

use std::collections::BTreeSet;

use coordinator_engine::scenario::{Link, Scenario};

use crate::{answer::note, input::ROUTE};

/// Names the work of a user that a link or a file of this run contains.
pub(crate) fn revealed(scenario: &Scenario) -> Option<&'static str> {
    let program = scenario.program.as_ref().filter(|_| scenario.capabilities().reveals_source())?;
    Some(if scenario.design().is_some() {
        "the design's source"
    } else if program.is_lab() {
        "the protocol's source"
    } else if program.source().is_some() {
        "the program's source"
    } else {
        "the values of the program's variables"
    })
}

/// Adds a notice above each series of links that contain source.
pub(crate) fn announced(text: &str) -> String {
    let (mut shown, mut previous) = (String::new(), None);
    for line in text.split_inclusive('\n') {
        if let Some(content) = contents(line).next() {
            if let Some(content) = content.filter(|_| content != previous) {
                // The lines above a link may name it, but the first paragraph starts with the verdict.
                let start = shown.rfind("\n\n").map_or(shown.len(), |end| end + 2);
                shown.insert_str(start, &format!("Each link below contains {content}.\n"));
            }
            previous = content;
        }
        shown.push_str(line);
    }
    shown
}

/// Prints on standard error what the links in a JSON report contain.
pub(crate) fn note_json(text: &str) {
    for content in contents(text).flatten().collect::<BTreeSet<_>>() {
        note(format_args!("links in this report contain {content}"));
    }
}

/// Returns what each link in a text reveals.
fn contents(text: &str) -> impl Iterator<Item = Option<&'static str>> {
    let links = text.split([' ', '\n', '"']).filter(|word| word.contains(ROUTE));
    links.filter_map(|link| Link::parse(link).ok()).map(|link| revealed(&link.scenario))
}
