//! The form that turns a student's name and answers into one link or file.

use std::rc::Rc;

use coordinator_learn::{
    hand_in::{Answer, HandIn, MAX_NAME, ROUTE},
    submissions::{Assignment, Mark, Part},
};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::Opened;
use crate::{
    platform::{files, keys, page, storage},
    routes,
    run::model::labels,
    widgets::controls::share::CopyButton,
};

#[derive(PartialEq, Properties)]
pub(super) struct HandInFormProps {
    pub(super) opened: Rc<Opened>,
    /// The attempt at each task.
    pub(super) answers: Vec<Answer>,
}

/// Renders the state of each answer, the field for the name, and the link.
#[component]
pub(super) fn HandInForm(HandInFormProps { opened, answers }: &HandInFormProps) -> Html {
    let name = use_state_eq(|| storage::read(keys::STUDENT_NAME).unwrap_or_default());
    let assignment = match &*use_memo((), |()| Assignment::of(&opened.code)) {
        Ok(assignment) => assignment.clone(),
        Err(error) => return html! { <p role="alert">{ labels::sentence(&error.to_string()) }</p> },
    };

    let setter = name.setter();
    let oninput = move |event: InputEvent| {
        let typed = event.target_unchecked_into::<HtmlInputElement>().value();
        storage::keep(keys::STUDENT_NAME, &typed);
        setter.set(typed);
    };
    let hand_in = HandIn {
        checksum: opened.tour.checksum(),
        name: name.trim().chars().take(MAX_NAME).collect(),
        answers: answers.clone(),
    };

    let states =
        assignment.parts.iter().zip(answers).map(|(part, answer)| state(opened, part, answer));
    html! {
        <section class="hand-in" aria-labelledby="hand-in-title">
            <h2 id="hand-in-title">{ "Hand in" }</h2>
            <ul>{ for states }</ul>
            <label for="student-name">{ "Your name" }</label>
            <input id="student-name" type="text" autocomplete="name" maxlength={MAX_NAME.to_string()} value={(*name).clone()} {oninput} />
            if hand_in.name.is_empty() {
                <p class="may">{ "Enter your name to get the link that you hand in." }</p>
            } else {
                { link_and_file(&hand_in) }
            }
        </section>
    }
}

/// Says how the grader will see an answer.
fn state(opened: &Opened, part: &Part, answer: &Answer) -> Html {
    let run = match part.grade(&answer.run).mark {
        _ if answer.run.is_empty() => "You have not made a run yet.",
        Mark::Passed => "Your run reaches the goal.",
        Mark::NeedsReview => {
            "Your run reaches the goal, but without a fault that the task starts with."
        }
        _ => "Your run does not reach the goal.",
    };
    let is_unanswered = !part.task.question.is_empty() && answer.written.trim().is_empty();
    let points = labels::count(part.task.points.into(), "point", "points");
    html! {
        <li>
            if !opened.is_single_task() {
                <a href={opened.address(part.scene, None)}>{ format!("Scene {}", part.scene + 1) }</a>{ format!(", {points}: ") }
            }
            { run }
            if is_unanswered { { " You have not answered the question." } }
        </li>
    }
}

fn link_and_file(hand_in: &HandIn) -> Html {
    let url = page::absolute(&routes::learn::grading(&format!("{ROUTE}{}", hand_in.code())));
    let (file, text) =
        (format!("Hand-in of {}.txt", hand_in.name), format!("{} {url}\n", hand_in.name));
    let onclick = move |_| _ = files::download(&file, "text/plain", &text);
    html! {
        <>
            <input class="link-field" type="text" aria-label="Link to hand in" readonly=true value={url.clone()} />
            <div class="player-row">
                <button type="button" {onclick}>{ "Save as a file" }</button>
                <CopyButton label="Copy the link" text={url} about="Send the link or the file to your lecturer. This page sends nothing." />
            </div>
        </>
    }
}
