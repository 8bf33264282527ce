//! The path through the course: the home page, the rail of a task, and the link to the next task.

use super::{DOWN, Frame, heading, items, lists, section_links};
use crate::{
    body::{Body, escaped},
    page::{Kind, Page},
    references::TO_LEARN,
};

const INTRODUCTION: &str = "start-here";
const SUMMARY: &str = "A customer’s order updates three databases, and any of them can crash. Learn how two-phase commit, Paxos \
                       Commit and sagas deal with that by running them, breaking them and fixing them.";

/// Returns Learn's home page.
pub(crate) fn home(pages: &[(Page, Body)], head_tags: &str) -> String {
    let tasks = || pages.iter().map(|(page, _)| page).filter(|page| page.kind == Kind::Task);
    let first = tasks().next().map(Page::address).unwrap_or_default();
    let fast = tasks().filter(|task| task.front.fast).filter_map(|task| task.front.number);
    let fast = fast.map(|number| number.to_string()).collect::<Vec<_>>().join(", ");
    let course = lists::items(Kind::Task, pages, "tasks/");
    let exercises: usize = pages.iter().map(|(_, body)| lists::exercises(body)).sum();
    let (more, search) = (resources(pages), lists::SEARCH);
    let main = format!(
        r#"<h1>Learn distributed transactions</h1><p class="summary">{SUMMARY}</p>
<p class="course-start" data-live="continue"><a class="button" href="{first}">Start the course</a></p>
<p class="may">Short of time? Take the fast track: tasks {fast}. Each one links to the next.</p>
<div class="course">{course}</div>
<h2>Beyond the course</h2>{search}<ul class="lists">{more}</ul>
<h2>Your progress</h2><p class="may">The total includes tasks, challenges and Lab stages.</p>
<div data-live="progress" data-exercises="{exercises}"></div>"#
    );
    Frame { title: "The course", summary: SUMMARY, to_learn: "", head_tags, data: None }
        .around(&main)
}

fn resources(pages: &[(Page, Body)]) -> String {
    let link = |url: &str, title: &str, about: &str| {
        format!(r#"<a href="{url}">{}</a><p>{}</p>"#, escaped(title), escaped(about))
    };
    let featured = pages.iter().map(|(page, _)| page).filter(|page| {
        page.kind == Kind::Reference
            && [INTRODUCTION, "comparison", "common-mistakes", "lecture"].contains(&&*page.slug)
    });
    let featured =
        featured.map(|page| link(&page.address(), &page.front.title, &page.front.summary));
    let lists = Kind::ALL.into_iter().filter(|kind| *kind != Kind::Task);
    let lists = lists
        .map(|kind| link(&format!("{}/index.html", kind.folder()), kind.heading(), kind.about()));
    let builder = link(
        "task-builder.html",
        "Make a task",
        "Turn any run into an exercise and share it as a link.",
    );
    let sagas = link(
        "../lab.html#/saga",
        "Check your own saga",
        "Open a saga definition and see each way that it can end half done.",
    );
    items(lists.chain(featured).chain([builder, sagas]))
}

/// Returns the sticky bar of a task. The live page adds the exercises.
pub(super) fn rail(body: &Body) -> String {
    let links = items(section_links(body).chain([r#"<a href="index.html">All tasks</a>"#.into()]));
    format!(
        "<nav class=\"task-rail\" aria-label=\"Task progress\">\
         <button type=\"button\" popovertarget=\"rail-contents\">Contents{DOWN}</button>\
         <ul id=\"rail-contents\" class=\"popover\" popover=\"auto\">{links}</ul><div data-live=\"rail\"></div></nav>"
    )
}

/// Returns whether a page is a task or the introduction.
pub(super) fn includes(page: &Page) -> bool {
    page.kind == Kind::Task || page.kind == Kind::Reference && page.slug == INTRODUCTION
}

/// Returns the box that ends a page of the course.
pub(super) fn next_step(page: &Page, pages: &[Page]) -> String {
    if !includes(page) {
        return String::new();
    }
    let tasks: Vec<&Page> = pages.iter().filter(|it| it.kind == Kind::Task).collect();
    let here = tasks.iter().position(|task| task.path == page.path);
    let ahead = &tasks[here.map_or(0, |here| here + 1)..];
    let link = |class: &str, label: &str, task: &Page| {
        format!(
            r#"<a class="{class}" href="{TO_LEARN}{}">{label}: {}</a>"#,
            task.address(),
            escaped(&heading(task))
        )
    };
    let drill = format!(
        r#"<a href="{TO_LEARN}interview/index.html">Test yourself with the interview drill</a>."#
    );
    let next = match ahead.first() {
        Some(task) => link("button", "Next", task),
        None => format!("<span>This is the last task of the course. {drill}</span>"),
    };
    let fast = match ahead.iter().position(|task| task.front.fast) {
        _ if !page.front.fast || ahead.is_empty() => String::new(),
        Some(0) => {
            r#"<span class="may">This is also the next task on the fast track.</span>"#.into()
        }
        Some(index) => link("to-page", "Next on the fast track", ahead[index]),
        None => format!("<span>The fast track ends here. {drill}</span>"),
    };
    let message = if here.is_some() { r#"<div data-live="finish"></div>"# } else { "" };
    format!(
        r#"<section class="next-step" aria-label="Next step">{message}<p class="player-row">{next}{fast}</p></section>"#
    )
}
