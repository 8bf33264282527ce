//! Downloads the starters of stages and programs, so that an import can tell them from work.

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

/// Returns the starter of each of these documents that is a stage or a program, or `None` if its
/// download fails.
pub(super) async fn download(locations: Vec<Location>) -> Vec<(Location, Option<String>)> {
    let mut starters = Vec::new();
    for location in locations {
        let text = match &location {
            Location::Stage(name) if Lesson::of_stage(name).is_some() => {
                let url = routes::learn::stage_data(name);
                fetch::<StageFile>(&url, "the stage").await.map(|file| file.start.clone())
            }
            Location::Program(Slot { task: Some(number), language }) => {
                let file =
                    fetch::<TaskFile>(&routes::program::task_data(*number), "the task").await;
                file.map(|file| file.starter.get(*language).into())
            }
            Location::Program(Slot { task: None, language }) => {
                let file = fetch::<Sources>(routes::program::EXAMPLE_DATA, "the example").await;
                file.map(|sources| sources.get(*language).into())
            }
            _ => continue,
        };
        starters.push((location, text.ok()));
    }
    starters
}
