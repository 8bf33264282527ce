//! Layout that Markdown cannot express: card grids, folded sections and keyboard scrolling.

use crate::page::{Kind, Page};

const COMPARISON: &str = "comparison";

/// Returns whether the page's blockquotes are cards rather than asides.
pub(super) fn has_cards(page: &Page) -> bool {
    page.kind == Kind::Reference && [COMPARISON, "common-mistakes"].contains(&&*page.slug)
}

/// Lays out a page's HTML. Matching on tags is safe because authors cannot write HTML and all text is escaped.
pub(super) fn arrange(page: &Page, html: &str) -> String {
    let html = scrollable(html);
    if !has_cards(page) {
        return html;
    }
    let html = html
        .replace("<blockquote>", r#"<div class="card-grid"><blockquote>"#)
        .replace("</blockquote>\n", "</blockquote></div>")
        .replace(r#"</blockquote></div><div class="card-grid">"#, "</blockquote>");
    if page.slug == COMPARISON { fold_tables(&html) } else { html }
}

/// Lets the keyboard scroll code blocks and tables.
pub(super) fn scrollable(html: &str) -> String {
    html.replace("<pre>", r#"<pre tabindex="0">"#).replace("<table>", r#"<table tabindex="0">"#)
}

/// Folds each section that has a table and follows the `compare` block, which already summarises it.
fn fold_tables(html: &str) -> String {
    let block = html.find(r#"<section class="block compare""#).unwrap_or(html.len());
    let (before, after) = html.split_at(block);
    let mut sections = after.split("<h2 ");
    let mut folded = [before, sections.next().unwrap_or_default()].concat();
    for section in sections {
        match section.split_once("</h2>").filter(|(_, body)| body.contains("<table")) {
            Some((heading, body)) => folded.extend([
                r#"<details class="folded"><summary><h2 "#,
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
