//! The learner's place in the course: the Start or Continue button, a task's progress rail and its closing message.

use coordinator_learn::{
    course::{Tally, Task, next_task},
    progress::{Grade, Record},
    solution::{Language, Slot},
};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlAnchorElement};
use yew::prelude::*;

use super::use_progress::use_progress;
use crate::platform::{focus, progress, solutions};

/// The main button of the home page.
#[component]
pub(super) fn Continue() -> Html {
    let record = use_progress().unwrap_or_default();
    let links = focus::stops(".course a[data-exercises]").into_iter();
    let links: Vec<HtmlAnchorElement> = links.filter_map(|link| link.dyn_into().ok()).collect();
    let task = |link: &HtmlAnchorElement| Task {
        tally: progress::tally(&record, link),
        is_fast: link.has_attribute("data-fast"),
    };
    let tasks: Vec<Task> = links.iter().map(task).collect();
    let (href, label) = match next_task(&tasks, links.iter().position(progress::is_last_task)) {
        None => {
            ("interview/index.html".into(), "Course finished: practise for an interview".into())
        }
        Some(next) if tasks.iter().any(|task| task.tally.is_started()) => (
            links[next].href(),
            format!("Continue: {}", links[next].text_content().unwrap_or_default()),
        ),
        Some(first) => (links[first].href(), "Start the course".to_owned()),
    };
    html! { <a class="button" {href}>{ label }</a> }
}

/// An exercise on this page.
struct Exercise {
    href: String,
    title: String,
    grade: Grade,
}

fn exercises(record: &Record) -> (Vec<Exercise>, Tally) {
    let exercise = |block: &Element| Exercise {
        href: format!("#{}", block.id()),
        title: block.get_attribute("data-exercise").unwrap_or_default(),
        grade: record.grade(&progress::name_of(&block.id())),
    };
    let all: Vec<Exercise> = focus::stops("[data-exercise]").iter().map(exercise).collect();
    let count = |grade| all.iter().filter(|it| it.grade == grade).count();
    let tally = Tally { done: count(Grade::Done), wrong: count(Grade::Wrong), total: all.len() };
    (all, tally)
}

/// A link to each exercise of a task, marked with its state.
#[component]
pub(super) fn Rail() -> Html {
    let (exercises, tally) = exercises(&use_progress().unwrap_or_default());
    let step = |(Exercise { href, title, grade }, number): (Exercise, usize)| {
        let (class, mark, state) = match grade {
            Grade::Open => ("is-open", number.to_string(), "not done"),
            Grade::Wrong => ("is-wrong", "✗".into(), "to retry"),
            Grade::Done => ("is-done", "✓".into(), "done"),
        };
        let label = format!("{title}, {state}");
        html! { <li key={number}><a {href} {class} title={label.clone()} aria-label={label}>{ mark }</a></li> }
    };
    html! {
        <>
            <ol>{ for exercises.into_iter().zip(1..).map(step) }{ implementation() }</ol>
            <span class="rail-tally">{ tally.to_string() }</span>
        </>
    }
}

/// Links to the page's programming task. It is optional, so the tally leaves it out.
fn implementation() -> Option<Html> {
    let section = focus::stops(".implement[data-task]").pop()?;
    let task = Some(section.get_attribute("data-task")?.parse().ok()?);
    let saved = Language::ALL.map(|language| solutions::load(Slot { task, language }));
    let (class, mark, label) = if saved.iter().flatten().flatten().any(|saved| saved.passed) {
        ("is-done", "✓", "Implement it, done")
    } else {
        ("is-open", "{ }", "Implement it, not done")
    };
    Some(
        html! { <li class="rail-code"><a href="#implement-it" {class} title={label} aria-label={label}>{ mark }</a></li> },
    )
}

/// The closing message of a task, with links to any exercises that are left.
#[component]
pub(super) fn Finish() -> Html {
    let (exercises, tally) = exercises(&use_progress().unwrap_or_default());
    if tally.done == tally.total {
        return html! {
            <p class="is-complete"><strong>{ "✓ Task complete. " }</strong>{ format!("You solved all {} exercises.", tally.total) }</p>
        };
    }
    html! {
        <>
            <p><strong>{ format!("{tally}. ") }</strong>{ "You can finish the exercises below now, or move on and return later." }</p>
            <ul class="chips">
                for exercise in exercises.into_iter().filter(|it| it.grade != Grade::Done) {
                    <li key={exercise.href.clone()}><a href={exercise.href.clone()}>{ exercise.title }</a></li>
                }
            </ul>
        </>
    }
}
