//! Downloads the definition of a task, or the example programs.

use std::rc::Rc;

use coordinator_learn::{
    program_task::{ProgramTask, Sources},
    solution::Language,
};
use serde::de::DeserializeOwned;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{Store, state::Action};
use crate::{
    platform::{files, page},
    routes::program,
};

/// The code and instructions that the site provides for a saved program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Material {
    Example(Rc<Sources>),
    Task(Rc<ProgramTask>),
}

impl Material {
    /// Returns the source that a new user starts from.
    pub(super) fn starter(&self, language: Language) -> &str {
        match self {
            Self::Example(sources) => sources.get(language),
            Self::Task(task) => task.starter.get(language),
        }
    }
}

/// Downloads the material of the open program.
#[hook]
pub(super) fn use_material(state: &Store) {
    let dispatch = state.dispatcher();
    use_effect_with(state.slot(), move |slot| {
        let Some(slot) = *slot else { return };
        spawn_local(async move {
            let material = match slot.task {
                Some(number) => {
                    let name = format!("task {number}");
                    fetch(&program::task_data(number), &name).await.map(Material::Task)
                }
                None => fetch(program::EXAMPLE_DATA, "the example").await.map(Material::Example),
            };
            dispatch.dispatch(Action::Loaded(material));
        });
    });
}

async fn fetch<T: DeserializeOwned>(url: &str, name: &str) -> Result<Rc<T>, String> {
    let text = files::fetch(&(page::root() + url)).await;
    let text =
        text.ok_or_else(|| format!("Could not load {name}. Check the URL and your connection."))?;
    serde_json::from_str(&text)
        .map(Rc::new)
        .map_err(|error| format!("Could not read {name}: {error}. Reload the page."))
}
