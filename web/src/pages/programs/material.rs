//! Downloads the definition of a task, or the example programs.

use std::rc::Rc;

use coordinator_learn::{
    program_task::{ProgramTask, Sources},
    solution::Language,
};
use coordinator_program::{Checklist, RuleLine};
use serde::Deserialize;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{Store, state::Action};
use crate::{editor::task::fetch, routes::program};

/// The code and instructions that the site provides for a saved program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Material {
    Example(Rc<Sources>),
    Task { task: Rc<ProgramTask>, checklist: Rc<Checklist> },
}

/// The file of a task, as the site generator writes it.
#[derive(Deserialize)]
struct TaskFile {
    #[serde(flatten)]
    task: ProgramTask,
    /// Its goal and context are HTML.
    checklist: Checklist,
}

impl TaskFile {
    /// Returns the task, with its examples and names in the learner's language.
    fn material(&self, language: Language) -> Material {
        let (mut task, mut checklist) = (self.task.clone(), self.checklist.clone());
        if language == Language::JavaScript {
            let of_lines = checklist
                .lines
                .iter_mut()
                .flat_map(|RuleLine { when, then, note, .. }| [when, then].into_iter().chain(note));
            for text in of_lines.chain([&mut checklist.context, &mut task.api]) {
                *text = coordinator_program::Language::JavaScript.respell(text);
            }
        }

        Material::Task { task: task.into(), checklist: checklist.into() }
    }
}

impl Material {
    /// Returns the source that a new user starts from.
    pub(super) fn starter(&self, language: Language) -> &str {
        match self {
            Self::Example(sources) => sources.get(language),
            Self::Task { task, .. } => task.starter.get(language),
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
                    let file = fetch::<TaskFile>(&program::task_data(number), &name).await;
                    file.map(|file| file.material(slot.language))
                }
                None => fetch(program::EXAMPLE_DATA, "the example").await.map(Material::Example),
            };
            dispatch.dispatch(Action::Loaded(material));
        });
    });
}
