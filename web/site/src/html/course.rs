//! The path through the course: the home page, the rail of a task, and the link to the next task.

use super::{DOWN, Frame, comparison, heading, items, lists, path, section_links};
use crate::{
    body::{Body, escaped},
    catalogue,
    page::{Kind, Page},
    paths::{Path, Place},
    references::TO_LEARN,
};

const INTRODUCTION: &str = "start-here";
/// The lesson that follows the course.
const PRODUCTION: &str = "production";
/// A lesson that is not a task, and the number of the task that it follows.
const ISOLATION: (&str, u32) = ("isolation-levels", 5);
/// The tasks after which a learner may skip ahead: the task, the link's label and its target.
const BRANCHES: [(&str, &str, &str); 2] = [
    ("saga", "Or continue with the sagas", "saga-with-compensation"),
    ("three-phase-commit-in-full", "Or skip the rest of 3PC", "paxos-commit"),
];
const SUMMARY: &str = "An order updates three databases, and any of them can crash. How do you make sure that all three \
                       change, or none? In each task you read about a protocol, break it and implement it.";

const PREREQUISITES: &str =
    "SQL transactions and HTTP. To write the code, you also need Python, JavaScript or Rust.";

/// The URL, title and HTML description of each section that follows the tasks.
const SECTIONS: [(&str, &str, &str); 4] = [
    (
        "interview/index.html",
        "Interview prep",
        "Answer a question aloud, then reveal the model answer.",
    ),
    (
        catalogue::ADDRESS,
        "Common mistakes",
        "See the root cause of a bug, and the code that fixes it.",
    ),
    (
        comparison::ADDRESS,
        "Comparison mode",
        r#"Read which protocol to choose, or <a href="../compare.html">run them side by side</a>."#,
    ),
    ("concepts/index.html", "Concepts", "Look up a term, with a run that shows it."),
];

/// The URL and title of the remaining resources.
const MORE: [(&str, &str); 7] = [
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
    let lessons = lessons(pages.iter().map(|(page, _)| page));
    let first = lessons.first().map_or_default(|page| page.address());
    let chapters = lessons.chunk_by(|before, page| before.front.track == page.front.track);
    let path: String = chapters.map(|lessons| chapter(lessons, pages)).collect();

    let interview = Path::interview();
    let first_question = interview.address(interview.stops[0].slug);
    let production = pages.iter().find(|(page, _)| is_reference(page, PRODUCTION));
    let production = production.map_or_else(String::new, |(page, _)| {
        let (url, title) = (page.address(), escaped(&page.front.title));
        format!(r#"<p class="path-end">After the course: <a href="{url}">{title}</a></p>"#)
    });

    let sections = SECTIONS.map(|(url, title, about)| {
        format!(r#"<section><h2><a href="{url}">{title}</a></h2><p>{about}</p></section>"#)
    });
    let sections = sections.concat();
    let more = MORE.map(|(url, title)| format!(r#"<a href="{url}">{title}</a>"#)).join(" · ");
    let search = lists::SEARCH;
    let main = format!(
        r#"<h1>Learn distributed transactions</h1><p class="summary">{SUMMARY}</p>
<p class="prerequisites"><b>Prerequisites:</b> {PREREQUISITES}</p>
<div class="course-start"><div data-live="continue"><a class="button" href="{first}">Start the course</a></div>
<a class="button is-secondary" href="{first_question}">30 minutes for an interview</a></div>
<div class="course-sections"><section class="course-tasks"><h2>Tasks</h2><div class="course">{path}</div>{production}</section>{sections}</div>
{search}<p class="may">More: {more}</p>
<div data-live="progress"></div>"#
    );
    Frame { title: "The course", summary: SUMMARY, to_learn: "", head_tags, data: None }
        .around(&main)
}

/// Returns the lessons in the order of the course map: the tasks, and the lesson on isolation
/// levels.
pub(super) fn lessons<'a>(pages: impl Iterator<Item = &'a Page>) -> Vec<&'a Page> {
    let mut lessons: Vec<&Page> = pages.filter(|page| is_lesson(page)).collect();
    lessons.sort_by_key(|page| position(page));
    lessons
}

/// Returns a key that sorts lessons into the order of the course.
pub(crate) fn position(page: &Page) -> (u32, Kind) {
    (page.front.number.unwrap_or(ISOLATION.1), page.kind)
}

/// Renders one stretch of the map. The live page marks each lesson with its progress.
fn chapter(lessons: &[&Page], pages: &[(Page, Body)]) -> String {
    let track = lessons.first().and_then(|page| page.front.track.as_deref());
    let read = |lesson: &&Page| pages.iter().find(|(page, _)| page.path == lesson.path);
    let stops = items(lessons.iter().filter_map(read).map(|(page, body)| stop(page, body)));
    format!("<div><h3>{}</h3><ol>{stops}</ol></div>", escaped(track.unwrap_or_default()))
}

fn stop(page: &Page, body: &Body) -> String {
    let (url, front, exercises) = (page.address(), &page.front, lists::exercises(body));
    let number = front.number.map_or_else(|| "+".into(), |number| number.to_string());
    let role = if page.kind == Kind::Task { "" } else { " data-extra" };
    format!(
        r#"<a href="{url}" title="{}" data-heading="{}" data-exercises="{exercises}"{role}><span class="path-number">{number}</span> {}</a>"#,
        escaped(&front.summary),
        escaped(&heading(page)),
        escaped(&front.title),
    )
}

fn is_reference(page: &Page, slug: &str) -> bool {
    page.kind == Kind::Reference && page.slug == slug
}

/// Returns the sticky bar of a lesson. The live page adds the exercises.
pub(super) fn rail(page: &Page, body: &Body) -> String {
    let noun = if page.kind == Kind::Task { "Task" } else { "Lesson" };
    let links = items(
        section_links(body).chain([format!(r#"<a href="{TO_LEARN}index.html">All tasks</a>"#)]),
    );
    format!(
        "<nav class=\"task-rail\" aria-label=\"{noun} progress\">\
         <button type=\"button\" popovertarget=\"rail-contents\">Contents{DOWN}</button>\
         <ul id=\"rail-contents\" class=\"popover\" popover=\"auto\">{links}</ul><div data-live=\"rail\"></div></nav>"
    )
}

/// Returns whether a page is on the course map.
pub(crate) fn is_lesson(page: &Page) -> bool {
    page.kind == Kind::Task || is_reference(page, ISOLATION.0)
}

/// Returns whether a page is a lesson, or the introduction that leads to them.
pub(super) fn includes(page: &Page) -> bool {
    is_lesson(page) || is_reference(page, INTRODUCTION)
}

/// Returns the box that leads on from a page of the course or of a path.
pub(super) fn next_step(page: &Page, on_path: Option<Place<'_>>, pages: &[Page]) -> String {
    let links = match on_path {
        Some(place) => path::links(place, pages),
        None if includes(page) => next_lessons(page, pages),
        None => return String::new(),
    };
    let message = if is_lesson(page) { r#"<div data-live="finish"></div>"# } else { "" };
    format!(
        r#"<section class="next-step" aria-label="Next step">{message}<p class="player-row">{links}</p></section>"#
    )
}

/// Links to the next lesson on the map, and to a later task if the learner may skip ahead.
fn next_lessons(page: &Page, pages: &[Page]) -> String {
    let link = |class: &str, label: &str, to: &Page| {
        let (url, title) = (to.address(), escaped(&heading(to)));
        format!(r#"<a class="{class}" href="{TO_LEARN}{url}">{label}: {title}</a>"#)
    };
    let button = |to: &Page| link("button", "Next", to);

    let lessons = lessons(pages.iter());
    let here = lessons.iter().position(|lesson| lesson.path == page.path);
    let [next, later @ ..] = &lessons[here.map_or(0, |here| here + 1)..] else {
        let production = pages.iter().find(|page| is_reference(page, PRODUCTION));
        return format!(
            r#"{}<span>This is the last task of the course. <a href="{TO_LEARN}interview/index.html">Test yourself with interview questions</a>.</span>"#,
            production.map_or_default(button)
        );
    };

    let (label, task) = match BRANCHES.iter().find(|(from, ..)| page.slug == *from) {
        Some(&(_, label, to)) => (label, later.iter().find(|task| task.slug == to)),
        None => ("Or go to the next task", later.first().filter(|_| next.kind != Kind::Task)),
    };
    button(next) + &task.map_or_default(|task| link("to-page", label, task))
}
