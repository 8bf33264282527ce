//! Renders the pages of the manual.

use std::fmt::Write;

use pulldown_cmark::{Event, HeadingLevel, Tag, TagEnd, html};

use super::{DOWN, Frame, items, layout, main_element};
use crate::{
    body::escaped,
    highlight,
    manual::{
        Item, Manual,
        document::{Document, Section, plain_text},
    },
    references::TO_LEARN,
};

/// The id of the list of pages.
const PAGES: &str = "manual-pages";
/// The id of the list of sections. The live page closes the popover with this id when one of its
/// links is followed.
const SECTIONS: &str = "rail-contents";
/// The ids of the layout, which no heading may have.
pub(crate) const RESERVED_IDS: [&str; 4] = ["text", "screens", PAGES, SECTIONS];

/// Renders a manual, or the table of contents.
pub(crate) fn page(manual: &Manual, document: &Document, head_tags: &str) -> String {
    let item = manual.item(document);
    let mut main = format!(
        r#"<div class="manual-search" data-live="search"><a href="{TO_LEARN}search.html">Search</a></div>"#
    );
    main += &text(document);
    main += &neighbours(manual, document);

    let (class, summary) = match item {
        Some(item) => ("manual", item.description.as_str()),
        None => ("manual manual-contents", "Tutorials, guides and reference for Coordinator."),
    };

    let (pages, main) = (pages(manual, document), main_element(&main));
    let sections = item.map_or_else(String::new, |_| sections(document));
    let body = format!(r#"<div class="{class}">{pages}{sections}{main}</div>"#);
    Frame { title: document.title(), summary, to_learn: TO_LEARN, head_tags, data: None }
        .document("Manual", &body)
}

/// Renders a page that forwards to an entry which is published at another URL.
pub(crate) fn redirect(item: &Item, head_tags: &str) -> String {
    let refresh =
        format!(r#"<meta http-equiv="refresh" content="0; url={TO_LEARN}{}">"#, item.address());
    let head_tags = &format!("{head_tags}{refresh}");
    Frame {
        title: &item.title,
        summary: &item.description,
        to_learn: TO_LEARN,
        head_tags,
        data: None,
    }
    .around(&format!("<h1>{}</h1>", link(item, "")))
}

/// Renders the Markdown, with the marks that the style sheet needs to keep narrow table columns
/// readable.
fn text(document: &Document) -> String {
    /// The length in bytes up to which code stays on one line, and a cell may be narrow.
    const SHORT: usize = 28;

    let mut events = Vec::new();
    let mut is_long_cell = false;
    for (index, (event, _)) in document.events.iter().enumerate() {
        match event {
            Event::Code(code) if code.len() <= SHORT => {
                let code = format!(r#"<code class="short">{}</code>"#, escaped(code));
                events.push(Event::InlineHtml(code.into()));
            }
            Event::Start(Tag::TableCell) => {
                is_long_cell =
                    plain_text(&document.events[index..], TagEnd::TableCell).len() > SHORT;
                events.push(event.clone());
                events.extend(
                    is_long_cell.then(|| Event::InlineHtml(r#"<div class="long">"#.into())),
                );
            }
            Event::End(TagEnd::TableCell) => {
                events.extend(is_long_cell.then(|| Event::InlineHtml("</div>".into())));
                events.push(event.clone());
            }
            _ => events.push(event.clone()),
        }
    }

    let mut text = String::new();
    html::push_html(&mut text, events.into_iter());
    // An empty header cell labels nothing, so make it a data cell.
    highlight::page(&layout::scrollable(&text.replace("<th></th>", "<td></td>")))
}

/// Renders a list of links, which is a sidebar on a wide screen and a popover on a narrow one.
fn sidebar(id: &str, label: &str, content: &str) -> String {
    format!(
        r#"<nav class="manual-nav" aria-label="{label}"><button type="button" popovertarget="{id}">{label}{DOWN}</button><div id="{id}" class="popover" popover="auto">{content}</div></nav>"#
    )
}

/// Renders the navigation. Only the first group and the current one are open, so that it fits a
/// laptop's screen.
fn pages(manual: &Manual, document: &Document) -> String {
    const CURRENT: &str = r#" aria-current="page""#;
    let is_here = |item: &Item| item.path == document.path;
    let current = if manual.items().any(is_here) { "" } else { CURRENT };
    let mut html = format!(r#"<a class="manual-home" href="index.html"{current}>Manual</a>"#);

    for (index, group) in manual.groups.iter().enumerate() {
        let open = if index == 0 || group.items.iter().any(is_here) { " open" } else { "" };
        let links =
            items(group.items.iter().map(|it| link(it, if is_here(it) { CURRENT } else { "" })));
        let title = escaped(&group.title);
        let _ = write!(html, "<details{open}><summary>{title}</summary><ul>{links}</ul></details>");
    }

    sidebar(PAGES, "Manual", &html)
}

fn link(item: &Item, attributes: &str) -> String {
    let (address, title) = (escaped(&item.address()), escaped(&item.title));
    format!(r#"<a href="{TO_LEARN}{address}"{attributes}>{title}</a>"#)
}

/// Renders the list of a page's sections, if it has any.
fn sections(document: &Document) -> String {
    let link = |Section { id, level, heading, .. }: &Section| {
        let class = match level {
            HeadingLevel::H2 => "",
            HeadingLevel::H3 => r#" class="subsection""#,
            _ => return None,
        };
        Some(format!(r##"<a href="#{id}"{class}>{}</a>"##, escaped(heading)))
    };

    let links = items(document.sections.iter().filter_map(link));
    if links.is_empty() {
        return String::new();
    }
    sidebar(SECTIONS, "On this page", &format!("<h2>On this page</h2><ul>{links}</ul>"))
}

/// Renders the links to the previous and the next manual.
fn neighbours(manual: &Manual, document: &Document) -> String {
    let all: Vec<&Item> = manual.items().collect();
    let Some(here) = all.iter().position(|item| item.path == document.path) else {
        return String::new();
    };

    let link = |item: Option<&&Item>, class: &str, word: &str| {
        item.map_or_else(String::new, |item| {
            let (address, title) = (escaped(&item.address()), escaped(&item.title));
            format!(
                r#"<a class="{class}" href="{TO_LEARN}{address}"><span>{word}</span> {title}</a>"#
            )
        })
    };

    let previous = link(all[..here].last(), "previous", "Previous");
    let next = link(all.get(here + 1), "next", "Next");
    format!(
        r#"<footer class="foot"><nav class="beside" aria-label="Other pages">{previous}{next}</nav></footer>"#
    )
}
