//! Downloads the starters of stages and tasks, so that an import can tell them from work.

use coordinator_learn::{course::Lesson, program_task::Sources, solution::Slot};
use serde::Deserialize;

use crate::{
    editor::{saved::Location, task::fetch},
    routes,
};

#[derive(Deserialize)]
struct StageFile {
    start: String,
}

#[derive(Deserialize)]
struct TaskFile {
    starter: Sources,
}

/// Returns the starter of each of these documents that belongs to a stage or a task, unless its
/// download fails.
pub(super) async fn download(locations: Vec<Location>) -> Vec<(Location, String)> {
    let mut starters = Vec::new();
    for location in locations {
        if let Some(text) = starter(&location).await {
            starters.push((location, text));
        }
    }
    starters
}

async fn starter(location: &Location) -> Option<String> {
    match location {
        Location::Stage(name) if Lesson::of_stage(name).is_some() => {
            let url = routes::learn::stage_data(name);
            Some(fetch::<StageFile>(&url, "the stage").await.ok()?.start.clone())
        }
        Location::Program(Slot { task: Some(number), language }) => {
            let url = routes::program::task_data(*number);
            Some(fetch::<TaskFile>(&url, "the task").await.ok()?.starter.get(*language).into())
        }
        _ => None,
    }
}
