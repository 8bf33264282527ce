//! Layout that Markdown cannot express: former anchors, folded sections and keyboard scrolling.

use super::comparison;
use crate::{
    body::{escaped, map_subsections},
    catalogue,
    page::{Kind, Page},
    paths,
    review::Optional,
};

const FOLDED: &str = r#"<details class="folded">"#;
/// The former anchors of renamed `##` headings: the start of the pages' URLs, the former anchor
/// and the current one.
const FORMER_ANCHORS: [(&str, &str, &str); 7] = [
    (catalogue::ADDRESS, "related-mistakes", "in-services-and-sagas"),
    (comparison::ADDRESS, "compare-the-details", "when-to-choose-which"),
    (comparison::ADDRESS, "compare-1", "when-to-choose-which"),
    ("mistakes/", "the-schedule", "root-cause"),
    ("mistakes/", "what-people-report", "the-symptom"),
    (
        "reference/isolation-levels.html",
        "two-phase-commit-does-not-add-isolation",
        "isolation-across-databases",
    ),
    ("tasks/orchestration.html", "save-first-then-send", "log-first-then-send"),
];

/// Returns whether the page is laid out to print on one sheet.
pub(super) fn is_sheet(page: &Page) -> bool {
    page.kind == Kind::Reference && page.slug == paths::SHEET
}

/// Lays out a page's HTML. Matching on tags is safe because authors cannot write HTML and all text
/// is escaped.
pub(super) fn arrange(page: &Page, html: &str) -> String {
    let html = with_former_anchors(page, scrollable(html));
    let html = if catalogue::is(page) {
        catalogue::arrange(&html)
    } else if comparison::is(page) {
        map_subsections(&html, |_, section| comparison::fold(section))
    } else {
        html
    };
    page.front.folded.iter().fold(html, |html, id| fold_section(&html, id))
}

/// Makes each former anchor of a page lead to its renamed heading.
fn with_former_anchors(page: &Page, html: String) -> String {
    let renamed = FORMER_ANCHORS.iter().filter(|(start, ..)| page.address().starts_with(start));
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

/// Folds an optional exercise.
pub(super) fn review(exercise: &str, reason: &Optional) -> String {
    let (title, note) = match reason {
        Optional::Repeats(lesson) => ("Review", format!("repeats an exercise of {lesson}")),
        Optional::Extra => ("Extra search", "does not count towards this task".into()),
    };
    format!(
        r#"<details class="review"><summary>{title} <span class="may">Optional: {}</span></summary>{exercise}</details>"#,
        escaped(&note)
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
