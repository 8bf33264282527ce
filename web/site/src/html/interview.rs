//! The 30-minute path through the interview questions.

use super::items;
use crate::{
    body::{Body, escaped},
    page::{Kind, Page},
    references::TO_LEARN,
};

/// The questions of the path, in order.
pub(crate) const QUESTIONS: [&str; 9] = [
    "when-does-2pc-block",
    "does-3pc-solve-blocking",
    "saga-or-2pc",
    "orchestration-or-choreography",
    "exactly-once-saga-steps",
    "step-timed-out",
    "compensation-fails",
    "lost-event",
    "saga-anomalies",
];
const DESIGN: &str = "design-a-checkout";
/// The reference page that prints on one sheet.
pub(super) const SHEET: &str = "interview-sheet";

/// Renders the path. The drill reads its questions from the links in `path-questions`.
pub(super) fn path(pages: &[(Page, Body)]) -> String {
    let link = |slug: &str| {
        let mut pages = pages.iter().map(|(page, _)| page);
        let page = pages.find(|page| page.kind == Kind::Interview && page.slug == slug)?;
        Some(format!(r#"<a href="{slug}.html">{}</a>"#, escaped(&page.front.title)))
    };
    let questions = items(QUESTIONS.into_iter().filter_map(link));
    format!(
        r#"<section class="block short-path" aria-labelledby="30-minutes"><h2 id="30-minutes">Prepare in 30 minutes</h2>
<div><h3>Answer nine questions <span>18 minutes</span></h3><ol class="path-questions">{questions}</ol></div>
<div><h3>Design a checkout <span>9 minutes</span></h3>
<p>Sketch your own design, then compare it with <a href="{DESIGN}.html">the worked answer</a>.</p>
<h3>Review one sheet <span>3 minutes</span></h3>
<p><a href="{TO_LEARN}reference/{SHEET}.html">The interview sheet</a> has the essentials on one printable page.</p></div></section>"#
    )
}
