//! Offers an exercise of the course as a custom task, whose answers can be graded.

use coordinator_learn::{blocks::Break, task::Task, tour::Tour};
use yew::prelude::*;

use super::block_view::broken;
use crate::{platform::page, routes, widgets::controls::share::CopyButton};

#[derive(PartialEq, Properties)]
pub(super) struct SetHomeworkProps {
    pub(super) exercise: Break,
}

/// Renders a fold with the task's link, which is computed once the fold is opened.
#[component]
pub(super) fn SetHomework(SetHomeworkProps { exercise }: &SetHomeworkProps) -> Html {
    let code = use_state(|| None);
    let ontoggle = {
        let (code, exercise) = (code.setter(), exercise.clone());
        move |_: Event| {
            code.set(Some(code_of(&exercise)));
        }
    };

    html! {
        <details {ontoggle}>
            <summary>{ "Set as homework" }</summary>
            { match &*code {
                None => html! {},
                Some(Ok(code)) => links(code),
                Some(Err(error)) => broken(error),
            } }
        </details>
    }
}

fn code_of(exercise: &Break) -> Result<String, String> {
    let task = Task::of_exercise(exercise).map_err(|error| error.to_string())?;
    let tour = Tour::of_task(&heading().unwrap_or_default(), String::new(), task);
    tour.new_code().map_err(|error| error.to_string())
}

fn links(code: &str) -> Html {
    let url = page::absolute(&routes::learn::task(code));
    html! {
        <>
            <p class="may">
                <a href={url.clone()}>{ "The task" }</a>
                { " has this goal, without the hints and the solution, and gives each student a link to hand in. Then " }
                <a href={page::absolute(&routes::learn::grading(code))}>{ "grade the submissions" }</a>
                { ". Students can still find the solution on this page." }
            </p>
            <div class="player-row"><CopyButton label="Copy the task’s link" text={url} /></div>
        </>
    }
}

/// Returns the heading of the page.
fn heading() -> Option<String> {
    web_sys::window()?.document()?.query_selector("main h1").ok()??.text_content()
}
