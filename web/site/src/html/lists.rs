//! Renders the index pages and the search page.

use std::{collections::BTreeMap, fmt::Write};

use coordinator_engine::scenario::LIBRARY;

use super::{Frame, blocks, heading};
use crate::{
    body::{Body, Piece, escaped, slug},
    catalogue,
    manual::Manual,
    page::{Kind, Page},
    references::{References, TO_LEARN},
    tool_pages::ToolPage,
    tours,
};

/// Returns the ids of a page's required exercises, separated by spaces.
pub(crate) fn exercises(body: &Body) -> String {
    let mut places = BTreeMap::<&str, usize>::new();
    let mut ids = Vec::new();
    for piece in &body.pieces {
        let Piece::Block(block, line) = piece else { continue };
        let name = blocks::name(block);
        let place = places.entry(name).or_default();
        *place += 1;
        if blocks::exercise(block).is_some() && !body.optional.contains_key(line) {
            ids.push(format!("{name}-{place}"));
        }
    }
    ids.join(" ")
}

/// Renders the index for one kind of page, grouped by heading.
pub(crate) fn list(kind: Kind, pages: &[(Page, Body)], head_tags: &str) -> String {
    let mut main = format!(
        r#"<nav class="crumbs" aria-label="You are here"><a href="{TO_LEARN}index.html">Learn</a></nav><h1>{}</h1><p class="summary">{}</p>"#,
        kind.heading(),
        kind.about()
    );

    if kind == Kind::Interview {
        main += &super::interview::path(pages);
        let _ = write!(
            main,
            r#"<div id="drill" data-live="drill"></div><p><a href="{TO_LEARN}{}">{}</a> has the five common mistakes, and the other bugs by symptom.</p>
<p>Select a question to reveal its short answer. The answers are starting points: adapt them with your own experience.</p>"#,
            catalogue::ADDRESS,
            catalogue::TITLE,
        );
    }
    if kind == Kind::Concept {
        main += SEARCH;
    }
    if kind == Kind::Reference {
        let _ = write!(
            main,
            r#"<p>The command line, the file formats and the libraries are in <a href="{TO_LEARN}manual/index.html">the manual</a>.</p>"#
        );
    }

    main += &if kind == Kind::Concept {
        super::glossary::glossary(pages)
    } else {
        items(kind, pages, "")
    };

    Frame {
        title: kind.heading(),
        summary: kind.about(),
        to_learn: TO_LEARN,
        head_tags,
        data: None,
    }
    .around(&main)
}

/// Renders list items with URLs that start with `folder`.
pub(super) fn items(kind: Kind, pages: &[(Page, Body)], folder: &str) -> String {
    let of_kind: Vec<&(Page, Body)> = pages.iter().filter(|(page, _)| page.kind == kind).collect();
    let mut tracks: Vec<Option<&str>> = Vec::new();
    for (page, _) in &of_kind {
        if !tracks.contains(&page.front.track.as_deref()) {
            tracks.push(page.front.track.as_deref());
        }
    }

    let mut html = String::new();
    for track in tracks {
        html += r#"<div class="chapter">"#;
        if let Some(track) = track {
            // Play links to the challenges of each family.
            let id = (kind == Kind::Challenge).then(|| format!(r#" id="{}""#, slug(track)));
            let _ = write!(html, "<h2{}>{}</h2>", id.unwrap_or_default(), escaped(track));
        }

        html += r#"<ul class="pages">"#;
        for (page, body) in of_kind.iter().filter(|(page, _)| page.front.track.as_deref() == track)
        {
            if kind == Kind::Interview {
                html += &super::interview::question(page, body, pages);
                continue;
            }

            let _ = write!(
                html,
                r#"<li><a href="{folder}{}.html" data-exercises="{}">{}</a><p>{}</p>{}</li>"#,
                page.slug,
                exercises(body),
                escaped(&heading(page)),
                escaped(&page.front.summary),
                before(page, &of_kind),
            );
        }
        html += "</ul></div>";
    }
    html
}

/// Renders the prerequisites of a task.
fn before(page: &Page, all: &[&(Page, Body)]) -> String {
    let numbers = page.front.needs.iter().filter_map(|name| {
        let (needed, _) = all.iter().find(|(page, _)| page.is_called(name))?;
        Some(needed.front.number?.to_string())
    });
    match &numbers.collect::<Vec<_>>()[..] {
        [] => String::new(),
        [number] => format!(r#"<p class="before">Builds on task {number}.</p>"#),
        [rest @ .., last] => {
            format!(r#"<p class="before">Builds on tasks {} and {last}.</p>"#, rest.join(", "))
        }
    }
}

/// The mount point of the search widget.
pub(super) const SEARCH: &str = r#"<div data-live="search"></div>"#;

/// Renders a collapsible list of links from URLs and titles.
fn folded<'a>(heading: &str, links: impl Iterator<Item = (String, &'a str)>) -> String {
    let link = |(address, title): (String, &str)| {
        format!(r#"<a href="{}">{}</a>"#, escaped(&address), escaped(title))
    };
    let links = super::items(links.map(link));
    format!("<details><summary>{heading}</summary><ul>{links}</ul></details>")
}

/// Renders the search page, which lists everything if JavaScript is unavailable.
pub(crate) fn search(pages: &[(Page, Body)], manual: &Manual, head_tags: &str) -> String {
    let mut main = format!(
        r#"<nav class="crumbs" aria-label="You are here"><a href="index.html">Learn</a></nav><h1>Search</h1><div class="search-page">{SEARCH}</div><h2>All pages and runs</h2>"#
    );

    for kind in Kind::ALL {
        let of_kind = pages.iter().map(|(page, _)| page).filter(|page| page.kind == kind);
        let links = of_kind.map(|page| (page.address(), page.front.title.as_str()));
        main += &folded(kind.heading(), links);
    }
    main += &folded("Manual", manual.items().map(|item| (item.address(), item.title.as_str())));
    let runs = LIBRARY.iter().map(|run| (format!("../#/play/{}", run.id), run.title));
    main += &folded("Runs", runs);

    let summary = "Search the lessons, runs, concepts and the manual by question, symptom or term.";
    Frame { title: "Search", summary, to_learn: "", head_tags, data: None }.around(&main)
}

/// Renders the page that plays the tour in its URL, with the codes of the built-in tours.
pub(crate) fn tour_player(references: &References<'_>, head_tags: &str) -> String {
    let attribute = |name| {
        let code = tours::code(references.root, name, references.runs).unwrap_or_default();
        format!(r#" data-tour-{name}="{code}""#)
    };
    let main = format!(
        r#"<h1>Tour</h1><section class="block" data-live="task"{}><p>Loading… A tour needs JavaScript.</p></section>"#,
        tours::NAMES.map(attribute).concat()
    );
    let summary = "A tour, a lecture or an assignment about distributed transactions.";
    let page = Frame { title: "Tour", summary, to_learn: "", head_tags, data: None }.around(&main);
    // The player is a chunk of its own, so that lessons do not load the code of comparisons.
    page.replacen(r#"data-mounts="learn""#, r#"data-mounts="tour""#, 1)
}

/// Renders a page whose content comes from its URL or from the visitor.
pub(crate) fn shell(tool: &ToolPage, head_tags: &str) -> String {
    let &ToolPage { name: part, title, summary, .. } = tool;
    let main = format!(
        "<nav class=\"crumbs\" aria-label=\"You are here\"><a href=\"index.html\">Learn</a></nav>\
         <h1>{title}</h1><p class=\"summary\">{summary}</p><section class=\"block\" data-live=\"{part}\">\
         <p>Enable JavaScript to create or grade <a href=\"task.html\">a tour or a custom task</a>.</p></section>"
    );
    Frame { title, summary, to_learn: "", head_tags, data: None }.around(&main)
}
