//! The form that turns a run and a goal into a task link.

mod answer_key;
mod conditions;
mod draft;
mod preview;

use std::rc::Rc;

use coordinator_engine::fault::{FAULTS, Nature};
use coordinator_learn::{
    homework::suggestions,
    judge::{VOTE, expression, offer},
    run,
    task_link::{MAX_TITLE, TaskLink, TaskLinkError},
};
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::controls::share::{CopyButton, revealed};
use crate::{
    hooks::use_focus_rescued::use_focus_rescued,
    platform::page,
    routes,
    run::model::{labels, run::Run},
};
use answer_key::AnswerKey;
use draft::Draft;
use preview::Preview;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("task_builder/builder.css");
/// The heading of a task without a title.
const UNTITLED: &str = "Custom task";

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

/// Renders the task builder on its own page, where the user also chooses the starting run.
#[component]
pub(crate) fn TaskBuilderPage() -> Html {
    html! { <TaskBuilder /> }
}

/// The properties of [`TaskBuilder`].
#[derive(PartialEq, Properties)]
pub(crate) struct TaskBuilderProps {
    /// The starting run. Without one, the form has a field for it.
    #[prop_or_default]
    pub(crate) run: Option<Rc<Run>>,
    /// Called with the task's URL whenever it changes, or with `None` while the task is incomplete.
    #[prop_or_default]
    pub(crate) on_link: Callback<Option<String>>,
}

/// Renders the buttons that lead to the drafts that an import has set aside.
fn other_drafts(form: &Form) -> Html {
    let on_delete = form.on(|draft, _| {
        if page::confirm("Delete this draft and open the next one? You cannot undo this.") {
            draft.delete();
        }
    });
    html! {
        <div class="drafts">
            <button type="button" onclick={form.on(|draft, _| draft.switch())}>{ "Switch to another draft" }</button>
            <button type="button" onclick={on_delete}>{ "Delete this draft" }</button>
        </div>
    }
}

/// Renders the form, the task's link and a preview.
#[component]
pub(crate) fn TaskBuilder(props: &TaskBuilderProps) -> Html {
    let draft = use_state_eq(|| match &props.run {
        Some(run) => Draft::saved().with_run(run.scenario()),
        None => Draft::open(),
    });
    let is_saved = use_state_eq(|| true);
    let result = use_node_ref();
    let for_students = draft.for_students();
    use_focus_rescued(&result, (for_students.run.clone(), Draft::has_other()));
    let start =
        use_memo(for_students.run.clone(), |link| Some(Rc::new(Run::of(&run::read(link).ok()?))));

    let set = {
        let (draft, is_saved) = (draft.setter(), is_saved.setter());
        Callback::from(move |next: Draft| {
            let saved = next.save();
            draft.set(next);
            is_saved.set(saved);
        })
    };
    let form = Form { draft: (*draft).clone(), set };
    let Draft { title, task, .. } = &form.draft;
    let start = (*start).clone();
    let code = for_students.new_code();
    let on_run = form.on(|draft, event: InputEvent| {
        draft.set_run(event.target_unchecked_into::<HtmlInputElement>().value().trim().into());
    });

    let on_link = props.on_link.clone();
    use_effect_with(code.as_deref().ok().map(task_url), move |url| on_link.emit(url.clone()));

    let run_title = match &start {
        Some(run) => labels::sentence(&format!("{} ({})", run.title(), run.protocol())),
        None => "Unknown run.".into(),
    };

    html! {
        <div class="builder">
            <style>{ STYLE }</style>
            <div>
                if !*is_saved {
                    <p role="alert" class="against unsaved">{ "This draft could not be saved: it is too long, or browser storage is full or unavailable." }</p>
                }
                if Draft::has_other() {
                    { other_drafts(&form) }
                }
                <label for="task-title">{ "Title" }</label>
                <input id="task-title" type="text" maxlength={MAX_TITLE.to_string()} placeholder={UNTITLED} value={title.clone()}
                    oninput={form.typed(|draft| &mut draft.title)} />
                <label for="task-text">{ "Instructions" }</label>
                <textarea id="task-text" rows="2" value={task.text.clone()} oninput={form.typed(|draft| &mut draft.task.text)} />
                if props.run.is_none() {
                    <label for="task-run">{ "Starting run" }</label>
                    <input id="task-run" type="text" value={task.run.clone()} oninput={on_run} aria-describedby="task-run-help" />
                    <p id="task-run-help" class="about">
                        <strong>{ run_title }</strong>{ " To use another run, paste a link from Play or enter a built-in run’s name, such as 2pc-commit." }
                    </p>
                }
                <label for="task-goal">{ "Goal" }</label>
                <input id="task-goal" type="text" value={task.goal.clone()} oninput={form.typed(|draft| &mut draft.task.goal)}
                    aria-describedby="task-goal-help" spellcheck="false" />
                <p id="task-goal-help" class="about">
                    { "The goal must hold at the end of the student’s run. Type an expression such as " }
                    <code>{ "violated and faults <= 1" }</code>{ ", or choose conditions with these buttons." }
                </p>
                { start.as_ref().map(|start| parts(&form, start)) }
                { allowed_actions(&form) }
                { run_choices(&form) }
                if let Some(content) = start.as_ref().and_then(|start| revealed([start.scenario()])) {
                    <p>{ format!("The task’s link contains the starting run, and therefore {content}.") }</p>
                }
            </div>
            <div>
                <div ref={result} tabindex="-1">{ match code {
                    _ if task.goal.trim().is_empty() => html! {
                        <p role="status" class="about">{ "The link appears here once you have set a goal." }</p>
                    },
                    Ok(code) => task_link(&code, &for_students, props.run.is_none()),
                    Err(error) => html! {
                        <>
                            <p role="status" class="against">{ labels::sentence(&error.to_string()) }</p>
                            if matches!(error, TaskLinkError::Solved) { { remove_faults(&form) } }
                        </>
                    },
                } }</div>
                if let Some(start) = start {
                    <Preview task={for_students} {start} />
                }
            </div>
        </div>
    }
}

/// Returns a button that removes the run's faults, if it has any.
fn remove_faults(form: &Form) -> Option<Html> {
    let has_faults = !run::read(&form.draft.for_students().run).ok()?.interventions.is_empty();
    let onclick = form.on(|draft, _: MouseEvent| draft.omits_faults = true);
    has_faults.then(|| {
        html! { <button type="button" class="primary" {onclick}>{ "Remove the faults from the starting run" }</button> }
    })
}

/// Renders the choices about the parts of the starting run that students do not get.
fn run_choices(form: &Form) -> Html {
    let on_notes = form.on(|draft, _: Event| draft.includes_notes = !draft.includes_notes);
    let on_faults = form.on(|draft, _: MouseEvent| draft.omits_faults = false);
    html! {
        <>
            if form.draft.has_notes() {
                <label class="kind">
                    <input type="checkbox" checked={form.draft.includes_notes} onchange={on_notes} />
                    { "Include my title and notes for this run in the students’ link" }
                </label>
            }
            if form.draft.omits_faults {
                <p class="about">
                    { "Students start without this run’s faults. " }
                    <button type="button" class="plain" onclick={on_faults}>{ "Restore the faults" }</button>
                </p>
            }
        </>
    }
}

fn allowed_actions(form: &Form) -> Html {
    let kinds =
        FAULTS.iter().filter(|info| info.nature != Nature::Order).map(|info| info.id).chain([VOTE]);
    let kind = |id: &'static str| {
        let checked = form.draft.task.may.iter().any(|allowed| allowed == id);
        let onchange = form.on(move |draft, _: Event| {
            draft.task.may.retain(|allowed| allowed != id);
            if !checked {
                draft.task.may.push(id.into());
            }
        });
        let label = labels::capitalized(offer(id).unwrap_or(id));
        html! { <label key={id} class="kind"><input type="checkbox" {checked} {onchange} />{ label }</label> }
    };

    let Draft { task, allows_delays, .. } = &form.draft;
    // A list of actions says itself whether it has the delays.
    let is_limited = task.may.is_empty() && task.counts_faults();
    let on_delays = form.on(|draft, _: Event| draft.allows_delays = !draft.allows_delays);
    let count = match task.may.len() {
        0 if is_limited && !allows_delays => "all but delays and fired timers".into(),
        0 => "all".into(),
        count => format!("{count} selected"),
    };

    html! {
        <>
            <details>
                <summary>{ "Allowed actions: " }{ count }</summary>
                <fieldset>
                    <legend>{ "Select none to allow all" }</legend>
                    <div class="kinds">{ for kinds.map(kind) }</div>
                </fieldset>
            </details>
            if is_limited {
                <label class="kind">
                    <input type="checkbox" checked={*allows_delays} onchange={on_delays} />
                    { "Allow delays and fired timers, which do not count as faults" }
                </label>
            }
        </>
    }
}

/// Renders the buttons that add a condition to the goal, or remove it.
fn parts(form: &Form, start: &Run) -> Html {
    let part = |text: String| {
        let words = expression(&text, start.scenario()).ok()?.sentence(&start.trace.setup);
        let is_chosen = conditions::contains(&form.draft.task.goal, &text);

        let condition = text.clone();
        let onclick = form.on(move |draft, _: MouseEvent| {
            draft.task.goal = conditions::toggled(&draft.task.goal, &condition);
        });
        Some(html! {
            <button type="button" class="part" title={text} aria-pressed={is_chosen.to_string()} {onclick}>{ words }</button>
        })
    };

    let buttons: Html = suggestions(start.scenario()).into_iter().filter_map(part).collect();
    html! { <div class="goal-parts" role="group" aria-label="Conditions">{ buttons }</div> }
}

fn task_url(code: &str) -> String {
    page::absolute(&routes::learn::task(code))
}

/// Renders the finished link, below the result of the search for a solution. In the Share dialog,
/// the field with the URL is already at the top.
fn task_link(code: &str, task: &TaskLink, has_field: bool) -> Html {
    let url = task_url(code);
    // The title and the instructions do not affect a solution, so typing them starts no search.
    let search = format!("{} {:?} {}", task.run, task.may, task.goal);
    html! {
        <div class="task-link">
            <div><AnswerKey key={search} task={task.clone()} url={url.clone()} /></div>
            <p>{ format!("The students’ link is {} characters long.", url.chars().count()) }</p>
            if has_field {
                <input type="text" aria-label="Link to the task" readonly=true value={url.clone()} />
            }
            <a href={url.clone()}>{ "Open the task" }</a>
            <CopyButton label="Copy the task’s link" text={url} />
            <p>
                { "When the answers are in, " }
                <a href={page::absolute(&routes::learn::grading(code))}>{ "grade the submissions" }</a>{ " together." }
            </p>
        </div>
    }
}
