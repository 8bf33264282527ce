//! Shows a task as its students will see it.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_learn::{judge::expression, task::Task};
use yew::prelude::*;

use crate::{
    platform::page,
    routes::{self, embed::Embedding},
    run::model::{labels, run::Run},
    widgets::controls::share::embed::use_frame_height,
};

#[derive(PartialEq, Properties)]
pub(super) struct PreviewProps {
    pub(super) title: String,
    pub(super) text: String,
    pub(super) task: Task,
    pub(super) start: Rc<Run>,
}

/// Renders the title, instructions, goal and starting run. The run is an embedded player, which
/// saves nothing and does not reload while the user types.
#[component]
pub(super) fn Preview(PreviewProps { title, text, task, start }: &PreviewProps) -> Html {
    let height = use_frame_height().to_string();
    let embedding = Embedding::new(Link::new(start.scenario().clone()));
    let src = page::absolute(&routes::embed::url(&embedding.to_string()));
    let goal = match expression(&task.goal, start.scenario()) {
        Ok(goal) => labels::sentence(&goal.sentence(&start.trace.setup)),
        Err(_) => "Not set yet.".into(),
    };

    html! {
        <section class="task-preview" aria-label="Preview">
            <p class="about">{ "Preview" }</p>
            <p class="task-preview-title">{ if title.trim().is_empty() { "Custom task" } else { title.as_str() } }</p>
            <p>{ text }</p>
            <p><strong>{ "Goal: " }</strong>{ goal }</p>
            <p>{ task.block().ok().and_then(|(block, _)| block.offers()) }</p>
            // The key recreates the frame for each URL. Changing only its fragment would add a
            // history entry.
            <div><iframe key={src.clone()} src={src.clone()} title="The run that students start from" {height} /></div>
        </section>
    }
}
