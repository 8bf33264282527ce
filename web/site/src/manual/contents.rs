//! Reads the groups and entries of the table of contents.

use pulldown_cmark::{Event, HeadingLevel, Tag, TagEnd};

use super::{
    CONTENTS, address,
    document::{Document, plain_text},
    file_name, links,
};
use crate::{body::Body, complaint::Complaint, page::Page};

/// A part of the manual, such as "Guides".
#[derive(Debug)]
pub(crate) struct Group {
    pub(crate) title: String,
    pub(crate) items: Vec<Item>,
}

/// An entry of the table of contents.
#[derive(Debug)]
pub(crate) struct Item {
    pub(crate) title: String,
    pub(crate) description: String,
    /// The listed file, relative to the project root.
    pub(crate) path: String,
    /// The URL relative to Learn, if the file is a page of Learn.
    pub(super) in_learn: Option<String>,
    /// The entry's line in the table of contents.
    pub(super) line: usize,
}

impl Item {
    /// Returns the URL, relative to Learn.
    pub(crate) fn address(&self) -> String {
        self.in_learn.clone().unwrap_or_else(|| address(&self.path))
    }
}

/// Returns each `##` heading with the list items below it.
pub(super) fn groups(
    contents: &Document,
    pages: &[(Page, Body)],
    complaints: &mut Vec<Complaint>,
) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    let mut names = vec![file_name(CONTENTS)];

    for (index, (event, line)) in contents.events.iter().enumerate() {
        let rest = &contents.events[index + 1..];
        match (event, groups.last_mut()) {
            (Event::Start(Tag::Heading { level: HeadingLevel::H2, .. }), _) => {
                let title = plain_text(rest, TagEnd::Heading(HeadingLevel::H2));
                groups.push(Group { title, items: Vec::new() });
            }
            (Event::Start(Tag::Item), Some(group)) => {
                let Some(item) = item(rest, *line, pages) else {
                    let what = "write each entry as `- [Title](file.md): Description.`";
                    complaints.push(contents.complaint(*line, what));
                    continue;
                };

                let name = file_name(&item.path);
                if names.contains(&name) {
                    let what =
                        format!("another page is also published as `{name}`: rename or remove one");
                    complaints.push(contents.complaint(*line, what));
                } else {
                    names.push(name);
                    group.items.push(item);
                }
            }
            _ => {}
        }
    }

    groups
}

/// Reads the entry at the start of `events`.
fn item(events: &[(Event<'_>, usize)], line: usize, pages: &[(Page, Body)]) -> Option<Item> {
    let (Event::Start(Tag::Link { dest_url, .. }), _) = events.first()? else { return None };
    let path = links::resolved(CONTENTS, dest_url).filter(|path| links::is_markdown(path))?;

    let title = plain_text(events, TagEnd::Link);
    let text = plain_text(events, TagEnd::Item);
    let description = text.strip_prefix(&title)?.strip_prefix(": ")?.to_owned();
    let in_learn = pages.iter().find(|(page, _)| page.path == path).map(|(page, _)| page.address());
    Some(Item { title, description, path, in_learn, line })
}
