//! The list in which the scenes of a tour are chosen, reordered and deleted.

use coordinator_engine::scenario::entry_of;
use yew::prelude::*;

use super::{draft::Draft, form::Form, scene_draft::SceneDraft};
use crate::{
    platform::page,
    widgets::controls::icon::{Icon, IconButton},
};

/// Renders the list. `chosen` is the index of the scene that is being edited.
pub(super) fn scene_list(form: &Form<Draft>, chosen: usize, choose: &Callback<usize>) -> Html {
    let count = form.draft.scenes.len();
    let item = |(index, scene): (usize, &SceneDraft)| {
        let number = index + 1;
        let swap = |other: usize| {
            let choose = choose.clone();
            form.on(move |draft, _: MouseEvent| {
                draft.scenes.swap(index, other);
                choose.emit(other);
            })
        };
        let on_delete = form.on(move |draft, _: MouseEvent| {
            if page::confirm(&format!("Delete scene {number}? You cannot undo this.")) {
                draft.scenes.remove(index);
            }
        });
        html! {
            <li>
                <button type="button" aria-pressed={(index == chosen).to_string()} onclick={choose.reform(move |_| index)}>
                    { format!("{number}. {}", name(scene)) }
                    if scene.has_goal() { <small>{ " with a goal" }</small> }
                </button>
                <IconButton icon={Icon::Down} class="is-up" name={format!("Move scene {number} up")}
                    disabled={index == 0} onclick={swap(index.saturating_sub(1))} />
                <IconButton icon={Icon::Down} name={format!("Move scene {number} down")}
                    disabled={number == count} onclick={swap(number.min(count - 1))} />
                <IconButton icon={Icon::Cross} name={format!("Delete scene {number}")} onclick={on_delete} />
            </li>
        }
    };
    html! { <ol class="scene-list" aria-label="Scenes">{ for form.draft.scenes.iter().enumerate().map(item) }</ol> }
}

fn name(scene: &SceneDraft) -> String {
    if !scene.heading.trim().is_empty() {
        return scene.heading.clone();
    }
    match &scene.runs()[..] {
        [] => "Unknown run".into(),
        [run] if !run.notes.title.is_empty() => run.notes.title.clone(),
        [run] => entry_of(run).map_or_else(|| run.info().name, |entry| entry.title).into(),
        runs => format!("Comparison of {} runs", runs.len()),
    }
}
