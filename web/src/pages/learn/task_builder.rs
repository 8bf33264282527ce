//! The form that turns a run and a goal into a task link.

use coordinator_core::{
    fault::{FAULTS, Nature},
    scenario::entry_of,
};
use coordinator_learn::{
    judge::{VOTE, expression, offer},
    run,
    task_link::{MAX_TITLE, TaskLinkError},
};
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::task_draft::{Draft, reference};
use crate::{
    hooks::{use_address, use_focus_rescued::use_focus_rescued},
    platform::clipboard,
    routes,
    run::model::labels,
};

/// The current draft, and the callback that replaces it.
struct Form {
    draft: Draft,
    set: Callback<Draft>,
}

impl Form {
    fn on<E: 'static>(&self, change: impl Fn(&mut Draft, E) + 'static) -> Callback<E> {
        let draft = self.draft.clone();
        self.set.reform(move |event| {
            let mut next = draft.clone();
            change(&mut next, event);
            next
        })
    }

    fn typed(&self, field: fn(&mut Draft) -> &mut String) -> Callback<InputEvent> {
        self.on(move |draft, event: InputEvent| {
            *field(draft) = match event.target_dyn_into::<HtmlTextAreaElement>() {
                Some(area) => area.value(),
                None => event.target_unchecked_into::<HtmlInputElement>().value(),
            };
        })
    }
}

/// The task builder.
#[component]
pub(super) fn TaskBuilder() -> Html {
    let (draft, is_saved) = (use_state_eq(Draft::open), use_state_eq(|| true));
    let (said, result) = (use_state_eq(|| None::<&'static str>), use_node_ref());
    use_focus_rescued(&result, draft.task.run.clone());
    let set = {
        let (draft, is_saved, said) = (draft.setter(), is_saved.setter(), said.setter());
        Callback::from(move |mut next: Draft| {
            next.task.run = next.task.run.trim().into();
            let saved = next.save();
            draft.set(next);
            is_saved.set(saved);
            said.set(None);
        })
    };
    let form = Form { draft: (*draft).clone(), set };
    let Draft { title, task } = &form.draft;
    html! {
        <div class="builder">
            <label for="task-title">{ "Title" }</label>
            <input id="task-title" type="text" maxlength={MAX_TITLE.to_string()} value={title.clone()} oninput={form.typed(|it| &mut it.title)} />
            <label for="task-text">{ "Instructions" }</label>
            <textarea id="task-text" rows="4" value={task.text.clone()} oninput={form.typed(|it| &mut it.task.text)} />
            <label for="task-run">{ "Starting run" }</label>
            <input id="task-run" type="text" value={task.run.clone()} oninput={form.typed(|it| &mut it.task.run)} aria-describedby="task-run-help" />
            <p id="task-run-help" class="may">
                <strong>{ run_title(&task.run) }</strong>{ " To use another run, paste a link from Play or enter a built-in run’s name, such as 2pc-commit." }
            </p>
            { allowed_actions(&form) }
            <label for="task-goal">{ "Goal" }</label>
            <input id="task-goal" type="text" value={task.goal.clone()} oninput={form.typed(|it| &mut it.task.goal)}
                aria-describedby="task-goal-help" spellcheck="false" />
            <p id="task-goal-help" class="may">
                { "The goal must hold at the end of the student’s run. Type an expression such as " }
                <code>{ "blocked(p1) and down(C)" }</code>{ ", or add conditions with these buttons." }
            </p>
            { parts(&form) }
            <div ref={result} tabindex="-1">{ match task.code_with_title(title) {
                _ if task.goal.trim().is_empty() => html! {
                    <p role="status" class="may">{ "The link appears here once you have set a goal." }</p>
                },
                Ok(code) => made(&code, *said, &said),
                Err(error) => html! {
                    <>
                        <p role="status" class="against">{ labels::sentence(&error.to_string()) }</p>
                        if matches!(error, TaskLinkError::Solved) { { remove_faults(&form) } }
                    </>
                },
            } }</div>
            if !*is_saved {
                <p role="alert" class="not-kept">{ "This draft could not be saved: it is too long, or browser storage is unavailable." }</p>
            }
        </div>
    }
}

fn run_title(reference: &str) -> String {
    let Ok(run) = run::read(reference) else { return "Unknown run.".into() };
    let protocol = run.info().variant_of(&run.options).name;
    labels::sentence(&format!(
        "{} ({protocol})",
        entry_of(&run).map_or("Your own run", |entry| entry.title)
    ))
}

/// Returns a button that removes the run's faults, if it has any.
fn remove_faults(form: &Form) -> Option<Html> {
    let mut run =
        run::read(&form.draft.task.run).ok().filter(|run| !run.interventions.is_empty())?.draft();
    run.interventions.clear();
    let run = reference(run.build().ok()?);
    let onclick = form.on(move |draft, _: MouseEvent| draft.task.run.clone_from(&run));
    Some(
        html! { <button type="button" class="primary" {onclick}>{ "Remove the faults from the starting run" }</button> },
    )
}

fn allowed_actions(form: &Form) -> Html {
    let kinds =
        FAULTS.iter().filter(|info| info.nature != Nature::Order).map(|info| info.id).chain([VOTE]);
    let kind = |id: &'static str| {
        let checked = form.draft.task.may.iter().any(|it| it == id);
        let onchange = form.on(move |draft, _: Event| {
            draft.task.may.retain(|it| it != id);
            draft.task.may.extend((!checked).then(|| id.into()));
        });
        let label = labels::capitalized(offer(id).unwrap_or(id));
        html! { <label key={id} class="kind"><input type="checkbox" {checked} {onchange} />{ label }</label> }
    };
    html! {
        <fieldset>
            <legend>{ "Allowed actions (leave empty to allow all)" }</legend>
            <div class="kinds">{ for kinds.map(kind) }</div>
        </fieldset>
    }
}

/// Conditions to choose from, for two processes.
const PARTS: [&str; 11] = [
    "blocked({p})",
    "in_doubt({p})",
    "decided(commit) by {p}",
    "decided(abort) by {p}",
    "decided(commit) by {c}",
    "down({c})",
    "up({c})",
    "violated",
    "not violated",
    "faults = 0",
    "faults <= 1",
];

/// Buttons that add a condition to the goal.
fn parts(form: &Form) -> Html {
    let Ok(scenario) = run::read(&form.draft.task.run) else { return html! {} };
    let setup = scenario.setup();
    let [c, p] = [0, 1].map(|place| setup.processes.get(place).map(|it| it.name.clone()));
    let (Some(c), Some(p)) = (c, p) else { return html! {} };
    let part = |text: &str| {
        let text = text.replace("{c}", &c).replace("{p}", &p);
        let words = expression(&text, &scenario).ok()?.sentence(&setup);
        let condition = text.clone();
        let onclick = form.on(move |draft, _: MouseEvent| {
            draft.task.goal = match draft.task.goal.trim() {
                "" => condition.clone(),
                goal => format!("{goal} and {condition}"),
            };
        });
        Some(
            html! { <button key={text.clone()} type="button" class="part" title={text} {onclick}>{ words }</button> },
        )
    };
    html! { <div class="goal-parts" role="group" aria-label="Conditions to add">{ for PARTS.into_iter().filter_map(part) }</div> }
}

/// The finished link.
fn made(
    code: &str,
    words: Option<&'static str>,
    said: &UseStateHandle<Option<&'static str>>,
) -> Html {
    let address = use_address::beside(&routes::learn::task(code));
    let copy = {
        let (address, said) = (address.clone(), said.clone());
        Callback::from(move |_: MouseEvent| {
            let said = said.clone();
            clipboard::copy(
                &address,
                Callback::from(move |copied: bool| {
                    said.set(Some(if copied {
                        "Link copied."
                    } else {
                        "The browser blocked clipboard access. Open the task and copy its URL from the address bar."
                    }));
                }),
            );
        })
    };
    html! {
        <div class="solved">
            <p>{ format!("Your task is ready. Its link is {} characters long.", address.chars().count()) }</p>
            <p class="player-row">
                <button type="button" class="primary" onclick={copy}>{ "Copy the link" }</button>
                <a href={address}>{ "Open the task" }</a>
            </p>
            <p role="status">{ words.unwrap_or_default() }</p>
        </div>
    }
}
