//! The manual's entries in the search index: one for each page, and one for each section.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_core::text_index::Part;
use coordinator_learn::directory::Entry;

use super::{Manual, address, document::Section, file_name};

/// The words that people add to a query when they look for a manual.
const NAMES: [&str; 3] = ["manual", "documentation", "docs"];
/// Terms of the manual, each with the words that people search for. The index does not match "status" to "statuses".
const ALIASES: [(&str, &str); 2] = [("command line", "CLI"), ("exit status", "status code")];
/// The number of times that a section must use a word to count as being about it.
const FREQUENT: usize = 3;

/// An entry and its searchable text.
type Found = (Entry, Vec<(Part, String)>);

/// Returns the entries of the pages, followed by those of the sections. `course` is all other text in the index.
pub(crate) fn entries<'a>(manual: &Manual, course: impl Iterator<Item = &'a str>) -> Vec<Found> {
    let course: BTreeSet<&str> = course.flat_map(words).collect();
    let course: BTreeSet<String> = course.into_iter().map(str::to_ascii_lowercase).collect();
    let (mut pages, mut sections) = (Vec::new(), Vec::new());
    for document in &manual.documents {
        let Some((introduction, rest)) = document.sections.split_first() else { continue };
        let url = format!("learn/{}", address(&document.path));
        let Some(item) = manual.item(document) else {
            let names = NAMES.map(|name| (Part::Name, name.into()));
            pages.push((entry(&url, document.title(), &introduction.lead), names.into()));
            continue;
        };
        let mut parts = body(introduction, &course);
        parts.extend([
            (Part::Title, file_name(&document.path).replace(".html", "")),
            (Part::Title, item.title.clone()),
            (Part::Title, document.title().into()),
            (Part::Summary, with_aliases(&item.description)),
            (Part::Summary, NAMES.join(" ")),
        ]);
        pages.push((entry(&url, &item.title, &item.description), parts));
        for section in rest {
            let title = format!("{} › {}", item.title, section.heading);
            let about = first_sentence(&section.lead).unwrap_or(&item.description);
            let mut parts = body(section, &course);
            parts.push((Part::Summary, with_aliases(&section.heading)));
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

fn with_aliases(text: &str) -> String {
    let text = text.to_ascii_lowercase();
    let aliases = ALIASES.iter().filter(|(term, _)| text.contains(term)).map(|(_, alias)| *alias);
    aliases.chain([text.as_str()]).collect::<Vec<_>>().join(" ")
}

/// Returns the first sentence of a paragraph, or `None` if the paragraph is empty.
fn first_sentence(text: &str) -> Option<&str> {
    // A full stop after a space is an argument of a command.
    let end = text.match_indices(". ").find(|(end, _)| !text[..*end].ends_with(' '));
    Some(end.map_or(text, |(end, _)| &text[..=end])).filter(|it| !it.is_empty())
}

/// Returns the words of a section. A word that the course never uses, such as "SARIF", ranks higher if it is frequent or
/// in the heading. Other words do not, because the section would then displace the course's pages.
fn body(section: &Section, course: &BTreeSet<String>) -> Vec<(Part, String)> {
    let text = section.words.to_ascii_lowercase();
    let mut counts = BTreeMap::<&str, usize>::new();
    for word in words(&text) {
        *counts.entry(word).or_default() += 1;
    }
    let mut parts = Vec::new();
    let mut others = String::new();
    for (word, count) in counts {
        let is_own = !course.contains(word);
        if is_own && words(&section.heading).any(|it| it.eq_ignore_ascii_case(word)) {
            parts.push((Part::Title, word.into()));
        } else if is_own && count >= FREQUENT {
            parts.push((Part::Summary, word.into()));
        } else {
            others.extend([word, " "]);
        }
    }
    parts.push((Part::Body, others));
    parts
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_ascii_alphanumeric()).filter(|word| !word.is_empty())
}
