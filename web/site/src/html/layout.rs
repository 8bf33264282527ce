//! Layout that Markdown cannot express: card grids, folded sections and keyboard scrolling.

use crate::{
    body::escaped,
    catalogue,
    page::{Kind, Page},
    paths,
};

const COMPARISON: &str = "comparison";
const FOLDED: &str = r#"<details class="folded">"#;
/// The released anchors of renamed `##` headings: the page, the former anchor and the current one.
const FORMER_ANCHORS: [(&str, &str, &str); 3] = [
    ("common-mistakes", "related-mistakes", "in-services-and-sagas"),
    ("isolation-levels", "two-phase-commit-does-not-add-isolation", "isolation-across-databases"),
    ("orchestration", "save-first-then-send", "log-first-then-send"),
];

/// Returns whether the page's blockquotes are cards rather than asides.
pub(super) fn has_cards(page: &Page) -> bool {
    page.kind == Kind::Reference && page.slug == COMPARISON
}

/// Returns whether the page is laid out to print on one sheet.
pub(super) fn is_sheet(page: &Page) -> bool {
    page.kind == Kind::Reference && page.slug == paths::SHEET
}

/// Lays out a page's HTML. Matching on tags is safe because authors cannot write HTML and all text
/// is escaped.
pub(super) fn arrange(page: &Page, html: &str) -> String {
    let html = with_former_anchors(page, scrollable(html));
    let html = page.front.folded.iter().fold(html, |html, id| fold_section(&html, id));
    if catalogue::is(page) {
        return catalogue::arrange(&html);
    }
    if !has_cards(page) {
        return html;
    }

    let html = html
        .replace("<blockquote>", r#"<div class="card-grid"><blockquote>"#)
        .replace("</blockquote>\n", "</blockquote></div>")
        .replace(r#"</blockquote></div><div class="card-grid">"#, "</blockquote>");
    fold_tables(&html)
}

/// Makes each former anchor of a page lead to its renamed heading.
fn with_former_anchors(page: &Page, html: String) -> String {
    let renamed = FORMER_ANCHORS.iter().filter(|(slug, ..)| *slug == page.slug);
    renamed.fold(html, |html, (_, former, current)| {
        let heading = format!(r#"<h2 id="{current}">"#);
        html.replace(&heading, &format!(r#"{heading}<span id="{former}"></span>"#))
    })
}

/// Lets the keyboard scroll code blocks and tables.
pub(super) fn scrollable(html: &str) -> String {
    html.replace("<pre>", r#"<pre tabindex="0">"#).replace("<table>", r#"<table tabindex="0">"#)
}

/// Folds a figure that would answer the prediction above it. The fold is outside the block, which
/// the live page replaces.
pub(super) fn spoiler(figure: &str) -> String {
    format!(
        r#"<details class="spoiler"><summary>Show a diagram that explains the answer</summary>{figure}</details>"#
    )
}

/// Folds an exercise that repeats one of an earlier `lesson`.
pub(super) fn review(exercise: &str, lesson: &str) -> String {
    format!(
        r#"<details class="review"><summary>Review <span class="may">Optional: repeats an exercise of {}</span></summary>{exercise}</details>"#,
        escaped(lesson)
    )
}

/// Adds a figure to the [`review`] with which `html` ends.
pub(super) fn add_to_review(html: &mut String, figure: &str) {
    html.insert_str(html.len() - "</details>".len(), figure);
}

/// Folds the section with this anchor, and says how many required exercises it has.
fn fold_section(html: &str, id: &str) -> String {
    let start = html.find(&format!(r#"<h2 id="{id}">"#)).unwrap_or(html.len());
    let (before, section) = html.split_at(start);
    let Some((heading, rest)) = section.split_once("</h2>") else { return html.into() };

    let ends = [FOLDED, "<h2 "];
    let end = ends.iter().filter_map(|end| rest.find(end)).min().unwrap_or(rest.len());
    let (body, after) = rest.split_at(end);

    let count = match body.matches(" data-exercise=\"").count() {
        0 => String::new(),
        1 => r#" <span class="may">1 exercise</span>"#.into(),
        count => format!(r#" <span class="may">{count} exercises</span>"#),
    };
    format!("{before}{FOLDED}<summary>{heading}</h2>{count}</summary>{body}</details>{after}")
}

/// Folds each section that has a table and follows the `compare` block, which already summarises
/// it.
fn fold_tables(html: &str) -> String {
    let block = html.find(r#"<section class="block compare""#).unwrap_or(html.len());
    let (before, after) = html.split_at(block);

    let mut sections = after.split("<h2 ");
    let mut folded = [before, sections.next().unwrap_or_default()].concat();
    for section in sections {
        match section.split_once("</h2>").filter(|(_, body)| body.contains("<table")) {
            Some((heading, body)) => folded.extend([
                FOLDED,
                "<summary><h2 ",
                heading,
                "</h2></summary>",
                body,
                "</details>",
            ]),
            None => folded.extend(["<h2 ", section]),
        }
    }
    folded
}
