//! Renders pages as HTML that works without JavaScript. Interactive blocks carry their definition
//! as JSON.

mod answer_form;
mod blocks;
mod comparison;
pub(crate) mod course;
pub(crate) mod glossary;
pub(crate) mod interview;
mod layout;
mod lists;
pub(crate) mod manual;
mod path;

use std::{collections::BTreeMap, fmt::Write};

use crate::{
    body::{Body, Piece, Section, escaped},
    catalogue, fairness,
    figures::Figures,
    page::{Kind, Page},
    paths::{self, Path, Place},
    references::{References, TO_LEARN, TO_ROOT},
};

pub(crate) use course::home;
pub(crate) use lists::{exercises, list, search, shell, tour_player};

/// The shared page layout, and the page's location relative to Learn.
struct Frame<'a> {
    title: &'a str,
    summary: &'a str,
    /// The relative path to Learn: `../` for a page in a subfolder.
    to_learn: &'a str,
    /// The `<head>` tags that load the application's styles and wasm module.
    head_tags: &'a str,
    /// The adjacent data file for the Lab, if any.
    data: Option<String>,
}

const MARK: &str = concat!(
    r#"<svg class="brand-mark" viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">"#,
    r#"<path d="M12 5v6M12 11l-6 6M12 11l6 6"/><circle cx="12" cy="5" r="2.6"/>"#,
    r#"<circle cx="6" cy="18" r="2.6"/><circle cx="18" cy="18" r="2.6"/></svg>"#,
);

const DOWN: &str = r#"<svg class="glyph" viewBox="0 0 24 24" width="18" height="18" aria-hidden="true"><path d="M6 9l6 6 6-6"/></svg>"#;

const SEARCH_ICON: &str = r#"<svg class="glyph" viewBox="0 0 24 24" width="18" height="18" aria-hidden="true"><path d="M11 4a7 7 0 100 14 7 7 0 000-14zM16 16l5 5"/></svg>"#;

impl Frame<'_> {
    /// Renders a page of Learn with this main content.
    fn around(&self, main: &str) -> String {
        self.document("Learn", &main_element(main))
    }

    /// Renders a page with `body` between the header and the footer. `area` follows the title in
    /// the browser's tab.
    fn document(&self, area: &str, body: &str) -> String {
        let (title, summary) = (escaped(self.title), escaped(self.summary));
        let to_learn = self.to_learn;
        let to_root = format!("{to_learn}../");
        let head_tags = self.head_tags.replace("\"./", &format!("\"{to_root}"));
        let link =
            |name| format!(r#"<link rel="alternate" type="application/json" href="{name}">"#);
        let data = self.data.as_deref().map_or_else(String::new, link);

        format!(
            r##"<!doctype html>
<html lang="en" data-root="{to_root}" data-mounts="learn">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title} · {area} · Coordinator</title>
<meta name="description" content="{summary}">
<link rel="icon" href="data:,">
{head_tags}<link rel="stylesheet" href="{to_learn}learn.css">
<script type="module" async src="{to_learn}early.js"></script>
{data}</head>
<body>
<a class="skip" href="#text">Skip to content</a>
<header class="top-bar">
<a class="brand" href="{to_root}index.html">{MARK}<span>Coordinator</span></a>
<button type="button" class="screens-button" popovertarget="screens" aria-label="Screen: Learn">Learn{DOWN}</button>
<nav id="screens" class="screens" popover="auto" aria-label="Screens">
<a href="{to_learn}index.html" aria-current="page">Learn</a>
<a href="{to_root}index.html#/resume">Play</a>
<a href="{to_root}compare.html">Compare</a>
<a href="{to_root}lab.html">Lab</a>
</nav>
<div class="site-tools" data-live="tools"><a class="icon-button" href="{to_learn}search.html" aria-label="Search">{SEARCH_ICON}</a></div>
</header>
{body}
<footer class="site-footer"><a href="{to_learn}manual/index.html">Manual</a> <a href="{to_learn}manual/install.html">Install</a></footer>
</body>
</html>
"##
        )
    }
}

fn main_element(content: &str) -> String {
    format!("<main id=\"text\" tabindex=\"-1\">\n{content}\n</main>")
}

/// Renders a page at each of its URLs, which are relative to Learn. Its own comes first.
pub(crate) fn editions(
    page: &Page,
    body: &Body,
    references: &References<'_>,
    figures: &mut Figures,
    head_tags: &str,
) -> Vec<(String, String)> {
    let own = self::page(page, body, None, references, figures, head_tags);
    let mut editions = vec![(page.address(), own)];

    let canonical = format!("<link rel=\"canonical\" href=\"{TO_LEARN}{}\">\n", page.address());
    let head_tags = format!("{head_tags}{canonical}");
    let mut add = |address: String, place: Option<Place<'_>>| {
        editions.push((address, self::page(page, body, place, references, figures, &head_tags)));
    };

    for place in Path::all().iter().filter_map(|path| path.place(page)) {
        add(place.path.address(&page.slug), Some(place));
    }
    if let Some(address) = paths::former_address(page) {
        add(address, None);
    }
    if catalogue::is(page) {
        for address in catalogue::OTHER_ADDRESSES {
            add(address.into(), None);
        }
    }

    editions
}

/// Renders a complete page, as it appears at a place on a path, or by itself.
pub(crate) fn page(
    page: &Page,
    body: &Body,
    on_path: Option<Place<'_>>,
    references: &References<'_>,
    figures: &mut Figures,
    head_tags: &str,
) -> String {
    let front = &page.front;
    let is_lesson = course::is_lesson(page);
    let mut main = opening(page, body, on_path);
    let text_start = main.len();

    let mut exercises = 0;
    let mut places = BTreeMap::<&str, usize>::new();
    for (index, piece) in body.pieces.iter().enumerate() {
        match piece {
            Piece::Html(html) => main += html,
            Piece::Block(block, line) => {
                let place = places.entry(blocks::name(block)).or_default();
                *place += 1;
                let (place, figures) = (*place, &mut *figures);
                let is_opening = is_lesson && index == 1 && !body.pieces[0].has_heading();
                let optional = body.optional.get(line);
                let writer = blocks::Writer {
                    page,
                    line: *line,
                    place,
                    is_opening,
                    is_in_section: main.contains("<h2"),
                    optional,
                    references,
                    figures,
                };

                let is_numbered = is_lesson && optional.is_none();
                exercises += usize::from(is_numbered && blocks::exercise(block).is_some());
                let html = writer.block(block, is_numbered.then_some(exercises));
                append_block(&mut main, &html, body, index);
            }
        }
    }

    if page.kind == Kind::Interview {
        let text = main.split_off(text_start);
        main += &interview::answer(page, &text);
    }
    let mut main = layout::arrange(page, &main);
    main += &course::next_step(page, on_path, references.pages);
    main += &foot(page, on_path, references);

    let data = (page.kind == Kind::Stage).then(|| format!("{}.json", page.slug));
    let (title, summary) = (&front.title, &front.summary);
    // Progress is saved under the page's own name, whichever URL shows it.
    let name = format!(r#" data-page="{}/{}""#, page.kind.folder(), page.slug);
    let main = main_element(&main).replacen('>', &format!("{name}>"), 1);
    Frame { title, summary, to_learn: TO_LEARN, head_tags, data }.document("Learn", &main)
}

/// Appends the HTML of the block at `index`, in a fold if it needs one.
fn append_block(main: &mut String, html: &str, body: &Body, index: usize) {
    let optional = |index: usize| match &body.pieces[index] {
        Piece::Block(_, line) => body.optional.get(line),
        Piece::Html(_) => None,
    };

    if let Some(reason) = optional(index) {
        *main += &layout::review(html, reason);
    } else if !fairness::is_folded(body, index) {
        *main += html;
    } else if optional(index - 1).is_some() {
        layout::add_to_review(main, &layout::spoiler(html));
    } else {
        *main += &layout::spoiler(html);
    }
}

/// Renders everything above the text: the navigation, the title and the summary.
fn opening(page: &Page, body: &Body, on_path: Option<Place<'_>>) -> String {
    let (front, is_lesson) = (&page.front, course::is_lesson(page));
    let mut main = if is_lesson { course::rail(page, body) } else { String::new() };
    if let Some(place) = on_path {
        main += &path::position(page, place);
    } else if !is_lesson {
        main += &crumbs(page);
    }

    let _ = writeln!(main, "<h1>{}</h1>", escaped(&heading(page)));
    // A lesson opens with its content, and an interview question's summary is part of its answer.
    if !is_lesson && page.kind != Kind::Interview {
        let _ = write!(main, "<p class=\"summary\">{}</p>", escaped(&front.summary));
    }

    if layout::is_sheet(page) {
        main += r#"<div class="sheet-button" data-live="print"></div>"#;
    } else if !is_lesson && page.kind != Kind::Mistake && !comparison::is(page) {
        main += &contents(body);
    }

    main
}

/// Links to Learn, and to the list that the page is in.
fn crumbs(page: &Page) -> String {
    let list = match page.kind {
        _ if catalogue::is(page) => String::new(),
        Kind::Mistake => {
            format!(r#" › <a href="{TO_LEARN}{}">{}</a>"#, catalogue::ADDRESS, catalogue::TITLE)
        }
        kind => {
            format!(r#" › <a href="{TO_LEARN}{}/index.html">{}</a>"#, kind.folder(), kind.heading())
        }
    };
    format!(
        r#"<nav class="crumbs" aria-label="You are here"><a href="{TO_LEARN}index.html">Learn</a>{list}</nav>"#
    )
}

/// Renders the table of contents of a long page.
fn contents(body: &Body) -> String {
    const LONG: usize = 4;
    if section_links(body).count() < LONG {
        return String::new();
    }
    format!(
        r#"<nav class="contents" aria-label="On this page"><ul class="chips">{}</ul></nav>"#,
        items(section_links(body))
    )
}

fn section_links(body: &Body) -> impl Iterator<Item = String> {
    let main = body.sections.iter().filter(|section| section.is_main);
    main.map(|Section { id, words, .. }| format!(r##"<a href="#{id}">{}</a>"##, escaped(words)))
}

/// Returns the title, prefixed with the number for a task.
pub(crate) fn heading(page: &Page) -> String {
    match (page.kind, page.front.number) {
        (Kind::Task, Some(number)) => format!("{number}. {}", page.front.title),
        _ => page.front.title.clone(),
    }
}

/// Renders the footer: related pages, sources and the next page.
fn foot(page: &Page, on_path: Option<Place<'_>>, references: &References<'_>) -> String {
    let front = &page.front;
    let mut foot = String::new();
    let mut leads_to = |label: &str, pages: Vec<&Page>| {
        let link = |page: &Page| {
            let title = escaped(&page.front.title);
            format!(r#"<a href="{TO_LEARN}{}">{title}</a>"#, page.address())
        };
        if !pages.is_empty() {
            let links = items(pages.into_iter().map(link));
            let _ = write!(foot, r#"<div><h2>{label}</h2><ul class="chips">{links}</ul></div>"#);
        }
    };

    let of_kind = |kind: Kind| references.pages.iter().filter(move |it| it.kind == kind);
    let named = |kind: Kind, names: &[String]| -> Vec<&Page> {
        names.iter().filter_map(|name| of_kind(kind).find(|it| it.is_called(name))).collect()
    };
    // Returns the pages of one kind that use this concept.
    let users = |kind: Kind| -> Vec<&Page> {
        let uses = |it: &&Page| it.front.concepts.iter().any(|name| page.is_called(name));
        of_kind(kind).filter(uses).collect()
    };

    leads_to("Prerequisites", named(Kind::Task, &front.needs));
    if page.kind == Kind::Concept {
        leads_to("Related tasks", users(Kind::Task));
        leads_to("Interview questions", users(Kind::Interview));
    }
    if page.kind == Kind::Interview {
        leads_to("Build it", interview::tasks(page, references.pages.iter()));
    }
    let near = front.near.iter().filter(|near| !front.concepts.contains(near));
    let concepts: Vec<String> = front.concepts.iter().chain(near).cloned().collect();
    leads_to("Concepts", named(Kind::Concept, &concepts));

    if !front.sources.is_empty() {
        let sources = items(front.sources.iter().map(|source| escaped(source)));
        let _ = write!(foot, r#"<div><h2>Sources</h2><ul class="sources">{sources}</ul></div>"#);
    }
    if on_path.is_none() && !catalogue::is(page) {
        foot += &neighbours(page, references.pages);
    }

    format!(r#"<footer class="foot">{foot}</footer>"#)
}

/// Links to the adjacent pages in the ordinary order. In the course, the box above the footer has
/// the next one.
fn neighbours(page: &Page, pages: &[Page]) -> String {
    let order: Vec<&Page> = if course::is_lesson(page) {
        course::lessons(pages.iter())
    } else {
        pages.iter().filter(|other| other.kind == page.kind).collect()
    };
    let here = order.iter().position(|other| other.slug == page.slug);
    let link = |place: Option<usize>, class: &str, word: &str| {
        let other = place.and_then(|place| order.get(place));
        other.map_or_else(String::new, |other| {
            let (url, title) = (other.address(), escaped(&heading(other)));
            format!(r#"<a class="{class}" href="{TO_LEARN}{url}"><span>{word}</span> {title}</a>"#)
        })
    };

    let previous = link(here.and_then(|here| here.checked_sub(1)), "previous", "Previous");
    let next = if course::includes(page) {
        String::new()
    } else {
        link(here.map(|here| here + 1), "next", "Next")
    };
    format!(r#"<nav class="beside" aria-label="Other pages">{previous}{next}</nav>"#)
}

/// Wraps HTML fragments in list items.
fn items(items: impl Iterator<Item = String>) -> String {
    items.map(|item| ["<li>", &item, "</li>"].concat()).collect()
}

/// Serialises a block, or texts that belong to it, for the live page.
fn json(value: &impl serde::Serialize) -> String {
    escaped(&serde_json::to_string(value).expect("blocks and texts serialise"))
}

/// Returns the page-relative URL of a run in Play.
fn play(references: &References<'_>, run: &str) -> String {
    references.play(run).unwrap_or_else(|_| TO_ROOT.into())
}
