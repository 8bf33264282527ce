//! The controls that load a task's starter, its model answer or the solution of an earlier task.

use std::rc::Rc;

use coordinator_learn::solution::Language;
use yew::prelude::*;

use super::{
    Store,
    grading::saved_solution,
    on,
    state::{Action, State},
};
use crate::editor::files_menu::item;

/// The user's solution of the task that the open one continues.
pub(super) struct Earlier {
    task: u8,
    language: Language,
    source: Rc<str>,
}

impl Earlier {
    /// Loads the solution, in the language of the open task if possible.
    pub(super) fn load(state: &State) -> Option<Self> {
        let task = state.task()?.continues?;
        let load =
            |language| Some(Self { task, language, source: saved_solution(task, language)? });
        state.language().into_iter().chain(Language::ALL).find_map(load)
    }

    fn action(&self) -> Action {
        Action::StartFrom(self.task, self.source.clone())
    }

    fn label(&self) -> String {
        format!("Start from my solution of task {}", self.task)
    }
}

/// Offers the earlier solution until the user has written something, and says what a copy of it lacks.
pub(super) fn welcome(state: &Store, earlier: &Earlier) -> Html {
    let number = earlier.task;
    if state.is_current(&earlier.source) && !state.shows_answer {
        let words = format!(
            "This is your solution of task {number}, in place of this task's starter. The tab \
             “API” lists any declarations to add, and “Files” can restore the starter."
        );
        return html! { <p class="welcome">{ words }</p> };
    }

    let has_begun = state.own().is_some_and(|it| it.has_text() && !it.text().is_empty());
    if has_begun || state.shows_answer {
        return html! {};
    }

    let name = earlier.language.name();
    html! {
        <p class="welcome">
            if state.language() == Some(earlier.language) {
                { format!("This task builds on task {number}. ") }
                <button type="button" class="plain" onclick={on(state, earlier.action())}>
                    { earlier.label() }
                </button>
                { ", and add any declarations that the tab “API” lists." }
            } else {
                { format!("Your solution to task {number} is in {name}. Switch to {name} to continue from it.") }
            }
        </p>
    }
}

/// Renders the task's entries of the Files menu.
pub(super) fn entries(state: &Store, earlier: Option<&Earlier>) -> Html {
    let Some((task, language)) = state.task().zip(state.language()) else { return html! {} };
    let reset = Action::Replace(task.starter.get(language).into());

    html! {
        <>
            <h2>{ "This task" }</h2>
            <ul>
                { item("Reset to the starter", "", on(state, reset)) }
                if let Some(earlier) = earlier && earlier.language == language {
                    { item(&earlier.label(), "", on(state, earlier.action())) }
                }
                { item("Show the model answer", "", on(state, Action::ShowAnswer(true))) }
            </ul>
            <p class="about">{ "The model answer does not replace your code." }</p>
        </>
    }
}
