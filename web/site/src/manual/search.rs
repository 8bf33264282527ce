//! The manual's entries in the search index: one for each page, and one for each section.

use coordinator_engine::text_index::Part;
use coordinator_learn::directory::Entry;

use super::{DOCS, Manual, address, document::Section, file_name};

/// The words that people add to a query when they look for a manual.
const NAMES: [&str; 3] = ["manual", "documentation", "docs"];
/// Terms of the manual, each with the words that people search for, separated by semicolons.
const ALIASES: [(&str, &str); 8] = [
    ("command line", "CLI; terminal"),
    ("exit status", "exit code"),
    (" in ci", "GitHub Actions; continuous integration"),
    ("saved work", "progress"),
    ("run the site", "run locally"),
    ("using the site", "simulator; playground"),
    ("break a protocol", "inject a fault; crash a node"),
    ("model checking", "model checker"),
];

/// An entry and its searchable text.
pub(crate) type Found = (Entry, Vec<(Part, String)>);

/// Returns the entries of the pages, followed by those of the sections.
pub(crate) fn entries(manual: &Manual) -> Vec<Found> {
    let (mut pages, mut sections) = (Vec::new(), Vec::new());
    for document in &manual.documents {
        let Some((introduction, rest)) = document.sections.split_first() else { continue };
        let url = format!("learn/{}", address(&document.path));
        let Some(item) = manual.item(document) else {
            let names = NAMES.map(|name| (Part::Name, name.into()));
            pages.push((entry(&url, document.title(), &introduction.lead), names.into()));
            continue;
        };

        let mut parts = vec![
            (Part::Body, introduction.words.clone()),
            (Part::Title, file_name(&document.path).replace(".html", "")),
            (Part::Title, item.title.clone()),
            (Part::Title, document.title().into()),
            (Part::Summary, item.description.clone()),
            (Part::Summary, NAMES.join(" ")),
        ];
        parts.extend(aliases(&item.title));
        parts.extend(rest.iter().map(|section| (Part::Body, section.heading.clone())));
        pages.push((entry(&url, &item.title, &item.description), parts));

        for section in rest {
            let title = format!("{} › {}", item.title, section.heading);
            let about = first_sentence(&section.lead).unwrap_or(&item.description);
            let mut parts = vec![
                (Part::Title, section.heading.clone()),
                (Part::Summary, item.title.clone()),
                (Part::Body, item.description.clone()),
                (Part::Body, section.words.clone()),
            ];
            parts.extend(aliases(&section.heading));
            if document.path.starts_with(DOCS) {
                parts.extend(controls(section));
            }
            sections.push((entry(&format!("{url}#{}", section.id), &title, about), parts));
        }
    }

    pages.extend(sections);
    pages
}

fn entry(address: &str, title: &str, about: &str) -> Entry {
    Entry {
        kind: "Manual".into(),
        address: address.into(),
        title: title.into(),
        about: about.into(),
    }
}

/// Returns the other words for the terms in a heading.
fn aliases(heading: &str) -> impl Iterator<Item = (Part, String)> {
    let heading = heading.to_ascii_lowercase();
    let used = ALIASES.into_iter().filter(move |(term, _)| heading.contains(term));
    used.map(|(_, alias)| (Part::Title, alias.into()))
}

/// Returns the labels of the controls that a section mentions, as names of that section. A label of
/// one word, such as *Cost*, and a question, such as *Can it block?*, are left to the course.
fn controls(section: &Section) -> impl Iterator<Item = (Part, String)> {
    let is_label = |text: &&String| {
        text.starts_with(char::is_uppercase) && text.contains(' ') && !text.ends_with('?')
    };
    section.emphasised.iter().filter(is_label).map(|label| (Part::Name, label.clone()))
}

/// Returns the first sentence of a paragraph, or `None` if the paragraph is empty.
pub(crate) fn first_sentence(text: &str) -> Option<&str> {
    // A full stop after a space is an argument of a command.
    let end = text.match_indices(". ").find(|(end, _)| !text[..*end].ends_with(' '));
    Some(end.map_or(text, |(end, _)| &text[..=end])).filter(|it| !it.is_empty())
}
