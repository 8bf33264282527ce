//! The page on which a teacher grades a class's hand-ins.

mod results;

use std::rc::Rc;

use coordinator_learn::{
    hand_in,
    submissions::{Assignment, MAX_SUBMISSIONS, Paste},
};
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use crate::{
    platform::page, routes, run::model::labels, widgets::controls::file_button::FileButton,
};
use results::Results;

/// Returns the link to the task in this page's URL, or an empty string.
fn linked_task() -> String {
    let link = page::absolute(&routes::learn::task(page::fragment().trim_start_matches('#')));
    // The fragment may also be an anchor, such as the skip link's.
    if Assignment::parse(&link).is_ok() { link } else { String::new() }
}

/// Returns this page's URL if that is a student's hand-in, or an empty string.
fn linked_hand_in() -> String {
    let fragment = page::fragment();
    let code = fragment.strip_prefix('#').filter(|code| code.starts_with(hand_in::ROUTE));
    code.map_or_default(|code| page::absolute(&routes::learn::grading(code)))
}

fn on_typed(text: &UseStateHandle<String>) -> Callback<InputEvent> {
    let setter = text.setter();
    Callback::from(move |event: InputEvent| {
        setter.set(event.target_unchecked_into::<HtmlTextAreaElement>().value());
    })
}

/// Renders the fields for the task, the answers and the class, and the results.
#[component]
pub(super) fn Grading() -> Html {
    let (link, answers) = (use_state_eq(linked_task), use_state_eq(linked_hand_in));
    let class = use_state_eq(String::new);
    let task = use_memo((*link).clone(), |link| {
        Assignment::parse(link).map(Rc::new).map_err(|error| labels::sentence(&error.to_string()))
    });
    let paste = use_memo((*answers).clone(), |text| Paste::read(text));

    let added_to = answers.clone();
    let on_files = move |text: String| {
        added_to.set(format!("{}\n{text}", added_to.trim_end()).trim_start_matches('\n').into());
    };

    html! {
        <div class="grading">
            { task_field(&link, &task) }
            <label for="grading-answers">{ "Answer links" }</label>
            <textarea id="grading-answers" class="link-field" rows="6" wrap="off" spellcheck="false"
                aria-describedby="grading-answers-help" value={(*answers).clone()} oninput={on_typed(&answers)} />
            <p id="grading-answers-help" class="may">
                { format!("Paste up to {MAX_SUBMISSIONS} links from a spreadsheet or an e-mail, or add the students’ files. \
                           They are not saved or sent anywhere.") }
            </p>
            <div class="player-row"><FileButton label="Add hand-in files" multiple=true on_text={on_files} /></div>
            <label for="grading-class">{ "List of the class (optional)" }</label>
            <textarea id="grading-class" class="link-field" rows="3" spellcheck="false"
                aria-describedby="grading-class-help" value={(*class).clone()} oninput={on_typed(&class)} />
            <p id="grading-class-help" class="may">{ "Paste one name on each line, to see who has handed in nothing." }</p>
            if let Some(line) = paste.stopped_at {
                <p role="alert" class="not-kept">
                    { format!("Only the first {MAX_SUBMISSIONS} answers are graded. Paste the rest separately, starting with line {line}.") }
                </p>
            }
            if !paste.submissions.is_empty() && let Ok(task) = &*task {
                <div><Results key={task.code.clone()} task={task.clone()} paste={paste.clone()} class={(*class).clone()} /></div>
            }
        </div>
    }
}

/// Renders the field for the teacher's link, and the goals in it.
fn task_field(link: &UseStateHandle<String>, task: &Result<Rc<Assignment>, String>) -> Html {
    let setter = link.setter();
    let on_text = Callback::from(move |text: String| setter.set(text.trim().into()));
    let oninput = on_text
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    html! {
        <>
            <label for="grading-task">{ "Your task’s link" }</label>
            <input id="grading-task" class="link-field" type="text" spellcheck="false" aria-describedby="grading-task-help"
                value={(**link).clone()} {oninput} />
            <p id="grading-task-help" role="status">{ match task {
                Ok(task) => html! {
                    <>
                        <strong>{ &task.title }</strong>
                        for part in &task.parts {
                            <span class="grading-goal">
                                if task.parts.len() > 1 { { format!("Scene {}. ", part.scene + 1) } }
                                { part.grader.summary() }
                            </span>
                        }
                    </>
                },
                Err(_) if link.is_empty() => html! {
                    <span class="may">
                        { "Paste the link that you sent to the class, or " }<a href="task-builder.html">{ "make a task" }</a>{ " first." }
                    </span>
                },
                Err(why) => html! { <span class="against">{ why }</span> },
            } }</p>
            <div class="player-row"><FileButton label="Open the tour’s file" {on_text} /></div>
        </>
    }
}
