//! Opens a custom task from its link.

use coordinator_learn::{run, task_link::TaskLink};
use yew::prelude::*;

use super::{attempts, break_it::BreakIt};
use crate::{
    platform::{focus, page},
    routes,
    run::model::labels,
};

/// Returns the URL fragment.
fn fragment() -> String {
    page::fragment().trim_start_matches('#').to_owned()
}

/// Renders the task in the URL, or an error.
#[component]
pub(super) fn TaskPage() -> Html {
    // Each switch to another answer starts the exercise afresh.
    let switches = use_state(|| 0_usize);
    // The buttons disappear with the last other answer.
    use_effect_with(*switches, |switches| {
        if *switches > 0 && focus::is_lost() {
            focus::give_first("main");
        }
    });
    let fragment = fragment();
    let (code, answer) = routes::learn::split_answer(&fragment);
    let answer = answer.filter(|_| *switches == 0);
    let address = format!("#{code}");
    let parsed = TaskLink::parse(code);
    use_effect_with(parsed.as_ref().map_or_default(|task| task.title.clone()), |title| {
        if !title.is_empty() {
            show_title(title);
        }
    });

    let read = parsed.and_then(|task| Ok((task.block()?, task)));
    // After a reload, the answer in the address is the student's own attempt.
    let own = attempts::in_tab(&address).and_then(|code| run::read(&code).ok());
    let (answer, damaged) = match answer.map(run::read) {
        Some(Ok(answer)) if own.as_ref() == Some(&answer) => (None, None),
        Some(Ok(answer)) => (Some(answer), None),
        Some(Err(error)) => (
            None,
            Some(format!(
                "The answer in this link is invalid, so only the task is shown. Details: {error}."
            )),
        ),
        None => (None, None),
    };

    match read {
        Ok(((block, _), task)) => html! {
            <>
                <p class="task-text">{ &task.text }</p>
                if let Some(damaged) = damaged {
                    <p role="alert">{ damaged }</p>
                }
                if answer.is_some() {
                    <p class="may">
                        { "This link includes a submitted answer, which is shown below. To check it against your own task, use " }
                        <a href="grade.html">{ "Grade submissions" }</a>{ "." }
                    </p>
                } else if attempts::has_other(&address) {
                    { other_answers(&address, &switches) }
                }
                <BreakIt key={*switches} task={block} id="task" {answer} {address} />
            </>
        },
        Err(error) => html! {
            <p role="alert">{ labels::sentence(&error.to_string()) }</p>
        },
    }
}

/// Renders the buttons that lead to the answers that an import has set aside.
fn other_answers(task: &str, switches: &UseStateHandle<usize>) -> Html {
    let on_click = |deletes: bool| {
        let (task, switches) = (task.to_owned(), switches.clone());
        Callback::from(move |_: MouseEvent| {
            let question = "Delete this answer and open the next one? You cannot undo this.";
            if deletes && !page::confirm(question) {
                return;
            }
            let kept = attempts::saved(&task).filter(|_| !deletes);
            if attempts::open_next(&task, kept.as_deref()) {
                page::write_address(&task);
                switches.set(*switches + 1);
            }
        })
    };
    html! {
        <div class="player-row">
            <span>{ "You have more than one answer to this task." }</span>
            <button type="button" onclick={on_click(false)}>{ "Switch to another answer" }</button>
            <button type="button" onclick={on_click(true)}>{ "Delete this answer" }</button>
        </div>
    }
}

/// Scrolls to the link to a solution when it appears, because on a phone it is below the screen.
#[component]
pub(super) fn ScrollToSolution() -> Html {
    use_effect_with((), |()| focus::show_first(".solved"));
    html! {}
}

/// Replaces the page's generic heading and title.
fn show_title(title: &str) {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    document.set_title(&format!("{title} · Learn · Coordinator"));
    if let Ok(Some(heading)) = document.query_selector("main h1") {
        heading.set_text_content(Some(title));
    }
}
