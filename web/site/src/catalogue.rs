//! The catalogue of common mistakes: one page, with an entry for each symptom.
//!
//! An entry is a `###` section. Its list has an item for each cause, which ends with the links in
//! [`ACTIONS`].

pub(crate) mod story;

use coordinator_design::PATTERNS;

use crate::{
    body::{self, Body},
    complaint::Complaint,
    page::{Kind, Page},
    references::TO_LEARN,
};

const SLUG: &str = "common-mistakes";
pub(crate) const ADDRESS: &str = "reference/common-mistakes.html";
pub(crate) const TITLE: &str = "Common mistakes";
/// The former URLs of the lists that the catalogue joins. Each serves the whole catalogue,
/// because a redirection without JavaScript would lose the anchor.
pub(crate) const OTHER_ADDRESSES: [&str; 2] =
    ["mistakes/index.html", "reference/service-patterns.html"];

/// The texts of the links that become a cause's buttons.
pub(crate) const ACTIONS: [&str; 3] = ["Watch it", "Fix it", "Read why"];
/// The number of common mistakes, whose entries come first and are not folded.
const COMMON: usize = 5;

pub(crate) fn is(page: &Page) -> bool {
    page.kind == Kind::Reference && page.slug == SLUG
}

/// Returns the Markdown of each entry, which begins with the text of its heading.
pub(crate) fn entries(catalogue: &Page) -> impl Iterator<Item = &str> {
    let entries = catalogue.text.split("\n### ").skip(1);
    entries.filter_map(|entry| entry.split("\n## ").next())
}

/// Reports each mistake, pattern and bug of a pattern that no entry links to.
pub(crate) fn complaints(catalogue: &Page, pages: &[Page]) -> Vec<Complaint> {
    let entries: String = entries(catalogue).collect();

    let mistakes = pages.iter().filter(|page| page.kind == Kind::Mistake);
    let mistakes = mistakes.map(|page| format!("[Read why](mistake:{})", page.slug));
    let patterns =
        PATTERNS.iter().map(|pattern| format!("[{}](lab:design/{})", pattern.name, pattern.id));
    let bugs = PATTERNS.iter().flat_map(|pattern| pattern.bugs);
    let bugs = bugs.map(|bug| format!("[Fix it](lab:design/{})", bug.id));

    let missing = mistakes.chain(patterns).chain(bugs).filter(|link| !entries.contains(link));
    missing
        .map(|link| catalogue.complaint(1, format!("add `{link}` to the entry of its symptom")))
        .collect()
}

/// Lays the entries out as cards and folded rows.
pub(crate) fn arrange(html: &str) -> String {
    body::map_subsections(html, |index, html| entry(html, index < COMMON))
}

/// Renders an entry. A common mistake shows its first cause, and any other entry only its symptom.
fn entry(html: &str, is_common: bool) -> String {
    let html: String = html.split_inclusive("</li>").map(with_buttons).collect();
    if !is_common {
        let (heading, rest) = html.split_once("</h3>").unwrap_or_default();
        return format!(
            r#"<details class="folded symptom"><summary>{heading}</h3></summary>{rest}</details>"#
        );
    }

    let html = with_linked_title(&html).unwrap_or(html);
    let Some((first, rest)) = html.split_once("</li>\n<li>") else {
        return format!(r#"<section class="symptom">{html}</section>"#);
    };
    let more = match rest.matches("</li>").count() {
        1 => "1 related bug".into(),
        count => format!("{count} related bugs"),
    };
    format!(
        r#"<section class="symptom">{first}</li></ul><details><summary>{more}</summary><ul><li>{rest}</details></section>"#
    )
}

/// Links the title of a card to the explanation of its first cause.
fn with_linked_title(card: &str) -> Option<String> {
    let [.., read_why] = ACTIONS;
    let (before, _) = card.split_once(&format!(r#"">{read_why}</a>"#))?;
    let (_, address) = before.rsplit_once(r#"href=""#)?;

    let (heading, rest) = card.split_once("</h3>")?;
    let (tag, title) = heading.split_once('>')?;
    Some(format!(r#"{tag}><a href="{address}">{title}</a></h3>{rest}"#))
}

/// Separates the links at the end of a cause from its text. `html` ends with the cause.
fn with_buttons(html: &str) -> String {
    let first = ACTIONS.iter().filter_map(|action| html.find(&format!(">{action}</a>"))).min();
    let start = first.and_then(|text| html[..text].rfind("<a "));
    let Some((html, start)) = html.strip_suffix("</li>").zip(start) else { return html.into() };

    let (text, links) = html.split_at(start);
    let text = text.replacen("<li>", r#"<li><span class="cause">"#, 1);
    format!(r#"{text}</span><span class="remedies">{links}</span></li>"#)
}

/// Gives each link to a mistake or a challenge its number of exercises, so that the live page shows
/// the progress there.
pub(crate) fn with_progress(html: &str, pages: &[(Page, Body)]) -> String {
    let listed =
        pages.iter().filter(|(page, _)| matches!(page.kind, Kind::Mistake | Kind::Challenge));
    listed.fold(html.to_owned(), |html, (page, body)| {
        // The title of a card has no class, and needs no second count.
        let href = format!(r#"class="to-page" href="{TO_LEARN}{}""#, page.address());
        html.replace(&href, &format!(r#"{href} data-exercises="{}""#, crate::html::exercises(body)))
    })
}
