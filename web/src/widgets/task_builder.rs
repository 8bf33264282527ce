//! The form that turns runs, comparisons and goals into the link of a tour.

mod answer_key;
mod conditions;
mod draft;
mod form;
mod preview;
mod scene_draft;
mod scene_form;
mod scene_list;

use std::rc::Rc;

use coordinator_learn::{
    run,
    task::TaskError,
    tour::{MAX_LINK, MAX_SCENES, MAX_TITLE, TourError},
};
use web_sys::EventTarget;
use yew::prelude::*;

use super::controls::share::{CopyButton, revealed};
use crate::{
    hooks::{use_focus_rescued::use_focus_rescued, use_listener::use_listener},
    platform::{files, page},
    routes,
    run::model::{labels, run::Run},
};
use answer_key::AnswerKey;
pub(crate) use answer_key::use_key_search;
use draft::Draft;
use form::Form;
use preview::Preview;
use scene_draft::SceneDraft;
use scene_form::SceneForm;
use scene_list::scene_list;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("task_builder/builder.css");
/// The run of a scene that is added on the builder's own page.
const FIRST_RUN: &str = "2pc-commit";
const NOT_SAVED: &str =
    "This draft could not be saved: it is too long, or browser storage is full or unavailable.";

/// Renders the task builder on its own page, where the user also types each scene's run.
#[component]
pub(crate) fn TaskBuilderPage() -> Html {
    html! { <TaskBuilder /> }
}

/// The properties of [`TaskBuilder`].
#[derive(PartialEq, Properties)]
pub(crate) struct TaskBuilderProps {
    /// The URL fragment of the run or comparison behind the Share dialog.
    #[prop_or_default]
    pub(crate) scene: Option<String>,
    /// Called with the tour's URL whenever it changes, or with `None` while it has none.
    #[prop_or_default]
    pub(crate) on_link: Callback<Option<String>>,
}

/// Returns the draft, which follows the changes of other tabs, and whether it is saved.
#[hook]
fn use_draft(is_page: bool) -> (Form<Draft>, bool) {
    let state = use_state_eq(|| {
        let mut draft = Draft::saved();
        let is_saved = !is_page || draft.follow_address();
        if is_page && draft.scenes.is_empty() {
            draft.scenes.push(SceneDraft::of(FIRST_RUN));
        }
        (draft, is_saved)
    });

    // A draft that could not be saved is only here, so it stays.
    let reload = use_callback((state.setter(), state.1), |_: Event, (state, is_saved)| {
        if let Some(draft) = is_saved.then(Draft::saved).filter(|it| *it != Draft::default()) {
            state.set((draft, true));
        }
    });
    let window = || web_sys::window().map(EventTarget::from);
    use_listener(window, "storage", reload.clone());
    use_listener(window, "pageshow", reload);

    let set = use_callback(state.setter(), |draft: Draft, state| {
        let is_saved = draft.save();
        state.set((draft, is_saved));
    });
    (Form { draft: state.0.clone(), set }, state.1)
}

/// Renders the list of scenes, the fields of one, the tour's link and a preview.
#[component]
pub(crate) fn TaskBuilder(TaskBuilderProps { scene: offered, on_link }: &TaskBuilderProps) -> Html {
    let (form, is_saved) = use_draft(offered.is_none());
    let chosen = use_state_eq(|| 0);
    let choose = use_callback(chosen.setter(), |index, chosen| chosen.set(index));
    let Draft { title, scenes } = &form.draft;
    let index = (*chosen).min(scenes.len().saturating_sub(1));
    let scene = scenes.get(index).map(|scene| SceneForm {
        draft: scene.clone(),
        set: form.on(move |draft, scene| draft.scenes[index] = scene),
    });

    let run =
        scenes.get(index).map(|it| if it.has_goal() { it.task().run } else { it.run.clone() });
    let result = use_node_ref();
    use_focus_rescued(&result, (run.clone(), index, scenes.len(), Draft::has_other()));
    let start =
        use_memo(run, |run| Some(Rc::new(Run::of(&run::link(run.as_ref()?).ok()?.scenario))));
    let start = (*start).as_ref();

    let code = use_memo(form.draft.clone(), Draft::code);
    let (on_link, link) = (on_link.clone(), code.as_deref().ok().filter(|it| it.len() <= MAX_LINK));
    use_effect_with(link.map(tour_url), move |url| on_link.emit(url.clone()));

    html! {
        <div class="builder">
            <style>{ STYLE }</style>
            <div>
                if !is_saved { <p role="alert" class="against unsaved">{ NOT_SAVED }</p> }
                { draft_buttons(&form, offered.as_deref(), &choose) }
                if let Some(scene) = &scene {
                    <label for="task-title">{ "Title" }</label>
                    <input id="task-title" type="text" maxlength={MAX_TITLE.to_string()} value={title.clone()}
                        oninput={form.typed(|draft| &mut draft.title)} />
                    { scene_list(&form, index, &choose) }
                    { scene_form::fields(scene, start, offered.as_deref()) }
                }
            </div>
            <div>
                <div ref={result} tabindex="-1">{ match (&scene, &*code) {
                    (None, _) => html! {},
                    (Some(_), Ok(code)) => tour_link(&form.draft, code, index, offered.is_none()),
                    (Some(scene), Err(error)) => problem(error, index, scene),
                } }</div>
                if let Some((scene, start)) = scenes.get(index).filter(|it| it.has_goal()).zip(start) {
                    <Preview title={title.clone()} text={scene.text.clone()} task={scene.task()} start={start.clone()} />
                }
            </div>
        </div>
    }
}

/// Renders the buttons that add a scene, and those that lead to other drafts.
fn draft_buttons(form: &Form<Draft>, offered: Option<&str>, choose: &Callback<usize>) -> Html {
    let (added, choose) = (SceneDraft::of(offered.unwrap_or(FIRST_RUN)), choose.clone());
    let on_add = form.on(move |draft, _| {
        choose.emit(draft.scenes.len());
        draft.scenes.push(added.clone());
    });
    let on_delete = form.on(|draft, _| {
        if page::confirm("Delete this draft and open the next one? You cannot undo this.") {
            draft.delete();
        }
    });

    let count = form.draft.scenes.len();
    html! {
        <div class="drafts">
            <button type="button" class={offered.map(|_| "primary")} disabled={count >= MAX_SCENES} onclick={on_add}>
                { if offered.is_some() { "Add to my tour" } else { "Add a scene" } }
            </button>
            if count > 0 {
                <button type="button" onclick={form.on(|draft, _| _ = draft.replace(Draft::default()))}>{ "Start another tour" }</button>
            }
            if Draft::has_other() {
                <button type="button" onclick={form.on(|draft, _| draft.switch())}>{ "Switch to another draft" }</button>
                <button type="button" onclick={on_delete}>{ "Delete this draft" }</button>
            }
            if count >= MAX_SCENES { <p class="about">{ format!("A tour has at most {MAX_SCENES} scenes.") }</p> }
        </div>
    }
}

/// Says why the tour has no link. The scene at `index` is on the screen, and needs no number.
fn problem(error: &TourError, index: usize, scene: &SceneForm) -> Html {
    let own = match error {
        TourError::Scene(number, error) if *number == index + 1 => Some(error),
        _ => None,
    };
    let why = own.map_or_else(|| error.to_string(), ToString::to_string);
    html! {
        <>
            <p role="status" class="against">{ labels::sentence(&why) }</p>
            if matches!(own, Some(TaskError::Solved)) { { scene_form::remove_faults(scene) } }
        </>
    }
}

fn tour_url(code: &str) -> String {
    page::absolute(&routes::learn::task(code))
}

/// Renders the finished link, below the search for a solution to the scene at `index`. In the Share
/// dialog, the field with the URL is already at the top.
fn tour_link(draft: &Draft, code: &str, index: usize, has_field: bool) -> Html {
    let url = tour_url(code);
    let is_assignment = draft.scenes.iter().any(SceneDraft::has_goal);
    let (open, copy) = if is_assignment && draft.scenes.len() == 1 {
        ("Open the task", "Copy the task’s link")
    } else {
        ("Open the tour", "Copy the tour’s link")
    };
    let task = draft.scenes.get(index).filter(|it| it.has_goal()).map(SceneDraft::task);
    let runs: Vec<_> = draft.scenes.iter().flat_map(SceneDraft::runs).collect();
    let file = format!("{url}\n");
    let on_save = move |_| _ = files::download("tour.txt", "text/plain", &file);

    html! {
        <div class="task-link">
            if let Some(task) = task {
                // The words and the points do not affect a solution, so typing them starts no search.
                <div><AnswerKey key={format!("{} {:?} {}", task.run, task.may, task.goal)} task={task.clone()} code={code.to_owned()} scene={index} /></div>
            }
            if let Some(content) = revealed(&runs) {
                <p>{ format!("The link contains each scene’s run, and therefore {content}.") }</p>
            }
            <a href={url.clone()}>{ open }</a>
            <button type="button" onclick={on_save}>{ "Save as a file" }</button>
            if code.len() > MAX_LINK {
                <p>{ "This tour is too long for a link. Send its file, which opens on " }<a href={tour_url("")}>{ "the page of tours" }</a>{ "." }</p>
            } else {
                <CopyButton label={copy} text={url.clone()} />
                if has_field { <input type="text" aria-label="Link" readonly=true value={url.clone()} /> }
                <p>{ format!("The link is {} characters long.", url.chars().count()) }</p>
            }
            if is_assignment {
                <p>
                    { "When the answers are in, " }
                    <a href={page::absolute(&routes::learn::grading(code))}>{ "grade the submissions" }</a>{ " together." }
                </p>
            }
        </div>
    }
}
