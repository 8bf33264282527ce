//! The folds of an interview question, and the overview of the 30-minute path.

use super::{items, lists::exercises};
use crate::{
    body::{Body, escaped},
    page::{Kind, Page},
    paths::{MINUTES, Path, Stop},
    references::TO_LEARN,
};

/// The heading below which each paragraph that starts in bold asks a question.
const FOLLOW_UPS: &str = r#"<h2 id="follow-up-questions">"#;

/// Renders the answer to a question from its summary and the HTML of its `text`. The drill reads
/// both from `#answer`, and a link to that anchor opens the fold.
pub(super) fn answer(page: &Page, text: &str) -> String {
    let (summary, text) = (escaped(&page.front.summary), fold_follow_ups(text));
    if !text.contains(" data-exercise=\"") {
        return format!(
            r#"<p class="may">Answer aloud or on paper first.</p><details class="interview-answer"><summary>Show the answer</summary><div id="answer"><p class="summary">{summary}</p>{text}</div></details>"#
        );
    }

    // Exercises must be reachable without asking for the answer, so only the summary is withheld.
    format!(r#"<div id="answer"><p class="summary" hidden>{summary}</p>{text}</div>"#)
}

/// Folds the answer to each follow-up question, with any paragraphs and tables that continue it.
fn fold_follow_ups(html: &str) -> String {
    let Some((before, rest)) = html.split_once(FOLLOW_UPS) else { return html.into() };
    let (section, after) = rest.split_at(rest.find("<h2 ").unwrap_or(rest.len()));

    let mut parts = section.split("<p><strong>");
    let mut folded = [before, FOLLOW_UPS, parts.next().unwrap_or_default()].concat();
    for part in parts {
        let (question, answer) = part.split_once("</strong>").unwrap_or((part, ""));
        folded.extend([
            r#"<details class="follow-up"><summary>"#,
            question,
            "</summary><p>",
            answer.trim_start(),
            "</details>",
        ]);
    }
    folded + after
}

/// Returns the tasks that link to a question, in which the learner builds its answer.
pub(super) fn tasks<'a>(question: &Page, pages: impl Iterator<Item = &'a Page>) -> Vec<&'a Page> {
    let link = format!("]({}:{})", Kind::Interview.scheme(), question.slug);
    pages.filter(|page| page.kind == Kind::Task && page.text.contains(&link)).collect()
}

/// Renders a question of the list, with its short answer folded. The drill reads its attributes.
pub(super) fn question(page: &Page, body: &Body, pages: &[(Page, Body)]) -> String {
    let task = |task: &Page| {
        let (url, title) = (task.address(), escaped(&task.front.title));
        Some(format!(
            r#"<a href="{TO_LEARN}{url}" title="{title}">task {}</a>"#,
            task.front.number?
        ))
    };
    let tasks = tasks(page, pages.iter().map(|(page, _)| page));
    let tasks: Vec<String> = tasks.into_iter().filter_map(task).collect();
    let build = if tasks.is_empty() {
        String::new()
    } else {
        format!(" · Build it: {}", tasks.join(", "))
    };

    let (front, name, exercises) = (&page.front, &page.slug, exercises(body));
    let (title, summary) = (escaped(&front.title), escaped(&front.summary));
    let number = front.number.unwrap_or(u32::MAX);
    let topic = escaped(front.track.as_deref().unwrap_or_default());
    format!(
        r#"<li><details class="folded question"><summary data-name="{name}" data-number="{number}" data-topic="{topic}">{title}</summary><p id="{name}">{summary}</p><p><a href="{name}.html#answer" data-exercises="{exercises}">Full answer</a>{build}</p></details></li>"#
    )
}

/// Renders a question outside the list, so without the drill's attributes. `question` and `answer`
/// are HTML, and `url` is the page of the full answer.
pub(crate) fn fold(class: &str, question: &str, answer: &str, url: Option<&str>) -> String {
    let link = |url| format!(r#"<p><a href="{url}#answer">Full answer</a></p>"#);
    let link = url.map_or_default(link);
    format!(
        r#"<details class="{class}"><summary>{question}</summary><p>{answer}</p>{link}</details>"#
    )
}

/// Renders the overview. The drill reads its questions from the hidden links in `path-questions`,
/// which have the URLs of the full list.
pub(super) fn path(pages: &[(Page, Body)]) -> String {
    let path = Path::interview();
    let [questions @ .., design, sheet] = &path.stops[..] else { return String::new() };
    let url = |stop: &Stop| format!("{TO_LEARN}{}", path.address(stop.slug));
    // The full list repeats these questions, so only it has their ids and the drill's attributes.
    let question = |stop: &Stop| {
        let (page, _) = pages.iter().find(|(page, _)| stop.is(page))?;
        let (title, summary) = (escaped(&page.front.title), escaped(&page.front.summary));
        Some(fold("folded", &title, &summary, Some(&url(stop))))
    };

    let folds = items(questions.iter().filter_map(question));
    let for_drill =
        items(questions.iter().map(|stop| format!(r#"<a href="{}.html"></a>"#, stop.slug)));
    let count = questions.len();
    let [start, design, sheet] = [&path.stops[0], design, sheet].map(url);
    let [answering, designing, reviewing] = MINUTES;
    format!(
        r#"<section class="block short-path" aria-labelledby="30-minutes"><h2 id="30-minutes">Prepare in 30 minutes</h2>
<div><h3>Answer {count} questions <span>{answering} minutes</span></h3><ol>{folds}</ol><ol class="path-questions" hidden>{for_drill}</ol>
<p><a class="button" href="{start}">Start with question 1</a></p></div>
<div><h3>Design a checkout <span>{designing} minutes</span></h3>
<p>Sketch your own design, then <a href="{design}">defend it against simulated failures</a>.</p>
<h3>Review one sheet <span>{reviewing} minutes</span></h3>
<p><a href="{sheet}">The interview sheet</a> has the essentials on one printable page.</p></div></section>"#
    )
}
