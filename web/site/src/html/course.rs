//! The path through the course: the home page, the rail of a task, and the link to the next task.

use coordinator_learn::course::Lesson;

use super::{DOWN, Frame, heading, items, lists, section_links};
use crate::{
    body::{Body, escaped},
    page::{Kind, Page},
    references::TO_LEARN,
};

const INTRODUCTION: &str = "start-here";
/// The lesson that follows the course.
const PRODUCTION: &str = "production";
/// A lesson that is not a task, and the number of the task that it follows.
const ISOLATION: (&str, u8) = ("isolation-levels", 5);
const COMMON_MISTAKES: &str = "common-mistakes";
const SUMMARY: &str = "An order updates three databases, and any of them can crash. How do you make sure that all three \
                       change, or none? In each task you read about a protocol, break it and implement it.";

/// The URL, title and description of each resource that follows the course.
const RESOURCES: [(&str, &str, &str); 5] = [
    (
        "interview/index.html",
        "Interview prep",
        "Prepare in 30 minutes, or practise every question.",
    ),
    (
        "reference/common-mistakes.html",
        "Common mistakes",
        "See each bug happen, and how to fix it.",
    ),
    (
        "reference/service-patterns.html",
        "Service patterns",
        "Start from a symptom, and fix the design.",
    ),
    (
        "reference/comparison.html",
        "Which protocol to choose",
        "Weigh safety, blocking, cost and isolation.",
    ),
    ("concepts/index.html", "Concepts", "Look up a term, with a run that shows it."),
];

/// The URL and title of the remaining resources.
const MORE: [(&str, &str); 8] = [
    ("reference/start-here.html", "A preview in eight questions"),
    ("tasks/index.html", "Task summaries"),
    ("challenges/index.html", "Challenges"),
    ("reference/lecture.html", "For a lecture"),
    ("task-builder.html", "Make a task"),
    ("grade.html", "Grade submissions"),
    ("reference/index.html", "Reference"),
    ("manual/cli.html", "Command line"),
];

/// Returns Learn's home page.
pub(crate) fn home(pages: &[(Page, Body)], head_tags: &str) -> String {
    let tasks: Vec<&(Page, Body)> = pages.iter().filter(|it| it.0.kind == Kind::Task).collect();
    let first = tasks.first().map(|(page, _)| page.address()).unwrap_or_default();
    let path: String =
        tasks.chunk_by(|a, b| a.0.front.track == b.0.front.track).map(chapter).collect();
    let lesson = |slug: &str, after: &str| {
        let page = pages.iter().find(|(page, _)| is_reference(page, slug));
        page.map_or_else(String::new, |(page, _)| {
            let (url, title) = (page.address(), escaped(&page.front.title));
            format!(r#"<p class="path-end">After {after}: <a href="{url}">{title}</a></p>"#)
        })
    };
    let lessons =
        lesson(ISOLATION.0, &format!("task {}", ISOLATION.1)) + &lesson(PRODUCTION, "the course");
    let resources = items(
        RESOURCES
            .iter()
            .map(|(url, title, about)| format!(r#"<a href="{url}">{title}</a><p>{about}</p>"#)),
    );
    let more = MORE.map(|(url, title)| format!(r#"<a href="{url}">{title}</a>"#)).join(" · ");
    let search = lists::SEARCH;
    let main = format!(
        r#"<h1>Learn distributed transactions</h1><p class="summary">{SUMMARY}</p>
<div class="course-start" data-live="continue"><a class="button" href="{first}">Start the course</a></div>
<div class="course">{path}</div>
<div class="path-foot"><p class="path-key"><span class="is-fast">Fast track: start with these</span> <span>In more depth</span></p>{lessons}</div>
<h2>Practise and look up</h2><ul class="resources">{resources}</ul>
{search}<p class="may">More: {more}</p>
<div data-live="progress"></div>"#
    );
    Frame { title: "The course", summary: SUMMARY, to_learn: "", head_tags, data: None }
        .around(&main)
}

/// Renders one stretch of the path. The live page marks each task with its progress.
fn chapter(tasks: &[&(Page, Body)]) -> String {
    let track = tasks.first().and_then(|(page, _)| page.front.track.as_deref());
    let stops = items(tasks.iter().map(|(page, body)| {
        let (url, front, exercises) = (page.address(), &page.front, lists::exercises(body));
        let (number, title) = (front.number.unwrap_or_default(), escaped(&front.title));
        let (fast, note) = if front.fast {
            (" data-fast", r#"<span class="visually-hidden"> (fast track)</span>"#)
        } else {
            ("", "")
        };
        format!(
            r#"<a href="{url}" title="{}" data-heading="{}" data-exercises="{exercises}"{fast}><span class="path-number">{number}</span> {title}{note}</a>"#,
            escaped(&front.summary),
            escaped(&heading(page)),
        )
    }));
    format!("<div><h2>{}</h2><ol>{stops}</ol></div>", escaped(track.unwrap_or_default()))
}

fn is_reference(page: &Page, slug: &str) -> bool {
    page.kind == Kind::Reference && page.slug == slug
}

/// Returns the sticky bar of a task. The live page adds the exercises.
pub(super) fn rail(body: &Body) -> String {
    let links = items(
        section_links(body).chain([format!(r#"<a href="{TO_LEARN}index.html">All tasks</a>"#)]),
    );
    format!(
        "<nav class=\"task-rail\" aria-label=\"Task progress\">\
         <button type=\"button\" popovertarget=\"rail-contents\">Contents{DOWN}</button>\
         <ul id=\"rail-contents\" class=\"popover\" popover=\"auto\">{links}</ul><div data-live=\"rail\"></div></nav>"
    )
}

/// Returns whether a page is a task, or a lesson that leads to one.
pub(super) fn includes(page: &Page) -> bool {
    page.kind == Kind::Task || is_reference(page, INTRODUCTION) || is_reference(page, ISOLATION.0)
}

/// Returns the box that leads on from a page of the course, or from the common mistakes.
pub(super) fn next_step(page: &Page, pages: &[Page]) -> String {
    let links = if includes(page) {
        next_tasks(page, pages)
    } else if is_reference(page, COMMON_MISTAKES) {
        let count = pages.iter().filter(|it| it.kind == Kind::Mistake).count();
        format!(
            r#"<a class="button" href="{TO_LEARN}mistakes/index.html">See all {count} mistakes</a>"#
        )
    } else {
        return String::new();
    };
    let message = if page.kind == Kind::Task { r#"<div data-live="finish"></div>"# } else { "" };
    format!(
        r#"<section class="next-step" aria-label="Next step">{message}<p class="player-row">{links}</p></section>"#
    )
}

/// Links to the next task on the default route, and to the next in order if the route skips it.
fn next_tasks(page: &Page, pages: &[Page]) -> String {
    let link = |class: &str, label: &str, to: &Page| {
        let (url, title) = (to.address(), escaped(&heading(to)));
        format!(r#"<a class="{class}" href="{TO_LEARN}{url}">{label}: {title}</a>"#)
    };
    let page_of = |lesson: Option<Lesson>| {
        let slug = lesson?.page;
        pages.iter().find(|it| it.kind == Kind::Task && it.slug == slug)
    };
    let is_isolation = is_reference(page, ISOLATION.0);
    let here =
        if is_isolation { Lesson::numbered(ISOLATION.1) } else { Lesson::of_page(&page.slug) };
    let in_order = page_of(Lesson::numbered(here.map_or(1, |it| it.number + 1)));
    let next = here.map_or(in_order, |it| page_of(it.next()));
    let drill = format!(
        r#"<a href="{TO_LEARN}interview/index.html">Test yourself with interview questions</a>."#
    );
    let Some((next, in_order)) = next.zip(in_order) else {
        let production = pages.iter().find(|it| is_reference(it, PRODUCTION));
        let next = production.map(|it| link("button", "Next", it)).unwrap_or_default();
        return format!("{next}<span>This is the last task of the course. {drill}</span>");
    };
    let precedes_isolation = !is_isolation && here.is_some_and(|it| it.number == ISOLATION.1);
    let isolation = pages.iter().find(|it| precedes_isolation && is_reference(it, ISOLATION.0));
    if let Some(isolation) = isolation {
        return link("button", "Next", isolation)
            + &link("to-page", "Or go to the next task", next);
    }
    let other = if next.path != in_order.path {
        link("to-page", "That skips ahead on the fast track. To take every task, go to", in_order)
    } else if page.front.fast && !next.front.fast {
        format!("<span>The fast track ends here. {drill}</span>")
    } else {
        String::new()
    };
    link("button", "Next", next) + &other
}
