//! The learner's place in the course: the Start or Continue button, a task's progress rail and its
//! closing message.

use coordinator_learn::{
    course::{Lesson, Tally, Task, recommended_task},
    progress::{Grade, Record},
};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlAnchorElement};
use yew::prelude::*;

use crate::{
    hooks::use_progress::use_progress,
    platform::{focus, page, progress, solutions},
};

/// Returns the saved progress, including its programs, and re-renders the component when it
/// changes.
#[hook]
fn use_record() -> Record {
    use_progress().and_then(|_| solutions::load_record()).unwrap_or_default()
}

/// The main button of the home page, and the number of completed tasks.
#[component]
pub(super) fn Continue() -> Html {
    let record = use_record();
    let links = anchors(".course a[data-exercises]:not([data-extra])");
    let takes_fast_track = progress::takes_fast_track();

    let task = |link: &HtmlAnchorElement| {
        let mut tally = progress::tally(&record, link);
        if progress::is_implemented(&record, link) {
            tally.done = tally.total;
        }
        let is_fast = progress::lesson_of(link).is_some_and(|lesson| lesson.is_fast);
        Task { tally, is_fast: takes_fast_track && is_fast }
    };
    let tasks: Vec<Task> = links.iter().map(task).collect();

    let next = recommended_task(&tasks, links.iter().position(progress::is_last_task));
    let next = next.map(|index| {
        let is_reached =
            index > 0 && tasks[index - 1].tally.is_finished() && !tasks[index].tally.is_started();
        if is_reached && let Some(extra) = extra_lesson_before(&links[index], &record) {
            extra
        } else {
            links[index].clone()
        }
    });
    use_effect_with(next.clone(), |next| mark_current(next.clone()));

    let has_started = takes_fast_track || tasks.iter().any(|task| task.tally.is_started());
    let (href, label) = match next {
        None => {
            ("interview/index.html".into(), "Course finished: practise for an interview".into())
        }
        Some(next) if has_started => {
            let heading = next.get_attribute("data-heading").unwrap_or_default();
            (address_on_path(&next), format!("Continue: {heading}"))
        }
        Some(first) => (first.href(), "Start the course".to_owned()),
    };
    let done = tasks.iter().filter(|task| task.tally.done == task.tally.total).count();

    html! {
        <>
            <a class={classes!("button", has_started.then_some("continues"))} {href}>{ label }</a>
            <label>
                { format!("{done} of {} tasks done", tasks.len()) }
                <progress max={tasks.len().to_string()} value={done.to_string()}></progress>
            </label>
        </>
    }
}

fn anchors(selector: &str) -> Vec<HtmlAnchorElement> {
    focus::stops(selector).into_iter().filter_map(|link| link.dyn_into().ok()).collect()
}

/// Returns the stop before a task on the map, if it is an unfinished lesson that is not a task.
fn extra_lesson_before(task: &HtmlAnchorElement, record: &Record) -> Option<HtmlAnchorElement> {
    let mut stops = anchors(".course a[data-exercises]");
    stops.truncate(stops.iter().position(|stop| stop == task)?);
    stops.pop().filter(|stop| {
        stop.has_attribute("data-extra") && !progress::tally(record, stop).is_finished()
    })
}

/// Returns the URL that opens a stop of the map on the learner's path.
fn address_on_path(stop: &HtmlAnchorElement) -> String {
    let Some(lesson) = progress::lesson_of(stop) else { return stop.href() };
    page::root() + &progress::lesson_url(lesson)
}

/// Marks a link as the learner's place on the path, and returns the function that removes the mark.
fn mark_current(link: Option<HtmlAnchorElement>) -> impl FnOnce() {
    const CURRENT: &str = "aria-current";
    // The name is valid, so neither call can fail.
    let _ = link.as_ref().map(|link| link.set_attribute(CURRENT, "step"));
    move || drop(link.map(|link| link.remove_attribute(CURRENT)))
}

/// Returns this page's task. A lesson without a programming exercise has none.
fn task() -> Option<Lesson> {
    let section = focus::stops(".implement[data-task]").pop()?;
    Lesson::numbered(section.get_attribute("data-task")?.parse().ok()?)
}

/// Returns whether the code of this page's task has passed.
fn is_implemented(record: &Record) -> bool {
    task().is_some_and(|lesson| lesson.is_implemented(record))
}

/// A required exercise on this page.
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
    let record = use_record();
    let ((exercises, tally), has_code) = (exercises(&record), is_implemented(&record));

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
            <ol>{ for exercises.into_iter().zip(1..).map(step) }{ for task().map(|_| implementation(has_code)) }</ol>
            if has_code {
                <span class="rail-tally rail-done">{ "✓ Task done" }</span>
            } else {
                <span class="rail-tally">{ "Exercises: " }<span>{ tally.to_string() }</span></span>
            }
        </>
    }
}

/// Links to the page's programming task.
fn implementation(has_passed: bool) -> Html {
    let (class, mark, label) = if has_passed {
        ("is-done", "✓", "Implement it, done")
    } else {
        ("is-open", "{ }", "Implement it, not done")
    };
    html! { <li class="rail-code"><a href="#implement-it" {class} title={label} aria-label={label}>{ mark }</a></li> }
}

/// The acknowledgement of passed code in "Implement it".
#[component]
pub(super) fn Implemented() -> Html {
    let record = use_record();
    html! {
        if is_implemented(&record) {
            <p class="solved"><strong>{ "✓ Your code has passed. " }</strong><a href="#recap">{ "Go to the recap" }</a></p>
        }
    }
}

/// The button with which a learner records a pass in a terminal, or takes it back.
#[component]
pub(super) fn MarkAsPassed() -> Html {
    let record = use_record();
    let error = use_state(|| None::<String>);
    let is_needed = |lesson: &Lesson| lesson.is_marked(&record) || !lesson.is_implemented(&record);
    let Some(lesson) = task().filter(is_needed) else { return html! {} };

    let is_marked = lesson.is_marked(&record);
    let set_error = error.setter();
    let onclick = move |_: MouseEvent| set_error.set(progress::mark_task(lesson, !is_marked).err());
    let (state, action) = if is_marked {
        ("✓ This task is marked as passed.", "Remove the mark")
    } else {
        ("Has your code passed in a terminal?", "Mark as passed")
    };

    html! {
        <>
            <p class="player-row">
                <span aria-live="polite">{ state }</span>
                <button type="button" {onclick}>{ action }</button>
            </p>
            if let Some(error) = &*error {
                <p class="not-kept" role="alert">{ error }</p>
            }
        </>
    }
}

/// The closing message of a task, with links to any exercises that are left.
#[component]
pub(super) fn Finish() -> Html {
    let record = use_record();
    let ((exercises, tally), has_code) = (exercises(&record), is_implemented(&record));
    let (is_solved, total) = (tally.done == tally.total, tally.total);
    let is_task = task().is_some();

    let lacks_code = is_task && !has_code;
    let title = if is_task { "✓ Task complete. " } else { "✓ Lesson complete. " };
    let words = match (has_code, is_solved) {
        (_, true) if !is_task => format!("You solved all {total} exercises."),
        (_, false) if !is_task => "To complete the lesson, solve the remaining exercises.".into(),
        (true, true) => format!("You solved all {total} exercises, and your code has passed."),
        (true, false) => "Your code has passed. These exercises are still open:".into(),
        (false, true) => format!("You solved all {total} exercises. You can still write the code:"),
        (false, false) => "To complete the task, solve the remaining exercises or implement it. You can also return later.".into(),
    };

    html! {
        <>
            if has_code || is_solved {
                <p class="is-complete"><strong>{ title }</strong>{ words }</p>
            } else {
                <p><strong>{ format!("{tally}. ") }</strong>{ words }</p>
            }
            if lacks_code || !is_solved {
                <ul class="chips">
                    for exercise in exercises.into_iter().filter(|it| it.grade != Grade::Done) {
                        <li><a href={exercise.href}>{ exercise.title }</a></li>
                    }
                    if lacks_code {
                        <li><a href="#implement-it">{ "Write the code" }</a></li>
                    }
                </ul>
            }
        </>
    }
}

/// The button that plays the scenes of an `order` block again.
#[component]
pub(super) fn Replay() -> Html {
    let onclick = |_: MouseEvent| {
        for figure in focus::stops(".order.is-playing") {
            let classes = figure.class_name();
            figure.set_class_name("order");
            // Measuring the figure makes the browser drop the old animation.
            let _ = figure.client_height();
            figure.set_class_name(&classes);
        }
    };
    html! { <button type="reset" {onclick}>{ "▶ Play again" }</button> }
}
