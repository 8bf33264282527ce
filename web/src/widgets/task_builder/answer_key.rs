//! Searches for a solution to the task in a worker, and shows the result to its author.

use coordinator_learn::{
    homework::{KeySearch, Outcome},
    task::Task,
};
use coordinator_worker::messages::{Checked, request};
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::{hooks::use_worker::use_worker, platform::page, routes};

/// The pause in typing after which the first search starts, in milliseconds.
const PAUSE: u32 = 300;

/// Searches for a solution, and returns the result once there is one. Another task needs another
/// instance of the component.
#[hook]
pub(crate) fn use_key_search(task: &Task) -> Option<Outcome> {
    let worker = use_worker();
    let search = use_state(|| KeySearch::new(task).map_err(|error| error.to_string()));
    let pause = use_mut_ref(|| PAUSE);

    let setter = search.setter();
    use_effect_with((*search).clone().ok(), move |search| {
        let timer = search.clone().and_then(|search| {
            let (link, settings) = search.pending()?;
            let on_result = move |result: Result<Checked, String>| {
                let mut next = search.clone();
                next.record(result.map(|checked| checked.report.link));
                setter.set(Ok(next));
            };
            let ask = move || worker.fetch(request::Check { link, settings }, on_result);
            Some(Timeout::new(pause.replace(0), ask))
        });
        move || drop(timer)
    });

    match &*search {
        Ok(search) => search.outcome().cloned(),
        Err(why) => Some(Outcome::NotSearchable(why.clone())),
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct AnswerKeyProps {
    /// The task. Another run, goal or list of actions needs another instance of the component.
    pub(super) task: Task,
    /// The code of the task's tour.
    pub(super) code: String,
    /// The index of the task's scene.
    pub(super) scene: usize,
}

/// Renders the state of the search, and the link to the solution that it finds.
#[component]
pub(super) fn AnswerKey(AnswerKeyProps { task, code, scene }: &AnswerKeyProps) -> Html {
    let advice = "You can still set the task, but try to solve it yourself first.";
    let outcome = use_key_search(task);
    let is_solvable = matches!(outcome, Some(Outcome::Found(_)));
    html! {
        <p role="status" class={classes!("answer-key", is_solvable.then_some("is-found"))}>{ match outcome {
            None => html! { "Searching for a solution…" },
            Some(Outcome::Found(key)) => html! {
                <>
                    <strong>{ "Your task is ready." }</strong>
                    { " The search found a solution, and the grader passes it. " }
                    <a href={page::absolute(&routes::learn::answer(code, *scene, &key))} target="_blank" rel="noopener">{ "Open the answer key" }</a>
                    { ". The students’ link does not contain it." }
                </>
            },
            Some(Outcome::NotFound) => html! {
                <><strong>{ "No solution was found." }</strong>{ format!(" The search is limited, so there may be one. {advice}") }</>
            },
            Some(Outcome::NotSearchable(why)) => html! {
                <><strong>{ "This goal cannot be searched:" }</strong>{ format!(" {}. {advice}", why.trim_end_matches('.')) }</>
            },
        } }</p>
    }
}
