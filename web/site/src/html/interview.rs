//! The overview of the 30-minute path through the interview questions.

use super::items;
use crate::{
    body::{Body, escaped},
    page::Page,
    paths::{MINUTES, Path, Stop},
    references::TO_LEARN,
};

/// Renders the overview. The drill reads its questions from the hidden links in `path-questions`,
/// which have the URLs of the full list.
pub(super) fn path(pages: &[(Page, Body)]) -> String {
    let path = Path::interview();
    let [questions @ .., design, sheet] = &path.stops[..] else { return String::new() };
    let url = |stop: &Stop| format!("{TO_LEARN}{}", path.address(stop.slug));
    let link = |stop: &Stop| {
        let (page, _) = pages.iter().find(|(page, _)| stop.is(page))?;
        Some(format!(r#"<a href="{}">{}</a>"#, url(stop), escaped(&page.front.title)))
    };

    let links = items(questions.iter().filter_map(link));
    let for_drill =
        items(questions.iter().map(|stop| format!(r#"<a href="{}.html"></a>"#, stop.slug)));
    let count = questions.len();
    let [start, design, sheet] = [&path.stops[0], design, sheet].map(url);
    let [answering, designing, reviewing] = MINUTES;
    format!(
        r#"<section class="block short-path" aria-labelledby="30-minutes"><h2 id="30-minutes">Prepare in 30 minutes</h2>
<div><h3>Answer {count} questions <span>{answering} minutes</span></h3><ol>{links}</ol><ol class="path-questions" hidden>{for_drill}</ol>
<p><a class="button" href="{start}">Start with question 1</a></p></div>
<div><h3>Design a checkout <span>{designing} minutes</span></h3>
<p>Sketch your own design, then compare it with <a href="{design}">the worked answer</a>.</p>
<h3>Review one sheet <span>{reviewing} minutes</span></h3>
<p><a href="{sheet}">The interview sheet</a> has the essentials on one printable page.</p></div></section>"#
    )
}
